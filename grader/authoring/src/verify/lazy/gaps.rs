//! Finds the *gaps* that a student can leave in a right solution: one function of a stage, either
//! unwritten or with a body that does nothing. Both forms of a gap deserve about the same mark.

use std::ops::Range;

use super::experiment::{Experiment, Subject};
use super::functions::Function;
use super::solution::Solution;
use moulinette_compile::programs::Built;
use moulinette_course::catalog::Package;
use moulinette_course::rust::cfg::Cfg;
use moulinette_course::rust::items;
use moulinette_engine::grade::{BuildPhase, Grader};
use moulinette_engine::run::RunError;
use moulinette_model::ids::CheckId;
use moulinette_model::rules::CourseRules;
use moulinette_model::stage::selects_function;
use moulinette_submission::load::Sources;

/// One function of a right solution, in the two forms in which a student can leave it out.
pub struct Gap {
    /// The function's name, such as `Stack::len` or `<Id as Display>::fmt`.
    pub function: String,
    /// The body that does nothing, with its braces.
    pub empty_body: String,
    /// The solution with `todo!()` as the function's body.
    pub unwritten: Sources,
    /// The solution with `empty_body` as the function's body.
    pub empty: Sources,
    /// The tests and hidden checks that call the function. No other such check can notice the gap.
    pub callers: Vec<CheckId>,
    /// The solution without the function, or without the whole `impl` if the function is a trait's.
    removed: Sources,
}

impl Gap {
    /// Returns whether the solution's own code needs the function, as the compiler sees it.
    pub async fn is_called_by_solution(
        &self,
        grader: &Grader,
        package: &Package,
    ) -> Result<bool, RunError> {
        let phase = BuildPhase::new(grader, package);
        let errors = phase.locate_errors(self.removed.clone()).await?;
        Ok(!errors.is_empty())
    }
}

/// Returns a gap for each function of `solution` that a stage names, and whose type allows a body
/// that does nothing. The inner error has the results of a failed build.
pub async fn find(
    grader: &Grader,
    package: &Package,
    rules: &CourseRules,
    solution: Sources,
) -> Result<Built<Vec<Gap>>, RunError> {
    let mut subject = super::read_solution(grader, package, rules, solution);
    subject.functions.retain(|it| is_in_stage(it, package));

    let experiment = match Experiment::prepare(&subject).await? {
        Ok(experiment) => experiment,
        Err(failure) => return Ok(Err(failure)),
    };

    let mut gaps = Vec::new();
    for (&index, bodies) in experiment.combined() {
        let Some(body) = select_empty_body(&subject.functions[index], bodies) else {
            continue;
        };

        let mut callers = experiment.baseline.clone();
        callers.retain(|_, run| run.calls.contains(&index));
        gaps.push(make_gap(
            &subject,
            index,
            body,
            callers.into_keys().collect(),
        ));
    }
    Ok(Ok(gaps))
}

/// Returns whether a stage lists `function`. A stage may list `<Id as Display>::fmt` as `Id::fmt` or
/// as `Display::fmt`, and leaves out the modules.
fn is_in_stage(function: &Function, package: &Package) -> bool {
    let words = Vec::from_iter(moulinette_submission::sources::words(&function.name));
    let Some((method, owners)) = words.split_last() else {
        return false;
    };
    let mut names = vec![(*method).to_owned()];
    names.extend(owners.iter().map(|owner| format!("{owner}::{method}")));

    let mut entries = package.exercise.stages.iter().flat_map(|it| &it.functions);
    function.is_in_starter
        && entries.any(|entry| names.iter().any(|name| selects_function(entry, name)))
}

/// Returns the one of the compiling `bodies` that does nothing. A constructor has no such body,
/// because a constructor must make a value.
fn select_empty_body(function: &Function, bodies: &[usize]) -> Option<usize> {
    let text = |body: usize| function.bodies[body].as_str();

    // The emptiest body of a builder's method would also undo the earlier calls.
    let unchanged = bodies.iter().copied().find(|&it| text(it) == "{ self }");
    let body = unchanged.or(bodies.first().copied())?;

    let panics = text(body).starts_with("{ panic!");
    let is_empty = !panics && !function.is_constructor() && !function.is_solved_by(body);
    is_empty.then_some(body)
}

fn make_gap(subject: &Subject<'_>, index: usize, body: usize, callers: Vec<CheckId>) -> Gap {
    let function = &subject.functions[index];
    let replace = |bytes: Range<usize>, new_text: &str| {
        let mut sources = subject.reference.clone();
        if let Some(text) = sources.files.get_mut(&function.file) {
            text.replace_range(bytes, new_text);
        }
        sources
    };

    // The empty body gives an `impl Trait` its type.
    let empty_body = function.bodies[body].clone();
    let has_opaque_type = function.location.iter().any(|it| it.returns_iterator());
    let placeholder = if has_opaque_type {
        format!("{{ todo!(); {empty_body} }}")
    } else {
        "{ todo!() }".to_owned()
    };

    let file = &subject.reference.files[&function.file];
    Gap {
        function: function.name.clone(),
        unwritten: replace(function.bytes.clone(), &placeholder),
        empty: subject.paste(&Solution::from([(index, body)])),
        removed: replace(locate_removable_item(file, &function.bytes), ""),
        empty_body,
        callers,
    }
}

/// Returns the bytes of the function with this `body` in `file`, or those of its `impl` of a trait.
fn locate_removable_item(file: &str, body: &Range<usize>) -> Range<usize> {
    let items = items::read(file, Cfg::host());
    let found = items::walk(&items).find(|(item, _)| item.body.as_ref() == Some(body));
    let (function, parent) = found.expect("the function was read from this file");

    let trait_block = parent.filter(|block| block.trait_name.is_some());
    trait_block.unwrap_or(function).bytes.clone()
}
