//! Returns reports to repositories on the disk. `.ci/git-servers` tests real servers.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use jiff::{SignedDuration, Timestamp};

use super::repositories::{COLLECT, Repository, START, week, write_list};
use super::{ago, due, site, site_with_two_classes, write_rules};
use crate::support::{Site, assert_contains, git_server};

const PREVIEW: &str = "rescore term --return-reports";
const RETURN: &str = "rescore term --return-reports --apply";
const BRANCH: &str = "moulinette-reports";
const ADJUSTMENTS: &str = "term/week-1/adjustments.toml";
const TRUST: &str = "trust_commit_dates = true";

impl Repository<'_> {
    fn run(&self, arguments: &str) -> String {
        self.git(&Vec::from_iter(arguments.split(' ')), ago(0))
    }

    fn read_report(&self, file: &str) -> String {
        self.run(&format!("show {BRANCH}:{file}"))
    }

    /// Returns the hash of the branch with the reports, or an empty text.
    fn find_reports(&self) -> String {
        self.run(&format!("branch --list --format=%(objectname) {BRANCH}"))
    }
}

/// Returns a course whose first week was due 30 hours ago, and a list of these `students`.
fn site_with(students: &[&str]) -> Site {
    let site = site();
    write_rules(&site, TRUST, &[due(ago(30))]);
    write_list(&site, "server", students);
    site
}

/// Creates a repository whose work on the first week earns this `percent`, and is on time.
fn solved<'a>(site: &'a Site, name: &'a str, percent: u32) -> Repository<'a> {
    let repository = Repository::new(site, name);
    repository.solve("one", percent, ago(40));
    repository
}

fn extension(target: &str, days: u32) -> String {
    format!("[[extension]]\n{target}\ndays = {days}\nreason = 'Medical certificate.'\n")
}

fn adjustment(target: &str, points: i32, reason: &str) -> String {
    format!("[[adjustment]]\n{target}\npoints = {points}\nreason = '{reason}'\n")
}

#[test]
fn the_weeks_share_one_branch_and_a_repeat_pushes_only_what_has_changed() {
    let site = site_with(&["ada", "bob", "cy"]);
    write_rules(&site, TRUST, &[due(ago(30)), due(ago(20))]);
    let [ada, bob] = ["ada", "bob"].map(|name| solved(&site, name, 100));
    let adas_commit = ada.solve("two", 50, ago(35));
    bob.solve("two", 100, ago(35));
    let absentee = Repository::new(&site, "cy");
    site.run(START).expect(0);
    let references = ada.run("for-each-ref");
    let grades = site.read("term/week-2/grades.csv");

    let state = site.read("term/week-1/class.json");
    let preview = site.run(PREVIEW).expect(0).stdout;
    assert_contains(&preview, "ada (server/ada): to push, mark 50");
    assert_contains(&preview, "Whoever can read a repository will read");
    assert_eq!(ada.run("for-each-ref"), references);
    assert_eq!(site.read("term/week-1/class.json"), state);

    site.run(RETURN).expect(0);
    let files = "week-1.html\nweek-1.md\nweek-2.html\nweek-2.md";
    assert_eq!(ada.run(&format!("ls-tree --name-only {BRANCH}")), files);
    for file in ["week-2.md", "week-2.html"] {
        assert_contains(&ada.read_report(file), "Mark 50.00");
        assert_contains(&ada.read_report(file), &adas_commit[..12]);
    }
    let all_references = ada.run("for-each-ref");
    let others = all_references.lines().filter(|it| !it.ends_with(BRANCH));
    assert_eq!(Vec::from_iter(others).join("\n"), references);
    assert_eq!(absentee.find_reports(), "");

    // The branch is no work, and neither run changes anything.
    let tips = [&ada, &bob].map(Repository::find_reports);
    site.run(COLLECT).expect(0);
    let state = site.read("term/week-1/class.json");
    assert_contains(&site.run(RETURN).expect(0).stdout, "ada): unchanged");
    assert_eq!([&ada, &bob].map(Repository::find_reports), tips);
    assert_eq!(site.read("term/week-1/class.json"), state);
    assert_eq!(site.read("term/week-2/grades.csv"), grades);

    site.write(ADJUSTMENTS, adjustment("student = 'bob'", -5, "Style."));
    site.run(RETURN).expect(0);
    assert_eq!(ada.find_reports(), tips[0]);
    assert_eq!(bob.run(&format!("rev-parse {BRANCH}~")), tips[1]);
    assert_contains(&bob.read_report("week-1.md"), "Mark 95.00");

    // Ada deletes the branch, and Bob puts his own commits in its place.
    ada.run(&format!("branch --delete --force {BRANCH}"));
    bob.run(&format!("branch --force {BRANCH} main"));
    site.run(RETURN).expect(0);
    assert_eq!(ada.run(&format!("ls-tree --name-only {BRANCH}")), files);
    assert_contains(&bob.read_report("week-1.md"), "Mark 95.00");
    bob.run(&format!("merge-base --is-ancestor main {BRANCH}"));
}

