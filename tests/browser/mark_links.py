"""Marks a class through personal links, behind the manual's reverse proxy. Run by `.ci/browser`."""

import collections
import contextlib
import http.client
import json
import os
import re
import shutil
import socket
import subprocess
import threading
import tomllib

from playwright.sync_api import expect

import mark
import mark_example as example
from proxy import HOST, MANUAL, Proxy

CLASS = {"call": "class"}

WARNS_ON_CLOSING = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))"


class Server(mark.Server):
    """A running `moulinette mark`, on the port of its links."""

    def __init__(self, folder, *options):
        super().__init__(folder, "prof", *options)
        self.public_url = next(line.strip() for line in self.process.stdout if "https://" in line)


def token_of(link):
    return link.partition("#token=")[2]


class Links(mark.PageTest):
    """Ada has handed in one of two exercises, with a mistake. Bob and Cleo are the team Red."""

    browser_arguments = [f"--host-resolver-rules=MAP {HOST} 127.0.0.1", "--ignore-certificate-errors"]

    @staticmethod
    def write_example(root):
        example.write_two_exercises(root)
        example.write_crate(root / "uploads/ada", example.CLUMSY)

        statement = root / "course/exercises/stock/statement.md"
        statement.write_text(statement.read_text() + "\nNever sell more\nthan you **have**.\n")

    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self.root / f"{self._testMethodName}-proxy")
        self.addCleanup(self.proxy.stop)

        address = ["--url", self.proxy.url, "--port", str(self.proxy.server_port)]
        self.kim, self.lee = self.invite("--invite", "kim", "--invite", "lee", *address)
        self.server = self.start()

    def invite(self, *options):
        return re.findall(r"https://\S+#token=\w{64}", example.moulinette("mark", self.folder, *options))

    def refusal(self, *options):
        """Returns the message with which `mark` refuses `options`."""
        command = [os.environ["MOULINETTE"], "mark", self.folder, *options]
        refused = subprocess.run(command, capture_output=True, text=True, timeout=60)
        self.assertEqual(refused.returncode, 2, refused)
        return refused.stderr

    def start(self, *options):
        server = Server(self.folder, *options)
        self.addCleanup(server.kill)
        return server

    def open_link(self, link):
        return self.open(collections.namedtuple("Address", "url")(link))

    def call(self, link, call, **arguments):
        status, text = self.proxy.request(token_of(link), {"call": call, **arguments})
        self.assertEqual(status, 200, text)
        return json.loads(text)

    def status(self, link):
        return self.proxy.request(token_of(link), CLASS)[0]

    def key_of(self, name):
        return next(it["key"] for it in self.call(self.kim, "class")["students"] if name in it["name"])

    def subject(self, name):
        """Returns the arguments by which a call names the present upload of `name`."""
        student = self.key_of(name)
        return {"student": student, "upload": self.call(self.kim, "student", student=student)["work"]["upload"]}

    def show(self, page, name):
        page.locator("#students button", has_text=name).click()
        expect(page.locator("#student")).to_contain_text(name)

    def expect_mark(self, page, text):
        expect(page.locator("#mark-so-far strong")).to_have_text(text)

    def adjustment(self, link, name, **changes):
        """Returns the call with which the page of `link` would give points back to `name`."""
        student, upload = self.subject(name).values()
        edit = {"upload": upload, "exercise": "stock", "points": 5, "reason": "Kind", **changes}
        return {"call": "save_adjustment", "owner": self.call(link, "class")["owner"], "student": student, "edit": edit}

    @contextlib.contextmanager
    def without_course(self):
        (self.root / "course").rename(self.root / "elsewhere")
        try:
            yield
        finally:
            (self.root / "elsewhere").rename(self.root / "course")

    def test_two_assistants_mark_a_class_without_its_course(self):
        with self.without_course():
            self.server.kill()
            self.start()

            kim = self.open_link(self.kim)
            self.show(kim, "Ada")
            expect(kim.locator("#marker")).to_have_text("kim")
            expect(kim.locator(".fold").first).to_be_visible()
            expect(kim.locator("#give-back")).to_be_hidden()

            # Ada passes 2 of the 3 tests of `stock`, which have 100 of its 130 points. She lacks `depot`.
            self.expect_mark(kim, "25.64 to 37.18")
            self.give(kim, 12)
            self.expect_mark(kim, "30.26 to 34.1")
            self.screenshot(kim, "assistant")
            self.press(kim, "t", "f")
            self.expect_mark(kim, "34.1")

            self.press(kim, "i")
            expect(kim.locator("#statement-text")).to_contain_text("Never sell more than you have.")
            expect(kim.locator("#statement-text")).not_to_contain_text("{{")
            self.screenshot(kim, "statement")

            lee = self.open_link(self.lee)
            self.show(lee, "red")
            self.press(lee, "f", "f", "f")
            self.expect_mark(lee, "100")

        self.assertEqual(self.rescore(), {"ada": "34.10", "bob": "100.00", "cleo": "100.00"})
        files = [str(path.relative_to(self.folder)) for path in sorted(self.folder.glob("marks/*/*/*"))]
        self.assertEqual(files, ["marks/kim/students/ada.jsonl", "marks/lee/teams/red.jsonl"])

        stored = "".join(path.read_text(errors="replace") for path in self.folder.rglob("*") if path.is_file())
        logs = self.proxy.read_logs()
        self.assertIn(f'"{self.proxy.url}"', logs, "the log has referrers")
        for link in [self.kim, self.lee]:
            self.assertNotIn(token_of(link), stored + logs)
        self.assertNotRegex((self.folder / "materials.json").read_text(), "or_default|assert_eq")

    def test_student_opens_at_the_first_exercise_that_needs_marking(self):
        page = self.open_link(self.kim)
        page.set_viewport_size({"width": 1280, "height": 500})
        self.show(page, "red")
        self.press(page, "f")
        self.saved(page)

        self.show(page, "Ada")
        self.show(page, "red")
        expect(page.locator("#tabs [aria-current]")).to_have_text("stock/src/lib.rs")
        expect(page.locator(".exercise > h2").first).not_to_be_in_viewport()

    def test_instructor_gives_points_back_as_an_ordinary_adjustment(self):
        (self.folder / "adjustments.toml").write_text("# My notes")
        page = self.open_link(self.server.public_url)
        self.show(page, "Ada")
        self.press(page, "f", "f")
        self.expect_mark(page, "37.18")

        page.click("#give-back")
        self.press(page, "1", "0", "Tab")
        page.keyboard.type('One "typo" only\n')
        expect(page.locator("#adjustment-effect")).to_contain_text("37.18 → 42.18")
        self.assertEqual((self.folder / "adjustments.toml").read_text(), "# My notes")
        self.screenshot(page, "adjustment")
        with self.holding_calls(page):
            page.keyboard.press("Enter")
            expect(page.locator("#adjustment")).to_be_hidden()
            expect(page.locator("#saving")).to_have_text("Saving…")
        self.expect_mark(page, "42.18")
        expect(page.locator("#mark-remarks")).to_have_text('stock is adjusted from 74.36 to 84.36: One "typo" only')
        self.screenshot(page, "adjusted", scheme="dark")

        # A repeated call adds nothing, and a team is adjusted as a whole.
        for _ in range(2):
            self.assertEqual(self.server.request(self.adjustment(self.server.url, "red"))[0].status, 200)
        text = (self.folder / "adjustments.toml").read_text()
        self.assertTrue(text.startswith("# My notes\n"))
        expected = [
            {"student": "ada", "exercise": "stock", "attempt": 1, "points": 10, "reason": 'One "typo" only'},
            {"team": "red", "exercise": "stock", "attempt": 1, "points": 5, "reason": "Kind"},
        ]
        self.assertEqual(tomllib.loads(text)["adjustment"], expected)

        self.assertNotIn("typo", json.dumps(self.call(self.kim, "mark_so_far", **self.subject("Ada"))))
        self.assertEqual(self.rescore()["ada"], "42.18")
        self.assertIn("typo", (self.folder / "reports/ada.html").read_text())

    def test_adjustment_is_only_for_the_upload_that_the_instructor_saw(self):
        def save(call):
            return self.server.request(call)[0].status

        for changes in [{"points": 0}, {"points": 101}, {"reason": " "}, {"reason": "a\nb"}, {"exercise": "other"}]:
            self.assertEqual(save(self.adjustment(self.server.url, "Ada", **changes)), 400, changes)
        self.assertFalse((self.folder / "adjustments.toml").exists())

        outdated = self.adjustment(self.server.url, "Ada")
        self.assertEqual(save(outdated), 200)
        first_upload = self.subject("Ada")

        self.addCleanup(example.write_crate, self.root / "uploads/ada", example.CLUMSY)
        example.write_crate(self.root / "uploads/ada", {**example.CLUMSY, "ADD": example.TIDY["ADD"]})
        example.grade(self.root, self.folder)
        self.assertEqual(save(outdated), 400)

        self.assertEqual(self.call(self.kim, "mark_so_far", **first_upload), {"kind": "other_upload"})

        ada = self.subject("Ada")
        self.assertEqual(self.call(self.kim, "mark_so_far", **ada)["mark"], 25.64)
        self.assertEqual(save(self.adjustment(self.server.url, "Ada")), 200)
        self.assertEqual(self.call(self.kim, "mark_so_far", **ada)["mark"], 28.14)

    def test_link_survives_a_restart_and_ends_when_it_is_revoked_or_replaced(self):
        self.server.kill()
        restarted = self.start()
        self.assertEqual(self.call(self.kim, "class")["marker"], "kim")
        self.assertEqual((self.status(self.server.url), self.status(restarted.url)), (401, 200))

        page = self.open_link(self.lee)
        example.moulinette("mark", self.folder, "--revoke", "lee")
        self.assertEqual((self.status(self.kim), self.status(self.lee)), (200, 401))
        expect(page.locator("#alerts")).to_contain_text("revoked")

        [new_link] = self.invite("--invite", "kim")
        self.assertEqual((self.status(self.kim), self.status(new_link)), (401, 200))

        self.assertIn("has links for kim", self.refusal("--revoke", "lee"))

    def test_assistant_and_instructor_cannot_share_a_name(self):
        self.assertIn("cannot share a name", self.refusal("--invite", "prof"))
        self.assertIn("cannot share a name", self.refusal("--marker", "kim"))

        # The links may be changed by other means, as when they are copied from another class.
        path = self.folder / "links.json"
        path.write_text(path.read_text().replace('"lee"', '"prof"'))
        self.assertEqual((self.status(self.kim), self.status(self.lee)), (200, 403))

    def test_server_that_finds_the_port_busy_does_not_move_the_links(self):
        stored = (self.folder / "links.json").read_text()
        self.serve("max", "--url", self.proxy.url)
        self.assertEqual((self.folder / "links.json").read_text(), stored)

    def test_hidden_names_stay_hidden_after_a_restart(self):
        for options, has_names in [(["--hide-names"], False), ([], False), (["--hide-names=false"], True)]:
            self.server.kill()
            self.server = self.start(*options)
            self.assertEqual("Ada Example" in json.dumps(self.call(self.kim, "class")), has_names, options)

    def test_pasted_link_does_not_take_over_unsaved_work(self):
        page = self.open_link(self.kim)
        self.show(page, "Ada")
        with self.holding_calls(page):
            page.evaluate("link => { location = link }", self.lee)
            page.keyboard.type("p999\nt")
            self.press(page, "f")
        expect(page.locator("#alerts")).to_contain_text("Open the address in a new tab")
        expect(self.scores(page).filter(has_text="10")).to_have_count(1)
        self.assertEqual([path.parts[-3] for path in self.folder.glob("marks/*/*/*")], ["kim"])

        # The refused points are unsaved work too, until the marker dismisses them.
        self.assertTrue(page.evaluate(WARNS_ON_CLOSING))
        page.click("[data-focus=refusal]")
        self.saved(page)
        self.assertFalse(page.evaluate(WARNS_ON_CLOSING))

        page.evaluate("link => { location = link }", self.lee)
        expect(page.locator("#marker")).to_have_text("lee")

    def test_change_of_a_deduction_is_refused_if_its_preview_is_outdated(self):
        kim = self.open_link(self.kim)
        self.show(kim, "Ada")
        self.deduct(kim, 3, "Slow")
        kim.click("button.change")
        kim.keyboard.type("5\n")
        expect(kim.locator("#effects li")).to_have_count(1)

        lee = self.open_link(self.lee)
        self.show(lee, "red")
        lee.click("button.deduction")
        self.saved(lee)

        with self.holding_calls(kim):
            self.press(kim, "Enter", "Escape")
            expect(kim.locator("#saving")).to_have_text("Saving…")
        expect(kim.locator("#alerts")).to_contain_text("since the preview")
        expect(kim.locator("button.deduction")).to_contain_text("−3")

        kim.click("button.change")
        kim.keyboard.type("5\n")
        expect(kim.locator("#effects")).to_contain_text("red")
        self.press(kim, "Enter", "Escape")
        expect(lee.locator("button.deduction")).to_contain_text("−5")

    def test_manual_recipe_delivers_uploads_and_loses_nothing_on_the_server(self):
        home = self.folder.with_name(f"{self.folder.name}-home")
        shutil.copytree(self.root / "graded", home / "class")
        deliver, fetch = re.findall(r"^```sh\n((?:(?:rsync| +) .*\n)+)", MANUAL.read_text(), re.MULTILINE)

        def run(recipe):
            script = recipe.replace("server:class", str(self.folder))
            subprocess.run(["sh", "-ec", script], cwd=home, check=True)

        def read_own_files():
            paths = [self.folder / "links.json", self.folder / "adjustments.toml", *self.folder.glob("marks/*/*/*")]
            return {path: path.read_text() for path in paths}

        # The class at home has older versions of all the files that change on the server.
        run(fetch)
        page = self.open_link(self.kim)
        self.show(page, "red")
        self.give(page, 11)
        self.server.request(self.adjustment(self.server.url, "red"))
        run(fetch)
        shutil.copy(self.folder / "links.json", home / "class")

        self.addCleanup(example.write_crate, self.root / "uploads/ada", example.CLUMSY)
        example.write_crate(self.root / "uploads/ada", {**example.CLUMSY, "ADD": example.TIDY["ADD"]})
        example.grade(self.root, home / "class")

        self.give(page, 12)
        self.assertEqual(self.server.request(self.adjustment(self.server.url, "Ada"))[0].status, 200)
        self.invite("--revoke", "lee")
        own_files = read_own_files()
        first_upload = self.subject("Ada")

        run(deliver)
        self.assertEqual(read_own_files(), own_files)
        self.assertNotEqual(self.subject("Ada"), first_upload)

        # The points that Ada got back are not for the upload that arrived meanwhile.
        run(fetch)
        example.moulinette("rescore", home / "class", "--apply")
        self.assertIn("Kind", (home / "class/adjustments.toml").read_text().partition('"ada"')[2])
        self.assertNotIn("Kind", (home / "class/reports/ada.html").read_text())

    def test_link_reaches_only_the_marking(self):
        token = token_of(self.kim)
        for path in ["class.json", "links.json", "materials.json", "reports/ada.html", "scorecards/ada.json"]:
            self.assertEqual(self.proxy.request(token, path=path)[0], 404, path)

        for name in ["save_adjustment", "preview_adjustment"]:
            self.assertEqual(self.proxy.request(token, {**self.adjustment(self.kim, "Ada"), "call": name})[0], 403)
        self.assertFalse((self.folder / "adjustments.toml").exists())

        ada = self.subject("Ada")
        calls = ["class", "student", "review", "mark_so_far", "statements"]
        replies = json.dumps([self.call(self.kim, call, **ada) for call in calls])
        self.assertNotRegex(replies, f"{example.SEED}|or_default|{self.root}")

        # A mistake in the instructor's file hides the mark, but does not stop the marking.
        (self.folder / "adjustments.toml").write_text("private words\n")
        request = {"call": "mark_so_far", **ada}
        self.assertIn("private words", self.server.request(request)[1])
        self.assertIn("tell the instructor", self.proxy.request(token, request)[1])
        self.call(self.kim, "student", **ada)

    def test_refusals_hold_behind_the_proxy(self):
        token = token_of(self.kim)
        local = f"127.0.0.1:{self.proxy.server_port}"
        digest = json.loads((self.folder / "links.json").read_text())["digests"]["kim"]
        cases = [
            ({}, 200),
            ({"Authorization": None}, 401),
            ({"Authorization": f"Bearer {digest}"}, 401),
            ({"Authorization": None, "Cookie": f"token={token}"}, 401),
            ({"Origin": None}, 403),
            ({"Origin": "null"}, 403),
            ({"Origin": f"http://{self.proxy.host}"}, 403),
            ({"Origin": f"https://{HOST}"}, 403),
            ({"Host": "other.example", "Origin": "https://other.example"}, 403),
            ({"Host": local, "Origin": f"http://{local}"}, 403),
        ]
        for headers, expected in cases:
            status, text = self.proxy.request(token, CLASS, **headers)
            self.assertEqual((status, "Ada" in text), (expected, expected == 200), headers)

    def test_large_requests_are_refused(self):
        large = {**CLASS, "padding": "x" * (1 << 20)}
        self.assertEqual(self.proxy.request(token_of(self.kim), large)[0], 413)
        self.assertEqual(self.server.request(large)[0].status, 413)
        self.assertEqual(self.server.request(CLASS, Padding="x" * (65 << 10))[0].status, 431)

    def test_idle_and_slow_clients_lock_nobody_out(self):
        def connect(start):
            connection = self.enterContext(socket.create_connection(("127.0.0.1", self.proxy.server_port), 30))
            connection.sendall(start.encode())
            return connection

        # Lee's calls never finish their bodies, and the other connections never finish their heads.
        head = f"POST /api HTTP/1.1\r\nHost: {self.proxy.host}\r\nOrigin: https://{self.proxy.host}\r\n"
        unfinished = f"{head}Authorization: Bearer {token_of(self.lee)}\r\nContent-Length: 9\r\n\r\n"
        slow = [connect(unfinished) for _ in range(20)]
        for index in range(300):
            connect(head if index % 2 else "")
        for _ in range(120):
            self.enterContext(self.proxy.connect("127.0.0.2")).sendall(unfinished.replace("/api", "/rust/api").encode())

        self.assertEqual(self.status(self.kim), 200)
        self.assertLess(len(os.listdir(f"/proc/{self.server.process.pid}/fd")), 290)

        statuses = collections.Counter(connection.recv(12)[-3:] for connection in slow)
        self.assertEqual(statuses, {b"408": 16, b"429": 4})
        self.assertEqual(self.status(self.lee), 200)

    def test_flooding_client_locks_nobody_out(self):
        for link in [self.lee, "#token=wrong"]:
            is_limited = threading.Event()
            is_over = threading.Event()
            flood = threading.Thread(target=self.flood, args=[token_of(link), is_limited, is_over])
            flood.start()
            try:
                self.assertTrue(is_limited.wait(60))
                self.assertEqual([self.status(self.kim) for _ in range(5)], [200] * 5)
                self.assertEqual([self.proxy.request("", path="main.js")[0] for _ in range(5)], [200] * 5)
            finally:
                is_over.set()
                flood.join()

    def test_proxy_limits_the_requests_of_one_address(self):
        connection = self.enterContext(contextlib.closing(http.client.HTTPConnection(self.proxy.host)))
        connection.connect = lambda: setattr(connection, "sock", self.proxy.connect("127.0.0.2"))

        def get_icon():
            connection.request("GET", "/rust/icon.svg")
            response = connection.getresponse()
            response.read()
            return response.status

        self.assertIn(429, (get_icon() for _ in range(5000)))
        self.assertEqual(self.status(self.kim), 200)

    def flood(self, token, is_limited, is_over):
        """Sends requests with `token` until `is_over` is set. Sets `is_limited` at the first 429."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.proxy.server_port)) as connection:
            while not is_over.is_set():
                connection.request("GET", "/api", headers={"Authorization": f"Bearer {token}"})
                response = connection.getresponse()
                response.read()
                if response.status == 429:
                    is_limited.set()
