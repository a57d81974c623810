//! A class is scored from its stored verdicts, whatever has become of its course.

use std::fs;

use super::{site_with_uploads, submit};
use crate::support::{Site, assert_contains};

const ADJUSTMENT: &str = "[[adjustment]]\nstudent = 'bob'\npoints = 5\nreason = 'An example.'";

fn graded() -> Site {
    let site = site_with_uploads();
    write_rubric(&site, "'spec/test_repeats_are_removed'", 50);
    site.run("cohort in-1 -o class --assignment week-1 --course course --roster list.csv")
        .expect(0);
    site
}

/// Gives 50 points to the test of the order, and `points` to the `other` checks.
fn write_rubric(site: &Site, other: &str, points: u32) {
    let criterion = |id: &str, checks: &str, points| {
        format!(
            "[[criterion]]\nid = '{id}'\ntitle = 'Example'\npoints = {points}\nchecks = [{checks}]\n"
        )
    };
    let order = criterion("order", "'spec/test_order_is_kept'", 50);
    let text = format!(
        "exercise = 'one'\n{order}{}",
        criterion("other", other, points)
    );
    site.write("course/rubrics/one.toml", text);
}

/// Adds a test that Bob's work fails.
fn add_test(site: &Site, points: u32) {
    let test = "\n/// R1: an example.\n#[test]\nfn test_new() {\n    assert_eq!(unique(&[2, 1]), [2, 1]);\n}\n";
    let path = "course/exercises/one/spec.rs";
    if !site.read(path).contains(test) {
        site.write(path, site.read(path) + test);
    }
    write_rubric(
        site,
        "'spec/test_repeats_are_removed', 'spec/test_new'",
        points,
    );
}

fn marks(site: &Site) -> Vec<String> {
    site.grades("class", "mark")
}

#[test]
fn a_new_test_moves_no_mark_without_a_preview() {
    let site = graded();
    add_test(&site, 50);

    site.write("class/adjustments.toml", ADJUSTMENT);
    let printed = site.run("rescore class --apply").expect(0).stdout;
    assert_contains(&printed, "keeps the checks that it was graded with");
    assert_eq!(marks(&site), ["100.00", "55.00"]);

    add_test(&site, 150);
    site.run("rescore class --apply").expect(0);
    assert_eq!(marks(&site), ["100.00", "80.00"]);

    submit(&site, 1, "ada", 50);
    let preview = site.run("cohort in-1 -o class").expect(2);
    assert_contains(&preview.stderr, "80.00 -> 42.50");
    assert_contains(&preview.stderr, "add `--confirm`");
    assert_eq!(marks(&site), ["100.00", "80.00"]);
    site.run("cohort in-1 -o class --confirm").expect(0);
    assert_eq!(marks(&site), ["37.50", "42.50"]);

    for (state, expected) in [
        (1, ["100.00", "50.00"]),
        (3, ["100.00", "80.00"]),
        (4, ["37.50", "42.50"]),
    ] {
        site.run(&format!("history class --restore {state}"))
            .expect(0);
        assert_eq!(marks(&site), expected);
    }
}

#[test]
fn a_rubric_that_came_with_an_upgrade_does_not_apply() {
    let site = graded();
    add_test(&site, 150);
    let state = site.json("class/class.json");
    let grader = state["settings"]["grader"].as_str().unwrap();
    let class = moulinette_cohort::Class::open(&site.path("class")).unwrap();

    // Store the same results as another version would have.
    let mut older = class.clone();
    older.state.settings.grader = format!("older{grader}");
    for upload in class.uploads() {
        older
            .improve(upload, &class.read_results(upload).unwrap().unwrap())
            .unwrap();
    }
    site.write(
        "class/class.json",
        serde_json::to_vec(&older.state).unwrap(),
    );

    site.write("class/adjustments.toml", ADJUSTMENT);
    assert_contains(
        &site.run("rescore class --apply").expect(0).stdout,
        "recorded one.toml",
    );
    assert_eq!(marks(&site), ["100.00", "55.00"]);

    // A fresh export is still the rubric of the upgrade.
    site.run("rubric export mine --course course").expect(0);
    let exported = site.run("rescore class --rubrics mine --apply").expect(0);
    assert_contains(&exported.stdout, "recorded one.toml");
    assert_eq!(marks(&site), ["100.00", "55.00"]);

    // An edited rubric may have the points of the upgrade too.
    site.write(
        "mine/one.toml",
        site.read("class/applied-rubrics/one.toml")
            .replacen("50", "150", 1),
    );
    let preview = site.run("rescore class").expect(0);
    assert_contains(&preview.stdout, "55.00 -> 30.00");
    assert_contains(&preview.stdout, "Nothing was written");
    assert_eq!(marks(&site), ["100.00", "55.00"]);

    site.run("rescore class --apply").expect(0);
    site.run("rescore class --apply").expect(0);
    assert_eq!(marks(&site), ["100.00", "30.00"]);

    // An edit of the fresh export can be taken back.
    let export = site.read("course/rubrics/one.toml");
    let rules = site.read("mine/course.toml");
    site.write("mine/one.toml", export.replacen("150", "450", 1));
    site.write("mine/course.toml", rules.replace("mark = 50", "mark = 98"));
    site.run("rescore class --apply").expect(0);
    assert_eq!(marks(&site), ["100.00", "95.00"]);
    assert_contains(&site.read("class/applied-rubrics/course.toml"), "mark = 98");

    site.write("mine/one.toml", &export);
    site.write("mine/course.toml", &rules);
    let preview = site.run("rescore class").expect(0);
    assert_contains(&preview.stdout, "95.00 -> 80.00");
    site.run("rescore class --apply").expect(0);
    assert_eq!(marks(&site), ["100.00", "80.00"]);
    assert_eq!(site.read("class/applied-rubrics/course.toml"), rules);
}

#[test]
fn a_class_is_adjusted_and_restored_without_its_course() {
    let site = site_with_uploads();
    site.write(
        "in-1/bob/one/src/lib.rs",
        site.read("course/templates/one/src/lib.rs"),
    );
    site.write("in-1/bob/one/src/lib (1).rs", super::solution(100));
    site.run("cohort in-1 -o class --assignment week-1 --course course")
        .expect(0);
    fs::rename(site.path("course"), site.path("elsewhere")).unwrap();

    site.write(
        "class/adjustments.toml",
        ADJUSTMENT.replace("bob", "ada").replace('5', "-5"),
    );
    assert_contains(
        &site.run("rescore class --apply").expect(0).stderr,
        "no longer there",
    );
    assert_eq!(
        site.grades("class", "status mark"),
        ["graded|95.00", "held|"]
    );
    site.run("history class --restore 1").expect(0);
    assert_eq!(marks(&site)[0], "100.00");

    assert_contains(&site.run("cohort -o class").expect(2).stderr, "`--course`");
}
