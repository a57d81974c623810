//! The command `explain`, which shows the details of a stored scorecard.

use std::path::{Path, PathBuf};

use clap::Args;

use super::exercise_names::Names;
use super::report::{for_stdout, read_scorecard};
use super::{CliError, Common, Exit, last_card, output};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_report::{Options, explain, find_checks};
use moulinette_score::scorecard::Scorecard;

/// The arguments of `moulinette explain`.
#[derive(Debug, Args)]
pub struct ExplainArgs {
    /// An exercise, a check or both, as in `ex00 spec/test_merge` [default: everything]
    #[arg(value_name = "EXERCISE|CHECK")]
    subjects: Vec<String>,
    /// Another way to name the exercise
    #[arg(long, short, value_name = "ID")]
    exercise: Option<String>,
    /// A scorecard written by `grade --output` [default: the last grading]
    #[arg(long, value_name = "FILE")]
    scorecard: Option<PathBuf>,
}

/// Runs the command `explain`, which prints the details of an exercise or a check from a stored
/// scorecard.
pub(super) fn run(args: &ExplainArgs, common: &Common) -> Result<Exit, CliError> {
    // Without `--scorecard`, the first argument that ends in `.json` names the scorecard.
    let mut subjects: Vec<&str> = args.subjects.iter().map(String::as_str).collect();
    let mut file = args.scorecard.as_deref();
    if file.is_none()
        && let Some(index) = subjects.iter().position(|text| text.ends_with(".json"))
    {
        file = Some(Path::new(subjects.remove(index)));
    }
    if let [_, _, surplus, ..] = subjects.as_slice() {
        return Err(refuse_surplus(surplus));
    }

    let mut named = subjects.clone();
    named.extend(args.exercise.as_deref());
    let recalled = file.is_none().then(|| last_card::recall(&named, common));
    let card = match recalled.flatten() {
        Some(card) => card,
        None => read_scorecard(file, common)?,
    };
    let exercise = match &args.exercise {
        Some(name) => Some(Names::require_in_card(&card, name)?),
        None => None,
    };
    let (exercise, check) = classify_subjects(&subjects, exercise, &card)?;
    if let Some(id) = exercise.as_ref().filter(|id| card.exercise(id).is_none()) {
        return Err(CliError::Usage(tr!("exercise-not-in-card", name = id)));
    }

    let mut options = for_stdout(Options::default());
    options.card_file = file.map(|path| path.display().to_string());
    options.has_course = super::session::has_course_of(&card, common);
    let mut text = explain(&card, exercise.as_ref(), check, &options).map_err(CliError::usage)?;

    // Add the failures that `watch` has reported for no points.
    if file.is_none() && check.is_none() {
        let graded = card.exercises.iter();
        let explained = graded.filter(|it| exercise.as_ref().is_none_or(|id| *id == it.id));
        for failure in explained.filter_map(|it| last_card::ungraded::recall(it, common)) {
            let details = failure.explain(&options).map_err(CliError::usage)?;
            text = format!("{}\n\n{details}", text.trim_end());
        }
    }
    output::print(&text)?;
    Ok(Exit::Done)
}

/// Sorts the positional arguments of the command `explain`, `subjects`, into an exercise and the
/// name of a check. The arguments may come in any order. `exercise` is the exercise that
/// `--exercise` already gave, if any, and `card` is the scorecard to explain.
///
/// Fails on a second exercise or a second check. Also fails on a `.json` file, because the caller
/// has already taken the scorecard out of `subjects`.
fn classify_subjects<'a>(
    subjects: &[&'a str],
    mut exercise: Option<ExerciseId>,
    card: &Scorecard,
) -> Result<(Option<ExerciseId>, Option<&'a str>), CliError> {
    let mut check = None;
    for &subject in subjects {
        // Most names of checks are valid exercise IDs too. So an argument counts as an exercise
        // only if it is numbered, as in `ex07`, or if no exercise is known yet and the scorecard
        // has an exercise of that name.
        let as_exercise = match subject.trim_end_matches('/').parse::<ExerciseId>() {
            Ok(id) if id.number().is_some() => Some(id),
            _ if exercise.is_none() => find_exercise(card, subject)?,
            _ => None,
        };

        match as_exercise {
            Some(id) if exercise.is_none() => exercise = Some(id),
            // An argument that is not an exercise is taken for a check.
            None if check.is_none() && !subject.ends_with(".json") => check = Some(subject),
            _ => return Err(refuse_surplus(subject)),
        }
    }
    Ok((exercise, check))
}

fn refuse_surplus(subject: &str) -> CliError {
    CliError::Usage(tr!("usage-surplus-subject", subject = subject))
}

/// Returns the exercise of `card` that `subject` names. The name of a check may resemble a title,
/// and so never gets a list of candidates.
fn find_exercise(card: &Scorecard, subject: &str) -> Result<Option<ExerciseId>, CliError> {
    let is_check = || find_checks(&Vec::from_iter(&card.exercises), subject).is_ok();
    match Names::of_card(card).find(subject) {
        Err(_) if is_check() => Ok(None),
        found => found,
    }
}
