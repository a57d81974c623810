//! Assigns uploads to the students of the roster. See "Matching" in `docs/cohort.md`.
//!
//! An exact identifier matches, and so does an exact name or a platform's rewriting of one, if it
//! is unique and nothing contradicts it. Anything looser is only a suggestion, which the
//! instructor confirms in the roster's `upload` column. Exports follow the same rule.

use std::collections::{BTreeMap, BTreeSet};

use super::moodle::Stage;
use super::roster::{Line, Roster};
use super::{Attempt, Attention, Author, Concern, Platform, Student, StudentId, Upload, safe_cell};

mod decision;
mod evidence;
pub(super) mod names;
#[cfg(test)]
mod properties;
#[cfg(test)]
pub(super) mod tests;

use decision::{Basis, Decision, Doubt};
use evidence::{Candidate, Claim};

/// The value of the `upload` column that says that no upload is the student's.
const NO_UPLOAD: &str = "none";
/// The most students that one message names.
const MAX_NAMED: usize = 5;

/// One author of an upload, with the lines that they fit.
struct Authorship<'a> {
    /// The index of the upload.
    upload: usize,
    author: &'a Author,
    decision: Decision,
}

/// Returns the students of the roster and the authors of all other uploads, sorted by ID.
///
/// `uploads` are in order of arrival. Appending to them changes nobody's ID.
pub(super) fn students(uploads: &[Upload], roster: Option<&Roster>) -> Vec<Student> {
    let lines = roster.map_or(&[][..], |roster| &roster.lines);
    let candidates: Vec<_> = lines
        .iter()
        .map(|line| Candidate::new(&line.student))
        .collect();
    let authorships = authorships(uploads, &candidates);
    let mut students: Vec<Student> = lines.iter().map(Line::to_student).collect();

    let own = assign(uploads, lines, &authorships, &mut students);
    share_within_teams(lines, &candidates, &own, &mut students);

    let mut others = Others::new(&students);
    for authorship in &authorships {
        let upload = &uploads[authorship.upload];
        let owners = own
            .iter()
            .filter(|own| own.contains(&authorship.upload))
            .count();
        let mut possible = authorship.decision.lines.iter();
        let has_it = |at: &usize| {
            students[*at]
                .attempts
                .iter()
                .any(|attempt| attempt.upload == authorship.upload)
        };
        let is_settled = owners >= upload.found.authors.len() || possible.any(has_it);
        if !is_settled {
            let attention = roster.map(|_| suggest(upload, authorship, lines, &mut students));
            others.add(upload, authorship, attention);
        }
    }
    for ((line, student), own) in lines.iter().zip(&mut students).zip(&own) {
        if !student.suggestion.is_empty() {
            // The cell must name all of the student's uploads.
            student
                .suggestion
                .extend(own.iter().map(|at| uploads[*at].name.clone()));
        }
        student
            .attention
            .extend(check_status(line, student, uploads));
    }
    students.extend(others.students);
    for student in &mut students {
        let notes = student
            .attempts
            .iter()
            .flat_map(|attempt| &uploads[attempt.upload].found.notes);
        student.attention.extend(notes.cloned());
        student.attention.sort();
        student.attention.dedup();
    }
    students.sort_by(|a, b| a.id.cmp(&b.id));
    students
}

/// The lines of a student, or else the reason for doubt and the lines that might be theirs.
type LinesFound = Result<Vec<usize>, (Doubt, Vec<usize>)>;

/// Finds each student's lines in another list of the class, such as an LMS's sheet.
///
/// A student has several lines only if they stand for a team's upload.
pub(super) fn find_lines(students: &[&Student], lines: &[Line]) -> Vec<LinesFound> {
    let candidates: Vec<_> = lines
        .iter()
        .map(|line| Candidate::new(&line.student))
        .collect();
    let claims = students.iter().map(|student| {
        let found = student.upload.as_ref().map(|upload| &upload.found);
        match found.map(|found| (found.platform, &found.authors[..])) {
            Some((platform, [author])) if !student.on_roster => Claim::Author(platform, author),
            _ => Claim::Student(student),
        }
    });
    let decisions = decision::decide_all(&claims.collect::<Vec<_>>(), &candidates);
    let result = |decision: Decision| match decision.outcome {
        Ok(_) => Ok(decision.lines),
        Err(doubt) => Err((doubt, decision.lines)),
    };
    decisions.into_iter().map(result).collect()
}

