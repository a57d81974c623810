//! Finds reasons to doubt a submission time, and with it the points that lateness costs.

use jiff::{SignedDuration, Timestamp};

use super::questions::{Alternative, Finding};
use super::{attempt, has_due_date};
use crate::disk::time::MAX_ZONE_DIFFERENCE;
use crate::scoring::entry::Scorer;
use crate::uploads::roster::Line;
use crate::uploads::worksheet_wording::Stage;
use crate::{Attempt, Platform, Remark, RemarkKind, Row, Student};
use moulinette_course::catalog::Catalog;
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::dates;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_score::late;

/// Returns whether work on the exercises of `catalog` can lose points by being late.
pub(crate) fn costs_points(catalog: &Catalog) -> bool {
    has_due_date(catalog) && late::costs_points(&catalog.rules.late)
}

/// Returns the remarks on the time of attempt `counted`, which counts in `row`.
pub(super) fn review(scorer: &Scorer<'_>, row: &Row<'_>, counted: usize) -> Vec<Finding> {
    let student = row.student;
    let number = scorer.find_first_with_work(student, counted);
    let attempt = student.attempt(number);
    if attempt.has_chosen_time || scorer.class.state.upload_of(attempt).commit().is_some() {
        return Vec::new();
    }

    if let Some(time) = find_later_files(scorer, student, attempt) {
        let date = dates::show(time, &scorer.catalog.rules.time_zone);
        return vec![undated(
            msg!("remark-later-files", date = date),
            number,
            time,
        )];
    }
    let Some(time) = attempt.submitted_at else {
        return Vec::from_iter(review_missing_time(scorer, student, number));
    };
    if !has_due_date(scorer.catalog) {
        return Vec::new();
    }

    let doubt = |concern, text| doubt_any_time(scorer, student, number, Remark::new(concern, text));
    let changed_setting = find_changed_setting(scorer, student);
    let mut findings = Vec::from_iter(
        changed_setting
            .map(|text| Remark::new(RemarkKind::Undated, text).into())
            .or_else(|| review_inherited_time(scorer, row, number)),
    );
    findings.extend(review_second_times(scorer, student, number));
    findings.extend(review_day_without_hour(scorer, student, number));
    findings
        .extend(compare_with_moodle(scorer, row, time).map(|text| doubt(RemarkKind::Late, text)));

    if let Some(release) = find_release(scorer.catalog)
        && time < release
    {
        let date = dates::show(release, &scorer.catalog.rules.time_zone);
        findings.push(doubt(
            RemarkKind::Early,
            msg!("remark-before-release", date = date),
        ));
    }
    findings
}

/// Returns the doubt `text`, whose other answer is that attempt `number` was handed in at `time`.
fn undated(text: Message, number: usize, time: Timestamp) -> Finding {
    Finding::new(
        RemarkKind::Undated,
        text,
        vec![Alternative::Time(number, time)],
    )
}

/// Returns `remark` as a doubt that attempt `number` may have any time. The extremes are that it was
/// on time, and that it came just before the class first saw it.
pub(super) fn doubt_any_time(
    scorer: &Scorer<'_>,
    student: &Student,
    number: usize,
    remark: Remark,
) -> Finding {
    let due = student.last_due_date(scorer.catalog);
    let on_time = due.map(|due| Alternative::Time(number, due));

    // Where the LMS disagrees, the course's due date may be the mistake.
    let first_seen = student
        .attempt(number)
        .first_seen
        .filter(|&time| Some(time) > due);
    let latest = first_seen.map_or(Alternative::Mistake, |it| Alternative::Time(number, it));

    let alternatives = on_time.into_iter().chain([latest]).collect();
    Finding::new(remark.concern, remark.text, alternatives)
}

/// Returns a doubt if a line has given `student` a later time than any of their attempts has.
pub(super) fn review_later_submission(scorer: &Scorer<'_>, student: &Student) -> Option<Finding> {
    let time = student.later_submission?;
    let line = scorer
        .line_of(student)
        .filter(|line| line.is_dated_by_worksheet());

    let text = match line {
        Some(_) => msg!("remark-later-submission", time = time.to_string()),
        None => msg!("remark-unused-time", time = time.to_string()),
    };
    let is_late = line.is_some_and(Line::is_late_in_moodle) && costs_points(scorer.catalog);
    let concern = if is_late {
        RemarkKind::Late
    } else {
        RemarkKind::Unread
    };

    let last = student.attempts.len();
    let alternatives = vec![Alternative::Time(last, time), Alternative::UnreadWork];
    Some(Finding::new(concern, text, alternatives))
}

/// Returns the time that Moodle's zip gives the files of `attempt`, if they would lose more points by
/// it than by the submission time. A time that the instructor has written is not doubted.
pub(super) fn find_later_files(
    scorer: &Scorer<'_>,
    student: &Student,
    attempt: &Attempt,
) -> Option<Timestamp> {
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
            is_by_worksheet && earliest > time && kept(files_time) != kept(time)
        }
        None => kept(files_time) != kept(due),
    };
    if !is_later {
        return None;
    }

    // In a zip that was packed again, all files have the time of that act.
    let course_due = exercises().filter_map(|id| rules.due(id)).max()?;
    let is_original = scorer.classmates.first_files_time? <= course_due;
    is_original.then_some(files_time)
}

