"""Collects a term and returns its reports through real servers. All students are invented examples."""

import csv
import os
import subprocess
import tempfile
import unittest
from datetime import UTC, datetime, timedelta
from pathlib import Path
from urllib.parse import quote

from servers import HOST, PASSWORD, TOKEN, USER, Servers, run

REPORTS = "refs/heads/moulinette-reports"
LOGIN = f"{USER}:{quote(PASSWORD, safe='')}"
DUE = datetime.now(UTC).replace(microsecond=0) - timedelta(hours=30)
SOLUTION = """//! An example.

/// An example.
pub fn unique(values: &[u32]) -> Vec<u32> {
    let mut seen = std::collections::HashSet::new();
    values.iter().copied().filter(|it| seen.insert(*it)).collect()
}
"""


class TermTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.servers = Servers(self.folder)
        self.addCleanup(self.servers.stop)
        self.servers.start()
        self.http = f"127.0.0.1:{self.servers.http_port}"

        self.settings = self.folder / "gitconfig"
        self.settings.write_text(self.servers.describe_client())
        self.environment = {
            name: value
            for name, value in os.environ.items()
            if not name.lower().endswith("_proxy") and not name.startswith("GIT_")
        }
        self.environment |= {"GIT_CONFIG_GLOBAL": str(self.settings), "GIT_CONFIG_NOSYSTEM": "1"}

        self.printed = ""
        self.moulinette("new course course --exercise one")
        (self.folder / "course/rubrics/course.toml").write_text(
            "pass_mark = 50\ntime_zone = 'UTC'\ntrust_commit_dates = true\n[late]\n"
            f"[[assignment]]\nname = 'week-1'\nexercises = ['one']\ndue = {DUE.isoformat()}\n"
        )

    def moulinette(self, arguments, status=0):
        result = subprocess.run(
            [os.environ["MOULINETTE"], *arguments.split()],
            cwd=self.folder,
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self.assertEqual(result.returncode, status, result.stdout)
        self.printed += result.stdout
        return result.stdout

    def git(self, repository, *arguments):
        date = (DUE - timedelta(hours=1)).isoformat()
        dates = {"GIT_AUTHOR_DATE": date, "GIT_COMMITTER_DATE": date}
        identity = ["-c", "user.name=Example", "-c", "user.email=student@example.org"]
        folder = self.servers.repositories / repository
        return run("git", *identity, *arguments, cwd=folder, env=self.environment | dates)

    def create(self, repository, object_format="sha1"):
        source = self.servers.repositories / repository / "one/src/lib.rs"
        source.parent.mkdir(parents=True)
        source.write_text(SOLUTION)
        self.git(repository, "init", "--initial-branch=main", f"--object-format={object_format}")
        self.git(repository, "add", "--all")
        self.git(repository, "commit", "--message=Example")

    def collect(self, addresses, status=0):
        """Starts the term with these addresses by ID, and returns the marks by ID."""
        lines = [f"{student},{address}\n" for student, address in addresses.items()]
        (self.folder / "list.csv").write_text("id,repository\n" + "".join(lines))
        self.moulinette("cohort --term term --course course --roster list.csv", status)
        with (self.folder / "term/week-1/grades.csv").open(encoding="utf-8-sig") as grades:
            return {row["id"]: row["mark"] for row in csv.DictReader(grades)}

    def return_reports(self, status=0):
        return self.moulinette("rescore term --return-reports --apply", status)

    def list_references(self, repository):
        return self.git(repository, "for-each-ref", "--format=%(refname)").split()

    def assert_has_report(self, repository):
        self.assertEqual(self.list_references(repository), ["refs/heads/main", REPORTS])
        for name in ["week-1.md", "week-1.html"]:
            self.assertIn("Mark 100.00", self.git(repository, "show", f"{REPORTS}:{name}"))

    def test_each_kind_of_address_gets_its_report_and_no_password_shows(self):
        stored = self.folder / "credentials"
        known = f"http://student:{TOKEN}@{quote(self.http)}\n"
        stored.write_text(known)
        run("git", "config", "-f", self.settings, "credential.helper", f"store --file {stored}")
        addresses = {
            "ada": f"{HOST}:ada",
            "bob": f"http://{LOGIN}@{self.http}/bob",
            "cy": f"https://{USER}:{PASSWORD}@{HOST}/cy",
            "di": f"http://student@{self.http}/di",
            "ed": f"http://{self.http}/ed",
        }
        for student in addresses:
            self.create(student, "sha256" if student in ["ada", "bob"] else "sha1")

        self.assertEqual(self.collect(addresses), dict.fromkeys(addresses, "100.00"))
        self.assertEqual(self.return_reports().count(": pushed"), len(addresses))
        for student in addresses:
            self.assert_has_report(student)

        # A changed report is a commit on top of the branch, which is fetched first.
        adjustments = [
            f"[[adjustment]]\nstudent = '{student}'\npoints = -5\nreason = 'An example.'\n"
            for student in ["ada", "bob"]
        ]
        (self.folder / "term/week-1/adjustments.toml").write_text("".join(adjustments))
        self.return_reports()
        counts = [self.git(student, "rev-list", "--count", REPORTS).strip() for student in addresses]
        self.assertEqual(counts, ["2", "2", "1", "1", "1"])

        command_lines = self.servers.read_command_lines()
        for program in ["git-remote-http\0", "git-remote-https\0", "\0fetch\0", "\0push\0"]:
            self.assertIn(program, command_lines)
        files = [path for path in (self.folder / "term").rglob("*") if path.is_file()]
        contents = [path.read_text(errors="replace") for path in [*files, stored]]
        for text in [command_lines, self.printed, *contents]:
            self.assertNotIn("Secret", text)

    def test_a_public_repository_gets_nothing_whatever_its_address(self):
        run("git", "config", "-f", self.settings, f"url.{HOST}:.insteadOf", "school:")
        addresses = {
            "ada": f"http://{LOGIN}@{self.http}/public/ada",
            "bob": f"https://{LOGIN}@{HOST}/public/bob",
            "cy": f"{HOST}:public/cy",
            "di": "school:public/di",
        }
        for student in addresses:
            self.create(f"public/{student}")
        self.create("ed")
        self.collect(addresses | {"ed": "school:ed"})

        preview = self.moulinette("rescore term --return-reports")
        for printed in [preview, self.return_reports(status=70)]:
            self.assertEqual(printed.count("so the mark would be public"), len(addresses), printed)
        self.assertIn(f"anybody can read `https://{HOST}/public/cy`", preview)
        for student in addresses:
            self.assertEqual(self.list_references(f"public/{student}"), ["refs/heads/main"])
        self.assert_has_report("ed")

    def test_a_host_of_ssh_may_have_only_plain_http_or_no_web_server(self):
        # The server of plain HTTP refuses to be a proxy for HTTPS.
        run("git", "config", "-f", self.settings, f"http.https://{HOST}.proxy", self.http)
        self.create("public/ada")
        self.collect({"ada": f"{HOST}:public/ada"})
        self.assertIn(f"anybody can read `http://{HOST}/public/ada`", self.return_reports(status=70))

        closed = f"127.0.0.1:{self.servers.tunnel.server_address[1]}"
        self.servers.tunnel.shutdown()
        self.servers.tunnel.server_close()
        run("git", "config", "-f", self.settings, f"http.http://{HOST}.proxy", closed)
        self.return_reports()
        self.assert_has_report("public/ada")

    def test_the_credentials_of_the_user_do_not_make_a_repository_look_public(self):
        rewriting = f"url.http://{LOGIN}@{self.http}/.insteadOf"
        run("git", "config", "-f", self.settings, rewriting, "school:")
        self.create("ada")
        self.collect({"ada": "school:ada"})

        self.return_reports()
        self.assert_has_report("ada")

    def test_a_refusal_is_quoted_and_stops_nobody_else(self):
        addresses = {
            "ada": f"{HOST}:ada",
            "bob": f"http://{USER}:Wrong-Secret@{self.http}/bob",
            "cy": f"http://{LOGIN}@{self.http}/cy",
        }
        for student in addresses:
            self.create(student)
        hook = self.servers.repositories / "ada/.git/hooks/pre-receive"
        hook.write_text("#!/bin/sh\nseq 5\necho The quota is used up.\nexit 1\n")
        hook.chmod(0o755)

        marks = self.collect(addresses, status=70)
        self.assertEqual(marks, {"ada": "100.00", "bob": "", "cy": "100.00"})
        self.assertIn("Authentication failed", self.printed)

        printed = self.return_reports(status=70)
        self.assertRegex(printed, "ada .*The quota is used up.*pre-receive hook declined")
        self.assertNotIn("Secret", self.printed)
        self.assert_has_report("cy")

        hook.unlink()
        self.return_reports(status=70)
        self.assert_has_report("ada")