#[test]
fn nothing_goes_out_early_or_in_doubt_and_an_extension_keeps_its_reason() {
    let site = site_with(&["ada", "bob", "cy"]);
    let [ada, bob, cy] = ["ada", "bob", "cy"].map(|name| solved(&site, name, 50));
    cy.run("switch --quiet --create work");
    cy.solve("one", 100, ago(35));
    cy.run("switch --quiet main");
    site.run(START).expect(0);

    let extensions = extension("student = 'ada'", 1) + &extension("student = 'bob'", 2);
    site.write(ADJUSTMENTS, extensions);
    let printed = site.run(RETURN).expect(0).stdout;
    assert_contains(&printed, "bob): left out: the due date is");
    assert_contains(&printed, "the mark of cy is not final (held)");
    assert_eq!([&bob, &cy].map(Repository::find_reports), ["", ""]);
    assert_contains(&site.read("term/week-1/reports/ada.html"), "Medical");
    for file in ["week-1.md", "week-1.html"] {
        assert!(!ada.read_report(file).contains("Medical"));
    }

    // Bob's due date passes, and he may have pushed since the last collection.
    let passed = Timestamp::now() - SignedDuration::from_millis(1);
    let collected = site.json("term/repositories/collections.json");
    let collected = collected["repositories"]["server/bob"]["collected_at"].as_str();
    let new_due = passed.max(collected.unwrap().parse().unwrap()) + SignedDuration::from_secs(1);
    let extension = format!("[[extension]]\nstudent = 'bob'\ndue = {new_due:.0}\nreason = 'Ill.'");
    site.write(ADJUSTMENTS, extension);
    std::thread::sleep(std::time::Duration::from_secs(3));
    let printed = site.run(RETURN).expect(0).stdout;
    assert_contains(&printed, "bob): left out: last collected before");
    site.run(COLLECT).expect(0);
    site.run(RETURN).expect(0);
    assert_contains(&bob.read_report("week-1.md"), "Mark 50.00");
}

#[test]
fn a_team_gets_only_what_its_members_share() {
    let site = site_with(&[]);
    let list = "id,name,team,repository\n101,Ada,red,server/red\n102,Bob,red,server/red\n";
    site.write("list.csv", list);
    let red = Repository::new(&site, "red");
    red.solve("one", 100, ago(20));
    site.run(START).expect(0);

    site.write(ADJUSTMENTS, extension("student = '101'", 2));
    assert_contains(&site.run(RETURN).expect(0).stdout, "left out: the due");
    assert_eq!(red.find_reports(), "");

    let decisions = [
        extension("student = '101'", 1),
        adjustment("team = 'red'", -5, "No README."),
        adjustment("student = '102'", -20, "Missed the defence."),
    ];
    site.write(ADJUSTMENTS, decisions.concat());
    let printed = site.run(RETURN).expect(0).stdout;
    assert_eq!(week(&site, 1, "mark"), ["95.00", "65.00"]);
    assert_contains(&printed, "pushed, mark 85; 101 has another mark");
    assert_contains(&printed, "reports/102.html");
    for file in ["week-1.md", "week-1.html"] {
        let report = red.read_report(file);
        for shared in ["Mark 85.00", "No README", "Ada, Bob", "own mark can differ"] {
            assert_contains(&report, shared);
        }
        for personal in ["Medical", "extension", "defence", "95.00", "65.00"] {
            assert!(!report.contains(personal), "{personal}");
        }
    }

    // A member who has left the course can still read the repository.
    site.run(&format!("{RETURN} --remove 101")).expect(0);
    assert!(!red.read_report("week-1.md").contains("defence"));
}

#[test]
fn work_after_the_report_is_a_question_if_it_moves_the_mark() {
    let students = ["ada", "bob", "cy", "di"];
    let site = site_with(&students);
    let [ada, bob, cy, di] = students.map(|name| solved(&site, name, 50));
    site.run(START).expect(0);

    // Cy pushes before the report, although no collection has seen that. Bob gains nothing.
    cy.solve("one", 100, ago(0));
    site.run(RETURN).expect(0);
    ada.solve("one", 100, ago(0));
    bob.solve("one", 0, ago(0));
    di.solve("one", 100, ago(0));
    let printed = site.run(COLLECT).expect(0).stdout;
    let marks = || week(&site, 1, "status mark");
    assert_eq!(marks(), ["held|", "graded|50.00", "graded|80.00", "held|"]);
    assert_contains(&printed, "was pushed after the report");
    assert_contains(&printed, "80 if you change nothing; 50 for attempt 1");

    // No earlier state makes the class forget what the students have seen.
    site.run("history term/week-1 --restore 1").expect(0);
    site.run(COLLECT).expect(0);
    assert_eq!(marks()[0], "held|");

    site.follow_advice(&printed, "returned:ada ").expect(0);
    site.write(ADJUSTMENTS, "[[choice]]\nstudent = 'di'\nattempt = 1");
    site.run(RETURN).expect(0);
    assert_eq!(week(&site, 1, "mark"), ["80.00", "50.00", "80.00", "50.00"]);
    assert_contains(&ada.read_report("week-1.md"), "Mark 80.00");

    site.write(ADJUSTMENTS, "[[choice]]\nstudent = 'di'\nattempt = 2");
    let printed = site.run("rescore term --apply").expect(0).stdout;
    assert_contains(&printed, "was pushed after the report");
    assert_eq!(week(&site, 1, "mark")[3], "80.00");
}

