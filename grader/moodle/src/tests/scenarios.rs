//! The ordinary course of an assignment: uploads, reports and grades.

use std::fs;

use super::fixture::{DUE, Fixture, PRIVATE_INPUT, upload, write};
use crate::testing::{Entered, Site};
use moulinette_cohort::Class;
use moulinette_cohort::class::history;
use moulinette_cohort::export::Withheld;

const DAY: i64 = 86_400;

fn with_groups() -> Site {
    let mut site = Site::new(5);
    site.has_groups = true;
    for (user, group) in site.users.values_mut().zip([1, 1, 2, 2, 0]) {
        user.group = group;
    }
    site
}

#[test]
fn interim_report_has_nothing_private_and_final_report_has_all() {
    let fixture = Fixture::new(Site::new(2));
    upload(&mut fixture.moodle.site(), 11, 1, 0b0001);
    fixture.sync();

    let interim = fixture.report(11, 0);
    assert!(interim.contains("interim report") && interim.contains("work 1."));
    assert!(interim.contains("the message of spec/b") && interim.contains("hidden/d"));
    assert!(!interim.contains("spec/c") && !interim.contains(PRIVATE_INPUT));
    assert!(
        interim.contains("6.67"),
        "the mark leaves out the secret test"
    );
    assert_eq!(fixture.column("mark"), ["5.00", ""]);

    // An adjustment shows only with the grade.
    fixture.adjust("adjustment = [{ student = 'user-11', points = 2, reason = 'Appeal' }]");
    assert!(
        fixture
            .grades(false, &[])
            .unwrap()
            .contains("user-11 (Example 11): 7.00")
    );
    assert_eq!(fixture.gradebook(), [None, None]);
    assert_eq!(fixture.report(11, 0), interim);

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook(), [Some(7.0), None]);
    let last = fixture.report(11, 0);
    assert!(last.contains("spec/c") && last.contains(PRIVATE_INPUT) && last.contains("Appeal"));
    assert_eq!(
        last,
        fs::read_to_string(fixture.path("class/reports/user-11.html")).unwrap()
    );

    // A new mark reaches the student only with the next grade.
    fixture.adjust("adjustment = [{ student = 'user-11', points = 3, reason = 'Second look' }]");
    fixture.sync();
    assert_eq!(fixture.report(11, 0), last);
    fixture.grades(true, &[]).unwrap();
    assert!(fixture.report(11, 0).contains("Second look"));
}

#[test]
fn secret_verdict_changes_nothing_in_an_interim_report() {
    let reports = [0b0101, 0b0001].map(|passes| {
        let fixture = Fixture::new(Site::new(1));
        upload(&mut fixture.moodle.site(), 11, 1, passes);
        fixture.sync();
        fixture
            .report(11, 0)
            .replace(&format!("passes {passes:02}"), "")
    });
    assert_eq!(reports[0], reports[1]);
}

#[test]
fn closed_work_gets_no_final_report_before_its_grade() {
    let mut site = Site::new(1);
    site.has_drafts = true;
    upload(&mut site, 11, 1, 0b0111);
    let fixture = Fixture::new(site);

    fixture.sync();
    assert_eq!(fixture.report(11, 0), "", "a draft is not graded");
    assert_eq!(fixture.settled_marks(), [None]);

    let mut site = fixture.moodle.site();
    site.now = DUE + DAY;
    site.submit(11);
    drop(site);
    fixture.sync();
    assert!(fixture.report(11, 0).contains("interim report"));
    assert_eq!(
        fixture.settled_marks(),
        [Some(13.5)],
        "the time of submission counts"
    );
}

#[test]
fn extensions_and_overrides_move_the_due_date() {
    let mut site = Site::new(3);
    site.now = DUE + 2 * DAY;
    for user in 11..=13 {
        upload(&mut site, user, 1, 0b1111);
    }
    let fixture = Fixture::new(site);
    fixture.sync();
    assert_eq!(fixture.column("mark"), ["16.00"; 3]);

    let mut site = fixture.moodle.site();
    site.users.get_mut(&11).unwrap().extension = DUE + DAY;
    site.users.get_mut(&12).unwrap().overridden_due = DUE + 3 * DAY;
    drop(site);
    fixture.sync();
    assert_eq!(fixture.column("mark"), ["18.00", "20.00", "16.00"]);

    // Taking an extension back needs no confirmation. A date that cannot be read is no mark.
    fixture.moodle.site().users.get_mut(&11).unwrap().extension = 0;
    fixture.sync();
    assert_eq!(
        fixture.settled_marks(),
        [Some(16.0), Some(20.0), Some(16.0)]
    );
    fixture.moodle.site().has_filter = true;
    assert!(
        fixture
            .grades(true, &[])
            .unwrap()
            .contains("clear the filters")
    );
    assert_eq!(
        (fixture.gradebook(), fixture.settled_marks()),
        (vec![None; 3], vec![None; 3])
    );
}

