//! A term of several assignments. All students here are invented examples.

use std::fs;

use jiff::{SignedDuration, Timestamp};

use crate::support::{Site, assert_contains};

mod edits;
mod other_code;
mod questions;
mod repositories;
mod returns;
mod stored;
mod totals;

/// The exercise of each week. All have the same two tests.
const EXERCISES: [&str; 3] = ["one", "two", "three"];

/// The late policy: work loses a tenth for each day, and earns nothing after a week.
const LATE: &str = "[late]\npercent_per_day = 10\nmax_days = 7\n";

/// Returns a folder with a course of the [`EXERCISES`].
fn site() -> Site {
    let site = Site::new();
    site.run("new course course --exercise one").expect(0);
    site.run("new exercise two --course course").expect(0);
    site.run("new exercise three --course course").expect(0);
    site
}

/// Returns the time that was this many `hours` ago, in whole seconds.
fn ago(hours: i64) -> Timestamp {
    let now = Timestamp::from_second(Timestamp::now().as_second()).expect("it is a time");
    now - SignedDuration::from_hours(hours)
}

/// Writes `course.toml`. It has the `settings`, and the assignments `week-1` and so on, each with one
/// exercise and with its text of `weeks`.
fn write_rules(site: &Site, settings: &str, weeks: &[String]) {
    let mut text = format!("pass_mark = 50\ntime_zone = 'UTC'\n{settings}\n{LATE}");
    for (index, (keys, exercise)) in weeks.iter().zip(EXERCISES).enumerate() {
        let name = format!("week-{}", index + 1);
        text += &format!("[[assignment]]\nname = '{name}'\nexercises = ['{exercise}']\n{keys}\n");
    }
    site.write("course/rubrics/course.toml", text);
}

fn due(time: Timestamp) -> String {
    format!("due = {time}")
}

/// Returns a solution that earns 0, 50 or 100 `percent`.
fn solution(percent: u32) -> String {
    let body = match percent {
        0 => "values.repeat(2)",
        50 => "std::collections::BTreeSet::from_iter(values.to_vec()).into_iter().collect()",
        _ => {
            "let mut seen = std::collections::HashSet::new(); values.iter().copied().filter(|it| seen.insert(*it)).collect()"
        }
    };
    format!(
        "//! An example.\n\n/// An example.\npub fn unique(values: &[u32]) -> Vec<u32> {{ {body} }}\n"
    )
}

fn submit(site: &Site, week: usize, student: &str, percent: u32) {
    let exercise = EXERCISES[week - 1];
    site.write(
        &format!("in-{week}/{student}/{exercise}/src/lib.rs"),
        solution(percent),
    );
}

/// Returns a course whose three weeks are over, and uploads of Ada and Bob for the first two.
fn site_with_uploads() -> Site {
    let site = site();
    write_rules(&site, "", &[due(ago(900)), due(ago(800))]);
    site.write("list.csv", "id,name\nada,Ada Example\nbob,Bob Example\n");
    submit(&site, 1, "ada", 100);
    submit(&site, 1, "bob", 50);
    submit(&site, 2, "ada", 50);
    site
}

/// Returns [`site_with_uploads`] with a term in which Ada has the total 75, and Bob 25.
fn site_with_two_classes() -> Site {
    let site = site_with_uploads();
    site.run("cohort in-1 --term term --assignment week-1 --course course --roster list.csv")
        .expect(0);
    site.run("cohort in-2 --term term --assignment week-2")
        .expect(0);
    site
}

