//! Accepting remarks, confirming a run, and the 0 of an absentee.

use super::runs::{self, Directory, Run, SOLVED, STARTER};
use super::{Dice, Layout, World};
use crate::export::tests::column;
use crate::export::{Gradebook, Worksheet};

/// Returns a class in folders, in which everybody has perfect work on time.
pub(super) fn world() -> World {
    let mut world = World::draw(&mut Dice::new(0));
    world.layout = Layout::Folders;
    for work in &mut world.works {
        work.files = [SOLVED; 2];
        work.day = 13;
        work.extension = 0;
    }
    world
}

/// Returns a run of `world` in which Ada has no upload and no time.
pub(super) fn without_ada(world: &World) -> Run {
    let mut run = world.run(1);
    run.roster = run
        .roster
        .map(|it| it.replace("101,2024-01-13 12:00", "101,"));
    run
}

pub(super) fn graded(run: &Run) -> Directory {
    let mut class = Directory::new();
    class.cohort(run).unwrap();
    class
}

/// Returns the status, the mark and the kinds of remarks of the student `id`.
pub(super) fn line(class: &Directory, id: &str) -> String {
    let cells = ["status", "mark", "attention"].map(|it| class.column(it)[id].clone());
    cells.join(",")
}

#[test]
fn an_acceptance_is_remembered_can_be_undone_and_lapses_with_new_work() {
    let mut world = world();
    let mut run = world.run_with(&[("work.7z", "Example")]);
    run.download.retain(|path, _| !path.starts_with("bob"));
    run.download
        .insert("bob/work.rar".to_owned(), "Example".to_owned());
    let mut class = graded(&run);
    assert_eq!(line(&class, "ada"), "held,,held unread");
    assert!(
        class
            .fixture
            .read("class/index.html")
            .contains("held (0.00)")
    );
    assert!(!class.fixture.path("class/scorecards/ada.json").exists());

    class.accept("unread:ada");
    class.cohort(&run).unwrap();
    assert_eq!(line(&class, "ada"), "empty,0.00,empty");
    assert_eq!(line(&class, "bob"), "held,,held unread");

    class.accept("unread");
    class.unaccept("unread:ada");
    assert_eq!(line(&class, "ada"), "held,,held unread");
    assert_eq!(line(&class, "bob"), "empty,0.00,empty");

    class.accept("unread");
    world.works[0].day = 14;
    let mut again = world.run_with(&[("work.7z", "Example"), ("README.md", "Example")]);
    again.download.retain(|path, _| path.starts_with("ada"));
    class.cohort(&again).unwrap();
    assert_eq!(line(&class, "ada"), "held,,held unread");
    assert_eq!(line(&class, "bob"), "empty,0.00,empty");
}

#[test]
fn a_starter_is_listed_and_keeps_its_mark_until_the_remark_is_dismissed() {
    let mut world = world();
    world.works[0].files = [STARTER; 2];
    let mut run = world.run(0);
    run.download
        .insert("notes.txt".to_owned(), "Example".to_owned());
    let class = graded(&run);
    assert_eq!(line(&class, "ada"), "graded,0.00,starter");
    assert!(class.fixture.read("class/index.html").contains("notes.txt"));

    class.accept("starter");
    class.accept("ignored");
    assert_eq!(line(&class, "ada"), "graded,0.00,");
    assert!(!class.fixture.read("class/index.html").contains("notes.txt"));
}

#[test]
fn an_attachment_beside_all_exercises_holds_nobody() {
    let mut world = world();
    world.works[0].files = [SOLVED, STARTER];
    let mut run = world.run(0);
    run.download
        .insert("ada/pictures.rar".to_owned(), "Example".to_owned());

    assert_eq!(line(&graded(&run), "ada"), "graded,50.00,ignored");
}