#[test]
fn upload_that_cannot_be_graded_gets_a_report_that_says_why() {
    let mut site = with_groups();
    site.users.get_mut(&14).unwrap().group = 3;
    site.upload(11, &[("../outside.txt", "Hello")]);
    upload(&mut site, 13, 1, 99);
    site.upload(14, &[("essay.txt", "Hello")]);
    upload(&mut site, 15, 2, 0b1111);
    let fixture = Fixture::new(site);
    fixture.sync();

    assert!(
        fixture
            .report(12, 0)
            .contains("a name that cannot be stored")
    );
    assert!(fixture.report(13, 0).contains("not your fault"));
    assert!(!fixture.report(13, 0).contains(PRIVATE_INPUT));
    assert!(
        fixture.report(14, 0).contains("Not submitted"),
        "{}",
        fixture.report(14, 0)
    );
    assert!(fixture.report(15, 0).contains("in no group"));
    assert_eq!(fixture.settled_marks(), [None, None, None, Some(0.0), None]);
}

#[test]
fn group_is_graded_as_a_whole_and_uses_one_attempt() {
    let mut site = with_groups();
    site.reopen_method = "untilpass";
    upload(&mut site, 11, 1, 0b0001);
    upload(&mut site, 13, 2, 0b0001);
    site.enter(
        14,
        Entered {
            comment: Some("Own".to_owned()),
            ..Entered::default()
        },
    );
    let fixture = Fixture::new(site);

    assert!(
        fixture
            .grades(false, &[])
            .unwrap()
            .contains("Each failing grade reopens")
    );
    assert!(fixture.grades(true, &[]).is_err());
    assert!(fixture.has_logged("only be graded as a whole"));
    assert_eq!(
        fixture.gradebook(),
        [Some(5.0), Some(5.0), None, None, None]
    );
    assert_eq!(
        [11, 13].map(|user| fixture.moodle.site().attempt(user)),
        [1, 0]
    );
    assert!(
        fixture.report(12, 0).contains("user-12"),
        "each member has their own report again"
    );

    // The first group keeps its grade until its reopened attempt holds work.
    fixture.moodle.site().reopen_method = "manual";
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.moodle.site().grades[&(14, 0)].comment, "Own");
    fixture.resubmit(12, 3, 0b1111);
    fixture.grades(true, &[]).unwrap();
    assert_eq!(
        fixture.gradebook(),
        [Some(20.0), Some(20.0), Some(5.0), Some(5.0), None]
    );
}

#[test]
fn student_who_changes_groups_never_stops_the_class() {
    let mut site = with_groups();
    upload(&mut site, 11, 1, 0b0001);
    upload(&mut site, 13, 2, 0b0011);
    let fixture = Fixture::new(site);
    fixture.sync();
    let join = |user, group| {
        fixture.moodle.site().users.get_mut(&user).unwrap().group = group;
        fixture.sync();
    };

    // Nobody can tell whether the student wrote the work of the old group or of the new group.
    for (group, mark) in [(0, None), (1, Some(5.0)), (2, None)] {
        join(12, group);
        assert_eq!(fixture.settled_marks()[1], mark, "group {group}");
    }
    assert!(fixture.report(12, 0).contains("work 2."));

    // An adjustment names the team that its last member leaves.
    fixture.adjust("adjustment = [{ team = 'Team 1', points = 1, reason = 'Example' }]");
    join(11, 2);
    upload(&mut fixture.moodle.site(), 13, 3, 0b0111);
    fixture.sync();
    assert_eq!(
        fixture.settled_marks(),
        [None, Some(15.0), Some(15.0), Some(15.0), None]
    );

    fixture.adjust("");
    fixture.sync();
    upload(&mut fixture.moodle.site(), 11, 4, 0b1111);
    fixture.sync();
    assert_eq!(fixture.settled_marks()[0], Some(20.0));
}

#[test]
fn attempt_that_is_reopened_without_a_grade_is_served() {
    let fixture = Fixture::new(Site::new(1));
    upload(&mut fixture.moodle.site(), 11, 1, 0b0001);
    fixture.sync();

    fixture.moodle.site().reopen(11);
    upload(&mut fixture.moodle.site(), 11, 2, 0b0011);
    fixture.sync();
    assert!(fixture.report(11, 1).contains("work 2."));
}

#[test]
fn blind_marking_shows_only_participant_numbers() {
    let mut site = Site::new(1);
    site.is_blind = true;
    upload(&mut site, 11, 1, 0b0011);
    let fixture = Fixture::new(site);
    let printed = fixture.grades(true, &[]).unwrap();

    let read = |file| fs::read_to_string(fixture.path(file)).unwrap();
    for text in [
        printed,
        fixture.report(11, 0),
        read("class/grades.csv"),
        read("class/index.html"),
    ] {
        assert!(text.contains("511") && !text.contains("user-11"), "{text}");
    }

    fixture.moodle.site().is_blind = false;
    fixture.sync();
    assert_eq!(
        [fixture.column("id"), fixture.column("name")],
        [["511"], ["Example 11"]]
    );
}

