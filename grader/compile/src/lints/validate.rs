//! Asks the tools whether the names in an exercise's lints exist, and whether its settings are valid.
//!
//! A misspelt name would otherwise make a lint that nobody can fail.

use std::collections::{BTreeMap, BTreeSet};

use super::names::Names;
use super::{Linter, MAX_QUOTED_CHARS, helpers};
use crate::diagnostics::Message;
use crate::rustc::{BuildError, CRATE, ClippyOptions, write};
use moulinette_course::config::suggest;
use moulinette_course::lints::{self, DISALLOWING_LINTS};
use moulinette_model::lint::{Lint, Tool};
use moulinette_model::text::plain;

/// A name that no crate defines. Forbidding it shows whether clippy reports unknown paths at all.
const ABSENT_ITEM: &str = "moulinette_absent_item";

impl Linter<'_> {
    /// Checks that the clippy lints, paths and functions that `lints` name exist, and that the
    /// tools accept the course's settings. A misspelt name would otherwise make a lint that nobody
    /// can fail. The submission must be the reference.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Lints`] with every problem that was found.
    pub(super) fn validate(&self, lints: &[Lint]) -> Result<(), BuildError> {
        let tools = Tool::needed_by(lints);
        let mut problems = Vec::new();

        if tools.contains(&Tool::Clippy) {
            let names = Names::parse(&self.builder.toolchain.clippy_help()?);
            for lint in lints {
                problems.extend(validate_names(lint, &names));
            }
            problems.extend(self.validate_clippy_settings()?);
            problems.extend(self.validate_paths(lints)?);
        }
        if tools.contains(&Tool::Rustfmt) {
            problems.extend(self.validate_rustfmt_settings()?);
        }
        for lint in lints {
            problems.extend(self.validate_functions(lint));
        }

        if problems.is_empty() {
            return Ok(());
        }
        let exercise = self.builder.exercise.clone();
        Err(BuildError::Lints { exercise, problems })
    }

    /// Returns an error message if clippy rejects the course's `clippy.toml`.
    fn validate_clippy_settings(&self) -> Result<Option<String>, BuildError> {
        let options = ClippyOptions {
            settings: self.settings(Tool::Clippy),
            ..ClippyOptions::default()
        };
        if options.settings.is_empty() {
            return Ok(None);
        }

        let messages = self.builder.check_empty_crate("empty", &options)?;
        let error = messages.iter().find(|message| message.is_error());
        Ok(error.map(|error| self.describe_invalid(Tool::Clippy, &error.text)))
    }

    /// Returns an error message if rustfmt rejects the course's `rustfmt.toml`.
    fn validate_rustfmt_settings(&self) -> Result<Option<String>, BuildError> {
        let settings = self.settings(Tool::Rustfmt);
        if settings.is_empty() {
            return Ok(None);
        }

        let name = "moulinette-empty.rs";
        write(&self.builder.directory.join(CRATE).join(name), "\n")?;
        let files = BTreeSet::from([name.to_owned()]);
        let outcome = self
            .builder
            .check_format(self.admitted, &files, &settings)?;
        if outcome.termination.success() {
            return Ok(None);
        }

        let directory = self.builder.directory.display().to_string();
        let complaint = String::from_utf8_lossy(&outcome.stderr).replace(&directory, "");
        Ok(Some(self.describe_invalid(Tool::Rustfmt, &complaint)))
    }

    fn describe_invalid(&self, tool: Tool, reason: &str) -> String {
        let course = &self.context.env.course;
        let path = lints::settings_path(course, self.builder.exercise, tool).unwrap_or_default();
        let reason = plain(reason.trim(), MAX_QUOTED_CHARS);
        format!(
            "{} rejects `{}`; correct it: {reason}",
            tool.name(),
            course.label(&path)
        )
    }

    /// Returns an error message for each name in the lint's setting `functions` that the reference
    /// does not define.
    fn validate_functions(&self, lint: &Lint) -> Vec<String> {
        let files = self.code.files.values();
        let definitions = Vec::from_iter(files.flat_map(|file| &file.outline.definitions));

        let mut problems = Vec::new();
        for name in &lint.functions {
            let exists = definitions
                .iter()
                .any(|definition| helpers::is_named(definition, name));
            if !exists {
                let known = definitions.iter().map(|definition| definition.path());
                let remedy = suggest(name, known, "correct it in `functions`");
                let id = lint.check_id();
                problems.push(format!(
                    "`{id}`: the reference has no function `{name}`; {remedy}"
                ));
            }
        }
        problems
    }

    /// Returns an error message for each Rust path that `lints` forbid, but that names no function,
    /// type or macro.
    fn validate_paths(&self, lints: &[Lint]) -> Result<Vec<String>, BuildError> {
        // Clippy needs a separate run for each first segment of the paths, such as `std`.
        let mut paths_by_root: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for path in self.forbidden_paths(lints) {
            let root = path.split("::").next().unwrap_or_default().to_owned();
            paths_by_root.entry(root).or_default().push(path);
        }

        let mut unknown = Vec::new();
        for (root, paths) in paths_by_root {
            unknown.extend(self.find_unknown(&root, paths)?);
        }

        let mut problems = Vec::new();
        for lint in lints {
            for path in lint.forbidden_paths() {
                if unknown.contains(&lints::absolute_path(path, &self.builder.suite.crate_name)) {
                    problems.push(format!(
                        "`{}`: `{path}` names no function, method, type or macro; write its full path, as in `std::vec::Vec::push`, `std::iter::Iterator::sum`, `std::println` or `slice::sort`",
                        lint.check_id()
                    ));
                }
            }
        }
        Ok(problems)
    }

    /// Returns the `paths` that name no function, type or macro. Every path must start with the
    /// segment `root`.
    ///
    /// Clippy has a list of disallowed items for each of these three kinds, and warns about an
    /// entry that is not of that kind. Every path is put into all lists, so an unknown path gets
    /// three warnings.
    fn find_unknown(&self, root: &str, mut paths: Vec<String>) -> Result<Vec<String>, BuildError> {
        // Add a path that is known not to exist, to see whether clippy reports unknown paths at
        // all. This path is returned too, and the caller ignores it.
        paths.push(format!("{root}::{ABSENT_ITEM}"));

        // Write a `clippy.toml` with one path per line. Lines count from 1, so index 0 is unused.
        let mut settings = String::new();
        let mut path_by_line = vec![None];
        for lint in DISALLOWING_LINTS {
            settings += &format!("{} = [\n", lint.replace('_', "-"));
            path_by_line.push(None);
            for path in &paths {
                settings += &format!("{{ path = \"{path}\" }},\n");
                path_by_line.push(Some(path));
            }
            settings += "]\n";
            path_by_line.push(None);
        }

        // `resolve_paths` runs clippy with these settings. A warning about a path points to the
        // path's line in `clippy.toml`.
        let mut reported_lines = BTreeSet::new();
        for message in self.resolve_paths(root, settings)? {
            if let Some(span) = message.spans.first()
                && span.file.ends_with(Tool::Clippy.settings_file())
            {
                reported_lines.insert(span.line as usize);
            }
        }
        let is_unknown = |path: &String| {
            let lines = reported_lines.iter();
            let reports = lines.filter(|line| path_by_line.get(**line) == Some(&Some(path)));
            reports.count() == DISALLOWING_LINTS.len()
        };

        // If clippy misses even the absent item, it has resolved nothing below `root`, so all paths
        // count as unknown.
        let has_resolved_root = paths.last().is_some_and(is_unknown);
        if !has_resolved_root {
            return Ok(paths);
        }
        Ok(paths
            .iter()
            .filter(|path| is_unknown(path))
            .cloned()
            .collect())
    }

    /// Runs clippy, and returns its messages, which show whether the forbidden paths exist.
    /// `settings` is the text of a clippy.toml that disallows these paths. `root` is their first
    /// segment, such as `std`.
    fn resolve_paths(&self, root: &str, settings: String) -> Result<Vec<Message>, BuildError> {
        let flags = DISALLOWING_LINTS.map(|name| format!("--warn=clippy::{name}"));
        let options = ClippyOptions {
            settings,
            flags: flags.to_vec(),
            ..ClippyOptions::default()
        };

        // A path into the exercise's own crate is resolved in the reference.
        if root == self.builder.suite.crate_name {
            self.write_files(&self.prepare_copy(true).texts)?;
            return Ok(self
                .builder
                .check_crates(self.admitted, Some(&options))?
                .messages);
        }
        // Clippy says nothing of a path unless a loaded crate has the name of its first segment.
        // Giving that name to the checked crate makes it report `slice::sorte` too.
        self.builder.check_empty_crate(root, &options)
    }
}

/// Returns an error message for each name in the lint's settings `clippy` and `except` that cannot
/// be used. `names` has the lints and groups of the installed clippy.
fn validate_names(lint: &Lint, names: &Names) -> Vec<String> {
    let id = lint.check_id();
    let mut problems = Vec::new();
    for name in lint.clippy.iter().chain(&lint.except) {
        if names.expand(name).is_empty() {
            let remedy = suggest(name, names.all(), "`clippy-driver -Whelp` lists them");
            problems.push(format!(
                "`{id}`: clippy has no lint or group `{name}`; {remedy}"
            ));
        }
    }

    let selected = names.selected_by(lint);
    let cargo_lints = names.expand("cargo");
    if let Some(name) = cargo_lints.iter().find(|name| selected.contains(*name)) {
        problems.push(format!(
            "`{id}`: `{name}` needs cargo, which does not run on submissions; remove the lints of the group `cargo`"
        ));
    }
    if selected.is_empty() && !lint.clippy.is_empty() && problems.is_empty() {
        problems.push(format!("`{id}`: `except` leaves no lint; shorten it"));
    }
    problems
}
