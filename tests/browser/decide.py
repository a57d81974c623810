"""Settles a held student in Chromium, from the question to the report. Run by `.ci/browser`."""

import csv
import html
import os
import re
import shutil
import tempfile
import threading
import unittest
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

import decide_example as example
import mark

LAPTOP = {"width": 1280, "height": 800}
PHONE = {"width": 390, "height": 844}


class DecisionTest(unittest.TestCase):
    """Gives each test a copy of the class that `write_example` grades."""

    write_example = staticmethod(example.write_folders)

    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        example.write_course(cls.root)
        cls.graded = cls.write_example(cls.root).relative_to(cls.root)

        playwright = cls.enterClassContext(sync_playwright())
        cls.browser = playwright.chromium.launch(executable_path=shutil.which(mark.BROWSER))
        cls.addClassCleanup(cls.browser.close)

    def setUp(self):
        top, *below = self.graded.parts
        self.top = shutil.copytree(self.root / top, self.root / self._testMethodName)
        self.folder = self.top.joinpath(*below)
        self.problems = []

    def tearDown(self):
        # Chromium logs each failed call, which some tests cause.
        self.assertEqual([problem for problem in self.problems if "Failed to load resource" not in problem], [])

    def serve(self, *options, folder=None):
        server = mark.Server(folder or self.folder, "prof", "--quiet", *options)
        self.addCleanup(server.kill)
        # The server prints each list that it applies, and would wait for a full pipe.
        threading.Thread(target=server.process.stdout.buffer.raw.readall, daemon=True).start()
        return server

    def open(self, url):
        self.page = self.browser.new_page(viewport=LAPTOP)
        self.addCleanup(self.page.close)
        for event in ["console", "pageerror"]:
            self.page.on(event, lambda problem: self.problems.append(str(problem)))
        self.page.goto(url)
        return self.page

    def screenshot(self, name):
        """Keeps pictures of the page on a phone and on a laptop. It must fit the width of both."""
        for suffix, size in [("-phone", PHONE), ("", LAPTOP)]:
            self.page.set_viewport_size(size)
            self.assertLessEqual(self.page.evaluate("document.documentElement.scrollWidth"), size["width"])
            if "SCREENSHOTS" in os.environ:
                self.page.screenshot(path=Path(os.environ["SCREENSHOTS"], f"{name}{suffix}.png"))

    def question(self, kind, student):
        return self.page.locator(f".group[data-kind={kind}] .question[data-id='{student}']")

    def decisions(self, student):
        return self.page.locator(f"#saved li[data-id='{student}']")

    def wait_until_saved(self):
        expect(self.page.locator("#sections")).to_have_attribute("aria-busy", "false")
        expect(self.page.locator("#alerts")).to_be_empty()

    def read_preview(self):
        """Returns the lines of the preview, after asking for it if the dialog has fields."""
        if self.page.locator("#decision-fields").is_visible():
            self.page.click("#submit-decision")
        expect(self.page.locator("#effect li").first).to_be_visible()
        return [" ".join(text.split()) for text in self.page.locator("#effect li").all_inner_texts()]

    def save(self):
        self.page.click("#submit-decision")
        self.wait_until_saved()

    def take_back(self, student, index=0):
        self.decisions(student).nth(index).locator("button").last.click()
        lines = self.read_preview()
        self.save()
        return lines

    def read_list(self):
        return [" ".join(text.split()) for text in self.page.locator("#moves li").all_inner_texts()]

    def apply(self):
        """Applies all that is saved, and returns the list that the page has shown."""
        self.page.click("#state .primary")
        lines = self.read_list()
        self.page.click("#submit-apply")
        expect(self.page.locator("#apply")).to_be_hidden()
        expect(self.page.locator("#state .pending")).to_have_count(0)
        return lines

    def read_grades(self, folder=None):
        with ((folder or self.folder) / "grades.csv").open(encoding="utf-8-sig") as file:
            return {row["id"]: row for row in csv.DictReader(file)}

    def read_marks(self):
        return {student: (row["status"], row["mark"]) for student, row in self.read_grades().items()}

    def assert_mark(self, student, expected):
        """Checks the mark in `grades.csv`, and in the heading of the report."""
        self.assertIn(self.read_marks()[student], [(status, f"{expected:.2f}") for status in ["graded", "empty"]])
        report = (self.folder / f"reports/{student}.html").read_text()
        heading = html.unescape(re.search("<h1>(.*?)</h1>", report)[1])
        self.assertEqual(float(re.search(r"\d+([.,]\d+)?", heading)[0].replace(",", ".")), expected, heading)


class HeldStudent(DecisionTest):
    def test_an_answer_reaches_the_grades_and_the_report(self):
        page = self.open(self.serve().url)
        question = self.question("undated", "bob")
        expect(question.locator(".evidence")).to_contain_text(["Due on"])
        expect(question.locator(".answers strong")).to_have_text(["20", "16"])
        expect(page.locator("#state")).to_contain_text("up to date")
        self.screenshot("decisions")
        before = self.read_marks()

        question.locator("button:has(strong)").last.click()
        expect(question).to_have_count(0)
        self.assertEqual(self.read_marks(), before)

        self.assertEqual(self.apply(), ["Bob Example held, no mark → 16"])
        self.assert_mark("bob", 16)
        self.assertEqual(self.read_marks(), {**before, "bob": ("graded", "16.00")})
        self.assertTrue((self.folder / "adjustments.toml").read_text().startswith(example.PENALTY))

        page.click("#marks [data-id=bob] a:text('Report')")
        expect(page.locator("h1")).to_contain_text("16")
