//! The command line: arguments, dispatch, the table of exit codes.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::builder::{OsStringValueParser, TypedValueParser};
use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};

use moulinette_cohort::CohortError;
use moulinette_compile::kit::KitError;
use moulinette_engine::grade::GradeError;
use moulinette_engine::run::RunError;
use moulinette_host::{advice, cache, signals, waiting};
use moulinette_model::locale::{self, Language};
use moulinette_submission::load::LoadError;
use sandbox::{LayerName, SandboxMode};

mod catalog;
mod cohort;
mod doctor;
mod export;
mod gate;
mod grade;
mod handout;
mod help;
mod history;
mod init;
mod kit;
mod last_card;
mod new;
mod output;
mod program;
mod progress;
mod replay;
mod report;
mod rescore;
mod rubric;
mod sample;
mod schema;
mod selection;
mod session;
mod similarity;
mod term;
mod update;
mod verify;
mod watch;

pub use help::ROLES;
pub use program::Program;

/// Help is wrapped at this width on a wider terminal.
const MAX_HELP_COLUMNS: usize = 110;

/// The outcome of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    /// Success. A graded submission met every gate.
    Done,
    /// A submission was graded and failed a gate, or `verify` found problems.
    Below,
    /// The arguments are invalid.
    Usage,
    /// The course or a rubric is invalid; nothing was graded.
    Invalid,
    /// Grading failed or was stopped, and no mark was given.
    Failed,
}

impl Exit {
    /// Returns the exit status.
    pub fn code(self) -> u8 {
        match self {
            Self::Done => 0,
            Self::Below => 1,
            Self::Usage => 2,
            Self::Invalid => 3,
            Self::Failed => 70,
        }
    }
}

/// Grades the submissions of any Rust course.
///
/// Exit status: 0 success, 1 a gate like --fail-under failed or `verify` found problems, 2 invalid
/// arguments, 3 invalid course or rubric, 70 grading failed or was stopped and no mark was given.
#[derive(Debug, Parser)]
#[command(name = "moulinette", version = handout::version(), max_term_width = MAX_HELP_COLUMNS)]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
    #[command(flatten)]
    common: Common,
}

/// Global options.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Global options")]
pub struct Common {
    /// The folder of the course [default: the program's own course, if it has one]
    #[arg(long, global = true, value_name = "DIR")]
    course: Option<PathBuf>,
    /// Read the rubrics from another directory
    #[arg(long, global = true, value_name = "DIR")]
    rubrics: Option<PathBuf>,
    /// Work on the exercises of one assignment (see `moulinette list`)
    #[arg(long, global = true, value_name = "NAME")]
    assignment: Option<String>,
    /// Directory for the kit and cached results [default: the user's cache directory]
    #[arg(long, global = true, value_name = "DIR", env = "MOULINETTE_CACHE", value_parser = OsStringValueParser::new().map(PathBuf::from))]
    cache_dir: Option<PathBuf>,
    /// Disable sandbox layers, for testing; reports and `doctor` show them as off
    #[arg(
        long,
        global = true,
        hide = true,
        value_name = "LAYER,...",
        value_delimiter = ',',
        env = "MOULINETTE_SANDBOX_WITHOUT",
        hide_env = true
    )]
    sandbox_without: Vec<LayerName>,
    /// Without namespaces, run network exercises on the host's network (disposable containers only)
    #[arg(long, global = true)]
    allow_host_loopback: bool,
    /// Language of statements, starters and reports [default: from the locale, else en]
    #[arg(
        long,
        global = true,
        value_name = "en|fr",
        hide_possible_values = true,
        overrides_with = "lang"
    )]
    lang: Option<Language>,
    /// When to use colours; `auto` uses them on a terminal unless NO_COLOR is set
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    color: Color,
    /// Do not print progress or warnings
    #[arg(long, short, global = true)]
    quiet: bool,
    /// Log each command that is run to standard error
    #[arg(long, short, global = true)]
    verbose: bool,
}

impl Common {
    /// Returns the language that the user asked for, directly or through the locale.
    fn language(&self) -> Language {
        self.lang.unwrap_or_else(locale::from_env)
    }
}

