//! The command `sync`, which fetches uploads from Moodle, grades them and sends the reports back.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, value_parser};
use jiff::{SignedDuration, Timestamp};

use crate::cohort::{self, HostArgs};
use crate::{CliError, Common, Exit, SandboxArg};
use crate::{class_course, kit, output, seed, selection, session, update};
use moulinette_cohort::export::Withheld;
use moulinette_cohort::{Class, ClassState, Settings, Update, Upload};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;
use moulinette_host::signals;
use moulinette_model::advise;
use moulinette_moodle::{Address, Connection, Exchange, Host, Sending, SyncError, Token};
use moulinette_report::escape;

/// The arguments of `moulinette sync`.
#[derive(Debug, Args)]
pub(super) struct SyncArgs {
    /// The class directory to create or to bring up to date
    dir: PathBuf,
    /// The address of the assignment's page in Moodle [default: that of the first run]
    #[arg(long, value_name = "URL")]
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
    /// Number of parallel jobs [default: the number of CPUs]
    #[arg(long, short, value_name = "N", value_parser = value_parser!(u16).range(1..))]
    jobs: Option<u16>,
    /// How to isolate submissions
    #[arg(long, value_name = "MODE", default_value = "strict")]
    sandbox: SandboxArg,
}

fn parse_interval(text: &str) -> Result<Duration, &'static str> {
    match text.parse::<SignedDuration>() {
        Ok(interval) if interval.as_secs() >= 1 => Ok(interval.unsigned_abs()),
        _ => Err("expected a time of at least one second, such as `30s` or `5m`"),
    }
}

/// Runs the command `sync`.
pub(super) fn run(args: &SyncArgs, common: &Common) -> Result<Exit, CliError> {
    let common = &class_course::for_grading(&args.dir, common)?;
    let existing = Class::open_if_present(&args.dir)?;
    if let Some(class) = &existing {
        require_synced(class, common)?;
    }

    let assignment = match &args.moodle {
        Some(address) => Some((address.clone(), Token::find(address)?)),
        None => moulinette_moodle::recall_assignment(&args.dir)?,
    };
    let Some((address, token)) = assignment else {
        return Err(CliError::usage(
            "give the address of the assignment's page in Moodle with `--moodle`",
        ));
    };

    // A log that cannot be written, as on a full disk, must not end the exchange.
    let log = |line: &str| {
        let line = escape::line(line);
        let _ = match args.every {
            Some(_) => output::print(&format!("{:.0} {line}", Timestamp::now())),
            None => output::print(&line),
        };
    };

    let moodle = match args.every {
        Some(interval) if existing.is_some() => {
            Connection::open_when_available(address, token, interval, &log, signals::sleep)?
        }
        _ => Connection::open(address, token)?,
    };
    let class = match existing {
        Some(class) => class,
        None => create_class(args, &moodle, &log, common)?,
    };

    let mut host = Machine::new(args, &class, common)?;
    let mut exchange = Exchange::new(&args.dir, moodle, &mut host, &log)?;
    if let Some(interval) = args.every {
        exchange.run_every(interval)?;
    } else if args.grades {
        exchange.send_grades(&Sending {
            applies: args.apply,
            allowed: args.export_anyway.clone(),
        })?;
    } else {
        exchange.run_once()?;
        log(&format!("`{}` is up to date.", args.dir.display()));
    }
    Ok(Exit::Done)
}

