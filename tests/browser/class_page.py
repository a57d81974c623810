"""Grades an example class of 300 and tests its pages in Chromium. Run by `.ci/browser`."""

import csv
import os
import re
import shutil
import statistics
import subprocess
import tempfile
import unittest
import venv
from pathlib import Path

from playwright.sync_api import sync_playwright

# Students s000 to s295 get these samples. Equal sources are graded once.
EX00 = ["perfect"] * 130 + ["searches-a-list"] * 80 + ["merge-forgets-local-tick"] * 40
EX00 += ["does-nothing"] * 26 + ["does-not-compile"] * 20
EX26 = {0: "perfect", 1: "hollow"}
MARKUP_NAME = "<i>Zoé</i> & Example"


def moulinette(*args, status=0, env=None):
    done = subprocess.run([os.environ["MOULINETTE"], *args], capture_output=True, text=True, env=env)
    assert done.returncode == status, done
    return done


def disguise(source):
    """Renames variables, and puts a doc comment before every line."""
    source = re.sub(r"\b(nanos|elapsed|other|remote)\b", r"my_\1", source)
    lines = [line.strip() for line in source.splitlines() if not line.strip().startswith("//")]
    return "".join(f"/// <i>Mine</i>.\n{line}\n" for line in lines)


def write_class(root):
    samples, uploads = root / "samples", root / "uploads"
    moulinette("sample", "export", samples, "ex00", "ex26")
    for exercise, names in [("ex00", enumerate(EX00)), ("ex26", EX26.items())]:
        for number, name in names:
            shutil.copytree(samples / exercise / name, uploads / f"s{number:03}" / exercise)
    for number in range(2, 12):
        shutil.copytree("templates/ex26", uploads / f"s{number:03}/ex26")
    for student, source in [("copier", samples / "ex26/perfect"), ("leak", Path("reference/ex26"))]:
        shutil.copytree("templates/ex26", uploads / student / "ex26")
        for file in source.glob("src/*.rs"):
            (uploads / student / "ex26/src" / file.name).write_text(disguise(file.read_text()))
    shutil.copytree(uploads / "s001", uploads / "twin")
    with open(root / "roster.csv", "w", encoding="utf-8") as file:
        students = [(path.name, f"Example {path.name}") for path in uploads.iterdir()]
        teams = {"s030": "red", "s031": "red"}
        times = {"s020": "2027-02-02 10:00"}
        students = [(id, name, teams.get(id), times.get(id, "2027-01-30 10:00")) for id, name in students]
        csv.writer(file).writerows([("id", "name", "team", "submitted_at"), ("absent", MARKUP_NAME), *students])
    (root / "rubrics").mkdir()
    rules = Path("rubrics/course.toml").read_text()
    (root / "rubrics/course.toml").write_text(rules.replace("[late]\n", "[late]\ndue = 2027-01-31\n"))


