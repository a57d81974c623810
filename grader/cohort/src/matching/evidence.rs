//! Weighs how well one name in a download, or one student, fits one line of a roster.

use super::names::{self, fold};
use crate::{Author, Platform, Student};

/// The reason to believe that a claim concerns a person or a team, weakest first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    #[default]
    None,
    /// A folder's name contains an identifier of this length.
    Part(usize),
    /// The names are equal once folded, or something else contradicts them.
    Similar,
    /// Too weak for a match, but strong enough to put any other match in doubt.
    Rival,
    /// The exact name, or the platform's rewriting of it, and nothing contradicts it.
    Name,
    /// An exact identifier.
    Id,
}

/// The evidence for the person on a line, and for their team.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Fit {
    pub person: Evidence,
    pub team: Evidence,
}

/// Something to be matched with the lines of a roster.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Claim<'a> {
    /// An author of an upload.
    Author(Platform, &'a Author),
    /// A student of another list.
    Student(&'a Student),
}

/// A line of a roster, with its names in all forms.
pub(super) struct Candidate<'a> {
    pub student: &'a Student,
    /// Whether the student is in a real team.
    pub has_team: bool,
    /// The identifiers that a folder may be named after, each also in lower case and folded.
    identifiers: Vec<[String; 3]>,
    rotations: Vec<String>,
    lower_name: String,
    moodle_name: String,
    canvas_name: String,
    folded_team: String,
    lower_team: String,
    moodle_teams: [String; 2],
    canvas_team: String,
}

impl<'a> Candidate<'a> {
    pub fn new(student: &'a Student) -> Self {
        let mut identifiers: Vec<&String> = student.identifiers.iter().collect();
        identifiers.extend([&student.lms_id, &student.email]);
        identifiers.retain(|id| !id.is_empty());
        if identifiers.is_empty() {
            identifiers.push(&student.name);
        }
        let forms = |id: &String| [id.clone(), id.to_lowercase(), fold(id)];
        Self {
            student,
            has_team: !names::is_placeholder(&student.team),
            identifiers: identifiers.into_iter().map(forms).collect(),
            rotations: names::rotations(&student.name),
            lower_name: student.name.to_lowercase(),
            moodle_name: names::moodle_person(&student.name),
            canvas_name: names::canvas_person(&student.name),
            folded_team: fold(&student.team),
            lower_team: student.team.to_lowercase(),
            moodle_teams: names::moodle_group(&student.team),
            canvas_team: names::canvas_group(&student.team),
        }
    }

    /// Returns the student's number on `platform`, or an empty text.
    fn number(&self, platform: Platform) -> &str {
        let ours = self.student.lms_platform;
        if ours == platform || [ours, platform].contains(&Platform::Folders) {
            &self.student.lms_id
        } else {
            ""
        }
    }

    fn has_name_like(&self, folded: &str) -> bool {
        self.rotations.iter().any(|name| name == folded)
    }

    fn has_id(&self, id: &str) -> bool {
        self.student.identifiers.iter().any(|ours| ours == id)
    }
}

/// Weighs `claim` against each candidate. `has_groups` says that Moodle uploads may be by groups.
pub(super) fn weigh(claim: Claim<'_>, candidates: &[Candidate<'_>], has_groups: bool) -> Vec<Fit> {
    let lines = candidates.iter();
    match claim {
        Claim::Author(Platform::Folders, author) => {
            let forms = [
                author.name.clone(),
                author.name.to_lowercase(),
                fold(&author.name),
            ];
            lines.map(|line| folder(&forms, line)).collect()
        }
        Claim::Author(Platform::Classroom50, author) => {
            let forms = [
                author.name.clone(),
                author.name.to_lowercase(),
                fold(&author.name),
            ];
            lines
                .map(|line| classroom50(author, &forms, line))
                .collect()
        }
        Claim::Author(Platform::Moodle, author) => {
            // Versions before 4.1 write `Group-Full Name` for each member.
            let starts = author.name.match_indices('-').map(|(at, _)| at + 1);
            let endings: Vec<String> = [0]
                .into_iter()
                .chain(starts)
                .map(|at| fold(&author.name[at..]))
                .collect();
            lines
                .map(|line| moodle(author, &endings, line, has_groups))
                .collect()
        }
        Claim::Author(Platform::Canvas, author) => {
            let readings = [author].into_iter().chain(&author.alternatives);
            let readings: Vec<_> = readings
                .map(|reading| (reading, fold(&reading.name)))
                .collect();
            let is_named = |line: &Candidate<'_>| {
                (line.has_team && line.canvas_team == author.name)
                    || line.has_name_like(&readings[0].1)
            };
            let is_known = lines.clone().any(is_named);
            lines
                .map(|line| canvas(&readings, line, is_known))
                .collect()
        }
        Claim::Author(Platform::Gradescope, author) => {
            let student = author.to_student(Platform::Gradescope);
            weigh(Claim::Student(&student), candidates, has_groups)
        }
        Claim::Student(student) => {
            let folded = fold(&student.name);
            let is_known = lines.clone().any(|line| line.has_name_like(&folded));
            let fit = |line| Fit {
                person: person(student, &folded, line, is_known),
                team: Evidence::None,
            };
            lines.map(fit).collect()
        }
    }
}

