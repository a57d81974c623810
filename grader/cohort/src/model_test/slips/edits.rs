//! Edits that wait, and the stops of a whole class.

use super::decisions::{graded, world};
use super::runs::{self, Directory, Run, SOLVED, STARTER};

fn adjust(student: &str, change: &str) -> String {
    format!("[[adjustment]]\nstudent = '{student}'\n{change}\nreason = 'Example'\n")
}

#[test]
fn a_new_late_policy_waits_while_new_work_is_graded_without_it() {
    let mut world = world();
    world.works[1].day = 16;
    let mut class = graded(&world.run(0));

    class.course = runs::edited_course("percent_per_day = 10", "percent_per_day = 20");
    let mut run = world.add_upload([SOLVED, STARTER], 15);
    let text = class.cohort(&run).unwrap_err();
    assert!(text.contains("final marks of bob."), "{text}");
    assert_eq!(class.fixture.grades()[..2], ["ada 45.00", "bob 80.00"]);

    run.confirms = true;
    class.cohort(&run).unwrap();
    assert_eq!(class.fixture.grades()[..2], ["ada 40.00", "bob 60.00"]);
}

#[test]
fn an_edit_that_moves_no_mark_stops_nothing_even_if_it_is_undone() {
    let run = world().run(0);
    let mut class = graded(&run);
    for percent in ["20", "10"] {
        class.course = runs::edited_course("per_day = 10", &format!("per_day = {percent}"));
        class.cohort(&run).unwrap();

        let applied = class.fixture.read("class/applied-rubrics/course.toml");
        assert!(applied.contains(&format!("per_day = {percent}")));
    }
}

#[test]
fn an_adjustment_waits_for_its_student_alone() {
    let run = world().run_with(&[("work.7z", "Example")]);
    let mut class = graded(&run);

    let text = adjust("ada", "mark = 70") + &adjust("bob", "mark = 1");
    class.fixture.write("class/adjustments.toml", &text);
    for _ in 0..2 {
        assert!(
            class
                .cohort(&run)
                .unwrap_err()
                .contains("final marks of bob.")
        );
        assert_eq!(class.fixture.grades()[..2], ["ada 70.00", "bob 100.00"]);
    }

    class.rescore(|_, _| (), |_| ());
    assert_eq!(class.fixture.grades()[..2], ["ada 70.00", "bob 1.00"]);
}

#[test]
fn a_roster_that_gives_somebody_anothers_work_waits_although_no_mark_moves() {
    let mut run = world().run(0);
    let mut class = graded(&run);

    run.download.clear();
    run.roster = Some("id,team\nada,red\nbob,red\n".to_owned());
    let text = class.cohort(&run).unwrap_err();
    assert!(
        text.contains("give ada, bob work that was another"),
        "{text}"
    );
    assert!(!text.contains("final marks"), "{text}");
}

#[test]
fn a_typed_mark_waits_with_the_adjustment_that_keeps_it() {
    let run = world().run(0);
    let mut class = graded(&run);
    let grades = class.fixture.read("class/grades.csv");
    let typed = grades.replacen("graded,100.00", "graded,75", 1);
    class.fixture.write("class/grades.csv", &typed);

    let text = class.cohort(&run).unwrap_err();
    let table = &text[text.find("[[adjustment]]").unwrap()..];
    class.fixture.write("class/adjustments.toml", table);
    class.rescore(|_, _| (), |_| ());
    assert_eq!(class.column("mark")["ada"], "75.00");
}

#[test]
fn a_late_class_stops_in_any_order_of_arrival_and_only_once_for_one_cause() {
    let mut world = world();
    world.works[..5].iter_mut().for_each(|work| work.day = 15);
    let from = |first| Run {
        roster: Some(world.roster(0)),
        ..world.run(first)
    };

    let mut class = graded(&from(2));
    assert!(
        class
            .cohort(&from(1))
            .unwrap_err()
            .contains("after the due date")
    );
    let confirmed = Run {
        confirms: true,
        ..from(1)
    };
    class.cohort(&confirmed).unwrap();
    class.cohort(&from(0)).unwrap();

    class.course = runs::edited_course("2024-01-14T18", "2024-01-14T17");
    assert!(
        class
            .cohort(&from(0))
            .unwrap_err()
            .contains("after the due date")
    );
}

#[test]
fn a_run_lists_all_its_stops_although_one_student_works_ahead() {
    let mut world = world();
    for work in &mut world.works[1..] {
        work.files = [STARTER; 2];
        work.day = 5;
    }
    let mut run = world.run(0);
    for (path, text) in &mut run.download {
        if !path.starts_with("ada") {
            STARTER.clone_into(text);
        }
    }

    let text = Directory::new().cohort(&run).unwrap_err();
    assert!(text.contains("earlier than the release"), "{text}");
    assert!(text.contains("no work on most of beta"), "{text}");
}
