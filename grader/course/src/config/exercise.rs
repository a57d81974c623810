//! Parses `exercises/exNN/exercise.toml`.

use std::collections::BTreeSet;

use super::cargo_config;
use super::lints;
use super::source::{Source, parse, suggest};
use crate::diagnostic::Diagnostic;
use moulinette_model::cargo_config::{CargoConfig, Variable};
use moulinette_model::exercise::{Budget, BudgetUnit, Exercise, Requirement, WAIT_FACTOR};
use moulinette_model::ids::{CheckId, ExerciseId};

/// Parses and validates an exercise's settings from `text`, the contents of the `exercise.toml` at
/// `path`. `id` is the name of the exercise's folder, and `crates` has the names of the
/// dependencies of the course's workspace.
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

        source.require_text("title", &exercise.title);
        source.require_text("summary", &exercise.summary);
        if let Some(notation) = &exercise.notation {
            source.require_text("notation", &notation.with_joined_lines());
        }

        validate_entry(&exercise.entry, source);
        // The enums here and below are cast to numbers only so that duplicates can be found.
        let allowed_modules = exercise.allows.iter().map(|module| *module as u8);
        source.require_unique("allows.*", allowed_modules);
        validate_crates(&exercise, crates, source);
        let test_kinds = exercise.tests.kinds.iter().map(|kind| *kind as u8);
        source.require_unique("tests.kinds.*", test_kinds);

        // Each test that is excluded from grading needs a reason.
        for (check, reason) in &exercise.tests.skip {
            source.require_text(&format!("tests.skip.{check}"), reason);
        }

        for (warning, reason) in &exercise.accepted_warnings {
            source.require_line(&format!("accepted_warnings.{warning}"), reason);
        }

        if let Some((message, remedy)) = exercise.cases.find_invalid_tolerance() {
            source.report("cases.tolerance", message, remedy);
        }

        validate_limits(&exercise, source);
        validate_cargo(&exercise.cargo, source);
        validate_requirements(&exercise.requirements, source);
        validate_invariants(&exercise, source);
        validate_side_functions(&exercise, source);
        validate_budgets(&exercise, source);
        lints::validate(&exercise.lints, &exercise.requirements, source);
        lints::refuse_points(&exercise.lints, source);
        Some(exercise)
    })
}

/// Requires `entry`, the crate's root file, to be a Rust file whose path cannot leave the crate.
fn validate_entry(entry: &str, source: &mut Source<'_>) {
    source.require_line("entry", entry);

    let is_plain_path = !entry.contains(['\\', ':'])
        && entry
            .split('/')
            .all(|part| !matches!(part, "" | "." | ".."));
    let is_valid = is_plain_path && entry.ends_with(".rs");
    if !is_valid {
        source.report(
            "entry",
            format!("`{entry}` is not a Rust file inside the crate"),
            "write a path such as `src/lib.rs`",
        );
    }
}

/// Requires the crates that the exercise allows to be distinct, and to be among `known`, the
/// dependencies of the course's workspace.
fn validate_crates(exercise: &Exercise, known: &BTreeSet<String>, source: &mut Source<'_>) {
    source.require_unique("crates.*", &exercise.crates);

    for (index, name) in exercise.crates.iter().enumerate() {
        let path = format!("crates.{index}");
        if name.replace('-', "_") == exercise.id.crate_name() {
            source.report(
                &path,
                "the crate has the name of the exercise",
                "rename the exercise",
            );
        } else if !known.contains(name) {
            let fallback = "add it to `[workspace.dependencies]` in the course's Cargo.toml";
            let remedy = suggest(name, known, fallback);
            source.report(&path, format!("unknown crate `{name}`"), &remedy);
        }
    }
}

