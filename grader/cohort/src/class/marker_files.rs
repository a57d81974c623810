//! Reads and extends the files in `marks/`, in which the marking page saves each marker's entries.
//!
//! Each marker has a folder with one file per student or team, and one file for deductions. Nobody
//! else writes to that folder, and entries are only ever added. Reading or saving the marks of one
//! student therefore needs no lock on the class, and costs the same in a class of any size.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::disk::layout::MARKS;
use crate::disk::storage;
use crate::uploads::matching::spellings::is_placeholder;
use crate::{Student, StudentId};

pub(crate) mod entry;

use entry::{Entry, History, MarkerName};

use moulinette_model::clutter;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The file of deductions in a marker's folder.
pub(crate) const DEDUCTIONS_FILE: &str = "deductions.jsonl";
const STUDENTS: &str = "students";
const TEAMS: &str = "teams";
const EXTENSION: &str = ".jsonl";

/// The texts of the markers' files. The outer key is a path within a marker's folder, such as
/// `students/ada.jsonl`, and the inner key is the marker's name.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub(crate) struct MarkerFiles {
    texts_by_file: BTreeMap<String, BTreeMap<String, String>>,
}

/// The entries that one copy of a marker's file has, and another copy lacks.
pub(crate) struct ExtraEntries<'a> {
    /// The path of the file within the marker's folder.
    pub(crate) file: &'a str,
    pub(crate) marker: &'a str,
    pub(crate) count: usize,
}

impl MarkerFiles {
    /// Reads all markers' files of the class in `dir`.
    pub(crate) fn read(dir: &Path) -> io::Result<Self> {
        let mut files = BTreeSet::from([DEDUCTIONS_FILE.to_owned()]);
        for marker in list_names(&dir.join(MARKS))? {
            for folder in [STUDENTS, TEAMS] {
                let names = list_names(&dir.join(MARKS).join(&marker).join(folder))?;
                files.extend(names.iter().map(|name| format!("{folder}/{name}")));
            }
        }
        Self::read_files(dir, files)
    }

    /// Reads only the files of deductions, and the files about `student` if one is given.
    pub(crate) fn read_for(dir: &Path, student: Option<&Student>) -> io::Result<Self> {
        let mut files = student.map(files_about).unwrap_or_default();
        files.push(DEDUCTIONS_FILE.to_owned());
        Self::read_files(dir, files)
    }

    /// Reads each of `files` from the folder of every marker who has it.
    fn read_files(dir: &Path, files: impl IntoIterator<Item = String>) -> io::Result<Self> {
        let markers = list_names(&dir.join(MARKS))?;

        let mut found = Self::default();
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
                let texts_by_marker = found.texts_by_file.entry(file.clone()).or_default();
                texts_by_marker.insert(marker.clone(), text);
            }
        }
        Ok(found)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.texts_by_file.is_empty()
    }

    /// Leaves only the files about teams, and those of deductions.
    pub(crate) fn remove_files_about_students(&mut self) {
        self.texts_by_file
            .retain(|file, _| !file.starts_with(STUDENTS));
    }

    /// Returns the entries about `student` and their team.
    pub(crate) fn history(&self, student: &Student) -> History {
        self.parse(&files_about(student))
    }

    /// Returns every marker's text of `file`, a path within a marker's folder.
    pub(crate) fn texts_of(&self, file: &str) -> Option<&BTreeMap<String, String>> {
        self.texts_by_file.get(file)
    }

    /// Returns the entries that define deductions.
    pub(crate) fn deduction_history(&self) -> History {
        self.parse(&[DEDUCTIONS_FILE.to_owned()])
    }

    /// Parses every marker's copy of `files`, which are paths within a marker's folder, such as
    /// `students/ada.jsonl`. Each line holds one entry as JSON. Returns the entries, and a message
    /// for each line that is damaged or is in another marker's folder.
    fn parse(&self, files: &[String]) -> History {
        let mut history = History::default();
        for file in files {
            for (marker, text) in self.texts_by_file.get(file).into_iter().flatten() {
                // An incomplete last line, as in a file that was only partly copied, is left out.
                for (number, line) in (1..).zip(without_cut_entry(text).lines()) {
                    if line.trim().is_empty() {
                        continue;
                    }

                    let place = || {
                        msg!(
                            "remark-line-of",
                            number = number.to_string(),
                            path = format!("{MARKS}/{marker}/{file}")
                        )
                    };
                    match serde_json::from_slice::<Entry>(line.as_bytes()) {
                        Ok(entry) if entry.marker.as_str() == marker => history.entries.push(entry),
                        Ok(Entry { marker: author, .. }) => history.problems.push(msg!(
                            "remark-other-marker",
                            place = place(),
                            author = author.as_str()
                        )),
                        Err(_) => history
                            .problems
                            .push(msg!("remark-damaged-line", place = place())),
                    }
                }
            }
        }
        history
    }

    /// Adds `entries` to their marker's `file` in the class in `dir`, either all or none. The
    /// caller must have held the marker's [`lock`] since it read `self`.
    pub(crate) fn append(&self, dir: &Path, file: &str, entries: &[Entry]) -> io::Result<()> {
        let Some(first) = entries.first() else {
            return Ok(());
        };
        let marker = first.marker.as_str();

        let mut text = without_cut_entry(self.text(file, marker)).to_owned();
        if !text.is_empty() && !text.ends_with('\n') {
            text.push('\n');
        }
        for entry in entries {
            text += &serde_json::to_string(entry)?;
            text.push('\n');
        }
        storage::write(&dir.join(MARKS).join(marker).join(file), text.as_bytes())
    }

    /// Returns the text of the marker's `file`, which is empty if the file does not exist.
    fn text(&self, file: &str, marker: &str) -> &str {
        let text = self
            .texts_by_file
            .get(file)
            .and_then(|texts| texts.get(marker));
        text.map_or("", String::as_str)
    }

    /// Returns a remark on each file in `marks/`, the folder of the markers' entries, that has no
    /// effect or whose last entry is cut off. `self` must have been read from the class in `dir`,
    /// which has these `students`.
    pub(crate) fn describe_unused<'a>(
        &self,
        dir: &Path,
        students: impl Iterator<Item = &'a Student>,
    ) -> io::Result<Vec<Message>> {
        // A marker's files are used if they are about one of the students or their teams, or define
        // deductions.
        let mut used_files: BTreeSet<String> = students.flat_map(files_about).collect();
        used_files.insert(DEDUCTIONS_FILE.to_owned());

        let mut remarks = Vec::new();

        for (file, texts_by_marker) in &self.texts_by_file {
            for (marker, text) in texts_by_marker {
                let path = format!("{MARKS}/{marker}/{file}");
                if !used_files.contains(file) {
                    remarks.push(msg!("remark-marks-of-nobody", path = path));
                } else if without_cut_entry(text) != text {
                    remarks.push(msg!("remark-cut-entry", path = path));
                }
            }
        }

        for path in list_misplaced(dir)? {
            remarks.push(msg!("remark-misplaced-marks", path = path));
        }
        Ok(remarks)
    }

    /// Counts, for each marker's file in `self`, the entries that the same file in `other` lacks.
    /// Files without such entries are left out.
    pub(crate) fn count_entries_missing_from(&self, other: &Self) -> Vec<ExtraEntries<'_>> {
        let mut counts = Vec::new();
        for (file, texts_by_marker) in &self.texts_by_file {
            for (marker, text) in texts_by_marker {
                let other_lines: BTreeSet<&str> = other.text(file, marker).lines().collect();
                let is_extra = |line: &&str| !other_lines.contains(line) && is_entry(line);

                let count = text.lines().filter(is_extra).count();
                if count > 0 {
                    counts.push(ExtraEntries {
                        file,
                        marker,
                        count,
                    });
                }
            }
        }
        counts
    }
}

