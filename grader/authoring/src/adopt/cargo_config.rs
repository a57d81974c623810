//! Reads the `.cargo/config.toml` files that apply to a crate, and takes over `--cfg` and `[env]`.
//!
//! The rules are those of the chapter "Configuration" of the Cargo Book.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};
use std::{env, slice};

use fs_err as fs;
use toml::{Table, Value};

use super::AdoptError;
use super::crates::Pair;
use super::error::CrateError;
use moulinette_course::config::cargo_config;
use moulinette_course::rust::cfg::Cfg;
use moulinette_model::cargo_config::{CargoConfig, Variable};
use moulinette_submission::cfg::host_triple;

/// The keys of `.cargo/config.toml` that adoption does not warn about. Most of these keys only
/// decide where cargo finds and keeps files, or what cargo prints, so they affect no test.
const HARMLESS_KEYS: [&str; 26] = [
    "alias",
    "build.build-dir",
    "build.dep-info-basedir",
    "build.incremental",
    "build.jobs",
    "build.pipelining",
    "build.rustc-wrapper",
    "build.target-dir",
    "cache",
    "cargo-new",
    "credential-alias",
    "doc",
    "future-incompat-report",
    "http",
    "install",
    "net",
    "registries",
    "registry",
    "source",
    "target.linker",
    "term",
    // Adoption reads these keys, and warns about single values.
    "build.rustdocflags",
    "build.rustflags",
    "env",
    "target.rustdocflags",
    "target.rustflags",
];

/// The part of cargo's configuration that an exercise takes over, and the warnings about the rest.
#[derive(Debug, Default)]
pub(super) struct AdoptedConfig {
    /// The `--cfg` options and environment variables to write into exercise.toml.
    pub(super) config: CargoConfig,
    /// A line for the summary about each setting that is not applied, or that is revealed to
    /// students.
    pub(super) warnings: BTreeSet<String>,
    /// The value of `build.target`, unless that is this host.
    pub(super) other_target: Option<String>,
}

/// One configuration file.
struct ConfigFile {
    /// The folder that holds `.cargo`. Relative paths start there.
    base: PathBuf,
    table: Table,
}

/// Returns the `--cfg` options and environment variables of an exercise, with warnings. They are
/// combined from the `.cargo/config.toml` files of the crates in `pair`: the starter, the crate of
/// tests and the solution.
///
/// Students can read the result. A variable that only the solution has, and whose value is no path,
/// may be secret. Such a variable is taken over only if `test_code`, the source of the graded
/// tests, names the variable.
pub(super) fn read(pair: &Pair, test_code: &str) -> Result<AdoptedConfig, AdoptError> {
    let homes = cargo_homes();
    let of_solution = read_crate(&pair.solution.dir, &homes)?;

    let mut adopted = AdoptedConfig::default();
    if pair.has_starter {
        adopted = read_crate(&pair.starter.dir, &homes)?;
    }

    if let Some(tests) = &pair.tests {
        // A crate of tests that lies among the solutions inherits their variables, which may be
        // private. The tests are assumed to need all their other variables.
        let mut of_tests = read_crate(&tests.dir, &homes)?;
        let variables = &mut of_tests.config.env;
        variables.retain(|name, value| of_solution.config.env.get(name) != Some(value));
        adopted.join(of_tests, |_| true);
    }

    let is_named_in_tests = |name: &str| test_code.contains(&format!("\"{name}\""));
    adopted.join(of_solution, is_named_in_tests);
    Ok(adopted)
}

/// Returns the folders with the instructor's personal configuration, which is no part of a course.
fn cargo_homes() -> Vec<PathBuf> {
    let chosen = env::var_os("CARGO_HOME").map(PathBuf::from);
    let default = env::home_dir().map(|home| home.join(".cargo"));

    let homes = chosen.into_iter().chain(default);
    homes.filter_map(|home| home.canonicalize().ok()).collect()
}