fn authorships<'a>(uploads: &'a [Upload], candidates: &[Candidate<'_>]) -> Vec<Authorship<'a>> {
    let mut authors = Vec::new();
    for (index, upload) in uploads.iter().enumerate() {
        authors.extend(upload.found.authors.iter().map(|author| (index, author)));
    }
    let claim = |(index, author): &(usize, &'a Author)| {
        Claim::Author(uploads[*index].found.platform, author)
    };
    let decisions =
        decision::decide_all(&authors.iter().map(claim).collect::<Vec<_>>(), candidates);
    let authorship = |((upload, author), decision)| Authorship {
        upload,
        author,
        decision,
    };
    authors.into_iter().zip(decisions).map(authorship).collect()
}

/// Returns the indices of the uploads that each line names or certainly matches.
fn assign(
    uploads: &[Upload],
    lines: &[Line],
    authorships: &[Authorship<'_>],
    students: &mut [Student],
) -> Vec<BTreeSet<usize>> {
    let named = lines.iter().zip(&mut *students);
    let mut own: Vec<_> = named
        .map(|(line, student)| named_uploads(line, uploads, student))
        .collect();
    let confirmed: BTreeSet<usize> = own.iter().flatten().copied().collect();
    for authorship in authorships {
        let (index, decision) = (authorship.upload, &authorship.decision);
        let found = &uploads[index].found;
        let is_overruled = decision.outcome == Ok(Basis::Name)
            && confirmed.contains(&index)
            && found.authors.len() == 1;
        for &at in &decision.lines {
            if decision.outcome.is_err() || is_overruled || !lines[at].upload.is_empty() {
                continue;
            }
            own[at].insert(index);
            if decision.outcome != Ok(Basis::Team) {
                complete(&mut students[at], authorship.author, found.platform);
            }
            if found.authors.len() > 1 && lines[at].student.team.is_empty() {
                students[at].team.clone_from(&found.name);
            }
        }
    }
    own
}

/// Returns the uploads that the `upload` cell names, and reports names that do not exist.
fn named_uploads(line: &Line, uploads: &[Upload], student: &mut Student) -> BTreeSet<usize> {
    let find = |name: &str| -> BTreeSet<usize> {
        // The name may have been copied from `grades.csv`.
        let is_named =
            |upload: &Upload| upload.name.trim() == name || safe_cell(&upload.name).trim() == name;
        (0..uploads.len())
            .filter(|at| is_named(&uploads[*at]))
            .collect()
    };
    if line.upload.is_empty() || line.upload == NO_UPLOAD {
        return BTreeSet::new();
    }
    let mut all = find(&line.upload);
    if all.is_empty() {
        for name in line.upload.split('|').map(str::trim) {
            let found = find(name);
            if found.is_empty() {
                let text =
                    format!("there is no upload `{name}`; correct the roster's `upload` column");
                student
                    .attention
                    .push(Attention::new(Concern::Roster, text));
            }
            all.extend(found);
        }
    }
    all
}

/// Fills in the parts of the student's identity that only the download has.
fn complete(student: &mut Student, author: &Author, platform: Platform) {
    let is_blind = author.name == "Participant";
    if platform == Platform::Moodle && student.name.is_empty() && !is_blind {
        let text = "matched by the number alone, which could be a Moodle group's; add `name` to the roster to confirm";
        student
            .attention
            .push(Attention::new(Concern::Roster, text));
    }
    // A folder's name is an identifier, and Canvas's may be a group's.
    if student.name.is_empty()
        && matches!(platform, Platform::Moodle | Platform::Gradescope)
        && !is_blind
    {
        student.name.clone_from(&author.name);
    }
    if platform == Platform::Gradescope
        && !author.lms_id.is_empty()
        && !student.identifiers.contains(&author.lms_id)
    {
        student.identifiers.push(author.lms_id.clone());
    }
    if student.email.is_empty() {
        student.email.clone_from(&author.email);
    }
    if student.lms_id.is_empty() && author.alternatives.is_empty() {
        student.lms_id.clone_from(&author.lms_id);
    }
    if student.lms_platform == Platform::Folders && student.lms_id == author.lms_id {
        student.lms_platform = platform;
    }
}

/// Gives each student their `own` uploads and those of their team, and members the team's time.
fn share_within_teams(
    lines: &[Line],
    candidates: &[Candidate<'_>],
    own: &[BTreeSet<usize>],
    students: &mut [Student],
) {
    let mut teams: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (at, line) in lines.iter().enumerate() {
        teams.entry(&line.student.team).or_default().push(at);
        students[at].attempts = own[at].iter().copied().map(Attempt::of).collect();
    }
    for (team, members) in teams.into_iter().filter(|(team, _)| !team.is_empty()) {
        let uploads: BTreeSet<usize> = members.iter().flat_map(|at| &own[*at]).copied().collect();
        let time = members
            .iter()
            .filter_map(|at| students[*at].submitted_at)
            .max();
        // If members upload separately, each upload has the time of its author.
        let is_split = members
            .iter()
            .any(|at| !own[*at].is_empty() && own[*at] != uploads);
        let attempt = |&upload: &usize| {
            let authors = members
                .iter()
                .filter(|at| is_split && own[**at].contains(&upload));
            Attempt {
                submitted_at: authors.filter_map(|at| students[*at].submitted_at).max(),
                ..Attempt::of(upload)
            }
        };
        let attempts: Vec<Attempt> = uploads.iter().map(attempt).collect();
        for &at in members.iter().filter(|at| lines[**at].upload.is_empty()) {
            let student = &mut students[at];
            if candidates[at].has_team {
                student.attempts.clone_from(&attempts);
                student.submitted_at = student.submitted_at.or(time);
            } else if own[at].is_empty() && !uploads.is_empty() {
                let text = format!(
                    "`{team}` is not taken as a team, so its uploads are not shared; if it is one, rename it or \
                     fill in the roster's `upload` column"
                );
                student
                    .attention
                    .push(Attention::new(Concern::Roster, text));
            }
        }
    }
}

/// Tells the possible owners of an upload about it, and returns the entry for the upload itself.
fn suggest(
    upload: &Upload,
    authorship: &Authorship<'_>,
    lines: &[Line],
    students: &mut [Student],
) -> Attention {
    let (name, decision) = (&upload.name, &authorship.decision);
    let mut possible = decision.lines.clone();
    possible.retain(|at| lines[*at].upload != NO_UPLOAD);
    if possible.is_empty() {
        let text = format!(
            "`{name}` fits nobody on the roster; to assign it, name it in the roster's `upload` column"
        );
        return Attention::new(Concern::Unmatched, text);
    }
    let reason = match decision.outcome {
        Ok(_) => "the roster names other uploads".to_owned(),
        Err(doubt) => doubt.to_string(),
    };
    let mut ids: Vec<String> = possible
        .iter()
        .take(MAX_NAMED)
        .map(|at| students[*at].id.to_string())
        .collect();
    if possible.len() > MAX_NAMED {
        ids.push(format!("{} more", possible.len() - MAX_NAMED));
    }
    let text = format!(
        "`{name}` may be the work of {}, but {reason}; to confirm, name it in the roster's `upload` column",
        ids.join(", ")
    );
    let attention = Attention::new(Concern::Doubtful, text);
    for at in possible {
        students[at].attention.push(attention.clone());
        if decision.outcome == Err(Doubt::Inexact) && lines[at].upload.is_empty() {
            students[at].suggestion.insert(name.clone());
        }
    }
    attention
}

/// Compares the student's status in a Moodle worksheet with their uploads.
fn check_status(line: &Line, student: &Student, uploads: &[Upload]) -> Option<Attention> {
    let mut platforms = student
        .attempts
        .iter()
        .map(|attempt| uploads[attempt.upload].found.platform);
    let is_from_moodle = platforms.next_back() == Some(Platform::Moodle);
    let is_doubtful = student
        .attention
        .iter()
        .any(|item| item.concern == Concern::Doubtful);
    let is_absent = student.attempts.is_empty() && !is_doubtful && line.upload.is_empty();
    let (concern, text) = match line.moodle.as_ref()?.stage {
        Stage::Draft if is_from_moodle || student.attempts.is_empty() => (
            Concern::Draft,
            "a draft that was not submitted in Moodle; its mark is exported only with `--export-anyway drafts`",
        ),
        Stage::Reopened => (
            Concern::Attempts,
            "reopened in Moodle, whose download lacks earlier attempts; grade again after the new one is submitted",
        ),
        Stage::Submitted if is_absent => (
            Concern::Conflict,
            "submitted according to Moodle, but no upload matches; download the submissions again",
        ),
        Stage::Missing if is_from_moodle => (
            Concern::Conflict,
            "there is an upload, but no submission according to Moodle; download the worksheet again",
        ),
        _ => return None,
    };
    Some(Attention::new(concern, text))
}

/// The authors who are not on the roster, in order of arrival.
struct Others {
    students: Vec<Student>,
    by_author: BTreeMap<(u8, [String; 3]), usize>,
    /// The IDs in use, in lower case because some file systems ignore case.
    ids: BTreeSet<String>,
}

impl Others {
    fn new(enrolled: &[Student]) -> Self {
        Self {
            students: Vec::new(),
            by_author: BTreeMap::new(),
            ids: enrolled
                .iter()
                .map(|student| student.id.as_str().to_lowercase())
                .collect(),
        }
    }

    /// Gives the upload to the line of its author. `attention` is present if there is a roster.
    fn add(&mut self, upload: &Upload, authorship: &Authorship<'_>, attention: Option<Attention>) {
        let (author, platform) = (authorship.author, upload.found.platform);
        let key = match platform {
            // Only the address is sure to identify an account. Without one, a name is not enough.
            Platform::Gradescope if !author.email.is_empty() => {
                ["", "", &author.email.to_lowercase()].map(str::to_owned)
            }
            Platform::Gradescope if author.lms_id.is_empty() => {
                [&author.name, "", &upload.name].map(str::to_owned)
            }
            _ => [&author.name, &author.lms_id, ""].map(str::to_owned),
        };
        let at = *self
            .by_author
            .entry((platform as u8, key))
            .or_insert(self.students.len());
        if at == self.students.len() {
            let mut student = Student {
                id: self.new_id(author, &upload.name),
                unmatched: attention.is_some(),
                ..author.to_student(platform)
            };
            let is_similar =
                |other: &&Student| other.id.as_str().eq_ignore_ascii_case(&author.name);
            if let Some(other) = self
                .students
                .iter()
                .find(is_similar)
                .filter(|_| platform == Platform::Folders)
            {
                let text = format!(
                    "`{}` may be more work of {}; if so, name both uploads in a roster's `upload` column",
                    upload.name, other.id
                );
                student
                    .attention
                    .push(Attention::new(Concern::Doubtful, text));
            }
            self.students.push(student);
        }
        let student = &mut self.students[at];
        if upload.found.authors.len() > 1 {
            student.team.clone_from(&upload.name);
        }
        student.attempts.push(Attempt::of(authorship.upload));
        student.attention.extend(attention);
    }

    fn new_id(&mut self, author: &Author, upload: &str) -> StudentId {
        let names = [&author.lms_id, &author.email, &author.name];
        let base = names
            .into_iter()
            .find(|name| !name.is_empty())
            .map_or(upload, String::as_str);
        let (mut id, mut number) = (StudentId::new(base), 1);
        while !self.ids.insert(id.as_str().to_lowercase()) {
            number += 1;
            id = StudentId::new(&format!("{base:.25}-{number}"));
        }
        id
    }
}