fn validate_limits(exercise: &Exercise, source: &mut Source<'_>) {
    let limits = &exercise.limits;
    source.require_range("limits.cpu_ms", limits.cpu_ms, 10..=600_000);
    source.require_range("limits.memory_mib", limits.memory_mib, 16..=4096);
    source.require_range("limits.output_kib", limits.output_kib, 1..=16_384);
    source.require_range("limits.disk_mib", limits.disk_mib, 1..=16_384);
    source.require_range("limits.threads", limits.threads, 1..=4096);
    source.require_range(
        "limits.compile_cpu_ms",
        limits.compile_cpu_ms,
        1000..=600_000,
    );

    // A timeout above the exercise's limit would have no effect.
    let max_wait_ms = limits.cpu_ms.saturating_mul(WAIT_FACTOR.into());
    for (check, timeouts) in &exercise.timeouts.0 {
        for (key, value, range) in [
            ("cpu_ms", timeouts.cpu_ms, 10..=limits.cpu_ms),
            ("wait_ms", timeouts.wait_ms, 10..=max_wait_ms),
            ("sleep_ms", timeouts.sleep_ms, 0..=max_wait_ms),
        ] {
            if let Some(value) = value {
                source.require_range(&format!("timeouts.{check}.{key}"), value, range);
            }
        }
    }
}

/// Validates the table `[cargo]`: its options for `--cfg`, and its environment variables.
fn validate_cargo(config: &CargoConfig, source: &mut Source<'_>) {
    for (index, option) in config.cfg.iter().enumerate() {
        if !cargo_config::is_option(option) {
            source.report(
                &format!("cargo.cfg.{index}"),
                format!("`{option}` is not an option for `--cfg`"),
                "write a name such as 'loom', or a pair such as 'mode=\"fast\"'",
            );
        }
    }

    for (name, variable) in &config.env {
        let key = format!("cargo.env.{name}");
        if !cargo_config::may_set(name) {
            source.report(&key, format!("`{name}` cannot be set"), "remove it");
        }
        if let Variable::Path { path } = variable
            && !cargo_config::is_in_package(path)
        {
            let message = format!("`{path}` is outside the package");
            source.report(&key, message, "write a path such as `tests/data`");
        }
    }
}

/// Checks the ID, the texts and the concept codes of each `[[requirement]]` in `exercise.toml`.
/// Problems are reported to `source`, each under the dotted path of its TOML key.
///
/// A requirement is a numbered part of the exercise's statement, and a concept code names an item
/// of the syllabus that the requirement covers.
fn validate_requirements(requirements: &[Requirement], source: &mut Source<'_>) {
    let ids = requirements.iter().map(|requirement| &requirement.id);
    source.require_unique("requirement.*.id", ids);

    for (index, requirement) in requirements.iter().enumerate() {
        let path = format!("requirement.{index}");
        if !Requirement::is_id(&requirement.id) {
            let remedy = "write `R` and a number, as in `R3`";
            source.report(&format!("{path}.id"), "invalid requirement ID", remedy);
        }

        if let Some(title) = &requirement.title {
            source.require_text(&format!("{path}.title"), title);
        }

        source.require_text(
            &format!("{path}.text"),
            &requirement.text.with_joined_lines(),
        );
        if let Some(hint) = &requirement.hint {
            source.require_text(&format!("{path}.hint"), &hint.with_joined_lines());
        }

        source.require_unique(&format!("{path}.concepts.*"), &requirement.concepts);
        for (position, code) in requirement.concepts.iter().enumerate() {
            source.require_line(&format!("{path}.concepts.{position}"), code);
        }
    }
}

/// Checks the list `core` and each `[[invariant]]` in `exercise.toml`. Problems are reported to
/// `source`, each under the dotted path of its TOML key, in which `*` stands for the index in a
/// list.
///
/// An invariant is a safety condition with the checks that test it, and `core` lists the functions
/// that those checks cannot do without. The catalog later verifies that the checks exist.
fn validate_invariants(exercise: &Exercise, source: &mut Source<'_>) {
    let invariants = &exercise.invariants;
    source.require_unique("core.*", &exercise.core);
    if exercise.core.is_empty() && !invariants.is_empty() {
        source.report(
            "invariant.0",
            "an exercise with invariants needs core operations",
            "list the operations that their checks call, as in `core = [\"Log::append\"]`",
        );
    }

    let ids = invariants.iter().map(|invariant| &invariant.id);
    source.require_unique("invariant.*.id", ids);

    for (index, invariant) in invariants.iter().enumerate() {
        let path = format!("invariant.{index}");
        if !is_invariant_id(&invariant.id) {
            let remedy = "write `I` and a number, as in `I2`";
            source.report(&format!("{path}.id"), "invalid invariant ID", remedy);
        }

        source.require_text(&format!("{path}.text"), &invariant.text.with_joined_lines());

        source.require_unique(&format!("{path}.checks.*"), &invariant.checks);
        if invariant.checks.is_empty() {
            source.report(
                &format!("{path}.checks"),
                "the invariant has no check",
                "list the checks that test it",
            );
        }
    }
}