/// Returns the `--cfg` options and environment variables that cargo's configuration files set for
/// the crate in `dir`, with a warning for each other setting that may matter. The instructor's
/// personal configuration, in the folders `homes`, is left out.
fn read_crate(dir: &Path, homes: &[PathBuf]) -> Result<AdoptedConfig, AdoptError> {
    let files = find_files(dir, homes)?;
    let mut adopted = AdoptedConfig::default();

    // Only `--cfg` flags are adopted.
    for flag in join_flags_with_values(&effective_flags(&files, "rustflags")) {
        match cfg_option(&flag) {
            Some(option) => adopted.add_option(option),
            None => adopted.warn_not_applied(&format!("`{flag}` in `rustflags`")),
        }
    }
    // Doctests are compiled with the same options as all other code. So warn of each flag for
    // rustdoc that is not among those options.
    for flag in join_flags_with_values(&effective_flags(&files, "rustdocflags")) {
        let is_applied =
            cfg_option(&flag).is_some_and(|option| adopted.config.cfg.contains(&option));
        if !is_applied {
            adopted.warn_not_applied(&format!("`{flag}` in `rustdocflags`"));
        }
    }

    // The outermost file comes first, so a file closer to the crate overrides its variables.
    for file in &files {
        for (name, entry) in entries(file.table.get("env")) {
            adopted.add_variable(name, entry, &file.base, dir);
        }
        if let Some(targets) = file.table.get("build").and_then(|it| it.get("target")) {
            adopted.other_target = find_other_target(targets);
        }
        for key in list_ignored_keys(&file.table) {
            adopted.warn_not_applied(&format!("`{key}`"));
        }
    }
    Ok(adopted)
}

/// Returns the first of the `targets`, a string or a list, unless one of them is this host.
fn find_other_target(targets: &Value) -> Option<String> {
    let listed = targets
        .as_array()
        .map_or(slice::from_ref(targets), Vec::as_slice);
    let names = Vec::from_iter(listed.iter().filter_map(Value::as_str));

    let is_host = |name: &&str| *name == host_triple() || *name == "host-tuple";
    if names.iter().any(is_host) {
        return None;
    }
    names.first().map(|name| (*name).to_owned())
}

/// Reads cargo's configuration files for `dir` and for each folder above `dir`, and returns the
/// outermost file first. Skips `homes`, the folders such as `~/.cargo` that hold the instructor's
/// personal configuration.
fn find_files(dir: &Path, homes: &[PathBuf]) -> Result<Vec<ConfigFile>, AdoptError> {
    let mut files = Vec::new();
    for base in dir.ancestors() {
        let folder = base.join(".cargo");
        let is_personal = folder
            .canonicalize()
            .is_ok_and(|real| homes.contains(&real));
        if is_personal {
            continue;
        }

        // If both files exist, cargo reads the one with the older name.
        let candidates = [folder.join("config"), folder.join("config.toml")];
        let Some(path) = candidates.iter().find(|path| path.is_file()) else {
            continue;
        };
        let table =
            toml::from_slice(&fs::read(path)?).map_err(|error| CrateError::InvalidCargoConfig {
                path: path.clone(),
                error: Box::new(error),
            })?;
        let base = base.to_owned();
        files.push(ConfigFile { base, table });
    }

    files.reverse();
    Ok(files)
}

/// Returns the flags that cargo takes from `key`, which is `rustflags` or `rustdocflags`. The flags
/// under `[build]` count only if no `[target]` table for this host has flags.
fn effective_flags(files: &[ConfigFile], key: &str) -> Vec<String> {
    let mut platforms = BTreeSet::new();
    for file in files {
        platforms.extend(host_targets(&file.table).map(|(platform, _)| platform));
    }

    let mut flags = Vec::new();
    for platform in platforms {
        flags.extend(merged_flags(files, &["target", platform, key]));
    }
    if flags.is_empty() {
        return merged_flags(files, &["build", key]);
    }
    flags
}

/// Returns the flags that the `files` set under the path `keys`, such as `["build", "rustflags"]`.
/// A list adds to the flags of the files further out, while a string replaces those flags.
fn merged_flags(files: &[ConfigFile], keys: &[&str]) -> Vec<String> {
    let mut flags = Vec::new();
    for file in files {
        let mut value = file.table.get(keys[0]);
        for key in &keys[1..] {
            value = value.and_then(|table| table.get(key));
        }

        match value {
            Some(Value::String(text)) => {
                flags = text.split_whitespace().map(str::to_owned).collect();
            }
            Some(Value::Array(list)) => {
                flags.extend(list.iter().filter_map(Value::as_str).map(str::to_owned));
            }
            _ => {}
        }
    }
    flags
}

/// Returns the `[target.PLATFORM]` tables of a file that apply to this host, each with its
/// `PLATFORM`.
fn host_targets(file: &Table) -> impl Iterator<Item = (&String, &Value)> {
    entries(file.get("target"))
        .filter(|(platform, _)| **platform == host_triple() || Cfg::host().matches_target(platform))
}

/// Joins each flag with the words that follow it, so that `--cfg` and `loom` become `--cfg loom`.
fn join_flags_with_values(words: &[String]) -> Vec<String> {
    let mut flags: Vec<String> = Vec::new();
    for word in words {
        match flags.last_mut() {
            Some(flag) if !word.starts_with('-') => *flag += &format!(" {word}"),
            _ => flags.push(word.clone()),
        }
    }
    flags
}

