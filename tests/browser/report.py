"""Grades example submissions and tests their HTML report in Chromium. Run by `.ci/browser`."""

import copy
import json
import os
import shutil
import tempfile
import unittest
from pathlib import Path

from playwright.sync_api import sync_playwright

from class_page import moulinette

SAMPLES = {"ex00": "searches-a-list", "ex02": "votes-whatever-the-log", "ex26": "receives-without-a-tick"}
RAFT = "[id='ex02/hidden/later_leaders_have_every_committed_entry']"
MARKUP = '<i title="x">&amp;</i>'
PHONE = {"viewport": {"width": 360, "height": 740}, "has_touch": True}
LONG_LABEL = "AppendEntries du mandat 12 après l'index 3, avec [une_très_longue_entrée_sans_aucune_espace]"
# Whether all the text of an element lies within the element, its row and its figure.
IS_WHOLE = """element => {
    const range = new Range();
    range.selectNodeContents(element);
    const text = range.getBoundingClientRect();
    const [own, row, figure] = ["*", "li", "figure"].map(it => element.closest(it).getBoundingClientRect());
    return [own, figure].every(box => box.left <= text.left && text.right <= box.right)
        && [own, row].every(box => box.top <= text.top && text.bottom <= box.bottom);
}"""


def every_event(text):
    """Returns a diagram with every kind of event, and `text` in each of its strings."""
    def send(id, sender, to):
        return {"kind": "send", "id": id, "from": sender, "to": to, "label": text}

    steps = [
        [dict(kind="local", node=0, label=text), dict(kind="state", node=0, text=text), send(1, 0, 1), send(2, 0, 2)],
        [dict(kind="partition", groups=[[0, 1]]), dict(kind="deliver", id=1), dict(kind="lose", id=2)],
        [dict(kind="crash", node=0), dict(kind="heal"), dict(kind="note", label=text), dict(kind="restart", node=0)],
        [send(3, 2, 2), send(4, 2, 0), dict(kind="deliver", id=3), dict(kind="deliver", id=1)],
    ]
    steps = [dict(number=number, call=text, events=events) for number, events in enumerate(steps, 1)]
    return {"space_time": dict(nodes=["n1", "n2", text], truncated=False, earlier=[], steps=steps)}


def stale_read(text):
    """Returns a history in which a read misses a completed write."""
    fields = ["client", "call", "result", "called_at", "returned_at", "placement"]
    operations = [
        (0, f"Set({text})", "Done", 0, 3, {"ordered": dict(position=1, state=text)}),
        (1, "Get", text, 1, 2, {"ordered": dict(position=2, state=text)}),
        (2, "Get", "None", 4, 5, "impossible"),
        (0, "Delete", "", 6, None, "unreached"),
    ]
    return {"history": [dict(zip(fields, operation)) for operation in operations]}


