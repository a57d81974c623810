#!/usr/bin/env python3
"""Grades a submission for Classroom 50. Written by `moulinette handout --classroom50`.

Commit this file as CLASSROOM/autograders/ASSIGNMENT/autograder.py. It is public, so give it no
private seed. It exits with 0 for any mark, and otherwise writes no result.json.
"""

import datetime
import hashlib
import http.client
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path

HANDOUT_URL = "@URL@"
HANDOUT_SHA256 = "@SHA256@"
GRADE_OPTIONS = ["@OPTIONS@"]

# Remove this option on a runner that is not disposable.
GRADE_OPTIONS += ["--allow-host-loopback"]
# Classroom 50 ends the job after 15 minutes, including its own steps.
DEADLINE = time.monotonic() + 12 * 60
# GitHub refuses the notes of a release above 125,000 characters.
MAX_BODY_CHARS = 100_000


def fail(message):
    print(f"error: {message}", file=sys.stderr)
    sys.exit(70)


def output_of(*command, **options):
    """Returns the standard output of a command, or "" if it fails."""
    try:
        return subprocess.check_output(command, text=True, stderr=subprocess.DEVNULL, **options)
    except (OSError, subprocess.CalledProcessError):
        return ""


def download(archive):
    for delay in (0, 1, 3):
        time.sleep(delay)
        try:
            with urllib.request.urlopen(HANDOUT_URL, timeout=30) as response:
                archive.write_bytes(response.read())
            return
        except (OSError, http.client.HTTPException) as error:
            reason = error
    fail(f"cannot download {HANDOUT_URL} ({reason}); tell your instructor")


def install_handout(work):
    archive = work / "handout.tar.gz"
    download(archive)
    if hashlib.sha256(archive.read_bytes()).hexdigest() != HANDOUT_SHA256:
        fail(f"{HANDOUT_URL} does not match the checksum {HANDOUT_SHA256}; tell your instructor")
    with tarfile.open(archive) as tar:
        tar.extraction_filter = getattr(tarfile, "data_filter", None)
        tar.extractall(work)
    return work / "moulinette-handout"


def install_compiler(handout):
    release, *components = re.findall(r'"(.*?)"', (handout / "rust-toolchain.toml").read_text())
    version = output_of("rustc", "--version", env={**os.environ, "RUSTUP_AUTO_INSTALL": "0"})
    if not version.startswith(f"rustc {release} "):
        command = ["rustup", "toolchain", "install", release, "--profile=minimal", "--no-self-update"]
        command += [f"--component={component}" for component in components]
        if not shutil.which("rustup") or subprocess.call(command):
            fail(f"cannot install Rust {release}; set `rust` in the assignment's `runtime`")
        return

    programs = Path(output_of("rustc", "--print", "sysroot").strip()) / "bin"
    for component in components:
        if not (programs / component.replace("clippy", "clippy-driver")).exists():
            if not shutil.which("rustup") or subprocess.call(["rustup", "component", "add", component]):
                fail(f"cannot install {component}, which the lints need; tell your instructor")


def submission_time(checkout):
    """Returns the commit date, which Classroom 50 uses too. Students can set it."""
    commit = os.environ.get("GITHUB_SHA") or "HEAD"
    date = output_of("git", "-c", f"safe.directory={checkout}", "log", "-1", "--format=%cI", commit,
                     cwd=checkout).strip()
    if not date:
        print("warning: the commit date is unknown, so the work counts as submitted now")
    now = datetime.datetime.now(datetime.timezone.utc)
    # A date in the future would reveal results that are withheld until the due date.
    is_past = date and datetime.datetime.fromisoformat(date.replace("Z", "+00:00")) <= now
    return date if is_past else now.isoformat()


def grade(checkout, work):
    # The student's rust-toolchain.toml must not choose the compiler.
    os.chdir(work)
    handout = install_handout(work)
    install_compiler(handout)
    if os.environ.get("RUNNER_ENVIRONMENT") == "github-hosted":
        # The sandbox works without namespaces too, and each report says so.
        output_of("sudo", "-n", "sysctl", "-w", "kernel.apparmor_restrict_unprivileged_userns=0")
    status = subprocess.call([
        handout / "bin/moulinette", "grade", checkout, *GRADE_OPTIONS,
        f"--submitted-at={submission_time(checkout)}",
        f"--deadline={max(1, int(DEADLINE - time.monotonic()))}",
        "--report=classroom50=result.json", "--report=markdown=body.md", "--report=html=report.html",
    ])
    # Status 1 is a failed gate, which comes with a mark.
    if status not in (0, 1):
        fail(f"moulinette exited with {status}, so there is no mark; see above, and submit again")
    body = Path("body.md").read_text(encoding="utf-8")
    if len(body) > MAX_BODY_CHARS:
        # Cutting between exercises leaves no code block open.
        body = body[:MAX_BODY_CHARS].rsplit("\n## ", 1)[0] + "\n\n[...] `moulinette explain`\n"
    (checkout / "release-body.md").write_text(body, encoding="utf-8")
    shutil.copyfile("report.html", checkout / "moulinette-report.html")
    shutil.copyfile("result.json", checkout / "result.json")


def main():
    sys.stdout.reconfigure(line_buffering=True)
    checkout = Path.cwd()
    for name in ("result.json", "release-body.md", "moulinette-report.html"):
        (checkout / name).unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(dir=os.environ.get("RUNNER_TEMP") or None) as work:
        # Submissions may be compiled under other user IDs, which must reach the handout.
        os.chmod(work, 0o755)
        grade(checkout, Path(work))


if __name__ == "__main__":
    main()
