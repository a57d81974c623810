//! Collects real git repositories, by path and through `git daemon` on the loopback interface.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::Command;
use std::{fs, thread};

use jiff::Timestamp;

use super::{ago, due, site, solution, write_rules};
use crate::support::{Site, assert_contains, git_server};

pub(super) const START: &str = "cohort --term term --course course --roster list.csv";
pub(super) const COLLECT: &str = "cohort --term term";

/// A student's repository, in `server/`.
pub(super) struct Repository<'a>(&'a Site, &'a str);

impl<'a> Repository<'a> {
    /// Creates a repository whose first commit has the starter of the first week.
    pub(super) fn new(site: &'a Site, name: &'a str) -> Self {
        let repository = Self(site, name);
        repository.write(
            "one/src/lib.rs",
            &site.read("course/templates/one/src/lib.rs"),
        );
        repository.git(&["init", "--quiet", "--initial-branch=main"], ago(2000));
        repository.commit(ago(2000));
        repository
    }

    fn write(&self, path: &str, text: &str) {
        self.0.write(&format!("server/{}/{path}", self.1), text);
    }

    /// Commits all files with the date `time`, and returns the commit's hash.
    fn commit(&self, time: Timestamp) -> String {
        self.git(&["add", "--all"], time);
        self.git(
            &["commit", "--quiet", "--allow-empty", "--message=Example"],
            time,
        );
        self.git(&["rev-parse", "HEAD"], time)
    }

    pub(super) fn solve(&self, exercise: &str, percent: u32, time: Timestamp) -> String {
        self.write(&format!("{exercise}/src/lib.rs"), &solution(percent));
        self.commit(time)
    }

    pub(super) fn git(&self, arguments: &[&str], time: Timestamp) -> String {
        let output = Command::new("git")
            .args([
                "-c",
                "user.name=Example",
                "-c",
                "user.email=student@example.org",
            ])
            .args(arguments)
            .env("GIT_CONFIG_GLOBAL", "/dev/null")
            .env("GIT_COMMITTER_DATE", format!("{} +0000", time.as_second()))
            .current_dir(self.0.path("server").join(self.1))
            .output()
            .expect("git starts");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }
}

pub(super) fn write_list(site: &Site, server: &str, students: &[&str]) {
    let lines = students.iter().map(|id| format!("{id},{server}/{id}\n"));
    site.write(
        "list.csv",
        format!("id,repository\n{}", String::from_iter(lines)),
    );
}

pub(super) fn week(site: &Site, number: usize, columns: &str) -> Vec<String> {
    site.grades(&format!("term/week-{number}"), columns)
}

