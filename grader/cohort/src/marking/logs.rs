//! Reads and extends the files in `marks/`.
//!
//! Each marker has a folder with one file per student or team, and one for deductions. Reading or
//! saving the marks of one student therefore costs the same in a class of any size.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::deductions::Deductions;
use super::entry::{Entry, MarkerName};
use crate::change::Change;
use crate::layout::MARKS;
use crate::matching::spellings::is_placeholder;
use crate::{Class, Student, StudentId, storage};
use moulinette_report::count;

/// The file of deductions in a marker's folder.
pub(super) const DEDUCTIONS: &str = "deductions.jsonl";
const STUDENTS: &str = "students";
const TEAMS: &str = "teams";
const EXTENSION: &str = ".jsonl";

/// The texts of markers' files: by path within a marker's folder, and then by marker.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Logs(BTreeMap<String, BTreeMap<String, String>>);

/// The entries of all markers on one subject. Those of each marker are in the order of writing.
#[derive(Debug, Default)]
pub(crate) struct History {
    pub(super) entries: Vec<Entry>,
    /// A message for each line that cannot be used.
    pub(super) problems: Vec<String>,
}

impl History {
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.problems.is_empty()
    }

    pub(super) fn find(&self, marker: &MarkerName, id: &str) -> Option<&Entry> {
        let mut entries = self.entries.iter();
        entries.find(|entry| entry.marker == *marker && entry.id == id)
    }
}

impl Logs {
    /// Reads all markers' files of the class in `dir`.
    pub fn read(dir: &Path) -> io::Result<Self> {
        let mut files = BTreeSet::from([DEDUCTIONS.to_owned()]);
        for marker in list(&dir.join(MARKS))? {
            for folder in [STUDENTS, TEAMS] {
                let names = list(&dir.join(MARKS).join(&marker).join(folder))?;
                files.extend(names.iter().map(|name| format!("{folder}/{name}")));
            }
        }
        Self::read_files(dir, files)
    }

    /// Reads only the deductions, and the files about `student`, if one is given.
    pub(super) fn read_for(dir: &Path, student: Option<&Student>) -> io::Result<Self> {
        let mut files = student.map(files_of).unwrap_or_default();
        files.push(DEDUCTIONS.to_owned());
        Self::read_files(dir, files)
    }

    fn read_files(dir: &Path, files: impl IntoIterator<Item = String>) -> io::Result<Self> {
        let markers = list(&dir.join(MARKS))?;

        let mut logs = Self::default();
        for file in files {
            for marker in &markers {
                let path = dir.join(MARKS).join(marker).join(&file);
                let bytes = match storage::read(&path) {
                    Ok(Some(bytes)) => bytes,
                    Ok(None) => continue,
                    Err(error) if is_misplaced(&error) => continue,
                    Err(error) => return Err(error),
                };
                let text = String::from_utf8_lossy(&bytes).into_owned();
                let texts = logs.0.entry(file.clone()).or_default();
                texts.insert(marker.clone(), text);
            }
        }
        Ok(logs)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the entries about `student` and their team.
    pub fn history(&self, student: &Student) -> History {
        self.parse(&files_of(student))
    }

    pub(super) fn deductions(&self) -> Deductions {
        Deductions::new(self.parse(&[DEDUCTIONS.to_owned()]))
    }

    fn parse(&self, files: &[String]) -> History {
        let mut history = History::default();
        for file in files {
            for (marker, text) in self.0.get(file).into_iter().flatten() {
                for (number, line) in (1..).zip(complete_part(text).lines()) {
                    let problem = match serde_json::from_str::<Entry>(line) {
                        _ if line.trim().is_empty() => continue,
                        Ok(entry) if entry.marker.as_str() == marker => {
                            history.entries.push(entry);
                            continue;
                        }
                        Ok(entry) => {
                            format!("is by {0}; keep it only in {MARKS}/{0}", entry.marker)
                        }
                        Err(_) => {
                            "is damaged; get the file from its marker again, or delete the line"
                                .to_owned()
                        }
                    };
                    let place = format!("line {number} of {MARKS}/{marker}/{file}");
                    history.problems.push(format!("{place} {problem}"));
                }
            }
        }
        history
    }

    /// Adds `entries` to `file` of their marker, all or none. The caller holds the marker's [`lock`].
    pub(super) fn append(&self, class: &Class, file: &str, entries: &[Entry]) -> io::Result<()> {
        let Some(first) = entries.first() else {
            return Ok(());
        };
        let marker = first.marker.as_str();

        let mut text = complete_part(self.text(file, marker)).to_owned();
        if !text.is_empty() && !text.ends_with('\n') {
            text.push('\n');
        }
        for entry in entries {
            text += &serde_json::to_string(entry)?;
            text.push('\n');
        }
        class.write(format!("{MARKS}/{marker}/{file}"), text.as_bytes())
    }

    fn text(&self, file: &str, marker: &str) -> &str {
        let text = self.0.get(file).and_then(|texts| texts.get(marker));
        text.map_or("", String::as_str)
    }

    /// Returns each file with its marker and its text.
    fn texts(&self) -> impl Iterator<Item = (&str, &str, &str)> {
        self.0.iter().flat_map(|(file, texts)| {
            let texts = texts.iter();
            texts.map(move |(marker, text)| (file.as_str(), marker.as_str(), text.as_str()))
        })
    }

    /// Describes everything in the folder of `class`, from which these were read, that has no effect.
    pub fn describe_unused(&self, class: &Class) -> io::Result<Vec<String>> {
        let mut known: BTreeSet<String> = class.state.everyone().flat_map(files_of).collect();
        known.insert(DEDUCTIONS.to_owned());

        let mut notes = Vec::new();
        for (file, marker, text) in self.texts() {
            let path = format!("{MARKS}/{marker}/{file}");
            if !known.contains(file) {
                notes.push(format!(
                    "{path} is for nobody in the class; if an ID or a team's name has changed, rename the file"
                ));
            } else if complete_part(text) != text {
                notes.push(format!(
                    "{path} ends in the middle of an entry, which is left out; if it is a copy, copy it again"
                ));
            }
        }

        let mut misplaced = Vec::new();
        for marker in list(&class.dir.join(MARKS))? {
            let folder = class.dir.join(MARKS).join(&marker);
            let mut names = list(&folder)?;
            names.retain(|name| ![DEDUCTIONS, STUDENTS, TEAMS].contains(&name.as_str()));
            misplaced.extend(names.iter().map(|name| format!("{marker}/{name}")));
            if !folder.is_dir() {
                misplaced.push(marker);
            }
        }
        for path in misplaced {
            notes.push(format!(
                "{MARKS}/{path} is not read; a marker's folder belongs directly in {MARKS}/"
            ));
        }
        Ok(notes)
    }

    /// Returns whether `other` has an entry that these files do not.
    pub fn lacks_entries_of(&self, other: &Self) -> bool {
        !self.count_missing(other).is_empty()
    }

    /// Returns a change for each file that has gained entries, for each that has lost some, and for
    /// each deduction that differs.
    pub fn changes_since(&self, old: &Self) -> Vec<Change> {
        let change = |key: String, old: Option<String>, new: Option<String>| Change {
            source: MARKS.to_owned(),
            key,
            old,
            new,
        };

        let mut changes = self.deductions().changes_since(&old.deductions());
        for (file, marker, edits) in old.count_missing(self) {
            if file != DEDUCTIONS {
                let key = format!("{} marked by {marker}", name_subject(file));
                changes.push(change(key, None, Some(count(edits, "new edit"))));
            }
        }
        for (file, marker, edits) in self.count_missing(old) {
            let subject = name_subject(file);
            let key = format!("{subject} edits by {marker} that the file no longer has");
            changes.push(change(key, Some(count(edits, "edit")), None));
        }
        changes
    }

    /// Returns each file and marker of `other` that has entries which these lack, and their number.
    fn count_missing<'a>(&self, other: &'a Self) -> Vec<(&'a str, &'a str, usize)> {
        let mut counts = Vec::new();
        for (file, marker, text) in other.texts() {
            let own: BTreeSet<&str> = self.text(file, marker).lines().collect();
            let missing = text
                .lines()
                .filter(|line| !own.contains(line) && is_entry(line));
            match missing.count() {
                0 => {}
                count => counts.push((file, marker, count)),
            }
        }
        counts
    }
}

