//! Property tests of the comparison of outputs. Each property is a promise of docs/programs.md.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::*;
use moulinette_model::comparison::Tolerance;
use moulinette_model::testing::case_count;

/// The pieces of random outputs. Few pieces make outputs that are nearly equal.
const PIECES: &[&[u8]] = &[
    b"a",
    b"A",
    b"e",
    b"0",
    b"1",
    b"25",
    b".",
    b"-",
    b",",
    b" ",
    b" ",
    b"\t",
    b"\x0b",
    b"\r",
    b"\n",
    b"\n",
    b"\\",
    b"\xc3\xa9",
    b"\xff",
    b"\xef\xbf\xbd",
    b"[EXE]",
    b"...",
];

/// The white space within a line.
const SPACES: &[u8] = b" \t\r\x0b\x0c";

/// The modes that ignore the white space at the end of a line.
const LENIENT_MODES: &[Mode] = &[Mode::Exact, Mode::Tokens, Mode::Unordered, Mode::Pattern];

fn outputs() -> impl Strategy<Value = Vec<u8>> + Clone {
    vec(select(PIECES), 0..12).prop_map(|pieces| pieces.concat())
}

/// Generates two outputs that share their start and their end.
fn similar_outputs() -> impl Strategy<Value = (Vec<u8>, Vec<u8>)> {
    let middle = || vec(select(PIECES), 0..3).prop_map(|pieces| pieces.concat());
    let parts = (0..2_usize, outputs(), middle(), middle(), outputs());
    parts.prop_map(|(is_long, start, first, second, end)| {
        let start = [b"x".repeat(is_long * 300), start].concat();
        let join = |middle: &[u8]| [&start, middle, &end].concat();
        (join(&first), join(&second))
    })
}

fn spaces() -> impl Strategy<Value = Vec<u8>> {
    vec(select(SPACES), 0..3)
}

fn comparisons(modes: &'static [Mode]) -> impl Strategy<Value = Comparison> {
    let settings = (select(modes), any::<bool>(), any::<bool>());
    settings.prop_map(|(mode, ignores_case, has_tolerance)| Comparison {
        mode,
        ignores_case,
        tolerance: (has_tolerance && mode.takes_tolerance()).then_some(Tolerance::Both(0.01)),
    })
}

fn plain(mode: Mode) -> Comparison {
    Comparison {
        mode,
        ..Comparison::default()
    }
}

fn compare(comparison: Comparison, expected: &[u8], actual: &[u8]) -> Option<Difference> {
    let outputs = Outputs {
        destination: Destination::Stdout,
        expected,
        actual,
        comparison,
    };
    outputs.find_difference()
}

fn accepts(comparison: Comparison, expected: &[u8], actual: &[u8]) -> bool {
    compare(comparison, expected, actual).is_none()
}

fn is_blank(byte: &u8) -> bool {
    *byte == b'\n' || SPACES.contains(byte)
}

/// Returns the lines of `output` that a reader can see.
fn list_visible_lines(output: &[u8]) -> Vec<Vec<u8>> {
    let mut lines = Vec::from_iter(output.split(|it| *it == b'\n').map(<[u8]>::to_vec));
    for line in &mut lines {
        while line.pop_if(|byte| is_blank(byte)).is_some() {}
    }
    while lines.pop_if(|line| line.is_empty()).is_some() {}
    lines
}

/// Returns the parts of `output` that must be equal in `mode`, without a tolerance or a pattern.
fn normalize(mode: Mode, output: &[u8]) -> Vec<Vec<u8>> {
    let mut parts = match mode {
        Mode::Bytes => return vec![output.to_vec()],
        Mode::Exact | Mode::Pattern => return list_visible_lines(output),
        Mode::Tokens => Vec::from_iter(output.split(is_blank).map(<[u8]>::to_vec)),
        Mode::Unordered => list_visible_lines(output),
    };

    parts.retain(|part| !part.is_empty());
    if mode == Mode::Unordered {
        parts.sort();
    }
    parts
}

