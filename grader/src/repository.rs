//! Creates or extends a student's course repository.
//!
//! ```text
//! Cargo.toml, Cargo.lock     a workspace, locked to the versions that the grader uses
//! rust-toolchain.toml        the grader's compiler
//! exNN/                      starter crate, statement and public tests
//! .devcontainer/             a Linux environment for other systems
//! .moulinette/               settings, and scripts that install the handout and grade
//! ```
//!
//! Existing files are kept. Only the lockfile and the settings are updated in place.

use std::io::{self, Write};
use std::path::Path;

use clap::ValueEnum;
use fs_err as fs;

use crate::course::Course;
use crate::course::catalog::Catalog;
use crate::locale::{self, Language};

pub mod lockfile;
pub mod settings;
mod starter;

/// A continuous integration service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Ci {
    /// GitHub Actions.
    Github,
    /// GitLab CI/CD.
    Gitlab,
}

/// The result of [`write()`].
#[derive(Debug, Default)]
pub struct Summary {
    /// The number of new files.
    pub written: usize,
    /// The number of files that already existed.
    pub kept: usize,
    /// Problems with existing files, which the user should resolve.
    pub warnings: Vec<String>,
}

/// Each file's path, its template, and text that an existing file must contain to do the same job.
type Template = (&'static str, &'static str, &'static str);

const TEMPLATES: [Template; 10] = [
    (
        "Cargo.toml",
        include_str!("repository/templates/workspace.toml.in"),
        "[workspace]",
    ),
    (
        "rust-toolchain.toml",
        include_str!("repository/templates/toolchain.toml.in"),
        "@RUST@",
    ),
    ("README.md", include_str!("repository/templates/README.md.in"), ""),
    (
        ".gitignore",
        "target/\n/scorecard*.json\n/.moulinette/local/\n",
        ".moulinette/local",
    ),
    // The scripts must still run in the dev container after a checkout on Windows.
    (".gitattributes", "* text=auto eol=lf\n", ""),
    (
        ".devcontainer/devcontainer.json",
        include_str!("repository/templates/devcontainer.json"),
        "",
    ),
    (
        ".devcontainer/Dockerfile",
        include_str!("repository/templates/Dockerfile.in"),
        "",
    ),
    (
        ".moulinette/install.sh",
        include_str!("repository/templates/install.sh"),
        "",
    ),
    (
        ".moulinette/grade.sh",
        include_str!("repository/templates/grade.sh"),
        "",
    ),
    (settings::PATH, include_str!("repository/templates/settings.sh"), ""),
];

impl Ci {
    fn template(self) -> Template {
        let (path, text) = match self {
            Self::Github => (
                ".github/workflows/moulinette.yml",
                include_str!("repository/templates/github.yml"),
            ),
            Self::Gitlab => (".gitlab-ci.yml", include_str!("repository/templates/gitlab.yml")),
        };
        (path, text, ".moulinette/grade.sh")
    }
}

/// Writes the missing files into `root`, except the lockfile. `rust` is a release such as `1.95.0`.
pub fn write(root: &Path, course: &Course, catalog: &Catalog, rust: &str, ci: Option<Ci>) -> io::Result<Summary> {
    let mut summary = Summary::default();
    let mut members = Vec::new();
    // Cargo rejects a pattern that matches nothing.
    if catalog.packages.keys().any(|id| id.number().is_some()) {
        members.push("ex[0-9][0-9]".to_owned());
    }
    for (id, package) in &catalog.packages {
        // The grader would prefer a new `exNN` to the folder with the student's work.
        if let Some(folder) = starter::find_renamed(root, id) {
            summary
                .warnings
                .push(format!("{id} is already in `{folder}`, so no starter was written"));
            members.push(folder);
            continue;
        }
        if id.number().is_none() {
            members.push(id.to_string());
            summary.add_member(root, id.as_str())?;
        }
        for (path, bytes) in starter::files(course, package) {
            let path = root.join(path);
            // A crate with both `name.rs` and `name/mod.rs` does not compile.
            if !path.with_extension("").join("mod.rs").exists() {
                summary.create(&path, &bytes)?;
            }
        }
    }
    let members = toml::Value::from(members).to_string();
    let architecture = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    };
    let is_numbered = catalog.packages.keys().all(|id| id.number().is_some());
    let placeholder = if is_numbered { "exNN" } else { "NAME" };
    let fill = |text: &str| {
        text.replace("@RUST@", rust)
            .replace("@ARCHITECTURE@", architecture)
            .replace("@LANG@", locale::current().code())
            .replace("@MEMBERS@", &members)
            .replace("exNN", placeholder)
    };
    for (name, text, required) in TEMPLATES.into_iter().chain(ci.map(Ci::template)) {
        let (path, required) = (root.join(name), fill(required));
        summary.create(&path, fill(&translate(name, text)).as_bytes())?;
        if !fs::read_to_string(&path).unwrap_or_default().contains(&required) {
            summary.warnings.push(format!(
                "kept `{name}`, which lacks `{required}`; edit it, or move it away and run `init` again"
            ));
        }
    }
    Ok(summary)
}

/// Returns the template of the file `name` with its prose in the current language.
fn translate(name: &str, template: &str) -> String {
    if name == "README.md" && locale::current() == Language::French {
        return include_str!("repository/templates/README.fr.md.in").to_owned();
    }
    let pairs = phrases(Language::English).into_iter().zip(phrases(locale::current()));
    pairs.fold(template.to_owned(), |text, (english, translation)| {
        text.replace(&english, &translation)
    })
}

fn phrases(language: Language) -> Vec<String> {
    locale::attributes("template-phrases", language)
}

impl Summary {
    /// Adds a crate to the workspace if one exists, as `cargo new` does.
    fn add_member(&mut self, root: &Path, name: &str) -> io::Result<()> {
        const MEMBERS: &str = "\nmembers = [";
        let (path, quoted) = (root.join("Cargo.toml"), format!("{name:?}"));
        match fs::read_to_string(&path).ok().filter(|text| !text.contains(&quoted)) {
            Some(text) if text.contains(MEMBERS) => {
                fs::write(path, text.replacen(MEMBERS, &format!("{MEMBERS}{quoted}, "), 1))?
            }
            Some(_) => self
                .warnings
                .push(format!("add {quoted} to the `members` of `Cargo.toml`")),
            None => {}
        }
        Ok(())
    }

    /// Writes a file unless its name is taken, even by a dangling link.
    fn create(&mut self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        match fs::OpenOptions::new().write(true).create_new(true).open(path) {
            Ok(mut file) => {
                // The next run would keep a truncated file as the student's work.
                file.write_all(bytes).inspect_err(|_| drop(fs::remove_file(path)))?;
                self.written += 1;
            }
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => self.kept += 1,
            Err(error) => return Err(error),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_comment_of_the_templates_is_translated() {
        let mut unused = phrases(Language::English);
        for (name, text, _) in TEMPLATES.into_iter().chain([Ci::Github, Ci::Gitlab].map(Ci::template)) {
            unused.retain(|phrase| !text.contains(phrase));
            let french = locale::with(Language::French, || translate(name, text));
            for comment in text
                .lines()
                .filter(|line| line.contains("# ") && !line.contains("shellcheck"))
            {
                assert!(!french.contains(comment), "{name}: {comment}");
            }
        }
        assert_eq!(unused, [""; 0]);
    }
}
