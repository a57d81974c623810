//! Sets up the process, runs the command that was given, and reports its error.

use std::io::Write as _;
use std::process::ExitCode;

use clap::parser::ValueSource;
use clap::{ArgMatches, CommandFactory, FromArgMatches};

use crate::args::{self, Cli, Command};
use crate::{
    CliError, Common, Exit, Program, SandboxArg, catalog, cohort, current_course, current_rubrics,
    default_card, doctor, explain, grade, handout, help, history, init, kit, list, mark, new,
    output, replay, report, rescore, rubric, sample, schema, session, similarity, sync, verify,
    watch,
};
use moulinette_host::{advice, cache, signals, waiting};
use moulinette_model::command_line::{self, Context};
use moulinette_model::locale;

/// Parses the arguments, runs the command, and returns the exit status. `program` has the files
/// that are built into the executable.
pub fn main(program: Program) -> ExitCode {
    program.install();

    let matches = match parse_arguments() {
        Ok(matches) => matches,
        Err(status) => return status,
    };
    let Cli {
        command,
        mut common,
    } = Cli::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());

    common.default_language = session::default_language(common.course.is_some());
    if !command.is_untranslated() {
        locale::set_default(common.language());
    }

    // Remember options such as `--course`, to repeat them in any command that a message advises the
    // user to run.
    command_line::update_context(|context| *context = context_of(&matches, &common));
    set_up_diagnostics(&common);
    if !command.must_stop_by_itself() {
        signals::limit_stop_time(exit_interrupted);
    }
    if let Err(error) = signals::listen() {
        output::complain(&format!("cannot listen for signals: {error}"));
        return ExitCode::from(Exit::Failed.code());
    }

    let gives_marks = command.gives_marks();
    let exit = match run(command, &common) {
        Ok(exit) => exit,
        Err(error) => {
            print_error(&error, gives_marks, &common);
            error.exit()
        }
    };
    ExitCode::from(exit.code())
}

/// Parses the arguments of this process.
///
/// # Errors
///
/// Returns the exit status, after printing the help or the usage error that the arguments call for.
fn parse_arguments() -> Result<ArgMatches, ExitCode> {
    let mut arguments = Vec::from_iter(std::env::args_os());
    help::language::allow_option_after_help(&mut arguments);

    let program = Cli::command();
    let language = help::language::choose(&program, &arguments);
    locale::with(language, || {
        let mut parser = args::lay_out(program);
        let parsed = parser.try_get_matches_from_mut(arguments);
        parsed.map_err(|error| {
            // clap also returns `--help` as an error.
            if error.use_stderr() {
                default_card::remove_after_usage_error(&parser);
            }
            let Some(message) = help::usage_error::translate(&error) else {
                error.exit();
            };
            output::complain(&message);
            ExitCode::from(Exit::Usage.code())
        })
    })
}

/// Collects the options of this run, such as `--course`, that must be repeated when a message
/// advises the user to run another command. `common` has the parsed global options.
fn context_of(matches: &ArgMatches, common: &Common) -> Context {
    // A cache that `MOULINETTE_CACHE` selects needs no option, because the variable is still set
    // when the user pastes the command.
    let is_cache_an_argument = matches.value_source("cache_dir") == Some(ValueSource::CommandLine);

    // Only some commands have `--sandbox`.
    let mut sandbox = None;
    if let Some((_, arguments)) = matches.subcommand()
        && let Ok(Some(mode)) = arguments.try_get_one::<SandboxArg>("sandbox")
    {
        sandbox = Some(mode.name().to_owned());
    }

    Context {
        course: common.course.clone(),
        rubrics: common.rubrics.clone(),
        assignment: common.assignment.clone(),
        cache_dir: common.cache_dir.clone().filter(|_| is_cache_an_argument),
        sandbox,
        allow_host_loopback: common.allow_host_loopback,
        ..Context::default()
    }
}

