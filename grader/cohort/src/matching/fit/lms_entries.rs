//! Weighs the name and the number in an entry of a Moodle or Canvas download.

use std::iter;

use super::{Evidence, Fit, same};
use crate::matching::candidate::Candidate;
use crate::matching::spellings::{self, fold};
use crate::{Author, Platform};

/// Returns the folded name, and then what follows each of its dashes, because Moodle before 4.1
/// writes `Group-Full Name` for each member. `Red-Ada Lee` gives `redadalee` and `adalee`.
pub(super) fn folded_endings(name: &str) -> Vec<String> {
    let mut endings = vec![fold(name)];
    for (dash, _) in name.match_indices('-') {
        endings.push(fold(&name[dash + 1..]));
    }
    endings
}

/// Weighs the owner of a Moodle upload, whose name has these [`folded_endings`].
///
/// A Moodle number is a participant's or a group's, so it counts only with a name that agrees.
pub(super) fn weigh_moodle(
    author: &Author,
    endings: &[String],
    candidate: &Candidate<'_>,
    has_groups: bool,
) -> Fit {
    let folded_name = &endings[0];
    // Only the default group has no number, whatever its name in the download's language.
    if author.lms_id.is_empty() {
        return weigh_default_group(folded_name, candidate);
    }

    let roster_number = candidate.number_on(Platform::Moodle);
    let is_same_number = same(roster_number, &author.lms_id);
    let is_similar_name = endings.iter().any(|name| candidate.has_name_like(name));
    let is_anonymous = endings.iter().any(|name| name == "participant");
    let needs_no_name = candidate.student.name.is_empty() && !has_groups;

    let person = if is_same_number && (is_similar_name || is_anonymous || needs_no_name) {
        Evidence::Id
    } else if roster_number.is_empty() && same(&author.name, &candidate.moodle_name) {
        Evidence::Name
    } else if is_similar_name {
        Evidence::Similar
    } else if is_same_number || candidate.has_id(&author.lms_id) {
        Evidence::Part(0)
    } else {
        Evidence::None
    };

    let team = if candidate
        .moodle_teams
        .iter()
        .any(|team| same(&author.name, team))
    {
        Evidence::Name
    } else if same(folded_name, &candidate.team.folded) {
        Evidence::Similar
    } else {
        Evidence::None
    };
    Fit { person, team }
}

/// Weighs an upload of Moodle's default group, which is never more than a suggestion.
fn weigh_default_group(folded_name: &str, candidate: &Candidate<'_>) -> Fit {
    let mut fit = Fit::default();
    if candidate.has_name_like(folded_name) {
        fit.person = Evidence::Similar;
    }
    if spellings::is_default_group(candidate.team.exact)
        || same(folded_name, &candidate.team.folded)
    {
        fit.team = Evidence::Similar;
    }
    fit
}

/// One way to split the name of a Canvas entry into a name and a number.
struct Reading<'a> {
    author: &'a Author,
    folded_name: String,
    /// Whether the entry has no other reading.
    is_only: bool,
    /// Whether the entry's main reading has the name of any student or team of the roster.
    is_name_on_roster: bool,
}

/// Returns the best fit of each candidate with any reading of a Canvas entry.
pub(super) fn weigh_canvas(author: &Author, candidates: &[Candidate<'_>]) -> Vec<Fit> {
    let folded_name = fold(&author.name);
    let is_name_on_roster = candidates.iter().any(|candidate| {
        let is_team_name = candidate.has_team && candidate.canvas_team == author.name;
        is_team_name || candidate.has_name_like(&folded_name)
    });

    let mut best_fits = vec![Fit::default(); candidates.len()];
    for possible_author in iter::once(author).chain(&author.alternatives) {
        // The ID of anonymous grading is no user ID, but may look like one.
        if possible_author.name == "anon" {
            continue;
        }
        let reading = Reading {
            author: possible_author,
            folded_name: fold(&possible_author.name),
            is_only: author.alternatives.is_empty(),
            is_name_on_roster,
        };
        for (best, candidate) in best_fits.iter_mut().zip(candidates) {
            let fit = weigh_reading(&reading, candidate);
            best.person = best.person.max(fit.person);
            best.team = best.team.max(fit.team);
        }
    }
    best_fits
}

/// Weighs one reading of a Canvas entry against one candidate.
///
/// A Canvas number is always a user's, even under a group's name. It is enough by itself, unless
/// the entry has other readings or the name is on the roster. Then the name must agree too.
fn weigh_reading(reading: &Reading<'_>, candidate: &Candidate<'_>) -> Fit {
    let author = reading.author;
    let roster_number = candidate.number_on(Platform::Canvas);
    let is_same_number = same(roster_number, &author.lms_id);
    let is_similar_name = candidate.has_name_like(&reading.folded_name);
    let is_team_name = same(&author.name, &candidate.canvas_team);
    let is_number_enough = reading.is_only && !reading.is_name_on_roster;

    let person = if is_same_number && (is_similar_name || is_team_name || is_number_enough) {
        Evidence::Id
    } else if is_same_number && reading.is_only {
        Evidence::Rival
    } else if roster_number.is_empty() && same(&author.name, &candidate.canvas_name) {
        Evidence::Name
    } else if is_same_number || is_similar_name {
        Evidence::Similar
    } else if candidate.has_id(&author.lms_id) {
        Evidence::Part(0)
    } else {
        Evidence::None
    };

    let team = if roster_number.is_empty() && is_team_name {
        Evidence::Name
    } else if same(&reading.folded_name, &candidate.team.folded) {
        Evidence::Similar
    } else {
        Evidence::None
    };
    Fit { person, team }
}
