//! Turns the test data of a problem package into cases.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Serialize;
use yaml_rust2::Yaml;

use super::flags;
use super::metadata::{Metadata, parse_yaml};
use crate::adopt::error::ProblemError;
use crate::adopt::file_tree::read_files;
use crate::adopt::{AdoptError, Files};
use crate::names::list_some;
use moulinette_model::comparison::CaseSettings;

/// The folders of `data/` whose cases are judged. The others test the package's own validators.
const JUDGED_FOLDERS: [&str; 2] = ["sample/", "secret/"];

/// The names of the settings of a group of cases, in the two versions of the format.
const GROUP_SETTINGS: [&str; 2] = ["testdata.yaml", "test_group.yaml"];

/// The names of the key for the validator's flags, in the two versions of the format.
const FLAG_KEYS: [&str; 2] = ["output_validator_flags", "output_validator_args"];

/// The test data of a package.
pub(super) struct Data {
    /// The files of the cases, by path in a folder of cases.
    pub(super) cases: Files,
    /// The comparison of all cases. It is empty if each case has its own.
    pub(super) comparison: CaseSettings,
    /// The lines of the summary about the files that are not used.
    pub(super) remarks: Vec<String>,
}

/// The contents of a case's `NAME.toml`.
#[derive(Serialize)]
struct Settings {
    /// The format counts any other status as an error, even for the accepted solution.
    status: &'static str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    args: Vec<String>,
    #[serde(flatten)]
    comparison: CaseSettings,
}

/// Reads the folder `data` of the package at `root`.
pub(super) fn read(root: &Path, metadata: &Metadata) -> Result<Data, AdoptError> {
    if !root.join("data").is_dir() {
        return Err(ProblemError::NoData.into());
    }
    let mut files = read_files(&root.join("data"))?;

    let mut yaml = BTreeMap::new();
    let is_settings = |path: &str| path.ends_with(".yaml") && !path.contains(".files/");
    for (path, bytes) in files.extract_if(.., |path, _| is_settings(path)) {
        let parsed = parse_yaml(&format!("data/{path}"), &String::from_utf8_lossy(&bytes))?;
        yaml.insert(path, parsed);
    }

    let names = find_case_names(&files);
    if names.is_empty() {
        return Err(ProblemError::NoData.into());
    }

    let mut cases = Files::new();
    let mut all_settings = Vec::new();
    for name in &names {
        move_case(name, &mut files, &mut cases);

        // The flags of a package's own validator mean nothing to us.
        let mut comparison = CaseSettings::default();
        if metadata.validator.is_some() {
            comparison.accept = Some("accept".to_owned());
        } else {
            let mut validator_flags = metadata.flags.clone();
            validator_flags.extend(find_setting(&yaml, name, &FLAG_KEYS)?);
            comparison = flags::to_comparison(&validator_flags)?;
        }

        all_settings.push(Settings {
            status: "success",
            args: find_setting(&yaml, name, &["args"])?,
            comparison,
        });
    }

    let comparison = take_shared_comparison(&mut all_settings);
    for (name, settings) in names.iter().zip(&all_settings) {
        // A file for every case would only say what the solution shows anyway.
        if !settings.args.is_empty() || !settings.comparison.is_empty() {
            let text = toml::to_string(settings).expect("settings are plain data");
            cases.insert(format!("{name}.toml"), text.into_bytes());
        }
    }

    let mut remarks = Vec::new();
    for folder in JUDGED_FOLDERS {
        if !names.iter().any(|name| name.starts_with(folder)) {
            remarks.push(format!("the package has no cases in `data/{folder}`"));
        }
    }
    if !files.is_empty() {
        let paths = list_some(files.keys().map(|path| format!("data/{path}")));
        remarks.push(format!(
            "not graded, since they are no part of a case: {paths}"
        ));
    }
    Ok(Data {
        cases,
        comparison,
        remarks,
    })
}

/// Returns the path without its extension of each input among the `files` of `data/`.
fn find_case_names(files: &Files) -> Vec<String> {
    let mut names = Vec::new();
    for path in files.keys() {
        let is_judged = JUDGED_FOLDERS.iter().any(|folder| path.starts_with(folder));
        if let Some(name) = path.strip_suffix(".in")
            && is_judged
            && !path.contains(".files/")
        {
            names.push(name.to_owned());
        }
    }
    names
}

/// Moves the files of the case `name` from the `files` of `data/` to `cases`, under our own names.
fn move_case(name: &str, files: &mut Files, cases: &mut Files) {
    for (old, new) in [("in", "stdin"), ("ans", "stdout")] {
        if let Some(bytes) = files.remove(&format!("{name}.{old}")) {
            cases.insert(format!("{name}.{new}"), bytes);
        }
    }

    let folder = format!("{name}.files/");
    for (path, bytes) in files.extract_if(.., |path, _| path.starts_with(&folder)) {
        cases.insert(format!("{name}.in/{}", &path[folder.len()..]), bytes);
    }
}

/// Returns the words of the setting with one of these `keys` for the case `name`. The case's own
/// YAML file decides, or else the nearest group that has the setting.
fn find_setting(
    yaml: &BTreeMap<String, Yaml>,
    name: &str,
    keys: &[&str],
) -> Result<Vec<String>, ProblemError> {
    let mut paths = vec![format!("{name}.yaml")];
    for folder in Path::new(name).ancestors().skip(1) {
        for file in GROUP_SETTINGS {
            paths.push(folder.join(file).to_string_lossy().into_owned());
        }
    }

    for (path, settings) in paths.iter().filter_map(|path| yaml.get_key_value(path)) {
        for key in keys {
            if let Some(words) = flags::read_words(&format!("data/{path}"), settings, key)? {
                return Ok(words);
            }
        }
    }
    Ok(Vec::new())
}

/// If all cases have the same comparison, removes that comparison from their `settings` and returns
/// it. Otherwise returns empty settings.
fn take_shared_comparison(settings: &mut [Settings]) -> CaseSettings {
    let first = settings[0].comparison.clone();
    if settings.iter().any(|other| other.comparison != first) {
        return CaseSettings::default();
    }

    for own in settings {
        own.comparison = CaseSettings::default();
    }
    first
}
