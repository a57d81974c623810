//! Tests of each way to compare outputs, and of the reports of their differences.

use super::*;
use moulinette_model::comparison::Tolerance;

fn plain(mode: Mode) -> Comparison {
    Comparison {
        mode,
        ..Comparison::default()
    }
}

fn within(mode: Mode, absolute: f64, relative: f64) -> Comparison {
    Comparison {
        tolerance: Some(Tolerance::Separate { absolute, relative }),
        ..plain(mode)
    }
}

fn caseless(comparison: Comparison) -> Comparison {
    Comparison {
        ignores_case: true,
        ..comparison
    }
}

fn compare(comparison: Comparison, expected: &str, actual: impl AsRef<[u8]>) -> Option<Difference> {
    let outputs = Outputs {
        destination: Destination::Stdout,
        expected: expected.as_bytes(),
        actual: actual.as_ref(),
        comparison,
    };
    outputs.find_difference()
}

#[track_caller]
fn assert_verdicts(comparison: Comparison, expected: &str, right: &[&str], wrong: &[&str]) {
    for actual in right {
        assert_eq!(compare(comparison, expected, actual), None, "{actual:?}");
    }
    for actual in wrong {
        let difference = compare(comparison, expected, actual);
        assert!(difference.is_some(), "{actual:?}");
    }
}

/// Returns the two rows of a difference's reason.
#[track_caller]
fn explain(comparison: Comparison, expected: &str, actual: impl AsRef<[u8]>) -> String {
    let difference = compare(comparison, expected, actual).unwrap();
    let reason = difference.reason.unwrap();
    format!("{} | {}", reason.expected.unwrap(), reason.actual.unwrap())
}

#[test]
fn exact_comparison_ignores_only_trailing_white_space() {
    let padded = ["a\n\nb", "a \r\n\r\nb\r\n", "a\n\nb\n\n\n"];
    assert_verdicts(plain(Mode::Exact), "a\n\nb\n", &padded, &["A\n\nb"]);
    assert_verdicts(plain(Mode::Bytes), "a\n\nb\n", &[], &padded);

    for (actual, line) in [("", 1), (" a\n\nb", 1), ("a\nb", 2), ("a\n\nb\nc", 4)] {
        let difference = compare(plain(Mode::Exact), "a\n\nb\n", actual).unwrap();
        let expected = format!("the output differs in line {line}");
        assert_eq!(difference.detail, expected);
    }
}

#[test]
fn exact_comparison_finds_numbers_inside_text() {
    assert_verdicts(
        within(Mode::Exact, 0.01, 0.0),
        "at (1.50, 0.00) after 2s.",
        &["at (1.5, -0.001) after 2.004s.", "at (15e-1, 0) after 2s."],
        &[
            "at (1.52, 0) after 2s.",
            "at (-1.5, 0) after 2s.",
            "at (1.5,0) after 2s.",
            "at (1.5, NaN) after 2s.",
            "at (1.5, 0) after 2s",
        ],
    );
}

#[test]
fn exact_comparison_keeps_digits_in_names() {
    let comparison = within(Mode::Exact, 0.01, 0.01);
    for (expected, right, wrong) in [
        ("v1.10.0 1.0", "v1.10.0 1", "v1.1.0 1.0"),
        ("1.10.0 1.0", "1.10.0 1", "1.1.0 1.0"),
        ("12:05 1.0", "12:05 1", "12:5 1.0"),
        ("node100=1.0", "node100=1", "node101=1.0"),
        ("0e12ab 1e-3s", "0e12ab 0.001s", "0e34ab 1e-3s"),
        ("2ms.", "2.001ms.", "3ms."),
    ] {
        assert_verdicts(comparison, expected, &[right], &[wrong]);
    }
}

#[test]
fn tokens_are_compared_as_text_or_as_decimal_numbers() {
    let text = caseless(plain(Mode::Tokens));
    let both = caseless(within(Mode::Tokens, 1e-6, 1e-6));
    let absolute = caseless(within(Mode::Tokens, 0.01, 0.0));
    let relative = caseless(within(Mode::Tokens, 0.0, 0.5));
    let spaces = caseless(within(Mode::Bytes, 1e-6, 1e-6));

    let table: [(Comparison, &str, &[&str], &[&str]); 14] = [
        (
            text,
            "Yes 1\n",
            &["\nYES\x0b\t1"],
            &["Yes", "Yes 1 2", "Yes1"],
        ),
        (text, "1 é", &[], &["1.0 é", "01 é", "1 É", "1\u{a0}é"]),
        (text, "", &[" \n"], &["0"]),
        (both, "1", &["1.", "+1", "1E0", ".1e1"], &["1e", "0x1"]),
        (
            both,
            "1",
            &[],
            &["nan", "inf", "1,0", "1f", "1ee", "+-1", "."],
        ),
        (both, "1000000", &["1000000.9"], &["1000001.1"]),
        (both, "inf", &["INF"], &["infinity", "+inf", "1e999"]),
        (both, "nan 1e999", &["NaN 1E999"], &["0 1e999", "nan 2e999"]),
        (both, "x=1.0", &["X=1.0"], &["x=1"]),
        (absolute, "1.10", &["1.109"], &["1.11"]),
        (absolute, "9007199254740992", &["9007199254740993"], &[]),
        (relative, "0.000000", &["0", "-0", "1e-999"], &["1e-300"]),
        (relative, "2", &["1", "3"], &["3.1", "4"]),
        (spaces, "a 1\n", &["A 1.0\n"], &["a 1", "a  1\n", "a 1\r\n"]),
    ];
    for (comparison, expected, right, wrong) in table {
        assert_verdicts(comparison, expected, right, wrong);
    }
}