impl ExtraEntries<'_> {
    /// Returns whom the file is about: `ada` for a student's file, and `team red` for a team's.
    pub(crate) fn subject(&self) -> String {
        let path = self.file.strip_suffix(EXTENSION).unwrap_or(self.file);
        match path.split_once('/') {
            Some((TEAMS, name)) => format!("team {name}"),
            Some((_, id)) => id.to_owned(),
            None => path.to_owned(),
        }
    }
}

/// Keeps other threads and processes from writing as `marker`, until the returned file is closed.
pub(crate) fn lock(dir: &Path, marker: &MarkerName) -> io::Result<File> {
    let folder = dir.join(MARKS).join(marker.as_str());
    storage::create_folder(&folder)?;
    let file = fs_err::File::create(folder.join(".lock"))?.into_file();
    storage::share_file(&file, &folder)?;

    // Some cluster file systems have no locks. Writes are atomic even then.
    let _ = file.lock();
    Ok(file)
}

/// Returns the paths, within a marker's folder, of the files that may have entries about `student`:
/// the student's own file, and then the file of their team. New entries go to the last file.
pub(crate) fn files_about(student: &Student) -> Vec<String> {
    let mut files = vec![format!("{STUDENTS}/{}{EXTENSION}", student.id)];
    if !is_placeholder(&student.team) {
        let mut name = StudentId::new(&student.team).to_string();
        // Two teams must not share a file because characters of their names were replaced.
        if name != student.team {
            name += &format!("-{:.8}", storage::digest(student.team.as_bytes()));
        }
        files.push(format!("{TEAMS}/{name}{EXTENSION}"));
    }
    files
}

/// Returns `text` without its last line, if that line is an entry that was cut off.
fn without_cut_entry(text: &str) -> &str {
    let start_of_last_line = text.rfind('\n').map_or(0, |newline| newline + 1);
    let (whole_lines, last_line) = text.split_at(start_of_last_line);
    if is_entry(last_line) {
        text
    } else {
        whole_lines
    }
}

fn is_entry(line: &str) -> bool {
    serde_json::from_slice::<Entry>(line.as_bytes()).is_ok()
}

/// Returns whether `error` comes from a file in the place of a folder, or the reverse.
fn is_misplaced(error: &io::Error) -> bool {
    use io::ErrorKind::{IsADirectory, NotADirectory};

    matches!(error.kind(), NotADirectory | IsADirectory)
}

/// Lists the files and folders in `marks/` that are in a place where nothing is read. The paths are
/// relative to `marks/`.
fn list_misplaced(dir: &Path) -> io::Result<Vec<String>> {
    let mut paths = Vec::new();
    for marker in list_names(&dir.join(MARKS))? {
        let folder = dir.join(MARKS).join(&marker);
        for name in list_names(&folder)? {
            if ![DEDUCTIONS_FILE, STUDENTS, TEAMS].contains(&name.as_str()) {
                paths.push(format!("{marker}/{name}"));
            }
        }
        if !folder.is_dir() {
            paths.push(marker);
        }
    }
    Ok(paths)
}

/// Returns the sorted names in `folder`, without hidden names and backups. The list is empty if
/// `folder` does not exist or is a file.
fn list_names(folder: &Path) -> io::Result<Vec<String>> {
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
    names.retain(|name| !name.starts_with('.') && !clutter::is_backup(name));
    names.sort();
    Ok(names)
}
