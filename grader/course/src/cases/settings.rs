//! Parses the `NAME.toml` of a case. The keys are a subset of the keys of the crate trycmd.

use serde::Deserialize;

use super::{Case, Role, Status};
use crate::diagnostic::{Diagnostic, Location};
use crate::discovery::Header;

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
/// gets the defaults.
///
/// `label` is the path of the file in messages. The case must run one of the `programs`.
pub(super) fn apply(case: &mut Case, label: &str, programs: &[&str]) -> Result<(), Diagnostic> {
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
    case.is_binary = settings.binary;
    case.header = Header::of_text(&first_comment(&text));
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
