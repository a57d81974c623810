//! The command `sync`, which fetches uploads from Moodle, grades them and sends the reports back.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use jiff::{SignedDuration, Timestamp};

use crate::class_folder::{self, Failures, SyncedFolder};
use crate::grading_args::GradingArgs;
use crate::{
    CliError, Common, Exit, applied_course, class_course, cohort, output, selection, session, term,
};
use moulinette_cohort::class::{folder, linked_folders};
use moulinette_cohort::export::Withheld;
use moulinette_cohort::{Class, FolderLink};
use moulinette_course::catalog::read_rules;
use moulinette_model::advise;
use moulinette_moodle::{Address, Connection, Sending, Service, Token};
use moulinette_report::escape;

mod class_grader;

use class_grader::ClassGrader;

/// The arguments of `moulinette sync`.
#[derive(Debug, Args)]
pub(super) struct SyncArgs {
    /// The folder of classes, or the single class, to create or to bring up to date
    dir: PathBuf,
    /// The address of the Moodle site for a folder of classes, or of the assignment's page for a
    /// single class [default: that of the first run]
    #[arg(long, value_name = "URL", value_parser = Address::parse_site_or_page)]
    moodle: Option<Address>,
    /// Keep running, and ask for new uploads at this interval, such as `30s` or `5m`
    #[arg(long, value_name = "TIME", value_parser = parse_interval, conflicts_with = "grades")]
    every: Option<Duration>,
    /// Show the grades that would be sent
    #[arg(long)]
    grades: bool,
    /// Send the grades, each with its final report
    #[arg(long, requires = "grades")]
    apply: bool,
    /// Also send marks of these kinds, which are otherwise left out
    #[arg(long, value_name = "KIND", value_delimiter = ',', requires = "grades")]
    export_anyway: Vec<Withheld>,
    #[command(flatten)]
    grading: GradingArgs,
}

fn parse_interval(text: &str) -> Result<Duration, &'static str> {
    match text.parse::<SignedDuration>() {
        Ok(interval) if interval.as_secs() >= 1 => Ok(interval.unsigned_abs()),
        _ => Err("expected a time of at least one second, such as `30s` or `5m`"),
    }
}

/// Runs the command `sync`.
pub(super) fn run(args: &SyncArgs, common: &Common) -> Result<Exit, CliError> {
    let dir = &args.dir;
    let is_class = match Class::open_if_present(dir)? {
        Some(class) => require_synced(&class, common).map(|()| true)?,
        None => false,
    };
    let has_classes = !class_folder::list_classes(dir)?.is_empty();
    if is_class || has_classes {
        require_remembered_in_all_classes(dir, common)?;
    } else {
        // A guessed course is refused before a token is asked for.
        class_course::for_grading(dir, common)?;
    }
    let (address, token) = choose_address(args, is_class, has_classes)?;

    let mut failures = Failures::default();
    if address.is_site() && (!has_classes || class_folder::read_site(dir)?.is_none()) {
        create_folder(dir, &address, &mut failures, common)?;
    } else if !address.is_site() && !is_class {
        create_class(dir, &address, &token, common)?;
    } else if !is_class && let Some(assignment) = &common.assignment {
        require_class_of(assignment, dir)?;
    }

    // Like any other edit of the course, a new weight waits for `rescore`.
    if address.is_site() && !moulinette_cohort::term::is_term(dir) {
        term::follow_course(dir, common)?;
    }

    // A log that cannot be written, as on a full disk, must not end the exchange.
    let log = |line: &str| {
        let line = escape::line(line);
        let _ = match args.every {
            Some(_) => output::print(&format!("{:.0} {line}", Timestamp::now())),
            None => output::print(&line),
        };
    };

    let host = ClassGrader::new(dir, args.grading, common)?;
    let mut service = Service::new(dir, address, token, &host, &log)?;
    service.assignment.clone_from(&common.assignment);
    if let Some(interval) = args.every {
        if let Err(error) = failures.into_result() {
            log(error.message());
        }
        service.run_every(interval)?;
    } else if args.grades {
        let sent = service.send_grades(&Sending {
            applies: args.apply,
            allowed: args.export_anyway.clone(),
        });
        term::write_gradebook_silently(dir)?;
        sent?;
        failures.into_result()?;
    } else {
        let served = service.run_once();
        term::write_gradebook_silently(dir)?;
        served?;
        failures.into_result()?;
        log(&format!("`{}` is up to date.", dir.display()));
    }
    Ok(Exit::Done)
}

