//! Settings, teachers' entries and races under which a careless client does damage.

use super::fixture::{CATALOG, DUE, Fixture, upload};
use crate::SyncError;
use crate::testing::{Entered, MAX_FILE_SIZE, Site, TOKEN};
use moulinette_cohort::export::Withheld;

fn with_upload() -> Site {
    let mut site = Site::new(2);
    upload(&mut site, 11, 1, 0b0011);
    site
}

fn teachers_entry() -> Entered {
    Entered {
        grade: Some(14.0),
        comment: Some("<p>Bien &amp; clair,\r\n100 % + é</p>".to_owned()),
        files: [("/notes/é 1.txt".to_owned(), b"Example".to_vec())].into(),
    }
}

/// Asserts that Moodle still has everything that teachers have entered.
#[track_caller]
pub fn assert_entries_are_intact(site: &Site) {
    for (key, entered) in &site.entered {
        let row = &site.grades[key];
        assert!(
            entered.grade.is_none_or(|it| it == row.grade),
            "grade of {key:?}"
        );
        assert!(
            entered.comment.iter().all(|it| *it == row.comment),
            "comment of {key:?}"
        );
        for (path, contents) in &entered.files {
            assert_eq!(
                row.files.get(path).map(|it| &it.1),
                Some(contents),
                "{key:?}"
            );
        }
    }
}

#[test]
fn unsafe_settings_are_refused_with_the_reason() {
    type Change = fn(&mut Site);

    let changes: [(Change, &str); 7] = [
        (
            |site| site.is_token_of_student = true,
            "Non-editing teacher",
        ),
        (|site| site.maximum = 0.0, "grade type"),
        (|site| site.maximum = -2.0, "grade type"),
        (|site| site.takes_feedback_files = false, "Feedback files"),
        (|site| site.has_rubric = true, "rubric"),
        (|site| site.has_penalty = true, "Grade penalties"),
        (|site| site.users.clear(), "sees no student"),
    ];
    for (change, reason) in changes {
        let fixture = Fixture::new(with_upload());
        assert!(fixture.connect().unwrap().check_for_class(&CATALOG).is_ok());

        change(&mut fixture.moodle.site());
        let error = fixture
            .connect()
            .and_then(|it| it.check_for_class(&CATALOG))
            .unwrap_err();
        assert!(
            error.is_invalid_input() && error.to_string().contains(reason),
            "{error}"
        );
    }
}

#[test]
fn teachers_entries_stay() {
    let mut site = with_upload();
    site.enter(11, teachers_entry());
    site.enter(12, teachers_entry());
    let fixture = Fixture::new(site);

    fixture.grades(true, &[Withheld::Overwrite]).unwrap();
    fixture.resubmit(11, 2, 0b0111);
    fixture.sync();
    assert!(fixture.report(11, 0).contains("work 2."));
    assert_entries_are_intact(&fixture.moodle.site());
    assert_eq!(
        fixture.column("attention"),
        ["conflict teacher", "teacher absent"]
    );
    assert_eq!(fixture.settled_marks(), [None, Some(14.0)]);

    // A teacher's grade does not become ours by agreeing with the mark.
    let adjust =
        |mark| format!("adjustment = [{{ student = 'user-11', mark = {mark}, reason = 'A' }}]");
    fixture.adjust(&adjust(14));
    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.settled_marks(), [Some(14.0); 2]);
    fixture.adjust(&adjust(16));
    fixture.grades(true, &[]).unwrap();
    assert_eq!(
        (fixture.gradebook()[0], fixture.settled_marks()[0]),
        (Some(14.0), None)
    );
}

#[test]
fn teachers_file_that_moodle_would_drop_gets_no_report_beside_it() {
    let mut site = with_upload();
    let files = [("/scan.txt".to_owned(), vec![b'x'; MAX_FILE_SIZE + 1])].into();
    site.enter(
        11,
        Entered {
            files,
            ..Entered::default()
        },
    );
    let fixture = Fixture::new(site);

    fixture.sync();
    assert!(fixture.has_logged("Maximum submission size"));
    assert!(fixture.grades(true, &[]).is_err());
    assert_eq!(
        fixture.gradebook()[0],
        None,
        "the grade waits for its report"
    );
    assert_entries_are_intact(&fixture.moodle.site());
}