/// When to use colours.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// On a terminal, unless NO_COLOR is set.
    Auto,
    /// Always.
    Always,
    /// Never.
    Never,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Grade a submission: a folder with one or more exercises
    Grade(grade::GradeArgs),
    /// Grade an exercise again whenever it is saved
    Watch(watch::WatchArgs),
    /// Grade a whole class: a folder of submissions, or the download of an LMS
    Cohort(cohort::CohortArgs),
    /// Combine the parts of a class graded with `cohort --partition`
    Merge(cohort::MergeArgs),
    /// Grade one task of a Slurm job array (used by `cohort`)
    #[command(hide = true)]
    CohortTask(cohort::TaskArgs),
    /// Show the details of the last grading, with hints, for an exercise or a check
    Explain(report::ExplainArgs),
    /// Run a failed check again on the current sources, or write it as a test
    Replay(replay::ReplayArgs),
    /// Render a stored scorecard in any format, without grading again
    Report(report::ReportArgs),
    /// Rank the similar submissions of a graded class (needs copydetect)
    Similarity(similarity::SimilarityArgs),
    /// Check that references, templates, mutants and samples get their expected results
    Verify(verify::VerifyArgs),
    /// List the exercises and their concepts
    List,
    /// Show an exercise: statement, requirements, checks
    #[command(mut_arg("positional", |arg| arg.help("The exercises, such as ex07")))]
    Show(selection::Named),
    /// Recompute the marks of a class after editing rubrics or adjustments, without compiling
    Rescore(rescore::RescoreArgs),
    /// List the changes to the marks of a class, or return to an earlier state
    History(history::HistoryArgs),
    /// Combine graded classes into the marks of a term
    Term(term::TermArgs),
    /// Compare two scorecards or two classes
    Diff {
        /// A JSON scorecard or a class directory
        old: PathBuf,
        /// The scorecard or class to compare it with
        new: PathBuf,
    },
    /// Export, validate or show rubrics
    Rubric {
        #[command(subcommand)]
        action: rubric::RubricAction,
    },
    /// Print the rules that submissions must follow
    Policy,
    /// Create a course repository with starter crates, or add exercises to one
    Init(init::InitArgs),
    /// Start a course of your own, adopt one that uses `cargo test`, or add an exercise
    New {
        #[command(subcommand)]
        action: new::NewAction,
    },
    /// Manage the kit: prebuilt crates, judges and baselines
    Kit {
        #[command(subcommand)]
        action: kit::KitAction,
    },
    /// Write a copy of the grader and the course without solutions, for students and CI
    Handout(handout::HandoutArgs),
    /// Convert sample submissions between patches and crates
    Sample {
        #[command(subcommand)]
        action: sample::SampleAction,
    },
    /// Print the JSON Schema of a file format
    Schema {
        /// The file format
        kind: schema::Kind,
    },
    /// Check the toolchain, the sandbox and the cache on this host
    Doctor,
    /// Print a shell completion script
    Completions {
        /// The shell to generate it for
        shell: clap_complete::Shell,
    },
}

impl Command {
    /// Returns whether the output is in English only, although it shares wording with reports.
    fn is_untranslated(&self) -> bool {
        matches!(
            self,
            Self::Cohort(_)
                | Self::CohortTask(_)
                | Self::Merge(_)
                | Self::Rescore(_)
                | Self::History(_)
                | Self::Term(_)
                | Self::Diff { .. }
                | Self::Verify(_)
                | Self::Kit { .. }
                | Self::Handout(_)
        )
    }
}

/// The requested level of isolation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum SandboxArg {
    /// Use every layer that the host supports.
    Auto,
    /// Refuse to grade without memory, process, network and file isolation.
    Strict,
    /// No isolation; every report says so.
    Off,
}

impl From<SandboxArg> for SandboxMode {
    fn from(arg: SandboxArg) -> Self {
        match arg {
            SandboxArg::Auto => Self::Auto,
            SandboxArg::Strict => Self::Strict,
            SandboxArg::Off => Self::Off,
        }
    }
}

/// A failed command. Each variant has its own exit status.
#[derive(Debug)]
pub enum CliError {
    /// The arguments are invalid.
    Usage(String),
    /// The course or a rubric is invalid.
    Invalid(String),
    /// The host or the grader failed.
    Failed(String),
}

impl From<KitError> for CliError {
    fn from(error: KitError) -> Self {
        match error {
            KitError::Exercise { .. } => Self::Invalid(error.to_string()),
            _ => Self::Failed(error.to_string()),
        }
    }
}

impl From<GradeError> for CliError {
    fn from(error: GradeError) -> Self {
        match error {
            GradeError::Load(LoadError::Extract(_) | LoadError::Read { .. }) => {
                Self::Failed(error.to_string())
            }
            GradeError::Load(LoadError::Unreadable { .. })
            | GradeError::Empty { .. }
            | GradeError::AmbiguousDueDate(_)
            | GradeError::NothingReleased(_) => Self::Usage(error.to_string()),
            GradeError::Run(error) => error.into(),
        }
    }
}

impl From<CohortError> for CliError {
    fn from(error: CohortError) -> Self {
        match error {
            CohortError::Input(message) => Self::Usage(message),
            CohortError::Stored(_) | CohortError::Host(_) => Self::Failed(error.to_string()),
        }
    }
}

