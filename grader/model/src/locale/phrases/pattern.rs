//! Parses a phrase and its translation, which are written like Rust's format strings.

use crate::language::Language;

/// Ends a word of a translation that agrees with the number in the preceding variable.
const OPTIONAL_PLURAL: &str = "(s)";

/// A phrase with its translation.
pub(super) struct Pattern {
    pub(super) original: Template,
    translation: Template,
    /// For each variable of the translation, the index of that variable in the original.
    sources: Vec<usize>,
}

/// A text with variables.
pub(crate) struct Template {
    /// The text before the first variable.
    pub(crate) start: String,
    pub(crate) variables: Vec<Variable>,
}

pub(crate) struct Variable {
    /// The name without a format such as `:?`. Empty for `{}`. Fluent's names start with `$`.
    name: String,
    pub(super) role: Role,
    /// The text up to the next variable.
    pub(crate) following: String,
}

/// The kind of text that a variable stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// A value, or another phrase.
    Value,
    /// Another phrase, or nothing.
    Phrase,
    /// A whole number.
    Count,
    /// Code, data or a message, possibly from the submission or the compiler.
    Quotation,
}

impl Pattern {
    /// Returns `None` if the two texts have different variables.
    pub(super) fn new(original: &str, translation: &str) -> Option<Self> {
        let original = Template::parse(original);
        let translation = Template::parse(translation);

        // Variables with the same name, such as the unnamed variables, keep their order.
        let mut sources = Vec::new();
        for variable in &translation.variables {
            let source = (0..original.variables.len()).find(|index| {
                original.variables[*index].name == variable.name && !sources.contains(index)
            })?;
            sources.push(source);
        }

        (sources.len() == original.variables.len()).then_some(Self {
            original,
            translation,
            sources,
        })
    }

    /// Returns the translation into `language` with `values`, which are in the order of the
    /// original's variables.
    pub(super) fn fill(&self, values: &[String], language: Language) -> String {
        let mut text = self.translation.start.clone();
        for (variable, &source) in self.translation.variables.iter().zip(&self.sources) {
            let value = &values[source];
            let ending = plural_ending(value, language).unwrap_or(OPTIONAL_PLURAL);
            text += value;
            text += &variable.following.replace(OPTIONAL_PLURAL, ending);
        }
        text
    }
}

/// Returns the ending of a word that follows `value`, or `None` if `value` is no number.
fn plural_ending(value: &str, language: Language) -> Option<&'static str> {
    let number: f64 = value.parse().ok()?;
    let is_singular = match language {
        Language::English => value == "1",
        Language::French => number.abs() < 2.0,
    };
    Some(if is_singular { "" } else { "s" })
}

impl Template {
    /// Parses `phrase`. `{{` and `}}` are braces, and so is a brace without a partner.
    pub(crate) fn parse(phrase: &str) -> Self {
        let mut start = String::new();
        let mut variables: Vec<Variable> = Vec::new();

        let mut rest = phrase;
        while let Some(next) = rest.chars().next() {
            let fixed = variables
                .last_mut()
                .map_or(&mut start, |it| &mut it.following);
            if rest.starts_with("{{") || rest.starts_with("}}") {
                fixed.push(next);
                rest = &rest[2..];
            } else if next == '{'
                && let Some((inside, after)) = rest[1..].split_once('}')
            {
                let name = inside.split(':').next().unwrap_or_default();
                let role = Role::of(name, fixed);
                variables.push(Variable {
                    name: name.to_owned(),
                    role,
                    following: String::new(),
                });
                rest = after;
            } else {
                fixed.push(next);
                rest = &rest[next.len_utf8()..];
            }
        }
        Self { start, variables }
    }

    /// Returns whether `text` has all the fixed parts of this template.
    pub(super) fn may_match(&self, text: &str) -> bool {
        let mut variables = self.variables.iter();
        text.starts_with(&self.start) && variables.all(|it| text.contains(&it.following))
    }

    /// Returns the number of bytes outside the variables.
    pub(super) fn fixed_length(&self) -> usize {
        let following: usize = self.variables.iter().map(|it| it.following.len()).sum();
        self.start.len() + following
    }
}

impl Role {
    /// Returns the role of the variable `name`, which comes after the text `preceding`.
    fn of(name: &str, preceding: &str) -> Self {
        if name.starts_with('$') && name.ends_with("phrase") {
            Self::Phrase
        } else if name == "$count" {
            Self::Count
        } else if name == "$text" || preceding.ends_with(['"', '`']) {
            Self::Quotation
        } else {
            Self::Value
        }
    }
}
