//! Works out how well the name and the number of an upload's author in a Moodle or Canvas download
//! fit a student of the roster.

use std::iter;

use super::{Evidence, Fit, known_and_equal};
use crate::uploads::matching::candidate::Candidate;
use crate::uploads::matching::spellings::{self, fold_spelling};
use crate::{Author, Platform};

/// The weakest evidence that an upload is a student's: a number in the upload's name is the
/// student's number, but the names do not agree.
const ONLY_A_NUMBER: Evidence = Evidence::Part(0);

/// Returns the whole name and the text after each of its dashes, all without case, accents and
/// punctuation. `Red-Ada Lee` gives `redadalee` and `adalee`.
///
/// Moodle before 4.1 writes `Group-Full Name` for each member of a group.
pub(crate) fn folded_endings(name: &str) -> Vec<String> {
    let mut endings = vec![fold_spelling(name)];
    for (dash, _) in name.match_indices('-') {
        endings.push(fold_spelling(&name[dash + 1..]));
    }
    endings
}

/// Returns the evidence that the `author` of a Moodle upload is the candidate, a student of the
/// roster, and the evidence that it is the candidate's team. From strongest to weakest, that is an
/// ID, an exact name, a similar name, or only a number.
///
/// `endings` has the author's whole name and then what follows each of its dashes, all without
/// case, accents and punctuation. `has_groups` says that uploads may be by groups.
pub(super) fn weigh_moodle(
    author: &Author,
    endings: &[String],
    candidate: &Candidate<'_>,
    has_groups: bool,
) -> Fit {
    let folded_name = &endings[0];

    // Only Moodle's default group, which holds the students without a group, has no number.
    if author.lms_id.is_empty() {
        return weigh_default_group(folded_name, candidate);
    }

    let roster_number = candidate.number_on(Platform::Moodle);
    let is_same_number = known_and_equal(roster_number, &author.lms_id);
    let is_similar_name = endings.iter().any(|name| candidate.has_name_like(name));
    let is_anonymous = endings.iter().any(|name| name == "participant");
    let needs_no_name = candidate.student.name.is_empty() && !has_groups;

    // A Moodle number may be a participant's or a group's, so it identifies a person only if the
    // name agrees. There are two exceptions. Under blind marking, everybody is called
    // `Participant`. And without groups, the number is enough for a student whose name the roster
    // lacks.
    //
    // An exact name gives `Evidence::Name` only if the roster has no Moodle number for the student.
    let person = if is_same_number && (is_similar_name || is_anonymous || needs_no_name) {
        Evidence::Id
    } else if roster_number.is_empty()
        && spellings::is_same_name(&author.name, &candidate.moodle_name)
    {
        Evidence::Name
    } else if is_similar_name {
        Evidence::Similar
    } else if is_same_number || candidate.has_id(&author.lms_id) {
        ONLY_A_NUMBER
    } else {
        Evidence::None
    };

    let team = if candidate
        .moodle_team_spellings
        .iter()
        .any(|team| known_and_equal(&author.name, team))
    {
        Evidence::Name
    } else if known_and_equal(folded_name, &candidate.team.folded) {
        Evidence::Similar
    } else {
        Evidence::None
    };
    Fit { person, team }
}

/// Returns how well an upload of Moodle's default group, which holds the students without a group,
/// fits `candidate`. The fit is never enough for a match, only for a suggestion. `folded_name` is
/// the author's name without case, accents and punctuation.
fn weigh_default_group(folded_name: &str, candidate: &Candidate<'_>) -> Fit {
    let mut fit = Fit::default();
    if candidate.has_name_like(folded_name) {
        fit.person = Evidence::Similar;
    }
    if spellings::is_default_group(candidate.team.exact)
        || known_and_equal(folded_name, &candidate.team.folded)
    {
        fit.team = Evidence::Similar;
    }
    fit
}

/// One way to split the name of a file in a Canvas download into the author's name and number.
struct Reading<'a> {
    author: &'a Author,
    folded_name: String,
    /// Whether this is the only way to split the name of the Canvas file into an author's name and
    /// number.
    is_only: bool,
    /// Whether the roster has a student or team with the name of the upload's author. If the file's
    /// name can be split in several ways, the likeliest author is used.
    is_name_on_roster: bool,
}

/// Returns how well the `author` of a file in a Canvas download fits each of `candidates`, the
/// lines of the roster.
///
/// A file name such as `ada_2_101_9001_hw.zip` can be split into a name and a user ID in several
/// ways. Each way is called a reading: `author` is the first, and `author.alternatives` are the
/// others.
///
/// A `Fit` has the evidence that the author is the candidate, and the evidence that the author is
/// the candidate's team. For each of the two, the strongest evidence of any reading counts.
pub(super) fn weigh_canvas(author: &Author, candidates: &[&Candidate<'_>]) -> Vec<Fit> {
    // If the author's name belongs to somebody on the roster, an equal user ID is not enough for a
    // match: the name must agree too.
    let folded_name = fold_spelling(&author.name);
    let is_name_on_roster = candidates.iter().any(|candidate| {
        let is_team_name = candidate.has_team && candidate.canvas_team == author.name;
        is_team_name || candidate.has_name_like(&folded_name)
    });

    let mut best_fits = vec![Fit::default(); candidates.len()];
    for possible_author in iter::once(author).chain(&author.alternatives) {
        // With anonymous grading, Canvas writes `anon` and an ID that is no user ID, although it
        // may look like one.
        if possible_author.name == "anon" {
            continue;
        }
        let reading = Reading {
            author: possible_author,
            folded_name: fold_spelling(&possible_author.name),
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

/// Returns the evidence that a file in a Canvas download is by `candidate`, a student of the
/// roster, and the evidence that the file is by the candidate's team. `reading` is one way to split
/// the file's name into the author's name and user number.
///
/// A Canvas number always identifies a user, even in a file that has a group's name. The number
/// alone is enough for a match, with two exceptions, in which the name must agree too:
///
/// - The file's name can be split in more than one way.
/// - The author's name is that of some student or team on the roster.
fn weigh_reading(reading: &Reading<'_>, candidate: &Candidate<'_>) -> Fit {
    let author = reading.author;
    let roster_number = candidate.number_on(Platform::Canvas);
    let is_same_number = known_and_equal(roster_number, &author.lms_id);
    let is_similar_name = candidate.has_name_like(&reading.folded_name);
    let is_team_name = known_and_equal(&author.name, &candidate.canvas_team);
    let is_number_enough = reading.is_only && !reading.is_name_on_roster;

    // The cases go from the strongest evidence to the weakest. An exact name, here and for the team
    // below, gives `Name` only if the roster has no Canvas number to decide by.
    let person = if is_same_number && (is_similar_name || is_team_name || is_number_enough) {
        Evidence::Id
    } else if is_same_number && reading.is_only {
        // The number is this student's, but the name is somebody else's. That is no match, but puts
        // any other match in doubt.
        Evidence::Rival
    } else if roster_number.is_empty() && known_and_equal(&author.name, &candidate.canvas_name) {
        Evidence::Name
    } else if is_same_number || is_similar_name {
        Evidence::Similar
    } else if candidate.has_id(&author.lms_id) {
        ONLY_A_NUMBER
    } else {
        Evidence::None
    };

    let team = if roster_number.is_empty() && is_team_name {
        Evidence::Name
    } else if known_and_equal(&reading.folded_name, &candidate.team.folded) {
        Evidence::Similar
    } else {
        Evidence::None
    };
    Fit { person, team }
}
