"""Makes and applies everyday decisions in Chromium, and follows the links between the pages."""

import json
import re

from playwright.sync_api import expect

import decide
import decide_example as example


class Everyday(decide.DecisionTest):
    def fill_in(self, student, kind, **values):
        self.page.click(f"#marks [data-id={student}] button")
        self.page.select_option("[name=kind]", kind)
        for name, value in values.items():
            self.page.fill(f"#decision [name={name}]", value)

    def run_cron(self):
        example.run("cohort", "--output", self.folder)

    def test_each_decision_gives_the_mark_of_its_preview(self):
        page = self.open(self.serve().url)
        reason = 'An "example" <b>reason</b>'

        self.fill_in("jo", "extension", days="1", reason="Ill on the due day")
        self.assertRegex(self.read_preview()[0], "^Jo Example 13.5 → 15 Due on")
        self.screenshot("decision-preview")
        self.save()
        self.fill_in("ada", "mark", value="12,5", reason=reason)
        self.assertEqual(self.read_preview(), ["Ada Example 15 → 12.5"])
        self.save()
        self.fill_in("gus", "excuse", reason=reason)
        self.assertEqual(self.read_preview(), ["Gus Example 15 → excused"])
        self.save()
        self.question("undated", "bob").get_by_text("another time").click()
        page.fill("[name=time]", f"{example.at(1):%Y-%m-%dT%H:%M}")
        self.assertEqual(self.read_preview(), ["Bob Example held, no mark → 18 1 day late"])
        self.save()

        expect(self.decisions("ada")).to_contain_text(reason)
        page.click("#state .primary")
        self.screenshot("decision-apply")
        page.click("#cancel-apply")
        self.assertEqual(len(self.apply()), 4)
        for student, mark in [("jo", 15), ("ada", 12.5), ("bob", 18)]:
            self.assert_mark(student, mark)
        self.assertEqual(self.read_marks()["gus"], ("excused", ""))

    def test_an_adjustment_is_changed_and_removed_in_the_instructors_file(self):
        page = self.open(self.serve().url)
        file = self.folder / "adjustments.toml"

        self.decisions("hal").get_by_text("Change").click()
        expect(page.locator("[name=value]")).to_have_value("-2")
        page.fill("[name=value]", "-3")
        self.assertEqual(self.read_preview(), ["Hal Example held, no mark → 17"])
        self.save()
        self.assertEqual(file.read_text(), example.PENALTY.replace("-2", "-3"))

        self.assertEqual(self.take_back("hal"), ["Hal Example 17 → 20"])
        self.assertEqual(file.read_text(), "# Decisions for week 1\n# seen with the assistant\n")

    def test_a_preview_shows_a_hold(self):
        self.open(self.serve().url)
        self.fill_in("ada", "points", value="15", reason="Example")
        self.assertRegex(self.read_preview()[0], "^Ada Example 15 → held, no mark 15 more points")

    def test_a_shared_question_is_answered_for_all_and_for_nobody_else(self):
        page = self.open(self.serve().url)
        page.locator(".group[data-kind=undated] header button").first.click()
        expected = ["Bob Example held, no mark → 20", "Cleo Example held, no mark → 15"]
        self.assertEqual(self.read_preview(), expected)
        self.save()
        self.assertEqual(self.apply(), expected)
        self.assertFalse((self.folder / "answers.json").exists())

    def test_an_answer_that_another_tab_has_overtaken_shows_its_true_mark(self):
        url = self.serve().url
        stale = self.open(url)
        self.open(url)
        self.question("undated", "bob").locator("button:has(strong)").last.click()
        expect(self.decisions("bob")).to_have_count(1)

        self.page = stale
        self.question("undated", "bob").locator("button:has(strong)").first.dispatch_event("click")
        self.assertRegex(self.read_preview()[0], "^Bob Example .* → 16")
        stale.click("#submit-decision")
        expect(stale.locator("#alerts")).to_contain_text("have changed since the page was loaded")
        self.assertFalse((self.folder / "answers.json").exists())

    def test_a_set_mark_replaces_the_one_before(self):
        self.open(self.serve().url)
        for value in ["5", "6"]:
            self.fill_in("ada", "mark", value=value, reason="Example")
            self.read_preview()
            self.save()
        expect(self.decisions("ada")).to_have_count(1)
        self.assertEqual(self.apply(), ["Ada Example 15 → 6"])

    def test_a_decision_survives_the_restart_of_a_term(self):
        server = self.serve(folder=self.top)
        page = self.open(server.url)
        page.click("#classes a:text('Decisions')")
        button = self.question("undated", "bob").locator("button:has(strong)").first
        expect(button).to_be_visible()

        server.kill()
        button.click()
        expect(page.locator("#alerts")).to_contain_text("not saved yet")
        page.on("dialog", lambda dialog: dialog.accept())
        page.goto(self.serve("--port", server.port, folder=self.top).url)
        expect(self.decisions("bob")).to_have_count(1)

    def test_a_list_that_has_changed_is_shown_again(self):
        page = self.open(self.serve().url)
        self.fill_in("ada", "points", value="1", reason="Example")
        self.read_preview()
        self.save()
        page.click("#state .primary")
        self.assertEqual(self.read_list(), ["Ada Example 15 → 16"])

        rules = self.root / "course/rubrics/course.toml"
        self.addCleanup(rules.write_text, example.RULES)
        rules.write_text(example.RULES.replace("percent_per_day = 10", "percent_per_day = 20"))
        before = self.read_marks()
        page.click("#submit-apply")
        expect(page.locator("#moves")).to_contain_text("Nothing was applied")
        self.assertEqual(self.read_list(), ["Ada Example 15 → 16", "Jo Example 13.5 → 12"])
        self.assertEqual(self.read_marks(), before)

        page.click("#submit-apply")
        expect(page.locator("#apply")).to_be_hidden()
        self.assertEqual(self.read_marks(), {**before, "ada": ("graded", "16.00"), "jo": ("graded", "12.00")})

    def test_decisions_survive_a_lost_reply_a_restart_and_cron(self):
        server = self.serve()
        page = self.open(server.url)
        self.fill_in("ada", "points", value="1", reason="Example")
        self.read_preview()

        def lose_reply(route):
            route.fetch()
            route.abort()

        page.route("**/api", lose_reply, times=2)
        self.save()
        expect(self.decisions("ada")).to_have_count(1)

        server.kill()
        self.question("undated", "bob").locator("button:has(strong)").first.click()
        expect(page.locator("#alerts")).to_contain_text("not saved yet")
        page.on("dialog", lambda dialog: dialog.accept())
        page.goto(self.serve("--port", server.port).url)
        expect(self.decisions("bob")).to_have_count(1)

        # Cron releases the held student. A final mark moves only when the instructor applies it.
        self.run_cron()
        self.assert_mark("bob", 20)
        self.assert_mark("ada", 15)
        page.reload()
        self.assertEqual(self.apply(), ["Ada Example 15 → 16"])

    def test_a_decision_on_work_that_has_changed_is_refused(self):
        page = self.open(self.serve().url)
        self.fill_in("ada", "mark", value="5", reason="Example")
        self.read_preview()

        example.example.write_crate(self.root / "second/ada", example.WORK[20])
        example.run("cohort", self.root / "second", "--output", self.folder)
        page.click("#submit-decision")
        expect(page.locator("#alerts")).to_contain_text("have changed since the page was loaded")
        self.assertEqual((self.folder / "adjustments.toml").read_text(), example.PENALTY)

    def test_an_assistant_can_neither_decide_nor_read_the_outputs(self):
        server = self.serve()
        link = example.run("mark", self.folder, "--invite", "kim", "--port", server.port)
        url, token = re.search(r"http://\S+#token=(\w+)", link).group(0, 1)
        page = self.open(url)
        expect(page.locator(".line:visible").first).to_be_visible()
        expect(page.locator("#pages a")).to_have_count(0)

        def call(body, token):
            response, text = server.request(body, Authorization=f"Bearer {token}")
            return response.status, json.loads(text)

        owner = call({"call": "class"}, token)[1]["owner"]
        requests = [{"preview": {}}, {"save": {}}, {"apply": ""}]
        calls = [{"call": "decide", "owner": owner, "request": request} for request in requests]
        calls += [{"call": "file", "path": "grades.csv"}, {"call": "compare", "old": "none", "new": "none"}]
        self.assertEqual([call(body, token)[0] for body in calls], [403] * 5)

        paths = ["grades.csv", "class.json", "../week-1/grades.csv", str(self.root / "roster.csv")]
        self.assertEqual([call({"call": "file", "path": path}, server.token)[0] for path in paths], [200, 404, 404, 404])
        self.assertNotIn("Example", server.request(path="/files/reports/ada.html", Authorization=None)[1])

    def test_hidden_names_are_shown_only_on_request(self):
        page = self.open(self.serve("--hide-names").url)
        expect(page.locator(".line:visible").first).to_be_visible()
        self.assertNotIn("Example", page.content())

        page.click("#pages a:text('shows names')")
        expect(self.question("undated", "bob")).to_contain_text("Bob Example")
        expect(page.locator("a:text('Code')")).to_have_count(0)

    def test_the_pages_of_a_term_lead_to_each_other(self):
        page = self.open(self.serve(folder=self.top).url)
        expect(page.locator("#classes")).to_contain_text("Bob Example")
        self.screenshot("term-start")
        page.click("#gradebook")
        expect(page.locator("h1")).to_have_text("Gradebook")
        self.screenshot("term-served")

        page.click("section nav a:text('week-1')")
        expect(page.locator("h1")).to_contain_text("week-1")
        self.screenshot("class-served")
        page.click("#heat-map a:text('Ada Example')")
        expect(page.locator("h1")).to_contain_text("15")
        self.screenshot("report-served")
        page.go_back()
        expect(page.locator("#heat-map")).to_be_visible()

        with page.expect_download() as download:
            page.click("#pages a:has-text('grades.csv')")
        self.assertEqual(download.value.path().read_bytes(), (self.folder / "grades.csv").read_bytes())

        page.click("#pages a:text('Decisions')")
        page.click("#marks [data-id=gus] a:text('Code')")
        expect(page.locator("#student")).to_have_text("Gus Example")
        page.click("#pages a:text('Decisions')")
        page.click("#pages a:text('All assignments')")
        expect(page.locator("#classes th")).to_have_text(["week-1"])
