//! The help text and basic behaviour of each command.

use std::fs;

use super::snapshot;
use crate::schema;
use crate::support::{
    Sample, command, exercises_below, finish, grade, moulinette, names, repository, scratch,
};

#[test]
fn every_command_explains_itself() {
    let commands: &[&[&str]] = &[
        &[],
        &["grade"],
        &["explain"],
        &["report"],
        &["verify"],
        &["list"],
        &["show"],
        &["init"],
        &["kit"],
        &["kit", "build"],
        &["kit", "prune"],
        &["handout"],
        &["sample"],
        &["schema"],
        &["doctor"],
    ];
    for command in commands {
        let outcome = moulinette(command.iter().copied().chain(["--help"])).expect(0);
        snapshot(
            &format!(
                "help-{}",
                if command.is_empty() {
                    "all".to_owned()
                } else {
                    command.join("-")
                }
            ),
            &outcome,
            &[],
        );
    }
    snapshot("version", &moulinette(["--version"]).expect(0), &[]);
}

#[test]
fn exercises_are_named_as_arguments_or_with_an_option() {
    for command in [&["show"][..], &["rubric", "show"]] {
        let run = |named: &[&str]| moulinette([command, named].concat()).expect(0).stdout;
        assert_eq!(run(&["ex00", "-e", "ex26"]), run(&["ex00", "ex26"]));
        assert_eq!(run(&["-e", "ex26"]), run(&["ex26"]));
        assert_eq!(run(&["0", "-e", "timeandclocks"]), run(&["ex00", "ex26"]));
    }
}

#[test]
fn show_keeps_the_code_of_all_statements_apart_from_its_comments() {
    let code_of = |text: &str| {
        let code = text.lines().filter_map(|line| line.split("//").next());
        String::from_iter(code.flat_map(str::split_whitespace))
    };
    let ids = exercises_below("exercises");

    for (language, file) in [("en", "statement.md"), ("fr", "statement.fr.md")] {
        let mut show = command();
        show.args(["show", "--lang", language])
            .args(&ids)
            .env("COLUMNS", "60");
        let shown = code_of(&finish(show).expect(0).stdout);

        for id in &ids {
            let path = repository().join("exercises").join(id).join(file);
            let statement = fs::read_to_string(path).expect("an exercise has a statement");
            for rest in statement.split("```rust").skip(1) {
                let (block, _) = rest.split_once("```").expect("the block ends");
                assert!(shown.contains(&code_of(block)), "{id}/{file}: {block}");
            }
        }
    }
}

#[test]
#[ignore = "starts the program for each exercise"]
fn show_gives_the_statement_and_the_checks_of_each_requirement() {
    for id in exercises_below("exercises") {
        let mut show = command();
        show.args(["show", &id, "--checks"]).env("COLUMNS", "60");
        let shown = finish(show).expect(0).stdout;
        for line in shown.lines() {
            let is_one_word = !line.trim().contains(' ');
            assert!(line.chars().count() <= 60 || is_one_word, "{id}: {line}");
        }

        let statement =
            fs::read_to_string(repository().join(format!("exercises/{id}/statement.md")))
                .expect("an exercise has a statement");
        let unwrapped = String::from_iter(shown.split_whitespace());
        for line in statement.lines() {
            let is_markup = line.starts_with("{{") || line.trim_start().starts_with("```");
            for word in line.split(|c: char| !c.is_alphabetic()) {
                assert!(is_markup || unwrapped.contains(word), "{id}: {word}");
            }
        }

        let (_, checks) = shown
            .split_once("Checks by requirement")
            .expect("a list of checks");
        let lists = checks.matches("\n\n- ").count();
        assert!(checks.matches("\n\nR").count() <= lists, "{checks}");
        for part in ["\nR1 (", " 5.4.", "- `spec/", "- `hidden/"] {
            assert!(checks.contains(part), "{id}: {checks}");
        }
    }
}

#[test]
fn the_files_of_the_course_match_their_schemas() {
    let schema = |kind| moulinette(["schema", kind]).expect(0).json();
    let exercise = schema("exercise");
    let rubric = schema("rubric");
    for id in exercises_below("exercises") {
        for (schema, path) in [
            (&exercise, format!("exercises/{id}/exercise.toml")),
            (&rubric, format!("rubrics/{id}.toml")),
        ] {
            let text = fs::read_to_string(repository().join(&path)).expect("an exercise has it");
            let value: serde_json::Value = toml::from_str(&text).expect("it is TOML");
            assert_eq!(schema::mismatches(schema, &value), [""; 0], "{path}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn starter_crates_are_written_once_and_earn_next_to_nothing() {
    let place = scratch();
    let target = place.path().join("work");
    let call = |exercises: &[&str]| {
        let mut command = command();
        command.arg("init").arg(&target).args(exercises);
        finish(command).expect(0)
    };
    snapshot("init", &call(&["ex00"]), &[(&target, "[work]")]);
    let crates = || {
        Vec::from_iter(
            names(&target)
                .into_iter()
                .filter(|name| name.starts_with("ex")),
        )
    };
    assert_eq!(crates(), ["ex00"]);
    assert!(target.join("ex00/STATEMENT.md").is_file());
    fs::write(target.join("ex00/src/lib.rs"), "// my work\n").expect("it can be written");
    snapshot("init-again", &call(&["ex00"]), &[(&target, "[work]")]);
    assert_eq!(
        fs::read_to_string(target.join("ex00/src/lib.rs")).expect("it is there"),
        "// my work\n",
        "work is kept"
    );
    fs::remove_file(target.join("ex00/src/lib.rs")).expect("it is there");
    call(&[]);
    assert_eq!(
        crates(),
        exercises_below("exercises"),
        "init writes all exercises by default"
    );

    let mut grade = command();
    grade
        .args(["grade", "--exercise", "ex00", "--format", "json"])
        .arg(&target);
    let card = finish(grade).expect(0).json();
    assert_eq!(
        card["exercises"][0]["state"], "graded",
        "a starter crate compiles"
    );
    assert!(
        card["mark"].as_f64().is_some_and(|mark| mark < 10.0),
        "{}",
        card["mark"]
    );
}

#[test]
fn the_card_is_also_written_to_a_file() {
    let place = scratch();
    let file = place.path().join("card.json");
    let sample = Sample::named("ex00", "does-not-compile");
    let outcome = grade(&sample, "").option("--output", &file).run().expect(0);
    assert!(
        !outcome.stdout.trim_start().starts_with('{'),
        "standard output has the terminal report"
    );
    let card: serde_json::Value =
        serde_json::from_str(&fs::read_to_string(&file).expect("it was written"))
            .expect("it is JSON");
    assert_eq!(card["exercises"][0]["id"], "ex00");
    let shown = grade(&sample, "--format json").run().expect(0).json();
    assert_eq!(card["exercises"], shown["exercises"]);
}
