//! Finds reasons to doubt that a roster's column of teams means what it says.

use std::collections::BTreeMap;

use crate::uploads::matching::candidate::Candidate;
use crate::uploads::matching::spellings::{fold_spelling, is_placeholder};
use crate::uploads::roster::Line;
use crate::{Remark, RemarkKind, Student};
use moulinette_model::locale::msg;

/// The most members of a team that raise no doubt.
const MAX_USUAL_MEMBERS: usize = 6;

/// The most digits of a number that names a team, even if it is a student's ID too.
const MAX_TEAM_DIGITS: usize = 3;

/// The fewest letters of a word that can identify a team or a person.
const MIN_LETTERS: usize = 3;

/// The words that many teams have in their names, without case and accents.
const COMMON_WORDS: [&str; 11] = [
    "and", "avec", "binome", "equipe", "group", "groupe", "les", "pair", "team", "the", "with",
];

/// The indices of the members of each team in the roster, by the team's name.
type Teams<'a> = BTreeMap<&'a str, Vec<usize>>;

/// Returns whether at least two of the `teams`, and more than half of them, have a digit in their name.
pub(super) fn are_mostly_numbered(teams: &Teams<'_>) -> bool {
    let names = Vec::from_iter(teams.keys().filter(|team| !is_placeholder(team)));
    let numbered = names.iter().filter(|team| has_digit(team)).count();
    numbered >= 2 && 2 * numbered > names.len()
}

fn has_digit(text: &str) -> bool {
    text.contains(|it: char| it.is_ascii_digit())
}

/// Returns a remark if `team`, which has `count` members, may be no team's name. It may be a tutorial
/// group, a note such as "pending", or "yes" in any language.
pub(super) fn review_name(team: &str, count: usize, has_numbered_teams: bool) -> Option<Remark> {
    let is_unlike_others = has_numbered_teams && !has_digit(team);
    if count <= MAX_USUAL_MEMBERS && !is_unlike_others {
        return None;
    }

    let count = count.to_string();
    let text = msg!("remark-unusual-team", team = team, count = count);
    Some(Remark::new(RemarkKind::Identity, text))
}

/// Returns a remark if the `members` of `team` are in several tutorial groups, each of which may
/// have a team of that name.
pub(super) fn review_groups(team: &str, members: &[usize], lines: &[Line]) -> Option<Remark> {
    let mut groups = BTreeMap::new();
    for &member in members {
        let group = lines[member].group.as_str();
        if !group.is_empty() {
            groups.insert(group.to_lowercase(), group);
        }
    }
    if groups.len() <= 1 {
        return None;
    }

    let names = Vec::from_iter(groups.into_values()).join(", ");
    let text = msg!("remark-team-in-groups", team = team, groups = names);
    Some(Remark::new(RemarkKind::Identity, text))
}

/// Adds a remark to each of the `students` who has no work, but may be the partner of a student who has.
pub(super) fn note_possible_partners(
    candidates: &[Candidate<'_>],
    teams: &Teams<'_>,
    students: &mut [Student],
) {
    for (first, second) in list_possible_partners(candidates, teams) {
        for (absentee, author) in [(first, second), (second, first)] {
            if !students[absentee].attempts.is_empty() || students[author].attempts.is_empty() {
                continue;
            }

            let partner = students[author].id.to_string();
            let team = candidates[first].team.exact;
            let text = msg!("remark-possible-partner", id = partner, team = team);
            let student = &mut students[absentee];
            if !student.has_concern(RemarkKind::Identity) {
                let remark = Remark::new(RemarkKind::Identity, text);
                student.attention.push(remark);
            }
        }
    }
}

/// Returns the pairs of students of different `teams`, of whom the first is alone in a team. The name
/// of that team resembles the second student's name, or the name of the second student's team.
fn list_possible_partners(candidates: &[Candidate<'_>], teams: &Teams<'_>) -> Vec<(usize, usize)> {
    let mut by_name: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (index, candidate) in candidates.iter().enumerate() {
        for name in list_names(candidate) {
            by_name.entry(name).or_default().push(index);
        }
    }

    let mut pairs = Vec::new();
    for members in teams.values() {
        if let [member] = members[..]
            && candidates[member].has_team
        {
            let keys = list_keys(candidates[member].team.exact);
            let named = keys.iter().filter_map(|key| by_name.get(key));
            let others = named.flatten().filter(|it| **it != member);
            pairs.extend(others.map(|&other| (member, other)));
        }
    }
    pairs
}

/// Returns the folded texts by which a partner may refer to `candidate` in the column of teams.
fn list_names(candidate: &Candidate<'_>) -> Vec<String> {
    let mut names = candidate.rotations.clone();
    names.extend(candidate.student.name.split(' ').map(fold_spelling));
    names.extend(candidate.identifiers.iter().map(|id| id.folded.clone()));
    names.retain(|name| name.len() > MAX_TEAM_DIGITS || name.parse::<u32>().is_err());

    if candidate.has_team {
        names.extend(list_keys(candidate.team.exact));
    }
    names
}

/// Returns the folded texts that another spelling of `team` may share: the whole name, and its
/// numbers or else its words. `Team 03` has the key `3`, and `Les Crabes` the key `crabes`.
fn list_keys(team: &str) -> Vec<String> {
    let mut keys = vec![fold_spelling(team)];

    if has_digit(team) {
        let runs = team.split(|it: char| !it.is_ascii_digit());
        let numbers = runs.filter_map(|digits| digits.parse::<u64>().ok());
        keys.push(Vec::from_iter(numbers.map(|it| it.to_string())).join("."));
        return keys;
    }

    for word in team
        .split(|it: char| !it.is_alphabetic())
        .map(fold_spelling)
    {
        if word.len() >= MIN_LETTERS && !COMMON_WORDS.contains(&word.as_str()) {
            keys.push(word);
        }
    }
    keys
}
