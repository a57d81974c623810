//! Creates or extends a student's course repository.
//!
//! ```text
//! Cargo.toml, Cargo.lock     a workspace, locked to the versions that the grader uses
//! rust-toolchain.toml        the grader's compiler
//! exNN/                      starter crate, statement and public tests
//! .devcontainer/             a Linux environment for other systems
//! .moulinette/               settings, scripts that install the handout and grade, and path crates
//! ```
//!
//! Existing files are kept. Only the lockfile and the settings are updated in place.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;

use clap::ValueEnum;
use fs_err as fs;

use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, Language, tr};

pub mod lockfile;
pub mod settings;
pub mod starter;
pub mod workspace;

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
    /// The folder of each workspace, with its exercises. That of the shared one is empty.
    pub workspaces: BTreeMap<String, Vec<ExerciseId>>,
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
    (
        "README.md",
        include_str!("repository/templates/README.md.in"),
        "",
    ),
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
    (
        settings::PATH,
        include_str!("repository/templates/settings.sh"),
        "",
    ),
];

impl Ci {
    fn template(self) -> Template {
        let (path, text) = match self {
            Self::Github => (
                ".github/workflows/moulinette.yml",
                include_str!("repository/templates/github.yml"),
            ),
            Self::Gitlab => (
                ".gitlab-ci.yml",
                include_str!("repository/templates/gitlab.yml"),
            ),
        };
        (path, text, ".moulinette/grade.sh")
    }
}

/// Writes the missing files into `root`, except the lockfile. `rust` is a release such as `1.95.0`.
pub fn write(
    root: &Path,
    course: &Course,
    catalog: &Catalog,
    rust: &str,
    ci: Option<Ci>,
) -> io::Result<Summary> {
    let mut summary = Summary::default();
    let packages = catalog.packages.iter();
    let mut starters =
        BTreeMap::from_iter(packages.map(|(id, package)| (id, starter::manifest(course, package))));
    let mut folders = BTreeMap::new();
    for id in catalog.packages.keys() {
        // The grader would prefer a new `exNN` to the folder with the student's work.
        let renamed = starter::find_renamed(root, catalog, id);
        if let Some(folder) = &renamed {
            let warning = format!("{id} is already in `{folder}`, so no starter was written");
            summary.warnings.push(warning);
            starters.remove(id);
        }
        folders.insert(id, renamed.unwrap_or_else(|| id.to_string()));
    }
    workspace::separate(root, course, &mut starters);
    let mut files = BTreeMap::new();
    for (id, manifest) in starters {
        files.extend(starter::files(course, &catalog.packages[id], manifest)?);
    }
    for (name, bytes) in &files {
        // A crate with both `name.rs` and `name/mod.rs` does not compile.
        let moved = name
            .strip_suffix(".rs")
            .map(|stem| format!("{stem}/mod.rs"));
        if moved.is_none_or(|moved| files.contains_key(&moved) || !root.join(moved).exists()) {
            summary.create(&root.join(name), bytes)?;
        }
    }
    let (members, excluded) = summary.join_workspace(root, folders)?;
    let is_numbered = catalog.packages.keys().all(|id| id.number().is_some());
    let placeholder = if is_numbered { "exNN" } else { "NAME" };
    let fill = |text: &str| {
        text.replace("@RUST@", rust)
            .replace("@LANG@", locale::current().code())
            .replace("@MEMBERS@", &members)
            .replace("@EXCLUDE@", &excluded)
            .replace("exNN", placeholder)
    };
    for (name, text, required) in TEMPLATES.into_iter().chain(ci.map(Ci::template)) {
        // Cargo rejects a workspace without members.
        if name == "Cargo.toml" && !summary.workspaces.contains_key("") {
            continue;
        }
        let (path, required) = (root.join(name), fill(required));
        summary.create(&path, fill(&translate(name, text)).as_bytes())?;
        if !fs::read_to_string(&path)
            .unwrap_or_default()
            .contains(&required)
        {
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
    let pairs = phrases(Language::English)
        .into_iter()
        .zip(phrases(locale::current()));
    pairs.fold(template.to_owned(), |text, (english, translation)| {
        text.replace(&english, &translation)
    })
}

fn phrases(language: Language) -> Vec<String> {
    locale::attributes("template-phrases", language)
}

impl Summary {
    /// Assigns the crates in `folders` to their workspaces, and adds them to an existing manifest in
    /// `root`. Returns the `members` and the `exclude` for a new one.
    fn join_workspace(
        &mut self,
        root: &Path,
        folders: BTreeMap<&ExerciseId, String>,
    ) -> io::Result<(String, String)> {
        const NUMBERED: &str = "ex[0-9][0-9]";
        let separate = workspace::separate_folders(root);
        let mut members = Vec::new();
        for (id, folder) in folders {
            let (is_member, is_matched) = (
                !separate.contains(&folder),
                id.number().is_some() && folder == id.as_str(),
            );
            // The pattern includes every numbered folder, and no other.
            if folder == id.as_str() && is_member != is_matched {
                self.add_entry(root, if is_member { "members" } else { "exclude" }, &folder)?;
            }
            let entry = if is_matched {
                NUMBERED.to_owned()
            } else {
                folder.clone()
            };
            if is_member && !members.contains(&entry) {
                members.push(entry);
            }
            let workspace = if is_member { String::new() } else { folder };
            self.workspaces
                .entry(workspace)
                .or_default()
                .push(id.clone());
        }
        if !separate.is_empty() {
            self.warnings.push(tr!(
                "init-separate",
                count = separate.len(),
                first = separate.first().expect("there is one")
            ));
        }
        let excluded = Vec::from_iter([workspace::SUPPORT.to_owned()].into_iter().chain(separate));
        Ok((
            toml::Value::from(members).to_string(),
            toml::Value::from(excluded).to_string(),
        ))
    }

    /// Adds a folder to the list `key` of the workspace if one exists, as `cargo new` does.
    fn add_entry(&mut self, root: &Path, key: &str, name: &str) -> io::Result<()> {
        let (path, start, quoted) = (
            root.join("Cargo.toml"),
            format!("\n{key} = ["),
            format!("{name:?}"),
        );
        match fs::read_to_string(&path)
            .ok()
            .filter(|text| !text.contains(&quoted))
        {
            Some(text) if text.contains(&start) => fs::write(
                path,
                text.replacen(&start, &format!("{start}{quoted}, "), 1),
            )?,
            Some(_) => self
                .warnings
                .push(format!("add {quoted} to the `{key}` of `Cargo.toml`")),
            None => {}
        }
        Ok(())
    }

    /// Writes a file unless its name is taken, even by a dangling link.
    fn create(&mut self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        match fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .open(path)
        {
            Ok(mut file) => {
                // The next run would keep a truncated file as the student's work.
                file.write_all(bytes)
                    .inspect_err(|_| drop(fs::remove_file(path)))?;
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
        for (name, text, _) in TEMPLATES
            .into_iter()
            .chain([Ci::Github, Ci::Gitlab].map(Ci::template))
        {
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
