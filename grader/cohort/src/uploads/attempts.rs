//! Orders a student's attempts, and finds the latest.

use std::cmp::Ordering;

use crate::{Attempt, Platform, Upload};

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
/// numbers from the LMS decide, then the dates in Moodle's zips, and then the order of the downloads.
pub(crate) fn order(first: &Attempt, second: &Attempt, uploads: &[Upload]) -> Ordering {
    let (first_upload, second_upload) = (&uploads[first.upload], &uploads[second.upload]);
    let by_download = order_by_download(first_upload, second_upload);
    order_by_record(first, second, uploads)
        .then(order_by_files_time(first_upload, second_upload))
        .then(by_download.unwrap_or(Ordering::Equal))
}

/// Orders two uploads of one author by the dates of their files in Moodle's zips. An instructor may
/// give an old zip after a new one.
fn order_by_files_time(first: &Upload, second: &Upload) -> Ordering {
    match first.found.files_time.zip(second.found.files_time) {
        Some((first_time, second_time)) if first.has_author_of(second) => {
            first_time.cmp(&second_time)
        }
        _ => Ordering::Equal,
    }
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Found;

    fn upload(download_number: u32, files_time: &str) -> Upload {
        let found = Found {
            files_time: files_time.parse().ok(),
            ..Found::default()
        };
        Upload {
            found,
            download_number,
            ..Upload::default()
        }
    }

    #[test]
    fn an_old_zip_that_arrives_last_does_not_have_the_latest_attempt() {
        let attempts = [Attempt::of(0), Attempt::of(1)];
        let latest_with = |second_time| {
            let uploads = [upload(1, "2027-01-05T17:00"), upload(2, second_time)];
            latest(&attempts, &uploads)
        };
        assert_eq!(latest_with("2027-01-05T12:00"), [1]);
        assert_eq!(latest_with("2027-01-05T19:00"), [2]);
        assert_eq!(latest_with(""), [2]);
    }
}
