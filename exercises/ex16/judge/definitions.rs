//! Definitions of services, as texts and as files.

use ex16_protocol::{Definitions, Lack, Script, Style, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};

/// A text with so many messages at least, whose methods use these messages.
fn definitions(style: impl Strategy<Value = Style>) -> impl Strategy<Value = Definitions> {
    (1..5_u8, style).prop_flat_map(|(messages, style)| {
        let services = vec(vec((0..messages, 0..messages), 0..4), 0..4);
        (services, any::<bool>()).prop_map(move |(services, messages_last)| Definitions {
            messages,
            messages_last,
            services,
            style,
            lacks: Lack::Nothing,
        })
    })
}

/// One with a method, so that something can be wrong with it.
fn with_a_method() -> impl Strategy<Value = Definitions> {
    definitions(Just(Style::Plain)).prop_map(|mut text| {
        text.services.push(vec![(0, 0)]);
        text
    })
}

/// R14: the methods of all services, in the order of the text, wherever their messages are defined.
pub fn methods_are_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = definitions(Just(Style::Plain)).prop_map(|text| vec![parse(text)]);
    property.cases(48).forall(script, matches_reference)
}

/// R14: blanks, ends of lines and comments change nothing.
pub fn blanks_and_comments_say_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let styles = select(vec![Style::Tight, Style::Spread, Style::Commented]);
    let script = definitions(styles).prop_map(|text| vec![parse(text)]);
    property.cases(64).forall(script, matches_reference)
}

/// R14: a method needs messages that the text defines.
pub fn undefined_messages_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), any::<bool>()).prop_map(|(mut text, takes)| {
        let unknown = text.messages;
        let method = if takes { (unknown, 0) } else { (0, unknown) };
        text.services.push(vec![(0, 0), method]);
        vec![parse(text)]
    });
    property.cases(32).forall(script, matches_reference)
}

/// R14: a method needs `returns`, and what is opened must be closed.
pub fn incomplete_texts_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), select(vec![Lack::Returns, Lack::Brace])).prop_map(|(mut text, lacks)| {
        text.lacks = lacks;
        vec![parse(text)]
    });
    property.cases(32).forall(script, matches_reference)
}

/// R15: a file is accepted exactly if its text is.
pub fn files_are_read(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), any::<bool>()).prop_map(|(mut text, is_right)| {
        if !is_right {
            text.lacks = Lack::Returns;
        }
        vec![compile(text)]
    });
    property.cases(8).forall(script, matches_reference)
}

/// R15: a file that does not exist cannot be compiled.
pub fn a_missing_file_is_an_error(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(
        vec![compile_nothing("proto/missing.proto".to_owned())],
        matches_reference,
    )
}
