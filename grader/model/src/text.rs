//! Makes untrusted text safe, and long lists short enough, to store in a message.

pub use judge_shared::contrast;

/// Returns the first `limit` characters of `text` on one line, with control characters escaped.
pub fn plain(text: &str, limit: usize) -> String {
    let mut out = String::new();
    for (count, c) in text.chars().enumerate() {
        if count == limit {
            out.push('…');
            break;
        }
        match c {
            '\n' | '\t' => out.push(' '),
            c if is_unsafe_to_show(c) => out.extend(c.escape_unicode()),
            c => out.push(c),
        }
    }
    out
}

/// Joins the first `limit` items with commas. Further items are only counted, as in `a, b, ...
/// (+3)`, which needs no translation.
pub fn list_first(mut items: Vec<String>, limit: usize) -> String {
    if items.len() > limit {
        let more = items.split_off(limit).len();
        items.push(format!("... (+{more})"));
    }
    items.join(", ")
}

/// Returns whether `c` is a control character, or can reorder or hide the text around it.
pub fn is_unsafe_to_show(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
}
