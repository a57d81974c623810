//! Cases that the model leaves out: changing rosters, conflicts, and damaged or edited files.

use std::collections::BTreeMap;
use std::fs;

use super::fixture::Fixture;
use super::model::{Command, Handed, Policy, Work};

/// These earn 100 and 40.
const GOOD: Work = Work { id: 1, passes: 15 };
const POOR: Work = Work { id: 2, passes: 3 };
const DUE: Policy = Policy {
    due: Some(1),
    ..Policy::COURSE
};

fn cohort(uploads: &[(&'static str, Work)], roster: &str) -> Command {
    Command {
        handed: uploads
            .iter()
            .map(|(owner, work)| Handed::Upload(owner, *work))
            .collect(),
        roster: (!roster.is_empty()).then(|| roster.to_owned()),
        policy: Some(DUE),
        ..Command::named("cohort")
    }
}

fn on_day(day: u32) -> String {
    format!("id,submitted_at\nada,2027-01-{day:02} 12:00")
}

impl Fixture {
    /// Returns the announcement.
    #[track_caller]
    pub(super) fn succeed(&self, command: &Command) -> String {
        let (result, announced) = self.run(command, &BTreeMap::new(), None);
        result.map(|()| announced).unwrap()
    }

    #[track_caller]
    fn fail(&self, command: &Command) -> String {
        let before = self.read("class/grades.csv");
        let error = self.run(command, &BTreeMap::new(), None).0.unwrap_err();
        assert_eq!(self.read("class/grades.csv"), before);
        error.to_string()
    }

    fn summary(&self) -> Vec<String> {
        let lines = self
            .columns(&["id", "mark", "attempt", "attention"])
            .into_iter();
        lines.map(|line| line.trim_end().to_owned()).collect()
    }
}

#[test]
fn a_newer_worksheet_does_not_make_a_stored_upload_late() {
    let worksheet = |day: &str| {
        format!(
            "Identifier,Full name,Status,Grade,Last modified (submission),Last modified (grade)\n\
             Participant 7,Ada Example,Submitted for grading,,\"{day} January 2027, 12:00 PM\",-"
        )
    };
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("7", GOOD)], &worksheet("Friday, 1")));
    assert_eq!(fixture.summary(), ["7 100.00 1"]);

    fixture.succeed(&cohort(&[("7", GOOD)], &worksheet("Sunday, 3")));
    assert_eq!(fixture.summary(), ["7  1 held unread late"]);
    assert!(fixture.read("class/index.html").contains("held (100.00)"));
}

#[test]
fn an_id_does_not_pass_to_another_person() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("1", GOOD)], "id,name\n1,Ada Example"));
    let roster = |text: &str, confirm| Command {
        confirm,
        ..cohort(&[], text)
    };
    for confirm in [false, true] {
        let error = fixture.fail(&roster("id,name\n1,Zoe Example\n2,Ada Example", confirm));
        assert!(error.contains("1: Ada Example -> Zoe Example"), "{error}");
    }
    assert!(
        fixture
            .fail(&roster("id,name\n1,Ada Renamed", false))
            .contains("It would give 1 work that was another student's")
    );

    fixture.succeed(&roster("id,name\n1,Ada Renamed", true));
}

#[test]
fn folders_that_differ_only_in_case_are_held() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", POOR)], ""));
    fixture.succeed(&cohort(&[("Ada", POOR)], ""));
    assert_eq!(
        fixture.summary(),
        ["Ada-2  1 held unmatched time", "ada  1 held unmatched time"]
    );
}

#[test]
fn earlier_work_counts_again_only_with_a_later_time() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(1)));
    fixture.succeed(&cohort(&[("ada", POOR)], &on_day(2)));
    for day in [1, 2] {
        fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(day)));
        assert_eq!(fixture.summary(), ["ada 36.00 2 attempts"]);
    }
    let announced = fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(3)));
    assert!(
        announced.contains("attempt 3 counts, days late 1 -> 0"),
        "{announced}"
    );

    fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(1)));
    assert_eq!(fixture.summary(), ["ada 100.00 3"]);
}

