//! Applies the late policy.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span, Timestamp, Unit};

use crate::scorecard::{ExerciseScore, LateRule, Lateness};
use moulinette_model::exact::Exact;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::{CourseRules, DeductFrom, LatePolicy};

/// Returns how late `exercise` was submitted, and how many points that costs. `percent` is the
/// exercise's mark in percent before the deduction. Returns `None` if the exercise is on time or
/// has no due date.
pub(crate) fn assess(
    rules: &CourseRules,
    exercise: &ExerciseId,
    percent: &Exact,
    submitted_at: Timestamp,
) -> Option<Lateness> {
    let due = rules.due(exercise)?;
    let days = count_days(rules, due, submitted_at);
    if days == 0 {
        return None;
    }

    let kept_fraction = fraction_kept_by_exercise(&rules.late, days, percent);
    let before = percent.round();
    let after = percent.times(&kept_fraction).round();

    // The scorecard names the time zone in which the days were counted, unless that is UTC.
    let time_zone = match rules.time_zone.iana_name() {
        None | Some("UTC") => None,
        Some(name) => Some(name.to_owned()),
    };

    let describe_rule = || LateRule::new(&rules.late, find_end_of_period(rules, due));
    Some(Lateness {
        due: due.to_string(),
        days,
        time_zone,
        kept_percent: kept_fraction.times(&Exact::hundred()).round().number(),
        lost: before.saturating_sub(after),
        rule: costs_points(&rules.late).then(describe_rule),
    })
}

/// Returns the number of days by which work that was `submitted_at` missed the `due` date.
///
/// Work that arrives within the grace period is on time. After that, every started day since the
/// due date counts.
pub fn count_days(rules: &CourseRules, due: Timestamp, submitted_at: Timestamp) -> u32 {
    let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes));
    let end_of_due_time = rules.late.end_of_due_time(due);
    if submitted_at.duration_since(end_of_due_time) <= grace {
        return 0;
    }
    started_days(end_of_due_time, submitted_at, &rules.time_zone)
}

/// Returns the share, from 0 to 1, that perfect work keeps if it is `days` late.
pub fn fraction_kept(policy: &LatePolicy, days: u32) -> Exact {
    fraction_after_penalty(policy, days, &Exact::hundred())
}

/// Returns whether work can lose points by being late.
pub fn costs_points(policy: &LatePolicy) -> bool {
    fraction_kept(policy, u32::MAX) < Exact::ONE
}

/// Returns the time after which work that missed the `due` date earns nothing. Returns `None` if
/// such work still earns points after a year.
pub fn find_end_of_period(rules: &CourseRules, due: Timestamp) -> Option<Timestamp> {
    let is_last_day = |days: &u16| fraction_kept(&rules.late, u32::from(days + 1)) == Exact::ZERO;
    let days = (0..=366).find(is_last_day)?;

    let end_of_due_time = rules.late.end_of_due_time(due);
    let local_due = end_of_due_time.to_zoned(rules.time_zone.clone());
    let end_of_days = local_due.saturating_add(Span::new().days(days));
    let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes));
    let end_of_grace = local_due.saturating_add(grace);
    Some(end_of_days.max(end_of_grace).timestamp())
}

/// Returns the share, from 0 to 1, that an exercise with a mark of `percent` keeps if the exercise
/// is `days` late.
pub(crate) fn fraction_kept_by_exercise(policy: &LatePolicy, days: u32, percent: &Exact) -> Exact {
    match policy.deduct_from {
        DeductFrom::Exercise => fraction_after_penalty(policy, days, percent),
        DeductFrom::Mark => Exact::ONE,
    }
}

/// Returns the number of late days that the overall mark pays for. Returns `None` if the
/// `exercises` are on time, or pay for their own lateness.
///
/// All submitted exercises are equally late, because a submission has one time, and grading refuses
/// [different due dates](CourseRules::require_common_due_date).
pub(crate) fn days_of_mark(policy: &LatePolicy, exercises: &[ExerciseScore]) -> Option<u32> {
    if policy.deduct_from != DeductFrom::Mark {
        return None;
    }

    let late = exercises.iter().filter_map(|it| it.late.as_ref());
    late.map(|late| late.days).max()
}

