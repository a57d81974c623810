//! Reads the submission's Cargo.toml and derives the compiler settings that cargo would use.
//!
//! A manifest with a syntax error or an invalid value fails the build, as it does under cargo. If
//! the manifest is missing, the build uses the course's settings.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use toml::de::{DeTable, DeValue};

use super::sources::{Sources, normalize};
use moulinette_course::manifest::types::{Edition, LintLevel, Package, Product, Profile};
use moulinette_course::manifest::{CargoManifest, MAX_NAME_BYTES};
use moulinette_model::exercise::Program;
use moulinette_model::run_results::CompileError;
use moulinette_model::text::plain;

mod environment;
mod features;
mod resolution;
mod workspace;

pub use features::ActiveDependency;
pub(super) use features::is_crate_name;
pub use moulinette_course::manifest::FILE;
pub(super) use resolution::read_locked;
pub(super) use workspace::{configures_members, has_member, inherits, is_workspace};

/// Maximum number of `[[bin]]` tables that are read.
const MAX_PROGRAMS: usize = 100;

/// Maximum length of the parser's message in an error, in characters.
const MAX_REASON: usize = 200;

/// A submission's manifest, with workspace inheritance applied.
#[derive(Debug, Clone)]
pub struct StudentManifest {
    text: String,
    parsed: Option<CargoManifest>,
    /// The library names of the student's path crates, by the name of the Cargo package.
    library_names: BTreeMap<String, String>,
    /// The default features of a path crate, until a user of the crate asks for them.
    disabled_defaults: Vec<String>,
    /// The error that fails the build, if the manifest is invalid.
    pub error: Option<CompileError>,
}

impl StudentManifest {
    /// Parses the manifest of `sources`, and fills in the values that it inherits from their
    /// workspace.
    pub fn read(sources: &Sources) -> Self {
        Self::read_in_workspace(sources, Path::new(".."))
    }

    /// Like [`Self::read`], for a workspace in `folder`. Inherited paths start with `folder`.
    pub(crate) fn read_in_workspace(sources: &Sources, folder: &Path) -> Self {
        let text = sources.manifest.clone().unwrap_or_default();

        let mut parsed = match CargoManifest::parse(&text) {
            Ok(parsed) => parsed,
            Err(error) => {
                return Self {
                    error: Some(report_invalid(&text, &error)),
                    parsed: None,
                    library_names: BTreeMap::new(),
                    disabled_defaults: Vec::new(),
                    text,
                };
            }
        };

        let workspace_text = sources.workspace.as_deref();
        let workspace = workspace_text.and_then(|text| CargoManifest::parse(text).ok());
        parsed.inherit_from(workspace.as_ref(), folder);

        let (root, root_folder) = match workspace {
            Some(root) => (root, folder),
            None => (parsed.clone(), Path::new("")),
        };
        resolution::apply_patches(&mut parsed, &root, root_folder);
        resolution::apply_lock(&mut parsed, &sources.locked);

        Self {
            text,
            parsed: Some(parsed),
            library_names: BTreeMap::new(),
            disabled_defaults: Vec::new(),
            error: None,
        }
    }

    fn package(&self) -> Option<&Package> {
        self.parsed.as_ref()?.package.as_ref()
    }

    /// Returns the name of each lint or group in `[lints.clippy]`, with whether its level is
    /// `allow`. The list is sorted by priority, so a later entry overrides an earlier entry.
    pub fn clippy_lints(&self) -> Vec<(&str, bool)> {
        let Some(parsed) = &self.parsed else {
            return Vec::new();
        };
        // The lints may be inherited from a workspace that was not uploaded.
        let Ok(lints_by_tool) = parsed.lints.get() else {
            return Vec::new();
        };

        let mut lints = Vec::from_iter(lints_by_tool.get("clippy").into_iter().flatten());
        lints.sort_by_key(|(_, lint)| lint.priority);

        let mut entries = Vec::new();
        for (name, lint) in lints {
            entries.push((name.as_str(), lint.level == LintLevel::Allow));
        }
        entries
    }

    /// Returns whether the manifest is valid and has a `[package]`.
    pub fn has_package(&self) -> bool {
        self.package().is_some()
    }

    /// Returns the name of the Cargo package.
    pub fn package_name(&self) -> Option<&String> {
        Some(&self.package()?.name)
    }

    fn library(&self) -> Option<&Product> {
        self.parsed.as_ref()?.lib.as_ref()
    }

    /// Returns the name by which the package's programs import its library.
    pub fn library_name(&self) -> Option<String> {
        let declared = self.library().and_then(|library| library.name.as_ref());
        let name = declared.or(self.package_name())?;
        is_crate_name(name).then(|| name.replace('-', "_"))
    }

    /// Returns the `path` in `[lib]`, if it is inside the package and safe to pass to the compiler.
    pub(crate) fn library_path(&self) -> Option<String> {
        root_file(self.library()?)
    }

    /// Returns whether cargo would take `src/lib.rs` for the library.
    pub(crate) fn discovers_library(&self) -> bool {
        self.library().is_some() || self.package().is_none_or(|package| package.autolib)
    }

    /// Returns whether cargo would look for programs that the manifest does not declare.
    pub(crate) fn discovers_programs(&self) -> bool {
        self.package().is_none_or(|package| package.autobins)
    }