#[test]
fn attempt_that_was_reopened_between_polls_is_fetched() {
    let mut site = Site::new(1);
    upload(&mut site, 11, 1, 0b0011);
    site.enter(
        11,
        Entered {
            grade: Some(4.0),
            ..Entered::default()
        },
    );
    site.reopen(11);
    let fixture = Fixture::new(site);
    fixture.sync();
    assert!(fixture.report(11, 0).contains("work 1."));

    // The teacher's grade of the first attempt is passed over only on request, and stays.
    fixture.resubmit(11, 2, 0b1111);
    assert!(
        fixture
            .grades(true, &[])
            .unwrap()
            .contains("earlier attempt")
    );
    assert_eq!(
        (fixture.gradebook(), fixture.settled_marks()),
        (vec![Some(4.0)], vec![None])
    );
    fixture.grades(true, &[Withheld::Overwrite]).unwrap();
    assert_eq!(
        (fixture.gradebook(), fixture.settled_marks()),
        (vec![Some(20.0)], vec![Some(20.0)])
    );
    assert_eq!(fixture.moodle.site().grades[&(11, 0)].grade, 4.0);
}

#[test]
fn unapplied_edits_survive_and_stay_with_the_work_that_they_were_made_for() {
    let fixture = Fixture::new(Site::new(1));
    upload(&mut fixture.moodle.site(), 11, 1, 0b0001);
    fixture.sync();

    let adjustment = "adjustment = [{ student = 'user-11', mark = 9, reason = 'Example' }]";
    write(&fixture.path("class/adjustments.toml"), adjustment);
    write(
        &fixture.path("class/applied-rubrics/ex.toml"),
        "half an edit [",
    );
    upload(&mut fixture.moodle.site(), 11, 2, 0b1111);
    fixture.sync();

    let rubric = fs::read_to_string(fixture.path("class/applied-rubrics/ex.toml"));
    assert_eq!(rubric.unwrap(), "half an edit [");
    assert!(
        fixture
            .grades(true, &[])
            .unwrap_err()
            .to_string()
            .contains("your edits")
    );

    fs::remove_file(fixture.path("class/applied-rubrics/ex.toml")).unwrap();
    fixture.rescore();
    assert_eq!(
        [fixture.column("mark"), fixture.column("attention")],
        [[""], ["held decision"]]
    );
}

#[test]
fn upload_is_fetched_again_for_an_added_exercise() {
    let fixture = Fixture::new(Site::new(1));
    upload(&mut fixture.moodle.site(), 11, 1, 0b0011);
    fixture.sync();

    let path = fixture.path("class/class.json");
    let mut state: serde_json::Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    state["uploads"][0]["work"] = serde_json::json!({"earlier": null});
    fs::write(&path, state.to_string()).unwrap();
    fixture.rescore();
    assert_eq!(fixture.column("status"), ["pending"]);

    fixture.sync();
    assert_eq!(
        [fixture.column("mark"), fixture.column("attempts")],
        [["10.00"], ["1"]]
    );
}

#[test]
fn outputs_catch_up_after_a_kill_that_follows_the_new_state() {
    let fixture = Fixture::new(Site::new(30));
    fixture.sync();
    let files = ["class/grades.csv", "class/.outputs.json"].map(|it| fixture.path(it));
    let earlier = files.clone().map(|file| fs::read(file).unwrap());

    upload(&mut fixture.moodle.site(), 11, 1, 0b0011);
    fixture.sync();
    for (file, bytes) in files.iter().zip(earlier) {
        fs::write(file, bytes).unwrap();
    }
    fixture.sync();
    assert_eq!(fixture.column("mark")[0], "10.00");
}

#[test]
fn upload_in_a_large_class_gives_the_outputs_of_a_full_update() {
    let mut site = Site::new(100);
    for user in 11..=110 {
        upload(&mut site, user, user as u32, 0b0011);
    }
    site.has_workflow = true;
    let fixture = Fixture::new(site);
    fixture.grades(false, &[]).unwrap();

    let read = |file| fs::read(fixture.path(file)).unwrap();
    let page = read("class/index.html");
    fs::remove_file(fixture.path("class/reports/user-12.html")).unwrap();
    upload(&mut fixture.moodle.site(), 11, 200, 0b1111);
    fixture.sync();
    assert_ne!(read("class/index.html"), page);

    let state = Class::open(&fixture.dir()).unwrap().state;
    let number = state.revision.number;
    assert!(read(&format!("class/history/{number:04}.json")).len() < 8000);
    assert_eq!(history::read(&fixture.dir(), number).unwrap(), state);

    // Scoring everybody gives the same state and the same outputs.
    let outputs = || {
        [
            "class/grades.csv",
            "class/index.html",
            "class/reports/user-11.html",
            "class/reports/user-12.html",
            "class/class.json",
        ]
        .map(|it| fs::read(fixture.path(it)).unwrap())
    };
    let before = outputs();
    fs::remove_dir_all(fixture.path("class/.memos")).unwrap();
    fixture.rescore();
    assert!(outputs() == before && !fixture.path("class/kept").exists());
}