#[test]
fn the_better_of_the_last_commit_on_time_and_the_newest_counts() {
    let site = site();
    write_rules(
        &site,
        "trust_commit_dates = true",
        &[due(ago(100)), due(ago(-100))],
    );
    write_list(
        &site,
        &git_server::serve(&site.path("server")).unwrap(),
        &["ada", "bob", "cy", "di"],
    );

    // Ada spoils her work on time, and Bob after the due date.
    let ada = Repository::new(&site, "ada");
    ada.solve("one", 100, ago(120));
    let adas_last = ada.solve("one", 50, ago(110));
    let bob = Repository::new(&site, "bob");
    let bobs_on_time = bob.solve("one", 100, ago(110));
    bob.solve("one", 50, ago(90));

    // Cy improves on each of two late days, and then works on the next week.
    let cy = Repository::new(&site, "cy");
    cy.solve("one", 0, ago(110));
    let cys_first_day = cy.solve("one", 50, ago(90));
    let cys_second_day = cy.solve("one", 100, ago(70));
    for hours in [50, 30, 10] {
        cy.write("README.md", &format!("An example, {hours}."));
        cy.write(
            "Cargo.toml",
            &format!("[workspace]\nmembers = ['one', 'two']\n# {hours}"),
        );
        cy.solve("two", 100, ago(hours));
    }
    Repository::new(&site, "di");

    site.run(START).expect(0);
    assert_eq!(
        week(&site, 1, "status mark commit"),
        [
            format!("graded|50.00|{adas_last}"),
            format!("graded|100.00|{bobs_on_time}"),
            format!("graded|80.00|{cys_second_day}"),
            "absent||".to_owned()
        ]
    );
    assert_contains(&site.read("term/week-1/reports/ada.html"), &adas_last[..12]);
    assert_eq!(
        site.grades("term", "total"),
        ["50.00", "100.00", "80.00", ""]
    );
    assert!(!site.path("term/week-2").exists());

    // Neither a collection without news, nor later work, nor a forced push changes anything.
    let state = site.read("term/week-1/class.json");
    site.run(COLLECT).expect(0);
    assert_eq!(site.read("term/week-1/class.json"), state);
    let grades = site.read("term/week-1/grades.csv");
    cy.solve("two", 50, ago(0));
    bob.git(&["reset", "--quiet", "--hard", "HEAD~2"], ago(0));
    site.run(COLLECT).expect(0);
    assert_eq!(site.read("term/week-1/grades.csv"), grades);

    // With a day more, the commit of that day is the last on time.
    let extension = "[[extension]]\nstudent = 'cy'\ndays = 1\nreason = 'An example.'\n";
    site.write("term/week-1/adjustments.toml", extension);
    fs::rename(site.path("server"), site.path("offline")).unwrap();
    assert_contains(&site.run("rescore term").expect(0).stdout, "80.00 -> 90.00");
    site.run("rescore term --apply").expect(0);
    site.write(
        "term/week-1/adjustments.toml",
        format!("{extension}[[choice]]\nstudent = 'cy'\nattempt = 3"),
    );
    site.run("rescore term --apply").expect(0);
    assert_eq!(
        week(&site, 1, "mark commit")[2],
        format!("50.00|{cys_first_day}")
    );

    write_rules(
        &site,
        "trust_commit_dates = true\nattempts = 'latest'",
        &[due(ago(100))],
    );
    site.run("rescore term --apply").expect(0);
    assert_eq!(week(&site, 1, "mark")[1], "45.00");
}

#[test]
fn a_commit_is_no_earlier_than_the_collection_that_lacked_it() {
    let site = site();
    let five_minutes_ago = ago(0) - jiff::SignedDuration::from_mins(5);
    write_rules(&site, "", &[due(five_minutes_ago), due(ago(30))]);
    write_list(&site, "server", &["ada", "bob"]);
    let [ada, bob] = ["ada", "bob"].map(|name| Repository::new(&site, name));
    ada.solve("two", 100, ago(40));
    ada.solve("one", 100, ago(1));
    bob.solve("one", 50, ago(1));

    // The first week was collected at its due time, and the second was not.
    let printed = site.run(START).expect(0).stdout;
    assert_contains(&printed, "term/week-2 --accept unverified:ada --apply");
    assert_eq!(week(&site, 1, "mark"), ["100.00", "50.00"]);
    assert_eq!(week(&site, 2, "status"), ["held", "absent"]);

    bob.solve("one", 100, ago(1));
    site.run(COLLECT).expect(0);
    assert_eq!(week(&site, 1, "mark days_late"), ["100.00|0", "90.00|1"]);

    site.run("rescore term --accept unverified --apply")
        .expect(0);
    ada.solve("two", 50, ago(0));
    site.run(COLLECT).expect(0);
    assert_eq!(week(&site, 2, "mark")[0], "100.00");
}

