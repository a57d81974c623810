//! Follows the printed advice for each answer to each kind of question, and checks the marks.

use super::decisions::{graded, line, without_ada, world};
use super::runs::{self, Directory, Run, SOLVED, STARTER};
use super::{Layout, World};

/// Returns the answers that the class prints for Ada, and the value of `--accept` in its command.
fn read_question(class: &Directory) -> (String, String) {
    let text = class.rescore(
        |_, _| (),
        |rows| {
            let answers = Vec::from_iter(rows[0].answers.values());
            assert_eq!(answers.len(), 1, "{:?}", rows[0].attention);
            answers[0].advice.text.clone()
        },
    );

    let dir = class.fixture.path("class").canonicalize().unwrap();
    let command = format!("`moulinette rescore {} --accept ", dir.display());
    let (_, rest) = text.split_once(&command).unwrap();
    let remarks = rest.split_once(" --apply`").unwrap().0.to_owned();
    (text, remarks)
}

/// Returns the table that `answer` tells the instructor to write, which is empty if it names none.
fn write_table(answer: &str) -> String {
    let quoted = answer.split('`').skip(1).step_by(2);
    let lines = quoted.filter(|it| !it.starts_with("moulinette "));
    let lines = lines.map(|it| {
        if it == "reason" {
            "reason = 'Example'"
        } else {
            it
        }
    });
    Vec::from_iter(lines).join("\n")
}

/// Gives each answer whose mark is known to the question about Ada in a class that `make` returns.
/// The printed marks must be `expected`, and must be the marks that Ada then gets.
pub fn check_answers(make: impl Fn() -> Directory, kind: &str, expected: &[&str]) {
    let (text, remarks) = read_question(&make());
    assert_eq!(remarks, format!("{kind}:ada"));

    let answers = Vec::from_iter(text.strip_prefix("the mark is ").unwrap().split("; "));
    let marks = Vec::from_iter(answers.iter().map(|it| it.split(' ').next().unwrap()));
    assert_eq!(marks, expected, "{text}");

    for (answer, mark) in answers
        .iter()
        .zip(marks)
        .filter(|(_, mark)| *mark != "unknown")
    {
        let class = make();
        assert_eq!(class.column("status")["ada"], "held");
        let others = class.fixture.grades()[1..].to_vec();

        let table = write_table(answer);
        if !table.is_empty() {
            class.fixture.write("class/adjustments.toml", &table);
        }
        class.accept(&remarks);
        assert_eq!(
            class.column("mark")["ada"],
            format!("{mark}.00"),
            "{answer}"
        );
        assert_eq!(class.fixture.grades()[1..], others);
    }
}

/// Returns `run` with a download that was made at noon on this `day` of January.
fn on_day(run: Run, day: u32) -> Run {
    let made_at = format!("2024-01-{day}T11:00:00Z").parse().ok();
    Run { made_at, ..run }
}

fn with_time(mut run: Run, time: &str) -> Run {
    let time = format!("101,{time}");
    run.roster = run
        .roster
        .map(|it| it.replace("101,2024-01-13 12:00", &time));
    run
}

/// Returns a class in which Ada has half of the points on time, and its world.
fn half_solved() -> (Directory, World) {
    let mut world = world();
    world.works[0].files = [SOLVED, STARTER];
    (graded(&world.run(0)), world)
}

#[test]
fn work_without_a_time_is_a_question_if_it_was_first_seen_late() {
    let run = |day| on_day(with_time(world().run(0), ""), day);
    check_answers(|| graded(&run(16)), "undated", &["100", "80"]);

    let mut seen_on_time = graded(&run(14));
    seen_on_time.cohort(&run(20)).unwrap();
    assert_eq!(line(&seen_on_time, "ada"), "graded,100.00,time");
}

#[test]
fn a_day_without_an_hour_has_the_marks_of_its_start_and_its_end() {
    let run = with_time(world().run(0), "2024-01-14");
    check_answers(|| graded(&run), "undated", &["90", "100"]);
}

#[test]
fn a_second_time_for_the_same_files_is_a_question_if_it_costs_points() {
    let make = |time| {
        let mut class = graded(&world().run(0));
        class.cohort(&with_time(world().run(0), time)).unwrap();
        class
    };
    check_answers(|| make("2024-01-16 12:00"), "undated", &["100", "80"]);
    assert_eq!(line(&make("2024-01-14 12:00"), "ada"), "graded,100.00,");
}

#[test]
fn a_time_without_files_has_an_unknown_mark_unless_the_work_is_perfect() {
    let make = |(mut class, world): (Directory, World), time| {
        class.cohort(&with_time(world.run(1), time)).unwrap();
        class
    };
    check_answers(
        || make(half_solved(), "2024-01-16 12:00"),
        "unread",
        &["50", "40", "unknown"],
    );

    let perfect = (graded(&world().run(0)), world());
    assert_eq!(
        line(&make(perfect, "2024-01-14 12:00"), "ada"),
        "graded,100.00,"
    );
}

#[test]
fn a_resubmission_with_the_old_time_may_be_a_repair() {
    let make = || {
        let (mut class, _) = half_solved();
        class.cohort(&on_day(world().run(0), 16)).unwrap();
        class
    };
    check_answers(make, "undated", &["100", "80"]);
}

#[test]
fn a_time_before_the_release_may_be_any_time() {
    let run = on_day(with_time(world().run(0), "2024-01-05 12:00"), 15);
    check_answers(|| graded(&run), "early", &["100", "90"]);
}

