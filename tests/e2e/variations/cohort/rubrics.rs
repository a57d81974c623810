//! A class takes its rubrics from the course or from `--rubrics`, and remembers which.

use std::fs;

use crate::support::{Site, Watcher, assert_contains, copy, finish};

/// Returns a folder with a class that was graded with `--rubrics mine`, where marks are out of 20.
fn graded_class() -> Site {
    let site = Site::new();
    site.run("new course course").expect(0);
    let solution = site.read("course/reference/example/src/lib.rs");
    site.write("in/ada/example/src/lib.rs", solution);

    write_scale(&site, "mine", 20);
    site.run("cohort in -o class --course course --rubrics mine --seed 0")
        .expect(0);
    site
}

fn write_scale(site: &Site, folder: &str, scale: u32) {
    let rules = site.read("course/rubrics/course.toml");
    site.write(
        &format!("{folder}/course.toml"),
        format!("scale = {scale}\n{rules}"),
    );
}

/// Asserts that the commands on the class fail with `message`, and leave its state as it is.
fn assert_refused(site: &Site, message: &str) {
    let state = site.read("class/class.json");
    for arguments in [
        "cohort in -o class",
        "rescore class",
        "rescore class --apply --confirm",
        "history class --restore 1",
        "mark class",
    ] {
        assert_contains(&site.run(arguments).expect(2).stderr, message);
        assert_eq!(site.read("class/class.json"), state, "{arguments}");
    }
}

#[test]
fn class_follows_its_folder_of_rubrics_until_none_is_given() {
    let site = graded_class();
    write_scale(&site, "mine", 10);
    let mut rescore = site.command("rescore ../class --apply");
    rescore.current_dir(site.path("in"));
    assert_contains(&finish(rescore).expect(0).stdout, "/mine`");
    assert_eq!(site.grades("class", "mark"), ["10.00"]);

    let restored = site.run("history class --restore 1").expect(0);
    assert_contains(
        &restored.stdout,
        "mine/course.toml`, which was not restored",
    );
    assert_eq!(site.grades("class", "mark"), ["20.00"]);

    // Neither a preview nor a refused run changes the folder.
    site.run("rescore class --rubrics none").expect(0);
    site.run("cohort -o class --rubrics none").expect(2);
    write_scale(&site, "mine", 30);
    site.run("cohort -o class").expect(2);
    assert_eq!(site.grades("class", "mark"), ["20.00"]);
    site.run("cohort -o class --confirm").expect(0);
    assert_eq!(site.grades("class", "mark"), ["30.00"]);

    site.run("rescore class --rubrics none --apply").expect(0);
    let rescored = site.run("rescore class --apply").expect(0);
    assert_contains(&rescored.stdout, "Using the course's rubrics");
    assert_eq!(site.grades("class", "mark"), ["100.00"]);
}

#[test]
fn other_rubrics_that_wait_are_applied_as_advised() {
    let site = graded_class();
    write_scale(&site, "other", 10);

    let command = "cohort -o class --rubrics other";
    let advice = site.run(command).expect(2).stderr;
    assert_eq!(site.grades("class", "mark"), ["20.00"]);

    site.follow_advice(&advice, "--apply").expect(0);
    assert_eq!(site.grades("class", "mark"), ["10.00"], "{advice}");
}

#[test]
fn missing_folder_of_rubrics_is_an_error() {
    let site = graded_class();
    fs::rename(site.path("mine"), site.path("moved")).unwrap();
    assert_refused(&site, "mine`, which is no longer there");

    // A marker needs only a copy of the class.
    copy(&site.path("class"), &site.path("copy"));
    Watcher::piped(site.command("mark copy --marker kim")).expect(&["#token="]);

    site.run("rescore class --apply --rubrics moved").expect(0);
    site.run("cohort -o class").expect(0);
    assert_eq!(site.grades("class", "mark"), ["20.00"]);
}

#[test]
fn record_is_no_source_of_rubrics() {
    let site = graded_class();
    write_scale(&site, "class/applied-rubrics", 10);
    assert_refused(&site, "only a record");
    site.run("rescore class --rubrics class/applied-rubrics")
        .expect(2);

    let record = site.path("class/applied-rubrics/course.toml");
    fs::rename(record, site.path("mine/course.toml")).unwrap();
    site.run("rescore class --apply").expect(0);
    assert_eq!(site.grades("class", "mark"), ["10.00"]);
}

#[test]
fn slurm_task_grades_with_the_rubrics_of_the_submitting_run() {
    let site = graded_class();
    let card = site.json("class/scorecards/ada.json");
    let check = &card["exercises"][0]["checks"][0]["id"];

    // A task refuses to grade with other weights of 0 than the class has.
    let rubric = format!(
        "exercise = 'example'\n[[criterion]]\nid = 'all'\ntitle = 'All'\npoints = 100\n\
         checks = ['*/*']\nweights = {{ {check} = 0 }}\n"
    );
    site.write("mine/example.toml", rubric);
    site.run("cohort -o class").expect(0);
    fs::remove_dir_all(site.path("mine")).unwrap();
    fs::remove_dir_all(site.path("class/results")).unwrap();

    let key = site.json("class/class.json")["uploads"][0]["key"].take();
    site.write("class/slurm/tasks.json", format!("[[{key}]]"));
    site.run("cohort-task class --course course --task 0")
        .expect(0);
    assert!(site.path("class/results").is_dir());
}
