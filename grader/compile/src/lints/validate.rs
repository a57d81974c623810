//! Asks the tools whether the names in an exercise's lints exist, and whether its settings are valid.
//!
//! A misspelt name would otherwise make a lint that nobody can fail.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::bans::BanProblem;
use super::builds::Place;
use super::copy::Attributes;
use super::names::Names;
use super::stop::MAX_QUOTED_CHARS;
use super::{Linter, graded};
use crate::diagnostics::Message;
use crate::rustc::{BuildError, CRATE, ClippyOptions, write};
use moulinette_course::Course;
use moulinette_course::catalog::{Invalid, Package};
use moulinette_course::config::lint_tools::{self, DISALLOWING_LINTS, Setting};
use moulinette_course::config::suggest;
use moulinette_course::diagnostic::Diagnostic;
use moulinette_host::toolchain::Toolchain;
use moulinette_model::lint::{LOOP_KEYWORDS, Lint, Tool};
use moulinette_model::text::plain;

/// A name that no crate defines. Forbidding it shows whether clippy reports unknown paths at all.
const ABSENT_ITEM: &str = "moulinette_absent_item";

/// A crate with known loops, calls and imports, which shows whether the compiler's dumps are understood.
const KNOWN_CRATE: &str = "pub struct S;
impl Drop for S { fn drop(&mut self) { self.walk() } }
impl S { fn walk(&self) { for _ in 0..1 {} while false {} loop {} } }
mod m { pub fn one() {} pub fn two() {} }
pub use m::{one as first, two as second};";

/// Checks that clippy has the lints and groups that the lints of `package` name. This compiles
/// nothing.
///
/// # Errors
///
/// Returns [`BuildError::Lints`] with every problem that was found.
pub fn validate_names(
    course: &Course,
    toolchain: &Toolchain,
    package: &Package,
) -> Result<(), BuildError> {
    let mut problems = Vec::new();
    for lint in package.lints().filter(|lint| !lint.clippy.is_empty()) {
        let names = Names::parse(&toolchain.clippy_help()?);
        let setting = Setting::new(course, &package.exercise.id, lint);
        problems.extend(find_wrong_names(lint, &names, &setting));
    }
    require_none(problems)
}

fn require_none(problems: Vec<Diagnostic>) -> Result<(), BuildError> {
    if problems.is_empty() {
        return Ok(());
    }
    Err(BuildError::Lints(Invalid(problems)))
}

