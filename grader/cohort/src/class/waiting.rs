//! Remembers that a class waits for its instructor, so that its page and the gradebook can say so.
//!
//! The notice is no part of the class's state: it also stands when a run could record nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::disk::ledger::{Ledger, Writer};
use crate::disk::storage;
use crate::outputs::PAGE;
use crate::{Class, StudentId};
use moulinette_model::locale::{self, translate_stored};
use moulinette_model::message::Message;
use moulinette_report::class::layout;

const FILE: &str = ".waiting.json";

/// Marks that were typed into a `grades.csv`, which no run reads as marks.
pub(crate) type TypedMarks = BTreeMap<StudentId, f64>;

/// The reason why the recorded marks of a class may not be the marks that its instructor wants.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct Notice {
    /// The reason for waiting, with the command that goes on.
    pub(crate) text: Message,
    /// The typed marks that wait. Their file may have been written anew since.
    pub(crate) typed_marks: TypedMarks,
    /// The settings that the waiting edit changes, as a preview lists them.
    #[serde(default)]
    pub(crate) changes: BTreeSet<String>,
    /// The students whose final marks the waiting edit would move.
    #[serde(default)]
    pub(crate) moved: BTreeSet<StudentId>,
}

/// Reads the notice of the class in `dir`. The next run replaces a damaged one.
pub(crate) fn read(dir: &Path) -> Option<Notice> {
    let bytes = storage::read(&dir.join(FILE)).ok()??;
    serde_json::from_slice(&bytes).ok()
}

pub(crate) fn forget(dir: &Path) -> io::Result<()> {
    storage::remove(&dir.join(FILE))
}

impl Notice {
    /// Stores the notice in `class`, and shows it on the class page, whose marks stay as they are.
    pub(crate) fn post(&self, class: &Class) -> io::Result<()> {
        let dir = &class.dir;
        storage::write(&dir.join(FILE), &serde_json::to_vec(self)?)?;

        let Some(page) = storage::read(&dir.join(PAGE))? else {
            return Ok(());
        };
        let page = locale::with(class.state.language, || {
            let text = translate_stored(&self.text);
            layout::with_notice(&String::from_utf8_lossy(&page), &text)
        });

        let state = Ledger::read(dir).state;
        let planned = BTreeSet::from([PAGE.to_owned()]);
        let writer = Writer::begin_except(dir, planned, |_, _| false, |file| file != PAGE)?;
        writer.write(PAGE, page.as_bytes())?;
        writer.set_state(state);
        writer.finish()
    }
}
