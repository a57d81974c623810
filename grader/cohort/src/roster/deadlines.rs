//! Compares the due dates and delays in a Moodle worksheet with those of the course.
//!
//! A worksheet's times are in the time zone of the teacher's profile, which it does not name. If
//! they are read in another zone, Moodle's due date seems to differ from the course's.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Span, Timestamp, Zoned};

use super::{Line, Roster};
use crate::moodle::{Stage, Status};
use crate::{Attention, Concern};
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;

/// Moodle's times lack their seconds, and `23:59` often stands for midnight.
const TOLERANCE: SignedDuration = SignedDuration::from_mins(1);
/// No two time zones are further apart.
const MAX_ZONE_DIFFERENCE: SignedDuration = SignedDuration::from_hours(26);

/// The earliest and the latest time at which Moodle's due date may be.
type Interval = (Timestamp, Timestamp);

impl Roster {
    /// Reports where Moodle and the course disagree on due dates or on who is late, and keeps
    /// Moodle's due dates as personal ones only where they are not the course's.
    ///
    /// `zone` is the time zone in which the roster was read.
    pub(super) fn check_deadlines(
        &mut self,
        rules: &CourseRules,
        exercises: &[ExerciseId],
        zone: &TimeZone,
    ) {
        let dues: Vec<Timestamp> = exercises.iter().filter_map(|id| rules.due(id)).collect();
        let is_among = |dues: &[Timestamp], (from, to): Interval| {
            let mut dues = dues.iter();
            dues.any(|due| {
                from.duration_since(*due) <= TOLERANCE && due.duration_since(to) <= TOLERANCE
            })
        };
        let dues_of = |line: &Line| {
            Vec::from_iter(
                exercises
                    .iter()
                    .filter_map(|id| rules.section_due(&line.student.section, id)),
            )
        };
        let statuses = || self.lines.iter().filter_map(|line| line.moodle.as_ref());
        let Some(&due) = dues.iter().max() else {
            if statuses().any(|status| status.late.is_some()) {
                let warning = "Moodle shows late work, but nothing is deducted: `rubrics/course.toml` sets no due date";
                self.warnings.push(warning.to_owned());
            }
            return;
        };
        let remedy = format!(
            "if the time zone of your Moodle profile is not {}, give it with `--time-zone`; otherwise check \
             the due date",
            zone.iana_name().unwrap_or("the course's")
        );
        // Overrides differ from the course's date too, so one line that agrees settles it.
        let seen: Vec<Interval> = statuses().filter_map(moodle_due).collect();
        let nearest = seen
            .iter()
            .map(|seen| seen.1)
            .min_by_key(|seen| seen.duration_since(due).abs());
        let agrees = |line: &Line| {
            line.moodle
                .as_ref()
                .and_then(moodle_due)
                .is_some_and(|seen| is_among(&dues_of(line), seen))
        };
        let other_due = nearest.filter(|_| !self.lines.iter().any(agrees));
        if let Some(other) = other_due {
            let [other_text, due_text] =
                [other, due].map(|time| time.to_zoned(zone.clone()).strftime("%F %R"));
            let is_near = other.duration_since(due).abs() <= MAX_ZONE_DIFFERENCE;
            self.warnings.push(format!(
                "the worksheet implies that the work was due around {other_text}, but the course says {due_text}; {}",
                if is_near { &remedy } else { "check the due date" }
            ));
        }
        let grace = SignedDuration::from_mins(i64::from(rules.late.grace_minutes));
        for line in &mut self.lines {
            let own = dues_of(line);
            if let Some(status) = &mut line.moodle {
                status.due = status
                    .due
                    .filter(|due| !is_among(&dues, (*due, *due)) && !is_among(&own, (*due, *due)));
            }
            let due = own.into_iter().max().unwrap_or(due);
            let problem = disagreement(line, &due.to_zoned(rules.time_zone.clone()), grace);
            let attention = &mut line.student.attention;
            attention.retain(|item| item.concern != Concern::Time);
            attention.extend(
                problem
                    .map(|problem| Attention::new(Concern::Time, format!("{problem}; {remedy}"))),
            );
        }
    }
}

/// Returns the due date that a line states, or that follows from its delay.
fn moodle_due(status: &Status) -> Option<Interval> {
    if let Some(due) = status.due {
        return Some((due, due));
    }
    let (least, greatest) = status.late.filter(|_| status.extension.is_none())?;
    let time = status.submitted_at?;
    Some((
        time.checked_sub(greatest).ok()?,
        time.checked_sub(least).ok()?,
    ))
}

/// Describes how the delay after `due` differs from the one that Moodle shows, if it does.
fn disagreement(line: &Line, due: &Zoned, grace: SignedDuration) -> Option<&'static str> {
    let status = line
        .moodle
        .as_ref()
        .filter(|status| status.stage != Stage::Unknown)?;
    let (own, student) = (&line.student, line.to_student());
    if own.submitted_at.is_some() {
        return None;
    }
    let extended = due.saturating_add(Span::new().days(i64::from(own.extension_days)));
    let due = Some(extended.timestamp()).max(student.due)?;
    let delay = student.submitted_at?.duration_since(due);
    // The instructor's own extension explains a shorter delay.
    let is_extended = own.extension_days > 0 || own.due.is_some();
    match status.late {
        None => (delay > grace)
            .then_some("on time according to Moodle, but late by the course's due date"),
        Some((_, greatest)) if delay > grace && delay > greatest + TOLERANCE => {
            Some("later by the course's due date than according to Moodle")
        }
        Some((least, _)) if !is_extended && least > grace && delay < least - 2 * TOLERANCE => {
            Some("later according to Moodle than by the course's due date")
        }
        Some(_) => None,
    }
}