impl From<RunError> for CliError {
    fn from(error: RunError) -> Self {
        match error {
            RunError::Kit(error) => error.into(),
            RunError::Reference { .. } => Self::Invalid(error.to_string()),
            _ => Self::Failed(error.to_string()),
        }
    }
}

impl CliError {
    fn exit(&self) -> Exit {
        match self {
            Self::Usage(_) => Exit::Usage,
            Self::Invalid(_) => Exit::Invalid,
            Self::Failed(_) => Exit::Failed,
        }
    }

    fn message(&self) -> &str {
        match self {
            Self::Usage(text) | Self::Invalid(text) | Self::Failed(text) => text,
        }
    }
}

/// Returns the message of an error, followed by a remedy if it shows a known fault of the host.
fn with_remedy(error: &CliError, common: &Common) -> String {
    let message = error.message().trim_end();
    // A linker that is missing while a kit is built makes the course look invalid.
    let remedy = match error {
        CliError::Usage(_) => None,
        _ => advice::remedy(
            message,
            cache::locate(common.cache_dir.as_deref()).as_deref(),
        ),
    };
    remedy.map_or_else(
        || message.to_owned(),
        |remedy| format!("{message}\n{remedy}"),
    )
}

/// Returns the definition of the command line.
pub fn command() -> clap::Command {
    let width = output::width().map_or(100, |width| width.min(MAX_HELP_COLUMNS));
    help::group_commands(Cli::command(), session::handout_root().is_some(), width)
}

fn print_completions(shell: clap_complete::Shell) -> Result<Exit, CliError> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command(), "moulinette", &mut script);
    output::print(&String::from_utf8_lossy(&script)).map(|()| Exit::Done)
}

/// Parses the arguments, runs the command, and returns the exit status.
pub fn main(program: Program) -> ExitCode {
    program.install();

    let Cli { command, common } =
        Cli::from_arg_matches(&command().get_matches()).unwrap_or_else(|error| error.exit());
    if !command.is_untranslated() {
        locale::set_default(common.language());
    }
    if common.verbose {
        tracing_subscriber::fmt()
            .with_max_level(tracing::Level::DEBUG)
            .with_timer(tracing_subscriber::fmt::time::uptime())
            .with_target(false)
            .with_level(false)
            .with_writer(std::io::stderr)
            .init();
    } else {
        // The default hook can print a backtrace, which deadlocks if memory runs out meanwhile
        // (Rust 1.95). This one does not allocate.
        std::panic::set_hook(Box::new(|panic| {
            drop(writeln!(std::io::stderr(), "error: {panic}"))
        }));
    }
    if !common.quiet {
        waiting::listen(output::progress);
    }
    if let Err(error) = signals::listen() {
        output::complain(&format!("cannot listen for signals: {error}"));
        return ExitCode::from(Exit::Failed.code());
    }
    let done = match command {
        Command::Grade(args) => grade::run(&args, &common),
        Command::Watch(args) => watch::run(&args, &common),
        Command::Cohort(args) => cohort::run(&args, &common),
        Command::Merge(args) => cohort::merge(&args, &common),
        Command::CohortTask(args) => cohort::run_task(&args, &common),
        Command::Explain(args) => report::explain(&args, &common),
        Command::Replay(args) => replay::run(&args, &common),
        Command::Report(args) => report::run(&args, &common),
        Command::Similarity(args) => similarity::run(&args, &common),
        Command::Verify(args) => verify::run(&args, &common),
        Command::List => catalog::list(&common),
        Command::Show(named) => catalog::show(&named.ids(), &common),
        Command::History(args) => history::run(&args, &common),
        Command::Rescore(args) => rescore::run(&args, &common),
        Command::Term(args) => term::run(&args, &common),
        Command::Diff { old, new } => rescore::compare(&old, &new, &common),
        Command::Rubric { action } => rubric::run(&action, &common),
        Command::Policy => output::print(Program::current().policy()).map(|()| Exit::Done),
        Command::Init(args) => init::run(&args, &common),
        Command::New { action } => new::run(&action, &common),
        Command::Kit { action } => kit::run(&action, &common),
        Command::Handout(args) => handout::run(&args, &common),
        Command::Sample { action } => sample::run(&action, &common),
        Command::Schema { kind } => output::print(&schema::schema(kind)).map(|()| Exit::Done),
        Command::Doctor => doctor::run(&common),
        Command::Completions { shell } => print_completions(shell),
    };
    let exit = done.unwrap_or_else(|error| {
        match signals::received() {
            Some(signal) => output::complain(&format!("interrupted by {signal}; no mark is given")),
            None => output::complain(&with_remedy(&error, &common)),
        }
        error.exit()
    });
    ExitCode::from(exit.code())
}
