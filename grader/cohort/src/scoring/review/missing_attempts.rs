//! Finds attempts that a platform lists, that the class cannot grade, and that could count.
//!
//! Gradescope and Classroom 50 list all attempts of a student, but a download has the files of only
//! one attempt. Their readers record the times of the other attempts in
//! [`Found::unexported_times`](crate::Found::unexported_times), and the same rule applies to both
//! platforms.

use jiff::Timestamp;

use crate::{ClassState, Platform, Remark, RemarkKind, Student};
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::locale::msg;

/// An attempt that a platform lists, and whose files no download has brought.
struct MissingAttempt {
    time: Timestamp,
    platform: Platform,
}

/// Returns a remark if a *missing* attempt could count in place of the student's attempt `number`.
/// A missing attempt is listed by Gradescope or Classroom 50, but no download has its files.
///
/// A later attempt is always reported, because the student probably meant it to count. An earlier
/// attempt is reported only if `choice`, the way in which the attempt that counts is selected,
/// takes the best attempt.
pub(super) fn review(
    state: &ClassState,
    student: &Student,
    number: usize,
    choice: Choice,
) -> Option<Remark> {
    let missing = find_latest_missing(state, student)?;

    // Compare the platform's own times if possible, because a roster may have corrected ours.
    let counted = student.attempt(number);
    let time_on_platform = state.upload_of(counted).found.submitted_at;
    let counted_time = time_on_platform.or(counted.submitted_at);
    let is_later = counted_time.is_none_or(|time| missing.time > time);

    let problem = if is_later {
        let time = missing.time;
        msg!("remark-missing-later", time = format!("{time:.0}"))
    } else if choice == Choice::Rule(AttemptRule::Best) {
        msg!("remark-missing-earlier")
    } else {
        return None;
    };
    let remedy = match missing.platform {
        Platform::Gradescope => msg!("remark-activate-attempt"),
        _ => msg!("remark-check-out-attempt"),
    };
    let text = msg!("remark-missing-attempt", problem = problem, remedy = remedy);
    Some(Remark::new(RemarkKind::Attempts, text))
}

/// Returns the student's latest attempt that a download lists, but whose files no download has
/// brought.
fn find_latest_missing(state: &ClassState, student: &Student) -> Option<MissingAttempt> {
    let mut stored_times = Vec::new();
    let mut listed = Vec::new();
    for attempt in &student.attempts {
        let found = &state.upload_of(attempt).found;
        stored_times.extend(found.submitted_at);
        for &time in &found.unexported_times {
            let platform = found.platform;
            listed.push(MissingAttempt { time, platform });
        }
    }

    listed.retain(|attempt| !stored_times.contains(&attempt.time));
    listed.into_iter().max_by_key(|attempt| attempt.time)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Attempt, Found, Upload};

    const BEST: Choice = Choice::Rule(AttemptRule::Best);
    const LATEST: Choice = Choice::Rule(AttemptRule::Latest);

    fn january(day: &u8) -> Timestamp {
        format!("2027-01-{day:02}T12:00Z").parse().unwrap()
    }

    /// Returns whether a student is listed when their first upload counts. Each upload is given as
    /// its own day and the days of the other attempts that its download lists.
    fn is_listed(platform: Platform, uploads: &[(u8, &[u8])], choice: Choice) -> bool {
        let mut state = ClassState::default();
        let mut student = Student::default();
        for (index, (day, other_days)) in uploads.iter().enumerate() {
            let found = Found {
                platform,
                submitted_at: Some(january(day)),
                unexported_times: other_days.iter().map(january).collect(),
                ..Found::default()
            };
            state.uploads.push(Upload {
                found,
                ..Upload::default()
            });
            student.attempts.push(Attempt::of(index));
        }
        review(&state, &student, 1, choice).is_some()
    }

    #[test]
    fn missing_attempt_is_reported_if_it_could_count() {
        for platform in [Platform::Gradescope, Platform::Classroom50] {
            assert!(is_listed(platform, &[(5, &[4])], BEST));
            assert!(!is_listed(platform, &[(5, &[4])], LATEST));
            assert!(!is_listed(platform, &[(5, &[4])], Choice::Attempt(1)));

            for choice in [BEST, LATEST, Choice::Attempt(1)] {
                assert!(is_listed(platform, &[(5, &[4, 6])], choice));
                assert!(!is_listed(platform, &[(5, &[])], choice));
            }
        }
    }

    #[test]
    fn missing_attempt_is_reported_whichever_download_lists_it() {
        let uploads: [(u8, &[u8]); 2] = [(3, &[]), (5, &[2, 3])];
        assert!(is_listed(Platform::Gradescope, &uploads, BEST));
    }

    #[test]
    fn attempt_that_another_download_brought_is_not_missing() {
        let uploads: [(u8, &[u8]); 2] = [(4, &[5]), (5, &[4])];
        assert!(!is_listed(Platform::Classroom50, &uploads, BEST));
    }
}
