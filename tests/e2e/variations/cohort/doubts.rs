//! Doubts hold marks, and slips stop a run. The model tests of `cohort` have the single rules.

use std::fs;
use std::io::Write;

use zip::write::SimpleFileOptions;

use super::inputs::zip;
use crate::support::{Site, assert_contains};

const COHORT: &str = "cohort in -o class --course course --seed 0";

/// Returns a folder with a course whose work was due on 28 January, and Ada's perfect upload.
fn site() -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);
    site.write(
        "course/rubrics/course.toml",
        "pass_mark = 50\ntime_zone = 'UTC'\n[late]\ndue = 2024-01-28T18:00:00\n\
         grace_minutes = 0\npercent_per_day = 10\nmax_days = 7\nfloor = 0\n",
    );

    let solution = site.read("course/reference/example/src/lib.rs");
    site.write("in/ada/example/src/lib.rs", solution);
    site
}

fn write_roster(site: &Site, extension: u32) {
    let text = format!("id,submitted_at,extension_days\nada,2024-01-30 12:00,{extension}\n");
    site.write("roster.csv", text);
}

#[test]
fn a_held_mark_is_released_by_the_advised_command() {
    let site = site();
    site.write("in/bob/work.7z", "Example");

    let printed = site.run(COHORT).expect(0).stdout;
    assert_contains(&printed, "/course`\nAssignment: none (example)\n");
    assert_contains(&printed, "Due:        2024-01-28 18:00 UTC\n");
    assert_contains(&printed, "bob: the mark is 0 if you change nothing");
    let marks = || site.grades("class", "status mark");
    assert_eq!(marks(), ["graded|100.00", "held|"]);

    site.run("rescore class --accept unread:bbo").expect(2);
    site.run("rescore class --accept pending").expect(2);
    let preview = site.run("rescore class --accept unread").expect(0);
    assert_contains(&preview.stdout, "because: no longer held");
    assert_eq!(marks(), ["graded|100.00", "held|"]);

    site.follow_advice(&printed, "--accept unread:bob --apply")
        .expect(0);
    site.run(COHORT).expect(0);
    assert_eq!(marks(), ["graded|100.00", "empty|0.00"]);
    assert!(site.path("class/reports/bob.html").exists());

    site.run("rescore class --unaccept unread:bob --apply")
        .expect(0);
    assert_eq!(marks(), ["graded|100.00", "held|"]);
    assert!(!site.path("class/reports/bob.html").exists());
}

#[test]
fn an_edited_roster_waits_until_it_is_applied_or_renamed() {
    let site = site();
    write_roster(&site, 0);
    site.run(&format!("{COHORT} --roster roster.csv")).expect(0);

    for (extension, command, before, after) in [
        (1, "cohort -o class --confirm", "80.00", "90.00"),
        (2, "rescore class --apply", "90.00", "100.00"),
    ] {
        write_roster(&site, extension);
        let waiting = site.run("cohort -o class").expect(2);
        assert_contains(&waiting.stderr, "An edit waits");
        assert_contains(&waiting.stderr, &format!("{before} -> {after}"));

        let preview = site.run("rescore class").expect(0);
        assert_contains(&preview.stdout, "Using the edited roster");
        assert_contains(&preview.stdout, &format!("{before} -> {after}"));
        assert_eq!(site.grades("class", "mark"), [before]);

        site.run(command).expect(0);
        site.run("cohort -o class").expect(0);
        assert_eq!(site.grades("class", "mark"), [after]);
    }

    // Saving the file again changes nothing.
    site.write("roster.csv", site.read("roster.csv").replace('\n', "\r\n"));
    site.run("cohort -o class").expect(0);

    site.write("roster.csv", site.read("roster.csv") + "bob,,\r\n");
    site.run("cohort -o class").expect(0);
    assert_eq!(site.grades("class", "mark"), ["100.00", ""]);

    write_roster(&site, 0);
    fs::rename(site.path("roster.csv"), site.path("week-2.csv")).unwrap();
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "mark"), ["100.00", ""]);
}

