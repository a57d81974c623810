//! The program's own wording in each language, from the Fluent files in `locale/`.
//!
//! Use `tr!` only when rendering. Scorecards and cached results must not depend on the current
//! language, so they store the result of `msg!`.

use std::cell::Cell;
use std::sync::OnceLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::types::FluentNumber;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};

pub use crate::language::Language;
pub use failure::{TextKind, TextVisitor};
pub use phrases::{Phrases, Translator, translate_phrase};
pub use stored::create_message;
pub use stored::translate_stored;
pub use templates::list_templates;

mod failure;
pub mod phrases;
mod stored;
mod templates;
#[cfg(test)]
mod tests;

/// Formats a message in the [`current`] language. Arguments are `name = value`, with any `Display`
/// value. A value that displays as a number selects plurals and gets the language's decimal mark.
#[macro_export]
macro_rules! tr {
    ($id:expr $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::locale::format($id, &[$((stringify!($name), ToString::to_string(&$value))),*])
    };
}
pub use tr;

/// Creates a `Message` to store, which [`translate_stored`] later shows in any language. Arguments
/// are `name = value`, with a `String`, a `&str` or another `Message`.
#[macro_export]
macro_rules! msg {
    ($id:expr $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::locale::create_message(
            $id,
            vec![$((stringify!($name), $crate::message::Message::from($value))),*],
        )
    };
}
pub use msg;

static DEFAULT: OnceLock<Language> = OnceLock::new();

thread_local! {
    static SCOPED: Cell<Option<Language>> = const { Cell::new(None) };
}

/// Returns the language that the user's locale asks for, if that language is supported.
///
/// Terminals and containers set an English `LANG` on their own, so such a value asks for nothing.
pub fn from_env() -> Option<Language> {
    // The first variable that is set decides, as in POSIX.
    let (variable, locale) = ["LC_ALL", "LC_MESSAGES", "LANG"]
        .into_iter()
        .filter_map(|name| Some((name, std::env::var(name).ok()?)))
        .find(|(_, value)| !value.is_empty())?;

    // `fr_CA.UTF-8` has the code `fr`.
    let code = locale
        .split(['_', '-', '.', '@'])
        .next()
        .unwrap_or_default();
    let language = Language::from_code(&code.to_lowercase())?;

    let is_system_default = variable == "LANG" && language == Language::English;
    (!is_system_default).then_some(language)
}

/// Sets the language of the whole process. Only the first call has an effect.
pub fn set_default(language: Language) {
    DEFAULT.get_or_init(|| language);
}

/// Returns the language for messages on this thread: the language given to [`with`], else the
/// language given to [`set_default`], else English.
pub fn current() -> Language {
    SCOPED.get().or(DEFAULT.get().copied()).unwrap_or_default()
}

/// Calls `render` with `language` as the current language of this thread.
pub fn with<T>(language: Language, render: impl FnOnce() -> T) -> T {
    let outer = SCOPED.replace(Some(language));
    let result = render();
    SCOPED.set(outer);
    result
}

/// Formats a number with two decimals and the decimal mark of the current language.
pub fn decimal(number: f64) -> String {
    tr!("number", value = format!("{number:.2}"))
}

/// Formats the message `id` in the current language. `arguments` holds the name and value of each
/// variable. This implements `tr!`. An unknown ID, which the tests rule out, is returned as it is.
pub fn format(id: &str, arguments: &[(&str, String)]) -> String {
    let bundle = bundle(current());
    let Some(pattern) = bundle.get_message(id).and_then(|message| message.value()) else {
        return id.to_owned();
    };

    let mut values = FluentArgs::with_capacity(arguments.len());
    for (name, text) in arguments {
        match text.parse::<FluentNumber>() {
            // Text such as `007` would not come back unchanged, and so stays text.
            Ok(number) if number.as_string() == *text => values.set(*name, number),
            _ => values.set(*name, text.as_str()),
        }
    }

    let mut errors = Vec::new();
    let text = bundle.format_pattern(pattern, Some(&values), &mut errors);
    debug_assert!(errors.is_empty(), "{id}: {errors:?}");
    text.into_owned()
}

/// Returns the message `id` in the current language, or the message's `attribute` if one is named.
/// Returns `None` if the language has no such text. The text must have no variables.
pub fn find(id: &str, attribute: Option<&str>) -> Option<String> {
    let bundle = bundle(current());
    let message = bundle.get_message(id)?;
    let pattern = match attribute {
        Some(name) => message.get_attribute(name)?.value(),
        None => message.value()?,
    };

    let text = bundle.format_pattern(pattern, None, &mut Vec::new());
    Some(text.into_owned())
}

/// Returns the texts of the Fluent attributes (the `.name = text` lines) of the message `id` in
/// `language`, in file order.
pub fn attributes(id: &str, language: Language) -> Vec<String> {
    let bundle = bundle(language);
    let Some(message) = bundle.get_message(id) else {
        return Vec::new();
    };

    let mut texts = Vec::new();
    for attribute in message.attributes() {
        let text = bundle.format_pattern(attribute.value(), None, &mut Vec::new());
        texts.push(text.into_owned());
    }
    texts
}

/// Returns the messages that all languages have.
fn source(language: Language) -> &'static str {
    match language {
        Language::English => concat!(
            include_str!("locale/en.ftl"),
            include_str!("locale/class.en.ftl"),
            include_str!("locale/cli.en.ftl"),
            include_str!("locale/decide.en.ftl"),
            include_str!("locale/mark.en.ftl")
        ),
        Language::French => concat!(
            include_str!("locale/fr.ftl"),
            include_str!("locale/class.fr.ftl"),
            include_str!("locale/cli.fr.ftl"),
            include_str!("locale/decide.fr.ftl"),
            include_str!("locale/mark.fr.ftl")
        ),
    }
}

/// Returns the translation of the command line's help, whose English is in the code.
fn help_source(language: Language) -> &'static str {
    match language {
        Language::English => "",
        Language::French => include_str!("locale/help.fr.ftl"),
    }
}

/// Returns the messages of `language`, which are parsed on first use.
fn bundle(language: Language) -> &'static FluentBundle<FluentResource> {
    static BUNDLES: [OnceLock<FluentBundle<FluentResource>>; Language::ALL.len()] =
        [const { OnceLock::new() }; _];
    BUNDLES[language as usize].get_or_init(|| parse_bundle(language))
}

fn parse_bundle(language: Language) -> FluentBundle<FluentResource> {
    let resource = FluentResource::try_new([source(language), help_source(language)].concat())
        .map_err(|(_, errors)| errors)
        .expect("the messages parse");
    let locale = language.code().parse().expect("the code is valid");

    let mut bundle = FluentBundle::new_concurrent(vec![locale]);
    bundle
        .add_resource(resource)
        .expect("message IDs are unique");
    // Reports would show Fluent's bidirectional isolation marks as escapes.
    bundle.set_use_isolating(false);

    // Fluent writes a decimal point in every language.
    if language == Language::French {
        bundle.set_formatter(Some(|value, _| match value {
            FluentValue::Number(number) => Some(number.as_string().replace('.', ",")),
            _ => None,
        }));
    }
    bundle
}
