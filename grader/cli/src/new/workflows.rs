//! The files with which GitHub and GitLab verify a new course on every push and pull request.

use std::io::{self, Write};
use std::path::Path;

use fs_err as fs;

use crate::{Common, init, output};
use moulinette_authoring::adopt::Files;

/// The path and the text of each file. `@RUST@` stands for a release of Rust.
const TEMPLATES: [(&str, &str); 5] = [
    (".ci/verify-course", include_str!("verify-course.sh")),
    (".github/workflows/course.yml", include_str!("github.yml")),
    (".gitlab-ci.yml", include_str!("gitlab.yml")),
    (".gitignore", "target/\nscorecard.json\n"),
    (".gitattributes", ATTRIBUTES),
];

const ATTRIBUTES: &str = "\
# Scripts, records and the data of tests need exact bytes, so git must convert no line ends.
* -text
";

/// Returns the files that the folder `root` lacks. Warns if a file's name is taken, or if no
/// service would find the workflows.
pub(super) fn missing_in(root: &Path, common: &Common) -> Files {
    let release = init::rust_release(None);
    init::warn_of_unseen_workflows(root, common);

    let mut files = Files::new();
    for (path, text) in TEMPLATES {
        if root.join(path).symlink_metadata().is_err() {
            files.insert(path.to_owned(), text.replace("@RUST@", &release).into());
        } else if path.ends_with(".yml") {
            let warning = format!("kept `{path}`; add a job that runs `bash .ci/verify-course`");
            output::warn(&warning, common);
        }
    }
    files
}

/// Appends [`ATTRIBUTES`] to the `.gitattributes` in `root`, unless the file ends with their rule.
/// The last rule wins, so git then converts no line ends.
pub(super) fn keep_line_ends(root: &Path) -> io::Result<()> {
    let path = root.join(".gitattributes");
    let bytes = fs::read(&path)?;
    if String::from_utf8_lossy(&bytes).lines().last() == ATTRIBUTES.lines().last() {
        return Ok(());
    }

    let mut file = fs::OpenOptions::new().append(true).open(path)?;
    write!(file, "\n{ATTRIBUTES}")
}
