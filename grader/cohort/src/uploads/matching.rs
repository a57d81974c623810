//! Assigns uploads to the students of the roster. See "Matching" in `docs/class-reference.md`.
//!
//! An exact identifier matches, and so does a name in any case or a platform's rewriting of one, if
//! it is unique and nothing contradicts it. Anything looser is only a suggestion, which the
//! instructor confirms in the roster's `upload` column. Exports follow the same rule.

use super::roster::{Line, Roster};
use crate::{Author, Student, Upload};

mod candidate;
mod decision;
mod fit;
mod ownership;
#[cfg(test)]
mod properties;
mod remarks;
pub(crate) mod repositories;
mod shortlist;
pub(crate) mod spellings;
mod synced;
mod teams;
#[cfg(test)]
pub(crate) mod tests;
mod unlisted;

use candidate::Candidate;
use decision::{Decision, Doubt};
use fit::Claim;
use unlisted::UnlistedAuthors;

/// The value of the `upload` column that says that no upload is the student's.
const NO_UPLOAD: &str = "none";

/// One author of an upload, with the lines of the roster that fit the author.
struct Authorship<'a> {
    /// The index of the upload.
    upload: usize,
    author: &'a Author,
    decision: Decision,
}

/// Returns the students of the class, sorted by ID, each with their uploads as attempts. These are
/// the students of the roster, and the authors of all uploads that no student of the roster gets. A
/// *line* is one student's line in the roster.
///
/// `uploads` are in order of arrival. Appending an upload changes nobody's ID.
pub(crate) fn students(uploads: &[Upload], roster: Option<&Roster>) -> Vec<Student> {
    let lines: &[Line] = match roster {
        Some(roster) if roster.is_synced => return synced::students(uploads, roster),
        Some(roster) => &roster.lines,
        None => &[],
    };

    // A candidate is a line prepared for comparing names. An authorship is one author of one
    // upload, with the lines that the author fits.
    let candidates = candidates(lines);
    let authorships = match_authors(uploads, &candidates);

    let mut students: Vec<Student> = lines.iter().map(Line::to_student).collect();
    let mut own_uploads = ownership::assign(uploads, lines, &authorships, &mut students);
    repositories::assign(uploads, lines, &mut own_uploads);
    repositories::report_shared(lines, &mut students);
    teams::give_attempts(lines, &candidates, &own_uploads, &mut students);

    let mut owner_counts = vec![0; uploads.len()];
    for &index in own_uploads.iter().flatten() {
        owner_counts[index] += 1;
    }

    // An upload that no line has taken is still graded, under the name of its author.
    let mut unlisted = UnlistedAuthors::new(&students);
    for authorship in &authorships {
        let upload = &uploads[authorship.upload];
        if is_accounted_for(
            authorship,
            upload,
            owner_counts[authorship.upload],
            &students,
        ) {
            continue;
        }

        // Tell the instructor whose upload it may be. The roster has a column `upload`, in which
        // the instructor can assign uploads to a student by name. If one student or team is the
        // likely owner, this also suggests the upload for their cell in that column.
        let mut remark = None;
        if roster.is_some() {
            remark = Some(remarks::suggest_owners(
                upload,
                authorship,
                lines,
                &mut students,
            ));
        }
        unlisted.add(upload, authorship, remark);
    }

    for (index, student) in students.iter_mut().enumerate() {
        // A filled `upload` cell must name all of a student's uploads. So if a value was suggested
        // above, add to it the uploads that were matched with certainty.
        remarks::complete_suggestion(student, &own_uploads[index], uploads);

        // If the roster is Moodle's worksheet, compare the status in it with the uploads.
        let own = &own_uploads[index];
        let remark = remarks::check_moodle_status(&lines[index], student, own, uploads);
        student.attention.extend(remark);
        let remark = remarks::check_time(&lines[index], student);
        student.attention.extend(remark);
    }

    students.extend(unlisted.into_students());
    remarks::report_shared_numbers(&mut students);
    remarks::report_mixed_lines(&mut students);

    // Pass on to each student the remarks that were made when their uploads were read.
    for student in &mut students {
        remarks::add_notes_of_uploads(student, uploads);
    }
    students.sort_by(|a, b| a.id.cmp(&b.id));
    students
}

/// Returns whether the author in `authorship`, one of the authors of `upload`, is represented by a
/// student of the roster. Otherwise the author must be listed as an extra student.
///
/// The author is represented if the upload has as many owners as authors, or if a student whom the
/// author's name or ID fits has the upload as an attempt.
///
/// `students` has an element for each line of the roster, and `owner_count` is the number of lines
/// that have the upload as their own.
fn is_accounted_for(
    authorship: &Authorship<'_>,
    upload: &Upload,
    owner_count: usize,
    students: &[Student],
) -> bool {
    if owner_count >= upload.found.authors.len() {
        return true;
    }

    for &line in &authorship.decision.fitting_lines {
        let attempts = &students[line].attempts;
        if attempts
            .iter()
            .any(|attempt| attempt.upload == authorship.upload)
        {
            return true;
        }
    }
    false
}

/// Decides which lines of the roster each author of each upload fits. `candidates` are those lines,
/// prepared for comparing names.
fn match_authors<'a>(uploads: &'a [Upload], candidates: &[Candidate<'_>]) -> Vec<Authorship<'a>> {
    let mut authors = Vec::new();
    let mut claims = Vec::new();
    for (index, upload) in uploads.iter().enumerate() {
        // A commit belongs to whoever has its address.
        if upload.commit().is_some() {
            continue;
        }
        for author in &upload.found.authors {
            authors.push((index, author));
            claims.push(Claim::Author(upload.found.platform, author));
        }
    }

    let decisions = decision::decide_all(&claims, candidates);

    let mut authorships = Vec::new();
    for ((upload, author), decision) in authors.into_iter().zip(decisions) {
        authorships.push(Authorship {
            upload,
            author,
            decision,
        });
    }
    authorships
}

/// The failure to find a student's line in another list of the class.
pub(crate) struct NoCertainLine {
    pub(crate) doubt: Doubt,
    /// The indices of the lines that might be the student's.
    pub(crate) possible_lines: Vec<usize>,
}

/// Finds each of `students` among `lines`, another list of the class, such as a CSV file from an
/// LMS. Returns, for each student, the indices of the student's lines, or the reason why no line is
/// certain.
///
/// A student has several lines only if the student stands for a whole team, as happens without a
/// roster.
pub(crate) fn find_lines(
    students: &[&Student],
    lines: &[Line],
) -> Vec<Result<Vec<usize>, NoCertainLine>> {
    let claims: Vec<Claim<'_>> = students.iter().copied().map(claim_of).collect();

    let mut matches = Vec::new();
    for decision in decision::decide_all(&claims, &candidates(lines)) {
        matches.push(match decision.outcome {
            Ok(_) => Ok(decision.fitting_lines),
            Err(doubt) => Err(NoCertainLine {
                doubt,
                possible_lines: decision.fitting_lines,
            }),
        });
    }
    matches
}

/// Returns the identity by which `student` is sought in another list. A student who is known only
/// from an upload is matched as the upload's author, because that name may be a team's.
fn claim_of(student: &Student) -> Claim<'_> {
    if !student.on_roster
        && let Some(upload) = &student.upload
        && let [author] = &upload.found.authors[..]
    {
        return Claim::Author(upload.found.platform, author);
    }
    Claim::Student(student)
}

fn candidates(lines: &[Line]) -> Vec<Candidate<'_>> {
    lines
        .iter()
        .map(|line| Candidate::new(&line.student))
        .collect()
}
