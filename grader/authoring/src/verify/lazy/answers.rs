//! Proposes bodies that always give one of the reference's commonest answers.
//!
//! The answers of a program are in its cases. The answers of a function are observed: each check
//! runs on a copy of the reference that records the function's first result, in its `Debug` form.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use futures_util::future::try_join_all;

use super::bodies::MAX_ANSWERS;
use super::experiment::Subject;
use super::functions::{self, Function};
use super::literal;
use super::program::{self, Limit, Program, Run};
use super::solution::Solution;
use super::types::Types;
use crate::verify::function_bodies::Output;
use moulinette_course::cases::{Case, Status};
use moulinette_course::checks;
use moulinette_engine::run::RunError;
use moulinette_engine::run::trace::STAMP_PREFIX;
use moulinette_model::ids::CheckKind;

const RECORDER: &str = include_str!("recorder.rs.in");

/// The longest output that a lazy program prints, in bytes.
const MAX_OUTPUT_BYTES: usize = 16 << 10;

/// Adds the commonest answers of the reference to the bodies of the functions of `subject`.
pub(super) async fn add_bodies(subject: &mut Subject<'_>) -> Result<(), RunError> {
    let runs = record(subject).await?;

    let modules = functions::read_modules(&subject.reference, &subject.roots);
    let types = Types::read(&subject.reference, &modules);

    let suite = &subject.package.suite;
    for (index, function) in subject.functions.iter_mut().enumerate() {
        let mut bodies = Vec::new();
        let result = result_type(function).and_then(|text| syn::parse_str(text).ok());
        for answer in runs.iter().filter_map(|run| run.answers.get(&index)) {
            let value = literal::from_debug(answer, result.as_ref(), &types);
            bodies.extend(value.map(|value| format!("{{ {value} }}")));
        }

        let is_main = function.name.rsplit(':').next() == Some("main");
        if is_main && let Some(program) = suite.programs().find(|it| it.path == function.file) {
            let cases = suite.graded_cases().filter(|it| it.program == program.name);
            bodies.extend(cases.filter_map(write_main));
        }

        bodies.retain(|body| !function.bodies.contains(body));
        function.bodies.extend(commonest(bodies));
    }
    Ok(())
}

/// Runs the checks on a reference whose functions record their answers.
async fn record(subject: &Subject<'_>) -> Result<Vec<Run>, RunError> {
    let mut recorders = subject.functions.clone();
    for (index, function) in recorders.iter_mut().enumerate() {
        let body = &subject.reference.files[&function.file][function.bytes.clone()];
        function.bodies = Vec::from_iter(write_recorder(function, index, body));
    }
    if recorders.iter().all(|function| function.bodies.is_empty()) {
        return Ok(Vec::new());
    }

    // The compiler drops the recorder of a result without `Debug`.
    let Subject {
        grader, package, ..
    } = subject;
    let Ok(program) = Program::build(grader, package, &subject.reference, &recorders).await? else {
        return Ok(Vec::new());
    };

    // The scripts of a hand-written judge are slow, and need more than one answer.
    let has_checks_file = !checks::names(&grader.env.course, &package.exercise.id).is_empty();
    let mut checks = subject.counted_checks();
    checks.retain(|check| match check.kind() {
        CheckKind::Hidden => has_checks_file,
        kind => kind != CheckKind::Budget,
    });

    let solution: Solution = program.bodies.keys().map(|&index| (index, 0)).collect();
    let run = |check| program.run(check, &solution, Limit::FULL, grader);
    try_join_all(checks.iter().map(run)).await
}

/// Returns the return type of `function`, if its results can be recorded.
fn result_type(function: &Function) -> Option<&str> {
    match &function.location.as_ref()?.output {
        Output::Named(name) if name != "()" => Some(name),
        _ => None,
    }
}

/// Returns a body that runs the reference's `body`, and records the result.
fn write_recorder(function: &Function, index: usize, body: &str) -> Option<String> {
    let result = result_type(function)?;
    let call = if function.is_async {
        format!("async move {body}.await")
    } else {
        format!("moulinette_call::<{result}, _>(move || {body})")
    };

    // The stamp of the first body says only that the function was called.
    let stamp = format!("{STAMP_PREFIX}{}", program::version(index, 1));
    let recorder = RECORDER.replace("$STAMP", &stamp).replace("$TYPE", result);
    Some(recorder.replace("$CALL", &call))
}

/// Returns a body of `main` that gives the output and the status that `case` expects.
fn write_main(case: &Case) -> Option<String> {
    let mut statements = String::new();
    for (print, output) in [("print", case.output()), ("eprint", case.error_output())] {
        let text = str::from_utf8(output.unwrap_or_default()).ok()?;
        if text.len() > MAX_OUTPUT_BYTES {
            return None;
        }
        if !text.is_empty() {
            let format = text.replace('{', "{{").replace('}', "}}");
            statements += &format!("{print}!({format:?}); ");
        }
    }

    let status = match case.status? {
        Status::Success => 0,
        Status::Failed => 1,
        Status::Code(code) => code,
    };
    Some(format!("{{ {statements}std::process::exit({status}) }}"))
}

/// Returns the [`MAX_ANSWERS`] most frequent of the `bodies`, the most frequent first.
fn commonest(bodies: Vec<String>) -> impl Iterator<Item = String> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for body in bodies {
        *counts.entry(body).or_default() += 1;
    }

    let mut ranked = Vec::from_iter(counts);
    ranked.sort_by_key(|(_, count)| Reverse(*count));
    ranked.into_iter().take(MAX_ANSWERS).map(|(body, _)| body)
}
