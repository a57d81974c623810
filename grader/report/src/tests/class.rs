//! Tests of the class page's statistics. `.ci/browser` tests the page in a browser.

use super::sample::card;
use crate::class::{ClassPage, Results, Student};
use crate::figures::Standing;
use moulinette_model::adjustment::AppliedAdjustment;
use moulinette_model::locale::{self, Language};
use moulinette_model::points::Points;
use moulinette_model::rounding::{Direction, Rounding};
use moulinette_model::verdict::Verdict;
use moulinette_score::scorecard::{CapScore, MissingCompletion, Scorecard, State};

/// Returns a scorecard with checks `hidden/c0` to `hidden/c19`, all passed but those in `open`.
fn with_verdict(verdict: Verdict, open: &[usize]) -> Scorecard {
    let mut card = card();
    card.exercises
        .retain(|exercise| exercise.state == State::Graded);
    card.exercises.truncate(1);
    let checks = &mut card.exercises[0].checks;
    let model = checks
        .iter()
        .find(|check| check.counterexample.is_some())
        .expect("a counterexample");
    *checks = vec![model.clone(); 20];
    for (at, check) in checks.iter_mut().enumerate() {
        check.id = format!("hidden/c{at}").parse().expect("a check ID");
        check.verdict = if open.contains(&at) {
            verdict
        } else {
            Verdict::Passed
        };
    }
    card.mark = Some(Points::rounded(100.0 - 5.0 * open.len() as f64));
    card
}

fn failing(checks: &[usize]) -> Option<Scorecard> {
    Some(with_verdict(Verdict::Failed, checks))
}

/// Renders one section for a class that has each scorecard the given number of times. Returns an
/// empty text if the page lacks the section.
fn section(id: &str, class: &[(usize, Option<Scorecard>)]) -> String {
    let mut page = ClassPage::default();
    for (count, card) in class {
        for _ in 0..*count {
            page.add(Student::default(), card.as_ref().map(Results::of));
            page.figures
                .add(match card.as_ref().and_then(|it| it.mark) {
                    Some(mark) => Standing::Marked {
                        mark,
                        passed: Some(true),
                    },
                    None => Standing::Unmarked,
                });
        }
    }
    let html = page.render("");
    let Some((_, rest)) = html.split_once(&format!("<section id=\"{id}\">")) else {
        return String::new();
    };
    rest.split_once("</section>").expect("its end").0.to_owned()
}

#[test]
fn sections_without_contents_are_left_out() {
    let class = [(3, failing(&[]))];

    for id in ["attention", "suspects", "failures", "uncounted"] {
        assert_eq!(section(id, &class), "", "{id}");
    }
    assert!(!section("students", &class).contains("Days late"));
    assert!(!section("uploads", &class).contains("Team"));
}

#[test]
fn the_table_says_how_the_overall_mark_is_rounded() {
    let mut card = with_verdict(Verdict::Passed, &[]);
    assert!(!section("students", &[(1, Some(card.clone()))]).contains("rounded"));

    card.rounding = Some(Rounding {
        step: Points::rounded(0.5),
        direction: Direction::Nearest,
    });
    let html = section("students", &[(1, Some(card))]);
    assert!(html.contains("nearest multiple of 0.5. "), "{html}");
}

#[test]
fn marks_have_two_decimals_in_each_language() {
    let mut card = with_verdict(Verdict::Passed, &[]);
    card.scale = 20.0.try_into().unwrap();
    card.exercises[0].provisional = false;
    card.exercises[0].set_percentage(Points::rounded(37.35).into(), None);
    let class = [(1, Some(card))];

    for (language, mark) in [(Language::English, ">7.47<"), (Language::French, ">7,47<")] {
        let html = locale::with(language, || section("students", &class));
        assert_eq!(html.matches(mark).count(), 2, "{html}");
    }
}

#[test]
fn students_without_a_mark_do_not_lower_the_mean() {
    let html = section(
        "marks",
        &[(1, failing(&[])), (1, failing(&[1, 2])), (5, None)],
    );
    for figure in [
        "No mark</dt><dd>5<",
        "Mean</dt><dd>95.00<",
        "Median</dt><dd>95.00<",
        "histogram",
    ] {
        assert!(html.contains(figure), "{figure}: {html}");
    }

    assert!(!section("marks", &[]).contains("Mean"));
}

