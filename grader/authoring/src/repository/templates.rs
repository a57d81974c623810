//! The files of a repository that belong to no exercise.

use super::{Ci, settings};
use moulinette_model::locale::{self, Language};

/// The path of the dev container's Dockerfile.
pub(super) const DOCKERFILE: &str = ".devcontainer/Dockerfile";

/// The option of `FROM` that gives the dev container the architecture of this program, and so of
/// the handout. Docker emulates that architecture on other computers.
pub(super) const PLATFORM_OPTION: &str = if cfg!(target_arch = "aarch64") {
    "--platform=linux/arm64 "
} else {
    "--platform=linux/amd64 "
};

/// The template of a file.
#[derive(Clone, Copy)]
pub(super) struct Template {
    /// The path in the repository.
    pub(super) path: &'static str,
    /// The English text, with placeholders such as `@RUST@`.
    text: &'static str,
    /// A text that an existing file must contain to be accepted in place of this template. The text
    /// is empty if any file will do.
    pub(super) required: &'static str,
}

/// The files that every repository gets.
const COMMON: [Template; 10] = [
    Template::new("Cargo.toml", include_str!("templates/workspace.toml.in"))
        .requiring("[workspace]"),
    Template::new(
        "rust-toolchain.toml",
        include_str!("templates/toolchain.toml.in"),
    )
    .requiring("@RUST@"),
    Template::new("README.md", include_str!("templates/README.md.in")),
    Template::new(
        ".gitignore",
        "target/\nscorecard.json\n/.moulinette/local/\n",
    ),
    // A test's data can lie anywhere and needs its exact bytes, so git must convert no line ends.
    // The scripts must still run in the dev container after an edit on Windows.
    Template::new(".gitattributes", "* -text\n/.moulinette/*.sh text eol=lf\n"),
    // A mount fails if its folder is missing, so `initializeCommand` creates the handout's folder.
    // That command runs on the student's computer, and must suit both `sh` and `cmd.exe`.
    Template::new(
        ".devcontainer/devcontainer.json",
        include_str!("templates/devcontainer.json"),
    ),
    Template::new(DOCKERFILE, include_str!("templates/Dockerfile.in")),
    Template::new(
        ".moulinette/install.sh",
        include_str!("templates/install.sh"),
    ),
    Template::new(".moulinette/grade.sh", include_str!("templates/grade.sh")),
    Template::new(settings::PATH, include_str!("templates/settings.sh")),
];

/// Returns the templates of a repository that is graded by `ci`.
pub(super) fn all(ci: Option<Ci>) -> Vec<Template> {
    let mut templates = COMMON.to_vec();
    if let Some(ci) = ci {
        templates.push(workflow(ci));
    }
    templates
}

fn workflow(ci: Ci) -> Template {
    let template = match ci {
        Ci::Github => Template::new(
            ".github/workflows/moulinette.yml",
            include_str!("templates/github.yml"),
        ),
        Ci::Gitlab => Template::new(".gitlab-ci.yml", include_str!("templates/gitlab.yml")),
    };
    template.requiring(".moulinette/grade.sh")
}

impl Template {
    const fn new(path: &'static str, text: &'static str) -> Self {
        Self {
            path,
            text,
            required: "",
        }
    }

    const fn requiring(self, required: &'static str) -> Self {
        Self { required, ..self }
    }

    /// Returns the text with its prose in the current language.
    pub(crate) fn translate(&self) -> String {
        let language = locale::current();
        if self.path == "README.md" && language == Language::French {
            return include_str!("templates/README.fr.md.in").to_owned();
        }

        let mut text = self.text.to_owned();
        for (english, translation) in phrases(Language::English).iter().zip(phrases(language)) {
            text = text.replace(english, &translation);
        }
        text
    }
}

/// Returns the comments and other prose of the templates in `language`. Each language lists the
/// same phrases in the same order.
fn phrases(language: Language) -> Vec<String> {
    locale::attributes("template-phrases", language)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_comment_of_the_templates_is_translated() {
        let mut templates = all(Some(Ci::Github));
        templates.push(workflow(Ci::Gitlab));
        let mut unused = phrases(Language::English);

        for template in templates {
            unused.retain(|phrase| !template.text.contains(phrase));

            let french = locale::with(Language::French, || template.translate());
            for line in template.text.lines() {
                if line.contains("# ") && !line.contains("shellcheck") {
                    assert!(!french.contains(line), "{}: {line}", template.path);
                }
            }
        }
        assert_eq!(unused, [""; 0]);
    }
}