#[test]
fn a_week_needs_only_the_folder_the_assignment_and_the_download() {
    let site = site_with_uploads();
    site.run(
        "cohort in-1 --term term --assignment week-1 --course course --roster list.csv --lang fr",
    )
    .expect(0);
    assert_eq!(
        site.grades("term", "id week-2 total"),
        ["ada|pending|", "bob|pending|"]
    );
    assert_contains(&site.read("term/index.html"), "pas encore de classe");

    let printed = site
        .run("cohort in-2 --term term --assignment week-2")
        .expect(0)
        .stdout;
    assert_contains(&printed, "Students with a total: 2 of 2.");
    assert_eq!(
        site.grades("term", "week-1 week-2 total"),
        ["100.00|50.00|75.00", "50.00|0.00|25.00"]
    );
    assert_contains(
        &site.read("term/index.html"),
        "href=\"week-2/reports/ada.html\"",
    );
    assert!(site.path("term/grades.ods").exists() && site.path("term/week-2/grades.ods").exists());

    // A command on one class keeps the gradebook up to date.
    site.write(
        "term/week-2/adjustments.toml",
        "[[excuse]]\nstudent = 'bob'\nreason = 'Ill.'",
    );
    site.run("rescore term/week-2 --apply").expect(0);
    assert_eq!(site.grades("term", "week-2 total")[1], "excused|50.00");
    site.run("history term --assignment week-2 --restore 1")
        .expect(0);
    assert_eq!(site.grades("term", "week-2 total")[1], "0.00|25.00");

    for (arguments, advice) in [
        ("cohort in-2 --term term", "add `--assignment`"),
        ("cohort in-2 --output term", "give it as `--term`"),
        ("cohort --term term/week-1", "give it as `--output`"),
    ] {
        assert_contains(&site.run(arguments).expect(2).stderr, advice);
    }
}

#[test]
fn a_class_can_be_moved_into_a_term_but_counts_only_once() {
    let site = site_with_uploads();
    site.run("cohort in-1 -o class --assignment week-1 --course course --roster list.csv")
        .expect(0);
    fs::create_dir(site.path("term")).unwrap();
    fs::rename(site.path("class"), site.path("term/first")).unwrap();

    write_rules(
        &site,
        "scale = 20",
        &[due(ago(900)) + "\nweight = 3", due(ago(800))],
    );
    site.run("cohort in-2 --term term --assignment week-2")
        .expect(0);
    assert_eq!(
        site.grades("term", "week-1 week-2 total"),
        ["20.00|10.00|17.50", "10.00|0.00|7.50"]
    );

    // The first class keeps its own scale until the edit is applied.
    site.run("cohort in-1 --term term --assignment week-1")
        .expect(2);
    assert_eq!(site.grades("term/first", "mark"), ["100.00", "50.00"]);
    site.run("cohort in-1 --term term --assignment week-1 --confirm")
        .expect(0);
    assert_eq!(site.grades("term/first", "mark"), ["20.00", "10.00"]);
    assert!(!site.path("term/week-1").exists());

    crate::support::copy(&site.path("term/first"), &site.path("term/first-copy"));
    site.run("rescore term --apply").expect(0);
    assert_eq!(site.grades("term", "total"), ["", ""]);
}

#[test]
fn the_times_of_one_week_never_reach_the_next() {
    let site = site_with_uploads();
    site.run("cohort --term term --course course --roster list.csv")
        .expect(0);

    site.write(
        "times.csv",
        format!("id,submitted_at\nada,{}\nbob,{}\n", ago(890), ago(901)),
    );
    site.run("cohort in-1 --term term --assignment week-1 --roster times.csv")
        .expect(0);
    site.run("cohort in-2 --term term --assignment week-2")
        .expect(0);
    assert_eq!(
        site.grades("term", "week-1 week-2"),
        ["90.00|50.00", "50.00|0.00"]
    );
    assert_eq!(site.grades("term/week-2", "submitted_at"), ["", ""]);

    site.write("list.csv", "id,extension_days\nada,2\n");
    assert_contains(
        &site.run("cohort --term term").expect(2).stderr,
        "adjustments.toml",
    );
    fs::remove_file(site.path("list.csv")).unwrap();
    assert_contains(
        &site.run("cohort --term term").expect(2).stderr,
        "no longer there",
    );
}