#[test]
fn a_roster_dates_only_the_uploads_that_it_describes() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(2)));
    fixture.succeed(&cohort(&[("bob", GOOD)], &(on_day(4) + "\nbob,2027-01-01")));
    assert_eq!(fixture.summary()[0], "ada  1 held unread");

    // An unchanged line says nothing, and a changed one corrects the time.
    fixture.succeed(&cohort(&[], &on_day(4)));
    assert_eq!(fixture.summary()[0], "ada  1 held unread");
    fixture.succeed(&cohort(&[], &on_day(4).replace(" 12:00", " 13:00")));
    assert_eq!(fixture.summary()[0], "ada 70.00 1");
    assert!(
        fixture
            .fail(&cohort(&[("ada", GOOD)], &on_day(2)))
            .contains("submitted_at of attempt 1")
    );

    // Without a new roster, a resubmission is at least as late as the attempt before it.
    fixture.succeed(&cohort(&[("ada", POOR)], ""));
    assert_eq!(fixture.summary()[0], "ada  2 held undated");
    assert!(fixture.read("class/index.html").contains("held (28.00)"));
}

#[test]
fn dropping_an_extension_needs_confirmation() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(
        &[("ada", GOOD)],
        "id,submitted_at,extension_days\nada,2027-01-03 12:00,2",
    ));
    let mut stale = cohort(&[("ada", GOOD)], &on_day(3));
    assert!(
        fixture
            .fail(&stale)
            .contains("roster: ada extension_days: 2 -> none")
    );

    stale.confirm = true;
    assert!(
        fixture
            .succeed(&stale)
            .contains("days late 0 -> 2, roster changed")
    );
}

#[test]
fn a_corrected_roster_matches_stored_uploads() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(
        &[("misc", GOOD), ("other", POOR)],
        "id,upload\nada,\nbbo,other",
    ));
    assert_eq!(fixture.grades(), ["ada ", "bbo 40.00", "misc 100.00"]);

    let announced = fixture.succeed(&cohort(&[], "id,upload\nada,misc\nbob,other"));
    assert_eq!(fixture.grades(), ["ada 100.00", "bob 40.00"]);
    assert!(
        announced.contains("no longer in the class under this ID"),
        "{announced}"
    );
    assert!(!fixture.path("class/reports/misc.html").exists());
}

#[test]
fn a_roster_that_takes_an_upload_away_needs_confirmation() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(
        &[("ada@example.org", GOOD)],
        "id,email\ns1,ada@example.org",
    ));
    let error = fixture.fail(&cohort(&[], "id\ns1"));
    assert!(
        error.contains("s1 loses the upload `ada@example.org`"),
        "{error}"
    );
}

#[test]
fn a_manual_mark_does_not_settle_a_conflict() {
    let fixture = Fixture::new();
    fixture.write(
        "class/adjustments.toml",
        "[[adjustment]]\nstudent = 'ada'\nmark = 55\nreason = 'Example'",
    );
    fixture.succeed(&cohort(
        &[("ada", GOOD), ("bob", POOR)],
        "id,team\nada,red\nbob,red",
    ));
    assert_eq!(fixture.grades(), ["ada ", "bob "]);
    assert_eq!(fixture.recorded(1), fixture.grades());
}

#[test]
fn a_team_with_unordered_uploads_has_no_mark_until_one_is_chosen() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(
        &[("ada", GOOD), ("bob", POOR)],
        "id,team\nada,red\nbob,red",
    ));
    assert_eq!(fixture.summary(), ["ada   conflict", "bob   conflict"]);

    fixture.write(
        "class/adjustments.toml",
        "[[choice]]\nteam = 'red'\nattempt = 1",
    );
    fixture.succeed(&Command::named("rescore"));
    assert_eq!(fixture.grades(), ["ada 100.00", "bob 100.00"]);
}

