//! Finds reasons to doubt a submission time, and with it the points that lateness costs.

use jiff::{SignedDuration, Timestamp};

use super::{attempt, commits, has_due_date};
use crate::scoring::entry::Scorer;
use crate::uploads::roster::Line;
use crate::uploads::worksheet_wording::Stage;
use crate::{Attempt, Attention, ClassState, Concern, Platform, Row, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_score::late;

/// The most by which the zone of a Moodle server is assumed to differ from the course's zone.
const MAX_ZONE_DIFFERENCE: SignedDuration = SignedDuration::from_hours(14);

/// Returns whether work on the exercises of `catalog` can lose points by being late.
pub(crate) fn costs_points(catalog: &Catalog) -> bool {
    has_due_date(catalog) && late::costs_points(&catalog.rules.late)
}

/// Returns the remarks on the submission time of attempt `number`, which counts in `row`.
pub(super) fn review(scorer: &Scorer<'_>, row: &Row<'_>, number: usize) -> Vec<Attention> {
    let student = row.student;
    let attempt = student.attempt(number);
    if let Some(commit) = scorer.class.state.upload_of(attempt).commit() {
        return Vec::from_iter(commits::review_time(scorer, row, commit));
    }
    if let Some(text) = find_later_files(scorer, student, attempt) {
        return vec![Attention::new(Concern::Undated, text)];
    }
    let Some(time) = attempt.submitted_at else {
        return Vec::from_iter(review_missing_time(scorer, attempt));
    };
    if !has_due_date(scorer.catalog) {
        return Vec::new();
    }

    let mut remarks = Vec::new();
    let reason = find_changed_setting(scorer, student)
        .or_else(|| find_inherited_time(scorer, row, number))
        .or_else(|| find_replaced_time(scorer, student))
        .or_else(|| find_day_without_hour(scorer, student, number));
    remarks.extend(reason.map(|text| Attention::new(Concern::Undated, text)));

    let disagreement = compare_with_moodle(scorer, row);
    remarks.extend(disagreement.map(|text| Attention::new(Concern::Late, text)));

    if let Some(release) = find_release(scorer.catalog)
        && time < release
    {
        let date = dates::show(release, &scorer.catalog.rules.time_zone);
        let text = msg!("remark-before-release", date = date);
        remarks.push(Attention::new(Concern::Early, text));
    }
    remarks
}

/// Returns a message if Moodle's zip dates the files of `attempt` so late that they would lose more
/// points than by the submission time. A time that the instructor has written is not doubted.
pub(super) fn find_later_files(
    scorer: &Scorer<'_>,
    student: &Student,
    attempt: &Attempt,
) -> Option<Message> {
    let state = &scorer.class.state;
    let rules = &scorer.catalog.rules;
    let files_time = state.upload_of(attempt).found.files_time?;
    let files_time = rules.time_zone.to_timestamp(files_time).ok()?;

    let exercises = || scorer.catalog.packages.keys();
    let due = student.last_due_date(scorer.catalog)?;
    let kept = |time| late::fraction_kept(&rules.late, late::count_days(rules, due, time));

    let is_later = match attempt.submitted_at {
        Some(time) => {
            let earliest = files_time.checked_sub(MAX_ZONE_DIFFERENCE).ok()?;
            let is_by_worksheet = scorer
                .line_of(student)
                .is_some_and(Line::is_dated_by_worksheet);
            is_by_worksheet && earliest > time && kept(earliest) != kept(time)
        }
        None => kept(files_time) != kept(due),
    };
    if !is_later {
        return None;
    }

    // In a zip that was packed again, all files have the time of that act.
    let course_due = exercises().filter_map(|id| rules.due(id)).max()?;
    let is_original = scorer.classmates.first_files_time? <= course_due;

    let date = dates::show(files_time, &rules.time_zone);
    is_original.then(|| msg!("remark-later-files", date = date))
}

/// Returns a remark on an `attempt` without a time, which counts as on time. The remark is a doubt
/// only if something suggests that the attempt is late.
pub(super) fn review_missing_time(scorer: &Scorer<'_>, attempt: &Attempt) -> Option<Attention> {
    let state = &scorer.class.state;
    let upload = state.upload_of(attempt);
    if upload.found.late {
        return Some(Attention::new(Concern::Undated, msg!("remark-late-in-lms")));
    }
    if !has_due_date(scorer.catalog) {
        return None;
    }

    // Canvas would have called the upload late.
    let first_dated = scorer.classmates.first_dated_download;
    let follows_dated_work = upload.found.platform != Platform::Canvas
        && first_dated.is_some_and(|number| number < upload.download_number);
    if follows_dated_work {
        let text = msg!("remark-later-without-time");
        return Some(Attention::new(Concern::Undated, text));
    }
    Some(Attention::new(Concern::Time, msg!("remark-no-time")))
}

/// Names the course's time zone or due date, if that setting has changed since the roster was read
/// with it.
fn find_changed_setting(scorer: &Scorer<'_>, student: &Student) -> Option<Message> {
    let rules = &scorer.catalog.rules;
    let last_due = student.last_due_date(scorer.catalog)?;

    let roster = scorer.class.state.roster.as_ref()?;
    let setting = roster.changed_time_setting(rules, last_due)?;
    Some(msg!("remark-changed-setting", setting = setting))
}

/// Returns a message if attempt `number` is a resubmission that has only an earlier attempt's time.
fn find_inherited_time(scorer: &Scorer<'_>, row: &Row<'_>, number: usize) -> Option<Message> {
    let state = &scorer.class.state;
    let attempt = row.student.attempt(number);
    let found = &state.upload_of(attempt).found;

    let has_own_time = found.submitted_at == attempt.submitted_at;
    let is_on_time_in_canvas = found.platform == Platform::Canvas && !found.late;
    if has_own_time || (is_on_time_in_canvas && row.days_late == 0) {
        return None;
    }
    attempt::has_earlier_time(state, row.student, number).then(|| msg!("remark-same-time"))
}

/// Returns a message if the best attempt counts, and an attempt would lose fewer points with the time
/// that an earlier roster gave to the same files.
fn find_replaced_time(scorer: &Scorer<'_>, student: &Student) -> Option<Message> {
    if scorer.choice(student) != Choice::Rule(AttemptRule::Best) {
        return None;
    }
    let rules = &scorer.catalog.rules;
    let kept = |due, time| late::fraction_kept(&rules.late, late::count_days(rules, due, time));

    student.attempts.iter().find_map(|attempt| {
        let upload = scorer.class.state.upload_of(attempt);
        let first_time = *upload.first_times.get(&student.id)?;
        let time = attempt.submitted_at.filter(|time| *time > first_time)?;

        let exercises = scorer.catalog.packages.keys();
        let mut dues = exercises.filter_map(|id| student.due_date(rules, id));
        let costs_more = dues.any(|due| kept(due, time) != kept(due, first_time));
        let date = dates::show(first_time, &rules.time_zone);
        costs_more.then(|| msg!("remark-replaced-time", date = date))
    })
}

/// Returns a message if the roster gives only the day of an attempt that may count, and the hour
/// would decide how many points the attempt loses. Attempt `number` counts so far.
fn find_day_without_hour(scorer: &Scorer<'_>, student: &Student, number: usize) -> Option<Message> {
    let roster = scorer.class.state.roster.as_ref()?;
    let rules = &scorer.catalog.rules;

    // Another attempt may be the best once its hour is known.
    let attempts = match scorer.choice(student) {
        Choice::Rule(AttemptRule::Best) => &student.attempts[..],
        _ => &student.attempts[number - 1..number],
    };
    let mut days = Vec::from_iter(attempts.iter().filter_map(|it| it.submitted_at));
    days.retain(|time| roster.days_without_hour.contains(time));

    // A grace period that reaches past midnight leaves the next day late.
    let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes) + 1);
    let zone = roster.time_zone().unwrap_or(rules.time_zone.clone());
    for end_of_day in days {
        let day = end_of_day.to_zoned(zone.clone());
        let midnight = day.start_of_day().ok()?;

        for id in scorer.catalog.packages.keys() {
            let Some(due) = student.due_date(rules, id) else {
                continue;
            };
            let is_due_day_or_earlier = due > midnight.timestamp();
            let earliest = if is_due_day_or_earlier {
                midnight.timestamp()
            } else {
                midnight.saturating_add(grace).timestamp().min(end_of_day)
            };

            let kept = |time| late::fraction_kept(&rules.late, late::count_days(rules, due, time));
            if kept(earliest) != kept(end_of_day) {
                return Some(msg!("remark-no-hour", date = day.date().to_string()));
            }
        }
    }
    None
}

