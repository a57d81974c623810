"""Marks an example class in Chromium, and tests the guards of its server. Run by `.ci/browser`."""

import contextlib
import csv
import http.client
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

import mark_example as example

expect.set_options(timeout=20_000)

# This build of Chromium needs far less CPU time than the full browser.
BROWSER = "chromium-headless-shell"

LOOKUP = "let x = *self.units.get(item).unwrap();"

HOLD_CALLS = """() => {
    window.held = Promise.withResolvers();
    const send = window.fetch;
    window.fetch = (...args) => held.promise.then(() => send(...args));
}"""


class Server:
    """A running `moulinette mark`."""

    def __init__(self, folder, marker, *options):
        command = [os.environ["MOULINETTE"], "mark", folder, "--marker", marker, *options]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
        self.url = next(line.strip() for line in self.process.stdout if "http://" in line)
        self.port, self.token = re.fullmatch(r"http://127.0.0.1:(\d+)/#token=(\w{64})", self.url).groups()

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()

    def request(self, body=None, path="/api", **changes):
        """Sends what the page would, with other headers. Returns the response and its text."""
        host = f"127.0.0.1:{self.port}"
        headers = {"Host": host, "Origin": f"http://{host}", "Authorization": f"Bearer {self.token}", **changes}
        headers = {name: value for name, value in headers.items() if value is not None}

        connection = http.client.HTTPConnection(host)
        connection.request("POST" if body else "GET", path, body and json.dumps(body), headers)
        response = connection.getresponse()
        text = response.read().decode()
        connection.close()
        return response, text


class PageTest(unittest.TestCase):
    """Gives each test a copy of the class that `write_example` describes."""

    browser_arguments = []

    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.write_example(cls.root)
        example.grade(cls.root, cls.root / "graded")
        playwright = cls.enterClassContext(sync_playwright())
        cls.browser = playwright.chromium.launch(executable_path=shutil.which(BROWSER), args=cls.browser_arguments)
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.folder = shutil.copytree(self.root / "graded", self.root / self._testMethodName)
        self.problems = []

    def tearDown(self):
        # Chromium logs each failed call, which some tests cause.
        self.assertEqual([problem for problem in self.problems if "Failed to load resource" not in problem], [])

    def serve(self, marker="kim", *options):
        server = Server(self.folder, marker, *options)
        self.addCleanup(server.kill)
        return server

    def open(self, server):
        page = self.browser.new_page(viewport={"width": 1280, "height": 720})
        self.addCleanup(page.close)
        for event in ["console", "pageerror"]:
            page.on(event, lambda problem: self.problems.append(str(problem)))
        page.goto(server.url)
        expect(page.locator(".line:visible").first).to_be_visible()
        return page

    def screenshot(self, page, name, selector="body", scheme="light"):
        if "SCREENSHOTS" in os.environ:
            page.emulate_media(color_scheme=scheme)
            page.locator(selector).first.screenshot(path=Path(os.environ["SCREENSHOTS"], f"{name}.png"))

    def press(self, page, *keys):
        for key in keys:
            page.keyboard.press(key)

    def saved(self, page):
        expect(page.locator("#saving")).to_have_text("All saved")

    def go_to(self, page, name):
        page.click(f"#students button:text('{name}')")
        expect(page.locator("#student")).to_have_text(f"{name} Example")

    def comment(self, page, code, text):
        page.locator(".line", has_text=code).first.click()
        page.keyboard.insert_text(text)
        page.keyboard.press("Escape")

    def deduct(self, page, points, text):
        page.keyboard.press("d")
        page.keyboard.type(f"{points}")
        page.keyboard.press("Tab")
        page.keyboard.insert_text(text)
        page.keyboard.press("Control+Enter")
        expect(page.locator(".deduction[aria-pressed=true]")).to_contain_text(text)
        self.saved(page)

    def give(self, page, points):
        page.keyboard.press("p")
        page.keyboard.type(f"{points}\n")
        self.saved(page)

    def scores(self, page):
        return page.locator(".criterion .score strong")

    def rescore(self):
        example.moulinette("rescore", self.folder, "--apply")
        with open(self.folder / "grades.csv", encoding="utf-8-sig") as file:
            return {row["id"]: row["mark"] for row in csv.DictReader(file)}

    def resubmit(self, page):
        self.addCleanup(example.write_uploads, self.root)
        example.write_crate(self.root / "uploads/ada", {**example.CLUMSY, "ADD": example.TIDY["ADD"]})
        example.grade(self.root, self.folder)
        page.click("#open-upload")
        expect(page.locator(".earlier .added")).to_contain_text("or_default()")

    @contextlib.contextmanager
    def holding_calls(self, page):
        """Holds back the page's calls until the block ends."""
        page.evaluate(HOLD_CALLS)
        yield
        page.evaluate("held.resolve()")