impl Linter<'_> {
    /// Checks that the clippy lints, paths and functions that the lints name exist, and that the
    /// tools accept the course's settings. A misspelt name would otherwise make a lint that nobody
    /// can fail. The submission must be the reference.
    ///
    /// # Errors
    ///
    /// Returns [`BuildError::Lints`] with every problem that was found.
    pub(super) fn validate(&self) -> Result<(), BuildError> {
        let tools = Tool::needed_by(self.lints);
        let mut problems = Vec::new();

        if tools.contains(&Tool::Clippy) {
            let names = Names::parse(&self.builder.toolchain.clippy_help()?);
            for lint in self.lints {
                problems.extend(find_wrong_names(lint, &names, &self.setting(lint)));
            }
            problems.extend(self.validate_clippy_settings()?);
            problems.extend(self.validate_paths()?);
            for lint in self.lints {
                problems.extend(self.validate_disallowed(lint, &names)?);
            }
        }
        if tools.contains(&Tool::Rustfmt) {
            problems.extend(self.validate_rustfmt_settings()?);
        }
        for lint in self.lints {
            problems.extend(self.validate_functions(lint));
            problems.extend(self.validate_allowances(lint));
        }

        require_none(problems)?;
        self.try_dumps()
    }

    fn setting(&self, lint: &Lint) -> Setting {
        Setting::new(&self.context.env.course, self.builder.exercise, lint)
    }

    /// Fails if the dumps of this compiler are not understood. Loops and helpers would then go
    /// unnoticed.
    fn try_dumps(&self) -> Result<(), BuildError> {
        let root = self.builder.directory.join("known");
        let compilation = self.builder.compilation_of(KNOWN_CRATE, &root)?;

        // Only the presence of a place matters here, so every span gets the same empty place.
        let locate = |_: &str, _| {
            Some(Place {
                path: "",
                bytes: 0..0,
                is_exact: true,
                text: "",
            })
        };
        let items = match graded::read_items(self.builder, &compilation, &locate, true) {
            Ok(items) => items,
            Err(stop) => return Err(BuildError::LintTools(stop.into_unchecked()?.detail)),
        };

        // The reader must see that `drop` implements a trait and calls `walk`, and that `walk` has
        // each kind of loop.
        let find = |name: &str| items.iter().find(|item| item.name == name);
        let is_understood = find("drop").zip(find("walk")).is_some_and(|(drop, walk)| {
            let keywords = BTreeSet::from_iter(walk.loops.iter().map(|(keyword, _)| *keyword));
            let has_facts = drop.implements.is_some() && drop.place.is_some();
            has_facts && drop.body.contains(&walk.path) && keywords.len() == LOOP_KEYWORDS.len()
        });

        // Each name of a list of imports must stand for its own function.
        let imports = |name: &str, function: &str| {
            let both = find(name).zip(find(function));
            both.is_some_and(|(import, function)| import.signature.contains(&function.path))
        };
        let has_imports = imports("first", "one") && imports("second", "two");
        if !is_understood || !has_imports || imports("second", "one") {
            return Err(BuildError::LintTools(
                "known loops or imports were not found".to_owned(),
            ));
        }
        Ok(())
    }

    /// Returns a problem if the starter's manifest allows everything that `lint` asks for.
    fn validate_allowances(&self, lint: &Lint) -> Option<Diagnostic> {
        // A wrong name also selects nothing, but has a message of its own.
        let has_lints = !lint.clippy.is_empty() && !self.names().ok()?.selected_by(lint).is_empty();
        let is_all_allowed = has_lints && self.selected_by(lint).ok()?.is_empty();

        let message = "the `[lints.clippy]` of the starter allows all these lints";
        let remedy = "remove them there, and from the exercise's `starters.lock` if it has one";
        is_all_allowed.then(|| self.setting(lint).problem("clippy", message, remedy))
    }

    /// Returns a problem if clippy rejects the course's `clippy.toml`.
    fn validate_clippy_settings(&self) -> Result<Option<Diagnostic>, BuildError> {
        let options = ClippyOptions {
            settings: self.settings(Tool::Clippy),
            ..ClippyOptions::default()
        };
        if options.settings.is_empty() {
            return Ok(None);
        }

        let messages = self.builder.check_empty_crate("empty", &options)?;
        let error = messages.iter().find(|message| message.is_error());
        Ok(error.map(|error| {
            let bytes = error.spans.first().map(|span| span.bytes.clone());
            self.describe_invalid(Tool::Clippy, &error.text, bytes)
        }))
    }

    /// Returns a problem if rustfmt rejects the course's `rustfmt.toml`.
    fn validate_rustfmt_settings(&self) -> Result<Option<Diagnostic>, BuildError> {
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
        Ok(Some(self.describe_invalid(Tool::Rustfmt, &complaint, None)))
    }

    /// Returns the problem that `tool` rejects its settings file for this `reason`, at `bytes`.
    fn describe_invalid(
        &self,
        tool: Tool,
        reason: &str,
        bytes: Option<Range<usize>>,
    ) -> Diagnostic {
        let reason = plain(reason.trim(), MAX_QUOTED_CHARS);
        let message = format!("{} rejects its settings: {reason}", tool.name());
        let course = &self.context.env.course;
        lint_tools::problem_in_settings(course, self.builder.exercise, tool, bytes, message)
    }

    /// Returns a problem for each name in the lint's setting `functions` that the reference
    /// does not define.
    fn validate_functions(&self, lint: &Lint) -> Vec<Diagnostic> {
        let files = self.code.files.values();
        let mut definitions = Vec::from_iter(files.flat_map(|file| &file.outline.definitions));
        definitions.retain(|definition| definition.is_enabled);

        let mut problems = Vec::new();
        for (index, name) in lint.functions.iter().enumerate() {
            if !definitions.iter().any(|it| it.is_named(name)) {
                let known = definitions.iter().map(|definition| definition.path());
                let remedy = suggest(name, known, "write `function` or `Type::method`");
                let id = self.builder.exercise;
                let message = format!("the reference of {id} has no function `{name}`");
                let key = format!("functions.{index}");
                problems.push(self.setting(lint).problem(&key, &message, &remedy));
            }
        }
        problems
    }

    /// Returns a problem for each Rust path that the lints forbid, but whose uses clippy would miss.
    fn validate_paths(&self) -> Result<Vec<Diagnostic>, BuildError> {
        let unusable = self.find_unusable(self.forbidden_paths(self.lints), None)?;

        let mut problems = Vec::new();
        for lint in self.lints {
            for (index, path) in lint.forbid.iter().enumerate() {
                let absolute = lint_tools::absolute_path(path, &self.builder.suite.crate_name);
                if let Some(reason) = unusable.get(&absolute) {
                    let (message, remedy) = reason.describe(path, self.builder.exercise.as_str());
                    let key = format!("forbid.{index}");
                    problems.push(self.setting(lint).problem(&key, &message, &remedy));
                }
            }
        }
        Ok(problems)
    }

    /// Returns the problems of the lists in `clippy.toml` that `lint` enforces. It enforces a list
    /// by naming a lint such as `disallowed_methods`, or a group such as `all`.
    fn validate_disallowed(
        &self,
        lint: &Lint,
        names: &Names,
    ) -> Result<Vec<Diagnostic>, BuildError> {
        let selected = names.selected_by(lint);
        let settings = self.settings(Tool::Clippy);

        let mut problems = Vec::new();
        for name in DISALLOWING_LINTS {
            if !selected.contains(name) {
                continue;
            }

            let mut listed = lint_tools::listed_paths(&settings, name);
            let is_named = lint
                .clippy
                .iter()
                .any(|it| lint_tools::clippy_name(it) == name);
            if is_named && listed.is_empty() {
                let message = format!("`{name}` can find nothing without a list in clippy.toml");
                let remedy = "list the items in the key `forbid` of a lint";
                problems.push(self.setting(lint).problem("clippy", &message, remedy));
            }

            listed.retain(|entry| !entry.may_be_invalid);
            let paths = Vec::from_iter(listed.into_iter().map(|entry| entry.path));
            for (path, reason) in self.find_unusable(paths, Some(name))? {
                problems.push(self.describe_listed(&path, reason));
            }
        }
        Ok(problems)
    }

    /// Returns the problem that a `path` in `clippy.toml` cannot be forbidden for this `reason`.
    fn describe_listed(&self, path: &str, reason: BanProblem) -> Diagnostic {
        let id = self.builder.exercise;
        let (message, mut remedy) = reason.describe(path, id.as_str());
        if reason == BanProblem::Unknown {
            remedy += "; if only other exercises have the item, set `allow-invalid = true` for it";
        }

        let start = self.settings(Tool::Clippy).find(path);
        let bytes = start.map(|start| start..start + path.len());
        let course = &self.context.env.course;
        let mut problem = lint_tools::problem_in_settings(course, id, Tool::Clippy, bytes, message);
        problem.remedy = remedy;
        problem
    }

    /// Returns the absolute `paths` that cannot be forbidden, each with the reason. `list` is the
    /// lint in whose list `clippy.toml` has the paths, or `None` for the paths of `forbid`.
    fn find_unusable(
        &self,
        paths: Vec<String>,
        list: Option<&str>,
    ) -> Result<BTreeMap<String, BanProblem>, BuildError> {
        // Clippy needs a separate run for each first segment of the paths, such as `std`.
        let mut paths_by_root: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for path in BTreeSet::from_iter(paths) {
            let root = path.split("::").next().unwrap_or_default().to_owned();
            paths_by_root.entry(root).or_default().push(path);
        }

        let mut unusable = BTreeMap::new();
        for (root, paths) in paths_by_root {
            unusable.extend(self.find_unusable_below(&root, paths, list)?);
        }
        Ok(unusable)
    }

    /// Does the work of [`Self::find_unusable`] for `paths` that start with the segment `root`.
    ///
    /// Clippy has a list of disallowed items for functions, types and macros, and warns about an
    /// entry that is not of that kind. Every path is put into all lists, so an unknown path gets
    /// three warnings.
    fn find_unusable_below(
        &self,
        root: &str,
        mut paths: Vec<String>,
        list: Option<&str>,
    ) -> Result<Vec<(String, BanProblem)>, BuildError> {
        // Add a path that is known not to exist, to see whether clippy reports unknown paths at
        // all.
        let absent = format!("{root}::{ABSENT_ITEM}");
        paths.push(absent.clone());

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

        // A warning about a path points to the path's line in `clippy.toml`.
        let mut warning_by_line = BTreeMap::new();
        for message in self.run_clippy_on_paths(root, settings)? {
            if let Some(span) = message.spans.first()
                && span.file.ends_with(Tool::Clippy.settings_file())
            {
                warning_by_line.insert(span.line as usize, message.text.clone());
            }
        }
        let classify = |path: &String| {
            let mut warnings = warning_by_line.clone();
            warnings.retain(|line, _| path_by_line.get(*line) == Some(&Some(path)));
            BanProblem::from_warnings(path, list, &Vec::from_iter(warnings.into_values()))
        };

        // If clippy misses even the absent item, it has resolved nothing below `root`, so all paths
        // count as unknown.
        let has_resolved_root = classify(&absent).is_some();
        let mut unusable = Vec::new();
        for path in paths.iter().filter(|path| **path != absent) {
            if !has_resolved_root {
                unusable.push((path.clone(), BanProblem::Unknown));
            } else if let Some(reason) = classify(path) {
                unusable.push((path.clone(), reason));
            }
        }
        Ok(unusable)
    }

    /// Runs clippy, and returns its messages, which show whether the forbidden paths exist.
    /// `settings` is the text of a clippy.toml that disallows these paths. `root` is their first
    /// segment, such as `std`.
    fn run_clippy_on_paths(
        &self,
        root: &str,
        settings: String,
    ) -> Result<Vec<Message>, BuildError> {
        let flags = DISALLOWING_LINTS.map(|name| format!("--warn=clippy::{name}"));
        let options = ClippyOptions {
            settings,
            flags: flags.to_vec(),
            ..ClippyOptions::default()
        };

        // A path into the exercise's own crate is resolved in the reference.
        if root == self.builder.suite.crate_name {
            self.write_copy(Attributes::All)?;
            return Ok(self.builder.check_crates(self.admitted, &options)?.messages);
        }
        // Clippy says nothing of a path unless a loaded crate has the name of its first segment.
        // Giving that name to the checked crate makes it report `slice::sorte` too.
        self.builder.check_empty_crate(root, &options)
    }
}