#[test]
fn unordered_lines_keep_their_number() {
    let wrong = ["a\nb", "a\nb\nb", "a\na\nb\nc", "a a\nb"];
    assert_verdicts(plain(Mode::Unordered), "a\na\nb\n", &["b \na\na"], &wrong);
    assert_verdicts(
        plain(Mode::Unordered),
        "a\n\nb\n",
        &["b\na\n\n"],
        &["a\n\n"],
    );
    assert_verdicts(caseless(plain(Mode::Unordered)), "a\nB", &["b\nA"], &[]);
}

#[test]
fn patterns_accept_all_that_they_describe_and_nothing_else() {
    let table: [(&str, &[&str], &[&str]); 9] = [
        ("...\nSum\n[..]", &["x\nSum\n\n", "Sum\n7"], &["Sum\n7\n8"]),
        (
            "[..]Sum: 7",
            &["a? b? Sum: 7", "Sum: 7"],
            &["Sum: 77", "a?\nSum: 7"],
        ),
        ("...\n7", &["7", "a?\n7\n7\n"], &["", "7\nbye", "17"]),
        (
            "a\n...\nok\ndone\n...",
            &["a\nok\nno\nok\ndone"],
            &["a\nok\nno\ndone"],
        ),
        ("a\n...\n...\na", &["a\na", "a\nb\na"], &["a"]),
        ("[..],[..],[..]", &["1,2,3", ",,"], &["1,2"]),
        (
            "Name: [..]",
            &["Name: ", "Name: Ada"],
            &["Name", "Name:Ada"],
        ),
        ("7\n[..]", &["7", "7\nbye"], &["7\nbye\nbye"]),
        ("lab[EXE] a\\b", &["lab a\\b"], &["lab a/b"]),
    ];
    for (pattern, right, wrong) in table {
        assert_verdicts(plain(Mode::Pattern), pattern, right, wrong);
    }
}

#[test]
fn diff_marks_only_a_difference_that_counts() {
    let difference = compare(
        within(Mode::Tokens, 0.1, 0.0),
        "1.0 2.0\n3.0\n4.0\n",
        "1.01\n2.01\n3.5\n4.01\n",
    )
    .unwrap();

    assert_eq!(difference.detail, "the output differs in line 3");
    assert_eq!(difference.expected, "1.01\n2.01\n3.0\n");
    assert_eq!(difference.actual, "1.01\n2.01\n3.5\n");
}

#[test]
fn reason_names_the_first_difference_in_the_terms_of_its_mode() {
    assert_eq!(
        explain(within(Mode::Tokens, 0.0, 0.01), "a 2", "a\n3"),
        "line 2 of the output has \"2\", with a tolerance of 1 % | line 2 of the output has \"3\""
    );
    assert_eq!(
        explain(plain(Mode::Tokens), "1 2 3", "1 2"),
        "line 1 of the output has \"3\" | the output ends here"
    );
    assert_eq!(
        explain(plain(Mode::Unordered), "a\nb", "c\na"),
        "the output has a line \"b\" | line 1 of the output is \"c\""
    );
    assert_eq!(
        explain(plain(Mode::Unordered), "a", "a\na"),
        "copies of the line \"a\" in the output: 1 | copies of the line \"a\" in the output: 2"
    );
    assert_eq!(
        explain(plain(Mode::Pattern), "a\n...\nb[..]\n...", "a\nc\nd"),
        "a line of the output matches \"b[..]\" | from line 2 on, no line matches"
    );
}

#[test]
fn invisible_characters_are_shown() {
    let table: [(&[u8], &str); 6] = [
        (b"a\tb\n", "a\\tb\n"),
        ("a\u{a0}b\n".as_bytes(), "a\\u{a0}b\n"),
        ("\u{feff}a b\n".as_bytes(), "\\u{feff}a b\n"),
        (b"a b \n", "a b\\x20\n"),
        (b"a b\r\n", "a b\\r\n"),
        (b"a\xffb\n", "a\\xffb\n"),
    ];
    for (actual, shown) in table {
        let difference = compare(plain(Mode::Bytes), "a b\n", actual).unwrap();
        assert_eq!(difference.actual, shown);
    }
}

#[test]
fn late_difference_is_in_the_excerpt() {
    let before = "x\n".repeat(900) + &"é".repeat(900);
    let output = |word| format!("{before}{word}\n{}", "y\n".repeat(900));

    for mode in [Mode::Exact, Mode::Tokens] {
        let difference = compare(plain(mode), &output("right"), output("wrong")).unwrap();

        assert_eq!(difference.detail, "the output differs in line 901");
        assert!(difference.expected.contains("éright\n"));
        assert!(difference.actual.contains("éwrong\n"));
        assert!(difference.actual.len() < 200, "{}", difference.actual);
    }
}
