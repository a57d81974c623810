//! Reads the files that list the students of a class: a roster, a Moodle worksheet, or both.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use jiff::tz::TimeZone;

use super::git::Address;
use super::roster::{
    Roster, RosterError, RosterFile, count_headings, list_addresses, list_day_first_dates,
    name_zone, parse_sheet,
};
use crate::disk::sheet::Sheet;
use crate::disk::{storage, time};
use crate::{ClassState, CohortError, StudentId};
use moulinette_host::input;
use moulinette_model::dates;
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::CourseRules;

mod worksheet;

/// The reason why the roster or the worksheet of a run cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum RosterFileError {
    #[error(transparent)]
    Unreadable(io::Error),
    #[error("invalid roster `{path}`: {source}")]
    Invalid { path: PathBuf, source: RosterError },
    #[error(
        "`{path}` has a time without a UTC offset for `{student}`, and the course has no time \
         zone; set `time_zone` at the top of `rubrics/course.toml`, or give `--time-zone`, with a \
         name such as `Europe/Paris`"
    )]
    TimeWithoutZone { path: PathBuf, student: StudentId },
    #[error("`--time-zone` applies to the times in a file; give `--roster` too")]
    ZoneWithoutFile,
    #[error("unknown time zone `{name}`; give `--time-zone` an IANA name such as `Europe/Paris`")]
    UnknownZone { name: String },
}

/// The options of one run that concern the roster.
#[derive(Debug, Clone, Copy, Default)]
pub struct RosterFiles<'a> {
    /// The instructor's roster.
    pub roster: Option<&'a Path>,
    /// The Moodle worksheet that goes with the download. It completes the roster, or serves as the
    /// roster.
    pub worksheet: Option<&'a Path>,
    /// The IANA name of the zone of times without an offset.
    pub time_zone: Option<&'a str>,
    /// Whether `roster` is the file that the class follows already, which lists the whole class.
    pub is_followed: bool,
}

