//! The groups and uploads in an LMS, and the files that the instructor downloads from it.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use crate::model_test::Dice;
use crate::{Author, Found, Platform};

/// The IDs of the example students, which are also their numbers in Moodle.
pub const STUDENTS: [&str; 4] = ["11", "12", "13", "14"];
const NAMES: [&str; 4] = ["Ada Example", "Bob Example", "Cy Example", "Di Example"];
const GROUPS: [&str; 2] = ["red", "blue"];
pub const DUE: &str = "2027-01-02T23:00:00Z";

/// The origin of the uploads and the teams.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// Folders, and a roster with teams.
    Roster,
    /// Moodle, whose worksheet is the roster.
    Worksheet,
    /// Moodle, whose worksheet adds the groups to a roster.
    RosterAndWorksheet,
    /// Moodle with blind marking, and without groups.
    Anonymous,
    Gradescope,
    Classroom50,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stage {
    Submitted,
    Unsubmitted,
    Reopened,
}

/// A piece of work. Its ID also says when it was handed in.
#[derive(Debug, Clone, Copy)]
pub struct Work {
    pub id: u32,
    /// The ID of the work that first had this code. Only the written answers of the two differ.
    pub code: u32,
    /// A bit for each check that passes. The second exercise may be missing.
    pub alpha: u8,
    pub beta: Option<u8>,
}

/// The files that a command is given.
#[derive(Default)]
pub struct Delivery {
    pub uploads: Option<Vec<(Found, Work)>>,
    pub roster: Option<String>,
    pub worksheet: Option<String>,
}

#[derive(Clone)]
struct Group {
    works: Vec<Work>,
    stage: Stage,
}

pub struct Lms {
    pub source: Source,
    pub is_revealed: bool,
    /// The index of each student's group.
    group_of: [usize; 4],
    groups: Vec<Group>,
    clock: u32,
    /// Each work that was downloaded, with the students whom the newest files give it to.
    kept: BTreeMap<u32, (Work, Vec<usize>)>,
}

impl Source {
    pub const ALL: [Self; 6] = [
        Self::Roster,
        Self::Worksheet,
        Self::RosterAndWorksheet,
        Self::Anonymous,
        Self::Gradescope,
        Self::Classroom50,
    ];

    /// Returns whether teams come from a list, and not from the authors of uploads.
    pub fn names_teams(self) -> bool {
        matches!(
            self,
            Self::Roster | Self::Worksheet | Self::RosterAndWorksheet
        )
    }

    pub fn has_worksheet(self) -> bool {
        matches!(
            self,
            Self::Worksheet | Self::RosterAndWorksheet | Self::Anonymous
        )
    }
}

impl Work {
    /// Returns the time of handing in. Works from the fourth on are late.
    fn time(self) -> Timestamp {
        let start: Timestamp = "2027-01-01T10:00:00Z".parse().unwrap();
        start + SignedDuration::from_hours(i64::from(24 * (self.id / 2) + self.id % 2))
    }
}

impl Delivery {
    pub fn describe(&self) -> String {
        let mut parts = Vec::new();
        for (found, work) in self.uploads.iter().flatten() {
            let authors = Vec::from_iter(found.authors.iter().map(|author| &author.name));
            parts.push(format!("{work:?} by {authors:?}"));
        }
        parts.extend(self.roster.clone());
        parts.extend(self.worksheet.clone());
        parts.join("\n")
    }

    pub fn needs_cohort(&self) -> bool {
        self.uploads.is_some() || self.roster.is_some()
    }
}

impl Lms {
    pub fn new(source: Source) -> Self {
        let group_of = match source {
            Source::Anonymous => [0, 1, 2, 3],
            _ => [0, 0, 1, 1],
        };
        let empty = Group {
            works: Vec::new(),
            stage: Stage::Submitted,
        };
        Self {
            source,
            is_revealed: false,
            group_of,
            groups: vec![empty; group_of[3] + 1],
            clock: 0,
            kept: BTreeMap::new(),
        }
    }

    pub fn group_count(&self) -> usize {
        self.groups.len()
    }

    pub fn has_resubmissions(&self) -> bool {
        self.groups.iter().any(|group| group.works.len() > 1)
    }

