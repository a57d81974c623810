//! Finds the owner of a row of `hand-marks.csv`: the student or team that the row is for.
//!
//! An owner is named by the student's ID, or by `team NAME`.

use std::collections::{BTreeMap, BTreeSet};

use crate::Student;
use crate::disk::sheet::normalize;
use crate::uploads::matching::spellings::{fold_spelling, is_placeholder};

/// The start of the name of an owner that is a team.
pub(super) const TEAM_PREFIX: &str = "team ";

/// The students and teams of a class.
#[derive(Default)]
pub(super) struct Owners {
    /// The number of attempts of each owner. For a team, it is the most that any member has.
    attempt_counts: BTreeMap<String, usize>,
    /// The owners, by the [plain spelling](plain_spelling) of their names, which ignores the
    /// details that a spreadsheet may change.
    owners_by_spelling: BTreeMap<String, BTreeSet<String>>,
    /// For each valid text of a `name` cell, the owners in whose rows that text may appear. The
    /// keys are stripped of case, accents and punctuation.
    owners_by_full_name: BTreeMap<String, BTreeSet<String>>,
}

impl Owners {
    pub(super) fn of(students: &[&Student]) -> Self {
        let mut owners = Self {
            owners_by_full_name: index_by_full_name(students),
            ..Self::default()
        };
        for student in students {
            owners.add(student.id.to_string(), student.attempts.len());
            if let Some(team) = team_owner(student) {
                owners.add(team, student.attempts.len());
            }
        }
        owners
    }

    fn add(&mut self, owner: String, attempt_count: usize) {
        let most_attempts = self.attempt_counts.entry(owner.clone()).or_default();
        *most_attempts = attempt_count.max(*most_attempts);

        let spelling = plain_spelling(&owner);
        self.owners_by_spelling
            .entry(spelling)
            .or_default()
            .insert(owner);
    }

    /// Returns the owner that a row names as `written`: the owner with exactly that name, or else
    /// the only owner whose name a spreadsheet may have changed into `written`.
    pub(super) fn find(&self, written: &str) -> Option<&str> {
        if let Some((owner, _)) = self.attempt_counts.get_key_value(written) {
            return Some(owner);
        }

        let candidates = self.owners_by_spelling.get(&plain_spelling(written))?;
        if candidates.len() > 1 {
            return None;
        }
        candidates.first().map(String::as_str)
    }

    /// Returns the number of attempts of `owner`, or `None` if the class has no such owner.
    pub(super) fn attempt_count(&self, owner: &str) -> Option<usize> {
        self.attempt_counts.get(owner).copied()
    }

    /// Returns whether `full_name` is known in the class, but belongs to another owner than `owner`.
    pub(super) fn is_name_of_other(&self, full_name: &str, owner: &str) -> bool {
        match self.owners_by_full_name.get(&fold_spelling(full_name)) {
            Some(owners) => !owners.contains(owner),
            None => false,
        }
    }
}

/// Returns the name of `owner` without the details that a spreadsheet may change: case, spacing,
/// the apostrophe that guards a text such as `=red`, and the zeros in `0429` or `429.0`.
fn plain_spelling(owner: &str) -> String {
    let (prefix, name) = match owner.strip_prefix(TEAM_PREFIX) {
        Some(team) => (TEAM_PREFIX, team),
        None => ("", owner),
    };

    let name = normalize(name.trim_start_matches('\''));
    match parse_whole_number(&name) {
        Some(number) => format!("{prefix}{number}"),
        None => format!("{prefix}{name}"),
    }
}

/// Parses a whole number, which a spreadsheet may have saved as `7`, `007`, `7.0` or `7,00`.
pub(super) fn parse_whole_number(text: &str) -> Option<u128> {
    let (whole, decimals) = text.split_once(['.', ',']).unwrap_or((text, ""));

    // With three zeros, as in `7,000`, the separator may be that of thousands.
    if !["", "0", "00"].contains(&decimals) {
        return None;
    }
    whole.parse().ok()
}

/// Maps each valid text of the sheet's column `name` to the owners in whose rows the text may
/// appear. The map reveals a sheet in which only some columns were sorted. The texts are *folded*,
/// that is, stripped of case, accents and punctuation.
///
/// A student's name may appear in their own row and in their team's row. The list of all names of a
/// team may appear in the team's row and in each member's row.
fn index_by_full_name(students: &[&Student]) -> BTreeMap<String, BTreeSet<String>> {
    let mut owners_by_name: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let mut members_by_team: BTreeMap<String, Vec<&Student>> = BTreeMap::new();
    for &student in students {
        if student.is_unmatched_author {
            continue;
        }
        let owners = owners_by_name
            .entry(fold_spelling(student.name_or_id()))
            .or_default();
        owners.insert(student.id.to_string());
        if let Some(team) = team_owner(student) {
            owners.insert(team.clone());
            members_by_team.entry(team).or_default().push(student);
        }
    }

    for (team, members) in members_by_team {
        // Folding drops commas and spaces, so this equals the folded form of `Ada Lee, Bo Kim`.
        let all_names: String = members
            .iter()
            .map(|member| fold_spelling(member.name_or_id()))
            .collect();
        let owners = owners_by_name.entry(all_names).or_default();
        owners.insert(team);
        owners.extend(members.iter().map(|member| member.id.to_string()));
    }

    // An empty `name` cell is valid in every row, so it must not be tied to particular owners.
    owners_by_name.remove("");
    owners_by_name
}

/// Returns the name of the student's team as an owner, such as `team red`. Returns `None` if the
/// student has no team, or if the roster has a placeholder such as `none` in its place.
pub(super) fn team_owner(student: &Student) -> Option<String> {
    let has_team = !is_placeholder(&student.team);
    has_team.then(|| format!("{TEAM_PREFIX}{}", student.team))
}