impl RosterFiles<'_> {
    /// Reads the instructor's roster and Moodle's worksheet, and combines them into one roster.
    /// Returns `None` if neither file is given.
    ///
    /// `class` has the roster and the students so far. The due dates of `exercises` in `rules` are compared
    /// with the dates in a Moodle worksheet.
    pub fn read(
        self,
        class: &ClassState,
        rules: &CourseRules,
        exercises: &[ExerciseId],
    ) -> Result<Option<Roster>, CohortError> {
        // The class remembers `--time-zone`. Without that option, the course's zone applies.
        let earlier_zone_name = class
            .roster
            .as_ref()
            .and_then(|roster| roster.time_zone.as_deref());
        let zone_name = self.time_zone.or(earlier_zone_name);
        let zone = match zone_name {
            Some(name) => find_zone(name)?,
            None => rules.time_zone.clone(),
        };

        // A time that is read in the wrong zone could change a late deduction. So if there is a due
        // date and no zone is configured, every time in the files must state its UTC offset.
        let mut uses_course_zone = false;
        if zone_name.is_none()
            && let Some((path, student)) = self.find_time_without_offset()?
        {
            let has_due_date = exercises.iter().any(|id| rules.due(id).is_some());
            if rules.lacks_time_zone && has_due_date {
                return Err(RosterFileError::TimeWithoutZone { path, student }.into());
            }
            uses_course_zone = true;
        }

        let worksheet = self.worksheet.map(|path| read_file(path, &zone));
        let mut roster = match (self.roster, worksheet.transpose()?) {
            (Some(path), worksheet) => {
                let pattern = rules.selected().and_then(|it| it.repository.as_deref());
                self.read_own(path, worksheet, class, &zone, pattern)?
            }
            (None, Some(worksheet)) => worksheet::renew(worksheet, class.latest_roster()),
            (None, None) if self.time_zone.is_some() => {
                return Err(RosterFileError::ZoneWithoutFile.into());
            }
            (None, None) => return Ok(None),
        };

        // Record `--time-zone` for later runs. If a time was read in the course's zone, record that
        // zone too, so that a later change of it is noticed.
        roster.time_zone = zone_name.map(str::to_owned);
        if uses_course_zone && roster.course_zone.is_none() {
            roster.course_zone = Some(name_zone(&zone).to_owned());
        }

        let worksheet = self.worksheet.or(self.roster);
        roster.worksheet_time = worksheet.and_then(time::find_time_of_download);

        // Warn where Moodle's due dates or delays contradict the course.
        roster.check_deadlines(rules, exercises, &zone);
        Ok(Some(roster))
    }

    /// Reads the instructor's roster at `path`, and completes it from `class` and from `worksheet`.
    /// `pattern` gives the addresses of the repositories.
    fn read_own(
        self,
        path: &Path,
        worksheet: Option<Roster>,
        class: &ClassState,
        zone: &TimeZone,
        pattern: Option<&str>,
    ) -> Result<Roster, RosterFileError> {
        let bytes = input::read(path, input::SHEET_MIB).map_err(RosterFileError::Unreadable)?;
        let earlier_pattern = class.roster.as_ref().and_then(|it| it.pattern.as_deref());
        let parsed = match RosterFile::parse(&bytes, zone, pattern) {
            // A list of a few times leaves the addresses as they are.
            Err(RosterError::ColumnOfPattern { .. })
                if earlier_pattern == pattern && !self.is_followed =>
            {
                RosterFile::parse(&bytes, zone, None)
            }
            parsed => parsed,
        };
        let mut file = parsed.map_err(|source| {
            let path = path.to_owned();
            RosterFileError::Invalid { path, source }
        })?;
        file.roster.file_digest = Some(storage::digest(&bytes));
        file.roster.pattern = pattern.map(str::to_owned);

        // A roster with Moodle's statuses is itself a worksheet, so it needs nothing else.
        if file.roster.has_worksheet() {
            return Ok(file.roster);
        }

        let (mut roster, is_supplement) = file.succeed(&class.list_lines(), !self.is_followed);
        if is_supplement {
            // The class goes on following the file that lists everybody.
            let earlier = class.roster.as_ref();
            roster.file_digest = earlier.and_then(|it| it.file_digest.clone());
        }

        Ok(match worksheet {
            Some(worksheet) => roster.completed_by(&worksheet),
            None => roster,
        })
    }

    /// Says how the dates that start with the day were read in `zone`, so that the instructor can
    /// notice a wrong order. Each day has one line. Returns `None` if the files have no such date.
    pub fn describe_dates(self, zone: &TimeZone) -> Option<String> {
        // `read` has reported any file that is invalid.
        let mut sheets = Vec::new();
        for path in [self.roster, self.worksheet].into_iter().flatten() {
            sheets.push(
                Sheet::parse(&input::read(path, input::SHEET_MIB).ok()?, count_headings).ok()?,
            );
        }

        let mut dates = Vec::new();
        for sheet in &sheets {
            for (time, text) in list_day_first_dates(sheet, zone).ok()? {
                dates.push((time.to_zoned(zone.clone()), text));
            }
        }
        if dates.is_empty() {
            return None;
        }
        dates.sort();

        let mut description =
            "The roster has French headings, so its dates start with the day:".to_owned();
        for day in dates.chunk_by(|(first, _), (second, _)| first.date() == second.date()) {
            let (time, text) = &day[0];
            let reading = time.strftime("%A %-d %B %Y, %R %Z");
            description += &format!("\n  `{text}` is {reading}");
            if day.len() > 1 {
                description += &format!(" (and {} more on that day)", day.len() - 1);
            }
        }
        Some(description)
    }

    /// Returns the first file and student that have a time without a UTC offset.
    fn find_time_without_offset(self) -> Result<Option<(PathBuf, StudentId)>, RosterFileError> {
        for path in [self.roster, self.worksheet].into_iter().flatten() {
            // Only a time without an offset changes when the file is read in another zone.
            let in_utc = read_file(path, &TimeZone::UTC)?;
            let in_other_zone = read_file(path, &TimeZone::fixed(jiff::tz::offset(1)))?;

            for (line, other_line) in in_utc.lines.into_iter().zip(in_other_zone.lines) {
                if line != other_line {
                    return Ok(Some((path.to_owned(), line.student.id)));
                }
            }
        }
        Ok(None)
    }
}

/// Returns a digest of the contents of the roster at `path`.
pub(crate) fn digest_file(path: &Path) -> Result<String, RosterFileError> {
    let bytes = input::read(path, input::SHEET_MIB).map_err(RosterFileError::Unreadable)?;
    Ok(storage::digest(&bytes))
}

/// Returns the addresses of repositories in the roster at `path`, by their public forms.
pub(crate) fn read_addresses(path: &Path) -> Result<BTreeMap<String, Address>, RosterFileError> {
    read_addresses_by(path, None)
}

/// Like [`read_addresses`], with the addresses that `pattern` gives in place of the roster's own.
pub(crate) fn read_addresses_by(
    path: &Path,
    pattern: Option<&str>,
) -> Result<BTreeMap<String, Address>, RosterFileError> {
    let bytes = input::read(path, input::SHEET_MIB).map_err(RosterFileError::Unreadable)?;
    let parse = || list_addresses(&parse_sheet(&bytes, pattern)?);
    let addresses = parse().map_err(|source| RosterFileError::Invalid {
        path: path.to_owned(),
        source,
    })?;
    Ok(addresses
        .into_iter()
        .map(|it| (it.public.clone(), it))
        .collect())
}

/// Reads a CSV file or a workbook as a roster. Times without an offset are in `zone`.
pub(crate) fn read_file(path: &Path, zone: &TimeZone) -> Result<Roster, RosterFileError> {
    let bytes = input::read(path, input::SHEET_MIB).map_err(RosterFileError::Unreadable)?;
    Roster::parse(&bytes, zone).map_err(|source| RosterFileError::Invalid {
        path: path.to_owned(),
        source,
    })
}

fn find_zone(name: &str) -> Result<TimeZone, RosterFileError> {
    dates::find_zone(name).ok_or_else(|| RosterFileError::UnknownZone {
        name: name.to_owned(),
    })
}
