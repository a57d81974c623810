//! Caches the facts about an exercise that need its kit, so that `verify` builds no kit for an
//! unchanged exercise.

use serde::Serialize;
use serde::de::DeserializeOwned;

use moulinette_compile::context::Context;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{BuildPhase, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::CheckKind;

/// Returns the result of `compute`, which is cached as long as the reference's verdicts on the hidden
/// checks are. `label` names the fact, and has any further input that the fact depends on.
pub(super) async fn with_kit<T: Serialize + DeserializeOwned>(
    grader: &Grader,
    package: &Package,
    label: &str,
    compute: impl AsyncFnOnce(&Context) -> Result<T, RunError>,
) -> Result<T, RunError> {
    let sources = reference::sources(&grader.env.course, package);
    let hidden = package.select(|kind| kind == CheckKind::Hidden);
    let key = grader.verdict_key(package, &sources, &hidden).with(label);
    if let Some(cache) = &grader.cache
        && let Some(value) = cache.get_value(key)
    {
        return Ok(value);
    }

    let phase = BuildPhase::new(grader, package);
    let value = compute(phase.context().await?).await?;
    if let Some(cache) = &grader.cache {
        cache.insert_value(key, &value);
    }
    Ok(value)
}