#[test]
fn a_failed_fetch_gives_no_mark_keeps_the_work_and_shows_no_password() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!(
        "http://cy:Example-Secret@{}/cy.git",
        listener.local_addr().unwrap()
    );
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            lines.take_while(|line| !line.is_empty()).count();
            let _ = stream.write_all(
                b"HTTP/1.0 403 No\r\nContent-Type: text/plain\r\n\r\nnot Example-Secret\n",
            );
        }
    });

    let site = site();
    write_rules(
        &site,
        "trust_commit_dates = true",
        &[due(ago(30)), due(ago(300))],
    );
    site.write(
        "list.csv",
        format!("id,repository\nada,server/ada\ncy,{address}\n"),
    );
    let ada = Repository::new(&site, "ada");
    ada.solve("two", 50, ago(400));
    ada.solve("one", 50, ago(40));

    let outcome = site.run(START).expect(70);
    assert_eq!(week(&site, 1, "status mark"), ["graded|50.00", "failed|"]);
    assert_eq!(site.grades("term", "total"), ["50.00", ""]);
    assert!(!(outcome.stdout + &outcome.stderr).contains("Example-Secret"));
    for entry in walkdir::WalkDir::new(site.path("term"))
        .into_iter()
        .flatten()
    {
        let contents = fs::read(entry.path()).unwrap_or_default();
        assert!(
            !String::from_utf8_lossy(&contents).contains("Example-Secret"),
            "{entry:?}"
        );
    }

    // Only the week in which late work still counts needs the repository.
    fs::rename(site.path("server"), site.path("offline")).unwrap();
    site.run(COLLECT).expect(70);
    assert_eq!(site.grades("term", "week-1 week-2")[0], "held|50.00");
    fs::rename(site.path("offline"), site.path("server")).unwrap();
    site.run(COLLECT).expect(70);
    assert_eq!(site.grades("term", "total")[0], "50.00");

    // No unread commit could improve on full points.
    ada.solve("one", 100, ago(0));
    let extension = "[[extension]]\nstudent = 'ada'\ndays = 2\nreason = 'Ill.'";
    site.write("term/week-1/adjustments.toml", extension);
    site.run(&format!("{COLLECT} --confirm")).expect(70);
    fs::rename(site.path("server"), site.path("offline")).unwrap();
    site.run(COLLECT).expect(70);
    assert_eq!(site.grades("term", "week-1 week-2")[0], "100.00|50.00");

    site.write("list.csv", "id,repository\nada,--help\n");
    assert_contains(
        &site.run(COLLECT).expect(2).stderr,
        "no address of a repository",
    );
}

#[test]
fn work_that_is_not_in_the_default_branchs_files_holds_the_mark() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(300))]);
    write_list(
        &site,
        "server",
        &["attributes", "branch", "empty", "large", "link"],
    );

    let attributes = Repository::new(&site, "attributes");
    attributes.write(".gitattributes", "*.rs export-ignore\n");
    attributes.solve("one", 100, ago(400));

    let branch = Repository::new(&site, "branch");
    branch.git(&["switch", "--quiet", "--create", "work"], ago(0));
    branch.solve("one", 100, ago(400));
    branch.git(&["switch", "--quiet", "main"], ago(0));

    site.write("server/empty/README.md", "");
    Repository(&site, "empty").git(&["init", "--quiet"], ago(0));

    // The copies of one file take little room in a repository.
    let large = Repository::new(&site, "large");
    large.write("data", &"0".repeat(1 << 20));
    let object = large.git(&["hash-object", "-w", "data"], ago(0));
    let entries = Vec::from_iter((0..300).map(|number| format!("100644,{object},data-{number}")));
    let mut arguments = vec!["update-index", "--add"];
    arguments.extend(entries.iter().flat_map(|entry| ["--cacheinfo", entry]));
    large.git(&arguments, ago(0));
    large.git(&["commit", "--quiet", "--message=Example"], ago(400));

    let link = Repository::new(&site, "link");
    fs::remove_dir_all(site.path("server/link/one")).unwrap();
    std::os::unix::fs::symlink(
        site.path("course/reference/one"),
        site.path("server/link/one"),
    )
    .unwrap();
    link.commit(ago(400));

    let printed = site.run(START).expect(70).stdout;
    assert_eq!(
        week(&site, 1, "status"),
        ["graded", "held", "absent", "failed", "held"]
    );
    assert_eq!(site.grades("term", "total"), ["100.00", "", "0.00", "", ""]);
    assert_contains(&printed, "limit of 256 MiB");

    // A merge after the late period is too late, but the instructor can count the branch.
    branch.git(&["merge", "--quiet", "work"], ago(0));
    site.run(COLLECT).expect(70);
    assert_eq!(week(&site, 1, "status")[1], "held");
    site.write(
        "term/week-1/adjustments.toml",
        "[[choice]]\nstudent = 'branch'\nattempt = 1",
    );
    site.run(COLLECT).expect(70);
    assert_eq!(week(&site, 1, "mark")[1], "100.00");
}