/// Returns the address that the instructor has confirmed, now or earlier, and the token for it.
fn choose_address(
    args: &SyncArgs,
    is_class: bool,
    has_classes: bool,
) -> Result<(Address, Token), CliError> {
    let dir = args.dir.display();
    match &args.moodle {
        Some(address) if is_class && address.is_site() => Err(CliError::Usage(format!(
            "`{dir}` is a single class; give `--moodle` the address of its assignment's page"
        ))),
        Some(address) if has_classes && !address.is_site() => Err(CliError::Usage(format!(
            "`{dir}` is a folder of classes; give `--moodle {}`, or a new directory",
            address.to_site()
        ))),
        Some(address) => Ok((address.clone(), Token::find(address)?)),
        None => moulinette_moodle::recall_assignment(&args.dir)?.ok_or_else(|| {
            CliError::usage(
                "confirm the site that gets your token, as in `--moodle https://moodle.example.org`. \
                 For a single class, give the address of the assignment's page instead",
            )
        }),
    }
}

/// Fails unless `sync` created `class`, and the options fit the class.
fn require_synced(class: &Class, common: &Common) -> Result<(), CliError> {
    let dir = class.dir.display();
    if !class.state.is_synced() {
        return Err(CliError::Usage(format!(
            "`{dir}` was graded from downloads, which number students differently; give `sync` a new directory"
        )));
    }
    if common.assignment.is_some() && common.assignment != class.state.assignment {
        return Err(CliError::usage(
            "the class was not graded for this assignment; leave out `--assignment`",
        ));
    }
    Ok(())
}

/// Fails if the existing class or folder `dir` has lost its rubrics, or if `--rubrics` names other
/// rubrics.
fn require_remembered_in_all_classes(dir: &Path, common: &Common) -> Result<(), CliError> {
    let mut dirs = Vec::new();
    if folder::is_class(dir) || class_folder::read_site(dir)?.is_some() {
        dirs.push(dir.to_owned());
    }
    if common.rubrics.is_some() {
        dirs.extend(class_folder::list_classes(dir)?);
    }

    for dir in dirs {
        let chosen = linked_folders::choose_rubrics(&dir, common.rubrics.as_deref())?;
        linked_folders::require_remembered_rubrics(&dir, chosen.as_deref())?;
    }
    Ok(())
}

/// Fails unless the folder `dir` has a class for `assignment`.
fn require_class_of(assignment: &str, dir: &Path) -> Result<(), CliError> {
    let classes = class_folder::list_classes(dir)?;
    if classes.contains(&folder::locate_class(dir, assignment)) {
        return Ok(());
    }

    let names = Vec::from_iter(classes.iter().map(|class| folder::name_of(class)));
    Err(CliError::Usage(format!(
        "`{}` has no class for `{assignment}`, only {}; to add a new assignment's class, run `{}`",
        dir.display(),
        names.join(", "),
        advise!("rescore {} --apply", dir.display())
    )))
}

/// Checks the assignment at `address`, and creates a single class for it.
fn create_class(
    dir: &Path,
    address: &Address,
    token: &Token,
    common: &Common,
) -> Result<(), CliError> {
    let common = &class_course::recall(dir, common)?;
    let moodle = Connection::open(address.clone(), token.clone())?;
    let course = session::course(common)?;
    let catalog = selection::named_or_released(&course, &[], common)?;
    cohort::require_fixed_tests(&catalog)?;

    moodle.check_for_class(&catalog)?;
    applied_course::create_class(dir, address, &course, &catalog, common)
}

/// Makes `dir` a synced folder for `site`, with the classes that the course calls for now.
fn create_folder(
    dir: &Path,
    site: &Address,
    failures: &mut Failures,
    common: &Common,
) -> Result<(), CliError> {
    let common = &class_course::for_grading(dir, common)?;
    let course = &session::course(common)?;
    let rules = read_rules(course)?;
    if rules.assignments.iter().all(|it| it.moodle.is_none()) {
        return Err(CliError::Usage(format!(
            "no assignment in `{}` has an address; add a line such as \
             `moodle = \"{site}/mod/assign/view.php?id=42\"` to an `[[assignment]]`",
            course.label("rubrics/course.toml")
        )));
    }
    if moulinette_moodle::read_address(dir)?.is_some_and(|address| !address.is_site()) {
        return Err(CliError::Usage(format!(
            "`{}` belongs to one assignment in Moodle; give a new directory",
            dir.display()
        )));
    }

    moulinette_moodle::write_address(dir, site)?;
    let folder = SyncedFolder { dir, site, course };
    class_folder::remember(dir, FolderLink::Course, common.course.as_deref())?;
    class_folder::remember(dir, FolderLink::Rubrics, common.rubrics.as_deref())?;

    for assignment in class_folder::list_new(dir, &rules) {
        let applies = true;
        failures.note(
            &assignment.name,
            folder.add_class(assignment, applies, common),
        );
    }
    Ok(())
}
