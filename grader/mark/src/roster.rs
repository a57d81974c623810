//! The list of students on the marking page.
//!
//! The page identifies a student by a *key*, a digest that does not reveal the name. The members of
//! a team share one key and one entry in the list.

use std::collections::{BTreeMap, HashMap};

use serde::Serialize;

use moulinette_cohort::CohortError;
use moulinette_cohort::decisions::marking::RequestError;
use moulinette_cohort::decisions::marking::{Progress, Stage};
use moulinette_model::locale::tr;
use moulinette_report::escape;

/// The number of hexadecimal digits in a key.
const KEY_DIGITS: usize = 16;
/// The number of leading digits of a key that the page shows in place of a hidden name.
const ALIAS_DIGITS: usize = 6;

/// Translates between student IDs and keys, the digests by which the page identifies students
/// without their names. Every marker's server gives a student the same key.
pub(crate) struct Keys {
    keys_by_id: HashMap<String, String>,
    members_by_key: HashMap<String, Vec<String>>,
}

/// A student or a team in the page's list.
#[derive(Serialize)]
pub(crate) struct Entry {
    pub(crate) key: String,
    pub(crate) alias: String,
    /// The name of the student, or of the team and its members. `None` if names are hidden.
    pub(crate) name: Option<String>,
    #[serde(rename = "has_earlier")]
    pub(crate) has_marks_on_other_work: bool,
    /// Whether the student, or every member of the team, is excused.
    pub(crate) is_excused: bool,
    pub(crate) criteria: BTreeMap<String, Stage>,
}

impl Keys {
    pub(crate) fn new(overview: &[Progress]) -> Self {
        let mut keys_by_id = HashMap::new();
        let mut members_by_key: HashMap<String, Vec<String>> = HashMap::new();

        // The first member stands for a team, so a member who is excused comes last.
        let mut students = Vec::from_iter(overview);
        students.sort_by_key(|progress| progress.is_excused);
        for progress in students {
            let id = progress.student.to_string();
            let key = key_of(progress);

            members_by_key
                .entry(key.clone())
                .or_default()
                .push(id.clone());
            keys_by_id.insert(id, key);
        }
        Self {
            keys_by_id,
            members_by_key,
        }
    }

    /// Returns the IDs of the students who have `key`: one student, or the members of a team.
    pub(crate) fn members(&self, key: &str) -> Result<&[String], CohortError> {
        let members = self.members_by_key.get(key).map(Vec::as_slice);
        members.ok_or(RequestError::UnknownStudentKey.into())
    }

    /// Returns the key of each student, by ID.
    pub(crate) fn by_id(&self) -> &HashMap<String, String> {
        &self.keys_by_id
    }

    /// Returns all keys in ascending order.
    pub(crate) fn sorted(&self) -> Vec<&str> {
        let mut keys = Vec::from_iter(self.members_by_key.keys().map(String::as_str));
        keys.sort_unstable();
        keys
    }

    /// Returns the ID of the student who has `key`. For a team, returns the ID of the first member,
    /// who stands for all members because they share their work and their hand marks.
    pub(crate) fn id(&self, key: &str) -> Result<&str, CohortError> {
        Ok(&self.members(key)?[0])
    }

    /// Returns the key of the student `id`. Returns `None` for each member of a team but the first,
    /// so that a team is listed once.
    pub(crate) fn key(&self, id: &str) -> Option<&str> {
        let key = self.keys_by_id.get(id)?;
        (self.members_by_key[key][0] == id).then_some(key.as_str())
    }
}

pub(crate) fn key_of(progress: &Progress) -> String {
    let identity = match progress.team.as_str() {
        "" => format!("student {}", progress.student),
        team => format!("team {team}"),
    };
    blake3::hash(identity.as_bytes()).to_hex()[..KEY_DIGITS].to_owned()
}

/// Returns the page's list of students and teams. `overview` says how far the marking of each
/// student has come. The list is sorted by key, a digest that identifies a student or a team
/// without revealing the name. If `hides_names` is set, the list has no names.
pub(crate) fn list(overview: Vec<Progress>, hides_names: bool) -> Vec<Entry> {
    // The members of a team share one key, and so become one item of the list.
    let mut members_by_key: BTreeMap<String, Vec<Progress>> = BTreeMap::new();
    for progress in overview {
        let members = members_by_key.entry(key_of(&progress)).or_default();
        members.push(progress);
    }

    let mut entries = Vec::new();
    for (key, mut members) in members_by_key {
        let first = &members[0];
        let names = Vec::from_iter(members.iter().map(|member| member.name.as_str())).join(", ");
        let (alias, name) = match first.team.as_str() {
            "" => ("marking-student-alias", names),
            team => (
                "marking-team-alias",
                tr!("labelled", label = team, text = names),
            ),
        };

        members.retain(|member| !member.is_excused);
        entries.push(Entry {
            alias: tr!(alias, code = key[..ALIAS_DIGITS].to_uppercase()),
            key,
            name: (!hides_names).then(|| escape::line(&name)),
            has_marks_on_other_work: members.iter().any(|member| member.has_earlier),
            is_excused: members.is_empty(),
            criteria: combine_stages(&members),
        });
    }
    entries
}

/// Returns a team's marking stage for each criterion, by name. If the `members` differ, the team
/// gets the stage that needs the most attention.
fn combine_stages(members: &[Progress]) -> BTreeMap<String, Stage> {
    let mut stages = BTreeMap::new();
    for (name, &stage) in members.iter().flat_map(|member| &member.criteria) {
        let combined = stages.entry(name.clone()).or_insert(stage);
        *combined = stage.max(*combined);
    }
    stages
}
