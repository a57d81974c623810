"""Types random keys into the marking page, through a faulty proxy, and compares the marks with a model.

The marker types ahead, and looks at the page only now and then. At the first moment at which the
page says "All saved", the files of the class must have exactly what the marker meant.

MOULINETTE_TESTS_KEYS has the seeds, such as 0..200. A seed decides the keys and the order of faults.
"""

import json
import os
import random
import shutil
from collections import defaultdict

from playwright.sync_api import expect

import mark
import mark_example as example
from mark_model import MAXIMA, Deduction, Marks, Model, Tab
from mark_proxy import Proxy

STUDENTS = ["ada", "bob", "cleo", "dev"]
RESUBMITTING = ["bob", "dev"]
STEPS = 20

# Empties a tab that is used again, and shortens the page's pauses and timeouts.
PREPARE_TAB = """{
    if (location.search === "?empty") sessionStorage.clear();

    const { setTimeout, setInterval } = window;
    const { timeout } = AbortSignal;
    window.setTimeout = (action, ms = 0) => setTimeout(action, ms / 10);
    window.setInterval = (action, ms) => setInterval(action, ms / 4);
    AbortSignal.timeout = (ms) => timeout.call(AbortSignal, ms / 10);
}"""

IS_ALL_SAVED = "document.getElementById('saving').textContent === 'All saved'"
IS_IDLE = "document.getElementById('app').ariaBusy === 'false'"

# The steps of a marker, with their weights. Each is a method of `Run`.
EDITS = {"points": 10, "full_marks": 8, "comment": 6, "new_deduction": 4, "digit": 8, "criterion": 4, "undo": 6}
MOVES = {"next_unmarked": 14, "neighbour": 8, "search": 2}
EVENTS = {"click": 2, "look": 3, "pause": 5, "reload": 2, "restart": 1, "upload": 2, "carry_over": 4, "other_tab": 1}


class Run:
    """One sequence of steps, made both in the browser and in the model."""

    def __init__(self, test, seed):
        self.test = test
        self.random = random.Random(seed)
        self.folder = shutil.copytree(test.root / "graded", test.root / f"seed-{seed}")
        self.server = mark.Server(self.folder, "kim")
        self.proxy = test.proxy
        self.proxy.connect(self.server, seed)
        self.model = Model(STUDENTS)
        self.steps = []
        self.page = None
        self.other = None

    def close(self):
        for page in self.test.tabs:
            page.goto("about:blank")
        self.server.kill()
        shutil.rmtree(self.folder)

    def open_tab(self, index):
        page = self.test.tabs[index]
        page.goto(f"{self.proxy.url}?empty#token={self.server.token}")
        page.wait_for_function(IS_IDLE, polling=20)
        return page

    def play(self):
        self.page = self.open_tab(0)
        for _ in range(STEPS):
            step = self.draw({**EDITS, **MOVES, **EVENTS})
            if not self.model.tab.is_open and step in [*EDITS, "carry_over"]:
                step = "type_for_nobody"
            self.steps.append(step)
            getattr(self, step)()

            # The page refuses keys that were typed before the new upload was on the screen.
            if self.model.shows_new_upload:
                self.model.shows_new_upload = False
                self.look()

        self.look()
        self.proxy.deliver_late_calls(overtaken_by=1000)
        self.compare()

    def draw(self, weights):
        return self.random.choices(list(weights), weights.values())[0]

    def write_text(self):
        """Returns a text that differs from all others, and whose letters are also shortcuts."""
        return "".join(self.random.sample("nfu1tp", 3)) + f"{len(self.steps)}"

    def type(self, text, *keys):
        self.steps[-1] += f" {text!r} {' '.join(keys)}".rstrip()
        self.page.keyboard.type(text)
        self.test.press(self.page, *keys)

    def points(self):
        points = self.random.randint(0, MAXIMA[self.model.tab.criterion])
        self.type(f"p{points}\n")
        self.model.give_points(points)

    def full_marks(self):
        self.type("f")
        self.model.give_full_marks()

    def comment(self):
        text = self.write_text()
        self.type(f"c{text}", "Escape")
        self.model.comment(text)

    def new_deduction(self):
        points = self.random.randint(1, 5)
        text = self.write_text()
        self.type(f"d{points}", "Tab")
        self.type(text, "Control+Enter")
        self.model.create_deduction(points, text)

    def digit(self):
        number = self.random.choice([1, 1, 2])
        self.type(f"{number}")
        self.model.toggle_deduction(number)

    def criterion(self):
        self.type("t")
        self.model.activate_next_criterion()

    def undo(self):
        self.type("u")
        self.model.undo()

    def carry_over(self):
        self.type("r")
        self.model.carry_over()

    def next_unmarked(self):
        self.type("n")
        self.model.open_next_unmarked()

    def neighbour(self):
        key, direction = self.random.choice([("ArrowRight", 1), ("ArrowLeft", -1)])
        self.type("", key)
        self.model.open_neighbour(direction)

    def search(self):
        student = self.random.choice(STUDENTS)
        self.type(f"/{student}\n")
        self.model.open(student)

    def click(self):
        student = self.random.choice(STUDENTS)
        self.page.click(f"#students button:text('{student} Example')")
        self.model.open(student)

    def type_for_nobody(self):
        """Types on after the last unmarked student. No key may act, and the page must show them all."""
        self.type("p3\n", "ArrowRight")
        self.type("cnf", "Escape", "f")
        expect(self.page.locator("#unused-keys")).to_have_text("p3 [Enter] [ArrowRight] cnf [Escape] f")
        expect(self.page.locator("#saving")).to_have_text("Not saved")
        self.type("", "F2")

    def pause(self):
        self.page.wait_for_timeout(self.random.randint(20, 300))

    def reload(self):
        self.page.reload()
        self.model.reload()

    def restart(self):
        self.server.kill()
        self.server = self.proxy.target = mark.Server(self.folder, "kim")

    def upload(self):
        """Replaces the class, except for the marks, by the class in which two students have resubmitted."""
        self.look()
        source = self.test.root / "resubmitted"
        shutil.copytree(source, self.folder, ignore=ignore_existing(source, self.folder), dirs_exist_ok=True)
        shutil.copyfile(source / "class.json", self.folder / "class.new")
        os.replace(self.folder / "class.new", self.folder / "class.json")
        self.model.attempts.update(dict.fromkeys(RESUBMITTING, 1))

    def other_tab(self):
        """Goes on in a second tab, or returns to the first tab."""
        self.look()
        if self.other is None:
            self.other = self.open_tab(1), Tab(seen_attempts=dict.fromkeys(STUDENTS, 0))
        self.other, (self.page, self.model.tab) = (self.page, self.model.tab), self.other
        self.search()
        self.model.shows_new_upload = True

    def look(self):
        """Waits until all is saved, and checks the marks and the student on the screen."""
        self.page.wait_for_function(IS_ALL_SAVED, polling=20)
        self.compare()

        tab = self.model.tab
        self.page.wait_for_function(IS_IDLE, polling=20)
        name = self.page.evaluate("document.getElementById('student').textContent")
        self.test.assertEqual(name, f"{tab.student.title()} Example" if tab.is_open else "")

    def compare(self):
        saved = read_marks(self.folder / "marks/kim", self.test.attempts_by_upload)
        self.test.assertEqual(saved, self.model.summarize())