    pub fn hand_in(&mut self, group: usize, dice: &mut Dice) {
        self.clock += 1;
        let beta = dice.below(20) as u8;
        self.groups[group].works.push(Work {
            id: self.clock,
            code: self.clock,
            alpha: dice.below(16) as u8,
            beta: (beta < 16).then_some(beta),
        });
        self.set_stage(group, Stage::Submitted);
    }

    /// Hands in the group's last code again, with another written answer.
    pub fn rewrite_answer(&mut self, group: usize, dice: &mut Dice) {
        let Some(&last) = self.groups[group].works.last() else {
            return self.hand_in(group, dice);
        };
        self.clock += 1;
        self.groups[group].works.push(Work {
            id: self.clock,
            ..last
        });
        self.set_stage(group, Stage::Submitted);
    }

    /// Returns whether the student's group has handed in several works.
    pub fn has_resubmitted(&self, student: usize) -> bool {
        self.groups[self.group_of[student]].works.len() > 1
    }

    /// Returns whether the last work of the student's group lacks an exercise that earlier work had.
    pub fn has_dropped_exercise(&self, student: usize) -> bool {
        let works = &self.groups[self.group_of[student]].works;
        let lacks_beta = works.last().is_some_and(|work| work.beta.is_none());
        lacks_beta && works.iter().any(|work| work.beta.is_some())
    }

    pub fn set_stage(&mut self, group: usize, stage: Stage) {
        self.groups[group].stage = stage;
    }

    /// Moves a student to the other group, unless theirs would be empty.
    pub fn move_student(&mut self, student: usize) {
        if self.members(self.group_of[student]).len() > 1 {
            self.group_of[student] = 1 - self.group_of[student];
        }
    }

