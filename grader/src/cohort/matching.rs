//! Assigns uploads to the students of the roster. An ambiguity is reported, never guessed.

use std::collections::BTreeSet;

use super::input::{Author, Found};
use super::roster::{Line, Roster};
use super::{Attention, Concern, Platform, Student, StudentId, Upload};

/// The reason to believe that an upload is a student's, strongest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    /// The roster names the upload.
    Explicit,
    /// It comes before IDs, because Moodle's group numbers look like participant numbers.
    Team,
    Id,
    Name,
    /// A folder is named `PREFIX-ID`, with a prefix of this length.
    Suffix(usize),
}

/// An author of an upload, with the upload as found and as read.
type Claim<'a> = (&'a Author, &'a Found, &'a Upload);

/// Returns the students of the roster and the authors of all other uploads, sorted by ID.
pub(super) fn students(uploads: &[Upload], roster: Option<&Roster>) -> Vec<Student> {
    let lines = roster.map_or(&[][..], |roster| &roster.lines);
    let claims = uploads.iter().flat_map(|upload| {
        upload
            .found
            .authors
            .iter()
            .map(move |author| (author, &upload.found, upload))
    });
    let claims: Vec<Claim<'_>> = claims.collect();
    let spellings: Vec<_> = lines.iter().map(|line| Spellings::of(&line.student)).collect();
    let mut candidates = vec![Vec::new(); lines.len()];
    for (index, claim) in claims.iter().enumerate() {
        let name = fold(&claim.0.name);
        let weigh = |at: usize| {
            Some((
                evidence(&lines[at], &spellings[at], *claim, &name, claim.1.platform)?,
                at,
            ))
        };
        let (explicit, others): (Vec<_>, Vec<_>) = (0..lines.len())
            .filter_map(weigh)
            .partition(|owner| owner.0 == Evidence::Explicit);
        let mut owners = strongest(others);
        let is_unique = owners.len() == 1;
        owners.retain(|owner| {
            owner.0 == Evidence::Team || (is_unique && (explicit.is_empty() || owner.0 == Evidence::Id))
        });
        for (evidence, at) in explicit.into_iter().chain(owners) {
            candidates[at].push((evidence, index));
        }
    }

    let (mut students, mut used) = (Vec::new(), BTreeSet::new());
    for (line, candidates) in lines.iter().zip(candidates) {
        let mut student = line.student.clone();
        let mut best = strongest(candidates);
        best.dedup_by_key(|(_, index)| &claims[*index].1.name);
        match best[..] {
            [] if line.upload.is_empty() => {}
            [] => student.upload = Some(unresolved(&format!("there is no upload `{}`", line.upload))),
            [(evidence, index)] => {
                used.insert(index);
                let is_personal = evidence >= Evidence::Id;
                assign(&mut student, claims[index], is_personal);
            }
            _ => {
                let names: Vec<&str> = best.iter().map(|(_, index)| claims[*index].1.name.as_str()).collect();
                student.upload = Some(unresolved(&format!("several uploads match: {}", names.join(", "))));
            }
        }
        students.push(student);
    }
    share_within_teams(&mut students);

    let mut ids = students
        .iter()
        .map(|student| student.id.as_str().to_lowercase())
        .collect();
    for (_, claim) in claims.iter().enumerate().filter(|(index, _)| !used.contains(index)) {
        let mut student = Student {
            id: unique_id(*claim, &mut ids),
            unmatched: roster.is_some(),
            ..Student::default()
        };
        student
            .attention
            .extend(roster.map(|_| Attention::new(Concern::Unmatched, "not matched to the roster")));
        assign(&mut student, *claim, true);
        students.push(student);
    }
    students.sort_by(|a, b| a.id.cmp(&b.id));
    students
}

/// The folded names under which a student may appear.
struct Spellings {
    team: String,
    /// The name, starting at each of its words, since the family name may come first.
    names: Vec<String>,
}

impl Spellings {
    fn of(student: &Student) -> Self {
        let (team, words) = (
            fold(&student.team),
            student.name.split(' ').map(fold).collect::<Vec<_>>(),
        );
        let rotated = (0..words.len()).map(|at| words[at..].concat() + &words[..at].concat());
        // Older versions of Moodle write `Team-Full Name`.
        let names = rotated.chain([team.clone() + &words.concat()]).collect();
        Self { team, names }
    }
}

