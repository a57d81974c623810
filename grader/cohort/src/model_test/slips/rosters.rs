//! A roster changes only what it says.

use super::Layout;
use super::decisions::{graded, line, without_ada, world};
use super::runs::Run;

fn only_roster(text: &str) -> Run {
    Run {
        roster: Some(text.to_owned()),
        assignment: Some("week-2"),
        ..Run::default()
    }
}

#[test]
fn a_roster_of_one_student_leaves_the_others_and_the_other_cells() {
    let mut world = world();
    world.works[1].extension = 1;
    let mut class = graded(&without_ada(&world));
    let columns = ["id", "name", "status", "mark", "attention"];
    let before = class.fixture.columns(&columns);

    let run = only_roster("id,submitted_at\nbob,2024-01-15 12:00\n");
    class.cohort(&run).unwrap();
    assert_eq!(class.fixture.columns(&columns), before);
    assert!(class.rescore(|_, _| (), |rows| rows[0].zero_after.is_some()));
}

#[test]
fn a_first_roster_can_name_a_student_by_the_id_that_the_class_shows() {
    for layout in [Layout::Folders, Layout::Moodle, Layout::Canvas] {
        let mut world = world();
        world.layout = layout;
        let mut class = graded(&Run {
            roster: None,
            ..world.run(0)
        });
        let mut marks = class.column("mark");
        let id = marks.keys().next().unwrap().clone();

        let run = Run {
            confirms: true,
            ..only_roster(&format!("id,submitted_at\n{id},2024-01-16 12:00\n"))
        };
        class.cohort(&run).unwrap();
        for other in marks.keys().filter(|other| **other != id) {
            class.accept(&format!("undated:{other}"));
        }

        marks.insert(id, "80.00".to_owned());
        assert_eq!(class.column("mark"), marks, "{layout:?}");
    }
}

#[test]
fn an_added_student_leaves_the_hold_of_another() {
    let mut world = world();
    let mut class = graded(&world.run(0));
    world.works[0].day = 16;
    class.cohort(&world.run(1)).unwrap();

    let roster = world.roster(0) + "gus,gus Example,107,,0\n";
    class.cohort(&only_roster(&roster)).unwrap();
    assert_eq!(line(&class, "ada"), "held,,held unread");
}

#[test]
fn a_partner_who_did_not_upload_is_no_doubt() {
    let mut world = world();
    world.layout = Layout::Moodle;
    let worksheet = "Identifier,Full name,Status,Grade,Maximum grade,Last modified (submission)\n\
        Participant 101,ada Example,Submitted for grading,,20,\"Saturday, 13 January 2024, 1:00 PM\"\n\
        Participant 102,bob Example,No submission,,20,-\n";
    let class = graded(&Run {
        download: world.upload(0),
        worksheet: Some(worksheet.to_owned()),
        ..only_roster("id,name,team\nada,ada Example,red\nbob,bob Example,red\n")
    });
    assert_eq!(line(&class, "bob"), "graded,100.00,");
}