#[test]
fn a_new_class_stops_at_a_forgotten_course_or_assignment() {
    let site = site();
    site.submit("bob", &super::broken(1));
    fs::remove_dir_all(site.path("in/ada")).unwrap();

    let stopped = site.run("cohort in -o class -e ex26").expect(2);
    assert_contains(&stopped.stderr, "`course` holds an edited course");

    fs::remove_dir_all(site.path("course")).unwrap();
    let stopped = site.run("cohort in -o class").expect(2);
    assert_contains(&stopped.stderr, "most uploads have no work on ex00");
    assert!(!site.path("class/grades.csv").exists());

    site.run("cohort in -o class --confirm").expect(0);
    assert_eq!(site.grades("class", "status"), ["graded"]);
}

#[test]
fn an_archive_without_an_extension_is_graded() {
    let site = site();
    let solution = site.read("in/ada/example/src/lib.rs");
    let archive = zip(&[("example/src/lib.rs", solution.as_bytes())]);
    site.write("in/bob/work", &archive);
    site.write("in/cy/work.zip (1)", &archive);

    site.run(COHORT).expect(0);
    assert_eq!(site.grades("class", "mark"), ["100.00"; 3]);
}

#[test]
fn late_files_in_moodles_zip_hold_unless_the_zip_was_packed_again() {
    let site = site();
    let solution = site.read("in/ada/example/src/lib.rs");
    site.write(
        "stale.csv",
        "Identifier,Full name,Status,Last modified (submission)\n\
         Participant 1,Example 1,Submitted for grading,2024-01-27 12:00\n\
         Participant 2,Example 2,Submitted for grading,2024-01-27 12:00\n",
    );

    for (days, option, expected) in [
        ([27, 30], "", ["graded", "held"]),
        ([27, 30], "--roster stale.csv", ["graded", "held"]),
        ([27, 28], "--roster stale.csv", ["graded", "graded"]),
        ([30, 30], "--roster stale.csv", ["graded", "graded"]),
    ] {
        let mut writer = zip::ZipWriter::new(fs::File::create(site.path("moodle.zip")).unwrap());
        for (number, day) in (1..).zip(days) {
            let time = zip::DateTime::from_date_and_time(2024, 1, day, 12, 0, 0).unwrap();
            let name = format!("Example {number}_{number}_assignsubmission_file/src/lib.rs");
            let options = SimpleFileOptions::default().last_modified_time(time);
            writer.start_file(name, options).unwrap();
            writer.write_all(solution.as_bytes()).unwrap();
        }
        writer.finish().unwrap();

        let command =
            format!("cohort moodle.zip -o class --course course --seed 0 --confirm {option}");
        site.run(command.trim_end()).expect(0);
        assert_eq!(
            site.grades("class", "status"),
            expected,
            "{days:?} {option}"
        );
        fs::remove_dir_all(site.path("class")).unwrap();
    }
}

#[test]
fn an_export_notices_another_column_a_typed_mark_and_a_leftover_zero() {
    let site = site();
    let rules = site.read("course/rubrics/course.toml");
    let assignment = "[[assignment]]\nname = 'lab-1'\nexercises = ['example']\n";
    site.write("course/rubrics/course.toml", rules + assignment);
    site.write("roster.csv", "id,lms_id\nada,1\nbob,2\n");
    let write_gradebook = |grade: &str| {
        let text = format!(
            "Student,ID,Section,Lab 1 (5),Lab 2 (6)\nPoints Possible,,,20,20\n\
             ada,1,A,,\nbob,2,A,{grade},\n"
        );
        site.write("canvas.csv", text);
    };
    write_gradebook("");
    site.run(&format!("{COHORT} --assignment lab-1 --roster roster.csv"))
        .expect(0);

    let export = "rescore class --apply --canvas-gradebook canvas.csv --canvas-column";
    let refused = site.run(&format!("{export} 6")).expect(2);
    assert_contains(&refused.stderr, "seems to be `Lab 1 (5)`");

    let grades = site.read("class/grades.csv");
    site.write("class/grades.csv", grades.replace("100.00", "95"));
    let refused = site.run(&format!("{export} 5")).expect(2);
    assert_contains(&refused.stderr, "a mark was typed into grades.csv");
    assert_contains(&refused.stderr, "student = \"ada\"\nmark = 95\n");

    site.write("class/grades.csv", grades.replace("100.00", "100"));
    site.run(&format!("{export} 5")).expect(0);

    write_gradebook("0.00");
    let excuse = "[[excuse]]\nstudent = 'bob'\nreason = 'Ill'\n";
    site.write("class/adjustments.toml", excuse);
    let printed = site.run(&format!("{export} 5")).stdout;
    assert_contains(&printed, "still has the 0.00 of an earlier export");
}
