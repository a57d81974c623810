//! Keeps the scorecards of recent gradings, so that a grading in another terminal does not replace
//! the one that a user is looking at.

use std::cmp::Reverse;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, io};

use nix::unistd::geteuid;

use crate::exercise_names::Names;
use moulinette_host::cache;
use moulinette_model::command_line::Context;
use moulinette_report::{find_checks, practice};
use moulinette_score::scorecard::{Scorecard, State};

/// The most gradings that are kept. A grading of the same work replaces the earlier one.
const MAX_GRADINGS: usize = 32;

/// The circumstances of a grading. They are the first line of its file, and the scorecard follows.
pub(super) struct Origin {
    /// The working directory of the command.
    pub(super) directory: PathBuf,
    /// The options of the command, with absolute paths.
    pub(super) context: Context,
}

impl Origin {
    /// Returns whether the grading was started in `directory`, or its submission is in or around
    /// that directory.
    fn concerns(&self, directory: &Path) -> bool {
        let overlaps = |path: &Path| path.starts_with(directory) || directory.starts_with(path);
        self.directory == directory || self.context.submission.as_deref().is_some_and(overlaps)
    }
}

/// The recent gradings of the current user, in this folder.
pub(super) struct Recent(pub(super) PathBuf);

impl Recent {
    /// Stores `card`, whose text is `json`, and removes the oldest gradings.
    pub(super) fn add(&self, origin: &Origin, card: &Scorecard, json: &str) -> io::Result<()> {
        let exercises = card.exercises.iter();
        let graded = Vec::from_iter(exercises.map(|it| (&it.id, &it.digests.checks)));
        let key = serde_json::to_vec(&(&origin.context.submission, graded))?;
        let file = self.0.join(format!("{:.16}", blake3::hash(&key).to_hex()));

        fs::create_dir_all(&self.0)?;
        let header = serde_json::to_string(&(&origin.directory, &origin.context))?;
        let text = format!("{header}\n{json}");
        cache::write_atomically(&file, text.as_bytes())?;

        for (_, old) in self.list().into_iter().skip(MAX_GRADINGS) {
            // Another grading may have removed the file already.
            let _ = fs::remove_file(old);
        }
        Ok(())
    }

    /// Forgets all gradings, so that none is mistaken for a newer one that could not be stored.
    pub(super) fn clear(&self) {
        for (_, file) in self.list() {
            let _ = fs::remove_file(file);
        }
    }

    /// Returns the newest grading that has all `subjects`, which name exercises or checks, or else
    /// one of them. Gradings that concern `directory` come before all others. A practice scorecard
    /// is found only by the name of a check.
    pub(super) fn find(&self, subjects: &[&str], directory: &Path) -> Option<(Origin, Scorecard)> {
        let mut gradings = Vec::from_iter(self.list().iter().filter_map(|(_, file)| read(file)));
        gradings.sort_by_key(|(origin, _)| !origin.concerns(directory));

        let mut partial_match = None;
        for (origin, json) in gradings {
            let Ok(card) = serde_json::from_str(&json) else {
                continue;
            };
            if practice::is_marked(&card) && !subjects.iter().any(|it| has_check(&card, it)) {
                continue;
            }

            let found = subjects.iter().filter(|it| has_subject(&card, it)).count();
            if found == subjects.len() {
                return Some((origin, card));
            }
            if found > 0 {
                partial_match.get_or_insert((origin, card));
            }
        }
        partial_match
    }

    /// Returns the files of the gradings with their times, newest first.
    fn list(&self) -> Vec<(SystemTime, PathBuf)> {
        let mut files = Vec::new();
        for entry in fs::read_dir(&self.0).into_iter().flatten().flatten() {
            // In a shared cache, another user could plant a file to change the commands that we advise.
            if let Ok(file) = entry.metadata()
                && file.is_file()
                && file.uid() == geteuid().as_raw()
                && let Ok(time) = file.modified()
            {
                files.push((time, entry.path()));
            }
        }
        files.sort_by_key(|(time, _)| Reverse(*time));
        files
    }
}

/// Returns the origin of the grading in `file`, and the text of its scorecard.
fn read(file: &Path) -> Option<(Origin, String)> {
    let text = fs::read_to_string(file).ok()?;
    let (header, json) = text.split_once('\n')?;
    let (directory, context) = serde_json::from_str(header).ok()?;
    Some((Origin { directory, context }, json.to_owned()))
}

fn has_check(card: &Scorecard, name: &str) -> bool {
    find_checks(&Vec::from_iter(&card.exercises), name).is_ok()
}

/// Returns whether `subject` names a submitted exercise of `card`, or a check of such an exercise.
fn has_subject(card: &Scorecard, subject: &str) -> bool {
    let exercises = card.exercises.iter();
    let submitted = Vec::from_iter(exercises.filter(|it| it.state != State::Missing));
    match Names::of_card(card).find(subject) {
        Ok(Some(id)) => submitted.iter().any(|exercise| exercise.id == id),
        Ok(None) => find_checks(&submitted, subject).is_ok(),
        // The command then lists the exercises that the name may stand for.
        Err(_) => true,
    }
}
