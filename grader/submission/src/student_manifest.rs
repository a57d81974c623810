//! Reads the submission's Cargo.toml and derives the compiler settings that cargo would use.
//!
//! A missing or invalid manifest is not fatal: the crate is then built with the course's defaults.

use std::collections::HashSet;
use std::io;
use std::ops::Range;
use std::path::Path;

use cargo_toml::{AbstractFilesystem, Edition, Profile};
use toml::de::{DeTable, DeValue};

use super::sources::{Sources, normalize, note};
use moulinette_model::locale::msg;
use moulinette_model::text::plain;
use moulinette_model::verdict::Finding;

mod environment;
mod features;
mod workspace;

pub use features::ActiveDependency;
pub(super) use workspace::{inherits, is_workspace, sets_profile_of};

/// File name of a manifest.
pub const FILE: &str = "Cargo.toml";

const DEFAULT_ENTRY: &str = "src/lib.rs";

/// Maximum length in bytes of a name or value passed to the compiler.
const MAX_NAME: usize = 100;

/// Maximum length of the parser's message in a finding, in characters.
const MAX_REASON: usize = 200;

/// A submission's manifest, with workspace inheritance applied.
#[derive(Debug, Clone)]
pub struct Manifest {
    text: String,
    parsed: Option<Box<cargo_toml::Manifest>>,
    /// Why the manifest was ignored, if it is invalid.
    pub error: Option<Finding>,
}

/// Keeps `cargo_toml` from reading the disk.
struct NoFiles;

impl AbstractFilesystem for NoFiles {
    fn file_names_in(&self, _: &str) -> io::Result<HashSet<Box<str>>> {
        Ok(HashSet::new())
    }
}

impl Manifest {
    /// Parses the manifest of `sources`.
    pub fn read(sources: &Sources) -> Self {
        let text = sources.manifest.clone().unwrap_or_default();
        match toml::from_str::<cargo_toml::Manifest>(&text) {
            Ok(mut parsed) => {
                apply_workspace(&mut parsed, sources.workspace.as_deref());
                Self {
                    text,
                    parsed: Some(Box::new(parsed)),
                    error: None,
                }
            }
            Err(error) => {
                let finding = report_invalid(&text, &error);
                Self {
                    text,
                    parsed: None,
                    error: Some(finding),
                }
            }
        }
    }

    fn package(&self) -> Option<&cargo_toml::Package> {
        self.parsed.as_ref()?.package.as_ref()
    }

    /// Returns whether there is a valid manifest.
    pub fn has_package(&self) -> bool {
        self.package().is_some()
    }

    fn library(&self) -> Option<&cargo_toml::Product> {
        self.parsed.as_ref()?.lib.as_ref()
    }

    /// Returns the `path` of `[lib]`, if it is inside the crate and safe to pass to the compiler.
    fn library_path(&self) -> Option<String> {
        let path = normalize(self.library()?.path.as_ref()?)?;
        let is_usable = path.len() <= MAX_NAME && !path.contains(char::is_control);
        is_usable.then_some(path)
    }

    /// Returns the possible crate roots in order of preference. `expected` is the exercise's entry
    /// file.
    pub(super) fn entry_candidates(&self, expected: &str) -> Vec<String> {
        // Uploads of loose files have no `src` folder.
        let loose = expected.trim_start_matches("src/");
        let mut candidates = [expected, DEFAULT_ENTRY, loose, "lib.rs"]
            .map(str::to_owned)
            .to_vec();

        if let Some(declared) = self.library_path() {
            candidates.insert(0, declared);
        }
        candidates
    }

    /// Returns the crate root, if `sources` has one. `expected` is the exercise's entry file.
    pub fn entry(&self, sources: &Sources, expected: &str) -> Option<String> {
        // A `src/lib.rs` that re-exports the expected file is the root, as it is for cargo.
        let import = format!("{}::", Path::new(expected).file_stem()?.display());
        let is_reexported = sources
            .files
            .get(DEFAULT_ENTRY)
            .is_some_and(|text| text.contains(&import));
        if is_reexported && self.library_path().is_none() {
            return Some(DEFAULT_ENTRY.to_owned());
        }

        self.entry_candidates(expected)
            .into_iter()
            .find(|path| sources.files.contains_key(path))
    }

    /// Returns the edition: 2015 if `[package]` names none, as in cargo, and 2024 if it is unknown.
    pub fn edition(&self) -> Edition {
        if let Some(library) = self.library()
            && let Some(edition) = library.edition
        {
            return edition;
        }
        if let Some(package) = self.package()
            && let Ok(edition) = package.edition.get()
        {
            return *edition;
        }
        Edition::E2024
    }

    /// Returns whether the edition is inherited from a workspace that was not found.
    pub fn lacks_workspace(&self) -> bool {
        self.package()
            .is_some_and(|package| package.edition.get().is_err())
    }

    /// Returns whether the library is a procedural macro.
    pub fn is_proc_macro(&self) -> bool {
        self.library().is_some_and(|library| library.proc_macro)
    }

    /// Returns whether `[package]` names a build script.
    pub fn has_build_script(&self) -> bool {
        self.package()
            .and_then(|package| package.build.as_ref())
            .is_some_and(|build| build.is_some())
    }

    /// Returns a setting of the profile that `cargo test` uses, if the manifest changes it.
    pub fn test_setting(&self, get: impl Fn(&Profile) -> Option<bool>) -> Option<bool> {
        let all = &self.parsed.as_ref()?.profile;
        // `test` inherits from `dev`.
        let profiles: Vec<&Profile> = all.test.iter().chain(&all.dev).collect();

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

    /// Returns the 1-based line of a nested key, or 0 if the manifest does not have it.
    pub fn line(&self, keys: &[&str]) -> u32 {
        line_of(&self.text, find_span(&self.text, keys))
    }
}

/// Fills in the values that `manifest` inherits, and takes the profiles of the `workspace`.
fn apply_workspace(manifest: &mut cargo_toml::Manifest, workspace: Option<&str>) {
    let root = workspace.and_then(|text| cargo_toml::Manifest::from_str(text).ok());

    // An exercise may be uploaded without its workspace. Inherited values then get defaults.
    let root_and_path = root.as_ref().map(|root| (root, Path::new("..")));
    let _ = manifest.complete_from_abstract_filesystem(NoFiles, root_and_path);

    if let Some(root) = root {
        manifest.profile = root.profile;
    }
}

/// Returns the finding for a manifest that cannot be parsed.
fn report_invalid(text: &str, error: &toml::de::Error) -> Finding {
    let reason = plain(error.message(), MAX_REASON);
    let message = msg!("files-invalid-manifest", reason = reason);
    Finding {
        line: line_of(text, error.span()),
        ..note("manifest-invalid", FILE, message)
    }
}

/// Returns the bytes of the value that `keys` lead to in a TOML document.
fn find_span(text: &str, keys: &[&str]) -> Option<Range<usize>> {
    let root = DeValue::Table(DeTable::parse(text).ok()?.into_inner());

    let mut value = &root;
    let mut span = 0..0;
    for key in keys {
        let child = value.get(*key)?;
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
