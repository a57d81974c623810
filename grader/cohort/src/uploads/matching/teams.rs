//! Shares uploads and submission times among the members of a team.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::candidate::Candidate;
use super::ownership::UploadSet;
use crate::uploads::roster::Line;
use crate::{Attempt, Remark, RemarkKind, Student};
use moulinette_model::locale::msg;

mod doubts;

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

    let teams = members_by_team(lines);
    let has_numbered_teams = doubts::are_mostly_numbered(&teams);
    for (&team, members) in &teams {
        let attempts = team_attempts(members, own_uploads, students);
        let team_time = latest_time(members, students);
        let group_doubt = doubts::review_groups(team, members, lines);
        let name_doubt = doubts::review_name(team, members.len(), has_numbered_teams);

        for &member in members {
            if !lines[member].upload.is_empty() {
                continue;
            }
            let student = &mut students[member];

            // A placeholder in the `team` column, such as `N/A`, makes no team.
            let is_real_team = candidates[member].has_team;
            if is_real_team {
                student.attempts.clone_from(&attempts);
                student.submitted_at = student.submitted_at.or(team_time);
                student.attention.extend(group_doubt.clone());

                let has_work_of_others = own_uploads[member].len() < attempts.len();
                if has_work_of_others {
                    student.attention.extend(name_doubt.clone());
                }
            } else if own_uploads[member].is_empty() && !attempts.is_empty() {
                // The student would have had work if this were a team, so tell the instructor.
                let text = msg!("remark-placeholder-team", team = team);
                student
                    .attention
                    .push(Remark::new(RemarkKind::Roster, text));
            }
        }
    }
    doubts::note_possible_partners(candidates, &teams, students);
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