#[test]
fn an_upload_after_a_choice_holds_the_mark() {
    let fixture = Fixture::new();
    let choose = |number| format!("[[choice]]\nstudent = 'ada'\nattempt = {number}");
    fixture.succeed(&cohort(&[("ada", POOR)], &on_day(1)));
    fixture.write("class/adjustments.toml", &choose(1));
    fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(2)));
    assert_eq!(fixture.summary(), ["ada  1 held decision"]);

    fixture.write("class/adjustments.toml", &choose(2));
    fixture.succeed(&Command::named("rescore"));
    assert_eq!(fixture.summary(), ["ada 90.00 2"]);
}

#[test]
fn a_return_to_an_undated_upload_holds_the_mark() {
    let fixture = Fixture::new();
    for work in [GOOD, POOR, GOOD] {
        fixture.succeed(&cohort(&[("ada", work)], ""));
    }
    assert_eq!(fixture.grades(), ["ada "]);

    // A download without Ada's work settles nothing.
    fixture.succeed(&cohort(&[("bob", GOOD)], ""));
    assert_eq!(fixture.grades(), ["ada ", "bob 100.00"]);

    fixture.succeed(&cohort(&[("ada", POOR)], ""));
    assert_eq!(fixture.summary()[0], "ada 40.00 2 time");
}

#[test]
fn a_return_to_an_upload_of_another_name_leaves_its_first_time() {
    let fixture = Fixture::new();
    for (day, owner, work) in [(1, "ada", GOOD), (2, "bob", POOR), (3, "ada", GOOD)] {
        let roster = format!(
            "id,team,submitted_at\nada,red,2027-01-0{day} 12:00\nbob,red,2027-01-0{day} 12:00"
        );
        let mut command = cohort(&[(owner, work)], &roster);
        command.policy = Some(Policy { best: true, ..DUE });
        fixture.succeed(&command);
    }
    assert_eq!(fixture.grades(), ["ada 100.00", "bob 100.00"]);
}

#[test]
fn a_later_time_for_the_same_files_holds_the_best_attempt() {
    let best = |uploads: &[_], day| Command {
        policy: Some(Policy { best: true, ..DUE }),
        confirm: true,
        ..cohort(uploads, &on_day(day))
    };
    let held = "ada  1 held undated";
    for (day, expected) in [(1, "ada 100.00 1"), (2, "ada 90.00 1"), (3, held)] {
        let fixture = Fixture::new();
        fixture.succeed(&best(&[("ada", GOOD)], 1));
        fixture.succeed(&best(&[("ada", GOOD)], 3));
        assert_eq!(fixture.summary(), [held]);

        // A roster that repeats Ada's time may only correct another student's.
        fixture.succeed(&best(&[], day));
        assert_eq!(fixture.summary(), [expected]);
    }
}

#[test]
fn the_later_upload_of_a_team_counts_for_all_members() {
    let fixture = Fixture::new();
    let roster = "id,team,submitted_at\nada,red,2027-01-02 12:00\nbob,red,2027-01-01 12:00";
    fixture.succeed(&cohort(&[("ada", GOOD), ("bob", POOR)], roster));
    assert_eq!(
        fixture.summary(),
        ["ada 90.00 1 attempts", "bob 90.00 1 attempts"]
    );
}

#[test]
fn a_manual_mark_that_meets_a_newer_upload_holds_the_mark() {
    let fixture = Fixture::new();
    let manual = "[[adjustment]]\nstudent = 'ada'\nmark = 55\nreason = 'Example'\n";
    fixture.succeed(&cohort(&[("ada", POOR)], &on_day(1)));
    fixture.write("class/adjustments.toml", manual);
    fixture.succeed(&cohort(&[("ada", GOOD)], &on_day(2)));
    assert_eq!(fixture.summary(), ["ada  2 held decision"]);

    for (attempt, expected) in [(1, "ada  2 held decision"), (2, "ada 55.00 2")] {
        fixture.write(
            "class/adjustments.toml",
            &format!("{manual}attempt = {attempt}"),
        );
        fixture.succeed(&Command::named("rescore"));
        assert_eq!(fixture.summary(), [expected]);
    }
}

