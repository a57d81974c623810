//! Gives each attempt its submission time, and finds a student's latest attempt.
//!
//! A roster has one time per student, which describes the download that the roster comes with. That
//! time is stored with the upload, so that the next roster does not change it.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::{Attempt, Attention, Concern, Platform, Student, StudentId, Upload};
use moulinette_model::locale::msg;

/// The facts about the current update of a class that decide to which uploads the roster's
/// submission times apply.
pub(crate) struct Arrival {
    /// The number of the download being added.
    pub(crate) download: u32,
    /// Whether the roster was given without a download, to correct times. The roster's time then
    /// applies to a student's newest upload even if the latest download lacks that upload.
    pub(crate) corrects_times: bool,
    /// Whether the roster was given alone, or is read in another time zone.
    pub(crate) are_times_meant_to_change: bool,
    /// The students whose time comes from Moodle's worksheet. For these students, a later time
    /// means another upload, and never a correction.
    pub(crate) dated_by_lms: BTreeSet<StudentId>,
    /// The indices of the stored uploads that gain files from this download, because an exercise
    /// was added to the class after they were stored.
    pub(crate) with_added_exercise: BTreeSet<usize>,
    /// The students whose work is a draft according to Moodle's worksheet.
    pub(crate) drafts: BTreeSet<StudentId>,
    /// The students whose work is late according to Moodle's worksheet.
    pub(crate) late_in_lms: BTreeSet<StudentId>,
    /// Whether the update brings a download.
    pub(crate) has_download: bool,
}

/// Sets the submission time of each attempt of `students`.
///
/// On entry, each student has the submission time that the current roster gives. That time is first
/// stored with the upload that it describes. Each attempt then takes the time that is stored with
/// its upload.
pub(crate) fn set_submission_times(
    students: &mut [Student],
    uploads: &mut Vec<Upload>,
    arrival: &Arrival,
) {
    for student in students.iter_mut() {
        set_aside_unreadable(student, uploads);
    }
    share_times_with_newcomers(students, uploads);
    add_repeated(students, uploads, arrival.download);

    for student in students {
        store_roster_times(student, uploads, arrival);
        report_unused_time(student, uploads, arrival);
        for index in 0..student.attempts.len() {
            student.attempts[index].submitted_at =
                stored_time(student, &student.attempts[index], uploads);
        }
    }
}

/// Sets [`Upload::has_returned`] for the students who have work in the latest download. A download
/// without a student's work says nothing about that student.
pub(crate) fn note_returned(students: &[Student], uploads: &mut [Upload]) {
    for student in students {
        let is_present = |attempt: &Attempt| uploads[attempt.upload].is_in_latest_download;
        if !student.attempts.iter().any(is_present) {
            continue;
        }

        let lacks_last = !student.attempts.last().is_some_and(is_present);
        for attempt in &student.attempts {
            let upload = &mut uploads[attempt.upload];
            upload.has_returned = upload.is_in_latest_download && lacks_last;
        }
    }
}

/// Returns the number, from 1, of the latest attempt. Returns several numbers if it is not known
/// which of those attempts is the latest.
pub(crate) fn latest(attempts: &[Attempt], uploads: &[Upload]) -> Vec<usize> {
    let mut numbers = Vec::new();
    for (index, attempt) in attempts.iter().enumerate() {
        let is_followed = attempts
            .iter()
            .any(|other| order(attempt, other, uploads).is_lt());
        if !is_followed {
            numbers.push(index + 1);
        }
    }

    // With times for only some attempts, the order can be circular.
    if numbers.is_empty() {
        return (1..=attempts.len()).collect();
    }
    numbers
}

/// Orders two attempts by their submission times. If the times are equal or unknown, the sequence
/// numbers from the LMS decide, and then the order of the downloads.
pub(crate) fn order(first: &Attempt, second: &Attempt, uploads: &[Upload]) -> Ordering {
    let by_download = order_by_download(&uploads[first.upload], &uploads[second.upload]);
    order_by_record(first, second, uploads).then(by_download.unwrap_or(Ordering::Equal))
}

