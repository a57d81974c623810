//! Shared inputs of unit tests.

use super::sources::Sources;
use moulinette_model::exercise::Exercise;

/// Returns an exercise that allows no restricted module.
pub(crate) fn exercise() -> Exercise {
    let text = "id = 'ex00'\ntitle = 'T'\nsummary = 'S'\nentry = 'src/lib.rs'\nrequirement = []";
    toml::from_str(text).expect("valid exercise")
}

/// Returns a crate with `code` in `src/lib.rs`. `manifest` continues the `[package]` table on line
/// 3.
pub(crate) fn sources(manifest: &str, code: &str) -> Sources {
    Sources {
        files: [("src/lib.rs".to_owned(), code.to_owned())].into(),
        manifest: Some(format!("[package]\nname = 'my-clocks'\n{manifest}")),
        ..Sources::default()
    }
}
