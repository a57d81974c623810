//! Generates classes of example students with confusable names, and checks who gets which upload.
//!
//! The generator knows the authors of each upload. It writes entries as the platforms do, without
//! the code under test, and leaves out only those that no reader of the roster could attribute.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use super::tests::upload;
use crate::export::tests::{column, files, rows, students};
use crate::export::{Gradebook, Worksheet};
use crate::{Platform, Student, Upload};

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
/// Few, so that the numbers of groups, users and students collide.
const NUMBERS: &[u32] = &[1, 2, 3, 4, 11, 12, 101, 112];
const PLATFORMS: &[Platform] = &[
    Platform::Folders,
    Platform::Moodle,
    Platform::Canvas,
    Platform::Gradescope,
];

#[derive(Debug, Clone)]
struct Person {
    id: &'static str,
    name: &'static str,
    number: u32,
    team: &'static str,
    is_listed: bool,
    /// The way in which they name or sign their upload, if they hand one in.
    habit: Option<usize>,
}

impl Person {
    fn email(&self) -> String {
        format!("{}@example.org", self.id)
    }

    fn has_team(&self) -> bool {
        !NO_TEAMS.contains(&self.team)
    }
}

#[derive(Debug, Clone)]
struct World {
    platform: Platform,
    people: Vec<Person>,
    /// Whether the LMS collects one upload per group.
    by_groups: bool,
    /// Whether the roster has names, email addresses and the LMS's numbers.
    columns: [bool; 3],
}

fn worlds() -> impl Strategy<Value = World> {
    let team = prop_oneof![2 => select(TEAMS), 1 => select(NO_TEAMS)];
    let teams = prop::collection::vec(team, 4);
    let traits = (
        select(NAMES),
        0..4_usize,
        prop::bool::weighted(0.85),
        prop::option::weighted(0.6, 0..8_usize),
    );
    let people = (
        subsequence(IDS, 7).prop_shuffle(),
        subsequence(NUMBERS, 7).prop_shuffle(),
        prop::collection::vec(traits, 2..=7),
        teams,
    );
    (select(PLATFORMS), people, any::<bool>(), any::<[bool; 3]>()).prop_map(
        |(platform, (ids, numbers, traits, teams), by_groups, columns)| {
            let person =
                |(at, (name, team, is_listed, habit)): (usize, (_, usize, bool, _))| Person {
                    id: ids[at],
                    name,
                    number: numbers[at],
                    team: teams[team],
                    is_listed: is_listed || at == 0,
                    habit,
                };
            World {
                platform,
                people: traits.into_iter().enumerate().map(person).collect(),
                by_groups,
                columns,
            }
        },
    )
}

fn moodle_name(name: &str, is_group: bool) -> String {
    let name = name.replace('&', if is_group { "amp;" } else { "" });
    name.replace('_', " ").replace(['\'', '/'], "")
}

fn sortable(name: &str) -> String {
    name.rsplit_once(' ')
        .map_or(name.to_owned(), |(given, family)| {
            format!("{family}, {given}")
        })
}

fn canvas_name(name: &str) -> String {
    name.to_lowercase()
        .chars()
        .filter(|c| c.is_alphanumeric() || *c == '_')
        .collect()
}

fn group_number(team: &str) -> u32 {
    (1..).zip(TEAMS).find(|(_, name)| **name == team).unwrap().0
}

impl World {
    fn listed(&self) -> impl Iterator<Item = &Person> {
        self.people.iter().filter(|person| person.is_listed)
    }

    /// Returns the cells `id,name,email,lms_id,team` of a person.
    fn cells(&self, person: &Person) -> [String; 5] {
        let [name, email, number] = self.columns;
        let cell = |is_shown: bool, text: String| if is_shown { text } else { String::new() };
        [
            person.id.to_owned(),
            cell(name, person.name.to_owned()),
            cell(email, person.email()),
            cell(number, person.number.to_string()),
            person.team.to_owned(),
        ]
    }

    fn roster(&self, confirm: impl Fn(&Person) -> String) -> String {
        let line = |person| {
            format!(
                "\n\"{}\",\"{}\"",
                self.cells(person).join("\",\""),
                confirm(person)
            )
        };
        "id,name,email,lms_id,team,upload".to_owned() + &self.listed().map(line).collect::<String>()
    }

    /// Returns the forms in which the platform writes the person's cells of the roster.
    fn known_names(&self, person: &Person) -> Vec<String> {
        let cells = self.cells(person);
        match self.platform {
            Platform::Folders | Platform::Classroom50 => cells.to_vec(),
            Platform::Moodle => [(1, false), (4, true), (4, false)]
                .map(|(at, is_group)| moodle_name(&cells[at], is_group))
                .to_vec(),
            Platform::Canvas => vec![canvas_name(&sortable(&cells[1])), canvas_name(&cells[4])],
            Platform::Gradescope => vec![cells[1].clone()],
        }
    }

