//! Without `--sandbox`, a host that cannot isolate code runs only the course's own code.

use crate::support::{
    Outcome, Site, assert_contains, copy, copy_rubric, finish_as_given, names, repository,
    rubric_path,
};

const REFUSAL: &str = "this host cannot isolate other people's code";

/// Runs the program as on a host that has neither namespaces nor Landlock.
fn run(site: &Site, arguments: &str) -> Outcome {
    finish_as_given(site.command(&format!(
        "{arguments} --sandbox-without namespaces,landlock"
    )))
}

/// Returns a folder with a new course.
fn new_course() -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);
    site
}

/// Returns a copy of the repository's course with the rubrics of the program under test.
fn checkout_of_the_program() -> Site {
    let site = Site::new();
    let student = "tests/submissions/student";
    for part in ["exercises", "reference", "rubrics", "templates", student] {
        copy(&repository().join(part), &site.path(part));
    }
    for name in names(&site.path("rubrics")) {
        if rubric_path(&name).is_file() {
            copy_rubric(&name, &site.path("rubrics"));
        }
    }
    site
}

/// Writes the reference, followed by `extra`, as the work in `folder`.
fn submit(site: &Site, folder: &str, extra: &str) {
    let reference = site.read("course/reference/example/src/lib.rs");
    site.write(&format!("{folder}/example/src/lib.rs"), reference + extra);
}

#[test]
fn other_peoples_code_needs_a_choice_of_the_sandbox() {
    let site = new_course();
    // The names of the course's folders earn no trust.
    let work = "tests/submissions/reference";
    submit(&site, work, "// Ada's work\n");

    let grade = format!("grade {work} --course course -f json");
    let card = run(&site, &format!("{grade} --sandbox auto -o card.json")).expect(0);
    assert_eq!(card.json()["mark"], 100.0);
    let check = card.json()["exercises"][0]["checks"][0]["id"].clone();

    for command in [
        grade,
        format!("watch {work} --course course"),
        format!(
            "replay card.json {work} --check {} --course course",
            check.as_str().unwrap()
        ),
    ] {
        let refused = run(&site, &command).expect(70);
        assert_eq!(refused.stdout, "", "{command}");
        for part in [REFUSAL, "files would not be isolated", "`--sandbox auto`"] {
            assert_contains(&refused.stderr, part);
        }
    }
    assert_contains(&run(&site, "doctor").expect(0).stdout, "refused without");
}

#[test]
fn references_and_samples_are_graded_wherever_they_are() {
    let site = new_course();
    submit(
        &site,
        "course/tests/submissions/example/commented",
        "// A sample\n",
    );
    submit(&site, "in/ada", "");
    submit(&site, "in/bob", "// A sample\n");

    for command in [
        "grade course/reference",
        "grade in/bob",
        "cohort in -o class",
    ] {
        run(&site, &format!("{command} --course course")).expect(0);
    }
    assert_eq!(site.grades("class", "mark"), ["100.00", "100.00"]);

    submit(&site, "late/cy", "// Cy's work\n");
    assert_contains(
        &run(&site, "cohort late -o class").expect(70).stderr,
        REFUSAL,
    );
    assert_eq!(site.grades("class", "id"), ["ada", "bob"]);
}

#[test]
fn a_class_remembers_the_choice_but_never_switches_the_sandbox_off() {
    let site = new_course();
    submit(&site, "in/ada", "// Ada's work\n");
    let cohort = "cohort in -o class --course course";
    assert_contains(&run(&site, cohort).expect(70).stderr, REFUSAL);
    assert!(!site.path("class/grades.csv").exists());

    for (mode, late) in [("auto", "bob"), ("off", "cy")] {
        run(&site, &format!("{cohort} --sandbox {mode}")).expect(0);
        submit(&site, &format!("{late}/{late}"), &format!("// {late}\n"));
        run(&site, &format!("cohort {late} -o class")).expect(0);

        let card = site.json(&format!("class/scorecards/{late}.json"));
        assert_eq!(card["sandbox"]["mode"], "auto");
    }
}

#[test]
fn the_built_in_courses_samples_are_found_in_its_checkout() {
    let site = Site::new();
    let checkout = checkout_of_the_program();
    let student = checkout.path("tests/submissions/student");
    run(&site, &format!("grade {} ex00", student.display())).expect(0);

    // Folders that only look like the course vouch for nothing.
    copy(
        &student.join("ex00"),
        &site.path("tests/submissions/student/ex00"),
    );
    for part in ["exercises", "reference", "rubrics"] {
        site.write(&format!("{part}/README.md"), "");
    }
    let mut grade = crate::support::command();
    grade
        .arg("grade")
        .arg(site.path("tests/submissions/student"));
    grade.args(["ex00", "--sandbox-without", "namespaces,landlock"]);
    assert_contains(&finish_as_given(grade).expect(70).stderr, REFUSAL);
}
