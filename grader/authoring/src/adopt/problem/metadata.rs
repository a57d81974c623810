//! Reads `problem.yaml` and DOMjudge's own files, and refuses the problems that cases cannot judge.

use std::io::ErrorKind;
use std::path::Path;

use yaml_rust2::{Yaml, YamlLoader};

use super::flags;
use super::time_limit::TimeLimit;
use crate::adopt::error::ProblemError;
use crate::adopt::file_tree::{relative, walk};

/// The files that mark a folder as a problem package.
pub(super) const FILES: [&str; 2] = [SETTINGS, DOMJUDGE_SETTINGS];

const SETTINGS: &str = "problem.yaml";
const DOMJUDGE_SETTINGS: &str = "domjudge-problem.ini";
const DOMJUDGE_TIME_LIMIT: &str = ".timelimit";

/// The types of problems that are more than a run on an input, each with its description.
const UNSUPPORTED_TYPES: [(&str, &str); 3] = [
    ("interactive", "a dialogue with a judge (`interactive`)"),
    ("multi-pass", "several runs on one case (`multi-pass`)"),
    (
        "submit-answer",
        "answers without a program (`submit-answer`)",
    ),
];

/// The folders of code that a judge adds to a Rust submission.
const INCLUDED_CODE: [&str; 2] = ["include/rust", "include/default"];

/// The output limit of a package that states none, in MiB.
const DEFAULT_OUTPUT_MIB: f64 = 8.0;

/// The settings of a whole problem.
pub(super) struct Metadata {
    pub(super) title: Option<String>,
    /// The flags of the validator that apply to all cases.
    pub(super) flags: Vec<String>,
    /// The path or the name of the problem's own output validator.
    pub(super) validator: Option<String>,
    /// Whether groups of cases earn scores.
    pub(super) is_scored: bool,
    pub(super) limits: Limits,
}

/// The limits that a problem sets, within the ranges that exercise.toml allows.
#[derive(Debug, Clone, Copy)]
pub(in crate::adopt) struct Limits {
    pub(in crate::adopt) time: TimeLimit,
    pub(in crate::adopt) memory_mib: Option<u64>,
    pub(in crate::adopt) output_kib: u64,
}

impl Metadata {
    /// Reads the settings of the package at `root`. Fails if the problem is not supported.
    pub(super) fn read(root: &Path) -> Result<Self, ProblemError> {
        let settings = parse_yaml(SETTINGS, &read_text(root, SETTINGS)?)?;
        let domjudge = read_text(root, DOMJUDGE_SETTINGS)?;
        let read_words = |key| flags::read_words(SETTINGS, &settings, key);

        // The version `legacy` spreads the type over two keys.
        let mut types = read_words("type")?.unwrap_or_default();
        types.extend(read_words("validation")?.unwrap_or_default());
        let has_type = |name: &str| types.iter().any(|it| it == name);

        // Refuse what cases cannot judge, since the marks would differ from the contest's.
        if let Some(description) = find_unsupported_feature(root, &types, &domjudge) {
            return Err(ProblemError::unsupported(description));
        }

        // Kattis and DOMjudge each have a key of their own for the validator's flags.
        let mut validator_flags = read_words("validator_flags")?.unwrap_or_default();
        let domjudge_flags = find_value(&domjudge, "special_compare_args").unwrap_or_default();
        validator_flags.extend(domjudge_flags.split_whitespace().map(str::to_owned));

        Ok(Self {
            title: read_title(&settings, &domjudge),
            flags: validator_flags,
            validator: find_validator(root, &settings, &domjudge, has_type("custom")),
            is_scored: has_type("scoring"),
            limits: read_limits(root, &settings, &domjudge)?,
        })
    }
}

/// Returns a description of the first feature that needs more than one run of a submission on an
/// input. `types` are the problem's types, and `domjudge` is the text of DOMjudge's settings.
fn find_unsupported_feature(root: &Path, types: &[String], domjudge: &str) -> Option<String> {
    for (name, description) in UNSUPPORTED_TYPES {
        if types.contains(&name.to_owned()) {
            return Some(description.to_owned());
        }
    }

    // `run` is DOMjudge's default, which only starts the submission.
    if let Some(program) = find_value(domjudge, "special_run")
        && program != "run"
    {
        return Some(format!("a dialogue with the judge's program `{program}`"));
    }

    for folder in INCLUDED_CODE {
        if root.join(folder).is_dir() {
            return Some(format!("code that is added to submissions (`{folder}`)"));
        }
    }
    None
}