/// Sets up the log, the message for a panic and the messages about waiting, on standard error.
fn set_up_diagnostics(common: &Common) {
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
        // (Rust 1.95). This hook does not allocate.
        std::panic::set_hook(Box::new(|panic| {
            drop(writeln!(std::io::stderr(), "error: {panic}"))
        }));
    }

    if !common.quiet {
        waiting::listen(output::progress);
    }
}

/// Runs the function that implements `command`. `common` has the global options, such as
/// `--course`.
fn run(command: Command, common: &Common) -> Result<Exit, CliError> {
    // The commands that may work on a class choose their course in `class_course`. `grade` makes
    // this check itself, after it has removed the earlier scorecard.
    if matches!(command, Command::Watch(_)) {
        current_course::refuse_to_guess(common)?;
    }
    let common = &match command.use_of_current_course() {
        Some(usage) => current_course::select(usage, common)?,
        None => common.clone(),
    };
    if command.applies_rubrics() {
        current_rubrics::refuse_to_pass_over(common)?;
    }

    match command {
        Command::Grade(args) => grade::run(&args, common),
        Command::Watch(args) => watch::run(&args, common),
        Command::Cohort(args) => cohort::run(&args, common),
        Command::Sync(args) => sync::run(&args, common),
        Command::CohortTask(args) => cohort::run_task(&args, common),
        Command::Explain(args) => explain::run(&args, common),
        Command::Replay(args) => replay::run(&args, common),
        Command::Report(args) => report::run(&args, common),
        Command::Similarity(args) => similarity::run(&args, common),
        Command::Verify(args) => verify::run(&args, common),
        Command::List(args) => list::run(&args, common),
        Command::Show(args) => catalog::show(&args, common),
        Command::History(args) => history::run(&args, common),
        Command::Mark(args) => mark::run(&args, common),
        Command::Rescore(args) => rescore::run(&args, common),
        Command::Rubric { action } => rubric::run(&action, common),
        Command::Init(args) => init::run(&args, common),
        Command::New { action } => new::run(&action, common),
        Command::Kit { action } => kit::run(&action, common),
        Command::Handout(args) => handout::run(&args, common),
        Command::Sample { action } => sample::run(&action, common),
        Command::Schema { kind } => output::print(&schema::schema(kind)).map(|()| Exit::Done),
        Command::Doctor => doctor::run(common),
        Command::Completions { shell } => print_completions(shell),
    }
}

fn print_completions(shell: clap_complete::Shell) -> Result<Exit, CliError> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut args::command(), "moulinette", &mut script);
    output::print(&String::from_utf8_lossy(&script)).map(|()| Exit::Done)
}

/// Ends a command that has not stopped by itself after a signal.
fn exit_interrupted() -> ! {
    let signal = signals::received().unwrap_or_default();
    output::complain(&format!(
        "interrupted by {signal}; finished work is kept, so run the same command to continue"
    ));
    std::process::exit(Exit::Failed.code().into())
}

/// Prints why a command failed. If a signal arrived, the signal is reported in place of `error`.
fn print_error(error: &CliError, gives_marks: bool, common: &Common) {
    match signals::received() {
        Some(signal) if gives_marks => {
            output::complain(&format!("interrupted by {signal}; no mark is given"));
        }
        Some(signal) => output::complain(&format!("interrupted by {signal}")),
        None => output::complain(&with_remedy(error, common)),
    }
}

/// Returns the message of an error, followed by a remedy if the message shows a known fault of the
/// host.
fn with_remedy(error: &CliError, common: &Common) -> String {
    let message = error.message().trim_end();

    // The host can cause any error except a usage error. Without a linker, for example, the course
    // looks invalid.
    if matches!(error, CliError::Usage(_)) {
        return message.to_owned();
    }

    let cache = cache::locate(common.cache_dir.as_deref());
    match advice::remedy(message, cache.as_deref()) {
        Some(remedy) => format!("{message}\n{remedy}"),
        None => message.to_owned(),
    }
}
