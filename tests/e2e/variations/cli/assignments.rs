//! Assignments, gates, late days and extensions, through the command line.

use std::fs;
use std::path::Path;

use serde_json::json;

use super::small_course;
use crate::support::{Sample, command, copy, finish, grade, moulinette, scratch};

fn edit(path: &Path, from: &str, to: &str) {
    let text = fs::read_to_string(path).expect("the file exists");
    assert!(text.contains(from), "{from}");
    fs::write(path, text.replacen(from, to, 1)).expect("the file is writable");
}

fn arg(path: &Path) -> &str {
    path.to_str().expect("a UTF-8 path")
}

#[test]
fn assignments_decide_which_exercises_count_and_when_they_are_due() {
    let work = scratch();
    let rubrics = scratch();
    copy(
        &Sample::named("ex00", "perfect").directory(),
        &work.path().join("ex00"),
    );
    // The built-in assignments list ex02 too, but have no dates.
    let built_in = fs::read_to_string(crate::support::rubric_path("course.toml")).unwrap();
    let course = built_in
        + "\n[[assignment]]\nname = 'one'\nexercises = ['ex00', 'ex01']\ndue = 2026-10-24T23:59:00\n"
        + "[[assignment]]\nname = 'two'\nexercises = ['ex02']\nrelease = 2026-11-01\n";
    fs::write(rubrics.path().join("course.toml"), course).unwrap();
    let run = |options: &str| {
        let mut command = command();
        command.args(["grade", arg(work.path()), "--rubrics", arg(rubrics.path())]);
        command.args(["-f", "json", "--submitted-at", "2026-10-25T22:30:00Z"]);
        command
            .env("TZ", "Asia/Tokyo")
            .args(options.split_whitespace());
        finish(command)
    };
    let card = run("--assignment one --fail-under 45").expect(0).json();
    assert_eq!(
        (&card["assignment"], &card["mark"]),
        (&json!("one"), &json!(45.0))
    );
    let released = run("").expect(0).stdout;
    // JUnit reports need the IDs of their checks, which take half of this.
    assert!(
        released.len() < 200_000,
        "missing exercises take little space"
    );
    let released: serde_json::Value = serde_json::from_str(&released).unwrap();
    let exercises = released["exercises"].as_array().unwrap();
    assert!(exercises.iter().all(|exercise| exercise["id"] != "ex02"));
    assert_eq!(
        (&exercises[2]["id"], &exercises[2]["checks"]),
        (&json!("ex03"), &json!([]))
    );
    run("--assignment three").expect(2);
    run("--assignment one -e ex02").expect(2);
}

#[test]
fn extensions_count_only_if_they_are_switched_on() {
    let course = small_course("ex26");
    for is_on in [false, true] {
        if is_on {
            let settings = course.path().join("rubrics/course.toml");
            edit(&settings, "# extensions =", "extensions =");
        }

        let card = grade(&Sample::named("ex26", "from-the-text"), "")
            .option("--course", course.path())
            .card();
        assert_eq!(card.to_string().contains("not_compiled"), is_on);
        assert_eq!(card["exercises"][0].get("cap"), None);

        let work = scratch();
        moulinette(["init", arg(work.path()), "--course", arg(course.path())]).expect(0);
        let read = |name| fs::read_to_string(work.path().join(name)).unwrap();
        assert_eq!(read("ex26/STATEMENT.md").contains("*(extension)*"), is_on);
        let tests = read("ex26/tests/spec.rs");
        assert_eq!(tests.contains("#[cfg(false)]"), !is_on);
    }
}