    /// Returns the name of the student's team, if a list gives it.
    pub fn team_of(&self, student: usize) -> Option<&'static str> {
        let has_names = self.source.names_teams();
        has_names.then(|| GROUPS[self.group_of[student]])
    }

    /// Downloads the newest work of `only` that group, or else of all. A roster that would be the
    /// same as before is given only if `repeats_roster`.
    pub fn download(&mut self, only: Option<usize>, repeats_roster: bool) -> Delivery {
        let mut uploads = Vec::new();
        for (index, group) in self.groups.clone().into_iter().enumerate() {
            let is_left_out = only.is_some_and(|only| only != index);
            if let Some(&work) = group.works.last()
                && !is_left_out
                && group.stage != Stage::Reopened
            {
                uploads.push((self.describe(index, work), work));
                self.kept.insert(work.id, (work, self.members(index)));
                if self.source == Source::Classroom50 {
                    self.give_to_members(index);
                }
            }
        }

        let roster = match self.source {
            Source::Roster => Some(self.roster(|works| works.last())),
            Source::Worksheet | Source::Anonymous => None,
            _ => repeats_roster.then(plain_roster),
        };
        self.deliver(Some(uploads), roster)
    }

    /// Returns a new roster or worksheet without a download.
    pub fn teams_alone(&mut self) -> Delivery {
        let is_kept = |work: &&Work| self.kept.contains_key(&work.id);
        let has_roster = self.source == Source::Roster;
        let roster = has_roster.then(|| self.roster(|works| works.iter().rfind(is_kept)));
        self.deliver(None, roster)
    }

    /// Returns the IDs of the works that are kept for a student, oldest first.
    pub fn attempts_of(&self, student: usize) -> Vec<u32> {
        let own = self.kept.values().filter(|(_, of)| of.contains(&student));
        own.map(|(work, _)| work.id).collect()
    }

    /// Returns one download in which each student has their kept attempts as their own uploads.
    pub fn kept_attempts(&self) -> Delivery {
        let mut uploads = Vec::new();
        for (work, students) in self.kept.values() {
            for &student in students {
                let name = STUDENTS[student];
                let found = Found {
                    submitted_at: Some(work.time()),
                    ..found(Platform::Folders, name, vec![author(name, "")])
                };
                uploads.push((found, *work));
            }
        }
        Delivery {
            uploads: Some(uploads),
            roster: Some(plain_roster()),
            worksheet: None,
        }
    }

    fn deliver(&mut self, uploads: Option<Vec<(Found, Work)>>, roster: Option<String>) -> Delivery {
        if self.source.names_teams() {
            (0..self.group_count()).for_each(|group| self.give_to_members(group));
        }
        Delivery {
            uploads,
            roster,
            worksheet: self.source.has_worksheet().then(|| self.worksheet()),
        }
    }

    /// Makes all kept works of a group belong to its present members.
    fn give_to_members(&mut self, group: usize) {
        let members = self.members(group);
        for work in &self.groups[group].works {
            if let Some((_, students)) = self.kept.get_mut(&work.id) {
                students.clone_from(&members);
            }
        }
    }

    fn members(&self, group: usize) -> Vec<usize> {
        (0..STUDENTS.len())
            .filter(|&student| self.group_of[student] == group)
            .collect()
    }

    /// Returns the entry that `work` of `group` has in a download.
    fn describe(&self, group: usize, work: Work) -> Found {
        let in_moodle = |name: &str, number: &str| {
            let entry = format!("{name}_{number}_assignsubmission_file");
            found(Platform::Moodle, &entry, vec![author(name, number)])
        };
        let by_members = |platform, name: String| {
            let member = |student: usize| Author {
                email: email(student),
                ..author(STUDENTS[student], "")
            };
            let authors = self.members(group).into_iter().map(member).collect();
            Found {
                submitted_at: Some(work.time()),
                ..found(platform, &name, authors)
            }
        };

        match self.source {
            Source::Roster => {
                let name = GROUPS[group];
                found(Platform::Folders, name, vec![author(name, "")])
            }
            Source::Worksheet | Source::RosterAndWorksheet => {
                in_moodle(GROUPS[group], &(group + 1).to_string())
            }
            Source::Anonymous if self.is_revealed => in_moodle(NAMES[group], STUDENTS[group]),
            Source::Anonymous => in_moodle("Participant", STUDENTS[group]),
            Source::Gradescope => {
                by_members(Platform::Gradescope, format!("submission_{}", work.id))
            }
            Source::Classroom50 => by_members(Platform::Classroom50, format!("group-{group}")),
        }
    }

    /// Returns a roster with teams, and with the time of the work that `select` picks for each.
    fn roster(&self, select: impl Fn(&[Work]) -> Option<&Work>) -> String {
        let mut text = "id,team,submitted_at\n".to_owned();
        for (id, group) in STUDENTS.into_iter().zip(self.group_of) {
            let work = select(&self.groups[group].works);
            let time = work.map(|work| work.time().to_string()).unwrap_or_default();
            text += &format!("{id},{},{time}\n", GROUPS[group]);
        }
        text
    }

    fn worksheet(&self) -> String {
        let mut text =
            "Identifier,Full name,Email address,Group,Status,Last modified (submission),\
                        Grade,Last modified (grade)\n"
                .to_owned();
        for (student, id) in STUDENTS.into_iter().enumerate() {
            let mut identity = format!("{},{}", NAMES[student], email(student));
            if self.source == Source::Anonymous && !self.is_revealed {
                identity = ",".to_owned();
            }
            let team = self.team_of(student).unwrap_or_default();
            let status = self.groups[self.group_of[student]].status();
            text += &format!("Participant {id},{identity},{team},{status},,-\n");
        }
        text
    }
}

impl Group {
    /// Returns the cells for the status and the time in Moodle's worksheet.
    fn status(&self) -> String {
        let Some(work) = self.works.last() else {
            return "No submission,-".to_owned();
        };
        let stage = match self.stage {
            Stage::Submitted => "Submitted for grading",
            Stage::Unsubmitted => "Draft (not submitted)",
            Stage::Reopened => "Reopened",
        };

        let hours = work.time().duration_since(DUE.parse().unwrap()).as_hours();
        let delay = match hours {
            ..=0 => String::new(),
            1..24 => format!(" - {hours} hours late"),
            _ => format!(" - {} days {} hours late", hours / 24, hours % 24),
        };
        let time = work.time().strftime("%A, %-d %B %Y, %-I:%M %p");
        format!("{stage}{delay},\"{time}\"")
    }
}

fn plain_roster() -> String {
    let mut text = "id,email\n".to_owned();
    for (student, id) in STUDENTS.into_iter().enumerate() {
        text += &format!("{id},{}\n", email(student));
    }
    text
}

fn email(student: usize) -> String {
    format!("s{}@example.org", STUDENTS[student])
}

fn author(name: &str, number: &str) -> Author {
    Author {
        name: name.to_owned(),
        lms_id: number.to_owned(),
        ..Author::default()
    }
}

fn found(platform: Platform, name: &str, authors: Vec<Author>) -> Found {
    Found {
        platform,
        name: name.to_owned(),
        authors,
        ..Found::default()
    }
}
