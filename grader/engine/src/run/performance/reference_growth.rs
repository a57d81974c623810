//! The growth of the reference's time, which reports show beside a submission's.
//!
//! These figures decide no verdict, so they are measured once and kept in the kit.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use moulinette_compile::context::Context;
use moulinette_compile::prebuilt;
use moulinette_host::{cache, permissions};
use moulinette_model::exercise::Budget;
use moulinette_model::run_results::Measurement;

/// The reference's measurement, which is `None` if the reference could not be measured.
type Cell = Arc<OnceLock<Option<Measurement>>>;

/// The measurements of this process, by the path of their file. The kit may be read-only.
static MEASURED: Mutex<BTreeMap<PathBuf, Cell>> = Mutex::new(BTreeMap::new());

/// Returns the reference's measurement for `budget`. Calls `measure` unless the kit has one.
pub(super) fn read_or_measure(
    context: &Context,
    budget: &Budget,
    measure: impl FnOnce() -> Option<Measurement>,
) -> Option<Measurement> {
    let path = prebuilt::stored_path(context, &format!("{}.json", budget.id));
    let cell = {
        let mut measured = MEASURED.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(measured.entry(path.clone()).or_default())
    };

    let read = || serde_json::from_slice(&fs_err::read(&path).ok()?).ok();
    let measure_and_store = || {
        let measurement = measure()?;
        let json = serde_json::to_vec(&measurement).ok()?;
        let stored = permissions::create_dir_all(path.parent()?)
            .and_then(|()| cache::write_atomically(&path, &json));
        if let Err(error) = stored {
            tracing::debug!("cannot store the reference's growth: {error}");
        }
        Some(measurement)
    };
    cell.get_or_init(|| read().or_else(measure_and_store))
        .clone()
}

/// Adds the exponent and the costs of the `reference` to the measurement of a `submission`. Removes
/// each size at which the reference has no cost.
pub(super) fn add(reference: Option<&Measurement>, submission: &mut Measurement) {
    submission.reference = reference.map(|reference| reference.value);
    submission.points.retain_mut(|point| {
        let mut of_reference = reference.iter().flat_map(|reference| &reference.points);
        let Some(same_size) = of_reference.find(|other| other.size == point.size) else {
            return false;
        };

        // The reference was measured in the place of a submission.
        point.reference = same_size.submission;
        true
    });
}
