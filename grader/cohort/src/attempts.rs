//! Gives the attempts of each student their times, and finds the latest.
//!
//! A roster has one time per student, which describes the download that it comes with. That time is
//! stored with the upload, so that the next roster does not change it.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{Attempt, Attention, Concern, Platform, Student, StudentId, Upload};

/// Replaces the roster's times, which matching leaves in `students`, with those of each attempt.
///
/// `download` is the number of the download being added. If `corrects_times`, the roster's time
/// also applies to a student's newest upload when the latest download lacks it. For the students
/// in `from_lms`, a later time means another upload, and never a correction.
pub(super) fn date(
    students: &mut [Student],
    uploads: &mut Vec<Upload>,
    download: u32,
    corrects_times: bool,
    from_lms: &BTreeSet<StudentId>,
) {
    for student in students.iter_mut() {
        set_aside_unreadable(student, uploads);
    }
    add_repeated(students, uploads, download);
    for student in students {
        let given: Vec<_> = student
            .attempts
            .iter()
            .map(|attempt| roster_time(student, attempt))
            .collect();
        for (at, time) in given.iter().enumerate() {
            let known = time_of(student, &student.attempts[at], uploads);
            if from_lms.contains(&student.id) && known.is_some() && known < *time {
                continue;
            }
            if let Some(time) =
                time.filter(|time| describes(*time, student, at, uploads, corrects_times))
            {
                let upload = &mut uploads[student.attempts[at].upload];
                upload.roster_times.insert(student.id.clone(), time);
            }
        }
        let times: Vec<_> = student
            .attempts
            .iter()
            .map(|attempt| time_of(student, attempt, uploads))
            .collect();
        if let Some(time) = given
            .iter()
            .flatten()
            .find(|time| !times.contains(&Some(**time)))
        {
            let text = format!(
                "the roster gives the time {time}, but the class has no upload from then; grade a download that \
                 has it, or give the roster without a download to correct the last upload's time"
            );
            student.attention.push(Attention::new(Concern::Time, text));
        }
        for (attempt, time) in student.attempts.iter_mut().zip(times) {
            attempt.submitted_at = time;
        }
    }
}

/// Returns the positions of the attempts that no other follows. Several have no known order.
pub(super) fn latest(attempts: &[Attempt], uploads: &[Upload]) -> Vec<usize> {
    let is_last = |at: &usize| {
        attempts
            .iter()
            .all(|other| order(&attempts[*at], other, uploads).is_ge())
    };
    let latest: Vec<usize> = (0..attempts.len()).filter(is_last).collect();
    // With times for only some attempts, the order can be circular.
    if latest.is_empty() {
        (0..attempts.len()).collect()
    } else {
        latest
    }
}

/// Orders two attempts by their times, else by the platform's numbers, else by their arrival.
pub(super) fn order(a: &Attempt, b: &Attempt, uploads: &[Upload]) -> Ordering {
    let (first, second) = (&uploads[a.upload], &uploads[b.upload]);
    let by_time = a.submitted_at.zip(b.submitted_at).map(|(a, b)| a.cmp(&b));
    // Canvas numbers all files of a course. Other numbers hold within one upload only.
    let is_canvas = [first, second]
        .iter()
        .all(|upload| upload.found.platform == Platform::Canvas);
    let is_comparable =
        is_canvas || (&first.name, first.download) == (&second.name, second.download);
    let by_number = match (first.found.sequence, second.found.sequence) {
        (a, b) if is_comparable && a.min(b) > 0 => a.cmp(&b),
        _ => Ordering::Equal,
    };
    let by_arrival = first.download.cmp(&second.download);
    by_time
        .unwrap_or(Ordering::Equal)
        .then(by_number)
        .then(by_arrival)
}

fn roster_time(student: &Student, attempt: &Attempt) -> Option<Timestamp> {
    attempt.submitted_at.or(student.submitted_at)
}

fn time_of(student: &Student, attempt: &Attempt, uploads: &[Upload]) -> Option<Timestamp> {
    let upload = &uploads[attempt.upload];
    upload
        .roster_times
        .get(&student.id)
        .copied()
        .or(upload.found.submitted_at)
}