/// Returns whether `items` match `pattern`, by trying every length for each wildcard.
fn matches_slowly<P, I>(
    pattern: &[Option<P>],
    items: &[I],
    matches: &impl Fn(&P, &I) -> bool,
) -> bool {
    match (pattern, items) {
        ([], _) => items.is_empty(),
        ([None, rest @ ..], _) => {
            (0..=items.len()).any(|skipped| matches_slowly(rest, &items[skipped..], matches))
        }
        ([Some(first), rest @ ..], [item, others @ ..]) => {
            matches(first, item) && matches_slowly(rest, others, matches)
        }
        _ => false,
    }
}

/// The lines of a pattern. `None` stands for `...` in place of a line, and for `[..]` within one.
type Pattern = Vec<Option<Vec<Option<u8>>>>;

fn patterns() -> impl Strategy<Value = Pattern> {
    let item = select(&[None, None, Some(b'a'), Some(b'b'), Some(b' ')]);
    let line = vec(item, 0..5).prop_filter("a space ends the line", |line| {
        line.last() != Some(&Some(b' '))
    });
    let lines = vec(prop::option::weighted(0.7, line), 1..5);
    lines.prop_filter("an empty line ends the pattern", |lines| {
        lines.last() != Some(&Some(Vec::new()))
    })
}

/// Writes `pattern` as an output. `any_lines` gives the text for each `...`, with its line breaks,
/// and `any_text` for each `[..]`.
fn write_pattern(
    pattern: &Pattern,
    any_lines: &mut impl FnMut() -> String,
    any_text: &mut impl FnMut() -> String,
) -> Vec<u8> {
    let mut text = Vec::new();
    for line in pattern {
        let Some(items) = line else {
            text.extend(any_lines().bytes());
            continue;
        };
        for item in items {
            match item {
                Some(byte) => text.push(*byte),
                None => text.extend(any_text().bytes()),
            }
        }
        text.push(b'\n');
    }
    text
}

fn accepts_pattern(pattern: &Pattern, actual: &[u8]) -> bool {
    let expected = write_pattern(pattern, &mut || "...\n".into(), &mut || "[..]".into());
    accepts(plain(Mode::Pattern), &expected, actual)
}

/// Returns whether `actual` matches `pattern` once invisible spaces and lines are added to it.
fn fits_pattern(pattern: &Pattern, actual: &[u8]) -> bool {
    let matches_line = |items: &Vec<Option<u8>>, line: &Vec<u8>| {
        (0..=items.len()).any(|count| {
            let padded = [line.clone(), vec![b' '; count]].concat();
            matches_slowly(items, &padded, &u8::eq)
        })
    };
    (0..=pattern.len()).any(|count| {
        let padded = [list_visible_lines(actual), vec![Vec::new(); count]].concat();
        matches_slowly(pattern, &padded, &matches_line)
    })
}