#[test]
fn a_mark_that_the_instructor_sets_settles_a_doubt() {
    let mut run = world().run_with(&[("work.7z", "Example")]);
    let text = "[[adjustment]]\nstudent = 'ada'\nmark = 70\nreason = 'Read by hand'\n";
    run.file = Some(("adjustments.toml", text.to_owned()));

    assert_eq!(graded(&run).column("mark")["ada"], "70.00");
}

#[test]
fn an_unread_attempt_holds_the_best_attempt_but_an_empty_one_does_not() {
    for (file, expected) in [
        ("work.7z", "held,,held unread"),
        ("notes.md", "graded,50.00,"),
    ] {
        let mut world = world();
        world.works[0].files = [SOLVED, STARTER];
        let mut class = Directory::new();
        class.course = runs::course("attempts = 'best'");
        class.cohort(&world.run(0)).unwrap();

        world.works[0].day = 14;
        class.cohort(&world.run_with(&[(file, "Example")])).unwrap();
        assert_eq!(line(&class, "ada"), expected);
    }
}

#[test]
fn a_day_without_an_hour_holds_only_if_the_hour_matters() {
    let world = world();
    for (day, expected) in [("13", "100.00"), ("14", ""), ("16", ""), ("25", "0.00")] {
        let mut run = world.run(0);
        let roster = world
            .roster(0)
            .replace("101,2024-01-13 12:00", &format!("101,2024-01-{day}"));
        run.roster = Some(roster);

        assert_eq!(graded(&run).column("mark")["ada"], expected, "{day}");
    }
}

#[test]
fn confirming_gives_the_marks_of_a_class_that_was_stopped() {
    let world = world();
    for (shift, reason, mark) in [
        (-8, "earlier than the release", "100.00"),
        (2, "everybody is late", "90.00"),
    ] {
        let mut run = world.run(0);
        run.roster = Some(world.roster(shift));
        let mut class = Directory::new();
        let error = class.cohort(&run).unwrap_err();
        assert!(error.contains(reason), "{error}");
        assert!(!class.fixture.path("class/class.json").exists());

        run.confirms = true;
        class.cohort(&run).unwrap();
        assert!(class.column("mark").values().all(|it| it == mark));
    }
}

#[test]
fn a_few_late_students_stop_no_run() {
    let mut world = world();
    world.works.iter_mut().for_each(|work| work.day = 15);
    assert_eq!(graded(&world.run(2)).column("mark")["cy"], "90.00");
}

/// Returns Ada's grade in Moodle's worksheet, which shows her submission with this `status`.
fn export_to_moodle(class: &Directory, status: &str) -> String {
    let text = format!(
        "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade)\n\
         Participant 101,ada Example,{status},,20,-\n"
    );
    let worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    let filled = class.rescore(|_, _| (), |rows| worksheet.fill(rows, &[]).unwrap());
    column(&filled, "Grade").remove(0)
}

#[test]
fn an_absentee_goes_to_the_lms_as_zero_after_the_late_period() {
    let class = graded(&without_ada(&world()));
    assert_eq!(line(&class, "ada"), "absent,,absent");
    assert_eq!(export_to_moodle(&class, "No submission"), "0.000001");
    assert_eq!(export_to_moodle(&class, "Submitted for grading"), "");

    let text = "Student,ID,Section,Lab (5)\nPoints Possible,,,20\n\"Example, ada\",101,A,\n";
    let gradebook = Gradebook::parse(text.as_bytes(), None).unwrap();
    let filled = class.rescore(|_, _| (), |rows| gradebook.fill(rows, &[]).unwrap());
    assert_eq!(column(&filled, "Lab (5)")[1], "0.00");

    let excuse = "[[excuse]]\nstudent = 'ada'\nreason = 'Ill'\n";
    class.fixture.write("class/adjustments.toml", excuse);
    class.accept("absent");
    assert_eq!(export_to_moodle(&class, "No submission"), "");
}

