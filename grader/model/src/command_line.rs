//! The commands that messages advise, in a form that can be pasted into a shell.
//!
//! A message never spells out a command. It calls [`advise!`](crate::advise), which quotes the
//! values and repeats those options of the current run that the command needs.
//! `tests/e2e/variations/advice.rs` finds commands that are written in another way, and parses
//! every template.

use std::cell::Cell;
use std::fmt::{self, Display};
use std::path::{self, PathBuf};
use std::sync::{LazyLock, PoisonError, RwLock};

use serde::{Deserialize, Serialize};

/// The commands that work on a class. A class stores its course and its rubrics, so these commands
/// may not need `--course` and `--rubrics`.
const ON_A_CLASS: [&str; 6] = ["mark", "cohort", "sync", "rescore", "history", "similarity"];
/// The commands that read no course, or take the course as a positional argument.
const WITHOUT_COURSE: [&str; 5] = ["explain", "report", "doctor", "kit clean", "new course"];
/// The commands that take `--rubrics`.
const WITH_RUBRICS: [&str; 9] = [
    "grade",
    "init",
    "handout",
    "watch",
    "cohort",
    "rescore",
    "list",
    "show",
    "rubric show",
];
/// The commands that would select other exercises without `--assignment`.
const WITH_ASSIGNMENT: [&str; 2] = ["grade", "watch"];
/// The commands that take `--sandbox`.
const WITH_SANDBOX: [&str; 4] = ["grade", "watch", "cohort", "replay"];

static CONTEXT: LazyLock<RwLock<Context>> = LazyLock::new(RwLock::default);

thread_local! {
    static IS_FOR_OTHER_MACHINE: Cell<bool> = const { Cell::new(false) };
}

/// Builds a [`CommandLine`] from a template without the program's name, such as `advise!("rescore
/// {} --apply", dir.display())`. Each `{}` becomes one shell word, even if its value has spaces.
#[macro_export]
macro_rules! advise {
    ($template:literal $(, $value:expr)* $(,)?) => {
        $crate::command_line::CommandLine::new($template, &[$(&$value),*])
    };
}

/// The arguments of the current run that an advised command may need again.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Context {
    /// The value of `--course`.
    pub course: Option<PathBuf>,
    /// The value of `--rubrics`.
    pub rubrics: Option<PathBuf>,
    /// The value of `--assignment`.
    pub assignment: Option<String>,
    /// The value of `--cache-dir`, unless it comes from the environment.
    pub cache_dir: Option<PathBuf>,
    /// The value of `--sandbox`, if it is given.
    pub sandbox: Option<String>,
    /// Whether `--allow-host-loopback` is given.
    pub allow_host_loopback: bool,
    /// The submission that is being graded.
    pub submission: Option<PathBuf>,
    /// Whether the current run works on a class that has stored the paths `course` and `rubrics`,
    /// so that later commands on the class do not need these options.
    pub is_stored_in_class: bool,
}

/// A command line of this program that a message advises. It displays as a line for a POSIX shell,
/// completed with the options of the current run from the [`context`].
#[derive(Debug, Clone)]
pub struct CommandLine {
    words: Vec<String>,
}

impl CommandLine {
    /// Builds a command line from `template`, in which each word `{}` is replaced by the next of
    /// `values`. This implements [`advise!`](crate::advise).
    pub fn new(template: &str, values: &[&dyn Display]) -> Self {
        debug_assert_eq!(template.matches("{}").count(), values.len(), "{template}");
        let mut values = values.iter();

        let mut line = Self { words: Vec::new() };
        for word in template.split(' ') {
            if word != "{}" {
                line.words.push(word.to_owned());
            } else if let Some(value) = values.next() {
                line = line.value(value);
            }
        }
        line
    }

    /// Appends a positional argument.
    #[must_use]
    pub fn value(mut self, value: impl Display) -> Self {
        let text = value.to_string();

        // Only a path can start with a dash, and it must not look like an option.
        let prefix = if text.starts_with('-') { "./" } else { "" };
        self.words.push(format!("{prefix}{text}"));
        self
    }

    /// Appends an option and its value.
    #[must_use]
    pub fn option(mut self, name: &str, value: impl Display) -> Self {
        self.words.push(name.to_owned());
        self.value(value)
    }

