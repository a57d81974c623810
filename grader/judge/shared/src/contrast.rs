//! Shortens an expected and an actual outcome without losing the place where they differ.

/// The dots that replace the characters that are left out of a text.
const OMISSION: [char; 3] = ['.'; 3];

/// A run of characters that the expected and the actual text have in common.
struct Shared {
    /// The index of the passage's first character in each of the two texts.
    starts: [usize; 2],
    length: usize,
}

/// Shortens two texts to `width` characters each, which must be at least 32. Each text keeps its
/// start, its end, and the first place where the two texts differ. Texts that both fit are returned
/// unchanged.
///
/// Long texts may introduce the same value in different words, as in `only [1, 2, ...` and `Ok([1,
/// 2, ...`. Such an introduction does not count as the first difference if it lies within the first
/// quarter of `width`.
pub fn contrast(texts: [&str; 2], width: usize) -> [String; 2] {
    let mut texts = texts.map(|text| Vec::from_iter(text.chars()));
    let quarter = width / 4;

    let is_too_long = texts.iter().any(|text| text.len() > width);
    if is_too_long && let Some(shared) = find_shared(&texts, quarter) {
        // A quarter of the width goes to the start, and one to the text before the difference.
        let kept_at_start = quarter - shared.starts[0].max(shared.starts[1]);
        let omitted = kept_at_start..shared.length - quarter;
        if omitted.len() > OMISSION.len() {
            for (text, start) in texts.iter_mut().zip(shared.starts) {
                text.splice(start + omitted.start..start + omitted.end, OMISSION);
            }
        }
    }

    texts.map(|text| shorten(text, width))
}

/// Finds the earliest passage that both texts share. The passage must be at least `limit`
/// characters long, and start within the first `limit` characters of each text.
fn find_shared([left, right]: &[Vec<char>; 2], limit: usize) -> Option<Shared> {
    let mut matches = Vec::new();
    for (left_start, left_window) in left.windows(limit).take(limit).enumerate() {
        for (right_start, right_window) in right.windows(limit).take(limit).enumerate() {
            if left_window == right_window {
                matches.push([left_start, right_start]);
            }
        }
    }

    // A value that repeats itself also matches at later offsets, which would hide a missing
    // element. So the earliest match is used.
    let starts = matches
        .into_iter()
        .min_by_key(|[left_start, right_start]| left_start + right_start)?;

    let aligned = left[starts[0]..].iter().zip(&right[starts[1]..]);
    let length = aligned.take_while(|(left, right)| left == right).count();
    Some(Shared { starts, length })
}

/// Cuts `text` to `width` characters. It keeps the end, where a phrase often has its conclusion.
fn shorten(mut text: Vec<char>, width: usize) -> String {
    if text.len() > width {
        let kept_at_end = width / 8;
        let kept_at_start = width - kept_at_end - OMISSION.len();
        text.splice(kept_at_start..text.len() - kept_at_end, OMISSION);
    }
    String::from_iter(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_that_fit_are_unchanged() {
        let texts = ["a".repeat(40), "a".repeat(39) + "é"];
        assert_eq!(contrast([&texts[0], &texts[1]], 40), texts);
    }

    #[test]
    fn a_difference_is_kept_wherever_it_is() {
        for width in [40, 75, 160] {
            for position in 0..300 {
                let numbers = Vec::from_iter(100..400);
                let mut changed = numbers.clone();
                changed[position] = 7;
                let expected = format!("only {numbers:?}");
                let actual = format!("Ok({changed:?})");

                let [expected, actual] = contrast([&expected, &actual], width);

                assert!(expected.len() <= width && actual.len() <= width);
                assert!(expected.starts_with("only [") && actual.starts_with("Ok(["));
                let number = numbers[position].to_string();
                assert!(expected.contains(&number), "{number}: {expected}");
                let mut words = actual.split(['[', ']', ' ', ',']);
                assert!(words.any(|word| word == "7"), "{number}: {actual}");
            }
        }
    }

    #[test]
    fn a_missing_repetition_is_kept() {
        let texts = [900, 899].map(|count| format!("{:?}", vec![0; count]));
        let [expected, actual] = contrast([&texts[0], &texts[1]], 40);
        assert_eq!(expected, "[0, 0, 0, ...0, 0, 0, 0, 0]");
        assert_eq!(actual, "[0, 0, 0, ...0, 0, 0, 0]");
    }

    #[test]
    fn an_unrelated_text_keeps_both_ends() {
        let actual = format!("{} twice", "é".repeat(99));
        let [expected, actual] = contrast(["no duplicate", &actual], 48);
        assert_eq!(expected, "no duplicate");
        assert_eq!(actual, format!("{}... twice", "é".repeat(39)));
    }
}
