//! Generates classes of example students with confusable names.
//!
//! The generator knows the authors of each upload. It names the files of a download as the
//! platforms do, without the code under test. It leaves out only the uploads that no reader of the
//! roster could attribute.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::export::{Gradebook, Worksheet};
use crate::uploads::matching::tests::upload;
use crate::{Platform, Upload};

const NAMES: &[&str] = &[
    "Ann Lee",
    "Lee Ann",
    "Anne Lee",
    "Mary-Ann Lee",
    "Zoé Example",
    "Zoe Example",
    "Sam O'Neil",
    "Sam ONeil",
    "Sam O_Neil",
    "Max",
    "Red",
    "李 明",
    "黎 明",
];
const IDS: &[&str] = &[
    "ann", "mary-ann", "hw-ann", "ann.lee", "annlee", "max", "red", "3", "11", "112", "s1", "s.1",
];
const TEAMS: &[&str] = &[
    "1.12",
    "11.2",
    "112",
    "C#",
    "C++",
    "Max",
    "max",
    "Red",
    "red",
    "R&D",
    "RD",
    "Ramp;D",
    "Blue_2",
    "Blue 2",
    "Blue_101",
    "Ann Lee",
    "Participant",
];
const NO_TEAMS: &[&str] = &["", "N/A", "none", "Default group"];
/// The numbers of people in the LMS. The list is short, so that the numbers of groups, users and
/// students collide.
const NUMBERS: &[u32] = &[1, 2, 3, 4, 11, 12, 101, 112];
const PLATFORMS: &[Platform] = &[
    Platform::Folders,
    Platform::Moodle,
    Platform::Canvas,
    Platform::Gradescope,
];

#[derive(Debug, Clone)]
pub(super) struct Person {
    pub(super) id: &'static str,
    name: &'static str,
    pub(super) number: u32,
    pub(super) team: &'static str,
    is_listed: bool,
    /// A number that selects how the person names or signs their upload, or `None` if they hand in
    /// nothing.
    pub(super) habit: Option<usize>,
}

impl Person {
    fn email(&self) -> String {
        format!("{}@example.org", self.id)
    }

    pub(crate) fn has_team(&self) -> bool {
        !NO_TEAMS.contains(&self.team)
    }
}

#[derive(Debug, Clone)]
pub(super) struct World {
    pub(super) platform: Platform,
    pub(super) people: Vec<Person>,
    /// Whether the LMS collects one upload per group.
    pub(super) by_groups: bool,
    pub(super) columns: Columns,
}

/// The optional columns that the roster has.
#[derive(Debug, Clone, Copy)]
pub(super) struct Columns {
    has_names: bool,
    has_emails: bool,
    has_numbers: bool,
}

impl From<[bool; 3]> for Columns {
    fn from([has_names, has_emails, has_numbers]: [bool; 3]) -> Self {
        Self {
            has_names,
            has_emails,
            has_numbers,
        }
    }
}

/// The name under which one generated upload appears in a download.
struct Entry {
    /// The description of the upload, in the form that [`upload`] takes.
    text: String,
    /// The name of the person or the team within `text`.
    name: String,
    /// Whether the roster has data, such as a number, that would keep the upload from going to
    /// another person of the same name.
    is_contradicted: bool,
}

/// Returns a strategy that generates a random class for the property tests of matching: a platform,
/// two to seven people with confusable names, and the optional columns of the roster.
pub(super) fn worlds() -> impl Strategy<Value = World> {
    // Draw four team names, of which about a third are placeholders for having no team.
    let team = prop_oneof![2 => select(TEAMS), 1 => select(NO_TEAMS)];
    let teams = prop::collection::vec(team, 4);

    // The traits of one person: a name, an index into `teams`, whether the roster lists the person,
    // and a *habit*. The habit selects how the person names their upload, and is `None` for no
    // upload.
    let traits = (
        select(NAMES),
        0..4_usize,
        prop::bool::weighted(0.85),
        prop::option::weighted(0.6, 0..8_usize),
    );

    // IDs and LMS numbers are distinct within a class.
    let people = (
        subsequence(IDS, 7).prop_shuffle(),
        subsequence(NUMBERS, 7).prop_shuffle(),
        prop::collection::vec(traits, 2..=7),
        teams,
    );

    (select(PLATFORMS), people, any::<bool>(), any::<[bool; 3]>()).prop_map(
        |(platform, (ids, numbers, traits, teams), by_groups, columns)| {
            let mut people = Vec::new();
            for (index, (name, team, is_listed, habit)) in traits.into_iter().enumerate() {
                people.push(Person {
                    id: ids[index],
                    name,
                    number: numbers[index],
                    team: teams[team],
                    // A roster cannot be empty.
                    is_listed: is_listed || index == 0,
                    habit,
                });
            }
            World {
                platform,
                people,
                by_groups,
                columns: columns.into(),
            }
        },
    )
}

