//! `cohort --term`, which grades one assignment of a term, or all that are due.

use std::path::{Path, PathBuf};

use jiff::Timestamp;

use super::{CohortArgs, Target, grade_class, settings};
use crate::class_folder::{self, Failures};
use crate::{CliError, Common, Exit, class_course, output, selection, session, update};
use moulinette_cohort::class::folder;
use moulinette_cohort::term::{self, Term};
use moulinette_cohort::{Class, Collector, FolderLink};
use moulinette_course::catalog::read_rules;
use moulinette_host::signals;
use moulinette_model::rules::{Assignment, CourseRules};

/// The settings that a term gives to its new classes.
struct Defaults {
    /// The global options, with the term's course, rubrics and language.
    common: Common,
    rules: CourseRules,
    list: Option<PathBuf>,
    sandbox: Option<String>,
}

/// Grades the classes of the term in `dir` that the options select, and writes its gradebook.
pub(super) fn grade(
    args: &CohortArgs,
    dir: &Path,
    collector: &mut Collector<'_>,
    common: &Common,
) -> Result<Exit, CliError> {
    refuse_options_of_one_class(args, dir, common)?;
    let classes = class_folder::list_classes(dir)?;

    // A folder into which classes were moved starts with the settings of its last class.
    let is_new = !term::is_term(dir) && class_folder::read_site(dir)?.is_none();
    let source = classes
        .last()
        .filter(|_| is_new)
        .map_or(dir, PathBuf::as_path);
    let list = choose_list(args, source, common)?;

    // The time of a collection counts, so no mistake in the course may prevent the collection.
    if let Some(list) = list.as_deref().filter(|_| args.input.is_none()) {
        term::create_folder(dir)?;
        collector.collect_term(dir, list, None)?;
    }

    let defaults = remember_defaults(args, dir, source, list, common)?;
    if args.input.is_none() {
        collect_by_patterns(dir, &defaults, collector)?;
    }

    let result = match &common.assignment {
        Some(name) => grade_one(
            args,
            &folder::find_class(dir, name),
            &defaults,
            collector,
            common,
        ),
        None => grade_all(args, dir, &defaults, collector, common),
    };
    if signals::received().is_none() {
        crate::term::write_gradebook(dir, common)?;
    }
    result
}

/// Collects the repositories that the assignments of the term in `dir` have of their own. Grading takes
/// time, so this comes first.
fn collect_by_patterns(
    dir: &Path,
    defaults: &Defaults,
    collector: &mut Collector<'_>,
) -> Result<(), CliError> {
    let now = Timestamp::now();
    for assignment in &defaults.rules.assignments {
        let has_begun = assignment
            .release
            .or(assignment.due)
            .is_some_and(|start| start <= now);
        if has_begun
            && let Some((list, pattern)) =
                defaults.list.as_ref().zip(assignment.repository.as_ref())
        {
            collector.collect_term(dir, list, Some(pattern))?;
        }
    }
    Ok(())
}

/// Fails if `dir` is a single class, or if an option needs `--assignment` and lacks it.
fn refuse_options_of_one_class(
    args: &CohortArgs,
    dir: &Path,
    common: &Common,
) -> Result<(), CliError> {
    if folder::is_class(dir) {
        return Err(CliError::Usage(format!(
            "`{}` is a single class; give it as `--output`, or move it into the folder of a term",
            dir.display()
        )));
    }

    let names_work = !args.exercises.is_empty() || !args.regrade.is_empty();
    let is_for_one_class = args.input.is_some() || args.exports.has_file() || names_work;
    if is_for_one_class && common.assignment.is_none() {
        return Err(CliError::usage(
            "a download, a file of an LMS, `--exercise` and `--regrade` are for one assignment; add \
             `--assignment`",
        ));
    }
    Ok(())
}

/// Returns the term's list of students: the file of `--roster`, or else the one that `source`
/// remembers. A roster with the times of one assignment is no such list.
fn choose_list(
    args: &CohortArgs,
    source: &Path,
    common: &Common,
) -> Result<Option<PathBuf>, CliError> {
    const REASON: &str =
        "has submission times, extensions or uploads, which belong to one assignment";

    if let Some(roster) = &args.roster {
        if term::is_list_of_students(roster)? {
            return Ok(Some(roster.clone()));
        }
        let roster = roster.display();
        if common.assignment.is_none() {
            return Err(CliError::Usage(format!(
                "`{roster}` {REASON}; add `--assignment`"
            )));
        }
        output::print(&format!(
            "`{roster}` {REASON}, so later assignments do not get this roster."
        ))?;
    }

    let Some(remembered) = FolderLink::Roster.read_target(source)? else {
        return Ok(None);
    };
    let problem = match FolderLink::Roster.find(source)? {
        Some(list) if term::is_list_of_students(&list)? => return Ok(Some(list)),
        _ if folder::is_class(source) || args.roster.is_some() => return Ok(None),
        Some(_) => format!("{REASON}; give extensions in the `adjustments.toml` of that class"),
        None => "is no longer there; give its new place with `--roster`".to_owned(),
    };
    Err(CliError::Usage(format!(
        "the term's list `{}` {problem}",
        remembered.display()
    )))
}

