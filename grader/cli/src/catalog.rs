//! The command `show`, which prints statements and the policy, and the descriptions of assignments.

use clap::Args;

use super::{CliError, Common, Exit, Program, output, report, selection, session};
use moulinette_authoring::statement;
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_model::advise;
use moulinette_model::check::CheckInfo;
use moulinette_model::concepts::Concepts;
use moulinette_model::exercise::{Exercise, Module, Requirement};
use moulinette_model::locale::{self, tr};
use moulinette_model::rules::{Assignment, CourseRules};
use moulinette_model::{dates, deadlines};
use moulinette_report::{Options, document};

/// The arguments of `moulinette show`.
#[derive(Debug, Args)]
pub struct ShowArgs {
    #[command(flatten)]
    named: selection::Named,
    /// Also list the checks of each requirement
    #[arg(long)]
    checks: bool,
    /// Print the rules that submissions must follow, in place of a statement
    #[arg(long, conflicts_with_all = ["positional", "options", "checks"])]
    pub(crate) policy: bool,
}

/// Describes the assignments of the course, one per line. With `--assignment`, only that assignment
/// is described.
pub(super) fn describe_assignments(course: &Course, catalog: &Catalog) -> String {
    let rules = &catalog.rules;
    let mut text = String::new();
    for assignment in &rules.assignments {
        if let Some(selected) = &rules.selected_assignment
            && *selected != assignment.name
        {
            continue;
        }

        // Without exercises and without dates, an assignment tells a student nothing.
        let is_elsewhere = needs_another_handout(course, catalog, assignment);
        let has_dates = assignment.has_dates();
        if is_elsewhere && !has_dates {
            continue;
        }

        text.push('\n');
        text += &describe_assignment(assignment, rules);
        if is_elsewhere {
            text += &format!(" ({})", tr!("needs-another-handout"));
        }
    }
    text
}

/// Returns a line with the name, the exercises and the dates of an assignment.
fn describe_assignment(assignment: &Assignment, rules: &CourseRules) -> String {
    let mut exercises = Vec::new();
    for id in &assignment.exercises {
        // An assignment may count only some of the tests of an exercise.
        exercises.push(match assignment.tests.get(id) {
            Some(tests) => format!("{id} ({})", tests.join(", ")),
            None => id.to_string(),
        });
    }
    let exercises = exercises.join(" ");
    let mut line = tr!("assignment", name = assignment.name, exercises = exercises);

    let dates = [
        ("assignment-release", assignment.release),
        ("assignment-due", assignment.due),
    ];
    for (label, date) in dates {
        if let Some(date) = date {
            let local = dates::show(date, &rules.time_zone);
            line += &format!(", {}", tr!(label, date = local));
        }
    }
    line
}

/// Returns whether `course` is a handout that lacks exercises or tests of `assignment`.
pub(super) fn needs_another_handout(
    course: &Course,
    catalog: &Catalog,
    assignment: &Assignment,
) -> bool {
    if course.handout().is_none() {
        return false;
    }

    let included = course.entries("exercises");
    let mut ids = assignment.exercises.iter();
    let lacks_exercise = ids.any(|id| !included.contains(&id.to_string()));
    lacks_exercise || catalog.lacks_tests_of(&assignment.name)
}

/// Describes the allowed modules in one line.
fn permissions(exercise: &Exercise) -> String {
    let mut modules = Vec::new();
    for &(name, module) in Module::NAMED.iter() {
        if exercise.may_use(module) {
            modules.push(name);
        }
    }

    tr!("permissions", modules = join_or_none(&modules))
}

fn join_or_none(names: &[&str]) -> String {
    if names.is_empty() {
        tr!("none")
    } else {
        names.join(", ")
    }
}

