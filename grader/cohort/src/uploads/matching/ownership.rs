//! Finds a student's own uploads: the uploads that the roster's `upload` column names, or else the
//! uploads that certainly match the student.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization;

use super::decision::Basis;
use super::{Authorship, NO_UPLOAD};
use crate::uploads::roster::Line;
use crate::{Author, Platform, Remark, RemarkKind, Student, Upload, escape_cell};
use moulinette_model::locale::msg;

/// A set of indices into the class's list of uploads.
pub(super) type UploadSet = BTreeSet<usize>;

/// Returns, for each line of the roster, the indices of that student's own uploads. Also completes
/// `students`, which has an element for each line, with the names and numbers in those uploads.
///
/// The instructor can assign uploads by name in the roster's column `upload`. A line with such a
/// cell gets only the uploads that the cell names. Any other line gets the uploads whose author
/// certainly matches it. `authorships` has each author of each upload, with the lines that the
/// author fits.
pub(super) fn assign(
    uploads: &[Upload],
    lines: &[Line],
    authorships: &[Authorship<'_>],
    students: &mut [Student],
) -> Vec<UploadSet> {
    let uploads_by_name = index_by_name(uploads);
    let mut own_uploads = Vec::new();
    for (line, student) in lines.iter().zip(students.iter_mut()) {
        own_uploads.push(resolve_upload_cell(
            &line.upload,
            &uploads_by_name,
            &mut student.attention,
        ));
    }
    let named_in_roster: UploadSet = own_uploads.iter().flatten().copied().collect();

    for authorship in authorships {
        let Ok(basis) = authorship.decision.outcome else {
            continue;
        };
        let upload = &uploads[authorship.upload];
        let found = &upload.found;

        // If an `upload` cell already assigns an upload with a single author, a mere match of names
        // does not give it to anybody else.
        let is_overruled = basis == Basis::Name
            && found.authors.len() == 1
            && named_in_roster.contains(&authorship.upload);
        if is_overruled {
            continue;
        }

        for &index in &authorship.decision.fitting_lines {
            let line = &lines[index];
            if !line.upload.is_empty() {
                continue;
            }
            own_uploads[index].insert(authorship.upload);

            let student = &mut students[index];

            // If the author is this student, and not their team, fill in what the roster lacks.
            if basis != Basis::Team {
                complete_identity(student, authorship.author, found.platform);
            }

            // Joint authors form a team, unless the roster gives them one.
            if found.authors.len() > 1 && line.student.team.is_empty() {
                upload.team_name().clone_into(&mut student.team);
            }
        }
    }
    own_uploads
}

/// Returns the indices of the uploads that `cell` names. `cell` is from the roster's column
/// `upload`, and separates several names with `|`, as in `hw-ada | ada`. Names that do not exist
/// are reported in `attention`.
///
/// An empty cell, or one that says `none`, names no upload.
fn resolve_upload_cell(
    cell: &str,
    uploads_by_name: &BTreeMap<String, UploadSet>,
    attention: &mut Vec<Remark>,
) -> UploadSet {
    if cell.is_empty() || cell == NO_UPLOAD {
        return UploadSet::new();
    }

    let uploads_named = |name: &str| {
        let named = uploads_by_name.get(&String::from_iter(name.nfd()));
        named.cloned().unwrap_or_default()
    };

    // The name of an upload may itself contain the separator.
    let named_by_whole_cell = uploads_named(cell);
    if !named_by_whole_cell.is_empty() {
        return named_by_whole_cell;
    }

    let mut all_named = UploadSet::new();
    for name in cell.split('|').map(str::trim) {
        let named = uploads_named(name);
        if named.is_empty() {
            let text = msg!("remark-unknown-upload", name = name);
            attention.push(Remark::new(RemarkKind::Roster, text));
        }
        all_named.extend(named);
    }
    all_named
}

/// Returns the indices of `uploads` by their names, whose accents are decomposed.
fn index_by_name(uploads: &[Upload]) -> BTreeMap<String, UploadSet> {
    let mut by_name: BTreeMap<_, UploadSet> = BTreeMap::new();
    for (index, upload) in uploads.iter().enumerate() {
        // The name may have been copied from `grades.csv`, where it is escaped.
        for spelling in [&upload.name, &escape_cell(&upload.name)] {
            let name = String::from_iter(spelling.trim().nfd());
            by_name.entry(name).or_default().insert(index);
        }
    }
    by_name
}

/// Fills in the name, email address and numbers that the roster lacks for `student`. They are taken
/// from `author`, the same person as a download from `platform` names them.
fn complete_identity(student: &mut Student, author: &Author, platform: Platform) {
    if student.name.is_empty() && !author.is_anonymous() {
        // The roster has no name to compare, so only the number can have matched.
        if platform == Platform::Moodle {
            let text = msg!("remark-number-alone");
            student
                .attention
                .push(Remark::new(RemarkKind::Roster, text));
        }

        // Only these platforms give a person's real name. A folder's name is an identifier, and the
        // name in a Canvas download may be a group's.
        if matches!(platform, Platform::Moodle | Platform::Gradescope) {
            student.name.clone_from(&author.name);
        }
    }

    // Gradescope's number is the university's student number, which other lists may have too.
    let has_student_number = platform == Platform::Gradescope && !author.lms_id.is_empty();
    if has_student_number && !student.identifiers.contains(&author.lms_id) {
        student.identifiers.push(author.lms_id.clone());
    }
    if student.email.is_empty() {
        student.email.clone_from(&author.email);
    }

    // The author has alternatives if the name of a Canvas file can be split into a name and a
    // number in several ways.
    let is_number_certain = author.alternatives.is_empty();
    if student.lms_id.is_empty() && is_number_certain {
        student.lms_id.clone_from(&author.lms_id);
    }

    let is_platform_unknown = student.lms_platform == Platform::Folders;
    if is_platform_unknown && student.lms_id == author.lms_id {
        student.lms_platform = platform;
    }
}
