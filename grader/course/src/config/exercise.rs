//! Parses `exercises/exNN/exercise.toml`.

use std::collections::BTreeSet;

use super::concepts::require_code;
use super::source::{Source, parse, suggest};
use crate::diagnostic::Diagnostic;
use moulinette_model::exercise::{BudgetUnit, Exercise, Requirement};
use moulinette_model::ids::{CheckId, ExerciseId};

/// Parses an exercise. `id` is the name of its folder, and `crates` are the workspace dependencies
/// of the course.
pub fn exercise(
    path: &str,
    text: &str,
    id: &ExerciseId,
    crates: &BTreeSet<String>,
) -> Result<Exercise, Vec<Diagnostic>> {
    parse(path, text, |exercise: Exercise, source| {
        if exercise.id != *id {
            source.report(
                "id",
                "the ID differs from the folder name",
                &format!("write `{id}`, or rename the folder"),
            );
        }
        validate_settings(&exercise, crates, source);
        validate_requirements(&exercise.requirements, source);
        validate_invariants(&exercise, source);
        validate_budgets(&exercise, source);
        Some(exercise)
    })
}

fn validate_settings(exercise: &Exercise, crates: &BTreeSet<String>, source: &mut Source<'_>) {
    let Exercise { entry, limits, .. } = exercise;
    source.require_text("title", &exercise.title);
    source.require_text("summary", &exercise.summary);
    source.require_line("entry", entry);
    let is_plain = |part: &str| !matches!(part, "" | "." | "..") && !part.contains(['\\', ':']);
    if !entry.starts_with("src/") || !entry.ends_with(".rs") || !entry.split('/').all(is_plain) {
        source.report(
            "entry",
            format!("`{entry}` is not a Rust file below `src/`"),
            "write a path such as `src/lib.rs`",
        );
    }
    source.require_unique(
        "allows.*",
        exercise.allows.iter().map(|module| *module as u8),
    );
    source.require_unique("crates.*", &exercise.crates);
    for (index, name) in exercise.crates.iter().enumerate() {
        if name.replace('-', "_") == exercise.id.crate_name() {
            source.report(
                &format!("crates.{index}"),
                "the crate has the name of the exercise",
                "rename the exercise",
            );
        } else if !crates.contains(name) {
            let remedy = suggest(
                name,
                crates,
                "add it to `[workspace.dependencies]` in the course's Cargo.toml",
            );
            source.report(
                &format!("crates.{index}"),
                format!("unknown crate `{name}`"),
                &remedy,
            );
        }
    }
    source.require_unique(
        "tests.kinds.*",
        exercise.tests.kinds.iter().map(|kind| *kind as u8),
    );
    source.require_range("limits.cpu_ms", limits.cpu_ms, 10..=600_000);
    source.require_range("limits.memory_mib", limits.memory_mib, 16..=4096);
    source.require_range("limits.output_kib", limits.output_kib, 1..=16_384);
    source.require_range("limits.threads", limits.threads, 1..=4096);
    source.require_range(
        "limits.compile_cpu_ms",
        limits.compile_cpu_ms,
        1000..=600_000,
    );
}

fn validate_requirements(requirements: &[Requirement], source: &mut Source<'_>) {
    source.require_unique(
        "requirement.*.id",
        requirements.iter().map(|requirement| &requirement.id),
    );
    for (index, requirement) in requirements.iter().enumerate() {
        let at = |key: &str| format!("requirement.{index}.{key}");
        if !Requirement::is_id(&requirement.id) {
            source.report(
                &at("id"),
                "invalid requirement ID",
                "write `R` and a number, as in `R3`",
            );
        }
        if let Some(title) = &requirement.title {
            source.require_text(&at("title"), title);
        }
        source.require_text(&at("text"), &requirement.text.unwrapped());
        if let Some(hint) = &requirement.hint {
            source.require_text(&at("hint"), &hint.unwrapped());
        }
        source.require_unique(&at("concepts.*"), &requirement.concepts);
        for (index, code) in requirement.concepts.iter().enumerate() {
            require_code(source, &at(&format!("concepts.{index}")), code);
        }
    }
}

fn validate_invariants(
    Exercise {
        core, invariants, ..
    }: &Exercise,
    source: &mut Source<'_>,
) {
    source.require_unique("core.*", core);
    if core.is_empty() && !invariants.is_empty() {
        source.report(
            "invariant.0",
            "an exercise with invariants needs core operations",
            "list the operations that their checks call, as in `core = [\"Log::append\"]`",
        );
    }
    source.require_unique(
        "invariant.*.id",
        invariants.iter().map(|invariant| &invariant.id),
    );
    for (index, invariant) in invariants.iter().enumerate() {
        let at = |key: &str| format!("invariant.{index}.{key}");
        let number = invariant.id.strip_prefix('I');
        if !number
            .is_some_and(|digits| !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit()))
        {
            source.report(
                &at("id"),
                "invalid invariant ID",
                "write `I` and a number, as in `I2`",
            );
        }
        source.require_text(&at("text"), &invariant.text.unwrapped());
        source.require_unique(&at("checks.*"), &invariant.checks);
        if invariant.checks.is_empty() {
            source.report(
                &at("checks"),
                "the invariant has no check",
                "list the checks that test it",
            );
        }
    }
}

fn validate_budgets(exercise: &Exercise, source: &mut Source<'_>) {
    source.require_unique(
        "budget.*.id",
        exercise.budgets.iter().map(|budget| &budget.id),
    );
    for (index, budget) in exercise.budgets.iter().enumerate() {
        let at = |key: &str| format!("budget.{index}.{key}");
        if format!("budget/{}", budget.id).parse::<CheckId>().is_err() {
            source.report(
                &at("id"),
                "invalid budget ID",
                "use letters, digits, `-` and `_`",
            );
        }
        if exercise
            .requirements
            .iter()
            .all(|known| known.id != budget.requirement)
        {
            source.report(
                &at("requirement"),
                "unknown requirement",
                "write the ID of a `[[requirement]]` in this file",
            );
        }
        source.require_line(&at("workload"), &budget.workload);
        source.require_range(&at("limit"), budget.limit, 0.0..=1e9);
        for (key, sizes) in [("size", budget.size.as_slice()), ("sizes", &budget.sizes)] {
            for size in sizes {
                source.require_range(&at(key), *size, 1..=u64::from(u32::MAX));
            }
        }
        if budget.kind == BudgetUnit::Growth {
            if budget.size.is_some()
                || budget.sizes.len() < 3
                || !budget.sizes.is_sorted_by(|a, b| a < b)
            {
                let message =
                    "a growth budget needs at least three increasing `sizes` and no `size`";
                source.report(&at("sizes"), message, "write `sizes = [64, 256, 1024]`");
            }
        } else if budget.size.is_none() || !budget.sizes.is_empty() {
            source.report(
                &at("kind"),
                "this kind of budget needs a `size` and no `sizes`",
                "write `size = 1024`",
            );
        }
    }
}