def ignore_existing(source, destination):
    """Returns a filter for `copytree` that overwrites no file, since the server may be reading it."""
    return lambda folder, names: [name for name in names if (destination / os.path.relpath(folder, source) / name).is_file()]


def read_entries(path):
    return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []


def read_marks(folder, attempts_by_upload):
    """Returns what the marker's files in `folder` say, in the form of `Model.summarize`."""
    marks_by_work = defaultdict(Marks)
    entries = [(student, entry) for student in STUDENTS for entry in read_entries(folder / f"students/{student}.jsonl")]

    deductions = {}
    for entry in read_entries(folder / "deductions.jsonl"):
        deductions[entry["deduction"]] = Deduction(entry["criterion"], int(entry["points"]), entry["text"])

    for student, entry in entries:
        marks = marks_by_work[student, attempts_by_upload[student, entry["upload"]]]
        if entry["kind"] == "points":
            marks.points[entry["criterion"]] = entry["start"]
        elif entry["kind"] == "comment":
            marks.comments[entry["comment"]] = deductions.get(entry.get("deduction"), entry["text"])
        elif entry["kind"] == "remove":
            marks.comments.pop(entry["comment"], None)

    summaries = {work: marks.summarize() for work, marks in marks_by_work.items()}
    return {work: summary for work, summary in summaries.items() if any(summary)}


class Sequences(mark.PageTest):
    maxDiff = None

    @staticmethod
    def write_example(root):
        example.write_course(root, prepared="")
        for student in STUDENTS:
            example.write_crate(root / "uploads" / student, example.TIDY, {"NOTES.md": f"By {student}.\n"})
        rows = [f"{student},{student.title()} Example\n" for student in STUDENTS]
        (root / "roster.csv").write_text("id,name\n" + "".join(rows))

    def setUp(self):
        super().setUp()
        resubmitted = shutil.copytree(self.root / "graded", self.root / "resubmitted")
        for student in RESUBMITTING:
            (self.root / f"uploads/{student}/stock/NOTES.md").write_text("A second attempt.\n")
        example.grade(self.root, resubmitted)

        self.attempts_by_upload = {}
        for attempt, folder in [(1, resubmitted), (0, self.root / "graded")]:
            for student, upload in list_uploads(folder):
                self.attempts_by_upload[student, upload] = attempt

        self.proxy = Proxy()
        self.addCleanup(self.proxy.close)
        context = self.browser.new_context(viewport={"width": 640, "height": 360})
        self.addCleanup(context.close)
        context.add_init_script(PREPARE_TAB)
        self.tabs = [context.new_page(), context.new_page()]
        for page in self.tabs:
            page.on("pageerror", lambda error: self.problems.append(str(error)))
            page.on("dialog", lambda dialog: dialog.accept())

    def test_saved_marks_are_what_the_marker_meant(self):
        start, end = os.environ.get("MOULINETTE_TESTS_KEYS", "0..8").split("..")
        for seed in range(int(start), int(end)):
            run = Run(self, seed)
            with self.subTest(seed=seed, steps=run.steps):
                run.play()
            run.close()


def list_uploads(folder):
    """Returns each student of the class in `folder`, with the version of the upload that counts."""
    server = mark.Server(folder, "kim")
    uploads = []
    for student in json.loads(server.request({"call": "class"})[1])["students"]:
        _, text = server.request({"call": "student", "student": student["key"]})
        uploads.append((student["name"].split()[0].lower(), json.loads(text)["work"]["upload"]))
    server.kill()
    return uploads