#[test]
fn an_old_download_without_times_asks_which_attempt_counts() {
    let make = || {
        let (_, half) = half_solved();
        let [old, new] = [half, world()].map(|world| Run {
            roster: None,
            ..world.run(0)
        });
        let mut class = graded(&old);
        class.cohort(&new).unwrap();
        class.cohort(&old).unwrap();
        class
    };
    check_answers(make, "conflict", &["100", "50"]);
}

#[test]
fn an_upload_after_a_choice_asks_which_attempt_counts() {
    let make = || {
        let (mut class, mut world) = half_solved();
        let choice = "[[choice]]\nstudent = 'ada'\nattempt = 1\n";
        class.fixture.write("class/adjustments.toml", choice);
        class.cohort(&world.run(0)).unwrap();
        class.cohort(&world.add_upload([SOLVED; 2], 14)).unwrap();
        class
    };
    check_answers(make, "decision", &["50", "100"]);
}

#[test]
fn an_unread_archive_and_a_dropped_exercise_have_unknown_marks() {
    let archive = || graded(&world().run_with(&[("work.7z", "Example")]));
    check_answers(archive, "unread", &["0", "unknown"]);

    let dropped = || {
        let (mut class, mut world) = half_solved();
        world.works[0].day = 14;
        class
            .cohort(&world.run_with(&[("notes.md", "Example")]))
            .unwrap();
        class
    };
    check_answers(dropped, "unread", &["0", "50", "unknown"]);
}

/// Returns a run of a class in Moodle, whose worksheet shows Ada with this `status` and `time`.
fn from_moodle(status: &str, time: &str) -> Run {
    let mut world = world();
    world.layout = Layout::Moodle;
    let worksheet = format!(
        "Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission)\n\
         Participant 101,ada Example,{status},,20,\"{time}\"\n"
    );
    Run {
        download: world.upload(0),
        roster: Some("id,name\nada,ada Example\n".to_owned()),
        worksheet: Some(worksheet),
        ..world.run(0)
    }
}

#[test]
fn a_draft_counts_or_earns_nothing() {
    let run = from_moodle(
        "Draft (not submitted)",
        "Saturday, 13 January 2024, 12:00 PM",
    );
    check_answers(|| graded(&run), "unsubmitted", &["100", "0"]);
}

#[test]
fn work_that_only_the_course_calls_late_may_be_on_time() {
    let run = from_moodle("Submitted for grading", "Monday, 15 January 2024, 11:00 AM");
    check_answers(|| graded(&on_day(run.clone(), 15)), "late", &["90", "100"]);
}

#[test]
fn an_absentee_gets_0_only_from_a_download_after_the_late_period() {
    let counts_as_zero =
        |class: &Directory| class.rescore(|_, _| (), |rows| rows[0].zero_after.is_some());
    let early = on_day(without_ada(&world()), 15);

    let mut class = graded(&early);
    class.cohort(&early).unwrap();
    assert!(!counts_as_zero(&class));
    class.cohort(&on_day(early.clone(), 20)).unwrap();
    assert!(counts_as_zero(&class));

    let class = graded(&early);
    class.accept(&read_question(&class).1);
    assert!(counts_as_zero(&class));
}

#[test]
fn a_section_without_any_work_gets_no_0() {
    let counts_as_zero = |section_of_bob: &str| {
        let roster = format!(
            "Student,ID,SIS Login ID,Section\nPoints Possible,,,\n\
             \"Example, Ada\",101,ada,A\n\"Example, Bob\",102,bob,{section_of_bob}\n\
             \"Example, Zoe\",199,zoe,A\n"
        );
        let mut run = on_day(without_ada(&world()), 20);
        run.download.retain(|path, _| path.contains("bob"));
        run.roster = Some(roster);
        graded(&run).rescore(|_, _| (), |rows| rows[0].zero_after.is_some())
    };
    assert!(counts_as_zero("A"));
    assert!(!counts_as_zero("B"));
}

#[test]
fn a_shared_cause_is_one_question_with_a_line_for_each_student() {
    let mut run = on_day(with_time(world().run(0), ""), 16);
    run.roster = run
        .roster
        .map(|it| it.replace("102,2024-01-13 12:00", "102,"));
    let class = graded(&run);

    let page = class.fixture.read("class/index.html");
    let (_, list) = page.split_once("id=\"attention-list\"").unwrap();
    let (list, _) = list.split_once("</table>").unwrap();
    assert_eq!(list.matches("first seen after the due date").count(), 1);
    assert_eq!(list.matches("<li>").count(), 2);
    assert!(list.contains("--accept undated:ada,bob --apply"), "{list}");

    class.accept("undated:ada,bob");
    assert!(class.column("mark").values().all(|mark| mark == "100.00"));
}

#[test]
fn a_late_readme_leaves_the_time_of_the_code() {
    for rule in ["", "attempts = 'best'"] {
        let mut world = world();
        let mut class = Directory::new();
        class.course = runs::course(rule);
        class.cohort(&world.run(0)).unwrap();

        let mut run = world.add_upload([SOLVED; 2], 16);
        run.download
            .insert("ada/README.md".to_owned(), "Example".to_owned());
        class.cohort(&run).unwrap();
        assert_eq!(line(&class, "ada"), "graded,100.00,");
        assert!(
            class
                .fixture
                .read("class/reports/ada.html")
                .contains("is unchanged")
        );
    }
}