#[test]
fn capped_and_adjusted_marks_have_words_signs_and_a_key() {
    let plain = with_verdict(Verdict::Failed, &[0]);
    let mut card = plain.clone();
    card.exercises[0].provisional = false;
    card.exercises[0].checks[0].critical = true;
    card.exercises[0].cap = Some(CapScore {
        limit: Points::rounded(70.0),
        uncapped: Points::FULL,
        scaled: Points::rounded(70.0),
        checks: vec!["hidden/c0".parse().unwrap()],
    });
    card.adjustments.push(AppliedAdjustment {
        exercise: None,
        before: Points::ZERO,
        after: Points::FULL,
        reason: "Oral exam".to_owned(),
    });
    let class = [(1, Some(card))];

    for (language, texts) in [
        (
            Language::English,
            ["<small>capped, adjusted<", "▼ capped", "✎ adjusted"],
        ),
        (
            Language::French,
            ["<small>plafonné, ajusté<", "▼ plafonné", "✎ ajusté"],
        ),
    ] {
        let html = locale::with(language, || section("students", &class));
        for text in texts.into_iter().chain(["signs=\"▼\"", "signs=\"✎\""]) {
            assert_eq!(html.matches(text).count(), 1, "{text}: {html}");
        }
    }
    assert!(!section("students", &[(1, Some(plain))]).contains(['▼', '✎']));
}

#[test]
fn a_check_that_waits_for_a_completion_is_no_failure() {
    for is_provisional in [false, true] {
        let mut card = with_verdict(Verdict::NotCompiled, &[7]);
        card.exercises[0].provisional = is_provisional;
        card.exercises[0].missing_completion = Some(MissingCompletion {
            text: String::new(),
            text_translations: Default::default(),
            declarations: String::new(),
            cause: String::new(),
        });

        let html = section("failures", &[(2, Some(card))]);

        assert_eq!(html.is_empty(), is_provisional, "{html}");
    }
}

#[test]
fn only_a_provisional_exercise_has_an_asterisk() {
    for is_provisional in [false, true] {
        let mut card = with_verdict(Verdict::Passed, &[]);
        card.exercises[0].provisional = is_provisional;

        let html = section("students", &[(1, Some(card))]);
        assert_eq!(html.contains("*</a>"), is_provisional, "{html}");
    }
}

#[test]
fn a_check_is_suspect_only_if_strong_students_fail_it() {
    let class = [
        (12, failing(&[])),
        (8, failing(&[0])),
        (20, failing(&[1, 2, 3, 4, 5, 6])),
    ];
    let html = section("suspects", &class);

    assert!(
        html.contains("hidden/c0") && html.contains("8 of 20"),
        "{html}"
    );
    assert_eq!(html.matches("hidden/c").count(), 1, "{html}");
}

#[test]
fn a_check_that_everyone_fails_is_suspect() {
    assert!(section("suspects", &[(5, failing(&[7]))]).contains("hidden/c7"));
}

#[test]
fn inconclusive_checks_are_not_failures() {
    let class = [(10, Some(with_verdict(Verdict::Inconclusive, &[0])))];
    assert!(!section("suspects", &class).contains("hidden/c0"));
    assert!(section("failures", &class).is_empty());
}

#[test]
fn groups_share_all_failures_and_show_one_counterexample() {
    let html = section(
        "failures",
        &[
            (2, failing(&[1])),
            (3, failing(&[1, 2])),
            (1, failing(&[3])),
        ],
    );
    let position = |text: &str| html.find(text).unwrap_or_else(|| panic!("{text}: {html}"));

    assert!(position("3 students") < position("2 students"));
    assert!(position("2 students") < position("In no group"));
    assert_eq!(html.matches("c0.merge(").count(), 2, "{html}");
}

#[test]
fn a_criterion_has_the_mean_of_the_submitted_work_on_the_scale() {
    let earning = |points: f64, change: fn(&mut Scorecard)| {
        let mut card = with_verdict(Verdict::Passed, &[]);
        card.scale = 20.0.try_into().unwrap();
        let criteria = &mut card.exercises[0].criteria;
        criteria.truncate(1);
        criteria[0].points.earned = Points::rounded(points);
        criteria[0].points.possible = Points::rounded(40.0);
        change(&mut card);
        (1, Some(card))
    };
    let class = [
        earning(40.0, |card| {
            card.exercises[0].checks[0].critical = true;
            card.exercises[0].checks[0].verdict = Verdict::Failed;
            card.exercises[0].cap = Some(CapScore {
                limit: Points::ZERO,
                uncapped: Points::FULL,
                scaled: Points::ZERO,
                checks: Vec::new(),
            });
        }),
        earning(5.0, |_| ()),
        earning(0.0, |card| card.exercises[0].state = State::BuildFailed),
        earning(0.0, |card| card.exercises[0].criteria[0].awaiting = true),
        earning(0.0, |card| card.exercises[0].state = State::Missing),
        (1, None),
    ];

    let html = section("criteria", &class);

    for part in [
        ">3.00 <", ">/ 8<", ">38% <", ">3</td>", "25% of", "(1 of 4)",
    ] {
        assert!(html.contains(part), "{part}: {html}");
    }
    let row = "Share capped</th><td>25%</td><td>25%</td>";
    assert!(section("students", &class).contains(row));
}

#[test]
fn only_a_long_table_scrolls_and_it_says_so() {
    let short = section("students", &[(15, None)]);
    assert!(short.contains("scroll whole") && !short.contains("Scroll inside"));

    let long = section("students", &[(41, None)]);
    assert!(!long.contains("scroll whole") && long.contains("has 41 rows"));
}
