//! Decides which lines of a roster a claim certainly belongs to. A *claim* is an identity that is
//! sought in the roster, such as the author of an upload.

use std::collections::{BTreeMap, BTreeSet};

use super::candidate::Candidate;
use super::fit::{self, Claim, Evidence, Fit};
use super::shortlist::Index;
use crate::Platform;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The kind of evidence that made a match certain: an identifier, a student's name or a team's
/// name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    Id,
    Name,
    Team,
}

/// The reason why an identity, such as the author of an upload, has no certain match in the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// No identifier or name fits.
    Unknown,
    /// The fit is not exact, or a number, name or email address differs.
    Inexact,
    /// Several students or teams fit.
    Ambiguous,
    /// The name is that of a team and of a student.
    TeamOrStudent,
    /// That team name stands for having no team.
    Placeholder,
    /// The same name appears with different numbers or addresses.
    Namesakes,
}

impl Doubt {
    /// Gives the reason as a part of a sentence.
    pub(crate) fn describe(self) -> Message {
        match self {
            Self::Unknown => msg!("remark-no-fit"),
            Self::Inexact => msg!("remark-inexact"),
            Self::Ambiguous => msg!("remark-several-fit"),
            Self::TeamOrStudent => msg!("remark-team-and-student"),
            Self::Placeholder => msg!("remark-no-team"),
            Self::Namesakes => msg!("remark-namesakes"),
        }
    }
}

/// The result of seeking one identity, such as the author of an upload, in the roster.
#[derive(Debug, Clone)]
pub(super) struct Decision {
    /// The indices of the roster's lines that fit: the owners if the match is certain, and
    /// otherwise the possible owners.
    pub(super) fitting_lines: Vec<usize>,
    pub(super) outcome: Result<Basis, Doubt>,
}

impl Decision {
    fn certain(basis: Basis, lines: Vec<usize>) -> Self {
        Self {
            fitting_lines: lines,
            outcome: Ok(basis),
        }
    }
}

/// Seeks each of `claims` among `candidates`, the lines of the roster. A claim is an identity, such
/// as the author of an upload. Returns the matching lines for each claim, and whether the match is
/// certain.
pub(super) fn decide_all(claims: &[Claim<'_>], candidates: &[Candidate<'_>]) -> Vec<Decision> {
    let has_groups = candidates.iter().any(|candidate| candidate.has_team)
        || claims.iter().any(is_default_group);

    let index = Index::new(candidates);

    let mut decisions = Vec::new();
    for &claim in claims {
        let lines = index.find(claim);
        let shortlist = Vec::from_iter(lines.iter().map(|&line| &candidates[line]));
        let weighed = WeighedClaim {
            claim,
            candidates: &shortlist,
            fits: fit::weigh(claim, &shortlist, has_groups),
        };
        let mut decision = match weighed.find_certain_owner() {
            Some(decision) => decision,
            None => weighed.list_possible_owners(),
        };

        // Turn the positions in the shortlist into lines of the roster.
        for position in &mut decision.fitting_lines {
            *position = lines[*position];
        }
        decisions.push(decision);
    }

    doubt_namesakes(claims, &mut decisions);
    decisions
}

/// Returns whether `claim` is the author of an upload by Moodle's default group, which is the only
/// Moodle author without a number.
fn is_default_group(claim: &Claim<'_>) -> bool {
    matches!(claim, Claim::Author(Platform::Moodle, author) if author.lms_id.is_empty())
}

/// Makes matches by name doubtful if two different authors have matched the same student or team.
/// The name then proves nothing. Matches by identifier stay certain. `decisions` has the match for
/// each of `claims`, the identities that were sought in the roster.
fn doubt_namesakes(claims: &[Claim<'_>], decisions: &mut [Decision]) {
    let mut claims_by_owner: BTreeMap<(bool, Vec<usize>), Vec<usize>> = BTreeMap::new();
    for (index, decision) in decisions.iter().enumerate() {
        if let Ok(basis) = decision.outcome {
            let is_team = basis == Basis::Team;
            let owner = (is_team, decision.fitting_lines.clone());
            claims_by_owner.entry(owner).or_default().push(index);
        }
    }

    for same_owner in claims_by_owner.values() {
        for &index in same_owner {
            let is_contested = same_owner
                .iter()
                .any(|&other| are_rivals(claims[index], claims[other]));
            if is_contested && decisions[index].outcome != Ok(Basis::Id) {
                decisions[index].outcome = Err(Doubt::Namesakes);
            }
        }
    }
}

/// Returns whether `a` and `b`, two identities that are sought in the roster, are different people
/// or teams. Returns `false` for authors on different platforms, because their identities cannot be
/// compared.
fn are_rivals(a: Claim<'_>, b: Claim<'_>) -> bool {
    match (a, b) {
        (Claim::Author(first, _), Claim::Author(second, _)) if first != second => false,
        _ => a != b,
    }
}

/// An identity that is sought in the roster (the *claim*), with how well it fits each line of its
/// [shortlist](super::shortlist). Lines are given by their positions in that list.
struct WeighedClaim<'a> {
    claim: Claim<'a>,
    candidates: &'a [&'a Candidate<'a>],
    fits: Vec<Fit>,
}