class Pages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.out = cls.root / "class"
        write_class(cls.root)
        options = ["--roster", cls.root / "roster.csv", "--seed", "1", "-e", "ex00", "-e", "ex26"]
        moulinette("cohort", cls.root / "uploads", "--output", cls.out, "--rubrics", cls.root / "rubrics", *options)
        (cls.out / "adjustments.toml").write_text("[[adjustment]]\nstudent = 's020'\npoints = 5\nreason = '<i>Oral</i>'")
        moulinette("rescore", cls.out, "--apply")
        with open(cls.out / "grades.csv", encoding="utf-8-sig") as file:
            cls.grades = {row["id"]: row for row in csv.DictReader(file)}
        playwright = cls.enterClassContext(sync_playwright())
        cls.browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        self.page = self.browser.new_page(offline=True, viewport={"width": 1440, "height": 900})
        self.problems = []
        for event in ["console", "pageerror", "requestfailed"]:
            self.page.on(event, lambda problem: self.problems.append(str(problem)))
        self.page.goto((self.out / "index.html").as_uri())

    def tearDown(self):
        self.page.close()
        self.assertEqual(self.problems, [])

    def texts(self, selector):
        return self.page.locator(selector).all_text_contents()

    def follow(self, selector):
        with self.page.expect_navigation():
            self.page.locator(selector).first.click()

    def screenshot(self, name):
        if "SCREENSHOTS" in os.environ:
            self.page.screenshot(path=Path(os.environ["SCREENSHOTS"], f"{name}.png"), full_page=True)

    def test_figures_agree_with_the_grades(self):
        marks = [float(row["mark"]) for row in self.grades.values() if row["mark"]]
        figures = dict(zip(self.texts("dt"), map(float, self.texts("dd"))))
        self.assertEqual((figures["Students"], figures["No mark"]), (300, 1))
        self.assertAlmostEqual(figures["Mean"], statistics.mean(marks), delta=0.0051)
        self.assertAlmostEqual(figures["Median"], statistics.median(marks), delta=0.0051)
        bins = [min(mark // 5, 19) for mark in marks]
        self.assertEqual(self.texts(".histogram > div"), [str(bins.count(at) or "") for at in range(20)])

    def test_marks_are_rounded_as_in_the_grades(self):
        for student in ["s000", "s001", "s020", "s210"]:
            mark, _, ex00, _ = self.texts(f"[data-id={student}] td")
            self.assertEqual([mark, ex00], [self.grades[student][column] for column in ["mark", "ex00"]])

    def test_a_french_class_has_a_french_page_and_a_spreadsheet(self):
        french = shutil.copytree(self.out, self.root / "french")
        moulinette("rescore", french, "--apply", "--lang", "fr")
        self.page.goto((french / "index.html").as_uri())
        self.assertEqual(self.texts("h1"), ["Résultats de la classe\u00a0: ex00, ex26"])
        self.assertEqual(self.texts("[data-id=s020] td")[0], "45,00")
        self.assertIn("aucun dépôt", self.page.inner_text("#attention"))
        self.assertEqual((french / "grades.csv").read_bytes(), (self.out / "grades.csv").read_bytes())
        self.assertEqual([(it / "grades.ods").exists() for it in [self.out, french]], [False, True])

    def test_columns_sort_by_number_with_gaps_last(self):
        for heading in ["Mark", "ex00"]:
            for descending in [False, True]:
                self.page.click(f"#heat-map button:text-is('{heading}')")
                ids = self.page.eval_on_selector_all("[data-id]", "rows => rows.map(row => row.dataset.id)")
                values = [self.grades[student][heading.lower()] for student in ids]
                expected = sorted(filter(None, values), key=float, reverse=descending)
                self.assertEqual(values, expected + [""] * (300 - len(expected)))

    def test_names_are_text_and_can_be_filtered(self):
        self.page.fill("#students input", "ZOE")
        self.assertEqual(self.texts("#heat-map tbody th:visible"), [MARKUP_NAME])
        self.assertEqual(self.texts("i"), [])

    def test_the_filter_finds_a_status_but_no_mark(self):
        for section in ["#students", "#uploads"]:
            self.page.fill(f"{section} input", "absent")
            self.assertEqual(self.texts(f"{section} tbody th:visible"), [MARKUP_NAME])
        self.page.fill("#students input", "100.00")
        self.assertEqual(self.texts("#students tbody th:visible"), [])

    def test_the_row_of_means_hides_no_student(self):
        self.page.set_viewport_size({"width": 1280, "height": 800})
        last, means = [self.page.locator(f"#heat-map {it}").bounding_box() for it in ["tbody tr:last-child", "tfoot"]]
        self.assertGreaterEqual(means["y"] + 1, last["y"] + last["height"])
        self.assertIn("300 rows", self.page.inner_text("#students .more-rows"))

    def test_the_page_has_the_due_date_and_what_was_too_hard(self):
        self.assertIn("due on 2027-01-31 23:59", self.page.inner_text("#deadlines"))
        self.assertEqual(self.page.inner_text("#marking code"), f"moulinette mark {self.out.resolve()}")
        capped = len(self.texts("#heat-map tbody small:has-text('capped')"))
        self.assertIn(f"({capped} of 299)", self.page.inner_text("#capped"))
        shares = [int(text.split("%")[0]) for text in self.texts("#criterion-means td:nth-child(4)")]
        self.assertEqual(shares, sorted(shares))
        self.assertLess(shares[0], shares[-1])

    def test_the_title_names_the_exercises(self):
        self.assertEqual(self.texts("h1"), ["Class results: ex00, ex26"])

    def test_cells_link_to_reports(self):
        links = self.page.eval_on_selector_all("a", "links => links.map(link => decodeURI(link.pathname))")
        self.assertEqual([link for link in links if not Path(link).is_file()], [])
        self.follow("[data-id=s001] td:last-child a")
        self.assertIn("lamport_times_respect_happened_before", self.page.inner_text(":target"))

    def test_marks_come_first_and_attention_links_to_the_student(self):
        self.assertEqual(self.texts("h2")[0], "Marks")
        self.page.click("nav a:has-text('Needs attention')")
        self.page.click("#attention tr:has-text('absent') a")
        self.assertIn(MARKUP_NAME, self.page.inner_text(":target"))

    def test_tables_show_teams_lateness_and_adjustments(self):
        self.assertEqual(self.texts("#student-s030 td")[1], "red")
        self.assertEqual(self.texts("[data-id=s020] td")[1], "2")
        self.assertEqual(self.texts("#student-s020 td")[3], "40.00 → 45.00 <i>Oral</i>")

    def test_the_same_mistake_forms_a_group(self):
        group = self.page.locator("details.card", has_text="40 students")
        group.locator("summary").click()
        self.assertIn(".merge(", group.locator("pre").inner_text())
        members = group.locator(".members a").all_text_contents()
        self.assertEqual(members, [f"Example s{number}" for number in range(210, 250)])
        self.screenshot("class")

    def test_the_first_screen_has_the_marks(self):
        self.page.set_viewport_size({"width": 1100, "height": 745})
        self.assertLess(self.page.locator("#heat-map tbody tr").first.bounding_box()["y"], 600)
        if "SCREENSHOTS" in os.environ:
            # The manual's picture must not depend on the name of a temporary folder.
            self.page.eval_on_selector("#marking code", "it => it.textContent = 'moulinette mark /home/example/class'")
            self.page.dblclick("#heat-map button:text-is('Mark')")
            self.page.screenshot(path=Path(os.environ["SCREENSHOTS"], "class-page.png"))
            self.page.locator("#suspects").screenshot(path=Path(os.environ["SCREENSHOTS"], "class-review.png"))

    def test_only_checks_that_strong_students_fail_are_listed(self):
        # `searches-a-list` is correct but slow. The other mistakes belong to weaker students.
        checks = self.texts("#suspects td > code")
        self.assertEqual({check.split("/")[0] for check in checks}, {"budget"})

    def test_the_weakest_concept_comes_first(self):
        shares = [int(text.split("%")[0]) for text in self.texts("#mastery td:nth-child(3)")]
        self.assertEqual(shares, sorted(shares))
        self.assertLess(shares[0], shares[-1])

    def test_the_page_fits_a_phone(self):
        self.page.set_viewport_size({"width": 390, "height": 800})
        self.page.emulate_media(color_scheme="dark")
        self.screenshot("phone")
        self.assertLessEqual(self.page.evaluate("document.documentElement.scrollWidth"), 390)

    def test_copies_rank_first_and_no_mark_changes(self):
        def results():
            files = [path for path in self.out.rglob("*.*") if path.is_file()]
            return {path: path.read_bytes() for path in files if "similarity" not in path.parts}

        before = results()
        moulinette("similarity", self.out, "-e", "ex26")
        self.assertFalse((self.out / "similarity/kept").exists())
        self.assertTrue(results() == before)
        self.follow("#similarity")
        self.screenshot("similarity")
        # The ten untouched starters are identical too.
        self.assertEqual(self.texts("#identical td:last-child"), ["Example s001 (s001) · Example twin (twin)"])
        rows = self.texts("#pairs tbody tr")
        pairs = [(set(re.findall(r"(?<=\()\w+|Reference", row)), int(row.split("%")[0])) for row in rows]
        self.assertCountEqual(pairs[:2], [({"s000", "copier"}, 100), ({"Reference", "leak"}, 100)])
        self.assertLess(next(share for names, share in pairs if names == {"Reference", "s000"}), 40)
        self.assertNotIn("s002", "".join(rows))
        self.follow("#pairs tr:has-text('copier') a")
        self.screenshot("pair")
        self.assertEqual(len(self.texts("pre mark:has-text('(ppm * 1e9).round()')")), 2)
        self.assertEqual(self.texts("i"), [])

    def test_a_missing_tool_gets_an_install_hint(self):
        venv.create(self.root / "bare", symlinks=True)
        for folder in [self.root / "bare/bin", self.root / "nothing"]:
            done = moulinette("similarity", self.out, status=70, env={**os.environ, "PATH": str(folder)})
            self.assertIn("pipx install copydetect", done.stderr)
        self.assertTrue((self.out / "similarity/index.html").is_file())


if __name__ == "__main__":
    unittest.main()