#[test]
fn an_extension_or_an_unmatched_upload_delays_the_zero_until_it_is_accepted() {
    let mut extended = world();
    extended.works[0].extension = 9999;
    let mut unmatched = without_ada(&world());
    unmatched
        .download
        .insert("homework/beta/src/lib.rs".to_owned(), SOLVED.to_owned());

    for (run, remarks) in [
        (without_ada(&extended), "absent:ada"),
        (unmatched.clone(), "absent"),
        (unmatched, "unmatched"),
    ] {
        let class = graded(&run);
        assert_eq!(export_to_moodle(&class, "No submission"), "");

        class.accept(remarks);
        assert_eq!(export_to_moodle(&class, "No submission"), "0.000001");
    }
}

#[test]
fn an_absentee_gets_no_zero_while_something_suggests_an_upload() {
    let with_time = graded(&world().run(1));
    assert_eq!(line(&with_time, "ada"), "absent,,conflict absent");
    assert_eq!(export_to_moodle(&with_time, "No submission"), "");

    let mut run = without_ada(&world());
    let path = "lab-ada/beta/src/lib.rs".to_owned();
    run.download.insert(path, SOLVED.to_owned());
    let with_guess = graded(&run);
    with_guess.accept("unmatched");
    assert_eq!(export_to_moodle(&with_guess, "No submission"), "");
}

#[test]
fn an_extension_takes_back_the_acceptance_of_an_absence() {
    let mut world = world();
    let mut class = graded(&without_ada(&world));
    class.accept("absent");

    world.works[0].extension = 9999;
    let mut run = without_ada(&world);
    assert!(
        class
            .cohort(&run)
            .unwrap_err()
            .contains("final marks of ada")
    );
    run.confirms = true;
    class.cohort(&run).unwrap();
    assert_eq!(export_to_moodle(&class, "No submission"), "");
}

#[test]
fn a_class_stops_although_one_student_works_ahead() {
    let mut run = world().run(0);
    run.assignment = None;
    let path = "ada/alpha/src/lib.rs".to_owned();
    run.download.insert(path, SOLVED.to_owned());

    let error = Directory::new().cohort(&run).unwrap_err();
    assert!(error.contains("no work on alpha"), "{error}");
}

#[test]
fn an_adjustment_that_is_repeated_or_is_for_another_assignment_holds() {
    let adjust =
        |reason| format!("[[adjustment]]\nstudent = 'ada'\npoints = -5\nreason = '{reason}'\n");
    let extend =
        |reason| format!("[[extension]]\nstudent = 'ada'\ndays = 2\nreason = '{reason}'\n");
    for (text, expected) in [
        (adjust("Oral").repeat(2), "held,,held decision"),
        (adjust("Week 1: no oral"), "held,,held decision"),
        (adjust("Oral") + &adjust("Style"), "graded,90.00,"),
        (adjust("week-2 repeats week-1"), "graded,95.00,"),
        (adjust("See week-12"), "graded,95.00,"),
        (extend("Ill in week 1"), "held,,held decision"),
        (extend("Ill in week 2"), "graded,100.00,"),
    ] {
        let mut run = world().run(0);
        run.file = Some(("adjustments.toml", text.clone()));
        assert_eq!(line(&graded(&run), "ada"), expected, "{text}");
    }
}

#[test]
fn a_roster_with_one_sorted_column_holds_the_students_who_were_mixed_up() {
    let mut run = world().run(0);
    run.roster =
        Some("id,email\nada,bob@example.org\nbob,ada@example.org\ncy,cy@example.org\n".to_owned());
    let statuses = graded(&run).column("status");

    let shown = ["ada", "bob", "cy"].map(|id| statuses[id].as_str());
    assert_eq!(shown, ["held", "held", "graded"]);
}

#[test]
fn a_due_date_in_the_next_year_stops_the_run() {
    let mut world = world();
    world.works[0].day = 16;
    let mut run = world.run(0);
    run.roster = run.roster.map(|it| it.replace("2024-", "2023-"));

    let error = Directory::new().cohort(&run).unwrap_err();
    assert!(error.contains("the year of its dates"), "{error}");
}
