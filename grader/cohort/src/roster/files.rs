//! Combines the files that describe a class: a roster, a Moodle worksheet, or both.

use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::deadlines::TOLERANCE;
use super::{Line, Roster, RosterFileError};
use crate::{Attention, CohortError, Concern, Platform, Student, StudentId, matching};
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;

/// The options of one run that concern the roster.
#[derive(Debug, Clone, Copy, Default)]
pub struct RosterFiles<'a> {
    /// The instructor's roster.
    pub roster: Option<&'a Path>,
    /// The Moodle worksheet that goes with the download. It completes the roster, or serves as one.
    pub worksheet: Option<&'a Path>,
    /// The IANA name of the zone of times without an offset.
    pub time_zone: Option<&'a str>,
}

impl RosterFiles<'_> {
    /// Reads the files, or returns `None` if there are none. `earlier` is the class's roster so
    /// far.
    pub fn read(
        self,
        earlier: Option<&Roster>,
        rules: &CourseRules,
        exercises: &[ExerciseId],
    ) -> Result<Option<Roster>, CohortError> {
        let earlier_zone_name = earlier.and_then(|roster| roster.time_zone.as_deref());
        let zone_name = self.time_zone.or(earlier_zone_name);
        let zone = match zone_name {
            Some(name) => find_zone(name)?,
            None => rules.time_zone.clone(),
        };

        // A time that is read in the wrong zone could change a late deduction. So if there is a due
        // date and no zone is configured, every time in the files must state its UTC offset.
        let needs_offsets =
            rules.lacks_time_zone && exercises.iter().any(|id| rules.due(id).is_some());
        let mut uses_course_zone = false;
        for path in [self.roster, self.worksheet].into_iter().flatten() {
            if zone_name.is_none()
                && let Some(student) = find_local_time(path)?
            {
                if needs_offsets {
                    let path = path.to_owned();
                    return Err(RosterFileError::TimeWithoutZone { path, student }.into());
                }
                uses_course_zone = true;
            }
        }

        let given_roster = read_if_given(self.roster, &zone)?;
        let worksheet = read_if_given(self.worksheet, &zone)?;
        let Some(mut roster) = combine(given_roster, worksheet, earlier) else {
            if self.time_zone.is_some() {
                return Err(RosterFileError::ZoneWithoutFile.into());
            }
            return Ok(None);
        };

        roster.time_zone = zone_name.map(str::to_owned);
        if uses_course_zone && roster.course_zone.is_none() {
            roster.course_zone = Some(name_zone(&zone).to_owned());
        }
        roster.check_deadlines(rules, exercises, &zone);
        Ok(Some(roster))
    }
}

fn read_if_given(path: Option<&Path>, zone: &TimeZone) -> Result<Option<Roster>, RosterFileError> {
    path.map(|path| Roster::read(path, zone)).transpose()
}

/// Makes one roster of the files of this run, or returns `None` if there are none. A worksheet
/// that comes alone updates the `earlier` roster of the class.
fn combine(
    roster: Option<Roster>,
    worksheet: Option<Roster>,
    earlier: Option<&Roster>,
) -> Option<Roster> {
    let Some(worksheet) = worksheet else {
        return roster;
    };

    if let Some(roster) = roster {
        // A roster with Moodle's statuses is itself a worksheet, so the other one is not needed.
        if roster.has_worksheet() {
            return Some(roster);
        }
        return Some(roster.completed_by(&worksheet));
    }

    match earlier {
        None => Some(worksheet),
        // The new worksheet replaces the old one, but keeps the cells that the instructor added.
        Some(earlier) if earlier.is_worksheet() => Some(worksheet.with_additions_of(earlier)),
        // The instructor's own roster stays, and the worksheet fills in what it lacks.
        Some(earlier) => {
            let mut roster = earlier.clone();
            roster.warnings.clear();
            Some(roster.completed_by(&worksheet))
        }
    }
}

/// Returns a student for whom the file has a time that depends on the zone in which it is read.
fn find_local_time(path: &Path) -> Result<Option<StudentId>, RosterFileError> {
    let in_utc = Roster::read(path, &TimeZone::UTC)?;
    let in_other_zone = Roster::read(path, &TimeZone::fixed(jiff::tz::offset(1)))?;

    let mut readings = in_utc.lines.into_iter().zip(in_other_zone.lines);
    let local = readings.find(|(line, other_reading)| line != other_reading);
    Ok(local.map(|(line, _)| line.student.id))
}

fn name_zone(zone: &TimeZone) -> &str {
    zone.iana_name().unwrap_or("UTC")
}

fn find_zone(name: &str) -> Result<TimeZone, RosterFileError> {
    dates::find_zone(name).ok_or_else(|| RosterFileError::UnknownZone {
        name: name.to_owned(),
    })
}

impl Roster {
    /// Returns the zone in which the times were read, if that is not the course's.
    pub fn time_zone(&self) -> Option<TimeZone> {
        find_zone(self.time_zone.as_deref()?).ok()
    }

    /// Returns the name of the zone in which the times were read, if they depend on one.
    pub(crate) fn zone_name(&self) -> Option<&str> {
        self.time_zone.as_deref().or(self.course_zone.as_deref())
    }

