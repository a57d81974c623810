//! `moulinette list` and `moulinette show`: describe the exercises and assignments.

use super::{CliError, Common, Exit, output, selection, session};
use moulinette_course::catalog::Package;
use moulinette_course::{Course, portable_manifest as manifest, statement};
use moulinette_model::check::CheckInfo;
use moulinette_model::concepts::Concepts;
use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::ids::{CheckKind, ExerciseId};
use moulinette_model::locale::{self, tr};
use moulinette_model::rules::CourseRules;

/// Lists the exercises: id, title, summary, checks and topics.
pub(super) fn list(common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &[], common)?;
    let wrapping = textwrap::Options::new(output::width().unwrap_or(100).max(40))
        .initial_indent("      ")
        .subsequent_indent("        ");
    let mut text = String::new();
    for (id, package) in &catalog.packages {
        let exercise = &package.exercise;
        let count = |kind| {
            package
                .checks
                .iter()
                .filter(|check| check.id.kind() == kind)
                .count()
        };
        let tests = package
            .checks
            .iter()
            .filter_map(|check| package.suite.test(&check.id));
        let secret = tests.filter(|test| test.is_secret).count();
        let counts = tr!(
            "list-counts",
            requirements = tr!("requirements", count = exercise.requirements.len()),
            public = count(CheckKind::Spec) - secret,
            hidden = count(CheckKind::Hidden) + secret,
            budgets = tr!("budgets", count = count(CheckKind::Budget))
        );
        // An adopted exercise may have its ID as a title.
        text += &match exercise.title.get(locale::current()) {
            title if title == id.as_str() => format!("{id}\n"),
            title => format!("{id}  {title}\n"),
        };
        let summary = exercise.summary.get(locale::current()).to_owned();
        for line in [summary, counts]
            .into_iter()
            .chain(topics(exercise, &catalog.rules.concepts))
        {
            text += &(textwrap::fill(&line, &wrapping) + "\n");
        }
    }
    output::print(&(text + &describe_assignments(&course, &catalog.rules)))?;
    Ok(Exit::Done)
}

/// Names the topics of an exercise, in the order of its requirements. `show` names each concept.
fn topics(exercise: &Exercise, known: &Concepts) -> Option<String> {
    let mut names = Vec::new();
    for code in exercise
        .requirements
        .iter()
        .flat_map(|requirement| &requirement.concepts)
    {
        let name = match known.get(code).zip(code.rsplit_once('.')) {
            Some((concept, (topic, _))) => {
                format!("{} ({topic})", concept.topic.get(locale::current()))
            }
            None => code.clone(),
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    (!names.is_empty()).then(|| tr!("list-topics", names = names.join(", ")))
}

/// Describes the selected assignment, or all of them, one per line.
fn describe_assignments(course: &Course, rules: &CourseRules) -> String {
    let known = course.entries("exercises");
    let mut text = String::new();
    for assignment in &rules.assignments {
        if rules
            .selected_assignment
            .as_ref()
            .is_some_and(|name| *name != assignment.name)
        {
            continue;
        }
        let ids: Vec<&str> = assignment
            .exercises
            .iter()
            .map(ExerciseId::as_str)
            .collect();
        text += &format!(
            "\n{}",
            tr!(
                "assignment",
                name = assignment.name,
                exercises = ids.join(" ")
            )
        );
        for (label, date) in [
            ("assignment-release", assignment.release),
            ("assignment-due", assignment.due),
        ] {
            if let Some(date) = date {
                let date = date.to_zoned(rules.time_zone.clone());
                text += &format!(", {}", tr!(label, date = date.strftime("%F %R %Z")));
            }
        }
        let is_complete = ids.iter().all(|id| known.iter().any(|name| name == *id));
        if course.handout().is_some() && !is_complete {
            text += &format!(" ({})", tr!("needs-another-handout"));
        }
    }
    text
}

/// Describes the allowed crates and modules in one line.
fn permissions(course: &Course, exercise: &Exercise) -> String {
    let listed = |names: Vec<&str>| match names.as_slice() {
        [] => tr!("none"),
        names => names.join(", "),
    };
    let crates = manifest::allowed(course, exercise);
    let crates = crates.keys().map(String::as_str).collect();
    let modules = Module::NAMED
        .iter()
        .filter(|(_, module)| exercise.may_use(*module));
    let modules = modules.map(|(name, _)| *name).collect();
    tr!(
        "permissions",
        crates = listed(crates),
        modules = listed(modules)
    )
}

/// Shows the named exercises, or those of the selected assignment.
pub(super) fn show(named: &[ExerciseId], common: &Common) -> Result<Exit, CliError> {
    if named.is_empty() && common.assignment.is_none() {
        return Err(CliError::Usage(
            "name an exercise, as in `show ex07`, or pass `--assignment`".to_owned(),
        ));
    }
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, named, common)?;
    let texts = catalog
        .packages
        .values()
        .map(|package| describe(&course, package, &catalog.rules.concepts));
    output::print(&texts.collect::<Vec<_>>().join("\n"))?;
    Ok(Exit::Done)
}

/// Returns the statement, followed by the checks of each requirement.
fn describe(course: &Course, package: &Package, known: &Concepts) -> String {
    let statement = statement::render(course, package, locale::current());
    let mut text = format!("{}\n\n", statement.trim_end());
    text += &format!("{}\n\n", permissions(course, &package.exercise));
    let line = |check: &CheckInfo| {
        let is_critical = package.rubric.critical().checks.contains(&check.id);
        let name = if is_critical {
            tr!("critical", text = check.id)
        } else {
            check.id.to_string()
        };
        format!("  {name}  {}", check.summary).trim_end().to_owned() + "\n"
    };
    let has_requirements = !package.exercise.requirements.is_empty();
    text += &(if has_requirements {
        tr!("checks-by-requirement")
    } else {
        tr!("checks-heading")
    } + "\n");
    for requirement in &package.exercise.requirements {
        let concepts = requirement
            .concepts
            .iter()
            .map(|code| match known.get(code) {
                Some(concept) => format!("{} {code}", concept.title.get(locale::current())),
                None => code.clone(),
            });
        text += &match concepts.collect::<Vec<_>>().join(", ").as_str() {
            "" => format!("\n{}\n", requirement.id),
            concepts => format!("\n{} ({concepts})\n", requirement.id),
        };
        let checks = package.checks.iter();
        text.extend(
            checks
                .filter(|check| check.requirements.contains(&requirement.id))
                .map(line),
        );
    }
    let others: String = package
        .checks
        .iter()
        .filter(|check| check.requirements.is_empty())
        .map(line)
        .collect();
    if has_requirements && !others.is_empty() {
        text += &format!("\n{}\n", tr!("checks-without-requirement"));
    }
    text += &others;
    text
}