/// Returns a problem for each name in the lint's settings `clippy` and `except` that cannot be
/// used. `names` has the lints and groups of the installed clippy, and `setting` locates the lint.
fn find_wrong_names(lint: &Lint, names: &Names, setting: &Setting) -> Vec<Diagnostic> {
    let mut problems = Vec::new();
    for (key, listed) in [("clippy", &lint.clippy), ("except", &lint.except)] {
        for (index, name) in listed.iter().enumerate() {
            if names.expand(name).is_empty() {
                let message = format!("clippy has no lint or group `{name}`");
                let remedy = suggest(name, names.all(), "`clippy-driver -Whelp` lists them");
                problems.push(setting.problem(&format!("{key}.{index}"), &message, &remedy));
            }
        }
    }

    let selected = names.selected_by(lint);
    let cargo_lints = names.expand("cargo");
    if let Some(name) = cargo_lints.iter().find(|name| selected.contains(*name)) {
        let message = format!("`{name}` needs cargo, which does not run on submissions");
        let remedy = "remove the lints of the group `cargo`";
        problems.push(setting.problem("clippy", &message, remedy));
    }
    if selected.is_empty() && !lint.clippy.is_empty() && problems.is_empty() {
        problems.push(setting.problem("except", "`except` leaves no lint", "shorten it"));
    }
    problems
}