    /// Returns a person's entry, the name in it, and whether the roster contradicts a namesake.
    fn entry(&self, person: &Person, habit: usize) -> (String, String, bool) {
        let ([_, has_emails, has_numbers], number) = (self.columns, person.number);
        let as_group = self.by_groups && person.has_team();
        match self.platform {
            Platform::Folders | Platform::Classroom50 => {
                let name = match habit {
                    0 => person.email(),
                    1 => person.name.to_owned(),
                    2 => format!("hw-{}", person.id),
                    3 => person.id.replace(['.', '-'], "").to_uppercase(),
                    4 => person.name.to_lowercase().replace(' ', ""),
                    5 | 6 if person.has_team() => person.team.to_owned(),
                    _ => person.id.to_owned(),
                };
                (name.clone(), name, false)
            }
            Platform::Moodle if as_group => {
                let name = moodle_name(person.team, true);
                (format!("{name}_{}", group_number(person.team)), name, false)
            }
            Platform::Moodle if self.by_groups => ("Default group".to_owned(), String::new(), true),
            Platform::Moodle => {
                let name = moodle_name(
                    if habit == 0 {
                        "Participant"
                    } else {
                        person.name
                    },
                    false,
                );
                (format!("{name}_{number}"), name, false)
            }
            Platform::Canvas => {
                let name = canvas_name(&if as_group {
                    person.team.to_owned()
                } else {
                    sortable(person.name)
                });
                let file = ["hw.zip", "2027_hw.zip"][habit % 2];
                (
                    format!("{name}_{number}_{}_{file}", 9000 + number),
                    name,
                    has_numbers,
                )
            }
            Platform::Gradescope => {
                let sid = if habit.is_multiple_of(2) {
                    number + 500
                } else {
                    number
                }
                .to_string();
                let sid = if habit < 4 { &sid } else { "" };
                let sid = if person.id.parse::<u32>().is_ok() && habit == 1 {
                    person.id
                } else {
                    sid
                };
                let entry = format!(
                    "submission_{number}={},{sid},{}",
                    person.name,
                    person.email()
                );
                (entry, person.name.to_owned(), has_emails)
            }
        }
    }

    /// Returns the uploads, each with the people whose work it is.
    fn download(&self) -> (Vec<Upload>, Vec<Vec<&Person>>) {
        let (mut uploads, mut authors) = (Vec::<Upload>::new(), Vec::new());
        for (person, habit) in self
            .people
            .iter()
            .filter_map(|person| Some((person, person.habit?)))
        {
            let is_author = |other: &&Person| {
                other.id == person.id || (person.has_team() && other.team == person.team)
            };
            let (entry, name, is_contradicted) = self.entry(person, habit);
            let is_known = |other: &Person| self.known_names(other).contains(&name);
            let is_traceable = self.listed().filter(is_author).any(is_known);
            let passes_for_another =
                !is_traceable && !is_contradicted && self.listed().any(is_known);
            let upload = upload(self.platform, &entry);
            if !passes_for_another
                && !self.is_undecidable(person, &upload)
                && uploads.iter().all(|other| other.name != upload.name)
            {
                uploads.push(upload);
                authors.push(self.people.iter().filter(is_author).collect());
            }
        }
        (uploads, authors)
    }

    /// Returns whether the upload has another student's exact number, and nothing says otherwise.
    fn is_undecidable(&self, person: &Person, upload: &Upload) -> bool {
        let ([has_names, has_emails, has_numbers], author) =
            (self.columns, &upload.found.authors[0]);
        let has_number = |other: &Person| has_numbers && other.number.to_string() == author.lms_id;
        let letters = |name: &str| {
            let mut letters: Vec<char> =
                deunicode::deunicode(name).to_lowercase().chars().collect();
            letters.retain(char::is_ascii_alphabetic);
            letters.sort_unstable();
            letters
        };
        let has_other_name =
            |other: &Person| has_names && letters(other.name) != letters(&author.name);
        let mut others = self.listed().filter(|other| other.id != person.id);
        match self.platform {
            // A mistyped student number.
            Platform::Gradescope => others.any(|other| {
                let by_email = has_emails && (person.is_listed || !has_names);
                let by_name = has_other_name(other) && (person.is_listed || has_emails);
                (other.id == author.lms_id || has_number(other)) && !by_email && !by_name
            }),
            // A group that the roster lacks.
            Platform::Moodle => {
                let is_unlisted =
                    self.by_groups && self.listed().all(|other| other.team != person.team);
                is_unlisted && others.any(|other| has_number(other) && !has_other_name(other))
            }
            _ => false,
        }
    }

