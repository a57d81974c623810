//! Splits a call at its numbers, and writes it again with a loop variable in their place.

/// A call, split at its numbers: `put(1, 20)` has the texts `put(`, `, ` and `)`.
pub(super) struct Call<'a> {
    /// The text around the numbers. It has one more element than `numbers`.
    texts: Vec<&'a str>,
    pub numbers: Vec<i128>,
}

/// A string literal that mentions the loop variable, and so must become a call of `format!`.
struct FormatString {
    /// The position of the format string's opening quote.
    start: usize,
    /// The arguments so far, each preceded by a comma.
    arguments: String,
}

impl<'a> Call<'a> {
    /// Splits `call` at its numbers, so that calls that differ only in their numbers can be folded
    /// into a `for` loop.
    ///
    /// Outside a string literal, digits stay text if they are part of a name or a float. Inside a
    /// string literal, such digits are numbers too. Digits with a leading zero always stay text,
    /// and so do the digits of an escape.
    ///
    /// For example, `put("k3", 30)` has the numbers 3 and 30, and the texts `put("k`, `", ` and
    /// `)`.
    pub(super) fn parse(call: &'a str) -> Self {
        let bytes = call.as_bytes();
        let mut texts = Vec::new();
        let mut numbers = Vec::new();

        let mut previous_number_end = 0;
        let mut position = 0;
        let mut in_string = false;

        while position < bytes.len() {
            match bytes[position] {
                b'0'..=b'9' => {
                    let end = end_of_digits(bytes, position);
                    let is_separate = in_string || !is_in_word(bytes, position, end);
                    if is_separate && let Some(number) = parse_number(&call[position..end]) {
                        texts.push(&call[previous_number_end..position]);
                        numbers.push(number);
                        previous_number_end = end;
                    }
                    position = end;
                }
                b'"' => {
                    in_string = !in_string;
                    position += 1;
                }
                // An escape has neither a quote nor a number.
                b'\\' => position += escape_length(&call[position..]).unwrap_or(1),
                _ => position += 1,
            }
        }

        texts.push(&call[previous_number_end..]);
        Self { texts, numbers }
    }

    /// Returns how much each number grows from this call to `next`, if nothing else differs.
    pub(super) fn increments_to(&self, next: &Self) -> Option<Vec<i128>> {
        if self.texts != next.texts {
            return None;
        }
        let pairs = self.numbers.iter().zip(&next.numbers);
        Some(pairs.map(|(before, after)| after - before).collect())
    }

    /// Returns the call as the Rust code of a statement inside a loop, whose variable `i` starts at
    /// `start`. The call is stored as its `numbers` and the `texts` around them. `increments` says
    /// by how much each number grows per iteration.
    ///
    /// `put("k3", 30)`, with increments 1 and 10 and start 3, gives
    /// `put(&format!("k{i}"), 10 * i);`.
    pub(super) fn write(&self, increments: &[i128], start: i128) -> String {
        // The call alternates between texts and numbers, and begins and ends with a text.
        let mut code = self.texts[0].to_owned();

        let mut unclosed_format_string: Option<FormatString> = None;

        for (index, &increment) in increments.iter().enumerate() {
            // Express the number as `value_at_zero + increment * i`, in its simplest form.
            let value_at_zero = self.numbers[index] - increment * start;
            let expression = write_linear(value_at_zero, increment);

            // A number that varies inside a string literal becomes a placeholder. Any other number
            // is replaced by the expression itself.
            if increment != 0
                && let Some(quote) = find_open_string(&code)
            {
                if unclosed_format_string.is_none() {
                    let start_of_string = code.split_off(quote);
                    code += &escape_braces(&start_of_string);
                }
                let format = unclosed_format_string.get_or_insert(FormatString {
                    start: quote,
                    arguments: String::new(),
                });
                if expression == "i" {
                    code += "{i}";
                } else {
                    code += "{}";
                    format.arguments += &format!(", {expression}");
                }
            } else {
                code += &expression;
            }

            // Append the text after the number. If it closes a string literal that has
            // placeholders, wrap that literal and its arguments in `&format!(...)`.
            let following = self.texts[index + 1];
            if let Some(&closing_quote) = find_quotes(following).first()
                && let Some(format) = unclosed_format_string.take()
            {
                let (end_of_string, rest) = following.split_at(closing_quote + 1);
                code.insert_str(format.start, "&format!(");
                code += &escape_braces(end_of_string);
                code += &format!("{}){rest}", format.arguments);
            } else if unclosed_format_string.is_some() {
                code += &escape_braces(following);
            } else {
                code += following;
            }
        }

        if !code.ends_with([';', '}']) {
            code.push(';');
        }
        code
    }
}

/// Doubles the braces in a part of a string literal, so that `format!` prints them. The braces of an
/// escape such as `\u{1f}` stay single.
fn escape_braces(text: &str) -> String {
    let mut escaped = String::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let length = escape_length(rest).unwrap_or(first.len_utf8());
        let (piece, following) = rest.split_at(length);

        escaped += piece;
        if matches!(first, '{' | '}') {
            escaped.push(first);
        }
        rest = following;
    }
    escaped
}

/// Returns the length in bytes of the escape with which `text` starts, such as `\n` or `\u{1f}`.
fn escape_length(text: &str) -> Option<usize> {
    if text.starts_with("\\u{") {
        return Some(text.find('}')? + 1);
    }
    let escaped = text.strip_prefix('\\')?.chars().next()?;
    Some(1 + escaped.len_utf8())
}

/// Returns the position after the digits that begin at `start`.
fn end_of_digits(bytes: &[u8], start: usize) -> usize {
    let digits = bytes[start..]
        .iter()
        .take_while(|byte| byte.is_ascii_digit());
    start + digits.count()
}

/// Returns whether the digits at `start..end` are part of a name or a float.
fn is_in_word(bytes: &[u8], start: usize, end: usize) -> bool {
    let before = bytes[..start].last();
    let after = bytes.get(end);
    before.is_some_and(is_word_byte) || after.is_some_and(is_word_byte)
}

fn is_word_byte(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.')
}

/// Parses digits, unless they have a leading zero or exceed a `u64`.
fn parse_number(digits: &str) -> Option<i128> {
    if digits.len() > 1 && digits.starts_with('0') {
        return None;
    }
    digits.parse::<u64>().ok().map(i128::from)
}

/// Returns the positions of the quotes that are not escaped.
fn find_quotes(text: &str) -> Vec<usize> {
    let mut quotes = Vec::new();
    let mut is_escaped = false;
    for (position, byte) in text.bytes().enumerate() {
        if byte == b'"' && !is_escaped {
            quotes.push(position);
        }
        is_escaped = byte == b'\\' && !is_escaped;
    }
    quotes
}

/// Returns the start of the string literal in which `text` ends, if it ends in one.
fn find_open_string(text: &str) -> Option<usize> {
    let mut quotes = find_quotes(text);
    let is_open = quotes.len() % 2 == 1;
    if is_open { quotes.pop() } else { None }
}

/// Writes `offset + factor * i` in its simplest form, such as `i + 1` or `20 - i`.
fn write_linear(offset: i128, factor: i128) -> String {
    let term = match factor.abs() {
        0 => return offset.to_string(),
        1 => "i".to_owned(),
        magnitude => format!("{magnitude} * i"),
    };
    if factor < 0 {
        return format!("{offset} - {term}");
    }
    match offset {
        0 => term,
        1.. => format!("{term} + {offset}"),
        _ => format!("{term} - {}", -offset),
    }
}