/// Returns the option that a `--cfg` flag sets: `loom` for `--cfg loom` and for `--cfg=loom`.
/// Returns `None` for any other flag.
fn cfg_option(flag: &str) -> Option<String> {
    let option = flag.strip_prefix("--cfg")?.strip_prefix([' ', '='])?;
    cargo_config::is_option(option).then(|| option.to_owned())
}

/// Returns the keys of a file that adoption ignores although they may affect the tests, such as
/// `build.target`.
fn list_ignored_keys(file: &Table) -> Vec<String> {
    let mut keys = Vec::new();
    for (key, value) in file {
        match key.as_str() {
            "build" | "profile" => {
                keys.extend(entries(Some(value)).map(|(name, _)| format!("{key}.{name}")));
            }
            "target" => {}
            _ => keys.push(key.clone()),
        }
    }
    for (_, table) in host_targets(file) {
        keys.extend(entries(Some(table)).map(|(name, _)| format!("target.{name}")));
    }

    keys.retain(|key| !HARMLESS_KEYS.contains(&key.as_str()));
    keys
}

/// Returns the keys and values of `table`, or nothing if it is missing or is not a table.
fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

impl AdoptedConfig {
    /// Adds `other`, the cargo configuration of a crate that students do not get, such as the
    /// solution.
    ///
    /// Students can read every environment variable that is added. A path into the crate is always
    /// added, but a text value may be secret, and is added only if `is_needed` accepts the
    /// variable's name. A variable that is set already keeps its value. Each added or rejected
    /// variable gets a warning.
    fn join(&mut self, other: Self, is_needed: impl Fn(&str) -> bool) {
        for option in other.config.cfg {
            self.add_option(option);
        }
        self.warnings.extend(other.warnings);
        self.other_target = other.other_target.or(self.other_target.take());

        let file = cargo_config::FILE;
        for (name, value) in other.config.env {
            let is_path = matches!(value, Variable::Path { .. });
            let warning = match self.config.env.get(&name) {
                Some(known) if *known == value => continue,
                Some(_) => format!(
                    "the solution's value of `env.{name}` is not applied, since students get another"
                ),
                None if is_path || is_needed(&name) => {
                    self.config.env.insert(name.clone(), value);
                    format!(
                        "students get the value of `env.{name}` for the tests, although the starter's `{file}` lacks it"
                    )
                }
                None => format!(
                    "`env.{name}` is not applied, since only the solution has it and no test names it; \
                     if students may see it, set it in the starter's `{file}`"
                ),
            };
            self.warnings.insert(warning);
        }
    }

    fn add_option(&mut self, option: String) {
        if !self.config.cfg.contains(&option) {
            self.config.cfg.push(option);
        }
    }

    /// Adds the environment variable `name`, or warns that the variable cannot be applied. `entry`
    /// is its value in the `[env]` table of a cargo configuration file. A relative path in `entry`
    /// starts at the folder `base`, and must lead into the crate in `dir`.
    fn add_variable(&mut self, name: &str, entry: &Value, base: &Path, dir: &Path) {
        // The value is either a string, or a table with a `value`.
        let text = entry.get("value").unwrap_or(entry).as_str();
        let Some(text) = text.filter(|_| cargo_config::may_set(name)) else {
            self.warn_not_applied(&format!("`env.{name}`"));
            return;
        };

        let is_relative = entry.get("relative").and_then(Value::as_bool) == Some(true);
        let variable = if is_relative {
            path_in_crate(&base.join(text), dir).map(|path| Variable::Path { path })
        } else {
            Some(Variable::Text(text.to_owned()))
        };
        match variable {
            Some(variable) => {
                self.config.env.insert(name.to_owned(), variable);
            }
            None => {
                // Also drop any value from a configuration file further out, which this value
                // overrides.
                self.config.env.remove(name);
                self.warn_not_applied(&format!("`env.{name}`, a path outside the crate,"));
            }
        }
    }

    fn warn_not_applied(&mut self, setting: &str) {
        let file = cargo_config::FILE;
        self.warnings
            .insert(format!("{setting} of `{file}` is not applied"));
    }
}

/// Converts an absolute `path` into a path relative to the crate in `dir`. Returns `None` if `path`
/// is outside the crate.
///
/// A folder above the crate, such as the root of its workspace, becomes the empty path, because an
/// adopted crate is its own workspace.
fn path_in_crate(path: &Path, dir: &Path) -> Option<String> {
    let mut normal = PathBuf::new();
    for component in path.components() {
        if component == Component::ParentDir {
            normal.pop();
        } else {
            normal.push(component);
        }
    }

    if dir.starts_with(&normal) {
        return Some(String::new());
    }
    Some(normal.strip_prefix(dir).ok()?.to_str()?.to_owned())
}

#[cfg(test)]
mod tests;
