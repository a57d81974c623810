//! Decides from the evidence which lines of a roster a claim certainly belongs to.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{self, Candidate, Claim, Evidence, Fit};
use crate::Platform;

/// The grounds of a certain match.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Basis {
    Id,
    Name,
    Team,
}

/// The reason why a claim has no certain match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, derive_more::Display)]
pub(crate) enum Doubt {
    #[display("no identifier or name fits")]
    Unknown,
    #[display("the fit is not exact, or a number, name or email address differs")]
    Inexact,
    #[display("several students or teams fit")]
    Ambiguous,
    #[display("the name is that of a team and of a student")]
    TeamOrStudent,
    #[display("that team name stands for having no team")]
    Placeholder,
    #[display("the same name appears with different numbers or addresses")]
    Namesakes,
}

/// The owners of a claim.
#[derive(Debug, Clone)]
pub(super) struct Decision {
    /// Indices of lines: the owners if the match is certain, and otherwise the possible ones.
    pub lines: Vec<usize>,
    pub outcome: Result<Basis, Doubt>,
}

/// Decides each claim.
pub(super) fn decide_all(claims: &[Claim<'_>], candidates: &[Candidate<'_>]) -> Vec<Decision> {
    let is_default_group = |claim: &Claim<'_>| matches!(claim, Claim::Author(Platform::Moodle, author) if author.lms_id.is_empty());
    let has_groups =
        candidates.iter().any(|line| line.has_team) || claims.iter().any(is_default_group);
    let decide = |claim: &Claim<'_>| {
        decide(
            *claim,
            &evidence::weigh(*claim, candidates, has_groups),
            candidates,
        )
    };
    let mut decisions: Vec<Decision> = claims.iter().map(decide).collect();

    // A name proves nothing if two different authors of one platform lead to the same owner.
    let mut by_owner: BTreeMap<(bool, Vec<usize>), Vec<usize>> = BTreeMap::new();
    for (index, decision) in decisions.iter().enumerate() {
        if let Ok(basis) = decision.outcome {
            let owner = (basis == Basis::Team, decision.lines.clone());
            by_owner.entry(owner).or_default().push(index);
        }
    }
    for indices in by_owner.values() {
        for &index in indices {
            let is_contested = indices
                .iter()
                .any(|other| are_rivals(claims[index], claims[*other]));
            if is_contested && decisions[index].outcome != Ok(Basis::Id) {
                decisions[index].outcome = Err(Doubt::Namesakes);
            }
        }
    }
    decisions
}

fn are_rivals(a: Claim<'_>, b: Claim<'_>) -> bool {
    match (a, b) {
        (Claim::Author(first, _), Claim::Author(second, _)) if first != second => false,
        _ => a != b,
    }
}

fn decide(claim: Claim<'_>, fits: &[Fit], candidates: &[Candidate<'_>]) -> Decision {
    let select = |keep: &dyn Fn(&Fit) -> bool| -> Vec<usize> {
        (0..fits.len()).filter(|at| keep(&fits[*at])).collect()
    };
    let persons = |least| select(&|fit| fit.person >= least);
    let members = |least| select(&|fit| fit.team >= least);
    let team_of = |at: &usize| candidates[*at].student.team.as_str();
    // A team and its member are the same owner, since members share their uploads.
    let are_with = |lines: &[usize], at: usize| {
        let mut lines = lines.iter();
        lines.all(|other| {
            *other == at || (candidates[at].has_team && team_of(other) == team_of(&at))
        })
    };
    let platform = match claim {
        Claim::Author(platform, _) => Some(platform),
        Claim::Student(_) => None,
    };
    let is_folder = platform == Some(Platform::Folders);
    let named_teams: BTreeSet<&str> = members(Evidence::Name).iter().map(team_of).collect();
    let sure = |basis, lines| Decision {
        lines,
        outcome: Ok(basis),
    };

    let identified = persons(Evidence::Id);
    if let [at] = identified[..] {
        // Only in a folder's name can an identifier be confused with somebody's name.
        let rivals = select(&|fit| {
            fit.person == Evidence::Rival || (is_folder && fit.person == Evidence::Name)
        });
        let may_be_team =
            platform != Some(Platform::Canvas) && !are_with(&members(Evidence::Rival), at);
        if rivals.is_empty() && !may_be_team {
            return sure(Basis::Id, identified);
        }
    } else if !identified.is_empty() {
        // Two students have the identifier.
    } else if let (1, Some(&at)) = (named_teams.len(), members(Evidence::Name).first()) {
        if candidates[at].has_team && are_with(&persons(Evidence::Rival), at) {
            return sure(Basis::Team, members(Evidence::Name));
        }
    } else if let [at] = persons(Evidence::Similar)[..]
        && fits[at].person == Evidence::Name
        && are_with(&members(Evidence::Similar), at)
    {
        return sure(Basis::Name, vec![at]);
    }
    suggest(fits, candidates)
}

/// Lists the lines that fit best, with the reason why that is not enough.
fn suggest(fits: &[Fit], candidates: &[Candidate<'_>]) -> Decision {
    let strength = |at: usize| fits[at].person.max(fits[at].team);
    let best = (0..fits.len()).map(strength).max().unwrap_or_default();
    let least = match best {
        Evidence::Name => Evidence::Similar,
        other => other.clamp(Evidence::Part(0), Evidence::Rival),
    };
    let lines: Vec<usize> = (0..fits.len())
        .filter(|at| strength(*at) >= least)
        .collect();
    let (members, persons): (Vec<usize>, Vec<usize>) =
        lines.iter().partition(|at| fits[**at].team >= least);
    let teams: BTreeSet<&str> = members
        .iter()
        .map(|at| candidates[*at].student.team.as_str())
        .collect();
    let doubt = match (persons.len(), teams.len()) {
        (0, 0) => Doubt::Unknown,
        (0, 1) if !candidates[members[0]].has_team => Doubt::Placeholder,
        (0, 1) | (1, 0) => Doubt::Inexact,
        (1.., 1..) => Doubt::TeamOrStudent,
        _ => Doubt::Ambiguous,
    };
    Decision {
        lines,
        outcome: Err(doubt),
    }
}