#[test]
fn a_team_shares_a_repository_and_others_may_not() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(30))]);
    let list = "identifiant;équipe;dépôt git\nada;red;server/red\nbob;red;\ncy;;server/cy\ndi;;server/cy/\n";
    site.write("list.csv", list);
    Repository::new(&site, "red").solve("one", 100, ago(20));
    Repository::new(&site, "cy").solve("one", 100, ago(40));
    site.write(
        "class/adjustments.toml",
        "[[extension]]\nstudent = 'bob'\ndays = 1\nreason = 'Ill.'",
    );

    site.run("cohort -o class --assignment week-1 --course course --roster list.csv")
        .expect(0);

    assert_eq!(
        site.grades("class", "status mark"),
        ["graded|90.00", "graded|100.00", "held|", "held|"]
    );
}

#[test]
fn a_collection_prints_only_if_it_has_news() {
    let site = site();
    write_rules(&site, "trust_commit_dates = true", &[due(ago(30))]);
    write_list(&site, "server", &["ada", "bob"]);
    let [ada, _] = ["ada", "bob"].map(|name| Repository::new(&site, name));
    ada.solve("one", 50, ago(40));
    site.run(START).expect(0);

    let assert_silent = || {
        let outcome = site.run(COLLECT).expect(0);
        assert_eq!(outcome.stdout, "");
        assert_eq!(outcome.stderr, "");
    };
    assert_silent();

    ada.solve("one", 100, ago(0));
    let printed = site.run(COLLECT).expect(0).stdout;
    assert_contains(&printed, "week-1:");
    assert_contains(&printed, "ada  50.00 -> 80.00");
    assert_silent();
}

#[test]
fn a_copied_assignment_stops_until_it_is_confirmed_once() {
    let site = site();
    write_rules(
        &site,
        "trust_commit_dates = true",
        &[due(ago(300)), due(ago(30))],
    );
    let rules = site.read("course/rubrics/course.toml");
    site.write("course/rubrics/course.toml", rules.replace("two", "one"));

    write_list(&site, "server", &["ada", "bob", "cy"]);
    let [ada, bob, cy] = ["ada", "bob", "cy"].map(|name| Repository::new(&site, name));
    ada.solve("one", 100, ago(400));
    bob.solve("one", 100, ago(400));
    cy.solve("one", 50, ago(400));

    for command in [START, COLLECT] {
        let stopped = site.run(command).expect(2);
        assert_contains(&stopped.stderr, "has already counted for `week-1`");
        assert!(!site.path("term/week-2/grades.csv").exists());
        assert_eq!(site.grades("term", "total"), ["", "", ""]);
    }

    site.run(&format!("{COLLECT} --confirm")).expect(0);
    assert_eq!(week(&site, 2, "mark"), ["100.00", "100.00", "50.00"]);

    // Most of the work is still that of the first week.
    cy.solve("one", 100, ago(0));
    site.run(COLLECT).expect(0);
    assert_eq!(week(&site, 2, "mark"), ["100.00", "100.00", "80.00"]);
}