/// Returns the share, from 0 to 1, that a mark of `percent` keeps if the work is `days` late.
pub(crate) fn fraction_after_penalty(policy: &LatePolicy, days: u32, percent: &Exact) -> Exact {
    if days > policy.max_days {
        return Exact::ZERO;
    }

    let points_as_percent = policy.points_per_day.times(&Exact::hundred()).over(percent);
    let percent_per_day = Exact::decimal(policy.percent_per_day).plus(&points_as_percent);
    let lost_percent = percent_per_day.times(&days.into());
    let floor = Exact::decimal(policy.floor);
    let kept_percent = Exact::hundred().saturating_sub(&lost_percent).max(floor);
    kept_percent.over(&Exact::hundred())
}

/// Returns the number of calendar days in `zone` from `due` to `submitted_at`, rounded up. A day
/// ends at the wall-clock time of `due`, so a day lasts 23 or 25 hours when the clocks change.
fn started_days(due: Timestamp, submitted_at: Timestamp, zone: &TimeZone) -> u32 {
    let local_due = due.to_zoned(zone.clone());
    let local_submission = submitted_at.to_zoned(zone.clone());
    let Ok(delay) = local_due.until((Unit::Day, &local_submission)) else {
        return u32::MAX;
    };

    let whole_days = delay.get_days().unsigned_abs();
    let remainder = delay.days(0);
    if remainder.is_zero() {
        whole_days
    } else {
        whole_days + 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn late_work_loses_nothing_without_a_late_policy() {
        for days in [1, 400] {
            assert_eq!(
                fraction_after_penalty(&LatePolicy::none(), days, &Exact::hundred()),
                Exact::ONE
            );
        }
    }

    #[test]
    fn points_per_day_cost_the_same_whatever_the_mark() {
        for (percent, days, floor, left) in [
            (100, 1, 0.0, 90),
            (60, 2, 0.0, 40),
            (15, 2, 0.0, 0),
            (0, 1, 0.0, 0),
            (60, 4, 50.0, 30),
        ] {
            let policy = LatePolicy {
                points_per_day: Exact::from(10),
                floor,
                ..LatePolicy::none()
            };
            let percent = Exact::from(percent);
            let kept = fraction_after_penalty(&policy, days, &percent);
            assert_eq!(percent.times(&kept), Exact::from(left), "{percent:?}");
        }
    }

    #[test]
    fn due_day_includes_its_last_second() {
        let id = crate::testing::exercise_id("ex00");
        for (due, submitted_at, days) in [
            ("2027-01-30T23:59:59Z", "2027-01-30T23:59:59.999Z", 0),
            ("2027-01-30T23:59:59Z", "2027-01-31T00:00:00Z", 1),
            ("2027-01-30T23:59:59Z", "2027-01-31T23:59:59.4Z", 1),
            ("2027-01-30T23:59:59Z", "2027-02-01T00:00:00Z", 2),
            ("2027-01-30T18:00:00Z", "2027-01-30T18:00:00.4Z", 1),
        ] {
            let mut rules = CourseRules::default();
            rules.late.due = due.parse().ok();
            let late = assess(
                &rules,
                &id,
                &Exact::hundred(),
                submitted_at.parse().unwrap(),
            );
            assert_eq!(late.map_or(0, |late| late.days), days, "{submitted_at}");
        }
    }

    #[test]
    fn late_days_follow_the_calendar_across_clock_changes() {
        let paris = TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap();
        for (due, submitted_at, days) in [
            ("2026-10-24T23:59+02:00", "2026-10-25T23:30+01:00", 1),
            ("2026-10-24T23:59+02:00", "2026-10-25T22:59Z", 1),
            ("2026-10-24T23:59+02:00", "2026-10-25T22:59:01Z", 2),
            ("2026-10-25T02:30+02:00", "2026-10-25T02:10+01:00", 1),
            ("2026-10-25T02:10+01:00", "2026-10-25T02:50+01:00", 1),
            ("2027-03-27T23:59+01:00", "2027-03-28T23:59+02:00", 1),
            ("2027-03-27T23:59+01:00", "2027-03-29T00:30+02:00", 2),
        ] {
            assert_eq!(
                started_days(due.parse().unwrap(), submitted_at.parse().unwrap(), &paris),
                days,
                "{submitted_at}"
            );
        }
    }
}