#[test]
fn only_a_mark_that_is_set_for_the_whole_work_lifts_a_hold() {
    let fixture = Fixture::new(with_upload());
    fixture.sync();
    fixture.moodle.site().remove_upload(11);
    fixture.sync();

    for (scope, expected) in [("exercise = 'ex',", None), ("", Some(9.0))] {
        let adjustment = format!("{{ student = 'user-11', {scope} mark = 9, reason = 'A' }}");
        fixture.adjust(&format!("adjustment = [{adjustment}]"));
        fixture.grades(true, &[]).unwrap();
        assert_eq!(fixture.gradebook()[0], expected);
    }
}

#[test]
fn grade_leaves_a_comment_byte_for_byte() {
    let mut site = with_upload();
    let comment = Some("Use a Vec<u8> & 100 % + é".to_owned());
    site.enter(
        11,
        Entered {
            comment,
            ..Entered::default()
        },
    );
    let fixture = Fixture::new(site);

    fixture.grades(true, &[]).unwrap();
    assert_eq!(fixture.gradebook()[0], Some(10.0));
    assert_entries_are_intact(&fixture.moodle.site());
}

#[test]
fn grade_of_a_student_who_joined_a_group_late_stays() {
    for has_workflow in [false, true] {
        let mut site = Site::new(2);
        site.has_groups = true;
        site.has_workflow = has_workflow;
        for (&id, user) in &mut site.users {
            user.group = 1;
            user.is_latecomer = id == 12;
        }
        upload(&mut site, 11, 1, 0b0011);
        site.enter(12, teachers_entry());
        let fixture = Fixture::new(site);

        assert_eq!(fixture.grades(true, &[]).is_err(), has_workflow);
        assert_eq!(fixture.moodle.site().grades[&(11, 0)].grade, 10.0);
        assert_entries_are_intact(&fixture.moodle.site());
    }
}

#[test]
fn override_in_the_gradebook_is_a_fact_and_uses_no_attempt() {
    let mut site = with_upload();
    site.reopen_method = "automatic";
    let user = site.users.get_mut(&11).unwrap();
    user.is_overridden = true;
    user.gradebook = Some(14.0);
    let fixture = Fixture::new(site);

    assert!(
        fixture
            .grades(true, &[])
            .unwrap()
            .contains("14.00 of 20, is the mark")
    );
    assert!(fixture.moodle.site().writes.is_empty());
    assert_eq!(fixture.settled_marks()[0], Some(14.0));
}

#[test]
fn no_report_is_sent_while_moodle_would_hide_it() {
    for is_workflow in [true, false] {
        let mut site = with_upload();
        site.has_workflow = is_workflow;
        site.users.get_mut(&11).unwrap().is_hidden = !is_workflow;
        site.enter(11, teachers_entry());
        let fixture = Fixture::new(site);

        fixture.sync();
        assert!(fixture.moodle.site().writes.is_empty() && fixture.has_logged("no report is sent"));

        let mut site = fixture.moodle.site();
        let user = site.users.get_mut(&11).unwrap();
        user.is_hidden = false;
        user.workflow_state = "released".to_owned();
        drop(site);
        fixture.sync();
        assert!(fixture.report(11, 0).contains("work 1."));
        assert_eq!(fixture.moodle.site().users[&11].workflow_state, "released");
        assert_entries_are_intact(&fixture.moodle.site());
    }
}