fn evidence(
    line: &Line,
    spellings: &Spellings,
    (author, found, _): Claim<'_>,
    name: &str,
    platform: Platform,
) -> Option<Evidence> {
    let same = |a: &str, b: &str| !a.is_empty() && a.eq_ignore_ascii_case(b);
    let (student, id) = (&line.student, line.student.id.as_str());
    let has_id = match platform {
        Platform::Folders => [id, &student.email, &student.lms_id]
            .iter()
            .any(|id| same(id, &author.name)),
        Platform::Gradescope => same(id, &author.lms_id),
        Platform::Moodle | Platform::Canvas => false,
    };
    // Moodle's number may be that of a group, so the name must not contradict it.
    let has_number = same(&student.lms_id, &author.lms_id)
        && (platform != Platform::Moodle
            || student.name.is_empty()
            || spellings
                .names
                .iter()
                .any(|spelling| names_participant(&author.name, spelling)));
    let has_id = has_id || has_number || same(&student.email, &author.email);
    if !line.upload.is_empty() {
        (line.upload == found.name).then_some(Evidence::Explicit)
    } else if same(&spellings.team, name) {
        Some(Evidence::Team)
    } else if has_id {
        Some(Evidence::Id)
    } else if spellings.names.iter().any(|spelling| same(spelling, name)) {
        // With different IDs, they are namesakes.
        (student.lms_id.is_empty() || author.lms_id.is_empty()).then_some(Evidence::Name)
    } else if platform == Platform::Folders {
        let mut starts = author.name.match_indices(['-', '_']).map(|(at, _)| at + 1);
        starts.find(|at| same(id, &author.name[*at..])).map(Evidence::Suffix)
    } else {
        None
    }
}

/// Returns whether the `owner` of a Moodle upload fits a person's folded `name`.
///
/// Blind marking writes `Participant`, and older versions put `Team-` in front.
pub(super) fn names_participant(owner: &str, name: &str) -> bool {
    let starts = owner.match_indices('-').map(|(at, _)| at + 1).chain([0]);
    starts
        .map(|at| fold(&owner[at..]))
        .any(|rest| rest == "participant" || (!rest.is_empty() && rest == name))
}

/// Removes case, accents and punctuation.
pub(super) fn fold(name: &str) -> String {
    deunicode::deunicode(name)
        .to_lowercase()
        .replace(|c: char| !c.is_alphanumeric(), "")
}

fn strongest(mut candidates: Vec<(Evidence, usize)>) -> Vec<(Evidence, usize)> {
    let best = candidates.iter().map(|candidate| candidate.0).min();
    candidates.retain(|candidate| Some(candidate.0) == best);
    candidates
}

/// Gives the upload to `student`. If its author `is_personal`, also completes the identity.
fn assign(student: &mut Student, (author, found, upload): Claim<'_>, is_personal: bool) {
    for (field, value) in [
        (&mut student.name, &author.name),
        (&mut student.email, &author.email),
        (&mut student.lms_id, &author.lms_id),
    ] {
        if is_personal && field.is_empty() {
            field.clone_from(value);
        }
    }
    if found.authors.len() > 1 && student.team.is_empty() {
        student.team.clone_from(&found.name);
    }
    student.upload = Some(upload.clone());
    student.submitted_at = student.submitted_at.or(found.submitted_at);
    if found.late && student.submitted_at.is_none() {
        student.attention.push(Attention::new(
            Concern::Time,
            "late according to the LMS, but nothing is deducted without `submitted_at`",
        ));
    }
}

/// Gives members without an upload that of their team, and its submission time.
fn share_within_teams(students: &mut [Student]) {
    let before = students.to_vec();
    for student in students.iter_mut().filter(|student| !student.team.is_empty()) {
        let team = before.iter().filter(|other| other.team == student.team);
        let mut uploads = team.clone().filter_map(|other| other.upload.as_ref());
        if student.upload.is_none()
            && let Some(first) = uploads.next()
        {
            let agree = uploads.all(|other| other.key == first.key);
            student.upload = Some(if agree {
                first.clone()
            } else {
                unresolved("the team has several uploads")
            });
        }
        let times = team
            .filter(|other| other.upload == student.upload)
            .filter_map(|other| other.submitted_at);
        student.submitted_at = student.submitted_at.or(times.max());
    }
}

fn unresolved(problem: &str) -> Upload {
    Upload {
        error: Some(format!("{problem}; name the right one in the roster's `upload` column")),
        ..Upload::default()
    }
}

/// IDs also differ without regard to case, because some file systems ignore it.
fn unique_id((author, found, _): Claim<'_>, taken: &mut BTreeSet<String>) -> StudentId {
    let names = [&author.lms_id, &author.email, &author.name];
    let base = names.into_iter().find(|name| !name.is_empty()).unwrap_or(&found.name);
    let (mut id, mut number) = (StudentId::new(base), 1);
    while !taken.insert(id.as_str().to_lowercase()) {
        number += 1;
        id = StudentId::new(&format!("{base:.25}-{number}"));
    }
    id
}