/// Returns whether the roster's `time` is that of the student's attempt at position `at`.
fn describes(
    time: Timestamp,
    student: &Student,
    at: usize,
    uploads: &[Upload],
    corrects_times: bool,
) -> bool {
    let attempt = &student.attempts[at];
    let upload = &uploads[attempt.upload];
    let is_replaced = student
        .attempts
        .iter()
        .map(|other| &uploads[other.upload])
        .any(|other| {
            let is_successor =
                other.name == upload.name || (other.is_current && !upload.is_current);
            let is_late_version =
                other.name == upload.name && other.found.late && !upload.found.late;
            (other.download > upload.download && is_successor)
                || (other.download == upload.download && is_late_version)
        });
    if is_replaced {
        return false;
    }
    // An outdated roster must not move a time. For a new upload, it is still the best estimate.
    let is_taken = student.attempts.iter().any(|other| {
        uploads[other.upload].download != upload.download
            && time_of(student, other, uploads) == Some(time)
    });
    time_of(student, attempt, uploads).is_none()
        || (!is_taken && (upload.is_current || corrects_times))
}

/// Adds an attempt for each earlier upload that the roster shows to be handed in once more.
fn add_repeated(students: &mut [Student], uploads: &mut Vec<Upload>, download: u32) {
    let mut copies = BTreeMap::new();
    for student in students.iter() {
        for attempt in &student.attempts {
            let upload = &uploads[attempt.upload];
            let has_successor = student
                .attempts
                .iter()
                .map(|other| &uploads[other.upload])
                .any(|other| {
                    other.name == upload.name
                        && other.download > upload.download
                        && !other.is_current
                });
            let is_newest = |time: Timestamp| {
                let mut later = student
                    .attempts
                    .iter()
                    .filter(|other| other.upload > attempt.upload);
                time_of(student, attempt, uploads) < Some(time)
                    && later.all(|other| {
                        time_of(student, other, uploads).is_some_and(|other| other < time)
                    })
            };
            if upload.is_current
                && has_successor
                && roster_time(student, attempt).is_some_and(is_newest)
            {
                copies.insert(attempt.upload, 0);
            }
        }
    }
    for (&original, copy) in &mut copies {
        *copy = uploads.len();
        uploads.push(Upload {
            download,
            roster_times: BTreeMap::new(),
            ..uploads[original].clone()
        });
        uploads[original].is_current = false;
    }
    for student in students {
        let repeat = |attempt: &Attempt| {
            let upload = *copies.get(&attempt.upload)?;
            Some(Attempt { upload, ..*attempt })
        };
        let repeated: Vec<_> = student.attempts.iter().filter_map(repeat).collect();
        student.attempts.extend(repeated);
    }
}

/// Takes the uploads that could not be read out of the attempts, and reports those that matter.
fn set_aside_unreadable(student: &mut Student, uploads: &[Upload]) {
    student.attempts.sort_by_key(|attempt| attempt.upload);
    let is_unreadable = |attempt: &mut Attempt| uploads[attempt.upload].error.is_some();
    let unreadable: Vec<_> = student.attempts.extract_if(.., is_unreadable).collect();
    let newest = student
        .attempts
        .iter()
        .map(|attempt| uploads[attempt.upload].download)
        .max();
    for upload in unreadable.iter().map(|attempt| &uploads[attempt.upload]) {
        let concern = match newest.map(|newest| upload.download.cmp(&newest)) {
            None => {
                student.upload = Some(upload.clone());
                continue;
            }
            Some(Ordering::Less) => continue,
            Some(Ordering::Equal) => Concern::Ignored,
            Some(Ordering::Greater) => Concern::Failed,
        };
        let reason = upload.error.as_deref().unwrap_or_default();
        let text = format!(
            "`{}` is not an attempt, and the mark is for other work: {reason}",
            upload.name
        );
        student.attention.push(Attention::new(concern, text));
    }
}