proptest! {
    #![proptest_config(ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::with_cases(case_count(20_000))
    })]

    #[test]
    fn each_mode_ignores_exactly_what_it_promises(
        (expected, actual) in similar_outputs(),
        mode in select(&[Mode::Exact, Mode::Bytes, Mode::Tokens, Mode::Unordered]),
        ignores_case in any::<bool>(),
    ) {
        let read = |output: &[u8]| {
            let lowercase = output.to_ascii_lowercase();
            normalize(mode, if ignores_case { &lowercase } else { output })
        };
        let comparison = Comparison { ignores_case, ..plain(mode) };
        let is_right = read(&expected) == read(&actual);
        prop_assert_eq!(accepts(comparison, &expected, &actual), is_right);
    }

    #[test]
    fn white_space_that_a_student_cannot_see_never_changes_a_verdict(
        (expected, actual) in similar_outputs(),
        comparison in comparisons(LENIENT_MODES),
        padding in spaces(),
    ) {
        let lines = Vec::from_iter(actual.split(|it| *it == b'\n'));
        let line_end = [padding.as_slice(), b"\n"].concat();
        let padded = [lines.join(line_end.as_slice()), line_end].concat();

        let verdict = accepts(comparison, &expected, &actual);
        prop_assert_eq!(accepts(comparison, &expected, &padded), verdict);
    }

    #[test]
    fn unordered_lines_may_have_any_order(
        (lines, shuffled) in vec(outputs(), 0..6)
            .prop_flat_map(|lines| (Just(lines.clone()), Just(lines).prop_shuffle())),
    ) {
        let expected = lines.join(&b'\n');
        prop_assert!(accepts(plain(Mode::Unordered), &expected, &shuffled.join(&b'\n')));
    }

    #[test]
    fn a_tolerance_rejects_no_output_that_is_right_without_it(
        (expected, actual) in similar_outputs(),
        comparison in comparisons(&[Mode::Exact, Mode::Bytes, Mode::Tokens]),
    ) {
        let strict = Comparison { tolerance: None, ..comparison };
        if accepts(strict, &expected, &actual) {
            prop_assert!(accepts(comparison, &expected, &actual));
        }
    }

    #[test]
    fn a_number_is_right_exactly_within_the_tolerance(
        thousandths in vec(-5_000..5_000, 1..5),
        changed in any::<Index>(),
        error in -20..=20_i32,
        mode in select(&[Mode::Exact, Mode::Bytes, Mode::Tokens]),
        is_scientific in any::<bool>(),
    ) {
        let mut expected = String::new();
        let mut actual = String::new();
        for (index, &number) in thousandths.iter().enumerate() {
            let is_changed = index == changed.index(thousandths.len());
            let printed = f64::from(if is_changed { number + error } else { number }) / 1000.0;

            expected += &format!("x = {:.3} m\n", f64::from(number) / 1000.0);
            actual += &if is_scientific {
                format!("x = {printed:e} m\n")
            } else {
                format!("x = {printed} m\n")
            };
        }

        let tolerance = Some(Tolerance::Separate { absolute: 0.0105, relative: 0.0 });
        let comparison = Comparison { tolerance, ..plain(mode) };
        let verdict = accepts(comparison, expected.as_bytes(), actual.as_bytes());
        prop_assert_eq!(verdict, error.abs() <= 10);
    }

    #[test]
    fn a_pattern_without_wildcards_is_an_exact_comparison(
        (expected, actual) in similar_outputs(),
    ) {
        // An expected output of a case is text.
        let expected = String::from_utf8_lossy(&expected).replace("[EXE]", "");
        let expected = expected.replace("...", "..,");

        let verdict = |mode| accepts(plain(mode), expected.as_bytes(), &actual);
        prop_assert_eq!(verdict(Mode::Pattern), verdict(Mode::Exact));
    }

    #[test]
    fn a_pattern_accepts_any_text_in_place_of_its_wildcards(
        pattern in patterns(),
        lines in vec(select(&["", "\n", "a\n", "a\nb\n", "...\n"]), 1..4),
        texts in vec(select(&["", "", "a", "ab", " ", "[..]", "\\"]), 1..4),
    ) {
        let mut lines = lines.into_iter().cycle();
        let mut texts = texts.into_iter().cycle();
        let actual = write_pattern(
            &pattern,
            &mut || lines.next().unwrap().into(),
            &mut || texts.next().unwrap().into(),
        );
        prop_assert!(accepts_pattern(&pattern, &actual), "{}", actual.escape_ascii());
    }

    #[test]
    fn a_pattern_accepts_nothing_else(
        pattern in patterns(),
        actual in vec(select(b"aab \n"), 0..8),
    ) {
        prop_assert_eq!(accepts_pattern(&pattern, &actual), fits_pattern(&pattern, &actual));
    }

    #[test]
    fn a_reason_shows_the_difference_in_visible_characters(
        (expected, actual) in similar_outputs(),
        comparison in comparisons(&[Mode::Exact, Mode::Bytes, Mode::Tokens]),
    ) {
        let Some(difference) = compare(comparison, &expected, &actual) else {
            return Ok(());
        };

        let reason = difference.reason.unwrap();
        prop_assert_ne!(reason.expected, reason.actual);
        for excerpt in [difference.expected, difference.actual] {
            prop_assert!(!excerpt.contains(|c: char| c.is_control() && c != '\n'), "{excerpt:?}");
        }
    }
}