fn moodle_name(name: &str, is_group: bool) -> String {
    let name = name.replace('&', if is_group { "amp;" } else { "" });
    name.replace('_', " ").replace(['\'', '/'], "")
}

fn sortable(name: &str) -> String {
    match name.rsplit_once(' ') {
        Some((given, family)) => format!("{family}, {given}"),
        None => name.to_owned(),
    }
}

fn canvas_name(name: &str) -> String {
    name.to_lowercase()
        .chars()
        .filter(|c| c.is_alphanumeric() || *c == '_')
        .collect()
}

/// Returns the letters of `name` without case, accents or order.
fn letters(name: &str) -> Vec<char> {
    let mut letters: Vec<char> = deunicode::deunicode(name).to_lowercase().chars().collect();
    letters.retain(char::is_ascii_alphabetic);
    letters.sort_unstable();
    letters
}

pub(super) fn group_number(team: &str) -> u32 {
    (1..).zip(TEAMS).find(|(_, name)| **name == team).unwrap().0
}

impl World {
    fn listed(&self) -> impl Iterator<Item = &Person> {
        self.people.iter().filter(|person| person.is_listed)
    }

    /// Returns the cells `id,name,email,lms_id,team` of a person.
    fn cells(&self, person: &Person) -> [String; 5] {
        let cell = |is_shown: bool, text: String| if is_shown { text } else { String::new() };
        [
            person.id.to_owned(),
            cell(self.columns.has_names, person.name.to_owned()),
            cell(self.columns.has_emails, person.email()),
            cell(self.columns.has_numbers, person.number.to_string()),
            person.team.to_owned(),
        ]
    }

    /// Writes the roster, with the `upload` cell that `confirm` gives for each person.
    pub(super) fn roster(&self, confirm: impl Fn(&Person) -> String) -> String {
        let mut text = "id,name,email,lms_id,team,upload".to_owned();
        for person in self.listed() {
            let cells = self.cells(person).join("\",\"");
            text += &format!("\n\"{cells}\",\"{}\"", confirm(person));
        }
        text
    }

    /// Returns the texts by which a download from the platform can refer to `person`, such as their
    /// name or team. Each text is a cell of the roster, spelled as the platform spells it.
    fn known_names(&self, person: &Person) -> Vec<String> {
        let cells = self.cells(person);
        let [_, name, _, _, team] = &cells;
        match self.platform {
            Platform::Folders | Platform::Classroom50 => cells.to_vec(),
            Platform::Moodle => vec![
                moodle_name(name, false),
                moodle_name(team, true),
                moodle_name(team, false),
            ],
            Platform::Canvas => vec![canvas_name(&sortable(name)), canvas_name(team)],
            Platform::Gradescope => vec![name.clone()],
        }
    }

    /// Returns the name under which the upload of `person` appears in the download. `habit` selects
    /// one of several ways to name or sign the upload.
    fn entry(&self, person: &Person, habit: usize) -> Entry {
        match self.platform {
            Platform::Folders | Platform::Classroom50 => Self::folder_entry(person, habit),
            Platform::Moodle => self.moodle_entry(person, habit),
            Platform::Canvas => self.canvas_entry(person, habit),
            Platform::Gradescope => self.gradescope_entry(person, habit),
        }
    }

    fn folder_entry(person: &Person, habit: usize) -> Entry {
        let name = match habit {
            0 => person.email(),
            1 => person.name.to_owned(),
            2 => format!("hw-{}", person.id),
            3 => person.id.replace(['.', '-'], "").to_uppercase(),
            4 => person.name.to_lowercase().replace(' ', ""),
            5 | 6 if person.has_team() => person.team.to_owned(),
            _ => person.id.to_owned(),
        };
        Entry {
            text: name.clone(),
            name,
            is_contradicted: false,
        }
    }

    fn moodle_entry(&self, person: &Person, habit: usize) -> Entry {
        if self.by_groups && !person.has_team() {
            return Entry {
                text: "Default group".to_owned(),
                name: String::new(),
                is_contradicted: true,
            };
        }
        let (name, number) = if self.by_groups {
            (moodle_name(person.team, true), group_number(person.team))
        } else if habit == 0 {
            ("Participant".to_owned(), person.number)
        } else {
            (moodle_name(person.name, false), person.number)
        };
        Entry {
            text: format!("{name}_{number}"),
            name,
            is_contradicted: false,
        }
    }

    fn canvas_entry(&self, person: &Person, habit: usize) -> Entry {
        let name = if self.by_groups && person.has_team() {
            canvas_name(person.team)
        } else {
            canvas_name(&sortable(person.name))
        };
        let file_id = 9000 + person.number;
        let file = ["hw.zip", "2027_hw.zip"][habit % 2];
        Entry {
            text: format!("{name}_{}_{file_id}_{file}", person.number),
            name,
            is_contradicted: self.columns.has_numbers,
        }
    }

