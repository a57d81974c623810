//! Derives the environment variables that cargo gives to the compiler.

use std::path::Path;

use super::StudentManifest;
use moulinette_course::manifest::types::{Inheritable, Package};
use moulinette_model::text::plain;

/// Maximum length of an environment variable, in characters.
const MAX_VARIABLE: usize = 1000;

impl StudentManifest {
    /// Returns the environment variables that cargo derives from the manifest, as names and values,
    /// so that `env!` works although the grader calls rustc directly. Without a valid manifest, the
    /// Cargo package has the name `default_name`.
    pub fn environment(&self, default_name: &str) -> Vec<(&'static str, String)> {
        let default_version = semver::Version::new(0, 0, 0);
        let default_package = Package::new(default_name, default_version.clone());
        let package = self.package().unwrap_or(&default_package);

        // A value may be inherited from a workspace that was not uploaded.
        let version = package.version.get().unwrap_or(&default_version);
        let authors = package.authors.get().map(|authors| authors.join(":"));
        let readme = package.readme.get().ok().and_then(|file| file.as_path());
        let license_file = package
            .license_file
            .as_ref()
            .and_then(|file| file.get().ok());

        let library_name = self.library().and_then(|library| library.name.as_ref());
        let crate_name = library_name.unwrap_or(&package.name).replace('-', "_");

        let variables = [
            ("CARGO_CRATE_NAME", crate_name),
            ("CARGO_PKG_NAME", package.name.clone()),
            ("CARGO_PKG_VERSION", version.to_string()),
            ("CARGO_PKG_VERSION_MAJOR", version.major.to_string()),
            ("CARGO_PKG_VERSION_MINOR", version.minor.to_string()),
            ("CARGO_PKG_VERSION_PATCH", version.patch.to_string()),
            ("CARGO_PKG_VERSION_PRE", version.pre.to_string()),
            ("CARGO_PKG_AUTHORS", authors.unwrap_or_default()),
            ("CARGO_PKG_DESCRIPTION", text_or_empty(&package.description)),
            ("CARGO_PKG_HOMEPAGE", text_or_empty(&package.homepage)),
            ("CARGO_PKG_REPOSITORY", text_or_empty(&package.repository)),
            ("CARGO_PKG_LICENSE", text_or_empty(&package.license)),
            ("CARGO_PKG_LICENSE_FILE", path_or_empty(license_file)),
            (
                "CARGO_PKG_RUST_VERSION",
                text_or_empty(&package.rust_version),
            ),
            ("CARGO_PKG_README", path_or_empty(readme)),
            ("CARGO_PRIMARY_PACKAGE", "1".to_owned()),
            ("CARGO", "cargo".to_owned()),
        ];

        // The values are untrusted, so they are reduced to plain text of a limited length.
        variables
            .into_iter()
            .map(|(name, value)| (name, plain(&value, MAX_VARIABLE)))
            .collect()
    }
}

fn text_or_empty(field: &Option<Inheritable<String>>) -> String {
    match field {
        Some(Inheritable::Set(text)) => text.clone(),
        _ => String::new(),
    }
}

fn path_or_empty(path: Option<impl AsRef<Path>>) -> String {
    match path {
        Some(path) => path.as_ref().display().to_string(),
        None => String::new(),
    }
}