#[test]
fn changes_while_a_report_is_prepared_are_respected() {
    let changes: [fn(&mut Site); 3] = [
        |_| {},
        |site| site.has_workflow = true,
        |site| site.has_rubric = true,
    ];
    for change in changes {
        let fixture = Fixture::new(with_upload());
        let mut change = Some(change);
        fixture
            .moodle
            .intercept(Some(Box::new(move |site, request| {
                if let Some(change) = change.take_if(|_| request == "upload") {
                    site.enter(11, teachers_entry());
                    change(site);
                }
                None
            })));

        let result = fixture.run(&mut fixture.stub(), |it| it.run_once());
        let site = fixture.moodle.site();
        assert_eq!(result.is_err(), site.has_rubric);
        assert_eq!(site.writes.is_empty(), site.has_workflow || site.has_rubric);
        assert_entries_are_intact(&site);
    }
}

#[test]
fn grade_that_a_teacher_enters_after_the_plan_stays() {
    let fixture = Fixture::new(with_upload());
    fixture.sync();

    // The settings are read to connect, for the snapshot, and before the write.
    let mut reads = 0;
    fixture
        .moodle
        .intercept(Some(Box::new(move |site, request| {
            reads += u32::from(request == "mod_assign_get_assignments");
            if reads == 3 && site.entered.is_empty() {
                site.enter(11, teachers_entry());
            }
            None
        })));
    assert!(fixture.grades(true, &[]).is_err());
    assert!(
        fixture.has_logged("user-11 (Example 11): 10.00") && fixture.has_logged("has just changed")
    );
    assert_entries_are_intact(&fixture.moodle.site());
}

#[test]
fn moodle_that_stores_the_invalid_grade_gets_no_second_report() {
    let mut site = with_upload();
    upload(&mut site, 12, 2, 0b0011);
    site.enter(11, teachers_entry());
    site.stores_invalid_grades = true;
    let fixture = Fixture::new(site);

    let error = fixture
        .run(&mut fixture.stub(), |it| it.run_once())
        .unwrap_err();
    assert!(matches!(error, SyncError::Damage { .. }) && error.to_string().contains("from 14"));

    let next_run = fixture.run(&mut fixture.stub(), |it| it.run_once());
    assert!(matches!(next_run, Err(SyncError::Damage { .. })));
    assert_eq!(fixture.moodle.site().writes.len(), 1);
}

#[test]
fn upload_during_a_download_does_not_get_the_earlier_time() {
    let fixture = Fixture::new(with_upload());
    fixture.moodle.intercept(Some(Box::new(|site, request| {
        if request == "download" && site.now < DUE {
            site.now = DUE + 60;
            upload(site, 11, 2, 0b1111);
        }
        None
    })));
    fixture.sync();
    assert_eq!(
        [&fixture.column("mark")[0], &fixture.column("attempts")[0]],
        ["18.00", "1"]
    );
}

#[test]
fn removed_upload_holds_back_the_grade() {
    let fixture = Fixture::new(with_upload());
    fixture.sync();
    fixture.moodle.site().remove_upload(11);

    assert!(fixture.grades(true, &[]).unwrap().contains("was removed"));
    assert_eq!(
        (fixture.gradebook()[0], fixture.settled_marks()[0]),
        (None, None)
    );
}

#[test]
fn token_reaches_no_other_site_and_no_file() {
    let fixture = Fixture::new(with_upload());
    fixture.grades(true, &[]).unwrap();
    for entry in walkdir::WalkDir::new(fixture.dir()).into_iter().flatten() {
        let text = std::fs::read_to_string(entry.path()).unwrap_or_default();
        assert!(!text.contains(TOKEN), "{}", entry.path().display());
    }

    let other = Fixture::new(with_upload());
    let url = other
        .moodle
        .address()
        .replace("mod/assign/view.php?id=42", "webservice/pluginfile.php/1");
    assert!(fixture.connect().unwrap().client.download(&url, 1).is_err());
    assert!(other.moodle.site().requests.is_empty());

    fixture
        .moodle
        .intercept(Some(Box::new(|_, _| Some(crate::testing::Fault::Redirect))));
    let error = fixture.connect().err().unwrap();
    assert!(
        error.to_string().contains("follows no redirection"),
        "{error}"
    );
}
