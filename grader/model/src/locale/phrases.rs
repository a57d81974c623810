//! Translates the failure messages that other processes report as English text.
//!
//! As with gettext, the English text is the key. The attributes of the message `runtime-phrases`
//! list each text, with variables for the parts that vary.

use std::sync::LazyLock;

use super::{Language, attributes, current};

/// The most levels of phrases within phrases. The limit bounds the work on a submission's text.
const MAX_DEPTH: usize = 4;

/// The phrases of each language, in the same order. Fluent writes a variable as `{$name}`.
static PHRASES: LazyLock<[Vec<String>; Language::ALL.len()]> =
    LazyLock::new(|| Language::ALL.map(|language| attributes("runtime-phrases", language)));

/// Returns `text` in the current language. A line that is not a known phrase as a whole, such as a
/// value or a compiler's message, stays as it is.
pub fn translate_phrase(text: &str) -> String {
    if current() == Language::English {
        return text.to_owned();
    }

    let translate_line = |line: &str| translate(line, MAX_DEPTH).unwrap_or_else(|| line.to_owned());
    Vec::from_iter(text.split('\n').map(translate_line)).join("\n")
}

fn translate(text: &str, depth: usize) -> Option<String> {
    let depth = depth.checked_sub(1)?;
    let originals = &PHRASES[Language::English as usize];
    let mut pairs = originals.iter().zip(&PHRASES[current() as usize]);
    pairs.find_map(|(original, translation)| fill(translation, &capture(original, text)?, depth))
}

/// Splits `phrase` into its leading text, and the name of each variable with the text after it.
pub(super) fn split(phrase: &str) -> (&str, Vec<(&str, &str)>) {
    let mut parts = phrase.split("{$");
    let start = parts.next().unwrap_or_default();
    (start, parts.filter_map(|it| it.split_once('}')).collect())
}

/// Returns the name and the value of each variable of `phrase`, if all of `text` matches `phrase`.
fn capture<'a>(phrase: &'a str, text: &'a str) -> Option<Vec<(&'a str, &'a str)>> {
    let (start, variables) = split(phrase);
    let mut rest = text.strip_prefix(start)?;

    let mut values = Vec::new();
    for (index, &(name, following)) in variables.iter().enumerate() {
        let (value, after) = if index + 1 == variables.len() {
            (rest.strip_suffix(following)?, "")
        } else {
            rest.split_once(following)?
        };
        values.push((name, value));
        rest = after;
    }
    rest.is_empty().then_some(values)
}

/// Puts `values` into `phrase`. Returns `None` if a value that must be a phrase is unknown.
fn fill(phrase: &str, values: &[(&str, &str)], depth: usize) -> Option<String> {
    let (start, variables) = split(phrase);
    let mut text = start.to_owned();
    for (name, following) in variables {
        let (_, value) = values.iter().find(|(known, _)| *known == name)?;
        if name.ends_with("phrase") && !value.is_empty() {
            text += &translate(value, depth)?;
        } else {
            text += value;
        }
        text += following;
    }
    Some(text)
}
