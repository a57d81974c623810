//! Doubts hold marks, and slips stop a run. The model tests of `cohort` have the single rules.

use std::fs;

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
    assert_contains(
        &printed,
        "`moulinette rescore class --accept unread --apply`",
    );
    let marks = || site.grades("class", "status mark");
    assert_eq!(marks(), ["graded|100.00", "held|"]);

    site.run("rescore class --accept unread:bbo").expect(2);
    site.run("rescore class --accept pending").expect(2);
    let preview = site.run("rescore class --accept unread").expect(0);
    assert_contains(&preview.stdout, "because: no longer held");
    assert_eq!(marks(), ["graded|100.00", "held|"]);

    site.run("rescore class --accept unread --apply").expect(0);
    site.run(COHORT).expect(0);
    assert_eq!(marks(), ["graded|100.00", "empty|0.00"]);
    assert!(site.path("class/reports/bob.html").exists());

    site.run("rescore class --unaccept unread:bob --apply")
        .expect(0);
    assert_eq!(marks(), ["graded|100.00", "held|"]);
    assert!(!site.path("class/reports/bob.html").exists());
}

#[test]
fn an_edited_roster_is_previewed_until_it_is_confirmed_or_renamed() {
    let site = site();
    write_roster(&site, 0);
    site.run(&format!("{COHORT} --roster roster.csv")).expect(0);

    for (extension, command, before, after) in [
        (1, "cohort -o class", "80.00", "90.00"),
        (2, "rescore class --apply", "90.00", "100.00"),
    ] {
        write_roster(&site, extension);
        let preview = site.run(command).expect(2);
        assert_contains(&preview.stdout, &format!("{before} -> {after}"));
        assert_contains(&preview.stderr, "roster.csv` was edited");
        assert_eq!(site.grades("class", "mark"), [before]);

        site.run(&format!("{command} --confirm")).expect(0);
        site.run(command).expect(0);
        assert_eq!(site.grades("class", "mark"), [after]);
    }

    // Saving the file again changes nothing.
    site.write("roster.csv", site.read("roster.csv").replace('\n', "\r\n"));
    site.run("cohort -o class").expect(0);

    write_roster(&site, 0);
    fs::rename(site.path("roster.csv"), site.path("week-2.csv")).unwrap();
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "mark"), ["100.00"]);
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
    assert_contains(&stopped.stderr, "nobody has handed in ex00");
    assert!(!site.path("class/grades.csv").exists());

    site.run("cohort in -o class --confirm").expect(0);
    assert_eq!(site.grades("class", "status"), ["graded"]);
}
