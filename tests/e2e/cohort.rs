//! Grading a class. All students here are invented examples.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::support::{self, Outcome, Sample, finish, names};

mod hand_marks;
mod inputs;
mod record;
mod recovery;
mod sync;

/// A working directory for inputs and class directories.
struct Site(TempDir);

impl Site {
    fn new() -> Self {
        Self(support::scratch())
    }

    fn path(&self, relative: &str) -> PathBuf {
        self.0.path().join(relative)
    }

    fn write(&self, relative: &str, contents: impl AsRef<[u8]>) {
        let path = self.path(relative);
        fs::create_dir_all(path.parent().expect("it is below the site"))
            .expect("a folder can be made");
        fs::write(path, contents).expect("a file can be written");
    }

    fn read(&self, relative: &str) -> String {
        fs::read_to_string(self.path(relative)).expect(relative)
    }

    fn json(&self, relative: &str) -> Value {
        serde_json::from_str(&self.read(relative)).expect(relative)
    }

    /// Puts a student's solution of ex26 into the folder `in`.
    fn submit(&self, student: &str, source: &str) {
        self.write(&format!("in/{student}/ex26/src/lib.rs"), source);
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = support::command();
        command
            .args(arguments.split(' '))
            .current_dir(self.0.path());
        command
    }

    fn run(&self, arguments: &str) -> Outcome {
        finish(self.command(arguments))
    }

    /// Returns the named columns of each line of `grades.csv`, joined by `|`.
    fn grades(&self, class: &str, columns: &str) -> Vec<String> {
        let mut reader =
            csv::Reader::from_path(self.path(class).join("grades.csv")).expect("there are grades");
        let select = |row: BTreeMap<String, String>| {
            Vec::from_iter(columns.split(' ').map(|column| row[column].as_str())).join("|")
        };
        reader
            .deserialize()
            .map(|row| select(row.expect("the line is valid")))
            .collect()
    }

    /// Asserts that two classes have the same grades, reports and scorecards, apart from timings.
    fn assert_same(&self, classes: [&str; 2]) {
        let [first, second] = classes.map(|class| {
            let mut files = BTreeMap::from([(
                "grades".to_owned(),
                self.read(&format!("{class}/grades.csv")),
            )]);
            for name in names(&self.path(class).join("reports")) {
                files.insert(name.clone(), self.read(&format!("{class}/reports/{name}")));
            }
            for name in names(&self.path(class).join("scorecards")) {
                let mut card = self.json(&format!("{class}/scorecards/{name}"));
                card["timing"].take();
                files.insert(name, card.to_string());
            }
            files
        });
        assert_eq!(Vec::from_iter(first.keys()), Vec::from_iter(second.keys()));
        for (name, text) in first {
            assert_eq!(text, second[&name], "{name}");
        }
    }
}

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
