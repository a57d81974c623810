//! Finds the steps of a hand-written protocol that no check takes, and the steps that critical
//! checks take only in fixed scripts. A fixed script tries a step in only one state. Also finds
//! misspelt steps in the table `[side]`.

use std::collections::{BTreeMap, BTreeSet};

use super::files::settings_path;
use super::warnings::Warning;
use super::{Problem, cached};
use moulinette_course::catalog::Package;
use moulinette_course::{checks, config};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::study::{self, StepUse, Survey};
use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_submission::sources::words;

/// The strongest uses of one step.
#[derive(Debug, Clone, Copy, Default)]
struct Uses {
    by_any_check: StepUse,
    by_critical_checks: StepUse,
}

/// Returns a problem for each step that no check takes or that `[side]` misspells, and a warning for
/// each step that critical checks take but never generate.
pub(super) async fn examine(
    grader: &Grader,
    package: &Package,
) -> Result<(Vec<Problem>, Vec<Warning>), RunError> {
    let surveys = survey(grader, package).await?;

    let critical = &package.rubric.critical().checks;
    let is_critical = |name: &str| critical.contains(&CheckId::new(CheckKind::Hidden, name));
    let protocol_path = format!("exercises/{}/protocol.rs", package.exercise.id);
    let (mut problems, warnings) = find_gaps(&surveys, &is_critical, &protocol_path);

    let mut known = checks::step_names(&grader.env.course, &package.exercise.id);
    known.extend(surveys.into_iter().flat_map(|it| it.steps.into_keys()));

    // The type of an argument may come from the protocol, the reference or another crate.
    let folders = ["exercises", "reference"].map(|it| format!("{it}/{}", package.exercise.id));
    let files = folders.map(|it| grader.env.course.texts(&it));
    let code = files.iter().flatten().filter(|it| it.0.ends_with(".rs"));
    let names = code.flat_map(|(_, text)| words(text)).collect();

    for (function, side) in package.exercise.listed_functions() {
        for pattern in &side.steps {
            let message = describe_unknown_step(function, pattern, &known)
                .or_else(|| describe_unknown_variant(pattern, &names));
            problems.extend(message.map(|it| Problem::new(settings_path(package), it)));
        }
    }
    Ok((problems, warnings))
}

/// Asks the judge how each hand-written check uses the steps of the protocol.
async fn survey(grader: &Grader, package: &Package) -> Result<Vec<Survey>, RunError> {
    let names = hand_written_checks(grader, package);
    if names.is_empty() {
        return Ok(Vec::new());
    }

    let label = format!("survey {names:?}");
    cached::with_kit(grader, package, &label, async |context| {
        study::survey(context, names).await
    })
    .await
}

/// Returns a message if `pattern`, from the `steps` of a side `function`, names no `known` step.
fn describe_unknown_step(function: &str, pattern: &str, known: &[String]) -> Option<String> {
    let name = pattern.split_once(':').map_or(pattern, |(name, _)| name);
    let is_known = match name.strip_suffix('*') {
        Some(prefix) => known.iter().any(|step| step.starts_with(prefix)),
        None => known.iter().any(|step| step == name),
    };
    if is_known {
        return None;
    }

    let remedy = config::suggest(
        name,
        known,
        "write the name of a step, or its start and `*`",
    );
    Some(format!(
        "`[side]` lists the unknown step `{name}` for `{function}`; {remedy}"
    ))
}

/// Returns a message if `pattern` has a variant that is not among the `names` in the code.
fn describe_unknown_variant(pattern: &str, names: &BTreeSet<&str>) -> Option<String> {
    let (_, variant) = pattern.split_once(':')?;
    if names.contains(variant) {
        return None;
    }

    let remedy = config::suggest(variant, names, "write the name of a variant after `:`");
    Some(format!(
        "`[side]` lists an unknown variant in `{pattern}`; {remedy}"
    ))
}

/// Returns the names of the hidden checks that do not come from a `checks.rs`.
fn hand_written_checks(grader: &Grader, package: &Package) -> Vec<String> {
    let generated = checks::names(&grader.env.course, &package.exercise.id);

    let mut names = Vec::new();
    for check in &package.checks {
        let name = check.id.name().to_owned();
        if check.id.kind() == CheckKind::Hidden && !generated.contains(&name) {
            names.push(name);
        }
    }
    names
}

fn find_gaps(
    surveys: &[Survey],
    is_critical: &dyn Fn(&str) -> bool,
    protocol_path: &str,
) -> (Vec<Problem>, Vec<Warning>) {
    let mut problems = Vec::new();
    let mut warnings = Vec::new();
    for (step, uses) in merge(surveys, is_critical) {
        if uses.by_any_check == StepUse::Unused {
            let message = format!("no check takes the step `{step}`; use it in one, or drop it");
            problems.push(Problem::new(protocol_path, message));
        } else if uses.by_critical_checks == StepUse::Fixed {
            warnings.push(warn_of_fixed_step(step));
        }
    }
    (problems, warnings)
}

fn merge<'s>(surveys: &'s [Survey], is_critical: &dyn Fn(&str) -> bool) -> BTreeMap<&'s str, Uses> {
    let mut merged: BTreeMap<&str, Uses> = BTreeMap::new();
    for survey in surveys {
        for (step, &step_use) in &survey.steps {
            let uses = merged.entry(step).or_default();
            uses.by_any_check = uses.by_any_check.max(step_use);
            if is_critical(&survey.name) {
                uses.by_critical_checks = uses.by_critical_checks.max(step_use);
            }
        }
    }
    merged
}

fn warn_of_fixed_step(step: &str) -> Warning {
    let message = "critical checks take this step only in fixed scripts; add the step to a generator of a critical check, or say why fixed scripts are enough";
    Warning::new("step", step, message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use StepUse::{Fixed, Generated, Unused};

    fn surveys() -> Vec<Survey> {
        let survey = |name: &str, uses: [StepUse; 4]| {
            let steps = ["put", "drop", "len", "peek"].map(String::from);
            Survey {
                name: name.to_owned(),
                steps: steps.into_iter().zip(uses).collect(),
            }
        };
        vec![
            survey("safety", [Generated, Fixed, Unused, Unused]),
            survey("details", [Fixed, Generated, Generated, Unused]),
        ]
    }

    #[test]
    fn misspelt_step_of_a_side_function_is_named() {
        let describe = |pattern| describe_unknown_step("f", pattern, &["clear".to_owned()]);

        for pattern in ["clear", "cl*", "clear:All", "*:All"] {
            assert_eq!(describe(pattern), None);
        }
        for pattern in ["claer", "cler*", "clea:All"] {
            assert!(describe(pattern).unwrap().contains("did you mean `clear`"));
        }
    }

    #[test]
    fn misspelt_variant_of_a_side_function_is_named() {
        let describe = |pattern| describe_unknown_variant(pattern, &["Watch"].into());

        assert_eq!([describe("race"), describe("*:Watch")], [None, None]);
        assert!(describe("*:Wach").unwrap().contains("did you mean `Watch`"));
    }

    #[test]
    fn only_a_critical_generator_covers_a_step() {
        let (problems, warnings) = find_gaps(&surveys(), &|name| name == "safety", "protocol.rs");

        assert_eq!(warnings, [warn_of_fixed_step("drop")]);
        assert_eq!(problems.len(), 1);
        assert!(problems[0].message.contains("`peek`"));
    }

    #[test]
    fn an_exercise_without_critical_checks_gets_no_warning() {
        let (_, warnings) = find_gaps(&surveys(), &|_| false, "protocol.rs");

        assert_eq!(warnings, []);
    }
}
