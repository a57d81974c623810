//! Shows the instructor the files that a run has written, such as reports.
//!
//! A browser sends no token when it follows a link. So each address below [`PREFIX`] gives the same
//! empty page, which asks for its file in a call. The relative links between the files then work.

use std::path::Path;
use std::sync::LazyLock;

use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::classes::key_of;
use crate::marker::{Marker, Role};
use crate::session::CallError;
use moulinette_cohort::class::folder;
use moulinette_cohort::{CohortError, read_output};

/// The start of the address of each file.
const PREFIX: &str = "/files/";

/// The content security policy of a file. Of inline scripts, it allows only those that we write.
pub(crate) static POLICY: LazyLock<String> = LazyLock::new(|| {
    let scripts = moulinette_report::scripts::list_hashes().join(" ");
    format!(
        "default-src 'none'; script-src 'self' {scripts}; style-src 'unsafe-inline'; \
         img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; \
         frame-ancestors 'none'"
    )
});

/// A call that asks for the file at the relative `path`.
#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
pub(crate) enum Call {
    File { path: String },
}

/// Returns the empty page for the URL `path`, if that is the address of a file.
pub(crate) fn find_viewer(path: &str) -> Option<String> {
    let depth = path.strip_prefix(PREFIX)?.split('/').count();
    Some(include_str!("page/file.html").replace("ROOT/", &"../".repeat(depth)))
}

/// Returns the file at `path` in the class or the folder `dir`, and the class that the file is of.
pub(crate) fn read(dir: &Path, path: &str, sender: &Marker) -> Result<Value, CallError> {
    if sender.role != Role::Instructor {
        return Err(CallError::NotInstructor);
    }

    let bytes = read_output(dir, path).map_err(CohortError::Host)?;
    let classes = folder::list_classes(dir).map_err(CohortError::Host)?;
    let name = path.split_once('/').map(|(name, _)| name);
    let class = classes
        .iter()
        .find(|it| Some(folder::name_of(it).as_str()) == name);

    Ok(json!({
        "base64": BASE64_STANDARD.encode(bytes.ok_or(CallError::UnknownFile)?),
        "is_folder": !folder::is_class(dir),
        "has_gradebook": moulinette_cohort::term::is_term(dir),
        "key": class.map(|dir| key_of(dir)),
    }))
}