    fn program_tables(&self) -> impl Iterator<Item = &Product> {
        let tables = self.parsed.iter().flat_map(|parsed| &parsed.bin);
        tables.take(MAX_PROGRAMS)
    }

    /// Returns the `[[bin]]` tables that have a name and a path.
    pub(crate) fn programs(&self) -> Vec<Program> {
        let mut programs = Vec::new();
        for table in self.program_tables() {
            if let (Some(name), Some(path)) = (table.name.clone(), root_file(table)) {
                programs.push(Program { name, path });
            }
        }
        programs
    }

    /// Returns the edition of the library, or 2024 if it is unknown.
    pub fn edition(&self) -> Edition {
        let own = self.library().and_then(|library| library.edition);
        own.or(self.package_edition()).unwrap_or(Edition::E2024)
    }

    /// Returns the edition of the program whose root file is `program`, or of the library if
    /// `program` is `None`.
    ///
    /// As in cargo, a target without an edition has the package's, and a package without one has
    /// 2015. Returns `None` if there is no valid manifest, or if the edition is inherited from a
    /// missing workspace.
    pub fn edition_of(&self, program: Option<&str>) -> Option<Edition> {
        let table = match program {
            None => self.library(),
            Some(_) => self
                .program_tables()
                .find(|table| root_file(table).as_deref() == program),
        };
        let own = table.and_then(|table| table.edition);
        own.or(self.package_edition())
    }

    fn package_edition(&self) -> Option<Edition> {
        self.package()?.edition.get().ok().copied()
    }

    /// Returns whether the edition is inherited from a workspace that was not found.
    pub fn lacks_workspace(&self) -> bool {
        self.package()
            .is_some_and(|package| package.edition.get().is_err())
    }

    /// Returns the least version of Rust that the package asks for.
    pub fn rust_version(&self) -> Option<semver::Version> {
        let text = self.package()?.rust_version.as_ref()?.get().ok()?;
        moulinette_model::crates::lower_bound(&text.parse().ok()?)
    }

    /// Returns whether the library is a procedural macro.
    pub(crate) fn is_proc_macro(&self) -> bool {
        self.library().is_some_and(|library| library.proc_macro)
    }

    /// Returns whether `[package]` names a build script.
    pub fn has_build_script(&self) -> bool {
        self.package()
            .and_then(|package| package.build.as_ref())
            .is_some_and(|build| build.is_some())
    }

    /// Returns one setting of the profile with which `cargo test` builds this Cargo package, or
    /// `None` if the manifest leaves the setting at its default. `get` selects the setting from a
    /// profile.
    pub fn test_setting(&self, get: impl Fn(&Profile) -> Option<bool>) -> Option<bool> {
        let all = &self.parsed.as_ref()?.profile;
        // `test` inherits from `dev`.
        let profiles: Vec<&Profile> = all.test.iter().chain(&all.dev).collect();

        // An override for this package wins over the general settings of both profiles.
        for profile in &profiles {
            if let Some(overrides) = self.package_overrides(profile)
                && let Some(value) = get(&overrides)
            {
                return Some(value);
            }
        }
        profiles.into_iter().find_map(get)
    }

    /// Returns the table `[profile.NAME.package.PACKAGE]` of `profile` for this package.
    fn package_overrides(&self, profile: &Profile) -> Option<Profile> {
        let table = profile.package.get(&self.package()?.name)?;
        table.clone().try_into().ok()
    }

    /// Returns the 1-based line of the value that `keys` lead to, such as `["package", "edition"]`.
    /// Returns 0 if the manifest has no such value.
    pub fn line(&self, keys: &[&str]) -> u32 {
        line_of(&self.text, find_span(&self.text, keys))
    }
}

/// Returns the `path` of a target, if it is inside the crate and safe to pass to the compiler.
fn root_file(target: &Product) -> Option<String> {
    let path = normalize(target.path.as_ref()?)?;
    let is_usable = path.len() <= MAX_NAME_BYTES && !path.contains(char::is_control);
    is_usable.then_some(path)
}

/// Returns the error for a manifest that cannot be parsed.
fn report_invalid(text: &str, error: &toml::de::Error) -> CompileError {
    let reason = plain(error.message(), MAX_REASON);
    CompileError {
        file: FILE.to_owned(),
        line: line_of(text, error.span()),
        code: String::new(),
        message: format!("Cargo.toml is invalid: {reason}"),
        rendered: String::new(),
        ..CompileError::default()
    }
}

/// Returns the byte range of the value that `keys` lead to in the TOML document `text`.
fn find_span(text: &str, keys: &[&str]) -> Option<Range<usize>> {
    let root = DeValue::Table(DeTable::parse(text).ok()?.into_inner());

    let mut value = &root;
    let mut span = 0..0;
    for key in keys {
        // Cargo also accepts `dev_dependencies`.
        let old_spelling = || value.get(key.replace('-', "_").as_str());
        let child = value.get(*key).or_else(old_spelling)?;
        value = child.get_ref();
        span = child.span();
    }
    Some(span)
}

/// Returns the 1-based line on which `span` starts, or 0 without a span.
fn line_of(text: &str, span: Option<Range<usize>>) -> u32 {
    let Some(span) = span else {
        return 0;
    };

    let before = text.bytes().take(span.start);
    let newlines = before.filter(|byte| *byte == b'\n').count();
    u32::try_from(newlines + 1).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests;
