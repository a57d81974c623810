"""Writes and grades example classes with each kind of question. Their students are invented.

The marks are out of 20. The work was due 30 hours ago, and each late day costs a tenth.
"""

import csv
import os
import re
import shutil
import subprocess
from datetime import UTC, datetime, timedelta

import mark_example as example

DUE = datetime.now(UTC).replace(second=0, microsecond=0) - timedelta(hours=30)

# The bodies of the functions, by the mark that they earn.
WORK = {20: example.TIDY, 15: example.CLUMSY, 10: {**example.CLUMSY, "LOW": "todo!()"}}

FOURTH_TEST = """
#[test]
fn large_order_is_short() {
    assert_eq!(with_tea(5).take("tea", 7), Err(OrderError::Short(2)));
}
"""

RULES = f"""\
scale = 20
pass_mark = "50%"
time_zone = "UTC"

[late]
grace_minutes = 0
percent_per_day = 10
floor = 0
max_days = 5

[[assignment]]
name = "week-1"
exercises = ["stock"]
release = {DUE - timedelta(days=14):%Y-%m-%d}
due = {DUE:%Y-%m-%dT%H:%M:%S}
"""

PENALTY = """\
# Decisions for week 1

[[adjustment]]  # seen with the assistant
student = "hal"
points = -2
reason = "Example of a penalty"
"""


def at(hours):
    """Returns the time that is these hours after the due time."""
    return DUE + timedelta(hours=hours)


def run(*args):
    """Runs moulinette, which may fail only because some work has no mark, or because an edit waits."""
    done = subprocess.run([os.environ["MOULINETTE"], *args], capture_output=True, text=True, check=False)
    assert done.returncode == 0 or re.search("has no grade yet|edit waits", done.stdout + done.stderr), done
    return done.stdout


def write_course(root):
    example.write_crate(root / "starters", dict.fromkeys(example.TIDY, "todo!()"))
    example.write_crate(root / "solutions", example.TIDY, {"tests/orders.rs": example.TESTS + FOURTH_TEST})
    run("new", "course", root / "course", "--starters", root / "starters", "--solutions", root / "solutions")
    (root / "course/rubrics/course.toml").write_text(RULES)


def write_table(path, rows):
    with path.open("w", newline="") as file:
        csv.writer(file).writerows(rows)


def grade(root, *options):
    run("cohort", "--course", root / "course", "--assignment", "week-1", "--seed", example.SEED, *options)


def name(student):
    return f"{student.title()} Example"


def write_folders(root):
    """Grades two downloads of plain folders into the term `root/folders`, and returns the class."""
    hours = {"ada": -5, "bob": None, "cleo": None, "dev": -30 * 24, "eve": -5, "fay": None, "gus": -5}
    hours |= {"hal": -5, "ida": -5, "jo": 3, "kai": None}
    marks = {"ada": 15, "bob": 20, "cleo": 15, "dev": 20, "gus": 15, "hal": 15, "ida": 15, "jo": 15}

    def write_roster():
        times = {student: "" if it is None else at(it).isoformat() for student, it in hours.items()}
        write_table(root / "roster.csv", [["id", "name", "submitted_at"], *([it, name(it), times[it]] for it in hours)])

    first = root / "first"
    for student, mark in marks.items():
        example.write_crate(first / student, WORK[mark])
    example.write_crate(first / "eve/v1", WORK[10])
    example.write_crate(first / "eve/other", WORK[20])
    example.write_crate(first / "homework", WORK[20])
    hours["fay"] = 3
    write_roster()
    grade(root, first, "--term", root / "folders", "--roster", root / "roster.csv")

    folder = root / "folders/week-1"
    (folder / "adjustments.toml").write_text(PENALTY)
    run("rescore", folder, "--apply")

    example.write_crate(first / "hal", WORK[20])
    (first / "ida.zip").write_text("This is no archive.")
    hours["hal"] = -4
    write_roster()
    grade(root, first, "--term", root / "folders", "--roster", root / "roster.csv")
    return folder


def write_moodle(root):
    """Grades a download and a worksheet of Moodle into the class `root/moodle`, and returns it."""
    submitted = "Submitted for grading"
    students = [("ada", submitted, -5), ("bob", "Draft (not submitted)", -5), ("cleo", submitted, 3), ("dev", submitted, -5)]

    rows = [["Identifier", "Full name", "Email address", "Status", "Grade", "Maximum grade"]]
    rows[0] += ["Grade can be changed", "Last modified (submission)", "Last modified (grade)"]
    for number, (student, status, hours) in enumerate(students, 21):
        example.write_crate(root / f"download/{name(student)}_{number}_assignsubmission_file", WORK[20])
        time = f"{at(hours):%A, %-d %B %Y, %-I:%M %p}"
        rows.append([f"Participant {number}", name(student), f"{student}@example.org", status, "", "20.00", "Yes", time, "-"])

    write_table(root / "worksheet.csv", rows)
    grade(root, root / "download", "--output", root / "moodle", "--roster", root / "worksheet.csv")
    return root / "moodle"


def commit(repository, mark, hours):
    """Commits work that earns `mark`, and dates it these hours after the due time."""
    example.write_crate(repository, WORK[mark])
    git(repository, "add", "--all")
    git(repository, "commit", "--message=Example", hours=hours)


def git(repository, *args, hours=0):
    date = at(hours).isoformat()
    variables = {**os.environ, "GIT_CONFIG_GLOBAL": "/dev/null", "GIT_AUTHOR_DATE": date, "GIT_COMMITTER_DATE": date}
    identity = ["-c", "user.name=Example", "-c", "user.email=student@example.org"]
    subprocess.run(["git", "-C", repository, *identity, *args], env=variables, check=True, capture_output=True)


def write_repositories(root):
    """Collects repositories into the class `root/git`, returns the final reports, and collects again."""
    repositories = {student: root / "server" / student for student in ["ada", "bob", "cleo", "dev", "eve", "fay"]}
    for repository in repositories.values():
        repository.mkdir(parents=True)
        git(repository, "init", "--initial-branch=main")

    commit(repositories["ada"], 20, -5)
    commit(repositories["bob"], 10, -5)
    git(repositories["bob"], "switch", "--create", "work")
    commit(repositories["bob"], 20, -4)
    git(repositories["bob"], "switch", "main")
    commit(repositories["cleo"], 10, -5)
    commit(repositories["dev"], 15, -5)
    commit(repositories["fay"], 10, -5)
    repositories["eve"] = repositories["dev"]

    write_table(root / "list.csv", [["id", "name", "repository"], *([it, name(it), path] for it, path in repositories.items())])
    folder = root / "git"
    grade(root, "--output", folder, "--roster", root / "list.csv")
    run("rescore", folder, "--accept", "unverified:bob,cleo,dev,eve,fay", "--apply", "--return-reports")

    commit(repositories["cleo"], 20, 30)
    shutil.rmtree(repositories["fay"])
    run("cohort", "--output", folder)
    return folder