/// Orders two attempts by their submission times, and then by the sequence numbers from the LMS.
pub(crate) fn order_by_record(first: &Attempt, second: &Attempt, uploads: &[Upload]) -> Ordering {
    let by_time = match (first.submitted_at, second.submitted_at) {
        (Some(first_time), Some(second_time)) => first_time.cmp(&second_time),
        _ => Ordering::Equal,
    };
    let by_number = order_by_sequence(&uploads[first.upload], &uploads[second.upload]);
    by_time.then(by_number)
}

/// Orders two uploads by their downloads. Returns `None` if it is not known which is newer.
pub(crate) fn order_by_download(first: &Upload, second: &Upload) -> Option<Ordering> {
    let is_known = !first.may_precede(second) && !second.may_precede(first);
    is_known.then(|| first.download_number.cmp(&second.download_number))
}

/// Orders two uploads by their sequence numbers. Two numbers can be compared if both come from
/// Canvas, which numbers all files of a course, or if both number the attempts within the same
/// upload. Otherwise returns `Equal`.
fn order_by_sequence(first: &Upload, second: &Upload) -> Ordering {
    let are_numbered = first.found.sequence > 0 && second.found.sequence > 0;

    // Canvas numbers all files of a course. Other numbers hold within one upload only.
    let are_from_canvas =
        first.found.platform == Platform::Canvas && second.found.platform == Platform::Canvas;
    let are_versions_of_one =
        first.name == second.name && first.download_number == second.download_number;

    if are_numbered && (are_from_canvas || are_versions_of_one) {
        first.found.sequence.cmp(&second.found.sequence)
    } else {
        Ordering::Equal
    }
}

/// Returns the time that the current roster gives for `attempt`. Call this before the function
/// [`set_submission_times`], which overwrites the roster's times in `student`.
fn roster_time(student: &Student, attempt: &Attempt) -> Option<Timestamp> {
    attempt.submitted_at.or(student.submitted_at)
}

/// Returns the submission time that is stored with the upload of `attempt`. A time from a roster
/// takes precedence over the time from the download.
fn stored_time(student: &Student, attempt: &Attempt, uploads: &[Upload]) -> Option<Timestamp> {
    let upload = &uploads[attempt.upload];
    let from_roster = upload.roster_times.get(&student.id).copied();
    from_roster.or(upload.found.submitted_at)
}

/// Gives each team member who has no submission time for one of their uploads, such as a student
/// who has just joined the team, the time that a roster gave for another member. If the members'
/// times differ, the latest is used.
fn share_times_with_newcomers(students: &[Student], uploads: &mut [Upload]) {
    let mut teams: BTreeMap<&str, Vec<&Student>> = BTreeMap::new();
    for student in students.iter().filter(|student| !student.team.is_empty()) {
        teams.entry(&student.team).or_default().push(student);
    }

    for members in teams.values() {
        for student in members {
            for attempt in &student.attempts {
                let times = &mut uploads[attempt.upload].roster_times;
                let of_members = members.iter().filter_map(|member| times.get(&member.id));
                if let Some(time) = of_members.max().copied() {
                    times.entry(student.id.clone()).or_insert(time);
                }
            }
        }
    }
}

/// Takes the submission time that the roster gives for `student`, and stores it in each of the
/// student's uploads to which it applies.
fn store_roster_times(student: &Student, uploads: &mut [Upload], arrival: &Arrival) {
    for attempt in &student.attempts {
        if let Some(time) = roster_time(student, attempt)
            && should_store_time(time, student, attempt, uploads, arrival)
        {
            let upload = &mut uploads[attempt.upload];
            let replaced = upload.roster_times.insert(student.id.clone(), time);

            // The later time is a correction, or the student has handed in the same files again.
            let is_explained = arrival.are_times_meant_to_change
                || arrival.with_added_exercise.contains(&attempt.upload)
                || upload.draft_times.contains(&student.id);
            let has_changed = replaced != Some(time);
            if is_explained && has_changed {
                upload.first_times.remove(&student.id);
            } else if let Some(earlier) = replaced.filter(|earlier| *earlier < time) {
                let first_time = upload.first_times.entry(student.id.clone());
                first_time.or_insert(earlier);
            }

            if arrival.drafts.contains(&student.id) {
                upload.draft_times.insert(student.id.clone());
            } else {
                upload.draft_times.remove(&student.id);
            }
        }
    }
}