    fn worksheet(&self) -> Worksheet {
        let has_groups = self.by_groups && self.platform == Platform::Moodle;
        let line = |person: &Person| {
            let group = if person.has_team() {
                person.team
            } else {
                "Default group"
            };
            format!(
                "\nParticipant {},{},{},{group},,100,-",
                person.number,
                person.name,
                person.email()
            )
        };
        let group = if has_groups { "Group" } else { "Department" };
        let heading = format!(
            "Identifier,Full name,Email address,{group},Grade,Maximum grade,Last modified (grade)"
        );
        Worksheet::parse((heading + &self.people.iter().map(line).collect::<String>()).as_bytes())
            .unwrap()
    }

    fn gradebook(&self) -> Gradebook {
        let line = |person: &Person| {
            format!(
                "\n\"{}\",{},{},S,",
                sortable(person.name),
                person.number,
                person.email()
            )
        };
        let heading = "Student,ID,SIS Login ID,Section,Lab (5)\nPoints Possible,,,,100".to_owned();
        Gradebook::parse(
            (heading + &self.people.iter().map(line).collect::<String>()).as_bytes(),
            None,
        )
        .unwrap()
    }
}

fn is_among(id: &str, authors: &[&Person]) -> bool {
    authors.iter().any(|author| author.id == id)
}

fn held(student: &Student) -> Vec<usize> {
    student
        .attempts
        .iter()
        .map(|attempt| attempt.upload)
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: ProptestConfig::default().cases.max(4000), ..ProptestConfig::default() })]

    #[test]
    fn no_student_gets_the_upload_of_another(world in worlds()) {
        let (uploads, authors) = world.download();
        let all = students(&uploads, Some(&world.roster(|_| String::new())));
        for student in all.iter().filter(|student| !student.unmatched) {
            for at in held(student) {
                prop_assert!(is_among(student.id.as_str(), &authors[at]), "{} has {}", student.id, uploads[at].name);
            }
        }
        for (at, upload) in uploads.iter().enumerate() {
            let holder = all.iter().find(|student| held(student).contains(&at));
            let is_accounted_for = holder.is_some_and(|holder| !holder.unmatched || !holder.attention.is_empty());
            prop_assert!(is_accounted_for, "{} is lost", upload.name);
        }
    }

    #[test]
    fn exact_identifiers_match(mut world in worlds()) {
        (world.columns, world.by_groups) = ([true; 3], false);
        for person in &mut world.people {
            let habit = [0, 1, 0, 4][world.platform as usize];
            (person.team, person.habit) = ("", person.habit.map(|_| habit));
        }
        let (uploads, authors) = world.download();
        let all = students(&uploads, Some(&world.roster(|_| String::new())));
        for student in all.iter().filter(|student| !student.unmatched) {
            let own = (0..uploads.len()).filter(|at| is_among(student.id.as_str(), &authors[*at]));
            prop_assert_eq!(held(student), Vec::from_iter(own), "{}", student.id);
        }
    }

    #[test]
    fn the_upload_column_assigns_every_upload(world in worlds()) {
        let (uploads, authors) = world.download();
        let own = |id: &str| Vec::from_iter((0..uploads.len()).filter(|at| is_among(id, &authors[*at])));
        let cell = |person: &Person| Vec::from_iter(own(person.id).iter().map(|at| &*uploads[*at].name)).join("|");
        for student in students(&uploads, Some(&world.roster(cell))).iter().filter(|student| !student.unmatched) {
            prop_assert_eq!(held(student), own(student.id.as_str()), "{}", student.id);
        }
    }

    #[test]
    fn no_export_has_the_mark_or_report_of_another(world in worlds(), has_roster: bool) {
        let (uploads, authors) = world.download();
        let has_roster = has_roster || matches!(world.platform, Platform::Folders | Platform::Gradescope);
        let all = students(&uploads, has_roster.then(|| world.roster(|_| String::new())).as_deref());
        // The mark of an upload is its index.
        let rows = rows(&all, &[0.0, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0]);
        let worksheet = world.worksheet();
        let grades = if world.platform == Platform::Canvas {
            column(&world.gradebook().fill(&rows, &[]).unwrap(), "Lab (5)").split_off(1)
        } else {
            column(&worksheet.fill(&rows, &[]).unwrap(), "Grade")
        };
        for (person, grade) in world.people.iter().zip(grades) {
            if let Some(at) = grade.strip_suffix(".00").map(|at| at.parse::<usize>().unwrap()) {
                prop_assert!(is_among(person.id, &authors[at]), "{} has the mark of {}", person.id, uploads[at].name);
            }
        }
        for (number, subjects) in files(&rows, &worksheet).into_iter().filter(|_| world.platform == Platform::Moodle) {
            let gets_file = |person: &&Person| match world.by_groups {
                true => person.has_team() && group_number(person.team).to_string() == number,
                false => person.number.to_string() == number,
            };
            let at = subjects[0].attempts.last().unwrap().upload;
            let recipients: Vec<&Person> = world.people.iter().filter(gets_file).collect();
            prop_assert!(!recipients.is_empty(), "file {number} reaches nobody");
            prop_assert!(recipients.iter().all(|person| is_among(person.id, &authors[at])), "file {number}");
        }
    }
}