/// Compares two texts exactly. An empty one equals nothing.
fn same(a: &str, b: &str) -> bool {
    !a.is_empty() && a == b
}

fn differ(a: &str, b: &str) -> bool {
    !a.is_empty() && !b.is_empty() && a != b
}

/// Returns the first evidence whose condition holds.
fn first<const N: usize>(rules: [(bool, Evidence); N]) -> Evidence {
    rules
        .into_iter()
        .find(|rule| rule.0)
        .map_or(Evidence::None, |rule| rule.1)
}

fn folder([name, lower, folded]: &[String; 3], line: &Candidate<'_>) -> Fit {
    let (student, ids) = (line.student, || line.identifiers.iter());
    let is_id = ids().any(|id| same(name, &id[0]) || (name.contains('@') && *lower == id[1]));
    let is_id_but_for_case = ids().any(|id| same(lower, &id[1]));
    let is_like_id = ids().any(|id| same(folded, &id[2]));
    let is_mailbox = student
        .email
        .split_once('@')
        .is_some_and(|(user, _)| same(name, user));
    let part =
        |text: &str| names::contains_words(lower, text).then_some(Evidence::Part(text.len()));
    let person = first([
        (is_id, Evidence::Id),
        (same(name, &student.name), Evidence::Name),
        (
            is_id_but_for_case || same(lower, &line.lower_name),
            Evidence::Rival,
        ),
        (
            is_like_id || is_mailbox || line.has_name_like(folded),
            Evidence::Similar,
        ),
    ]);
    let team = first([
        (same(name, &student.team), Evidence::Name),
        (same(lower, &line.lower_team), Evidence::Rival),
        (same(folded, &line.folded_team), Evidence::Similar),
    ]);
    let parts = ids()
        .map(|id| &id[1])
        .chain([&line.lower_name])
        .filter_map(|id| part(id));
    Fit {
        person: parts.fold(person, Evidence::max),
        team: team.max(
            part(&line.lower_team)
                .filter(|_| line.has_team)
                .unwrap_or_default(),
        ),
    }
}

/// GitHub ignores the case of usernames. In a roster of the instructor's own, an equal `id` may be
/// another person's login, so the email address must not differ.
fn classroom50(author: &Author, forms: &[String; 3], line: &Candidate<'_>) -> Fit {
    let (student, fit) = (line.student, folder(forms, line));
    let emails = [&author.email, &student.email].map(|email| email.to_lowercase());
    let is_listed = student.lms_platform == Platform::Classroom50 && !student.lms_id.is_empty();
    let person = if is_listed {
        first([(
            student.lms_id.eq_ignore_ascii_case(&author.name),
            Evidence::Id,
        )])
    } else {
        let has_username = line.identifiers.iter().any(|id| same(&forms[1], &id[1]));
        first([
            (same(&emails[0], &emails[1]), Evidence::Id),
            (
                has_username && !differ(&emails[0], &emails[1]),
                Evidence::Id,
            ),
        ])
    };
    Fit {
        person: person.max(fit.person.min(Evidence::Similar)),
        ..fit
    }
}

