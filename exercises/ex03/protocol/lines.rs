//! Renders steps as the lines of code that a report shows.

use std::collections::BTreeSet;

use crate::{Slot, Turns, counter_id, replica_id};

/// Renders a counter's replica ID as an argument. See [`counter_id`].
pub fn id(slot: Slot, number: u8) -> String {
    format!("&{:?}.into()", counter_id(slot, number))
}

/// Renders a merge of two variables whose names start with `prefix`.
pub fn merge(prefix: &str, slot: Slot, other: Slot) -> String {
    let clone = if slot == other { ".clone()" } else { "" };
    format!("{prefix}{slot}.merge(&{prefix}{other}{clone});")
}

/// Renders an element or key. The driver's key type gives `"x"` and `"X"` the same hash.
pub fn element(text: &str) -> String {
    let note = if text == "X" { " /* same hash as \"x\" */" } else { "" };
    format!("{text:?}{note}")
}

/// Renders the loop of the step `register_rounds`.
pub fn register_rounds(rounds: u16, turns: Turns) -> String {
    let swap = match turns {
        Turns::SameWriter => "",
        Turns::Alternating => "std::mem::swap(&mut writer, &mut reader); ",
    };
    let round = format!("{swap}writer.set(i); reader.merge(&writer); reader.get() == Some(&i)");

    let writer = "let mut writer = LWWRegister::new(\"B\".into());";
    let reader = "let mut reader = LWWRegister::new(\"A\".into());";
    format!("{writer} {reader} (0..{rounds}).all(|i| {{ {round} }})")
}

/// Returns the declarations of all replicas' variables that `calls` mention, sorted.
pub fn declarations(calls: &[String]) -> BTreeSet<String> {
    let mut declarations = BTreeSet::new();
    for call in calls {
        for word in call.split(|character: char| !character.is_alphanumeric()) {
            declarations.extend(declaration(word));
        }
    }
    declarations
}

/// Returns the declaration of `word`, if the word is a replica's variable: the name of a type and
/// the number of a slot, such as `register0`.
fn declaration(word: &str) -> Option<String> {
    let first_digit = word.find(|character: char| character.is_ascii_digit())?;
    let (prefix, number) = word.split_at(first_digit);
    let slot: Slot = number.parse().ok()?;
    let id = format!("{:?}.into()", replica_id(slot));

    let constructor = match prefix {
        "gcounter" => "GCounter::new()".to_owned(),
        "pncounter" => "PNCounter::new()".to_owned(),
        "register" => format!("LWWRegister::new({id})"),
        "set" => format!("ORSet::new({id})"),
        "map" => format!("LWWMap::new({id})"),
        _ => return None,
    };
    Some(format!("let mut {word} = {constructor};"))
}
