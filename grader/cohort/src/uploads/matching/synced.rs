//! Gives the students of a synced class their uploads. Moodle says whose each upload is, so no
//! names are compared.

use std::collections::BTreeMap;

use crate::uploads::roster::Roster;
use crate::{Attempt, RemarkKind, Student, Upload};

/// Returns the students of `roster`, sorted by ID, each with their uploads as attempts.
pub(super) fn students(uploads: &[Upload], roster: &Roster) -> Vec<Student> {
    let mut uploads_by_owner: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, upload) in uploads.iter().enumerate() {
        if let Some(stamp) = &upload.found.stamp {
            let own = uploads_by_owner.entry(&stamp.owner).or_default();
            own.push(index);
        }
    }

    let mut students = Vec::new();
    for line in &roster.lines {
        let mut student = line.to_student();
        if let Some(own) = uploads_by_owner.get(line.upload.as_str()) {
            student.attempts = own.iter().copied().map(Attempt::of).collect();

            // An earlier attempt in Moodle may be fetched after a later attempt.
            let attempt_in_moodle = |&index: &usize| {
                let stamp = uploads[index].found.stamp.as_ref();
                stamp.map(|stamp| stamp.attempt)
            };
            student.last_synced_upload = own.iter().copied().max_by_key(attempt_in_moodle);
        }

        add_notes_of_uploads(&mut student, uploads);
        students.push(student);
    }

    students.sort_by(|a, b| a.id.cmp(&b.id));
    students
}

/// Gives `student` the remarks on their uploads. The unknown order of the versions in an upload is
/// no conflict once a later upload has replaced that upload.
fn add_notes_of_uploads(student: &mut Student, uploads: &[Upload]) {
    let last_stamp = student
        .last_synced_upload
        .and_then(|index| uploads[index].stamp());
    for attempt in &student.attempts {
        let upload = &uploads[attempt.upload];
        let is_last = upload.stamp() == last_stamp;

        let notes = upload.found.notes.iter();
        let relevant = notes.filter(|note| is_last || note.concern != RemarkKind::Conflict);
        student.attention.extend(relevant.cloned());
    }
    student.attention.sort();
    student.attention.dedup();
}