/// Brings the synced class in `dir` up to date. `given` is an address that the user has given,
/// whose token also serves the classes on the same site.
pub(super) fn catch_up(
    dir: &Path,
    given: Option<&Address>,
    sandbox: SandboxArg,
    common: &Common,
) -> Result<(), CliError> {
    let confirmed = given.map(|given| moulinette_moodle::recall_assignment_beside(dir, given));
    let args = SyncArgs {
        dir: dir.to_owned(),
        moodle: confirmed.transpose()?.map(|(address, _)| address),
        every: None,
        grades: false,
        apply: false,
        export_anyway: Vec::new(),
        jobs: None,
        sandbox,
    };
    run(&args, common).map(drop)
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

/// Checks the assignment in Moodle, and creates a class without students for it.
fn create_class(
    args: &SyncArgs,
    moodle: &Connection,
    log: &dyn Fn(&str),
    common: &Common,
) -> Result<Class, CliError> {
    let course = session::course(common)?;
    let catalog = selection::named_or_released(&course, &[], common)?;
    cohort::require_fixed_tests(&catalog)?;
    for line in moodle.check_for_class(&catalog)? {
        log(&format!("note: {line}"));
    }

    // A course that cannot be built should fail now, and not at the first upload.
    let seed = seed::given_or_random(None, common)?;
    let grader = create_grader(args, course.clone(), seed, common)?;
    let no_gradings = |_: &_| 0;
    kit::build(course.clone(), &catalog, no_gradings, common)?;

    let mut update = Update::begin(&args.dir, || update::warn_of_wait(&args.dir, common))?;
    update.set_settings(Settings::of(&grader, &catalog))?;
    update.class.state.language = common.language();
    update.class.state.start_syncing();
    update.prepare(&course, &catalog)?;
    update::remember_course(&update, &course, &catalog, common)?;
    update.finish(&catalog, "sync", |_| Ok(()))?;
    Ok(update.into_class())
}

fn create_grader(
    args: &SyncArgs,
    course: Course,
    seed: u64,
    common: &Common,
) -> Result<Grader, CliError> {
    let host = HostArgs {
        jobs: args.jobs,
        sandbox: args.sandbox,
    };
    host.grader(course, seed, common)
}

/// The course and the grader of this process.
struct Machine<'a> {
    common: &'a Common,
    course: Course,
    grader: Grader,
    /// The catalog that was last read, with the state of the class that it was read for.
    catalog: Option<(ClassState, Arc<Catalog>)>,
}

impl<'a> Machine<'a> {
    fn new(args: &SyncArgs, class: &Class, common: &'a Common) -> Result<Self, CliError> {
        // The class has recorded the files of `--rubrics`.
        let without_rubrics = Common {
            rubrics: None,
            ..common.clone()
        };
        let course = session::course(&without_rubrics)?;
        let grader = create_grader(args, course.clone(), class.state.settings.seed, common)?;
        Ok(Self {
            common,
            course,
            grader,
            catalog: None,
        })
    }

    /// Optimises the judges of the exercises that have many uploads. Uploads arrive one by one, so
    /// their number so far is the estimate of the number to come.
    async fn optimise_judges(&self, class: &Class, catalog: &Catalog) {
        let uploads = class.uploads();
        for (id, package) in &catalog.packages {
            let gradings = Upload::count_with_exercise(&uploads, id);

            // If there is no kit, the grading of each upload reports the error.
            let _ = self.grader.env.optimise_judge_for(package, gradings).await;
        }
    }

    /// Reads the exercises of `class` with its recorded rubrics. Edits of rubrics take effect only
    /// through `rescore`, which shows the instructor what they change.
    fn read_catalog(&self, class: &Class) -> Result<Catalog, SyncError> {
        let mut course = self.course.clone();
        class.state.rubrics.apply_all(&mut course, &class.dir);

        let common = Common {
            assignment: class.state.assignment.clone(),
            ..self.common.clone()
        };
        let catalog = selection::catalog(&course, &class.exercises(), &common)
            .map_err(|error| SyncError::Grader(error.message().to_owned()))?;

        let Some(setting) = class
            .state
            .settings
            .difference(&Settings::of(&self.grader, &catalog))
        else {
            return Ok(catalog);
        };
        Err(SyncError::Grader(format!(
            "the class and this run differ in {setting}; run `{}` to grade the class again, then start `sync` again",
            advise!("cohort --output {}", class.dir.display())
        )))
    }
}

impl Host for Machine<'_> {
    fn course(&self) -> &Course {
        &self.course
    }

    fn catalog(&mut self, class: &Class) -> Result<Arc<Catalog>, SyncError> {
        let state = &class.state;
        if let Some((known, catalog)) = &self.catalog
            && known.rubrics == state.rubrics
            && known.settings == state.settings
            && known.assignment == state.assignment
        {
            return Ok(Arc::clone(catalog));
        }

        let catalog = Arc::new(self.read_catalog(class)?);
        let mut known = ClassState::default();
        known.rubrics = state.rubrics.clone();
        known.settings = state.settings.clone();
        known.assignment = state.assignment.clone();
        self.catalog = Some((known, Arc::clone(&catalog)));
        Ok(catalog)
    }

    fn grade(
        &mut self,
        class: &Class,
        uploads: &[&Upload],
        catalog: &Arc<Catalog>,
    ) -> Result<(), SyncError> {
        let work = async {
            self.optimise_judges(class, catalog).await;
            class.grade(uploads, &self.grader, catalog, |_| {}).await
        };
        match session::run_interruptible(&self.grader, work) {
            Ok(result) => Ok(result?),
            Err(_) => Err(io::Error::from(io::ErrorKind::Interrupted).into()),
        }
    }

    fn sleep(&mut self, duration: Duration) -> io::Result<()> {
        signals::sleep(duration)
    }
}
