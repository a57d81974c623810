//! A handout holds the assignments that it was given, and says so when it lacks an exercise.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::support::{Outcome, cache, copy, finish, reachable, run};

/// Runs the program of the handout `home/handout`.
fn study(home: &Path, handout: &str, arguments: &str) -> Outcome {
    let mut command = Command::new(home.join(handout).join("bin/moulinette"));
    command.args(arguments.split(' ')).current_dir(home);
    command.env("MOULINETTE_CACHE", cache()).env_remove("RUSTC");
    finish(command)
}

#[test]
fn a_later_handout_grades_earlier_work_or_says_that_it_cannot() {
    fs::create_dir_all(reachable()).unwrap();
    let home = tempfile::tempdir_in(reachable()).unwrap();
    let home = home.path();
    super::set_mode(home, 0o755);
    run(home, "new course course --exercise first").expect(0);
    for id in ["second", "third"] {
        run(home, &format!("new exercise {id} --course course")).expect(0);
    }
    let rules = home.join("course/rubrics/course.toml");
    let mut text = fs::read_to_string(&rules).unwrap();
    for (week, id) in [(1, "first"), (2, "second"), (3, "third")] {
        text += &format!("[[assignment]]\nname = 'week{week}'\nexercises = ['{id}']\n");
        copy(
            &home.join("course/reference").join(id),
            &home.join("work").join(id),
        );
    }
    fs::write(rules, text).unwrap();

    let both = "handout both --course course --assignment week1 --assignment week2";
    run(home, &format!("{both} --gradescope")).expect(2);
    let written = run(home, both).expect(0).stdout;
    assert!(
        written.contains("the handout of first, second to"),
        "{written}"
    );
    for week in ["week1", "week2"] {
        let card = study(
            home,
            "both",
            &format!("grade work --assignment {week} --format json"),
        );
        let card = card.expect(0).json();
        assert_eq!(card["mark"], 100.0);
        // This course has no hidden checks.
        let notes = card["notes"].to_string();
        assert!(
            notes.contains("advisory") && !notes.contains("hidden") && !notes.contains("lacks"),
            "{notes}"
        );
    }
    let notes = study(home, "both", "grade work --format json")
        .expect(0)
        .json()["notes"]
        .to_string();
    assert!(notes.contains("this handout lacks third"), "{notes}");

    run(home, "--assignment week2 handout later --course course").expect(0);
    for arguments in [
        "grade work/first",
        "watch work/first",
        "grade work --assignment week1",
    ] {
        let message = study(home, "later", arguments).expect(2).stderr;
        assert!(
            message.contains("this handout lacks first")
                && !message.contains("no exercise was found"),
            "{message}"
        );
    }
}
