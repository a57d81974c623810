//! A folder in which a test runs the commands of an instructor.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use super::{Outcome, command, finish, names, scratch};

/// A working directory for inputs and class directories.
pub struct Site(TempDir);

impl Site {
    pub fn new() -> Self {
        Self(scratch())
    }

    pub fn path(&self, relative: &str) -> PathBuf {
        self.0.path().join(relative)
    }

    pub fn write(&self, relative: &str, contents: impl AsRef<[u8]>) {
        let path = self.path(relative);
        fs::create_dir_all(path.parent().expect("it is below the site"))
            .expect("a folder can be made");
        fs::write(path, contents).expect("a file can be written");
    }

    pub fn read(&self, relative: &str) -> String {
        fs::read_to_string(self.path(relative)).expect(relative)
    }

    pub fn json(&self, relative: &str) -> Value {
        serde_json::from_str(&self.read(relative)).expect(relative)
    }

    /// Puts a student's solution of ex26 into the folder `in`.
    pub fn submit(&self, student: &str, source: &str) {
        self.write(&format!("in/{student}/ex26/src/lib.rs"), source);
    }

    pub fn command(&self, arguments: &str) -> Command {
        let mut command = command();
        command
            .args(arguments.split(' '))
            .current_dir(self.0.path());
        command
    }

    pub fn run(&self, arguments: &str) -> Outcome {
        finish(self.command(arguments))
    }

    /// Runs the first command that `text` advises and that contains `part`. It runs in another folder.
    pub fn follow_advice(&self, text: &str, part: &str) -> Outcome {
        let quoted = text.split('`');
        let mut commands = quoted.filter_map(|it| it.strip_prefix("moulinette "));
        let Some(arguments) = commands.find(|it| it.contains(part)) else {
            panic!("no command with `{part}` in:\n{text}");
        };

        let elsewhere = scratch();
        let mut command = self.command(arguments);
        command.current_dir(&elsewhere);
        finish(command)
    }

    /// Returns the named columns of each line of `grades.csv`, joined by `|`.
    pub fn grades(&self, class: &str, columns: &str) -> Vec<String> {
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
    pub fn assert_same(&self, classes: [&str; 2]) {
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
