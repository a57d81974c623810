//! The command `similarity`, which ranks the similar submissions of a graded class.

use std::path::PathBuf;

use clap::Args;

use super::{
    CliError, Common, Exit, applied_course, class_course, class_folder, handout, output, selection,
};
use moulinette_cohort::similarity;
use moulinette_cohort::{Class, SIMILARITY_FOLDER};

/// The arguments of `moulinette similarity`.
#[derive(Debug, Args)]
pub struct SimilarityArgs {
    /// The class directory that `cohort` wrote, or a folder of classes with `--assignment`
    dir: PathBuf,
    /// Compare only these exercises [default: all graded ones]
    #[arg(long = "exercise", short, value_name = "ID")]
    exercises: Vec<String>,
}

/// Runs the command `similarity`: compares the sources that a class has stored, and writes an HTML
/// report of the most similar pairs into the class directory.
pub(super) fn run(args: &SimilarityArgs, common: &Common) -> Result<Exit, CliError> {
    let dir = &class_folder::choose_class(&args.dir, common)?;
    let class = Class::open(dir).map_err(CliError::usage)?;

    // Without `--course`, use the course that the class was graded with.
    let common = &class_course::recall(dir, common)?;
    let course = applied_course::load_for(&class, common)?;
    if course.handout().is_some() {
        return Err(handout::needs_solutions("similarity"));
    }

    let mut exercises = class.exercises();
    let named = selection::resolve(&course, &args.exercises)?;
    let wanted = selection::exercises(&course, &named, common)?;
    if let Some(id) = wanted.iter().find(|id| !exercises.contains(id)) {
        let dir = dir.display();
        return Err(CliError::Usage(format!(
            "{id} was not graded in `{dir}`; leave it out"
        )));
    }
    exercises.retain(|id| wanted == selection::ALL_EXERCISES || wanted.contains(id));

    // The class may have been graded with another course. Fail if the loaded course lacks one of
    // the exercises.
    let validated_exercises = selection::exercises(&course, &exercises, common)?;

    let progress = |line: &str| {
        if !common.quiet {
            let _ = output::print(line);
        }
    };
    similarity::write_report(&class, &course, &validated_exercises, progress)
        .map_err(CliError::failed)?;

    let index = dir.join(SIMILARITY_FOLDER).join("index.html");
    output::print(&format!("wrote `{}`", index.display())).map(|()| Exit::Done)
}
