//! Makes text from a submission safe to show in a report.

/// The most characters of a submission's text that a report shows. A longer text is truncated.
pub const MAX_CHARS: usize = 400;

/// Truncates untrusted text and escapes its control and invisible characters.
pub fn sanitize(text: &str) -> String {
    let mut shown = String::new();
    for (index, character) in text.chars().enumerate() {
        if index >= MAX_CHARS {
            shown.push_str("...");
            break;
        }

        if character.is_control() || is_invisible(character) {
            shown.extend(character.escape_default());
        } else {
            shown.push(character);
        }
    }
    shown
}

/// Matches bidirectional marks, joiners and other characters that can disguise text.
fn is_invisible(character: char) -> bool {
    matches!(
        character,
        '\u{ad}'
            | '\u{61c}'
            | '\u{180e}'
            | '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{feff}'
            | '\u{fff9}'..='\u{fffb}'
            | '\u{e0000}'..='\u{e007f}'
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(
            sanitize("a\u{1b}[31m\n\u{202e}é\0"),
            "a\\u{1b}[31m\\n\\u{202e}é\\u{0}"
        );
        assert_eq!(sanitize(&"é".repeat(1000)).chars().count(), MAX_CHARS + 3);
    }
}