/// Returns whether `time`, which the roster gives for the student, should be stored as the
/// submission time of `attempt`. `uploads` are all uploads of the class. `arrival` describes the
/// run in which the roster was given.
fn should_store_time(
    time: Timestamp,
    student: &Student,
    attempt: &Attempt,
    uploads: &[Upload],
    arrival: &Arrival,
) -> bool {
    // The roster describes neither a commit, nor an upload that a newer one has replaced.
    let upload = &uploads[attempt.upload];
    let is_replaced = student
        .attempts
        .iter()
        .any(|other| replaces(&uploads[other.upload], upload));
    if is_replaced || upload.commit().is_some() {
        return false;
    }

    // For an upload without a time, even an outdated roster gives the best estimate. But the time
    // of work that may be newer could make the upload look late.
    let Some(known_time) = stored_time(student, attempt, uploads) else {
        let may_be_too_late = student.attempts.iter().any(|other| {
            upload.may_precede(&uploads[other.upload])
                && stored_time(student, other, uploads) == Some(time)
        });
        return !may_be_too_late;
    };

    // Moodle's worksheet can serve as the roster, and may be newer than the download. A later time
    // in the worksheet then belongs to an upload that has not been downloaded yet. But the files of
    // a newly added exercise may well have been handed in at the later time.
    let is_from_worksheet = arrival.dated_by_lms.contains(&student.id);
    let is_extended = arrival.with_added_exercise.contains(&attempt.upload);

    // Submitting a draft changes its time, but not its files.
    let is_draft = arrival.has_download && upload.draft_times.contains(&student.id);
    if is_from_worksheet && time > known_time && !is_extended && !is_draft {
        return false;
    }

    // The roster is outdated if it repeats the time of an upload from another download.
    let is_outdated = student.attempts.iter().any(|other| {
        uploads[other.upload].download_number != upload.download_number
            && stored_time(student, other, uploads) == Some(time)
    });

    // The time applies to an upload in the latest download. A roster that was given without a
    // download, to correct times, also applies to older uploads.
    !is_outdated && (upload.is_in_latest_download || arrival.corrects_times)
}

/// Returns whether `newer` takes the place of `older` as the work of one student.
fn replaces(newer: &Upload, older: &Upload) -> bool {
    let has_same_name = newer.name == older.name;
    match newer.download_number.cmp(&older.download_number) {
        Ordering::Greater => {
            has_same_name || (newer.is_in_latest_download && !older.is_in_latest_download)
        }
        Ordering::Equal => has_same_name && newer.found.late && !older.found.late,
        Ordering::Less => false,
    }
}

/// Adds a remark to `student` if the roster gives a time that none of the student's uploads has.
fn report_unused_time(student: &mut Student, uploads: &[Upload], arrival: &Arrival) {
    for attempt in &student.attempts {
        let Some(time) = roster_time(student, attempt) else {
            continue;
        };
        let mut attempts = student.attempts.iter();
        let is_used = attempts.any(|other| stored_time(student, other, uploads) == Some(time));
        if !is_used {
            let mut attempts = student.attempts.iter();
            let is_later = attempts.all(|other| stored_time(student, other, uploads) < Some(time));
            student.has_later_submission = is_later && arrival.dated_by_lms.contains(&student.id);

            let remark = if student.has_later_submission {
                let text = msg!("remark-later-submission", time = time.to_string());
                let is_late = arrival.late_in_lms.contains(&student.id);
                let concern = if is_late {
                    Concern::Late
                } else {
                    Concern::Unread
                };
                Attention::new(concern, text)
            } else {
                let text = msg!("remark-unused-time", time = time.to_string());
                let concern = if is_later {
                    Concern::Unread
                } else {
                    Concern::Time
                };
                Attention::new(concern, text)
            };
            student.attention.push(remark);
            return;
        }
    }
}