#[test]
fn an_extension_and_an_assignments_own_policy_reach_marks_and_students() {
    let site = site_with_uploads();
    write_rules(&site, "", &["late = {}".to_owned()]);
    let refused = site.run("rubric check --course course").expect(3);
    assert_contains(&refused.stderr, "`max_days = 0`");

    let exam = format!("{}\nlate = {{ max_days = 0 }}", due(ago(900)));
    write_rules(&site, "", &[exam, due(ago(800))]);
    site.write(
        "times.csv",
        format!("id,submitted_at\nada,{}\nbob,{}\n", ago(890), ago(901)),
    );
    site.run("cohort in-1 -o class --assignment week-1 --course course --roster times.csv")
        .expect(0);
    assert_eq!(site.grades("class", "mark"), ["0.00", "50.00"]);

    let extend = |delay| {
        site.write(
            "class/adjustments.toml",
            format!("[[extension]]\nstudent = 'ada'\n{delay}\nreason = 'Ill.'"),
        )
    };
    extend("days = 1");
    assert_contains(
        &site.run("rescore class").expect(0).stdout,
        "0.00 -> 100.00",
    );
    assert_eq!(site.grades("class", "mark")[0], "0.00");
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "mark")[0], "100.00");
    assert_contains(&site.read("class/reports/ada.html"), "Ill.");

    extend("due = 2001-01-01");
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "status")[0], "held");

    assert_contains(
        &site.run("show one --course course").expect(0).stdout,
        "Late work scores 0.",
    );
    site.run("init work --course course --assignment week-1")
        .expect(0);
    assert_contains(&site.read("work/README.md"), "Late work scores 0.");
    site.run("init work --course course --assignment week-2")
        .expect(0);
    assert_contains(&site.read("work/README.md"), "`week-2` is due on 20");
}

#[test]
fn a_renamed_assignment_does_not_count_twice() {
    let site = site_with_uploads();
    write_rules(&site, "", &[due(ago(900))]);
    site.run("cohort in-1 --term term --assignment week-1 --course course --roster list.csv")
        .expect(0);

    let rules = site.read("course/rubrics/course.toml");
    site.write(
        "course/rubrics/course.toml",
        rules.replace("week-1", "exam"),
    );
    site.run("cohort in-1 --term term --assignment exam")
        .expect(0);
    assert_eq!(site.grades("term", "exam total"), ["100.00|", "50.00|"]);
    assert_contains(
        &site.read("term/index.html"),
        "no longer has this assignment",
    );

    fs::rename(site.path("term/week-1"), site.path("backup")).unwrap();
    site.run("cohort --term term").expect(0);
    assert_eq!(site.grades("term", "total"), ["100.00", "50.00"]);
}

#[test]
fn a_deleted_assignment_withholds_the_totals_and_a_renamed_one_gets_them_back() {
    let site = site_with_two_classes();
    let rules = site.read("course/rubrics/course.toml");
    let totals = || site.grades("term", "total");

    let (first_week, _) = rules.rsplit_once("[[assignment]]").unwrap();
    site.write("course/rubrics/course.toml", first_week);
    let deleted = site.run("cohort --term term").expect(2);
    assert_contains(&deleted.stderr, "week-2");
    assert_eq!(totals(), ["", ""]);

    site.write("course/rubrics/course.toml", rules.replace("week-2", "lab"));
    site.run("cohort --term term").expect(2);
    assert_eq!(totals(), ["", ""]);

    let advice = site.grades("term", "notes")[0].replace("NAME", "lab");
    site.follow_advice(&advice, "--assignment lab").expect(0);
    assert_eq!(totals(), ["75.00", "25.00"]);
    site.run("cohort --term term").expect(0);
    assert_eq!(site.grades("term", "lab"), ["50.00", "0.00"]);
}

#[test]
fn a_student_who_is_removed_from_a_term_stays_out_of_later_weeks() {
    let site = site_with_uploads();
    submit(&site, 2, "bob", 100);
    site.run("cohort in-1 --term term --assignment week-1 --course course --roster list.csv")
        .expect(0);

    site.run("rescore term --remove bob --apply").expect(0);
    site.run("cohort in-2 --term term --assignment week-2")
        .expect(0);
    site.run("cohort --term term").expect(0);
    assert_eq!(site.grades("term/week-2", "id mark"), ["ada|50.00"]);
    assert_eq!(site.grades("term", "id total"), ["ada|75.00"]);
}