/// Makes the term in `dir` remember the settings of this run. Those that no option gives come from
/// `source`, which is `dir` or a class in it.
fn remember_defaults(
    args: &CohortArgs,
    dir: &Path,
    source: &Path,
    list: Option<PathBuf>,
    common: &Common,
) -> Result<Defaults, CliError> {
    let is_new = !term::is_term(dir);
    let mut for_classes = class_course::for_grading(source, common)?;
    if is_new
        && !args.class_options.confirm
        && let Some(stop) = settings::find_forgotten_course(&for_classes)
    {
        return Err(update::refuse(&[stop], None));
    }

    // With `--assignment`, the rubrics are meant for that assignment alone.
    let mut for_term = for_classes.clone();
    if !is_new && common.assignment.is_some() {
        for_term.rubrics = FolderLink::Rubrics.find(dir)?;
    }
    let rules = read_rules(&session::course(&for_term)?)?;
    if common.assignment.is_some() && is_new {
        selection::exercises(&session::course(&for_classes)?, &[], &for_classes)?;
    }

    let language = crate::term::choose_language(dir, common)?;
    for_classes.lang = Some(language);

    term::create_folder(dir)?;
    class_folder::remember(dir, FolderLink::Course, for_term.course.as_deref())?;
    class_folder::remember(dir, FolderLink::Rubrics, for_term.rubrics.as_deref())?;
    if list.is_some() {
        class_folder::remember(dir, FolderLink::Roster, list.as_deref())?;
    }

    let mut term = Term::new(&rules, language);
    let earlier_sandbox = Term::read(dir)?.and_then(|earlier| earlier.sandbox);
    term.sandbox = args.engine.name_remembered_sandbox().or(earlier_sandbox);
    term.write(dir).map_err(CliError::failed)?;

    Ok(Defaults {
        common: for_classes,
        rules,
        list,
        sandbox: term.sandbox,
    })
}

/// Grades the class in `dir`. A new class gets the `defaults`, and any other keeps its own settings.
fn grade_one(
    args: &CohortArgs,
    dir: &Path,
    defaults: &Defaults,
    collector: &mut Collector<'_>,
    common: &Common,
) -> Result<Exit, CliError> {
    let mut target = Target {
        dir,
        roster: args.roster.as_deref(),
        sandbox: defaults.sandbox.as_deref(),
        removed: &[],
    };
    if folder::is_class(dir) {
        // The term's list is for new classes. An existing class follows its own.
        target.roster = target.roster.filter(|_| common.assignment.is_some());
        return grade_class(args, target, collector, common);
    }

    // A student who was taken out of the last week stays out, although the list may have them.
    let classes = class_folder::list_classes(dir.parent().unwrap_or(dir))?;
    let last_class = classes.last().and_then(|dir| Class::open(dir).ok());
    let removed = last_class
        .map(|it| it.state.list_removed())
        .unwrap_or_default();

    target.removed = &removed;
    target.roster = target.roster.or(defaults.list.as_deref());
    let common = Common {
        assignment: common.assignment.clone(),
        ..defaults.common.clone()
    };
    grade_class(args, target, collector, &common)
}

/// Grades each class of the term in `dir` that is not synced. If the term collects repositories, each
/// assignment that is due first gets a class.
fn grade_all(
    args: &CohortArgs,
    dir: &Path,
    defaults: &Defaults,
    collector: &mut Collector<'_>,
    common: &Common,
) -> Result<Exit, CliError> {
    let mut classes = Vec::new();
    let mut orphaned_exercises = Vec::new();
    for class_dir in class_folder::list_classes(dir)? {
        let class = Class::open(&class_dir).ok();
        if let Some(class) = &class
            && let Some(name) = &class.state.assignment
            && defaults.rules.assignment(name).is_none()
        {
            orphaned_exercises.extend(class.exercises());
        }
        if !class.is_some_and(|class| class.state.is_synced()) {
            classes.push((class_dir, None));
        }
    }

    let list = defaults.list.as_deref();
    let has_addresses = list.map(term::has_repositories).transpose()? == Some(true);
    let collects = |it: &&Assignment| has_addresses || (list.is_some() && it.repository.is_some());
    for assignment in defaults.rules.assignments.iter().filter(collects) {
        let class_dir = folder::find_class(dir, &assignment.name);
        let is_due = assignment.due.is_some_and(|due| due <= Timestamp::now());

        // A renamed assignment gets no second class, since only the first has its decisions.
        let may_be_renamed = assignment
            .exercises
            .iter()
            .all(|id| orphaned_exercises.contains(id));
        if is_due && !may_be_renamed && assignment.moodle.is_none() && !folder::is_class(&class_dir)
        {
            classes.push((class_dir, Some(assignment.name.clone())));
        }
    }
    if classes.is_empty() {
        output::print(
            "The term has no class yet. To grade an assignment now, add `--assignment`.",
        )?;
    }

    let mut failures = Failures::default();
    for (class_dir, assignment) in classes {
        let name = folder::name_of(&class_dir);
        output::print(&format!("\n{name}:"))?;

        let common = Common {
            assignment,
            ..common.clone()
        };
        failures.note(
            &name,
            grade_one(args, &class_dir, defaults, collector, &common),
        );
        if signals::received().is_some() {
            return Err(CliError::failed("interrupted"));
        }
    }
    failures.into_result().map(|()| Exit::Done)
}
