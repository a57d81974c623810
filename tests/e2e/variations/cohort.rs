//! Grading a class. All students here are invented examples.

use std::fs;

use crate::support::{Sample, Site};

mod doubts;
mod hand_marks;
mod inputs;
mod judges;
mod record;
mod recovery;
mod rubrics;

/// Returns the source of a sample of ex26.
fn source(sample: &str) -> String {
    fs::read_to_string(Sample::named("ex26", sample).directory().join("src/lib.rs"))
        .expect("the sample exists")
}

/// Returns a source that is quick to grade, because it does not compile.
fn broken(number: u32) -> String {
    format!("pub const WRONG_{number}: u8 = ();")
}

#[test]
fn a_class_keeps_the_language_of_its_reports() {
    let site = Site::new();
    site.submit("example", &broken(1));
    for (command, expected) in [
        ("cohort in -o class -e ex26 --lang fr", "ne compile pas"),
        ("cohort in -o class", "ne compile pas"),
        ("rescore class --apply --lang en", "does not compile"),
    ] {
        site.run(command).expect(0);
        assert!(
            site.read("class/reports/example.html").contains(expected),
            "{command}"
        );
    }
}
