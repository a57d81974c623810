"""Marks a class out of 20 in Chromium, and adjusts its marks. Run by `.ci/browser`."""

import shutil
from pathlib import Path

from playwright.sync_api import Page, expect

import mark
import mark_example as example

RULES = """\
scale = 20
round_to = 0.5
time_zone = "UTC"
pass_mark = "10/20"

[late]
due = 2027-01-01T23:00:00Z
points_per_day = 2
deduct_from = "mark"
"""

ROSTER = """\
id,name,submitted_at
ada,Ada Example,2027-01-01 12:00
bob,Bob Example,2027-01-13 12:00
cleo,Cleo Example,2027-01-01 12:00
dev,Dev Example,2027-01-01 12:00
"""


class OutOfTwentyTest(mark.PageTest):
    """Ada fails one of three tests. Bob passes all of them, but is 12 days late."""

    @staticmethod
    def write_example(root: Path) -> None:
        example.write_course(root)
        example.write_uploads(root)
        (root / "course/rubrics/course.toml").write_text(RULES)
        (root / "roster.csv").write_text(ROSTER)

    def preview(self, page: Page, exercise: str, points: str) -> None:
        """Fills in the open dialog. `exercise` is empty for the overall mark."""
        page.select_option("#adjustment select", exercise)
        page.fill("#adjustment [name=points]", points)
        page.fill("#adjustment [name=reason]", "In hospital")
        page.click("#submit-adjustment")

    def hand_in_again(self, page: Page) -> None:
        """Gives Ada a second attempt, which is on time, and opens it."""
        self.addCleanup((self.root / "roster.csv").write_text, ROSTER)
        (self.root / "roster.csv").write_text(ROSTER.replace("12:00", "13:00", 1))
        self.resubmit(page)


class OutOfTwenty(OutOfTwentyTest):
    def test_figures_are_those_of_the_report(self) -> None:
        page = self.open(self.serve())
        expect(page.locator(".worth")).to_contain_text(["scaled to 4 points", "scaled to 2 points"])
        expect(page.locator(".reported")).to_have_text(["−0.6 in the report", "+0.4 in the report"])

        self.give(page, 15)
        self.press(page, "t", "j", "1")
        expect(page.locator(".comment header")).to_contain_text("−0.6 in the report")
        expect(page.locator(".worth")).to_contain_text(["3 of 4 points", "1.4 of 2 points"])
        expect(page.locator("#results")).to_contain_text("9.33 of 14 points")
        expect(page.locator("#mark-so-far .score")).to_have_text("13.5 / 20")
        self.screenshot(page, "out-of-20")

        self.assertEqual(self.rescore()["ada"], "13.50")
        report = (self.folder / "reports/ada.html").read_text()
        for figure in ["3 of 4 points", "1.4 of 2 points", "−0.6 points", "9.33"]:
            self.assertIn(figure, report)

    def test_cap_is_that_of_the_report(self) -> None:
        rubric = self.root / "course/rubrics/stock.toml"
        self.addCleanup(rubric.write_text, rubric.read_text())
        rubric.write_text('critical = ["spec/unknown_item_is_refused"]\ncritical_cap = 80\n' + rubric.read_text())
        self.rescore()

        cap = "marked out of 16 (13.33 points scaled to 10.67)"
        expect(self.open(self.serve()).locator("#results")).to_contain_text(cap)
        self.assertIn(cap, (self.folder / "reports/ada.html").read_text())

    def test_points_that_lateness_would_take_are_refused(self) -> None:
        page = self.open(self.serve())
        self.go_to(page, "Bob")
        self.press(page, "f", "f")
        expect(page.locator("#mark-remarks")).to_contain_text("12 days late, so the overall mark goes from 20 to 0")

        effect = page.locator("#adjustment-effect")
        page.click("#give-back")
        expect(effect).to_contain_text("Late points are then deducted from the overall mark")
        self.preview(page, "stock", "10")
        expect(effect).to_contain_text("give an extension")
        expect(page.locator("#submit-adjustment")).to_have_text("Preview")
        self.screenshot(page, "refused-adjustment")

        page.select_option("#adjustment select", "")
        expect(effect).to_contain_text("after lateness and rounding")
        self.preview(page, "", "10")
        expect(effect).to_contain_text("0 → 10")
        page.click("button:text-is('Give back')")
        expect(page.locator("#mark-so-far strong")).to_have_text("10")

        page.click("#give-back")
        self.preview(page, "", "-1,5")
        page.click("button:text-is('Take off')")
        expect(page.locator("#mark-so-far strong")).to_have_text("8.5")
        self.assertEqual(self.rescore()["bob"], "8.50")

    def test_excused_student_is_neither_counted_nor_opened(self) -> None:
        (self.folder / "adjustments.toml").write_text('[[excuse]]\nstudent = "bob"\nreason = "Ill"\n')
        page = self.open(self.serve())
        expect(page.locator("#students button:text('Bob')")).to_have_attribute("title", "Excused")

        self.press(page, "f", "f", "n")
        expect(page.locator("#student")).to_have_text("Cleo Example")
        expect(page.locator("#progress-text")).to_have_text("1 of 3 marked")

        self.go_to(page, "Bob")
        expect(page.locator(".worth").first).to_contain_text("Excused")
        self.screenshot(page, "excused")

    def test_held_mark_is_not_shown_as_final(self) -> None:
        # A date without an hour is read as the end of the due day, which is one day late.
        self.addCleanup((self.root / "roster.csv").write_text, ROSTER)
        (self.root / "roster.csv").write_text(ROSTER.replace("2027-01-01 12:00", "2027-01-01", 1))
        shutil.rmtree(self.folder)
        example.grade(self.root, self.folder)

        page = self.open(self.serve())
        self.press(page, "f", "f")
        expect(page.locator(".held")).to_contain_text("A question holds this mark")
        expect(page.locator("#mark-so-far")).to_have_text("Mark so far13.5 / 20")

        self.assertEqual(self.rescore()["ada"], "")
        page.reload()
        expect(page.locator("#results")).to_contain_text("9.33 of 14 points")
        self.screenshot(page, "held")

    def test_lapsed_adjustment_is_named_but_not_explained_to_an_assistant(self) -> None:
        link = example.moulinette("mark", self.folder, "--invite", "lee")
        server = self.serve()
        page = self.open(server)
        self.press(page, "f", "f")
        expect(page.locator("#mark-so-far strong")).to_have_text("15.5")
        page.click("#give-back")
        self.preview(page, "stock", "1.5")
        page.click("button:text-is('Give back')")
        expect(page.locator("#mark-so-far strong")).to_have_text("17")

        self.hand_in_again(page)
        lapse = "The adjustment (stock +1.5: In hospital) was for earlier work. The student has no mark until you keep"
        expect(page.locator(".lapsed")).to_contain_text(lapse)
        self.press(page, "r")
        expect(page.locator("#mark-so-far")).to_have_text("Mark so far15.5 / 20")
        expect(page.locator(".lapsed")).to_contain_text(lapse)
        self.screenshot(page, "lapsed")

        server.url = server.url.replace(server.token, link.partition("#token=")[2][:64])
        assistant = self.open(server)
        with assistant.expect_response(lambda response: '"lapsed":[{' in response.text()) as reply:
            self.go_to(assistant, "Ada")
        self.assertNotIn("hospital", reply.value.text())
        expect(assistant.locator(".lapsed")).to_contain_text("(stock +1.5) was for earlier work")
