"""Marks a class with two exercises and a team in Chromium. Run by `.ci/browser`."""

from playwright.sync_api import expect

import mark
import mark_example as example


class TwoExercises(mark.PageTest):
    """Ada has handed in one of two exercises, and Bob and Cleo are a team."""

    write_example = staticmethod(example.write_two_exercises)

    def open_team(self, server):
        page = self.open(server)
        page.click("#students button:text('red')")
        expect(page.locator("#student")).to_contain_text("red")
        return page

    def test_missing_exercise_needs_and_gets_no_points(self):
        page = self.open(self.serve())
        self.press(page, "f", "f", "f", "t", "f")
        self.saved(page)
        expect(self.scores(page)).to_have_text(["–", "20", "10"])
        expect(page.locator("#progress-text")).to_have_text("1 of 2 marked")
        self.screenshot(page, "missing")
        self.assertEqual(float(self.rescore()["ada"]), 50)

    def test_team_is_marked_and_adjusted_for_the_member_who_is_not_excused(self) -> None:
        (self.folder / "adjustments.toml").write_text('[[excuse]]\nstudent = "bob"\nreason = "Ill"\n')
        page = self.open(self.serve())
        self.press(page, "n", "f", "f", "f")
        expect(page.locator("#student")).to_contain_text("red")
        expect(page.locator("#mark-so-far strong")).to_have_text("100")
        expect(page.locator("#progress-text")).to_have_text("1 of 2 marked")

        page.click("#give-back")
        self.press(page, "-", "1", "0", "Tab")
        page.keyboard.type("Copied a function\n")
        page.click("button:text-is('Take off')")
        expect(page.locator("#mark-so-far strong")).to_have_text("95")
        self.assertEqual(self.rescore(), {"ada": "", "bob": "", "cleo": "95.00"})

    def test_file_outside_the_exercises_is_shown_once(self):
        page = self.open_team(self.serve())
        expect(page.locator("#tabs button")).to_have_text(["depot/src/lib.rs", "stock/src/lib.rs", "ANSWERS.md"])
        expect(page.locator("#listing")).to_contain_text("rust-toolchain.toml")
        self.comment(page, "Because", "Right.")
        self.saved(page)
        page.reload()
        expect(page.locator(".line.commented")).to_have_count(1)
        expect(page.locator(".criterion").first).to_contain_text("scaled to 16.67 points")

        page.set_viewport_size({"width": 800, "height": 720})
        expect(page.locator("#students")).to_be_in_viewport()
        self.screenshot(page, "narrow")