    /// Names a change of the course after which the files would be read differently for a student
    /// whose work is `due` then.
    pub(crate) fn outdated_by(&self, rules: &CourseRules, due: Timestamp) -> Option<&'static str> {
        let course_zone = self.course_zone.as_deref();
        if self.time_zone.is_none()
            && course_zone.is_some_and(|it| it != name_zone(&rules.time_zone))
        {
            return Some("time zone");
        }
        let is_earlier = |course_due: Timestamp| course_due.duration_since(due) > TOLERANCE;
        self.course_due
            .is_some_and(is_earlier)
            .then_some("due date")
    }

    /// Returns whether a Moodle worksheet has served as this roster, or has completed it.
    pub(crate) fn has_worksheet(&self) -> bool {
        self.lines.iter().any(|line| line.moodle.is_some())
    }

    /// Returns whether this is a Moodle worksheet whose IDs are Moodle's participant numbers.
    fn is_worksheet(&self) -> bool {
        self.lines.iter().all(|line| {
            let is_completed = line.written.is_some();
            line.moodle.is_some()
                && !is_completed
                && line.student.id.as_str() == line.student.lms_id
        })
    }

    /// Keeps the cells that the instructor appended to an `earlier` download of this worksheet.
    fn with_additions_of(mut self, earlier: &Self) -> Self {
        let has_own_teams = !earlier.has_moodle_groups && !self.has_moodle_groups;
        for line in &mut self.lines {
            let id = &line.student.id;
            if let Some(old_line) = earlier.lines.iter().find(|old| old.student.id == *id) {
                line.keep_additions_of(old_line);
                if has_own_teams {
                    fill_if_empty(&mut line.student.team, &old_line.student.team);
                }
            }
        }
        self
    }

    /// Adds the numbers, groups, times and extensions of a Moodle `worksheet` to the students who
    /// are certainly on it, and warns of the others. The roster's own values stay, and those
    /// of an earlier worksheet are replaced.
    pub(super) fn completed_by(mut self, worksheet: &Self) -> Self {
        let students: Vec<&Student> = self.lines.iter().map(Line::as_written).collect();
        let matches = matching::find_lines(&students, &worksheet.lines);

        let mut unmatched_ids = Vec::new();
        for (line, matched) in self.lines.iter_mut().zip(matches) {
            match matched.as_deref() {
                Ok(&[index]) => line.complete_from(&worksheet.lines[index]),
                _ if line.moodle.is_some() => line.warn(
                    "not on the latest Moodle worksheet, so the group and the times of an earlier one apply",
                ),
                _ => unmatched_ids.push(line.student.id.to_string()),
            }
        }

        if !unmatched_ids.is_empty() {
            self.warnings.push(format!(
                "no line of the Moodle worksheet is certainly that of {}, so its times and extensions do not \
                 apply to them; give their `email` or `lms_id` in the roster",
                unmatched_ids.join(", ")
            ));
        }
        self.warnings.extend(worksheet.warnings.iter().cloned());
        self
    }
}

impl Line {
    /// Returns the student as the instructor described them.
    fn as_written(&self) -> &Student {
        self.written.as_deref().unwrap_or(&self.student)
    }

    fn warn(&mut self, text: &str) {
        let item = Attention::new(Concern::Roster, text);
        if !self.student.attention.contains(&item) {
            self.student.attention.push(item);
        }
    }

    /// Takes the instructor's values from `old_line` where this line has none, and the longer of
    /// the two extensions.
    fn keep_additions_of(&mut self, old_line: &Self) {
        let student = &mut self.student;
        let old = &old_line.student;
        fill_if_empty(&mut self.upload, &old_line.upload);
        fill_if_empty(&mut student.section, &old.section);
        student.submitted_at = student.submitted_at.or(old.submitted_at);
        student.due = student.due.or(old.due);
        student.extension_days = student.extension_days.max(old.extension_days);
    }

    /// Takes the status, and the missing parts of the identity, from the same student's line in a
    /// Moodle worksheet.
    fn complete_from(&mut self, worksheet_line: &Self) {
        let participant = &worksheet_line.student;
        if let Some(written) = &self.written {
            self.student = Student::clone(written);
        } else if self.moodle.is_none() {
            self.written = Some(Box::new(self.student.clone()));
        } else {
            // The line is from an earlier worksheet.
            self.student.attention.clear();
            if !self.student.team.is_empty() && self.student.team != participant.team {
                self.warn(
                    "the team in the roster is not the group in the latest Moodle worksheet; give the roster \
                     again along with the worksheet",
                );
            }
        }

        let student = &mut self.student;
        fill_if_empty(&mut student.name, &participant.name);
        fill_if_empty(&mut student.email, &participant.email);
        fill_if_empty(&mut student.team, &participant.team);
        fill_if_empty(&mut student.section, &participant.section);
        if student.lms_id.is_empty() {
            student.lms_id.clone_from(&participant.lms_id);
            student.lms_platform = Platform::Moodle;
        }
        self.moodle.clone_from(&worksheet_line.moodle);
    }
}

fn fill_if_empty(field: &mut String, value: &str) {
    if field.is_empty() {
        value.clone_into(field);
    }
}