    /// Returns the arguments of this command, which a message advises the user to run, without
    /// shell quotes. The options of the current run in `context` are appended if the command needs
    /// them and does not have them yet.
    pub fn arguments(&self, context: &Context) -> Vec<String> {
        // Each constant lists names of commands. A class directory can store the paths of its
        // course and rubrics, so a command that works on such a class needs neither option.
        let is_stored = context.is_stored_in_class && self.is_one_of(&ON_A_CLASS);
        let needs_course = !is_stored && !self.is_one_of(&WITHOUT_COURSE);
        let needs_rubrics = !is_stored && self.is_one_of(&WITH_RUBRICS);
        let runs_submissions = self.is_one_of(&WITH_SANDBOX);

        // A class keeps the commands of its remarks in its files, which are read from any folder.
        let mut cache_dir = context.cache_dir.clone();
        if self.is_one_of(&ON_A_CLASS) {
            cache_dir = cache_dir.map(|dir| path::absolute(&dir).unwrap_or(dir));
        }

        // Each entry has an option, its value in the current run, and whether this command needs it.
        let text = |path: &Option<PathBuf>| path.as_ref().map(|path| path.display().to_string());
        let options = [
            (
                "--assignment",
                context.assignment.clone(),
                self.is_one_of(&WITH_ASSIGNMENT),
            ),
            ("--course", text(&context.course), needs_course),
            ("--rubrics", text(&context.rubrics), needs_rubrics),
            ("--sandbox", context.sandbox.clone(), runs_submissions),
            ("--cache-dir", text(&cache_dir), true),
        ];

        let mut line = self.clone();
        for (name, value, is_needed) in options {
            let is_given = self.words.iter().any(|word| word == name);
            if is_needed
                && !is_given
                && let Some(value) = value
            {
                line = line.option(name, value);
            }
        }
        if context.allow_host_loopback && runs_submissions {
            line.words.push("--allow-host-loopback".to_owned());
        }
        line.words
    }

    fn is_one_of(&self, commands: &[&str]) -> bool {
        commands.iter().any(|command| {
            let length = command.split(' ').count();
            self.words.iter().take(length).eq(command.split(' '))
        })
    }
}

impl Display for CommandLine {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("moulinette")?;
        for word in self.arguments(&context()) {
            write!(out, " {}", quote(&word))?;
        }
        Ok(())
    }
}

/// Returns `text` as one word of a POSIX shell, in quotes only if it needs them.
pub fn quote(text: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "-_./:,+@".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text.to_owned();
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Returns the options of the current run that advised commands repeat. There are none within
/// [`for_other_machine`].
pub fn context() -> Context {
    if IS_FOR_OTHER_MACHINE.get() {
        return Context::default();
    }
    CONTEXT
        .read()
        .unwrap_or_else(PoisonError::into_inner)
        .clone()
}

/// Changes the options that advised commands repeat, for the whole process.
pub fn update_context(change: impl FnOnce(&mut Context)) {
    change(&mut CONTEXT.write().unwrap_or_else(PoisonError::into_inner));
}

/// Calls `render`, and leaves the paths of the current run out of the commands that its messages
/// advise. Use this for text that is read on another machine, such as a student's report.
pub fn for_other_machine<T>(render: impl FnOnce() -> T) -> T {
    let outer = IS_FOR_OTHER_MACHINE.replace(true);
    let result = render();
    IS_FOR_OTHER_MACHINE.set(outer);
    result
}

/// Returns the command that grades the current submission. If no submission is being graded, the
/// command grades the current directory.
pub fn grade_again() -> CommandLine {
    let submission = context().submission.unwrap_or_else(|| ".".into());
    advise!("grade {}", submission.display())
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn shell_reads_a_quoted_value_as_it_was() {
        for value in [
            "a/b.c", "week 9", "Ada's", "$HOME", "a*", "~", "a;b", "#1", "`a`", "é", "",
        ] {
            let script = format!("printf '[%s]' {}", quote(value));
            let output = Command::new("sh").args(["-c", &script]).output().unwrap();
            assert_eq!(
                String::from_utf8(output.stdout).unwrap(),
                format!("[{value}]")
            );
        }
    }

    #[test]
    fn command_on_a_class_names_the_cache_for_any_folder() {
        let context = Context {
            cache_dir: Some("cache".into()),
            ..Context::default()
        };
        let cache_dir = std::env::current_dir().unwrap().join("cache");

        let arguments = advise!("mark {}", "/class").arguments(&context);

        let expected = ["mark", "/class", "--cache-dir", cache_dir.to_str().unwrap()];
        assert_eq!(arguments, expected);
    }

    #[test]
    fn command_gets_only_the_options_that_it_needs() {
        let context = Context {
            course: Some("c".into()),
            sandbox: Some("strict".to_owned()),
            is_stored_in_class: true,
            ..Context::default()
        };
        for (line, expected) in [
            (advise!("verify {}", "a"), "verify a --course c"),
            (advise!("verify --course {}", "d"), "verify --course d"),
            (advise!("rescore {} --apply", "-a"), "rescore ./-a --apply"),
            (
                advise!("cohort --output {}", "a"),
                "cohort --output a --sandbox strict",
            ),
            (advise!("kit clean"), "kit clean"),
        ] {
            assert_eq!(line.arguments(&context).join(" "), expected);
        }
    }
}
