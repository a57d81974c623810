//! JSON output that is safe to print to a terminal or a CI log.

use serde::Serialize;

use super::escape;

/// Serialises `value` as indented JSON with a final newline. Harmful characters and the sequence
/// `##[` are written with `\u` escapes, which do not change the parsed value.
pub(crate) fn render(value: &impl Serialize) -> String {
    let text = serde_json::to_string_pretty(value).expect("reports have only string keys");
    let mut output = String::with_capacity(text.len() + 1);
    for c in text.chars() {
        // Newlines in strings are already escaped, so the remaining ones are formatting.
        if c == '\n' || !escape::is_harmful(c) {
            output.push(c);
        } else {
            for unit in c.encode_utf16(&mut [0; 2]) {
                output += &format!("\\u{unit:04x}");
            }
        }
    }
    output.replace("##[", "#\\u0023[") + "\n"
}