impl WeighedClaim<'_> {
    /// Returns the student or team of the roster that the sought identity certainly is, if there is
    /// one.
    ///
    /// Tries an identifier, a team's name and a student's name, in this order. If one of these fits
    /// but is in doubt, the later ones are not tried.
    fn find_certain_owner(&self) -> Option<Decision> {
        match self.persons_with(Evidence::Id)[..] {
            [] => {}
            [line] => return self.match_by_id(line),
            // Several students have the identifier.
            _ => return None,
        }

        let named_members = self.members_with(Evidence::Name);
        if self.count_teams(&named_members) == 1 {
            return self.match_by_team(named_members);
        }
        self.match_by_name()
    }

    /// Returns a certain match with `line`, the only line of the roster that has the sought
    /// identifier. Returns `None` if the identity could also mean another student, or a team that
    /// the student is not in.
    fn match_by_id(&self, line: usize) -> Option<Decision> {
        // Only in a folder's name can an identifier be confused with somebody's name.
        let is_folder = matches!(self.claim, Claim::Author(Platform::Folders, _));
        let has_rival = self.fits.iter().any(|fit| {
            fit.person == Evidence::Rival || (is_folder && fit.person == Evidence::Name)
        });

        // A Canvas number is a user's even under the name of a group.
        let is_canvas = matches!(self.claim, Claim::Author(Platform::Canvas, _));
        let may_be_other_team =
            !is_canvas && !self.are_one_owner(line, &self.members_with(Evidence::Rival));

        if has_rival || may_be_other_team {
            return None;
        }
        Some(Decision::certain(Basis::Id, vec![line]))
    }

    /// Returns a certain match with `members`, the roster's lines of the only team that has the
    /// sought name. Returns `None` if that name is a placeholder such as `N/A`, or could also mean
    /// a student outside the team.
    fn match_by_team(&self, members: Vec<usize>) -> Option<Decision> {
        let member = members[0];
        let is_real_team = self.candidates[member].has_team;
        if !is_real_team || !self.are_one_owner(member, &self.persons_with(Evidence::Rival)) {
            return None;
        }
        Some(Decision::certain(Basis::Team, members))
    }

    /// Returns a certain match with the student who has exactly the sought name, if no other
    /// student or team has a similar name.
    fn match_by_name(&self) -> Option<Decision> {
        let [line] = self.persons_with(Evidence::Similar)[..] else {
            return None;
        };
        let is_exact = self.fits[line].person == Evidence::Name;
        if !is_exact || !self.are_one_owner(line, &self.members_with(Evidence::Similar)) {
            return None;
        }
        Some(Decision::certain(Basis::Name, vec![line]))
    }

    /// Returns the lines of the roster that fit the sought identity best, with the reason why the
    /// match is not certain.
    fn list_possible_owners(&self) -> Decision {
        let threshold = self.threshold_for_suggestions();
        let lines = self.lines_where(|fit| fit.strongest() >= threshold);

        // A line that fits both as a person and by its team counts for the team.
        let members = self.members_with(threshold);
        let person_count = lines.len() - members.len();
        let team_count = self.count_teams(&members);

        let doubt = match (person_count, team_count) {
            (0, 0) => Doubt::Unknown,
            (0, 1) if !self.candidates[members[0]].has_team => Doubt::Placeholder,
            (0, 1) | (1, 0) => Doubt::Inexact,
            (1.., 1..) => Doubt::TeamOrStudent,
            _ => Doubt::Ambiguous,
        };
        Decision {
            fitting_lines: lines,
            outcome: Err(doubt),
        }
    }

    /// Returns the least evidence that a line of the roster needs to be suggested as a possible
    /// owner of an upload.
    ///
    /// This is the evidence of the line that fits best, or one level less where weaker lines
    /// compete with that line. For example, if a name matches exactly, lines with a similar name
    /// are suggested too.
    fn threshold_for_suggestions(&self) -> Evidence {
        let best = self.fits.iter().map(Fit::strongest).max();
        match best.unwrap_or_default() {
            Evidence::Id | Evidence::Rival => Evidence::Rival,
            Evidence::Name | Evidence::Similar => Evidence::Similar,
            Evidence::Part(length) => Evidence::Part(length),
            // No line reaches this.
            Evidence::None => Evidence::Part(0),
        }
    }

    /// Returns the indices of the roster's lines whose student fits the sought identity with at
    /// least the evidence `least`.
    fn persons_with(&self, least: Evidence) -> Vec<usize> {
        self.lines_where(|fit| fit.person >= least)
    }

    /// Returns the indices of the roster's lines whose team fits the sought identity with at least
    /// the evidence `least`.
    fn members_with(&self, least: Evidence) -> Vec<usize> {
        self.lines_where(|fit| fit.team >= least)
    }

    fn lines_where(&self, condition: impl Fn(&Fit) -> bool) -> Vec<usize> {
        (0..self.fits.len())
            .filter(|&line| condition(&self.fits[line]))
            .collect()
    }

    /// Returns whether each of `others` is `line` itself or a teammate of that student. All
    /// arguments are indices of the roster's lines. A team and its member are the same owner, since
    /// members share their uploads.
    fn are_one_owner(&self, line: usize, others: &[usize]) -> bool {
        let has_team = self.candidates[line].has_team;
        others
            .iter()
            .all(|&other| other == line || (has_team && self.team_of(other) == self.team_of(line)))
    }

    fn count_teams(&self, lines: &[usize]) -> usize {
        let teams: BTreeSet<&str> = lines.iter().map(|&line| self.team_of(line)).collect();
        teams.len()
    }

    fn team_of(&self, line: usize) -> &str {
        &self.candidates[line].student.team
    }
}