/// Validates the tables `[core_steps]` and `[side]`. The catalog later verifies that the checks
/// exist.
fn validate_side_functions(exercise: &Exercise, source: &mut Source<'_>) {
    for name in exercise.core_steps.keys() {
        if !exercise.core.contains(name) {
            source.report(
                &format!("core_steps.{name}"),
                format!("`{name}` is no core operation"),
                "add the function to `core`, or move its entry to `[side]`",
            );
        }
    }

    for (name, function) in &exercise.side {
        let path = format!("side.{name}");
        if exercise.core.contains(name) {
            let message = format!("`{name}` is also a core operation");
            source.report(
                &path,
                message,
                "remove the function from `core` or from `[side]`",
            );
        }
        if function.needed_by.is_empty() {
            let message = format!("no check needs `{name}`");
            source.report(
                &path,
                message,
                "list the function's requirement or checks in `needed_by`",
            );
        }
    }
}

fn is_invariant_id(id: &str) -> bool {
    match id.strip_prefix('I') {
        Some(digits) => !digits.is_empty() && digits.bytes().all(|b| b.is_ascii_digit()),
        None => false,
    }
}

/// Checks the ID, the requirement, the workload and the sizes of each `[[budget]]` in
/// `exercise.toml`. Problems are reported to `source`, each under the dotted path of its TOML key.
///
/// A budget is a check that limits the cost, such as the CPU time, of an operation: its workload.
fn validate_budgets(exercise: &Exercise, source: &mut Source<'_>) {
    let ids = exercise.budgets.iter().map(|budget| &budget.id);
    source.require_unique("budget.*.id", ids);

    for (index, budget) in exercise.budgets.iter().enumerate() {
        let path = format!("budget.{index}");
        if format!("budget/{}", budget.id).parse::<CheckId>().is_err() {
            let remedy = "use letters, digits, `-` and `_`";
            source.report(&format!("{path}.id"), "invalid budget ID", remedy);
        }

        let has_requirement = exercise
            .requirements
            .iter()
            .any(|known| known.id == budget.requirement);
        if !has_requirement {
            source.report(
                &format!("{path}.requirement"),
                "unknown requirement",
                "write the ID of a `[[requirement]]` in this file",
            );
        }

        source.require_line(&format!("{path}.workload"), &budget.workload);
        validate_sizes(budget, &path, source);
    }
}

/// Checks the input sizes of a budget. A growth budget, which limits how fast the cost rises with
/// the size, needs at least three increasing `sizes`. Any other kind needs a single `size`.
///
/// Problems are reported to `source` under `path`, the budget's dotted key in `exercise.toml`.
fn validate_sizes(budget: &Budget, path: &str, source: &mut Source<'_>) {
    let allowed = 1..=u64::from(u32::MAX);
    if let Some(size) = budget.size {
        source.require_range(&format!("{path}.size"), size, allowed.clone());
    }
    for size in &budget.sizes {
        source.require_range(&format!("{path}.sizes"), *size, allowed.clone());
    }

    if budget.kind == BudgetUnit::Growth {
        let has_series = budget.sizes.len() >= 3 && budget.sizes.is_sorted_by(|a, b| a < b);
        if !has_series || budget.size.is_some() {
            source.report(
                &format!("{path}.sizes"),
                "a growth budget needs at least three increasing `sizes` and no `size`",
                "write `sizes = [64, 256, 1024]`",
            );
        }
    } else if budget.size.is_none() || !budget.sizes.is_empty() {
        source.report(
            &format!("{path}.kind"),
            "this kind of budget needs a `size` and no `sizes`",
            "write `size = 1024`",
        );
    }
}
