//! Records the open marking pages of a class, and the student whom each page shows.
//!
//! The record is a file, because markers may each run a server of their own. The file decides no
//! mark: if two markers do mark one student, their points are compared. So a class in which the
//! file cannot be written still works, and a damaged file counts as empty.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::{FileExt, OpenOptionsExt};
use std::path::Path;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};

use crate::class::marker_files::entry::MarkerName;
use crate::disk::layout::MARKS;
use crate::disk::storage;

/// The name of the file in `marks/`. Hidden files are not read as a marker's folder.
const FILE: &str = ".presence.json";

/// The time after its last request at which a page counts as closed. A browser runs the timers of
/// a tab in the background as rarely as once a minute.
const TIMEOUT: SignedDuration = SignedDuration::from_secs(90);

/// The most pages that are recorded for one marker, which bounds the size of the file.
const MAX_PAGES_PER_MARKER: usize = 32;

/// The names of the markers who have each student open.
pub type MarkersByStudent = BTreeMap<String, BTreeSet<MarkerName>>;

/// The page that sent a request, and the request's position among the requests of that page.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct RequestNumber {
    /// A random number that the page draws when it is loaded.
    page: u32,
    /// A number that grows with each request, including each retry.
    sequence: u64,
}

/// One marker's access to the record of open pages. The record is locked against other threads and
/// processes until this is dropped, so that two markers cannot both find a student free.
pub struct Presence {
    file: Option<File>,
    marker: MarkerName,
    now: Timestamp,
    /// The pages in the order of their latest requests.
    pages: Vec<Page>,
}

#[derive(Serialize, Deserialize)]
struct Page {
    marker: MarkerName,
    /// The number of the page's latest request.
    latest: RequestNumber,
    /// The time of the page's latest request.
    time: Timestamp,
    /// The page's name for the student or team that it shows.
    student: Option<String>,
}

impl Presence {
    /// Locks and reads the record of the class in `dir`, on behalf of `marker`.
    pub fn lock(dir: &Path, marker: &MarkerName) -> Self {
        let mut file = open_locked(dir).ok();
        let mut pages = file.as_mut().and_then(read_pages).unwrap_or_default();

        // The clock of another machine may be ahead.
        let now = Timestamp::now();
        pages.retain(|page| now.duration_since(page.time).abs() < TIMEOUT);

        Self {
            file,
            marker: marker.clone(),
            now,
            pages,
        }
    }

    /// Records a request of one of the marker's pages. Returns `false` if the page has already sent
    /// this request or a later request. The request was then repeated or delayed on its way, and
    /// must have no effect.
    pub fn admit(&mut self, number: RequestNumber) -> bool {
        let mut student = None;
        if let Some(index) = self.find(number) {
            if number.sequence <= self.pages[index].latest.sequence {
                return false;
            }
            student = self.pages.remove(index).student;
        }

        let is_own = |page: &Page| page.marker == self.marker;
        let own_count = self.pages.iter().filter(|page| is_own(page)).count();
        if own_count >= MAX_PAGES_PER_MARKER
            && let Some(oldest) = self.pages.iter().position(is_own)
        {
            self.pages.remove(oldest);
        }

        self.pages.push(Page {
            marker: self.marker.clone(),
            latest: number,
            time: self.now,
            student,
        });
        self.write();
        true
    }

    /// Records that the page of an [admitted](Self::admit) request shows `student`, or nobody.
    pub fn show(&mut self, number: RequestNumber, student: Option<&str>) {
        if let Some(index) = self.find(number)
            && self.pages[index].student.as_deref() != student
        {
            self.pages[index].student = student.map(str::to_owned);
            self.write();
        }
    }

    /// Returns the students whom other markers have open.
    pub fn others(&self) -> MarkersByStudent {
        let mut markers_by_student = MarkersByStudent::new();
        for page in &self.pages {
            if let Some(student) = &page.student
                && page.marker != self.marker
            {
                let markers = markers_by_student.entry(student.clone()).or_default();
                markers.insert(page.marker.clone());
            }
        }
        markers_by_student
    }

    fn find(&self, number: RequestNumber) -> Option<usize> {
        let mut pages = self.pages.iter();
        pages.position(|page| page.marker == self.marker && page.latest.page == number.page)
    }

    /// Overwrites the file in place, because a new file would not have the lock.
    fn write(&self) {
        let Some(file) = &self.file else {
            return;
        };
        let json = serde_json::to_vec(&self.pages).expect("pages are plain data");
        if file.write_all_at(&json, 0).is_ok() {
            let _ = file.set_len(json.len() as u64);
        }
    }
}

fn open_locked(dir: &Path) -> io::Result<File> {
    let folder = dir.join(MARKS);
    storage::create_folder(&folder)?;

    let mut options = File::options();
    options.read(true).write(true).create(true).truncate(false);
    let file = options.mode(0o600).open(folder.join(FILE))?;

    // Only the file's owner can change its mode. Some cluster file systems have no locks.
    let _ = storage::share_file(&file, &folder);
    let _ = file.lock();
    Ok(file)
}

fn read_pages(file: &mut File) -> Option<Vec<Page>> {
    let mut json = Vec::new();
    file.read_to_end(&mut json).ok()?;
    serde_json::from_slice(&json).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lock(dir: &Path, marker: &str) -> Presence {
        Presence::lock(dir, &marker.parse().unwrap())
    }

    #[test]
    fn repeated_and_delayed_requests_are_not_admitted() {
        let dir = tempfile::tempdir().unwrap();
        let admit = |marker, page, sequence| {
            lock(dir.path(), marker).admit(RequestNumber { page, sequence })
        };

        assert!(admit("kim", 1, 5));
        assert!(!admit("kim", 1, 5) && !admit("kim", 1, 4));
        assert!(admit("kim", 2, 1) && admit("lee", 1, 1) && admit("kim", 1, 6));
    }

    #[test]
    fn silent_page_frees_its_student() {
        let dir = tempfile::tempdir().unwrap();
        let number = RequestNumber {
            page: 1,
            sequence: 1,
        };

        for (silence, is_open) in [(TIMEOUT / 2, true), (TIMEOUT, false)] {
            let mut kim = lock(dir.path(), "kim");
            kim.pages.clear();
            kim.now -= silence;
            kim.admit(number);
            kim.show(number, Some("ada"));
            assert!(kim.others().is_empty());
            drop(kim);

            let others = lock(dir.path(), "lee").others();
            assert_eq!(others.contains_key("ada"), is_open);
        }
    }
}
