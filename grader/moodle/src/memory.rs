//! The facts that `sync` remembers beside a class: the assignment, and the reports that
//! it sent. For a folder of classes, the address is that of the site which the instructor confirmed.
//!
//! The list of reports only saves requests. If a crash loses an entry, the report's name in Moodle
//! still shows that the report was sent.

use std::collections::BTreeMap;
use std::path::Path;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::{Address, SyncError, Token};
use moulinette_cohort::class::synced;

/// The file that describes the damage that a write has done. Nothing is sent while it exists.
const DAMAGE_FILE: &str = "stopped.txt";

/// The contents of `.moodle.json`. Students are given by Moodle's ID of the user.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Memory {
    address: Address,
    /// The signature of the address by the token that was last used.
    #[serde(default)]
    signature: String,
    /// Whether the assignment's settings have yet to pass the checks of a first run.
    #[serde(default)]
    pub(crate) is_unchecked: bool,
    /// The last report of each student.
    pub(crate) reports: BTreeMap<u64, SentReport>,
    /// The name of the work whose grade the instructor has told `sync` to send, for each student.
    pub(crate) graded: BTreeMap<u64, String>,
    /// The time at which the first final report was sent, by Moodle's clock.
    pub(crate) first_final_report: Option<Timestamp>,
}

/// A report that a student has in Moodle.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct SentReport {
    /// The digest of the upload's stamp, unless Moodle has no upload.
    pub(crate) upload: Option<String>,
    /// Whether that upload lacked the instructor's acceptance. A final report is then on earlier
    /// work.
    #[serde(default)]
    pub(crate) is_unaccepted: bool,
    /// Moodle's number of the attempt that has the report.
    #[serde(default)]
    pub(crate) attempt: u32,
    /// The digest of everything that the report depends on.
    pub(crate) inputs: String,
    pub(crate) is_final: bool,
    /// When and by whom the attempt's grade was last saved. A teacher's form that was opened
    /// earlier brings the earlier report back when it is saved.
    pub(crate) saved: Option<(i64, i64)>,
}

impl Memory {
    /// Reads the memory of the class in `dir`, or begins one. Fails if `dir` belongs to
    /// another assignment than `address`, or if a write has done damage.
    pub(crate) fn open(dir: &Path, address: &Address) -> Result<Self, SyncError> {
        if let Ok(problem) = fs_err::read_to_string(dir.join(DAMAGE_FILE)) {
            return Err(describe_damage(dir, problem));
        }

        let Some(memory) = synced::read_memory::<Self>(dir)? else {
            let memory = Self {
                address: address.clone(),
                signature: String::new(),
                is_unchecked: false,
                reports: BTreeMap::new(),
                graded: BTreeMap::new(),
                first_final_report: None,
            };
            memory.save(dir)?;
            return Ok(memory);
        };

        if memory.address != *address {
            return Err(SyncError::Refused(format!(
                "`{}` belongs to {}; give another directory",
                dir.display(),
                memory.address
            )));
        }
        Ok(memory)
    }

    /// Stores the `signature` of the address.
    pub(crate) fn sign(&mut self, dir: &Path, signature: String) -> Result<(), SyncError> {
        if self.signature == signature {
            return Ok(());
        }
        self.signature = signature;
        self.save(dir)
    }

    pub(crate) fn save(&self, dir: &Path) -> Result<(), SyncError> {
        Ok(synced::write_memory(dir, self)?)
    }
}

/// Returns the address that `dir` is synced with: an assignment, or a site for a folder of classes.
pub fn read_address(dir: &Path) -> Result<Option<Address>, SyncError> {
    Ok(synced::read_memory::<Memory>(dir)?.map(|memory| memory.address))
}

/// Ties `dir`, which must have no uploads, to `address`. Creates `dir` if need be.
pub fn write_address(dir: &Path, address: &Address) -> Result<(), SyncError> {
    let _lock = synced::lock(dir, || {})?;
    let earlier = read_address(dir)?;
    let mut memory = Memory::open(dir, earlier.as_ref().unwrap_or(address))?;
    memory.address = address.clone();
    memory.is_unchecked = true;
    memory.save(dir)
}

/// Returns the assignment that the class in `dir` is synced with, if any, and the token for it.
pub fn recall_assignment(dir: &Path) -> Result<Option<(Address, Token)>, SyncError> {
    let Some(memory) = synced::read_memory::<Memory>(dir)? else {
        return Ok(None);
    };
    let token = Token::find_for_signed(&memory.address, &memory.signature)?;
    Ok(Some((memory.address, token)))
}

/// Keeps all later runs from writing for the class in `dir`, because a write has caused
/// this `problem`. Returns the error that ends the present run.
pub(crate) fn record_damage(dir: &Path, problem: String) -> SyncError {
    // The problem matters more than a failure to store it.
    let _ = fs_err::write(dir.join(DAMAGE_FILE), &problem);
    describe_damage(dir, problem)
}

fn describe_damage(dir: &Path, problem: String) -> SyncError {
    let file = dir.join(DAMAGE_FILE);
    SyncError::Damage { problem, file }
}