/// Keeps other threads and processes from writing as `marker`, until the returned file is closed.
pub(super) fn lock(dir: &Path, marker: &MarkerName) -> io::Result<File> {
    let folder = dir.join(MARKS).join(marker.as_str());
    storage::create_folder(&folder)?;
    let file = fs_err::File::create(folder.join(".lock"))?.into_file();
    storage::share_file(&file, &folder)?;

    // Some cluster file systems have no locks. Writes are atomic even then.
    let _ = file.lock();
    Ok(file)
}

/// Returns the files that may have entries about `student`. New ones go to the last.
pub(super) fn files_of(student: &Student) -> Vec<String> {
    let mut files = vec![format!("{STUDENTS}/{}{EXTENSION}", student.id)];
    if !is_placeholder(&student.team) {
        let mut name = StudentId::new(&student.team).to_string();
        // Two teams must not share a file because characters were replaced.
        if name != student.team {
            name += &format!("-{:.8}", storage::digest(student.team.as_bytes()));
        }
        files.push(format!("{TEAMS}/{name}{EXTENSION}"));
    }
    files
}

/// Returns `ada` for the file of that student, and `team red` for that of a team.
fn name_subject(file: &str) -> String {
    let path = file.strip_suffix(EXTENSION).unwrap_or(file);
    match path.split_once('/') {
        Some((TEAMS, name)) => format!("team {name}"),
        Some((_, id)) => id.to_owned(),
        None => path.to_owned(),
    }
}

/// Returns `text` without a last entry that was cut off.
fn complete_part(text: &str) -> &str {
    let (complete, last) = text.split_at(text.rfind('\n').map_or(0, |end| end + 1));
    if is_entry(last) { text } else { complete }
}

fn is_entry(line: &str) -> bool {
    serde_json::from_str::<Entry>(line).is_ok()
}

/// Returns whether `error` comes from a file in the place of a folder, or the reverse.
fn is_misplaced(error: &io::Error) -> bool {
    use io::ErrorKind::{IsADirectory, NotADirectory};

    matches!(error.kind(), NotADirectory | IsADirectory)
}

/// Returns the sorted names in `folder`, without hidden ones. There are none if it is no folder.
fn list(folder: &Path) -> io::Result<Vec<String>> {
    let entries = match fs_err::read_dir(folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound || is_misplaced(&error) => {
            return Ok(Vec::new());
        }
        Err(error) => return Err(error),
    };

    let mut names = Vec::new();
    for entry in entries {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.retain(|name| !name.starts_with('.'));
    names.sort();
    Ok(names)
}
