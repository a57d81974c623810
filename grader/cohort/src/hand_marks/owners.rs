//! Tells whom a row of `hand-marks.csv` is for.
//!
//! The key of a row is a student's ID, or `team NAME`.

use std::collections::{BTreeMap, BTreeSet};

use crate::matching::spellings::{fold, is_placeholder};
use crate::sheet::Sheet;
use crate::{Student, safe_cell};

pub(super) const TEAM_PREFIX: &str = "team ";

/// A student or a team that may have a row.
#[derive(Clone, Copy)]
pub(super) struct Owner<'a> {
    pub key: &'a str,
    /// For a team, the most attempts that a member has.
    pub attempts: usize,
}

/// The students and teams of a class.
#[derive(Default)]
pub(super) struct Owners {
    attempts_by_key: BTreeMap<String, usize>,
    /// The keys that a spreadsheet may save as each text.
    keys_by_alias: BTreeMap<String, BTreeSet<String>>,
    /// The keys of the rows in which each folded name may stand.
    keys_by_name: BTreeMap<String, BTreeSet<String>>,
}

impl Owners {
    pub fn of(students: &[&Student]) -> Self {
        let mut owners = Self {
            keys_by_name: keys_by_name(students),
            ..Self::default()
        };
        for student in students {
            owners.add("", student.id.as_str(), student.attempts.len());
            if has_team(student) {
                owners.add(TEAM_PREFIX, &student.team, student.attempts.len());
            }
        }
        owners
    }

    fn add(&mut self, prefix: &str, name: &str, attempts: usize) {
        let key = format!("{prefix}{name}");
        let most_attempts = self.attempts_by_key.entry(key.clone()).or_default();
        *most_attempts = attempts.max(*most_attempts);

        // Spreadsheets drop the leading zeros of a number.
        let saved_name = match name.parse::<u128>() {
            Ok(number) => number.to_string(),
            Err(_) => safe_cell(name),
        };
        let alias = format!("{prefix}{saved_name}");
        self.keys_by_alias.entry(alias).or_default().insert(key);
    }

    /// Finds the owner whose key is `written`, or else the only one whose key a spreadsheet saves
    /// so.
    pub fn find(&self, written: &str) -> Option<Owner<'_>> {
        if let Some((key, &attempts)) = self.attempts_by_key.get_key_value(written) {
            return Some(Owner { key, attempts });
        }

        let keys = self.keys_by_alias.get(written)?;
        if keys.len() > 1 {
            return None;
        }
        let key = keys.first()?;
        Some(Owner {
            key,
            attempts: self.attempts_by_key[key],
        })
    }

    /// Returns whether `name` is known in the class, but does not belong in the row of `owner`.
    pub(crate) fn is_name_of_other(&self, name: &str, owner: Owner<'_>) -> bool {
        match self.keys_by_name.get(&fold(name)) {
            Some(keys) => !keys.contains(owner.key),
            None => false,
        }
    }
}

/// Maps each valid text of a `name` cell to the keys of the rows in which it may appear. Names are
/// folded, that is, stripped of case, accents and punctuation.
///
/// A student's name may appear in their own row and in their team's. The list of all names of a
/// team may appear in the team's row and in each member's.
fn keys_by_name(students: &[&Student]) -> BTreeMap<String, BTreeSet<String>> {
    let mut keys_by_name: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let mut teams: BTreeMap<String, Vec<&Student>> = BTreeMap::new();
    for &student in students {
        if student.unmatched {
            continue;
        }
        let keys = keys_by_name.entry(fold(student.name_or_id())).or_default();
        keys.insert(student.id.to_string());
        if let Some(team) = team_key(student) {
            keys.insert(team.clone());
            teams.entry(team).or_default().push(student);
        }
    }

    for (team, members) in teams {
        // Folding drops commas and spaces, so this equals the folded form of `Ada Lee, Bo Kim`.
        let all_names: String = members
            .iter()
            .map(|member| fold(member.name_or_id()))
            .collect();
        let keys = keys_by_name.entry(all_names).or_default();
        keys.insert(team);
        keys.extend(members.iter().map(|member| member.id.to_string()));
    }

    // An empty `name` cell is valid in every row, so it must not be tied to particular ones.
    keys_by_name.remove("");
    keys_by_name
}

/// Returns whether the student is in a team. A cell such as `none` names no team.
pub(super) fn has_team(student: &Student) -> bool {
    !is_placeholder(&student.team)
}

/// Returns the key of the row of the student's team, if they have one.
pub(super) fn team_key(student: &Student) -> Option<String> {
    has_team(student).then(|| format!("{TEAM_PREFIX}{}", student.team))
}

/// Returns the key of a row as it is written, or `None` if the row names nobody.
pub(super) fn row_key(sheet: &Sheet, line: &[String]) -> Option<String> {
    let id = sheet.cell(line, &["id"]);
    let team = sheet.cell(line, &["team"]);
    if !id.is_empty() {
        Some(id.to_owned())
    } else if !team.is_empty() {
        Some(format!("{TEAM_PREFIX}{team}"))
    } else {
        None
    }
}