/// Adds an attempt for each earlier upload that a student has handed in a second time, as a newer
/// submission time in the roster shows.
///
/// A student who hands in A, then B, then A again has three attempts. The third attempt gets a copy
/// of upload A without stored roster times. `download` is the number of the download being added,
/// to which the copy belongs.
fn add_repeated(students: &mut [Student], uploads: &mut Vec<Upload>, download: u32) {
    let mut repeated = BTreeSet::new();
    for student in students.iter() {
        for attempt in &student.attempts {
            if is_handed_in_again(student, attempt, uploads) {
                repeated.insert(attempt.upload);
            }
        }
    }

    let mut copy_by_original = BTreeMap::new();
    for original in repeated {
        copy_by_original.insert(original, uploads.len());
        uploads.push(Upload {
            download_number: download,
            roster_times: BTreeMap::new(),
            first_times: BTreeMap::new(),
            ..uploads[original].clone()
        });
        uploads[original].is_in_latest_download = false;
    }

    // Everyone who has the original gets the copy, which includes the other members of a team.
    for student in students {
        for attempt in student.attempts.clone() {
            if let Some(&copy) = copy_by_original.get(&attempt.upload) {
                student.attempts.push(Attempt {
                    upload: copy,
                    ..attempt
                });
            }
        }
    }
}

/// Returns whether the student has handed in the upload of `attempt` a second time. For example,
/// the student uploads A, replaces A with B, and then uploads A again.
///
/// That is so if the latest download has A again in place of B. In addition, the roster's
/// submission time must be later than the stored times of A and of all attempts after A.
fn is_handed_in_again(student: &Student, attempt: &Attempt, uploads: &[Upload]) -> bool {
    let upload = &uploads[attempt.upload];

    // Look for a later upload that has since disappeared again.
    let was_replaced = student.attempts.iter().any(|other| {
        let successor = &uploads[other.upload];
        successor.download_number > upload.download_number && !successor.is_in_latest_download
    });
    if !upload.is_in_latest_download || !was_replaced {
        return false;
    }

    let Some(new_time) = roster_time(student, attempt) else {
        return false;
    };
    if stored_time(student, attempt, uploads).is_some_and(|own_time| own_time >= new_time) {
        return false;
    }

    // Uploads are stored in order of arrival, so a greater index means a later attempt.
    let mut later_attempts = student
        .attempts
        .iter()
        .filter(|other| other.upload > attempt.upload);
    later_attempts
        .all(|later| stored_time(student, later, uploads).is_some_and(|time| time < new_time))
}

/// Sorts the student's attempts by arrival, and removes the attempts whose upload could not be
/// read. Adds a remark on each unreadable upload, unless a later download brought a readable
/// upload.
fn set_aside_unreadable(student: &mut Student, uploads: &[Upload]) {
    // Uploads are stored in order of arrival.
    student.attempts.sort_by_key(|attempt| attempt.upload);
    let unreadable: Vec<Attempt> = student
        .attempts
        .extract_if(.., |attempt| uploads[attempt.upload].error.is_some())
        .collect();

    for attempt in unreadable {
        let upload = &uploads[attempt.upload];
        let readable = student.attempts.iter().map(|it| &uploads[it.upload]);
        let Some(newest) = readable.map(|other| order_by_download(other, upload)).max() else {
            // The student has no other work, so this error becomes the reason for having no mark.
            student.upload = Some(upload.clone());
            continue;
        };

        // An unreadable upload from an earlier download is obsolete. One from the same download is
        // only an ignored extra. One from a later download may be the work that should count.
        let concern = match newest {
            Some(Ordering::Greater) => continue,
            Some(Ordering::Equal) => Concern::Ignored,
            Some(Ordering::Less) | None => Concern::Failed,
        };
        let reason = upload.error.clone().unwrap_or_default();
        let text = msg!(
            "remark-no-attempt",
            name = upload.name.as_str(),
            text = reason
        );
        student.attention.push(Attention::new(concern, text));
    }
}
