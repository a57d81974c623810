//! Parses the `NAME.toml` of a case. The keys are those of the table `[cases]` in exercise.toml,
//! and some of the keys of the crate trycmd.

use serde::Deserialize;

use super::{Case, Role, Status};
use crate::checks::discovery::Header;
use crate::diagnostic::{Diagnostic, Location};
use moulinette_model::comparison::{CaseSettings, Comparison, Mode, Tolerance};

/// The remedy for a file that cannot be parsed.
const KEYS: &str = "write for example `args = [\"-n\", \"3\"]` and `status.code = 2`";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    bin: Option<Bin>,
    args: Option<Args>,
    status: Option<Status>,
    #[serde(default)]
    binary: bool,
    #[serde(rename = "fs")]
    _file_system: Option<FileSystem>,
    compare: Option<Mode>,
    ignore_case: Option<bool>,
    tolerance: Option<Tolerance>,
    accept: Option<String>,
}

/// The table `fs` of trycmd. Its key `sandbox` changes nothing, since every case has its own folder.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct FileSystem {
    #[serde(rename = "sandbox")]
    _sandbox: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Bin {
    name: String,
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected a list of strings")]
enum Args {
    List(Vec<String>),
    Line(String),
}

/// Parses the `NAME.toml` of `case`, and stores the settings in `case`. A case without that file
/// gets the `defaults`, which are those of the exercise.
///
/// `label` is the path of the file in messages. The case must run one of the `programs`.
pub(super) fn apply(
    case: &mut Case,
    label: &str,
    defaults: &CaseSettings,
    programs: &[&str],
) -> Result<(), Diagnostic> {
    let text = match case.file(Role::Settings) {
        Some((_, bytes)) => String::from_utf8_lossy(bytes).into_owned(),
        None => String::new(),
    };
    let settings: Settings = toml::from_str(&text).map_err(|error| Diagnostic {
        location: error.span().map(|span| Location::of(&text, span)),
        ..Diagnostic::about(label, error.message(), KEYS)
    })?;

    case.program = choose_program(settings.bin, label, programs)?;
    case.args = split_args(settings.args, label)?;
    case.status = settings.status;
    case.header = Header::of_text(&first_comment(&text));

    let own = CaseSettings {
        compare: settings.compare,
        ignore_case: settings.ignore_case,
        tolerance: settings.tolerance,
        accept: settings.accept,
    };
    if settings.binary {
        return compare_as_binary(case, &own, label);
    }
    choose_comparison(case, own, defaults, label)
}

/// Applies trycmd's `binary = true`, which leaves no room for the case's `own` comparison.
fn compare_as_binary(case: &mut Case, own: &CaseSettings, label: &str) -> Result<(), Diagnostic> {
    if !own.is_empty() {
        let message = "`binary = true` allows no other setting of the comparison";
        let remedy = "write `compare = \"bytes\"` in its place, or remove the other settings";
        return Err(Diagnostic::about(label, message, remedy));
    }
    case.comparison.mode = Mode::Bytes;
    Ok(())
}

/// Gives `case` its `own` settings of the comparison, and the exercise's `defaults` for the rest.
fn choose_comparison(
    case: &mut Case,
    own: CaseSettings,
    defaults: &CaseSettings,
    label: &str,
) -> Result<(), Diagnostic> {
    let mode = own.compare.or(defaults.compare).unwrap_or_default();

    // The case's tolerance must also suit a mode that comes from the exercise.
    let with_mode = CaseSettings {
        compare: Some(mode),
        ..own.clone()
    };
    if let Some((message, remedy)) = with_mode.find_invalid_tolerance() {
        return Err(Diagnostic::about(label, message, remedy));
    }

    let default_tolerance = defaults.tolerance.filter(|_| mode.takes_tolerance());
    case.comparison = Comparison {
        mode,
        ignores_case: own.ignore_case.or(defaults.ignore_case).unwrap_or(false),
        tolerance: own.tolerance.or(default_tolerance),
    };

    // A case that asks for a comparison does not want the exercise's function in its place.
    let default_accept = defaults.accept.clone().filter(|_| own.is_empty());
    case.accept = own.accept.or(default_accept);
    Ok(())
}

/// Returns the name of the program that a case runs, which must be one of `programs`. `bin` is the
/// case's setting `bin`, which may be left out if there is only one program. `label` names the
/// settings file in errors.
fn choose_program(bin: Option<Bin>, label: &str, programs: &[&str]) -> Result<String, Diagnostic> {
    let message = match (bin, programs) {
        (None, [only]) => return Ok((*only).to_owned()),
        (Some(bin), _) if programs.contains(&bin.name.as_str()) => return Ok(bin.name),
        (Some(bin), _) => format!("the reference has no program `{}`", bin.name),
        (None, _) => "the case does not say which program it runs".to_owned(),
    };

    let remedy = format!("set `bin.name` to one of `{}`", programs.join("`, `"));
    Err(Diagnostic::about(label, message, remedy))
}

/// Returns the arguments as a list. A string is split at whitespace, and must not contain quotes.
fn split_args(args: Option<Args>, label: &str) -> Result<Vec<String>, Diagnostic> {
    let words = match args {
        None => Vec::new(),
        Some(Args::List(words)) => words,
        Some(Args::Line(line)) if line.contains(['"', '\'', '\\']) => {
            let remedy = "write a list, with one string for each argument";
            return Err(Diagnostic::about(label, "`args` has quotes", remedy));
        }
        Some(Args::Line(line)) => line.split_whitespace().map(str::to_owned).collect(),
    };

    if words.iter().any(|word| word.contains('\0')) {
        let message = "an argument cannot have a null character";
        return Err(Diagnostic::about(label, message, "remove it"));
    }
    Ok(words)
}

/// Returns the comment with which `text` begins, on one line.
fn first_comment(text: &str) -> String {
    let comments = text.lines().map_while(|line| line.strip_prefix('#'));
    let lines: Vec<&str> = comments.map(str::trim).collect();
    lines.join(" ").trim().to_owned()
}
