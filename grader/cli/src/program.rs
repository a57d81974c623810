//! The parts of the program that its build script supplies.

use std::sync::OnceLock;

use moulinette_course::files::embedded::Embedded;
use moulinette_model::language::Text;
use moulinette_model::locale::{self, Language};

/// Everything that the command line needs from outside its own code.
#[derive(Debug)]
pub struct Program {
    /// The files that are built into the executable: the sources of the `judge` and `runner`
    /// crates, and the built-in course.
    pub embedded: Embedded,
    /// A digest of the grader's code that can change a result.
    pub engine_digest: &'static str,
    /// The source policy for students, as a Markdown page.
    pub english_policy: &'static str,
    /// The same page in French.
    pub french_policy: &'static str,
    /// The student guide, as a Markdown page.
    pub english_guide: &'static str,
    /// The same page in French.
    pub french_guide: &'static str,
}

/// The running program. It is a static because clap needs the version and the help before any
/// command runs.
static CURRENT: OnceLock<Program> = OnceLock::new();

impl Program {
    /// Stores this value as the running program, for all commands to read. Only the first call has
    /// an effect.
    pub fn install(self) {
        CURRENT.get_or_init(|| self);
    }

    /// Returns the program that [`crate::main`] was given.
    pub(crate) fn current() -> &'static Self {
        CURRENT.get().expect("`main` installs the program first")
    }

    /// Returns the text of the policy, the rules on what a submission may use, in the current
    /// language.
    pub(crate) fn policy(&self) -> &'static str {
        match locale::current() {
            Language::English => self.english_policy,
            Language::French => self.french_policy,
        }
    }

    /// Returns the student guide in all languages.
    pub(crate) fn guide(&self) -> Text {
        Text::from_fn(|language| match language {
            Language::English => self.english_guide.to_owned(),
            Language::French => self.french_guide.to_owned(),
        })
    }
}
