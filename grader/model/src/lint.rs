//! Lints: checks that read a submission's code instead of running it.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ids::{CheckId, CheckKind, CriterionId};
use super::locale::{msg, translate_stored};
use super::message::Message;
use super::points::Points;

/// The keywords that a lint can forbid.
pub const LOOP_KEYWORDS: [&str; 3] = ["for", "while", "loop"];

/// The `rule` of a finding which only says that the student has no work for the lint to reward.
pub const UNTOUCHED: &str = "untouched";

/// A check of the code's style. It has exactly one of `clippy`, `rustfmt` and `forbid`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Lint {
    /// The lint's name. A lint in exercise.toml replaces the lint of the same name in course.toml.
    pub id: String,
    /// The ID of the requirement that the lint belongs to, if any. Only allowed in exercise.toml.
    #[serde(default)]
    pub requirement: Option<String>,
    /// The lints and groups of clippy that must find nothing, such as `all` or `unwrap_used`.
    #[serde(default)]
    pub clippy: Vec<String>,
    /// The lints and groups that are left out of `clippy`.
    #[serde(default)]
    pub except: Vec<String>,
    /// Whether the code must be formatted as rustfmt does.
    #[serde(default)]
    pub rustfmt: bool,
    /// The items that students must not use: the full paths of functions, methods, types and
    /// macros, or the keywords `for`, `while` and `loop`.
    #[serde(default)]
    pub forbid: Vec<String>,
    /// Limits the lint to these functions and the student's other functions that they call. Each is
    /// written as `function` or `Type::method`.
    #[serde(default)]
    pub functions: Vec<String>,
    /// Whether students may switch the lint off, as with `#[allow]` or `#[rustfmt::skip]`.
    #[serde(default)]
    pub may_suppress: bool,
    /// Whether findings in the starter's code count too, for an exercise that asks to rewrite it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub include_starter: bool,
    /// The points, out of 100, that the lint earns in each exercise whose rubric does not name it.
    /// The other criteria share the rest. Only allowed in course.toml.
    // The lint's results do not depend on its points, so neither may the keys of those results.
    #[serde(default, skip_serializing)]
    pub points: Option<Points>,
}

/// An optional component of the toolchain that lints need.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum Tool {
    /// Clippy, which runs its lints and finds the uses of forbidden paths.
    Clippy,
    /// Rustfmt, which checks the formatting.
    Rustfmt,
}

/// A place where the code breaks the rule of a lint.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct LintFinding {
    /// The file, relative to the exercise's folder.
    pub file: String,
    /// The first line, from 1.
    pub line: u32,
    /// The first column, in characters, from 1.
    pub column: u32,
    /// The last line, from 1.
    pub end_line: u32,
    /// The column after the last character.
    pub end_column: u32,
    /// The name of the broken rule: a lint of clippy such as `clippy::len_zero`, or `rustfmt`,
    /// `forbid` or `untouched`.
    pub rule: String,
    /// The problem.
    pub message: Message,
    /// The tool's advice; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub help: String,
    /// The change that the tool suggests, as lines of a diff that start with `-`, `+` or a space.
    /// May be empty or shortened.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suggestion: Vec<String>,
}

impl Lint {
    /// Returns the ID of the criterion that has the lint's `points`, unless that ID is invalid.
    pub fn criterion_id(&self) -> Option<CriterionId> {
        let name = self.id.to_lowercase().replace('_', "-");
        format!("lint-{name}").parse().ok()
    }

    /// Returns the ID of the lint's check, `lint/NAME`.
    pub fn check_id(&self) -> CheckId {
        CheckId::new(CheckKind::Lint, &self.id)
    }

    /// Returns the items of `forbid` that are paths, such as those of functions, and not keywords.
    pub fn forbidden_paths(&self) -> impl Iterator<Item = &str> {
        let entries = self.forbid.iter().map(String::as_str);
        entries.filter(|entry| !LOOP_KEYWORDS.contains(entry))
    }

    /// Returns the tool that the lint needs. A lint that forbids only keywords needs no tool.
    fn tool(&self) -> Option<Tool> {
        if self.rustfmt {
            return Some(Tool::Rustfmt);
        }

        let needs_clippy = !self.clippy.is_empty() || self.forbidden_paths().next().is_some();
        needs_clippy.then_some(Tool::Clippy)
    }

    /// Describes the lint's rule in the current language, as Markdown.
    pub fn describe(&self) -> String {
        translate_stored(&self.rule())
    }

    /// Returns the message that states the lint's rule, as Markdown.
    pub fn rule(&self) -> Message {
        let mut sentences = Vec::new();
        if self.rustfmt {
            sentences.push(msg!("lint-rule-rustfmt"));
        } else if self.forbid.is_empty() {
            sentences.push(msg!("lint-rule-clippy", names = quote(&self.clippy)));
        } else {
            sentences.push(msg!("lint-rule-forbid", names = quote(&self.forbid)));
        }

        if !self.except.is_empty() {
            sentences.push(msg!("lint-rule-except", names = quote(&self.except)));
        }
        if !self.functions.is_empty() {
            sentences.push(msg!("lint-rule-functions", names = quote(&self.functions)));
        }
        if self.include_starter {
            sentences.push(msg!("lint-rule-starter"));
        }
        if self.may_suppress {
            sentences.push(msg!("lint-rule-suppress"));
        }

        let join = |first, second| msg!("sentences", first = first, second = second);
        let joined = sentences.into_iter().reduce(join);
        joined.expect("there is a first sentence")
    }
}

impl Tool {
    /// Returns the tools that any of `lints` needs.
    pub fn needed_by<'l>(lints: impl IntoIterator<Item = &'l Lint>) -> BTreeSet<Self> {
        lints.into_iter().filter_map(Lint::tool).collect()
    }

    /// Returns the tool's name, which is also the name of its rustup component.
    pub fn name(self) -> &'static str {
        match self {
            Self::Clippy => "clippy",
            Self::Rustfmt => "rustfmt",
        }
    }

    /// Returns the name of the tool's settings file.
    pub fn settings_file(self) -> &'static str {
        match self {
            Self::Clippy => "clippy.toml",
            Self::Rustfmt => "rustfmt.toml",
        }
    }
}

fn quote(names: &[String]) -> String {
    format!("`{}`", names.join("`, `"))
}
