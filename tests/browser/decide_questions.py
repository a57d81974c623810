"""Gives each answer to each kind of question in Chromium, in both languages. Run by `.ci/browser`."""

import re

from playwright.sync_api import expect

import decide
import decide_example as example

# Finds the ID or a variable of a message, and values that a script lacked.
RAW_TEXT = r"decide-|deciding-|answer-|cause-|marking-|undefined|null|\{\$"


class Questions:
    """Tests the `questions` of a class: each is a kind, a student, and the marks of the answers."""

    questions = ()

    def test_english(self):
        self.open(self.serve().url)
        self.answer_all("en")

    def test_french(self):
        example.run("rescore", self.folder, "--lang", "fr", "--apply")
        page = self.open(self.serve().url)
        self.answer_all("fr")
        page.evaluate("document.querySelectorAll('code, pre, dialog').forEach((it) => it.remove())")
        # Git gives its own reasons in English.
        text = re.sub(r"\(fatal: .*\)", "", page.locator("#questions").inner_text())
        self.assertNotRegex(text, r"\b(the|was|and|of)\b")

    def answer_all(self, language):
        expect(self.page.locator(".question").first).to_be_visible()
        expect(self.page.locator("html")).to_have_attribute("lang", language)
        self.assertNotRegex(self.page.locator("body").inner_text(), RAW_TEXT)
        self.assertNotIn("adjustments.toml", self.page.locator("#questions").inner_text())
        self.screenshot(f"questions-{type(self).__name__.lower()}-{language}")

        for kind, student, marks in self.questions:
            for index, expected in enumerate(marks):
                with self.subTest(kind=kind, student=student, mark=expected):
                    self.answer(kind, student, marks, index)
        self.check_other_answers()

    def answer(self, kind, student, marks, index):
        """Gives one answer, applies it, and takes it back."""
        before = self.read_marks()
        self.assertEqual(before[student][1], "")
        question = self.question(kind, student)
        expect(question.locator(".answers strong")).to_have_text([re.compile(f"^{it}$") for it in marks])
        earlier = self.decisions(student).all_inner_texts()

        question.locator("button:has(strong)").nth(index).click()
        expect(question).to_have_count(0)
        self.apply()
        self.assert_answered(kind, student, marks[index])
        self.assertEqual(self.read_marks() | {student: before[student]}, before)

        lines = self.decisions(student).all_inner_texts()
        self.take_back(student, next(place for place, line in enumerate(lines) if line not in earlier))
        expect(question).to_have_count(1)
        self.apply()
        self.assertEqual(self.read_marks(), before)

    def assert_answered(self, kind, student, expected):
        if kind == "absent":
            self.assertEqual(self.read_grades(self.top)[student]["total"], "0.00")
        else:
            self.assert_mark(student, expected)

    def check_other_answers(self):
        pass


class Folders(Questions, decide.DecisionTest):
    questions = (
        ("undated", "bob", [20, 16]),
        ("early", "dev", [20, 16]),
        ("conflict", "eve", [10, 20]),
        ("decision", "hal", [20, 18]),
        ("unread", "ida", [0, 15]),
        ("absent", "kai", [0]),
    )

    def check_other_answers(self):
        expect(self.question("conflict", "eve").locator(".added").first).to_be_visible()

        # Fay's time in the roster is a day late, and it is the time of the upload that she gets.
        self.question("unmatched", "homework").locator(".answers button").first.click()
        self.page.select_option("[name=student]", "fay")
        self.assertRegex(self.read_preview()[0], "^Fay Example .* → 18 1 (day late|jour de retard)$")
        self.save()
        self.apply()
        self.assert_mark("fay", 18)
        self.assertNotIn("homework", self.read_marks())

        self.take_back("fay")
        expect(self.question("unmatched", "homework")).to_have_count(1)


class Moodle(Questions, decide.DecisionTest):
    write_example = staticmethod(example.write_moodle)
    questions = (("draft", "22", [20, 0]), ("late", "23", [18, 20, 16]))


class Repositories(Questions, decide.DecisionTest):
    write_example = staticmethod(example.write_repositories)
    questions = (
        ("unverified", "ada", [20, 16]),
        ("returned", "cleo", [16, 10]),
        ("identity", "dev", [15]),
        ("failed", "fay", [10]),
    )

    def check_other_answers(self):
        question = self.question("unread", "bob")
        expect(question.locator(".removed", has_text="todo!()")).to_be_visible()
        expect(question.locator(".answers strong")).to_have_text(["10", "20"])

        # The branch's commit has only its own date, too.
        question.locator("button:has(strong)").last.click()
        self.assertRegex(self.read_preview()[0], "→ (held, no mark|en suspens, sans note)")
        self.save()
        self.question("unverified", "bob").locator("button:has(strong)").first.click()
        self.wait_until_saved()
        self.apply()
        self.assert_mark("bob", 20)