class Marking(PageTest):
    @staticmethod
    def write_example(root):
        example.write_course(root)
        example.write_uploads(root)

    def test_one_screen_has_the_files_and_the_findings(self):
        page = self.open(self.serve())
        expect(page.locator(".has-panic")).to_contain_text(LOOKUP)
        expect(page.locator(".note.panic code").first).to_contain_text("unknown_item_is_refused")
        expect(page.locator("#results")).to_contain_text("unknown_item_is_refused")
        expect(page.locator("#listing")).to_contain_text("empty_stock_has_no_low_items")
        expect(page.locator("#listing")).to_contain_text("I was not sure")
        expect(page.locator(".left-out")).to_contain_text("plan.pdf")

        starter = page.locator(".line", has_text="pub enum OrderError")
        expect(starter).to_be_hidden()
        page.locator(".fold").first.click()
        expect(starter).to_be_visible()

        self.go_to(page, "Cleo")
        expect(page.locator(".has-error")).to_contain_text("entry(item)")
        expect(page.locator(".note.error pre")).to_contain_text("^^^^")

    def test_keyboard_alone_marks_a_student(self):
        page = self.open(self.serve())
        self.press(page, "j", "Shift+J", "Shift+J", "c")
        page.keyboard.type("`entry` does this with **one** lookup.")
        self.press(page, "Escape", "e")
        self.deduct(page, 4, "Panics where it should return an error.")
        self.press(page, "t")
        self.give(page, "7,5")

        expect(self.scores(page)).to_have_text(["16", "7.5"])
        expect(page.locator(".comment").first).to_contain_text("lines 23–25")
        expect(page.locator(".comment .prose strong")).to_have_text("one")
        expect(page.locator("#progress-text")).to_have_text("1 of 4 marked")
        page.evaluate("document.getElementById('listing').scrollTop = 0")
        self.screenshot(page, "marking")

        self.press(page, "n")
        expect(page.locator("#student")).to_have_text("Bob Example")
        self.press(page, "1", "t", "f")
        expect(self.scores(page)).to_have_text(["16", "10"])
        self.assertEqual(float(self.rescore()["bob"]), 96)
        self.assertIn("with <strong>one</strong> lookup", (self.folder / "reports/ada.html").read_text())

    def test_two_markers_keep_their_comments_and_settle_their_points(self):
        kim, lee = self.open(self.serve("kim")), self.open(self.serve("lee"))
        self.go_to(lee, "Ada")
        self.comment(kim, LOOKUP, "Return an error here.")
        self.comment(lee, LOOKUP, "Name this variable.")
        self.give(kim, 12)
        self.give(lee, 15)
        self.press(kim, "t", "f")

        for page in [kim, lee]:
            expect(page.locator(".comment")).to_have_count(2)
            expect(page.locator(".comment button:text('Edit')")).to_have_count(1)
            expect(self.scores(page)).to_have_text(["?", "10"])
        self.screenshot(lee, "marking-disagreement", ".criterion")
        self.assertEqual(self.rescore()["ada"], "")

        lee.click("button:text('Withdraw mine')")
        expect(self.scores(lee)).to_have_text(["12", "10"])
        self.press(lee, "u")

        lee.click("button:text('Keep mine')")
        expect(self.scores(kim)).to_have_text(["15", "10"])
        expect(kim.locator(".given")).to_contain_text("You overruled by lee")
        self.assertNotEqual(self.rescore()["ada"], "")

    def test_full_points_keep_the_points_of_another_marker(self):
        lee = self.open(self.serve("lee"))
        self.comment(lee, LOOKUP, "From **Lee**")
        self.give(lee, 9)

        page = self.open(self.serve())
        self.go_to(page, "Ada")
        expect(page.locator(".comment .prose strong")).to_have_text("Lee")
        expect(self.scores(page).first).to_have_text("9")

        # The page opens at the first criterion without points, which is the other one.
        self.press(page, "t", "f")
        expect(page.locator("#toast")).to_contain_text("keeps the points from lee")
        self.press(page, "t")
        self.give(page, 12)
        page.click("button:text('Keep mine')")
        expect(page.locator(".given")).to_contain_text("lee overruled by you")
        expect(self.scores(page).first).to_have_text("12")

    def test_killed_server_loses_nothing(self):
        server = self.serve()
        page = self.open(server)
        self.comment(page, LOOKUP, "Before the crash.")
        self.saved(page)

        server.kill()
        self.comment(page, "v.sort();", "After the crash.")
        expect(page.locator("#alerts")).to_contain_text("1 change not saved")
        expect(page.locator("#saving")).to_have_text("Not saved")
        self.screenshot(page, "unsaved", scheme="dark")

        # Another marker's server must not take the edit.
        other = self.serve("lee", "--port", server.port)
        page.goto(other.url)
        expect(page.locator("#alerts")).to_contain_text("another class or marker")
        other.kill()

        restarted = self.serve("kim", "--port", server.port)
        page.goto(restarted.url)
        self.saved(page)
        expect(self.open(restarted).locator(".comment .prose")).to_have_text(["Before the crash.", "After the crash."])

    def test_marks_are_carried_over_to_a_resubmission(self):
        page = self.open(self.serve())
        self.comment(page, "v.sort();", "Good.")
        self.give(page, 14)

        self.resubmit(page)
        expect(self.scores(page)).to_have_text(["–", "–"])
        self.screenshot(page, "marking-resubmission", ".earlier")

        page.click("button:text('Mark afresh')")
        self.saved(page)
        expect(page.locator(".earlier")).to_have_count(0)
        self.press(page, "u")
        expect(page.locator(".earlier")).to_have_count(1)

        lee = self.open(self.serve("lee"))
        self.go_to(lee, "Ada")
        self.press(lee, "r", "f", "f")
        expect(self.scores(lee)).to_have_text(["14", "10"])
        expect(lee.locator(".line.commented")).to_contain_text("v.sort();")
        expect(lee.locator(".comment header")).to_contain_text(re.compile("^kim.*carried over by lee"))
        expect(lee.locator(".comment button")).to_have_text(["Remove"])

    def test_keys_wait_for_the_next_student(self):
        page = self.open(self.serve())
        with self.holding_calls(page):
            page.keyboard.type("ncA bit offf")
            self.press(page, "Backspace", "Escape", "d", "3", "Tab")
            page.keyboard.type("Too long")
            self.press(page, "Control+Enter", "n", "p", "7", "Enter")

        expect(page.locator("#student")).to_have_text("Cleo Example")
        expect(self.scores(page)).to_have_text(["7", "–"])
        self.go_to(page, "Bob")
        expect(page.locator(".comment .prose")).to_have_text(["A bit off"])
        expect(self.scores(page)).to_have_text(["17", "–"])
        self.go_to(page, "Ada")
        expect(self.scores(page)).to_have_text(["–", "–"])

    def test_keys_wait_through_an_outage_and_a_reload(self):
        page = self.open(self.serve())
        self.give(page, 20)
        page.route("**/api", lambda route: route.abort())
        self.press(page, "n")
        expect(page.locator("#alerts")).to_contain_text("does not answer")

        page.keyboard.type("p3\n")
        expect(page.locator("#saving")).to_have_text("Not saved")
        self.screenshot(page, "waiting-keys")
        page.on("dialog", lambda dialog: dialog.accept())
        page.reload()
        page.unroute("**/api")

        expect(page.locator("#student")).to_have_text("Bob Example")
        expect(self.scores(page).first).to_have_text("3")
        self.go_to(page, "Ada")
        expect(self.scores(page).first).to_have_text("20")

    def test_waiting_keys_stop_at_a_field_that_rejects_its_text(self):
        page = self.open(self.serve())
        with self.holding_calls(page):
            self.press(page, "n", "d", "9", "9", "Tab", "x", "Control+Enter", "n", "Escape", "f")
        expect(page.locator("#unused-keys")).to_have_text("n [Escape] f")

    def test_waiting_keys_stop_at_an_editing_shortcut(self):
        page = self.open(self.serve())
        with self.holding_calls(page):
            self.press(page, "n", "c", "x", "Control+a", "y")
        expect(page.locator("#unused-keys")).to_have_text("[Ctrl+a] y")

    def test_refused_points_name_their_student_after_a_reload(self):
        page = self.open(self.serve())
        page.keyboard.type("p25\nn")
        expect(page.locator("#student")).to_have_text("Bob Example")
        page.reload()
        expect(page.locator("#alerts")).to_contain_text("Not saved for Ada Example")

    def test_copy_of_a_tab_does_not_play_its_waiting_keys(self):
        page = self.open(self.serve())
        with self.holding_calls(page):
            page.keyboard.type("np3\n")
            with page.expect_popup() as popup:
                page.evaluate("window.open(location.href)")
            expect(popup.value.locator("#unused-keys")).to_have_text("p3 [Enter]")
            expect(self.scores(popup.value).first).to_have_text("–")
        expect(self.scores(page).first).to_have_text("3")

    def test_waiting_keys_do_not_mark_an_upload_that_the_marker_has_not_seen(self):
        page = self.open(self.serve())
        self.go_to(page, "Bob")
        self.addCleanup(example.write_uploads, self.root)
        example.write_crate(self.root / "uploads/ada", example.CLUMSY, {"NOTES.md": "New."})
        example.grade(self.root, self.folder)

        with self.holding_calls(page):
            self.press(page, "ArrowLeft", "f")
        expect(page.locator("#alerts")).to_contain_text("The student has a new upload")
        self.press(page, "f")
        expect(page.locator("#unused-keys")).to_have_text("ff")
        self.screenshot(page, "unused-keys")

        self.press(page, "F2", "t", "f")
        expect(self.scores(page)).to_have_text(["–", "10"])

    def test_next_unmarked_skips_a_student_whom_another_marker_has_open(self):
        kim, lee = self.open(self.serve("kim")), self.open(self.serve("lee"))
        expect(lee.locator("#student")).to_have_text("Bob Example")
        expect(kim.locator("#students li:has(.others)")).to_have_text("Bob Examplelee")

        self.press(kim, "f", "f", "n")
        expect(kim.locator("#student")).to_have_text("Cleo Example")
        self.press(kim, "f", "f", "n", "f", "f", "n")
        expect(kim.locator("#listing")).to_contain_text("Other markers have 1 unmarked student open")
        self.screenshot(kim, "nobody")

        self.go_to(lee, "Dev")
        self.press(kim, "ArrowLeft")
        expect(kim.locator("#others")).to_have_text("Also open for lee")
        self.screenshot(kim, "presence")

        self.go_to(lee, "Bob")
        expect(kim.locator("#students li:has(.others)")).to_have_text("Bob Examplelee")
        lee.goto("about:blank")
        expect(kim.locator("#students .others")).to_have_count(0)
        self.press(kim, "n")
        expect(kim.locator("#student")).to_have_text("Bob Example")

    def test_markers_who_ask_at_the_same_moment_get_different_students(self):
        servers = [self.serve(marker) for marker in ["kim", "lee", "max", "nia"]]

        def ask(server):
            request = {"call": "next", "order": [], "number": {"page": 1, "sequence": 1}}
            return json.loads(server.request(request)[1])["work"]["student"]

        with ThreadPoolExecutor(len(servers)) as pool:
            for _ in range(10):
                (self.folder / "marks/.presence.json").unlink(missing_ok=True)
                self.assertEqual(len(set(pool.map(ask, servers))), len(servers))

    def test_prepared_deduction_is_applied_and_deleted_after_a_preview(self):
        page = self.open(self.serve())
        expect(page.locator(".marker-note")).to_contain_text(["Judge the names", "in a short loop"])
        page.keyboard.type("f12nf1")
        expect(page.locator("#student")).to_have_text("Bob Example")
        expect(self.scores(page)).to_have_text(["20", "7"])
        self.assertEqual(float(self.rescore()["bob"]), 97)
        report = (self.folder / "reports/ada.html").read_text()
        self.assertEqual(("Good tests" in report, "Judge the" in report, "short loop" in report), (True, False, False))

        page.locator("button.change").first.click()
        page.click("#delete-deduction")
        expect(page.locator("#effects li")).to_have_text(["Ada Example9 → 10", "Bob Example7 → 10"])
        expect(self.scores(page)).to_have_text(["20", "7"])
        self.screenshot(page, "deletion")

        page.click("button:text('Delete for 2 students')")
        expect(self.scores(page)).to_have_text(["20", "10"])
        expect(page.locator(".deduction kbd")).to_have_text(["2"])
        self.press(page, "u")
        expect(self.scores(page)).to_have_text(["20", "7"])

    def test_status_is_saved_only_if_all_that_was_typed_is(self):
        server = self.serve()
        page = self.open(server)
        with self.holding_calls(page):
            page.keyboard.type("cGood")
            self.assertEqual(page.text_content("#saving"), "Saving…")
        self.press(page, "Escape")

        page.keyboard.type("p15")
        self.saved(page)
        expect(self.scores(page).first).to_have_text("15")
        expect(self.scores(self.open(server)).first).to_have_text("15")

        page.keyboard.type("\np1 8")
        expect(page.locator("#saving")).to_have_text("Not saved")
        self.go_to(page, "Bob")
        expect(page.locator("#alerts")).to_contain_text("Not saved for Ada Example: “1 8” for Design")
        self.screenshot(page, "invalid-points")

        self.go_to(page, "Ada")
        expect(self.scores(page).first).to_have_text("15")
        page.locator(".points input").first.fill("18")
        self.saved(page)

    def test_each_action_can_be_undone_and_full_marks_replace_nothing(self):
        page = self.open(self.serve())
        self.give(page, 19)
        self.press(page, "f", "f")
        expect(self.scores(page)).to_have_text(["19", "10"])

        self.comment(page, LOOKUP, "First.")
        self.comment(page, "v.sort();", "Second.")
        self.saved(page)
        for _ in range(2):
            page.locator(".comment button:text('Remove')").first.click()
        expect(page.locator(".comment")).to_have_count(0)

        self.press(page, "u", "u", "u")
        expect(page.locator(".comment .prose")).to_have_text(["First.", "Second."])
        expect(self.scores(page)).to_have_text(["19", "–"])

    def test_changed_deduction_is_previewed_and_reaches_everyone(self):
        page = self.open(self.serve())
        page.locator(".line", has_text="self.units.clone()").click()
        page.keyboard.insert_text("Copies the whole map.")
        page.click("button:text('Keep as a deduction')")
        page.keyboard.type("3\n")
        expect(self.scores(page).first).to_have_text("17")

        self.go_to(page, "Bob")
        page.locator(".line", has_text="self.units.clone()").click()
        self.screenshot(page, "editor")
        page.locator(".chips button").first.click()
        self.saved(page)

        page.locator("button.change").first.click()
        page.keyboard.type("5\n")
        expect(page.locator("#effects li")).to_have_text(["Ada Example17 → 15", "Bob Example17 → 15"])
        expect(self.scores(page).first).to_have_text("17")
        self.screenshot(page, "marking-deduction", "#deduction")

        page.click("#submit-deduction")
        expect(self.scores(page).first).to_have_text("15")
        self.go_to(page, "Ada")
        expect(self.scores(page).first).to_have_text("15")

    def test_markup_is_shown_as_text(self):
        page = self.open(self.serve())
        self.go_to(page, "Dev")
        self.comment(page, "slanted", f"Why {example.MARKUP}?")
        self.deduct(page, 1, example.MARKUP)

        expect(page.locator(".line", has_text=example.MARKUP)).to_have_count(2)
        expect(page.locator(".comment")).to_contain_text(example.MARKUP)
        expect(page.locator("#tabs")).to_contain_text("<b>notes.txt")
        expect(page.locator("body :is(i, b, script)")).to_have_count(0)

    def test_one_criterion_can_be_chosen_and_names_can_be_hidden(self):
        page = self.open(self.serve())
        page.select_option("#only-criterion", label="Only Readability")
        expect(page.locator(".criterion h3")).to_have_text(["Readability"])

        page.check("#hide-names")
        expect(page.locator("body")).not_to_contain_text("Example")
        _, text = self.serve("lee", "--hide-names").request({"call": "class"})
        self.assertNotRegex(text, "Example|cleo")

    def test_only_the_page_with_the_token_is_answered(self):
        server = self.serve()
        cases = [
            ({}, 200),
            ({"Host": "localhost:9", "Origin": "http://localhost:9"}, 200),
            ({"Authorization": None}, 401),
            ({"Authorization": f"Bearer {self.serve('lee').token}"}, 401),
            ({"Authorization": None, "Cookie": f"token={server.token}"}, 401),
            ({"Origin": None}, 403),
            ({"Origin": "null"}, 403),
            ({"Origin": "http://127.0.0.1:9"}, 403),
            ({"Host": "localhost.example.com", "Origin": "http://localhost.example.com"}, 403),
        ]
        for headers, status in cases:
            response, text = server.request({"call": "class"}, **headers)
            self.assertEqual((response.status, "Ada" in text), (status, status == 200), headers)
            self.assertIn("default-src 'none'; script-src 'self';", response.headers["Content-Security-Policy"])
            self.assertIsNone(response.headers["Set-Cookie"])
            self.assertIsNone(response.headers["Access-Control-Allow-Origin"])

    def test_no_file_of_the_host_is_served(self):
        server = self.serve()
        for path in ["/class.json", "/reports/ada.html", "/../roster.csv", f"{self.folder}/class.json"]:
            self.assertEqual(server.request(path=path)[0].status, 404, path)
        self.assertEqual(server.request({"call": "student", "student": "../class"})[0].status, 400)
        with self.assertRaises(ConnectionRefusedError):
            http.client.HTTPConnection("127.0.0.2", int(server.port)).connect()
