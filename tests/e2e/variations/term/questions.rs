//! The printed advice gives each answer to a question, with the mark that it names.

use super::repositories::{COLLECT, Repository, START, week, write_list};
use super::{ago, due, site, write_rules};
use crate::support::{Site, assert_contains};

/// Returns a term whose first collection came two days late, and what that has printed. The perfect
/// commits of Ada and Bob claim to be on time. Cy's commit earns nothing at any time.
fn collect_late() -> (Site, String) {
    let site = site();
    write_rules(&site, "", &[due(ago(30))]);
    write_list(&site, "server", &["ada", "bob", "cy"]);
    for (name, percent) in [("ada", 100), ("bob", 100), ("cy", 0)] {
        Repository::new(&site, name).solve("one", percent, ago(40));
    }

    let printed = site.run(START).expect(0).stdout;
    assert_eq!(week(&site, 1, "status"), ["held", "held", "graded"]);
    (site, printed)
}

/// Returns the line that `printed` has for `student` under a question.
fn find_line<'a>(printed: &'a str, student: &str) -> &'a str {
    let start = format!("- {student}: ");
    let line = printed.lines().find(|line| line.contains(&start));
    line.expect("the student has a line")
}

#[test]
fn each_answer_about_an_unverified_commit_gives_its_mark() {
    let (site, printed) = collect_late();

    let for_ada = find_line(&printed, "ada");
    assert_contains(for_ada, "100 if you change nothing");
    site.follow_advice(for_ada, "--accept").expect(0);
    assert_eq!(week(&site, 1, "mark"), ["100.00", "", "0.00"]);

    let for_bob = find_line(&printed, "bob");
    assert_contains(for_bob, "80 if the work came on");
    let mut choice = "[[choice]]\n".to_owned();
    for setting in for_bob.split('`').filter(|it| it.contains(" = ")) {
        choice += &format!("{setting}\n");
    }
    assert_contains(&choice, "submitted_at = ");
    site.write("term/week-1/adjustments.toml", choice);
    site.follow_advice(for_bob, "--accept").expect(0);
    assert_eq!(week(&site, 1, "mark"), ["100.00", "80.00", "0.00"]);

    site.run(COLLECT).expect(0);
    assert_eq!(site.grades("term", "total"), ["100.00", "80.00", "0.00"]);
}

#[test]
fn a_missed_collection_is_one_question_with_a_command_for_all() {
    let (site, printed) = collect_late();
    assert_eq!(printed.matches("  unverified: ").count(), 1, "{printed}");

    let (_, for_all) = printed.split_once("for all of them").unwrap();
    site.follow_advice(for_all, "--accept").expect(0);
    assert_eq!(site.grades("term", "total"), ["100.00", "100.00", "0.00"]);
}
