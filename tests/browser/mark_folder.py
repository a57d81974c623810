"""Marks a folder of classes with one link, behind the manual's reverse proxy. Run by `.ci/browser`."""

import json
import os
import re
import shutil
import subprocess

from playwright.sync_api import expect

import mark
import mark_example as example
from proxy import HOST, Proxy


class Folder(mark.PageTest):
    """In each week, Ada has handed in one of two exercises, and Bob and Cleo are a team."""

    browser_arguments = [f"--host-resolver-rules=MAP {HOST} 127.0.0.1", "--ignore-certificate-errors"]
    write_example = staticmethod(example.write_two_exercises)

    def add_week(self, name):
        return shutil.copytree(self.root / "graded", self.folder / name)

    def change_links(self, *options):
        return subprocess.check_output([os.environ["MOULINETTE"], "mark", self.folder, *options], text=True)

    def test_one_link_serves_all_weeks(self):
        self.folder = self.root / "classes"
        first = self.add_week("week-1")
        proxy = Proxy(self.root / "proxy")
        self.addCleanup(proxy.stop)
        printed = self.change_links("--invite", "kim", "--url", proxy.url, "--port", str(proxy.server_port))
        self.serve("prof")

        page = self.browser.new_page(viewport={"width": 1000, "height": 420})
        self.addCleanup(page.close)
        page.on("pageerror", lambda problem: self.problems.append(str(problem)))
        page.goto(re.search(r"https://\S+#token=\w+", printed)[0])
        expect(page.locator("#classes td")).to_have_text(["2 of 2", "2", "Nobody"])

        # Weeks are added while the server runs, and a damaged week stops no other.
        second = self.add_week("week-2")
        (self.add_week("week-10") / "class.json").write_text("{")
        page.reload()
        page.click("a:text('week-2')")
        expect(page.locator("#student")).to_contain_text("Ada")
        self.press(page, "f", "f", "f", "t", "f")
        self.saved(page)
        self.screenshot(page, "week")
        self.assertEqual([(week / "marks/kim").exists() for week in (first, second)], [False, True])

        entry = json.loads((second / "marks/kim/students/ada.jsonl").read_text().splitlines()[0])
        rival = second / "marks/lee/students/ada.jsonl"
        rival.parent.mkdir(parents=True)
        rival.write_text(json.dumps({**entry, "marker": "lee", "start": 9}) + "\n")
        page.click("#all-classes")
        expect(page.locator("#classes th")).to_have_text(["week-1", "week-2", "week-10"])
        rows = page.locator("#classes tr")
        expect(rows.nth(1).locator("td")).to_have_text(["2 of 2", "1", "Markers disagree: Ada Example"])
        expect(rows.nth(2)).to_contain_text("tell the instructor")
        self.screenshot(page, "folder")

        blind = self.serve("other", "--hide-names")
        self.assertRegex(blind.request({"call": "overview"})[1], r'disagree":\["Student \w{6}"\]')
        self.assertEqual(blind.request({"call": "class"}, path="/-/../api")[0].status, 404)

        # An excused student is not left to mark.
        (first / "adjustments.toml").write_text('[[excuse]]\nstudent = "ada"\nreason = "Ill"\n')
        example.moulinette("rescore", first, "--apply")
        page.reload()
        expect(rows.nth(0).locator("td").nth(1)).to_have_text("1")

        self.change_links("--revoke", "kim")
        page.reload()
        expect(page.locator("#alerts")).to_contain_text("revoked")