/// Shows the named exercises, the exercises of the selected assignment, or the policy.
pub(super) fn show(args: &ShowArgs, common: &Common) -> Result<Exit, CliError> {
    // The policy is a part of the program, so it needs no course.
    if args.policy {
        output::print(Program::current().policy())?;
        return Ok(Exit::Done);
    }

    if args.named.names().is_empty() && common.assignment.is_none() {
        return Err(CliError::Usage(tr!(
            "exercise-not-named",
            command = advise!("list")
        )));
    }
    let course = session::course(common)?;
    let catalog = selection::catalog(&course, &args.named.ids(&course)?, common)?;

    let mut texts = Vec::new();
    for (id, package) in &catalog.packages {
        texts.push(render_statement(&course, package));
        let deadlines = deadlines::describe(&catalog.rules, &[id]);
        texts.extend(deadlines.iter().map(|paragraph| render(paragraph)));
        if args.checks {
            texts.push(render(&list_checks(package, &catalog.rules.concepts)));
        } else {
            let command = advise!("show {} --checks", id);
            texts.push(tr!("checks-on-request", command = command) + "\n");
        }
    }
    output::print(&texts.join("\n"))?;
    Ok(Exit::Done)
}

/// Renders the statement of an exercise, and the modules that it allows, for standard output.
pub(super) fn render_statement(course: &Course, package: &Package) -> String {
    let statement = statement::render(course, package, locale::current());
    render(&format!("{statement}\n{}", permissions(&package.exercise)))
}

fn render(markdown: &str) -> String {
    let mut options = Options::default();
    // If the output goes to a pager, standard error still knows the terminal.
    if let Some((width, _)) = terminal_size::terminal_size_of(std::io::stderr()) {
        options.width = width.0.into();
    }
    document::render(markdown, &report::for_stdout(options))
}

/// Lists the checks of an exercise in Markdown, grouped by requirement. `known` has the course's
/// concepts, whose titles appear beside the requirements.
fn list_checks(package: &Package, known: &Concepts) -> String {
    let has_requirements = !package.exercise.requirements.is_empty();
    let heading = if has_requirements {
        tr!("checks-by-requirement")
    } else {
        tr!("checks-heading")
    };
    let mut text = format!("## {heading}\n");

    for requirement in &package.exercise.requirements {
        let mut lines = String::new();
        for check in &package.checks {
            if check.requirements.contains(&requirement.id) {
                lines += &check_line(package, check);
            }
        }

        // An extension that is switched off has no checks.
        if !lines.is_empty() {
            text += &format!("\n**{}**\n{lines}", requirement_heading(requirement, known));
        }
    }

    // The checks that name no requirement come last.
    let mut others = String::new();
    for check in &package.checks {
        if check.requirements.is_empty() {
            others += &check_line(package, check);
        }
    }
    if has_requirements && !others.is_empty() {
        text += &format!("\n**{}**\n", tr!("checks-without-requirement"));
    }
    text + &others
}

/// Returns the ID of a requirement, followed by its concepts in brackets.
fn requirement_heading(requirement: &Requirement, known: &Concepts) -> String {
    let mut concepts = Vec::new();
    for code in &requirement.concepts {
        concepts.push(match known.get(code) {
            Some(concept) => format!("{} {code}", concept.title.get(locale::current())),
            None => code.clone(),
        });
    }

    match concepts.join(", ").as_str() {
        "" => requirement.id.to_string(),
        names => format!("{} ({names})", requirement.id),
    }
}

/// Returns an item of a list with the ID and summary of a check, and whether it is critical.
fn check_line(package: &Package, check: &CheckInfo) -> String {
    let is_critical = package.rubric.critical().checks.contains(&check.id);
    let mut item = format!("`{}`", check.id);
    if is_critical {
        item = tr!("critical", text = item);
    }
    if !check.summary.is_empty() {
        let translator = locale::Translator::new(&package.exercise.phrases, locale::current());
        let rule = translator.translate(&check.summary);
        item = tr!("labelled", label = item, text = rule);
    }
    format!("- {item}\n")
}
