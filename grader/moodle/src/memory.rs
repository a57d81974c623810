//! What `sync` remembers beside a class or a term: the assignment, and the reports that it sent.
//!
//! The list of reports only saves requests. If a crash loses an entry, the report's name in Moodle
//! still shows that the report was sent.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::{Address, SyncError};
use moulinette_cohort::synced;

/// The contents of `.moodle.json`. Students are given by Moodle's ID of the user.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Memory {
    address: Address,
    /// The last report of each student.
    pub(crate) reports: BTreeMap<u64, SentReport>,
    /// The students whose grade the instructor has sent.
    pub(crate) graded: BTreeSet<u64>,
}

/// A report that a student has in Moodle.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct SentReport {
    /// The digest of the upload's stamp.
    pub(crate) upload: String,
    /// The digest of everything that the report depends on.
    pub(crate) inputs: String,
    pub(crate) is_final: bool,
    /// When and by whom the attempt's grade was last saved. A teacher's form that was opened
    /// earlier brings the earlier report back when it is saved.
    pub(crate) saved: Option<(i64, i64)>,
}

impl Memory {
    /// Reads the memory of the class or term in `dir`, or begins one. Fails if `dir` belongs to
    /// another assignment than `address`.
    pub(crate) fn open(dir: &Path, address: &Address) -> Result<Self, SyncError> {
        let Some(memory) = synced::read_memory::<Self>(dir)? else {
            let memory = Self {
                address: address.clone(),
                reports: BTreeMap::new(),
                graded: BTreeSet::new(),
            };
            memory.save(dir)?;
            return Ok(memory);
        };

        if memory.address != *address {
            return Err(SyncError::Refused(format!(
                "`{}` belongs to the assignment at {}; give another directory",
                dir.display(),
                memory.address
            )));
        }
        Ok(memory)
    }

    pub(crate) fn save(&self, dir: &Path) -> Result<(), SyncError> {
        Ok(synced::write_memory(dir, self)?)
    }
}

/// Returns the assignment that the class in `dir` is synced with, if any.
pub fn remembered_address(dir: &Path) -> Result<Option<Address>, SyncError> {
    let memory = synced::read_memory::<Memory>(dir)?;
    Ok(memory.map(|memory| memory.address))
}
