//! The earlier states of a class. `history/N.json` has `class.json` as it was after change `N`.
//!
//! The file is a plain copy, or else a [`Delta`]: the difference from state `N - 1`. Only a small
//! change to a large class is stored as a delta.

use std::io;
use std::path::Path;

use serde::Deserialize;

use super::rubrics::Rubrics;
use super::{ClassError, parse_state, version};
use crate::disk::layout::history_file;
use crate::disk::storage::{self, Remedy, StorageError};
use crate::{ClassState, CohortError, Revision};

mod delta;

use delta::Delta;

/// The size in bytes up to which a state is always stored as a copy.
const SMALL_STATE: usize = 64_000;

/// The number of deltas after which a copy follows, unless the state is very large. A damaged file
/// makes the deltas after it unreadable.
const DELTAS_PER_COPY: usize = 100;

/// The most bytes that copies add to the history, on average for each state.
const COPIED_BYTES_PER_STATE: usize = 40_000;

/// The description of a state, which is quicker to read than the state.
#[derive(Debug, Deserialize)]
pub struct Heading {
    /// The change that led to the state.
    pub revision: Revision,
    /// The time zone of the course, if the state is stored as a delta.
    time_zone: Option<String>,
    /// The rubrics, if the state is stored as a copy.
    #[serde(default)]
    rubrics: Rubrics,
}

impl Heading {
    /// Returns the time of the change, in the time zone of the course.
    pub fn show_time(&self) -> String {
        let named = self.time_zone.as_deref();
        let zone = named.and_then(moulinette_model::dates::find_zone);
        let zone = zone.unwrap_or_else(|| self.rubrics.time_zone());
        moulinette_model::dates::show(self.revision.time, &zone)
    }
}

/// Reads the state with this `number` from the history of the class in `dir`.
pub fn read(dir: &Path, number: u32) -> Result<ClassState, CohortError> {
    let bytes = read_json(dir, number)?;
    let path = history_file(dir, number);
    version::refuse_too_old(&path, &bytes, "choose a later state").map_err(ClassError::from)?;

    Ok(parse_state(dir, &path, &bytes, Remedy::ChooseAnotherState)?)
}

/// Returns the state with this `number` as `class.json` had it.
pub(super) fn read_json(dir: &Path, number: u32) -> Result<Vec<u8>, CohortError> {
    read_bytes(dir, number).map(|(bytes, _)| bytes)
}

/// Reads the description of the state with this `number` from the history of the class in `dir`.
pub fn read_heading(dir: &Path, number: u32) -> Result<Heading, CohortError> {
    let bytes = read_file(dir, number)?;
    let path = history_file(dir, number);
    Ok(storage::parse_json(
        &path,
        &bytes,
        Remedy::ChooseAnotherState,
    )?)
}

/// Adds `state` to the history of the class in `dir`. `bytes` is the state as `class.json` has it.
pub(crate) fn write(dir: &Path, state: &ClassState, bytes: &[u8]) -> io::Result<()> {
    let path = history_file(dir, state.revision.number);
    match encode_delta(dir, state, bytes) {
        Some(delta) => storage::write(&path, &delta),
        None => storage::write(&path, bytes),
    }
}

/// Returns the file that stores `state` as a delta, or `None` if a copy is better.
fn encode_delta(dir: &Path, state: &ClassState, bytes: &[u8]) -> Option<Vec<u8>> {
    if bytes.len() <= SMALL_STATE {
        return None;
    }

    let (previous, delta_count) = read_bytes(dir, state.revision.number - 1).ok()?;
    let max_deltas = DELTAS_PER_COPY.max(bytes.len() / COPIED_BYTES_PER_STATE);
    if delta_count >= max_deltas {
        return None;
    }

    let delta = Delta::between(&previous, bytes, state)?.encode();
    (delta.len() < bytes.len() / 4).then_some(delta)
}

/// Returns `class.json` as it was in the state `number`, and how many deltas had to be applied.
fn read_bytes(dir: &Path, number: u32) -> Result<(Vec<u8>, usize), CohortError> {
    let damaged = |number| StorageError::BrokenHistory {
        path: history_file(dir, number),
    };

    // Go back to the last copy.
    let mut deltas = Vec::new();
    let mut position = number;
    let mut bytes = read_file(dir, position)?;
    while let Some(delta) = Delta::decode(&bytes) {
        deltas.push(delta);
        position = position.checked_sub(1).ok_or_else(|| damaged(number))?;
        bytes = read_file(dir, position).map_err(|_| damaged(number))?;
    }

    if deltas.is_empty() {
        return Ok((bytes, 0));
    }

    deltas.reverse();
    let text = delta::apply_all(&bytes, &deltas).ok_or_else(|| damaged(number))?;
    Ok((text, deltas.len()))
}

fn read_file(dir: &Path, number: u32) -> Result<Vec<u8>, CohortError> {
    let remedy = Remedy::ChooseAnotherState;
    match storage::read(&history_file(dir, number)) {
        Ok(Some(bytes)) => Ok(bytes),
        Ok(None) => Err(ClassError::UnknownState {
            dir: dir.to_owned(),
            number,
        }
        .into()),
        Err(source) => Err(StorageError::Unreadable { source, remedy }.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Student, StudentId};

    /// Records `count` states of a large class, in each of which another student has changed.
    fn record(dir: &Path, count: u32) -> Vec<ClassState> {
        let mut state = ClassState::default();
        for index in 0..200 {
            state.students.push(Student {
                id: StudentId::new(&format!("student-{index}")),
                ..Student::default()
            });
            state.adjustments += &format!("student-{index},Zoé Example\n");
        }

        let mut states = Vec::new();
        for number in 1..=count {
            state.revision.number = number;
            state.students[number as usize].name = format!("Zoé {{{number}}}");
            state.adjustments.insert(0, 'é');
            write(dir, &state, &serde_json::to_vec_pretty(&state).unwrap()).unwrap();
            states.push(state.clone());
        }
        states
    }

    #[test]
    fn small_changes_take_little_space_and_are_read_back() {
        let dir = tempfile::tempdir().unwrap();
        let states = record(dir.path(), 103);

        let size = |number| history_file(dir.path(), number).metadata().unwrap().len();
        let copies = Vec::from_iter((1..=103).filter(|&number| size(number) > 2000));
        assert_eq!(copies, [1, 102]);

        for number in [1, 2, 101, 102, 103] {
            let expected = &states[number as usize - 1];
            assert_eq!(&read(dir.path(), number).unwrap(), expected);
            let heading = read_heading(dir.path(), number).unwrap();
            assert_eq!(heading.revision, expected.revision);
        }
    }

    #[test]
    fn changed_base_gives_an_error_and_then_a_copy() {
        let dir = tempfile::tempdir().unwrap();
        let mut state = record(dir.path(), 2).remove(1);

        let base = history_file(dir.path(), 1);
        let text = fs_err::read_to_string(&base).unwrap();
        fs_err::write(&base, text.replace("student-99", "student-00")).unwrap();
        assert!(read(dir.path(), 2).is_err());

        state.revision.number = 3;
        let bytes = serde_json::to_vec_pretty(&state).unwrap();
        write(dir.path(), &state, &bytes).unwrap();
        assert_eq!(read(dir.path(), 3).unwrap(), state);
    }
}