/// A Moodle number is a participant's or a group's, so it counts only with a name that agrees.
fn moodle(author: &Author, endings: &[String], line: &Candidate<'_>, has_groups: bool) -> Fit {
    let (student, folded) = (line.student, &endings[0]);
    if author.lms_id.is_empty() {
        // Only the default group has no number, whatever its name in the download's language.
        let is_member = names::is_default_group(&student.team) || same(folded, &line.folded_team);
        return Fit {
            person: first([(line.has_name_like(folded), Evidence::Similar)]),
            team: first([(is_member, Evidence::Similar)]),
        };
    }
    let number = line.number(Platform::Moodle);
    let has_number = same(number, &author.lms_id);
    let is_alike = endings.iter().any(|name| line.has_name_like(name));
    let is_blind = endings.iter().any(|name| name == "participant");
    let agrees = is_alike || is_blind || (student.name.is_empty() && !has_groups);
    let is_named = same(&author.name, &line.moodle_name);
    let has_id = line.has_id(&author.lms_id);
    Fit {
        person: first([
            (has_number && agrees, Evidence::Id),
            (number.is_empty() && is_named, Evidence::Name),
            (is_alike, Evidence::Similar),
            (has_number || has_id, Evidence::Part(0)),
        ]),
        team: first([
            (
                line.moodle_teams
                    .iter()
                    .any(|team| same(&author.name, team)),
                Evidence::Name,
            ),
            (same(folded, &line.folded_team), Evidence::Similar),
        ]),
    }
}

/// A Canvas number is always a user's, even under a group's name. If the entry's name can be split
/// in several ways, the roster must confirm one of these `readings`. It must also confirm
/// a name that `is_known` as that of a student or a team.
fn canvas(readings: &[(&Author, String)], line: &Candidate<'_>, is_known: bool) -> Fit {
    let number = line.number(Platform::Canvas);
    let mut fit = Fit::default();
    for (author, folded) in readings {
        // The ID of anonymous grading is no user ID, but may look like one.
        if author.name == "anon" {
            continue;
        }
        let has_number = same(number, &author.lms_id);
        let (is_alike, is_team) = (
            line.has_name_like(folded),
            same(&author.name, &line.canvas_team),
        );
        let is_plain = readings.len() == 1;
        fit.person = fit.person.max(first([
            (
                has_number && (is_alike || is_team || (is_plain && !is_known)),
                Evidence::Id,
            ),
            (has_number && is_plain, Evidence::Rival),
            (
                number.is_empty() && same(&author.name, &line.canvas_name),
                Evidence::Name,
            ),
            (has_number || is_alike, Evidence::Similar),
            (line.has_id(&author.lms_id), Evidence::Part(0)),
        ]));
        fit.team = fit.team.max(first([
            (number.is_empty() && is_team, Evidence::Name),
            (same(folded, &line.folded_team), Evidence::Similar),
        ]));
    }
    fit
}

/// Compares two records of a person. One that contradicts a shared identifier needs the same name.
///
/// A name that `is_known` as somebody else's is a contradiction too, since numbers get mistyped.
fn person(other: &Student, folded: &str, line: &Candidate<'_>, is_known: bool) -> Evidence {
    let student = line.student;
    let same_email = |a: &str, b: &str| a.contains('@') && a.eq_ignore_ascii_case(b);
    let mut addresses = [&student.email].into_iter().chain(&student.identifiers);
    let has_email = addresses.any(|ours| {
        let mut theirs = [&other.email].into_iter().chain(&other.identifiers);
        theirs.any(|theirs| same_email(ours, theirs))
    });
    let number = line.number(other.lms_platform);
    let has_number = same(number, &other.lms_id);
    let has_id = other.identifiers.iter().any(|id| line.has_id(id));
    // A login says nothing against a student number, but another student number does.
    let is_numbered = |student: &Student| {
        let mut ids = student.identifiers.iter();
        ids.any(|id| id.contains(|c: char| c.is_ascii_digit()) && !id.contains('@'))
    };
    let other_number =
        differ(number, &other.lms_id) || (!has_id && is_numbered(student) && is_numbered(other));
    let other_email = !has_email && differ(&student.email, &other.email);
    let is_alike = line.has_name_like(folded);
    let other_name = !is_alike && differ(&student.name, &other.name);
    // Under another name, the number may be a Moodle group's or another platform's.
    let is_trusted =
        !other_name || matches!(other.lms_platform, Platform::Canvas | Platform::Gradescope);
    let is_identified = has_id || (has_number && is_trusted);
    first([
        (has_email && !(other_number && other_name), Evidence::Id),
        (
            is_identified && (is_alike || !(other_email || (other_name && is_known))),
            Evidence::Id,
        ),
        (has_email || is_identified, Evidence::Rival),
        (
            same(&student.name, &other.name) && !other_number && !other_email,
            Evidence::Name,
        ),
        (is_alike || has_number, Evidence::Similar),
    ])
}