/// Describes how the lateness in `row` contradicts what Moodle shows, if it does.
fn compare_with_moodle(scorer: &Scorer<'_>, row: &Row<'_>) -> Option<Message> {
    let line = scorer.line_of(row.student)?;
    let status = line.moodle.as_ref()?;
    let rules = &scorer.catalog.rules;

    let has_work = !matches!(status.stage, Stage::Unknown | Stage::Missing);
    let is_late_only_here = has_work && !line.is_late_in_moodle() && row.days_late > 0;
    let exercises = scorer.catalog.packages.keys();
    let last_due = exercises.filter_map(|id| rules.due(id)).max()?;
    let problem = if is_late_only_here {
        msg!("remark-late-for-course")
    } else {
        line.compare_delays(last_due, rules)?
    };

    let remedy = scorer.class.state.roster.as_ref()?.advise_on_zone(rules);
    Some(msg!("joined", first = problem, second = remedy))
}

/// Returns the release date of the assignment that `catalog` grades.
pub(crate) fn find_release(catalog: &Catalog) -> Option<Timestamp> {
    let rules = &catalog.rules;
    rules
        .assignment(rules.selected_assignment.as_ref()?)?
        .release
}

/// Returns the number of students whose last upload is late, if everybody is late. Students with an
/// extension that they have met are left out, and so are a few students without a time.
pub(crate) fn count_late_students(state: &ClassState, catalog: &Catalog) -> Option<usize> {
    let rules = &catalog.rules;
    let exercises = || catalog.packages.keys();
    let course_due = exercises().filter_map(|id| rules.due(id)).max()?;

    let mut late_count = 0;
    let mut other_count = 0;
    for student in state.students.iter().filter(|it| !it.is_unmatched_author) {
        // A late commit does not replace one that was on time.
        let attempt = if state.has_commits(student) {
            student.attempts.iter().min_by_key(|it| it.submitted_at)
        } else {
            student.attempts.last()
        };
        let Some(attempt) = attempt else {
            continue;
        };
        let own_due = student.last_due_date(catalog)?;

        match attempt.submitted_at {
            Some(time) if late::count_days(rules, course_due, time) == 0 => return None,
            Some(time) if late::count_days(rules, own_due, time) > 0 => late_count += 1,
            None if state.upload_of(attempt).found.late => late_count += 1,
            _ => other_count += 1,
        }
    }
    (late_count > other_count).then_some(late_count)
}