/// Returns a remark on attempt `number`, which has no time and so counts as on time. The remark is a
/// doubt if the LMS calls the work late, or if it was first seen late and other work has times.
fn review_missing_time(scorer: &Scorer<'_>, student: &Student, number: usize) -> Option<Finding> {
    let attempt = student.attempt(number);
    if attempt.is_late_in_lms {
        let remark = Remark::new(RemarkKind::Undated, msg!("remark-late-in-lms"));
        return Some(doubt_any_time(scorer, student, number, remark));
    }
    let due = student.last_due_date(scorer.catalog)?;

    // Canvas would have called the upload late.
    let is_from_canvas = scorer.class.state.upload_of(attempt).found.platform == Platform::Canvas;
    if let Some(first_seen) = attempt.first_seen.filter(|&time| time > due)
        && scorer.classmates.has_times
        && !is_from_canvas
    {
        return Some(undated(
            msg!("remark-later-without-time"),
            number,
            first_seen,
        ));
    }
    Some(Remark::new(RemarkKind::Time, msg!("remark-no-time")).into())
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

/// Returns a doubt if attempt `number` is a resubmission that has only an earlier attempt's time.
fn review_inherited_time(scorer: &Scorer<'_>, row: &Row<'_>, number: usize) -> Option<Finding> {
    let state = &scorer.class.state;
    let attempt = row.student.attempt(number);
    let found = &state.upload_of(attempt).found;

    let has_own_time = found.submitted_at == attempt.submitted_at;
    let is_on_time_in_canvas = found.platform == Platform::Canvas && !found.late;
    if has_own_time || (is_on_time_in_canvas && row.days_late == 0) {
        return None;
    }
    if !attempt::has_earlier_time(state, row.student, number) {
        return None;
    }

    let text = msg!("remark-same-time");
    Some(match attempt.first_seen {
        Some(time) => undated(text, number, time),
        None => Remark::new(RemarkKind::Undated, text).into(),
    })
}

/// Returns the numbers of the attempts whose times may decide the mark, if attempt `number` counts so
/// far. Another attempt may be the best with another time.
fn list_decisive_attempts(scorer: &Scorer<'_>, student: &Student, number: usize) -> Vec<usize> {
    let mut numbers = match scorer.choice(student) {
        Choice::Rule(AttemptRule::Best) => Vec::from_iter(1..=student.attempts.len()),
        _ => vec![number],
    };
    numbers.retain(|&other| other == number || !student.attempt(other).is_aside);
    numbers.retain(|&number| !student.attempt(number).has_chosen_time);
    numbers
}

/// Returns a doubt for each attempt that may count, and whose files a roster has given a later time
/// too. The roster corrects a mistake, or the student has handed in the same files again.
fn review_second_times(scorer: &Scorer<'_>, student: &Student, number: usize) -> Vec<Finding> {
    let mut findings = Vec::new();
    for number in list_decisive_attempts(scorer, student, number) {
        let attempt = student.attempt(number);
        if let Some((first, second)) = attempt.submitted_at.zip(attempt.second_time) {
            let date = dates::show(first, &scorer.catalog.rules.time_zone);
            let text = msg!("remark-replaced-time", date = date);
            findings.push(undated(text, number, second));
        }
    }
    findings
}

/// Returns a doubt if the roster gives only the day of an attempt that may count, and the hour
/// would decide how many points the attempt loses. Attempt `number` counts so far.
fn review_day_without_hour(
    scorer: &Scorer<'_>,
    student: &Student,
    number: usize,
) -> Option<Finding> {
    let roster = scorer.class.state.roster.as_ref()?;
    let rules = &scorer.catalog.rules;

    let mut days = Vec::new();
    for number in list_decisive_attempts(scorer, student, number) {
        let time = student.attempt(number).submitted_at;
        let day = time.filter(|time| roster.days_without_hour.contains(time));
        days.extend(day.map(|day| (number, day)));
    }

    // A grace period that reaches past midnight leaves the next day late.
    let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes) + 1);
    let zone = roster.time_zone().unwrap_or(rules.time_zone.clone());
    for (number, end_of_day) in days {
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
                let text = msg!("remark-no-hour", date = day.date().to_string());
                return Some(undated(text, number, earliest));
            }
        }
    }
    None
}

/// Describes how the lateness in `row`, whose work has this `time`, contradicts what Moodle shows.
fn compare_with_moodle(scorer: &Scorer<'_>, row: &Row<'_>, time: Timestamp) -> Option<Message> {
    let line = scorer.line_of(row.student)?;
    let status = line.moodle.as_ref()?;
    let rules = &scorer.catalog.rules;

    // An outdated worksheet is about an earlier attempt.
    let is_outdated = status.submitted_at.is_some_and(|shown| shown < time);
    if is_outdated && line.is_dated_by_worksheet() {
        return None;
    }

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
    catalog.rules.selected()?.release
}
