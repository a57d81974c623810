//! Shares uploads and submission times among the members of a team.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::candidate::Candidate;
use super::ownership::UploadSet;
use crate::uploads::roster::Line;
use crate::{Attempt, Remark, RemarkKind, Student};
use moulinette_model::locale::msg;

/// The most members of a team that raise no doubt.
const MAX_USUAL_MEMBERS: usize = 6;

/// Sets each student's attempts to their own uploads and those of their team. A member without a
/// submission time gets the team's latest time.
///
/// All slices have an element for each line of the roster. `candidates` are the lines prepared for
/// matching, and `own_uploads` has the indices of the uploads that were matched to each line.
///
/// The roster's `upload` column can name a student's uploads. Such a student keeps only these
/// uploads, although the other members of the team get them too.
pub(super) fn give_attempts(
    lines: &[Line],
    candidates: &[Candidate<'_>],
    own_uploads: &[UploadSet],
    students: &mut [Student],
) {
    for (student, own) in students.iter_mut().zip(own_uploads) {
        student.attempts = own.iter().copied().map(Attempt::of).collect();
    }

    for (team, members) in members_by_team(lines) {
        let attempts = team_attempts(&members, own_uploads, students);
        let team_time = latest_time(&members, students);
        let doubt = review_groups(team, &members, lines).or_else(|| review_size(team, &members));

        for member in members {
            if !lines[member].upload.is_empty() {
                continue;
            }
            let student = &mut students[member];

            // A placeholder in the `team` column, such as `N/A`, makes no team.
            let is_real_team = candidates[member].has_team;
            if is_real_team {
                student.attempts.clone_from(&attempts);
                student.submitted_at = student.submitted_at.or(team_time);
                student.attention.extend(doubt.clone());
            } else if own_uploads[member].is_empty() && !attempts.is_empty() {
                // The student would have had work if this were a team, so tell the instructor.
                let text = msg!("remark-placeholder-team", team = team);
                student
                    .attention
                    .push(Remark::new(RemarkKind::Roster, text));
            }
        }
    }
}

/// Returns a remark if `team` has so many `members` that its name may mean something else, such as a
/// tutorial group, or "yes" in any language.
fn review_size(team: &str, members: &[usize]) -> Option<Remark> {
    let count = members.len().to_string();
    let text = msg!("remark-large-team", team = team, count = count);
    (members.len() > MAX_USUAL_MEMBERS).then(|| Remark::new(RemarkKind::Identity, text))
}

/// Returns a remark if the `members` of `team` are in several tutorial groups, each of which may
/// have a team of that name.
fn review_groups(team: &str, members: &[usize], lines: &[Line]) -> Option<Remark> {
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

/// Groups the indices of `lines` by the name in their `team` column. Lines without a team are left
/// out.
fn members_by_team(lines: &[Line]) -> BTreeMap<&str, Vec<usize>> {
    let mut teams: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, line) in lines.iter().enumerate() {
        if !line.student.team.is_empty() {
            teams.entry(&line.student.team).or_default().push(index);
        }
    }
    teams
}

/// Returns an attempt for each upload of any of a team's `members`, in order of arrival. `members`
/// are indices into `students`, and into `own_uploads`, which has the indices of each student's own
/// uploads.
///
/// If members upload separately, each attempt gets the latest submission time of the members who
/// uploaded it. Otherwise the attempts have no time yet.
fn team_attempts(
    members: &[usize],
    own_uploads: &[UploadSet],
    students: &[Student],
) -> Vec<Attempt> {
    let mut team_uploads = UploadSet::new();
    for &member in members {
        team_uploads.extend(&own_uploads[member]);
    }

    // Members upload separately if one of them has some of the team's uploads, but not all.
    let upload_separately = members.iter().any(|&member| {
        let own = &own_uploads[member];
        !own.is_empty() && *own != team_uploads
    });

    let mut attempts = Vec::new();
    for upload in team_uploads {
        let mut attempt = Attempt::of(upload);
        if upload_separately {
            let mut authors = members.to_vec();
            authors.retain(|&member| own_uploads[member].contains(&upload));
            attempt.submitted_at = latest_time(&authors, students);
        }
        attempts.push(attempt);
    }
    attempts
}

fn latest_time(members: &[usize], students: &[Student]) -> Option<Timestamp> {
    members
        .iter()
        .filter_map(|&member| students[member].submitted_at)
        .max()
}
