//! Creates and translates the messages that scorecards and cached results store.

use std::collections::BTreeMap;

use fluent_bundle::FluentArgs;

use super::{Language, bundle, current};
use crate::message::Message;

/// The number of levels of nested messages that are translated. The limit bounds the work on a
/// scorecard that somebody has edited.
const MAX_DEPTH: usize = 6;

/// Creates the message `id` with its English text. `args` holds the name and value of each
/// variable. This implements `msg!`. An unknown ID, which the tests rule out, becomes the text.
pub fn create_message(id: &str, args: Vec<(&str, Message)>) -> Message {
    let args: BTreeMap<String, Message> = args
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value))
        .collect();
    let text = render(id, &args, Language::English, 0);
    debug_assert!(
        text.is_some(),
        "`{id}` is not defined, or has other variables"
    );

    Message {
        text: text.unwrap_or_else(|| id.to_owned()),
        id: Some(id.to_owned()),
        args,
    }
}

/// Returns `message` in the current language. Literal text stays as it is. So does a message that
/// another release of the program has stored, if this release does not know its ID or variables.
pub fn translate_stored(message: &Message) -> String {
    translate(message, current(), MAX_DEPTH)
}

/// Translates a message and its arguments, down to `depth` levels. Falls back on the stored text.
fn translate(message: &Message, language: Language, depth: usize) -> String {
    if language != Language::English
        && depth > 0
        && let Some(id) = &message.id
        && let Some(text) = render(id, &message.args, language, depth - 1)
    {
        return text;
    }
    message.text.clone()
}

/// Formats the message `id` in `language`, translating nested messages in `args` down to `depth`
/// levels. Returns `None` if this release of the program lacks the message, or needs other
/// arguments.
fn render(
    id: &str,
    args: &BTreeMap<String, Message>,
    language: Language,
    depth: usize,
) -> Option<String> {
    let bundle = bundle(language);
    let pattern = bundle.get_message(id).and_then(|message| message.value())?;

    let mut values = FluentArgs::with_capacity(args.len());
    for (name, value) in args {
        // Never a number: a folder named `1.5` keeps its name in French.
        values.set(name.as_str(), translate(value, language, depth));
    }

    let mut errors = Vec::new();
    let text = bundle.format_pattern(pattern, Some(&values), &mut errors);
    errors.is_empty().then(|| text.into_owned())
}
