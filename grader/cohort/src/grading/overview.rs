//! The facts about stored results that decide whether an upload is graded again.
//!
//! Each run asks for these facts about every upload, so they are kept as a [memo](crate::disk::memo).

use std::io;

use serde::{Deserialize, Serialize};

use crate::disk::memo::Memos;
use crate::{Class, Completion, Record, Upload};
use moulinette_model::crates::CrateRequest;
use moulinette_model::skipped_budgets;

/// A short description of the results of one upload.
#[derive(Serialize, Deserialize)]
pub(super) struct Overview {
    pub(super) completion: Completion,
    pub(super) has_skipped_budget: bool,
    pub(super) requests_crates: bool,
}

impl Class {
    /// Returns the overview of the stored results of `upload`. Nothing is written.
    pub(super) fn overview(&self, upload: &Upload) -> Overview {
        let digest = self.digest_results(upload).ok().flatten();
        let name = self.results_key(upload);
        let memo = digest.and_then(|digest| self.overviews().read(&name, &digest));
        memo.unwrap_or_else(|| self.compute_overview(upload))
    }

    /// Stores the overview of the results of `upload`, if they are final and have none yet.
    pub(crate) fn remember_overview(&self, upload: &Upload) -> io::Result<()> {
        let Ok(Some(digest)) = self.digest_results(upload) else {
            return Ok(());
        };
        let name = self.results_key(upload);
        if self.overviews().read::<Overview>(&name, &digest).is_some() {
            return Ok(());
        }

        // Other results are soon replaced, perhaps by a process that is running now.
        let overview = self.compute_overview(upload);
        if overview.completion < Completion::Final {
            return Ok(());
        }
        self.overviews().write(&name, &digest, &overview)
    }

    fn compute_overview(&self, upload: &Upload) -> Overview {
        let record = self.read_results(upload);
        let completion = match &record {
            Ok(Some(record)) => record.completion(),
            Ok(None) => Completion::Missing,
            Err(_) => Completion::Damaged,
        };

        let mut overview = Overview {
            completion,
            has_skipped_budget: false,
            requests_crates: false,
        };
        if let Ok(Some(Record::Graded(grading))) = &record {
            for run in grading.exercises.values() {
                overview.has_skipped_budget |= skipped_budgets::has_any(&run.results);
                overview.requests_crates |= !CrateRequest::list_in(&run.results).is_empty();
            }
        }
        overview
    }

    fn overviews(&self) -> Memos {
        Memos::new(&self.dir, "results")
    }
}