    fn gradescope_entry(&self, person: &Person, habit: usize) -> Entry {
        let sid = match habit {
            1 if person.id.parse::<u32>().is_ok() => person.id.to_owned(),
            1 | 3 => person.number.to_string(),
            0 | 2 => (person.number + 500).to_string(),
            _ => String::new(),
        };
        Entry {
            text: format!(
                "submission_{}={},{sid},{}",
                person.number,
                person.name,
                person.email()
            ),
            name: person.name.to_owned(),
            is_contradicted: self.columns.has_emails,
        }
    }

    /// Generates the uploads of this test class. Returns the uploads, and for each upload the
    /// people whose work it is.
    pub(super) fn download(&self) -> (Vec<Upload>, Vec<Vec<&Person>>) {
        let mut uploads: Vec<Upload> = Vec::new();
        let mut authors = Vec::new();
        for person in &self.people {
            // The habit selects how the person names their upload. Without a habit, there is no
            // upload.
            let Some(habit) = person.habit else { continue };
            let entry = self.entry(person, habit);
            let upload = upload(self.platform, &entry.text);

            let is_author = |other: &&Person| {
                other.id == person.id || (person.has_team() && other.team == person.team)
            };

            // Leave out an upload that nobody could attribute correctly. One example is an upload
            // whose name the roster has for a stranger, but for none of its authors. That upload
            // stays only if other data in the roster, such as a number, rules out the stranger.
            let has_the_name = |other: &Person| self.known_names(other).contains(&entry.name);
            let is_traceable = self.listed().filter(is_author).any(has_the_name);
            let passes_for_another =
                !is_traceable && !entry.is_contradicted && self.listed().any(has_the_name);
            let is_repeat = uploads.iter().any(|other| other.name == upload.name);
            if passes_for_another || is_repeat || self.is_undecidable(person, &upload) {
                continue;
            }

            uploads.push(upload);
            authors.push(self.people.iter().filter(is_author).collect());
        }
        (uploads, authors)
    }

    /// Returns whether the upload of `person` looks like another student's: it has that student's
    /// exact number, and nothing in the roster contradicts this. No matching could attribute such
    /// an upload correctly, so the tests leave it out.
    fn is_undecidable(&self, person: &Person, upload: &Upload) -> bool {
        // These flags say which optional columns the roster has.
        let Columns {
            has_names,
            has_emails,
            has_numbers,
        } = self.columns;
        let author = &upload.found.authors[0];
        let has_number = |other: &Person| has_numbers && other.number.to_string() == author.lms_id;
        let has_other_name =
            |other: &Person| has_names && letters(other.name) != letters(&author.name);

        let mut others = self.listed().filter(|other| other.id != person.id);
        match self.platform {
            // A mistyped student number can be another student's. For a person on the roster, the
            // email addresses reveal the mistake, and so does a different name. Otherwise it takes
            // the addresses, and also a different name if the roster has names.
            Platform::Gradescope => others.any(|other| {
                let by_email = has_emails && (person.is_listed || !has_names);
                let by_name = has_other_name(other) && (person.is_listed || has_emails);
                (other.id == author.lms_id || has_number(other)) && !by_email && !by_name
            }),
            // The number of a group that the roster lacks can be a student's number.
            Platform::Moodle => {
                let is_unlisted =
                    self.by_groups && self.listed().all(|other| other.team != person.team);
                is_unlisted && others.any(|other| has_number(other) && !has_other_name(other))
            }
            _ => false,
        }
    }

    pub(super) fn worksheet(&self) -> Worksheet {
        let has_groups = self.by_groups && self.platform == Platform::Moodle;
        let group_heading = if has_groups { "Group" } else { "Department" };
        let mut text = format!(
            "Identifier,Full name,Email address,{group_heading},Grade,Maximum grade,Last modified (grade)"
        );
        for person in &self.people {
            let group = if person.has_team() {
                person.team
            } else {
                "Default group"
            };
            text += &format!(
                "\nParticipant {},{},{},{group},,100,-",
                person.number,
                person.name,
                person.email()
            );
        }
        Worksheet::parse(text.as_bytes()).unwrap()
    }

    pub(super) fn gradebook(&self) -> Gradebook {
        let mut text = "Student,ID,SIS Login ID,Section,Lab (5)\nPoints Possible,,,,100".to_owned();
        for person in &self.people {
            text += &format!(
                "\n\"{}\",{},{},S,",
                sortable(person.name),
                person.number,
                person.email()
            );
        }
        Gradebook::parse(text.as_bytes(), None).unwrap()
    }
}