#[test]
fn an_extension_after_the_report_does_not_end_the_question() {
    let site = site_with(&["ada"]);
    let ada = solved(&site, "ada", 50);
    site.run(START).expect(0);
    site.run(RETURN).expect(0);

    site.write(ADJUSTMENTS, extension("student = 'ada'", 3));
    site.run("rescore term --apply").expect(0);
    ada.solve("one", 100, ago(0));
    let printed = site.run(COLLECT).expect(0).stdout;
    assert_contains(&printed, "100 if you change nothing; 50 for attempt 1");
}

#[test]
fn a_repeat_records_a_push_whose_run_was_killed() {
    let site = site_with(&["ada"]);
    let ada = solved(&site, "ada", 50);
    site.run(START).expect(0);
    let state = site.read("term/week-1/class.json");
    site.run(RETURN).expect(0);
    site.write("term/week-1/class.json", state);

    assert_contains(&site.run(RETURN).expect(0).stdout, "unchanged");
    ada.solve("one", 100, ago(0));
    site.run(COLLECT).expect(0);
    assert_eq!(week(&site, 1, "status"), ["held"]);
}

#[test]
fn no_report_goes_out_while_an_edit_waits() {
    let site = site_with(&["ada"]);
    let ada = solved(&site, "ada", 50);
    site.run(START).expect(0);

    site.write(ADJUSTMENTS, adjustment("student = 'ada'", 5, "An example."));
    site.run(COLLECT).expect(2);
    assert_contains(&site.run(RETURN).expect(2).stderr, "an edit waits");
    assert_eq!(week(&site, 1, "mark"), ["50.00"]);
    site.run("rescore term --apply").expect(0);

    // A further test would move the mark too.
    let spec = "course/exercises/one/spec.rs";
    site.write(
        spec,
        site.read(spec) + "\n#[test]\nfn is_empty() {\n    assert!(unique(&[]).is_empty());\n}\n",
    );
    site.run(COLLECT).expect(2);
    let refusal = site.run(RETURN).expect(2).stderr;
    assert_eq!(ada.find_reports(), "");

    site.run("cohort --output term/week-1 --confirm").expect(0);
    assert_contains(&refusal, "cohort --output term/week-1");
    site.run(RETURN).expect(0);
    let mark = format!("Mark {}", week(&site, 1, "mark")[0]);
    assert_contains(&ada.read_report("week-1.md"), &mark);
}

#[test]
fn a_failure_stops_nobody_else_and_no_hook_of_a_student_runs() {
    let site = site_with(&[]);
    let daemon = git_server::serve(&site.path("server")).unwrap();
    let list = format!("ada,server/ada\nbob,server/bob\ncy,server/cy\ndi,{daemon}/di\n");
    site.write("list.csv", format!("id,repository\n{list}"));
    let [ada, bob, _, di] = ["ada", "bob", "cy", "di"].map(|name| solved(&site, name, 50));
    site.run(START).expect(0);

    let trace = site.path("trace");
    for hook in ["ada/.git/hooks/post-receive", "bob/.git/hooks/update"] {
        let hook = format!("server/{hook}");
        site.write(&hook, format!("#!/bin/sh\ntouch {}\n", trace.display()));
        fs::set_permissions(site.path(&hook), fs::Permissions::from_mode(0o755)).unwrap();
    }
    fs::remove_dir_all(site.path("server/cy")).unwrap();

    let outcome = site.run(RETURN).expect(70);
    assert_contains(&outcome.stderr, "3 repositories have not got");
    for reason in [
        "the hook `update`",
        "not appear to be a git",
        "would be public",
    ] {
        assert_contains(&outcome.stdout, reason);
    }
    assert_contains(&ada.read_report("week-1.md"), "Mark 50.00");
    assert_eq!([&bob, &di].map(Repository::find_reports), ["", ""]);
    assert!(!trace.exists());

    // Bob has seen no report.
    bob.solve("one", 100, ago(0));
    site.run(COLLECT).expect(70);
    assert_eq!(week(&site, 1, "mark")[1], "80.00");
}

#[test]
fn a_class_without_repositories_says_so() {
    let site = site_with_two_classes();
    assert_contains(
        &site.run(RETURN).expect(0).stdout,
        "collects no repositories",
    );
    site.run("rescore term/week-1 --return-reports").expect(2);
}