#[test]
fn edits_to_outputs_are_kept() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", POOR)], ""));
    let edited = ["grades.csv", "reports/ada.html", "reports/bob.html"];
    for file in edited {
        fixture.write(&format!("class/{file}"), "Mine");
    }
    fixture.succeed(&cohort(&[("bob", GOOD)], ""));
    assert_eq!(fixture.grades(), ["ada 40.00", "bob 100.00"]);
    assert_eq!(
        edited.map(|file| fixture.read(&format!("class/kept/1/{file}"))),
        ["Mine"; 3]
    );
}

#[test]
fn an_edited_record_is_refused_until_the_real_rubric_has_the_edit() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", POOR)], ""));
    let record = "class/applied-rubrics/ex.toml";
    let edited = fixture
        .read(record)
        .replace("= 40", "= 30")
        .replace("= 60", "= 70");
    fixture.write(record, &edited);

    let confirmed = Command {
        confirm: true,
        ..Command::named("rescore")
    };
    let restore = Command {
        restore: Some(1),
        ..Command::named("history")
    };
    for command in [cohort(&[("bob", GOOD)], ""), confirmed, restore] {
        assert!(fixture.fail(&command).contains("only a record"));
        assert_eq!(fixture.read(record), edited);
    }

    fixture.succeed(&Command {
        policy: Some(Policy { points: 30, ..DUE }),
        ..Command::named("rescore")
    });
    assert_eq!(fixture.grades(), ["ada 30.00"]);
    assert!(!fixture.path("class/kept").exists());
}

#[test]
fn a_lost_state_is_an_error_until_it_is_restored() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", GOOD)], ""));
    let state = fixture.read("class/class.json");
    for (text, message) in [
        (Some(String::new()), "is damaged"),
        (
            Some(state.replace("class/5", "class/6")),
            "cannot read (moulinette.class/6)",
        ),
        (None, "is missing"),
    ] {
        match text {
            Some(text) => fixture.write("class/class.json", &text),
            None => fs::remove_file(fixture.path("class/class.json")).unwrap(),
        }
        assert!(
            fixture
                .fail(&cohort(&[("bob", POOR)], ""))
                .contains(message)
        );
        fixture.succeed(&Command {
            restore: Some(1),
            ..Command::named("history")
        });
        fixture.succeed(&Command::named("rescore"));
        assert_eq!(fixture.grades(), ["ada 100.00"]);
    }
}

#[test]
fn a_provisional_mark_is_a_range_until_a_run_decides_it() {
    let fixture = Fixture::new();
    let open = Work {
        id: 3,
        passes: 0b1_0011,
    };
    fixture.succeed(&cohort(&[("ada", open)], &on_day(1)));
    let columns = ["mark", "mark_at_most", "passed", "attention"];
    assert_eq!(fixture.columns(&columns), ["40.00 100.00  provisional"]);

    let page = fixture.read("class/index.html");
    assert!(page.contains("40.00–100.00*") && page.contains("Undecided"));

    let (result, announced) = fixture.run(
        &Command::named("cohort"),
        &[(open.id, GOOD.passes)].into(),
        None,
    );
    assert!(
        result.is_ok() && announced.contains("now final"),
        "{announced}"
    );
    assert_eq!(fixture.columns(&columns), ["100.00  true "]);
}

#[test]
fn swapped_results_are_an_error() {
    let fixture = Fixture::new();
    fixture.succeed(&cohort(&[("ada", GOOD), ("bob", POOR)], ""));
    let files = fs::read_dir(fixture.path("class/results")).unwrap();
    let files = Vec::from_iter(files.map(|file| file.unwrap().path()));
    fs::copy(&files[0], &files[1]).unwrap();
    assert!(
        fixture
            .fail(&Command::named("rescore"))
            .contains("belongs to another upload")
    );
}
