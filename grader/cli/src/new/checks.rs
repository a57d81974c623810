//! `moulinette new checks`: writes drafts of hidden checks, and shows what they ask.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;
use std::slice;

use crate::{CliError, Common, Exit, output, selection, session};
use moulinette_course::catalog::Package;
use moulinette_course::checks::{self, drafting};
use moulinette_engine::drafts::{Script, Trial};
use moulinette_model::ids::ExerciseId;
use moulinette_report::{count, escape, sanitize};

/// The number of single calls that are shown for a draft.
const SHOWN_CALLS: usize = 4;

/// The number of calls that are shown of a sequence.
const SHOWN_STEPS: usize = 8;

/// Calls and answers are cut after this many characters.
const MAX_CHARACTERS: usize = 90;

/// Writes the `checks.rs` of the exercise `id` in the course at `root`, and tries its drafts. If
/// the file exists, it is not changed, and the drafts in it are tried.
pub(super) fn run(id: &ExerciseId, root: &Path, common: &Common) -> Result<Exit, CliError> {
    let common = &Common {
        course: Some(root.to_owned()),
        ..common.clone()
    };
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, slice::from_ref(id), common)?;
    let package = &catalog.packages[id];

    let path = root.join(checks::path(id));
    let file = path.display();
    if course.draft_names(id).is_some() {
        output::print(&format!("kept {file}, which has drafts already"))?;
    } else if path.symlink_metadata().is_ok() {
        return Err(CliError::Usage(format!(
            "`{file}` already exists, so nothing was written; move it elsewhere to get new drafts"
        )));
    } else if course.has_hidden_checks(id) {
        return Err(CliError::Usage(format!(
            "{id} has a `judge.rs`, so it cannot have a `checks.rs` too; add checks to the judge"
        )));
    } else {
        write(&drafting::draft(&course, package), &path)?;
    }

    if !try_drafts(package, common)? {
        output::print(
            "\nnext: correct or delete the drafts that are not usable, and run this again",
        )?;
        return Ok(Exit::Below);
    }
    output::print(
        "\nnext: narrow the inputs to those that the statement covers, and run this again to see them\n      \
         `cohort` shows on the class page who differs from the reference\n      \
         to accept a draft, add a `[[requirement]]` to exercise.toml and replace `Draft:` with its ID",
    )?;
    Ok(Exit::Done)
}

/// Creates the file at `path`, and names the items that have no draft. Fails if none has one.
fn write(drafted: &drafting::Drafted, path: &Path) -> Result<(), CliError> {
    let file = path.display();
    if !drafted.names.is_empty() {
        let mut created = fs_err::File::create_new(path).map_err(CliError::failed)?;
        created
            .write_all(drafted.text.as_bytes())
            .map_err(CliError::failed)?;
        output::print(&format!(
            "wrote {file} with {}",
            count(drafted.names.len(), "draft")
        ))?;
    }

    for (item, reason) in &drafted.skipped {
        output::print(&format!("skipped `{item}`: {reason}"))?;
    }
    if !drafted.names.is_empty() {
        return Ok(());
    }

    let reason = match drafted.skipped.len() {
        0 => "the starter has no library with public functions",
        _ => "no function of the starter can be drafted",
    };
    Err(CliError::Invalid(format!(
        "{reason}, so nothing was written; write `{file}` by hand, as the tutorial shows"
    )))
}

/// Runs the drafts on the reference, and prints the results. Returns whether it passes all.
fn try_drafts(package: &Package, common: &Common) -> Result<bool, CliError> {
    let course = session::course(common)?.with_drafts();
    let drafts = package.drafts(&course)?;
    let grader = session::default_grader(course, common)?;
    let trials = session::run_interruptible(&grader, grader.try_drafts(&drafts))??;

    for trial in &trials {
        output::print(&sanitize(&describe(trial)))?;
    }
    Ok(trials.iter().all(|trial| trial.problem.is_none()))
}

/// Returns the name of a draft, followed by some of its calls with the reference's answers.
fn describe(trial: &Trial) -> String {
    let (panicked, completed): (Vec<_>, Vec<_>) = trial.scripts.iter().partition(|it| panics(it));
    let mut lines = vec![format!("\n{}", trial.id.name())];

    for script in choose(&completed) {
        for step in script.iter().take(SHOWN_STEPS) {
            lines.push(format_call(&step.call, &step.result));
        }
    }

    if let Some(step) = panicked.first().and_then(|script| script.last()) {
        lines.push("  Inputs on which the reference panics are left out, such as:".to_owned());
        lines.push(format_call(&step.call, &step.result));
    }

    let has_one_answer = distinct_answers(&completed) == 1 && completed.len() > 1;
    if let Some(problem) = &trial.problem {
        lines.push(format!("  NOT USABLE: {problem}"));
    } else if has_one_answer {
        lines.push(
            "  All inputs have the same answer; choose inputs that are often valid.".to_owned(),
        );
    }
    lines.join("\n")
}

/// Chooses a few single calls, with different answers if possible, or else one sequence.
fn choose<'a>(scripts: &[&'a Script]) -> Vec<&'a Script> {
    if scripts.iter().any(|script| script.len() > 1) {
        let best = scripts.iter().max_by_key(|script| {
            let shown = script.iter().take(SHOWN_STEPS);
            shown
                .map(|step| &step.result)
                .collect::<BTreeSet<_>>()
                .len()
        });
        return best.into_iter().copied().collect();
    }

    let mut answers = BTreeSet::new();
    let (new, repeated): (Vec<&Script>, Vec<&Script>) = scripts
        .iter()
        .partition(|script| answers.insert(results(script)));

    let mut chosen = Vec::new();
    for script in new.into_iter().chain(repeated) {
        if chosen.len() < SHOWN_CALLS && !chosen.contains(&script) {
            chosen.push(script);
        }
    }
    chosen
}

fn results(script: &Script) -> Vec<&str> {
    script.iter().map(|step| step.result.as_str()).collect()
}

fn distinct_answers(scripts: &[&Script]) -> usize {
    let answers: BTreeSet<_> = scripts.iter().map(|script| results(script)).collect();
    answers.len()
}

fn panics(script: &Script) -> bool {
    script
        .last()
        .is_some_and(|step| step.result.starts_with("panicked: "))
}

fn format_call(call: &str, result: &str) -> String {
    let call = escape::truncate(call, MAX_CHARACTERS);
    match result {
        "" => format!("    {call}"),
        _ => format!(
            "    {call}  // {}",
            escape::truncate(result, MAX_CHARACTERS)
        ),
    }
}
