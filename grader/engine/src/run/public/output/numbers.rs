//! Finds and reads the numbers in an output.

/// Returns the value of `token` if the whole token is a finite number.
///
/// The default validator of problemtools 1.20260907 reads numbers with C's `scanf`. To give the
/// same verdicts, this function also reads hexadecimal numbers, and an exponent without digits as
/// glibc 2.36 does. Infinity and NaN are no numbers, and are therefore compared as text.
pub(super) fn parse(token: &[u8]) -> Option<f64> {
    let text = str::from_utf8(token).ok()?.to_ascii_lowercase();
    let (sign, unsigned) = match text.strip_prefix('-') {
        Some(rest) => (-1.0, rest),
        None => (1.0, text.strip_prefix('+').unwrap_or(&text)),
    };

    let magnitude = match unsigned.strip_prefix("0x") {
        Some(digits) => parse_hexadecimal(digits)?,
        None => parse_decimal(unsigned)?,
    };
    magnitude.is_finite().then_some(sign * magnitude)
}

fn parse_decimal(text: &str) -> Option<f64> {
    let (mantissa, exponent) = split_exponent(text, 'e')?;
    let is_plain = mantissa.chars().all(|c| c.is_ascii_digit() || c == '.');
    if !is_plain {
        return None;
    }
    format!("{mantissa}e{exponent}").parse().ok()
}

/// Reads the part of a number after `0x`, such as `1.8p3`.
fn parse_hexadecimal(text: &str) -> Option<f64> {
    let (mantissa, exponent) = split_exponent(text, 'p')?;
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    if whole.is_empty() && fraction.is_empty() {
        return None;
    }

    let mut value = 0.0;
    for digit in whole.chars().chain(fraction.chars()) {
        value = value * 16.0 + f64::from(digit.to_digit(16)?);
    }

    let exponent = exponent.parse::<f64>().ok()? - 4.0 * fraction.len() as f64;
    Some(value * exponent.exp2())
}

/// Splits a number at the `letter` of its exponent. An exponent without digits is 0. Returns `None`
/// if the exponent is no integer.
fn split_exponent(text: &str, letter: char) -> Option<(&str, &str)> {
    let (mantissa, exponent) = text.split_once(letter).unwrap_or((text, ""));
    let digits = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
    if digits.is_empty() {
        return Some((mantissa, "0"));
    }

    let is_integer = digits.bytes().all(|byte| byte.is_ascii_digit());
    is_integer.then_some((mantissa, exponent))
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