/// Returns the problem's title, unless the title is missing or empty.
fn read_title(settings: &Yaml, domjudge: &str) -> Option<String> {
    // The name is either a text, or a table with a text for each language.
    let name = &settings["name"];
    let kattis_title = name.as_str().or(name["en"].as_str());

    let title = kattis_title.or(find_value(domjudge, "name"))?.trim();
    (!title.is_empty()).then(|| title.to_owned())
}

/// Returns the path or the name of the problem's own output validator, if it uses one. `is_custom`
/// says whether `problem.yaml` asks for such a validator.
fn find_validator(root: &Path, settings: &Yaml, domjudge: &str, is_custom: bool) -> Option<String> {
    // `compare` is DOMjudge's default validator.
    if let Some(name) = find_value(domjudge, "special_compare")
        && name != "compare"
    {
        return Some(name.to_owned());
    }

    // In later versions of the format, the presence of the folder is enough.
    let mut folders = vec![root.join("output_validator")];
    if is_custom || !is_legacy(settings) {
        folders.push(root.join("output_validators"));
    }

    for folder in folders {
        let mut entries = walk(&folder, |_| true).flatten();
        if let Some(file) = entries.find(|entry| entry.file_type().is_file()) {
            return Some(relative(file.path(), root));
        }
    }
    is_custom.then(|| "validation: custom".to_owned())
}

fn is_legacy(settings: &Yaml) -> bool {
    let version = flags::to_text(&settings["problem_format_version"]);
    version.is_none_or(|name| name.starts_with("legacy"))
}

fn read_limits(root: &Path, settings: &Yaml, domjudge: &str) -> Result<Limits, ProblemError> {
    let limits = &settings["limits"];
    let read_number = |table: &Yaml, key: &str| {
        let words = flags::read_words(SETTINGS, table, key)?.unwrap_or_default();
        parse_limit(SETTINGS, &words.join(" "))
    };
    let read_stated = |key: &str| read_number(limits, key);

    // The defaults are those of the format.
    let multiplier = if is_legacy(settings) {
        read_stated("time_multiplier")?.unwrap_or(5.0)
    } else {
        read_number(&limits["time_multipliers"], "ac_to_time_limit")?.unwrap_or(2.0)
    };
    let resolution = read_stated("time_resolution")?.unwrap_or(1.0);

    // The time limit may be in any of three files. `problem.yaml` wins.
    let in_settings = find_value(domjudge, "timelimit").unwrap_or_default();
    let in_own_file = read_text(root, DOMJUDGE_TIME_LIMIT)?;
    let seconds = read_stated("time_limit")?
        .or(parse_limit(DOMJUDGE_SETTINGS, in_settings)?)
        .or(parse_limit(DOMJUDGE_TIME_LIMIT, &in_own_file)?);

    let memory_mib = read_stated("memory")?;
    let output_mib = read_stated("output")?.unwrap_or(DEFAULT_OUTPUT_MIB);

    Ok(Limits {
        time: TimeLimit {
            stated: seconds,
            multiplier,
            resolution,
        },
        memory_mib: memory_mib.map(|mib| (mib as u64).clamp(16, 4096)),
        output_kib: ((output_mib * 1024.0) as u64).clamp(1, 16_384),
    })
}

/// Parses a limit from the file at `path`. An empty `text` sets no limit.
fn parse_limit(path: &str, text: &str) -> Result<Option<f64>, ProblemError> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }

    match text.parse::<f64>() {
        Ok(limit) if limit > 0.0 => Ok(Some(limit)),
        _ => {
            let reason = format!("the limit `{text}` must be a positive number without a unit");
            Err(ProblemError::invalid(path, reason))
        }
    }
}

/// Parses the `text` of the YAML file at `path`. An empty file has no keys.
pub(super) fn parse_yaml(path: &str, text: &str) -> Result<Yaml, ProblemError> {
    let documents = YamlLoader::load_from_str(text);
    let documents = documents.map_err(|error| ProblemError::invalid(path, error))?;
    Ok(documents.into_iter().next().unwrap_or(Yaml::Null))
}

/// Returns the text of an optional file, which is empty if the package lacks the file.
fn read_text(root: &Path, path: &str) -> Result<String, ProblemError> {
    match std::fs::read(root.join(path)) {
        Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
        Err(error) => Err(ProblemError::invalid(path, error)),
    }
}

/// Returns the value of `key` in the text of an INI file, unless that value is empty.
fn find_value<'t>(ini: &'t str, key: &str) -> Option<&'t str> {
    let mut pairs = ini.lines().filter_map(|line| line.split_once('='));
    let (_, value) = pairs.find(|(name, _)| name.trim() == key)?;

    let value = value.trim().trim_matches(['"', '\'']);
    (!value.is_empty()).then_some(value)
}
