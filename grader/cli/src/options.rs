//! The options that all or several commands take.

use std::path::PathBuf;

use clap::builder::{OsStringValueParser, TypedValueParser};
use clap::{Args, ValueEnum};

use moulinette_model::locale::{self, Language};
use sandbox::{LayerName, SandboxMode};

/// The global options, which every command takes.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Global options")]
pub struct Common {
    /// The folder of the course [default: the program's own course, if it has one]
    #[arg(long, global = true, value_name = "DIR")]
    pub(crate) course: Option<PathBuf>,
    /// Whether `course` was found around the current folder, and may be displayed but not built.
    #[arg(skip)]
    pub(crate) is_course_untrusted: bool,
    /// Read the rubrics from another directory; a class remembers DIR until `--rubrics none`
    #[arg(long, global = true, value_name = "DIR")]
    pub(crate) rubrics: Option<PathBuf>,
    /// Work on the exercises of one assignment (see `moulinette list`)
    #[arg(long, global = true, value_name = "NAME")]
    pub(crate) assignment: Option<String>,
    /// Directory for the kit and cached results [default: the user's cache directory]
    #[arg(long, global = true, value_name = "DIR", env = "MOULINETTE_CACHE", value_parser = OsStringValueParser::new().map(PathBuf::from))]
    pub(crate) cache_dir: Option<PathBuf>,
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
    pub(crate) sandbox_without: Vec<LayerName>,
    /// Without namespaces, run network exercises on the host's network (disposable containers only)
    #[arg(long, global = true)]
    pub(crate) allow_host_loopback: bool,
    /// Language of statements, starters, reports and help [default: from the locale or handout]
    #[arg(
        long,
        global = true,
        value_name = "en|fr",
        hide_possible_values = true,
        overrides_with = "lang"
    )]
    pub(crate) lang: Option<Language>,
    /// The language to use if the user asks for none: that of the program's handout, or English.
    #[arg(skip)]
    pub(crate) default_language: Language,
    /// Do not print progress or warnings
    #[arg(long, short, global = true)]
    pub(crate) quiet: bool,
    /// Log each command that is run to standard error
    #[arg(long, short, global = true)]
    pub(crate) verbose: bool,
}

impl Common {
    /// Returns the language that the options choose.
    pub(crate) fn language(&self) -> Language {
        choose_language(self.lang, self.default_language)
    }
}

/// Returns `lang`, the value of `--lang`, else the language of the user's locale, else `default`.
pub(crate) fn choose_language(lang: Option<Language>, default: Language) -> Language {
    lang.or_else(locale::from_env).unwrap_or(default)
}

/// The requested level of isolation. Without a request, the module `isolation` decides whether the
/// layers of `Auto` are enough.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum SandboxArg {
    /// Use every layer that the host supports.
    Auto,
    /// Refuse to grade without memory, process, network and file isolation.
    Strict,
    /// No isolation; every report says so.
    Off,
}

impl SandboxArg {
    /// Returns the mode of the sandbox for the value of `--sandbox`.
    pub(crate) fn mode(choice: Option<Self>) -> SandboxMode {
        match choice {
            None | Some(Self::Auto) => SandboxMode::Auto,
            Some(Self::Strict) => SandboxMode::Strict,
            Some(Self::Off) => SandboxMode::Off,
        }
    }

    /// Returns the value as it is written on the command line.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Auto => "auto",
            Self::Strict => "strict",
            Self::Off => "off",
        }
    }
}
