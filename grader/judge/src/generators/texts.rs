//! Texts that careless code changes, or confuses with each other.

use super::sizes;

/// Texts that differ only in case, in leading zeros, or by a prefix or a suffix.
const ALPHANUMERIC: [&str; 9] = ["ab", "Ab", "AB", "a", "ab1", "ab10", "ab01", "7", "007"];

/// Texts with characters of two, three and four bytes. Some differ only in case or in an accent.
const UNICODE: [&str; 7] = ["ete", "été", "Été", "étè", "größe", "日本", "a𝄞"];

/// Texts with the characters that code trims, splits at, or uses to quote and to join.
const PUNCTUATED: [&str; 13] = [
    "a b", " ab", "ab ", "a:b", "a/b", "a.b", "a-b", "a_b", "a=b=", "a,b;c", "a+b%20", "a\"b\\",
    "a\nb",
];

/// The characters that a statement allows in a text. Each alphabet includes those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Alphabet {
    /// ASCII letters and digits.
    Alphanumeric,
    /// Also accents and other scripts.
    Unicode,
    /// Also spaces, punctuation and line breaks.
    Any,
}

/// Returns distinct, non-empty texts of at most `longest` bytes: with capitals, digits and what
/// else `alphabet` allows, and with each of the [`sizes`] up to `longest`.
///
/// Most texts have a near twin, and long twins differ only at their end. So use all texts in one
/// script, to find code that folds, trims or cuts them.
pub fn texts(alphabet: Alphabet, longest: usize) -> Vec<String> {
    let mut texts = Vec::from(ALPHANUMERIC.map(str::to_owned));
    if alphabet >= Alphabet::Unicode {
        texts.extend(UNICODE.map(str::to_owned));
    }
    if alphabet >= Alphabet::Any {
        texts.extend(PUNCTUATED.map(str::to_owned));
    }

    for length in sizes(longest) {
        let stem = "x".repeat(length.saturating_sub(1));
        texts.extend([format!("{stem}y"), format!("{stem}z")]);

        // After one byte, every even offset is inside a character.
        if alphabet >= Alphabet::Unicode && length > 2 {
            texts.push(format!("x{}", "é".repeat((length - 1) / 2)));
        }
    }

    // An odd length and the even length after it give the same accents.
    let mut distinct = Vec::new();
    for text in texts {
        if text.len() <= longest && !distinct.contains(&text) {
            distinct.push(text);
        }
    }
    distinct
}

/// Returns `name` and names that an inexact comparison confuses with it: longer at either end,
/// padded, or in upper case. They are distinct if `name` has a lower-case letter.
pub fn related_names(name: &str) -> Vec<String> {
    vec![
        name.to_owned(),
        format!("{name}0"),
        format!("{name}.id"),
        format!("x{name}"),
        format!("{name} "),
        name.to_uppercase(),
    ]
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn texts_keep_to_their_alphabet_and_length() {
        for text in texts(Alphabet::Alphanumeric, 40) {
            assert!(text.bytes().all(|it| it.is_ascii_alphanumeric()), "{text}");
            assert!((1..=40).contains(&text.len()), "{text}");
        }
    }

    #[test]
    fn each_careless_change_confuses_two_texts() {
        let texts = texts(Alphabet::Any, 1025);
        let count = |change: &dyn Fn(&str) -> Vec<u8>| {
            BTreeSet::from_iter(texts.iter().map(|text| change(text))).len()
        };

        assert_eq!(count(&|text| text.into()), texts.len());
        assert!(count(&|text| text.to_lowercase().into()) < texts.len());
        assert!(count(&|text| text.trim().into()) < texts.len());
        for limit in [16, 32, 64, 256, 1024] {
            assert!(count(&|text| text.bytes().take(limit).collect()) < texts.len());
            assert!(
                texts
                    .iter()
                    .any(|it| it.len() > limit && !it.is_char_boundary(limit))
            );
        }
    }
}