class Report(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        moulinette("sample", "export", cls.root / "samples", *SAMPLES)
        for exercise, name in SAMPLES.items():
            shutil.copytree(cls.root / "samples" / exercise / name, cls.root / "student" / exercise)
        selection = [f"-e{exercise}" for exercise in SAMPLES]
        moulinette("grade", cls.root / "student", "--seed", "1", "--output", cls.root / "card.json", *selection)
        cls.card = json.loads((cls.root / "card.json").read_text())
        playwright = cls.enterClassContext(sync_playwright())
        cls.browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        cls.addClassCleanup(cls.browser.close)

    def open(self, card=None, lang="en", **options):
        """Opens the report. The test fails if the page logs anything or requests another file."""
        source, self.file = self.root / "shown.json", self.root / "report.html"
        source.write_text(json.dumps(card or self.card))
        self.file.write_text(moulinette("report", source, "--format", "html", "--lang", lang).stdout)
        page = self.browser.new_page(**{"offline": True, "viewport": {"width": 1200, "height": 1100}, **options})
        problems = []
        for event in ["console", "pageerror", "requestfailed"]:
            page.on(event, lambda problem: problems.append(str(problem)))
        self.addCleanup(self.assertEqual, problems, [])
        self.addCleanup(page.close)
        page.goto(self.file.as_uri())
        return page

    def card_with(self, *diagrams):
        """Returns a scorecard with one failure for each diagram."""
        card = copy.deepcopy(self.card)
        exercise = card["exercises"][-1]
        check = next(check for check in exercise["checks"] if "counterexample" in check)
        example = check["counterexample"]
        exercise["checks"] = [
            {**check, "id": f"hidden/c{at}", "counterexample": {**example, "violation": str(at), "diagram": diagram}}
            for at, diagram in enumerate(diagrams)
        ]
        return {**card, "exercises": [exercise]}

    def expand(self, page, selector):
        failure = page.locator(selector).first
        if failure.get_attribute("open") is None:
            failure.locator("summary").first.click()
        return failure

    def screenshot(self, target, name):
        if "SCREENSHOTS" in os.environ:
            target.screenshot(path=Path(os.environ["SCREENSHOTS"], f"{name}.png"))

    def test_the_summary_links_to_the_first_fix(self):
        page = self.open()
        self.screenshot(page, "summary")
        page.click("#ex26 > summary")
        page.click(".overview a[href^='#ex26/']")
        self.assertTrue(page.is_visible(":target > summary"))
        self.assertGreater(page.locator("#ex26 .arrow").count(), 0)

    def test_an_exercise_starts_with_its_criteria_which_link_to_their_failures(self):
        page = self.open()
        exercise = next(it for it in self.card["exercises"] if it["id"] == "ex02")
        table = page.locator("#ex02 > summary + .breakdown")
        self.assertEqual(table.locator("tbody .meter").count(), len(exercise["criteria"]))
        self.assertEqual(table.locator("tfoot .number").inner_text(), f"{exercise['mark']:.2f}")

        link = table.locator("tr:has(.meter) a").last
        link.click()
        failure = page.locator("#ex02 > .failure").nth(int(link.inner_text()) - 1)
        self.assertTrue(failure.evaluate("it => it.open && it.matches(':target')"))

    def test_the_summary_ends_in_the_overall_mark(self):
        for options in [{}, PHONE]:
            last = self.open(**options).locator(".overview tr").last
            self.assertEqual(last.inner_text().split(), ["Overall", "mark", f"{self.card['mark']:.2f}", "/", "100"])

    def test_the_keyboard_steps_through_a_raft_failure(self):
        page = self.open(viewport={"width": 1200, "height": 750})
        failure = self.expand(page, RAFT)
        failure.locator("li.violates").first.evaluate("""async row => {
            await new Promise(requestAnimationFrame);
            const view = row.closest(".scroll");
            view.scrollTop += row.getBoundingClientRect().top - view.getBoundingClientRect().top - 32;
        }""")
        self.screenshot(failure.locator("figure"), "raft-failure")
        self.assertTrue(failure.locator("figure .notation").is_visible())
        states = failure.locator(".states dd").all_text_contents
        final = states()
        self.assertIn("Fails here", failure.locator("output").inner_text())
        failure.locator("summary").first.press("Tab")
        page.keyboard.press("Home")
        seen = [states()]
        for _ in range(failure.locator("li").count() - 1):
            page.keyboard.press("ArrowDown")
            seen.append(states())
        self.assertEqual(seen[-1], final)
        self.assertNotEqual(seen[0], final)
        self.assertIn("candidate", str(seen).lower())

    def test_events_are_drawn_at_their_node_and_row(self):
        page = self.open(self.card_with(every_event("Ping")))
        self.screenshot(page.locator("figure"), "events")
        for shape, count in dict(arrow=3, lost=1, pending=1, partition=1, wall=1, crash=1, down=1).items():
            self.assertEqual(page.locator(f".lanes .{shape}").count(), count, shape)
        page.click("li[data-step='3']")
        self.assertEqual(page.inner_text(".changed dd"), "(crashed) Ping")
        self.assert_aligned(page)

    def assert_aligned(self, page):
        """Asserts that the shapes of `every_event` lie in their rows and on their nodes' lines."""
        rows, names = ([it.bounding_box() for it in page.locator(part).all()] for part in [".lanes li", ".names b"])

        def cell(x, y):
            row = next(at for at, box in enumerate(rows) if box["y"] < y < box["y"] + box["height"])
            node = next(at for at, box in enumerate(names) if abs(box["x"] + box["width"] / 2 - x) < 4)
            return row, node

        def cells(selector):
            boxes = page.locator(selector).evaluate_all("all => all.map(it => it.getBoundingClientRect().toJSON())")
            return [cell(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2) for box in boxes]

        self.assertEqual(cells(".crash"), [(5, 0)])
        self.assertEqual(cells(".lanes circle"), [(1, 0), (3, 1), (8, 0), (9, 2), (10, 2), (11, 1)])
        arrow = page.locator(".arrow").last.evaluate("it => it.getBoundingClientRect().toJSON()")
        self.assertEqual([cell(arrow["left"], arrow["top"]), cell(arrow["right"], arrow["bottom"])], [(1, 0), (11, 1)])

    def test_long_labels_are_whole_and_rows_stay_aligned(self):
        for options in [{}, PHONE]:
            page = self.open(self.card_with(every_event(LONG_LABEL)), lang="fr", **options)
            page.add_style_tag(content="body { font-family: 'DejaVu Sans'; }")
            self.assert_aligned(page)

            labels = page.locator(".violates > :not(.spoken)")
            self.assertEqual([LONG_LABEL in text for text in labels.all_inner_texts()], [True] * 4)
            self.assertEqual([label.evaluate(IS_WHOLE) for label in labels.all()], [True] * 4)

    def test_a_diagram_states_the_rule_and_its_notation(self):
        for diagram in [every_event("Ping"), stale_read("7")]:
            card = self.card_with(diagram)
            card["exercises"][0].update(notation="`t2` is term 2.", notation_translations={"fr": "`t2` : mandat 2."})
            for lang, rule, notation in [("en", "rule", "t2 is term 2."), ("fr", "règle", "t2\u00a0: mandat 2.")]:
                figure = self.open(card, lang=lang).locator("figure")
                self.assertIn(rule, figure.locator(".reason dt").all_inner_texts())
                self.assertEqual(figure.locator(".notation").inner_text(), notation)

    def test_only_concurrent_operations_overlap(self):
        page = self.open(self.card_with(stale_read("7")))
        self.screenshot(page.locator("figure"), "timeline")
        write, read, stale, _ = (box.bounding_box() for box in page.locator(".grid > div").all())
        self.assertTrue(write["y"] < read["y"] < write["y"] + write["height"] < stale["y"])
        self.assertTrue(write["x"] < read["x"] < stale["x"])
        self.assertIn("Get → None", page.inner_text(".impossible"))

    def test_a_failed_budget_is_plotted_against_the_reference(self):
        plot = self.expand(self.open(), ".failure:has(.plot svg)").locator(".plot").first
        self.screenshot(plot, "budget")
        heights = plot.locator("circle").evaluate_all("dots => dots.map(dot => -dot.cy.baseVal.value)")
        sizes = plot.locator("tr").count() - 1
        self.assertEqual(len(heights), 2 * sizes)
        self.assertGreater(heights[sizes - 1], heights[-1])

    def test_a_dark_phone_in_french(self):
        page = self.open(lang="fr", color_scheme="dark", **PHONE)
        self.screenshot(page, "phone-summary")
        failure = self.expand(page, RAFT)
        failure.get_by_role("button", name="Précédent").tap()
        self.assertEqual(failure.locator("li.future").count(), 1)
        self.screenshot(failure.locator("figure"), "phone")
        page.eval_on_selector_all("details", "all => all.forEach(details => details.open = true)")
        self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), PHONE["viewport"]["width"])
        self.assertEqual(page.evaluate("getComputedStyle(document.body).backgroundColor"), "rgb(22, 24, 28)")

    def test_diagrams_need_no_script(self):
        failure = self.expand(self.open(java_script_enabled=False), RAFT)
        for part in [".arrow", ".violates", ".states"]:
            self.assertTrue(failure.locator(part).first.is_visible(), part)
        self.assertFalse(failure.locator(".controls").is_visible())

    def test_student_text_is_not_markup(self):
        page = self.open(self.card_with(every_event(MARKUP), stale_read(MARKUP)))
        page.click("li[data-step='1']")
        self.assertEqual(page.inner_text(".changed dd"), MARKUP)
        self.assertEqual(page.locator("i").count(), 0)

    def test_forty_long_diagrams_stay_below_a_megabyte(self):
        examples = [check.get("counterexample", {}) for check in self.card["exercises"][1]["checks"]]
        run = max((one["diagram"]["space_time"] for one in examples if "diagram" in one), key=lambda run: len(str(run)))
        page = self.open(self.card_with(*[{"space_time": {**run, "steps": run["steps"] * 5}}] * 40))
        self.assertEqual(page.locator("figure:has(.violates)").count(), 40)
        self.assertLess(self.file.stat().st_size, 1_000_000)
