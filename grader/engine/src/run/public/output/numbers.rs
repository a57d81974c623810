//! Finds and reads the numbers in an output.

/// Returns the value of `token` if the whole token is a decimal number. Infinity and NaN are no
/// numbers, and are therefore compared as text.
pub(super) fn parse(token: &[u8]) -> Option<f64> {
    let number: f64 = str::from_utf8(token).ok()?.parse().ok()?;
    number.is_finite().then_some(number)
}

/// Returns whether `number` has a zero in front of another digit, as in `05`.
pub(super) fn is_padded(number: &[u8]) -> bool {
    let unsigned = number.strip_prefix(b"-").unwrap_or(number);
    matches!(unsigned, [b'0', b'0'..=b'9', ..])
}

/// If `text` begins with a name whose digits are no number, returns the length of that name.
/// Examples are `node100`, `1.10.0` and `0e12ab`. A number with a unit, such as `2ms`, is no name.
pub(super) fn measure_name(text: &[u8]) -> Option<usize> {
    let is_in_name = |byte: &&u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.');
    let length = text.iter().take_while(is_in_name).count();

    let (number, rest) = text[..length].split_at(measure_start(text).min(length));
    let has_more_digits = rest.iter().any(u8::is_ascii_digit);
    let has_exponent = number.iter().any(u8::is_ascii_alphabetic);
    let has_letters = rest.first().is_some_and(u8::is_ascii_alphabetic);

    let starts_with_letter = number.is_empty() && has_letters;
    let is_name = starts_with_letter || has_more_digits || (has_exponent && has_letters);
    is_name.then_some(length)
}

/// Returns the length of the decimal number with which `text` begins, or 0 if there is none. The
/// number may be followed by anything, such as a unit or the full stop of a sentence.
pub(super) fn measure_start(text: &[u8]) -> usize {
    // Each part of a number is a prefix, such as the decimal point, and at least one digit.
    let measure_part = |start: usize, prefixes: &[&str]| {
        for prefix in prefixes {
            if let Some(rest) = text[start..].strip_prefix(prefix.as_bytes()) {
                let digits = rest.iter().take_while(|it| it.is_ascii_digit()).count();
                if digits > 0 {
                    return prefix.len() + digits;
                }
            }
        }
        0
    };

    let mut length = measure_part(0, &["", "-"]);
    if length > 0 {
        length += measure_part(length, &["."]);
        length += measure_part(length, &["e", "e-", "e+", "E", "E-", "E+"]);
    }
    length
}
