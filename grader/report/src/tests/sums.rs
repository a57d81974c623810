//! Tests that a student can account for every point of a report.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{Format, Options, render};
use crate::breakdown::{self, Line, Table};
use crate::hand_marks::Balance;
use crate::{explain, view};
use moulinette_model::adjustment::{Adjustment, Change, HandMark, HandMarks};
use moulinette_model::comment::Comment;
use moulinette_model::locale::Language;
use moulinette_model::points::Points;
use moulinette_model::result::Session;
use moulinette_model::rounding::{Direction, Rounding};
use moulinette_model::rubric::{Criterion, Critical};
use moulinette_model::rules::{BonusLimit, CourseRules, DeductFrom};
use moulinette_model::run_results::RunResults;
use moulinette_model::scale::Scale;
use moulinette_model::verdict::{FindingKind, Verdict};
use moulinette_score::scorecard::Scorecard;
use moulinette_score::testing::{
    check_id, criterion, exercise_id, findings, points, session, subject,
};

const CHECKS: [&str; 6] = ["spec/a", "spec/b", "spec/c", "spec/d", "spec/e", "spec/f"];

/// A course with one or two exercises, and one student's work.
#[derive(Debug, Clone)]
struct Case {
    scale: f64,
    bonus_limit: BonusLimit,
    deduct_from: DeductFrom,
    /// The points of the two automatic criteria, and of the bonus.
    worth: [u32; 3],
    /// The points out of 20 for the manual criterion, unless they are awaited.
    hand_mark: Option<u32>,
    is_submitted: bool,
    /// Whether each of [`CHECKS`] passes. The first check is critical.
    passes: [bool; 6],
    violations: u32,
    days_late: i64,
    adjustments: Vec<Change>,
    overall_adjustments: Vec<Change>,
    /// The direction in which the overall mark is rounded to half a point.
    rounding: Option<Direction>,
    /// Whether the course has a second exercise, which is solved.
    has_second_exercise: bool,
}

impl Case {
    fn perfect() -> Self {
        Self {
            scale: 100.0,
            bonus_limit: BonusLimit::None,
            deduct_from: DeductFrom::Exercise,
            worth: [50, 30, 10],
            hand_mark: Some(20),
            is_submitted: true,
            passes: [true; 6],
            violations: 0,
            days_late: 0,
            adjustments: Vec::new(),
            overall_adjustments: Vec::new(),
            rounding: None,
            has_second_exercise: false,
        }
    }

    fn rules(&self) -> CourseRules {
        let step = points(0.5);
        let mut rules = CourseRules {
            rounding: self.rounding.map(|direction| Rounding { step, direction }),
            scale: Scale::try_from(self.scale).unwrap(),
            bonus_limit: self.bonus_limit,
            ..CourseRules::default()
        };
        rules.late.due = "2027-01-10T12:00:00Z".parse().ok();
        rules.late.percent_per_day = 7.0;
        rules.late.max_days = 3;
        rules.late.deduct_from = self.deduct_from;
        rules
    }

    fn session(&self) -> Session {
        let hand_marks = self.hand_mark.map(|number| {
            let mark = HandMark {
                points: points(number.into()),
                comment: String::new(),
            };
            let by_criterion = [("design".parse().unwrap(), mark)].into();
            HandMarks::from([(exercise_id("ex00"), by_criterion)])
        });
        let time = format!("2027-01-{}T11:00:00Z", 10 + self.days_late);
        Session {
            hand_marks,
            submitted_at: time.parse().ok(),
            ..session()
        }
    }

    fn card(&self) -> Scorecard {
        let [first, second, bonus] = self.worth.map(f64::from);
        let criteria = vec![
            criterion("first", first, &CHECKS[..3]),
            criterion("second", second, &CHECKS[3..5]),
            Criterion {
                bonus: true,
                ..criterion("extra", bonus, &CHECKS[5..])
            },
            Criterion {
                manual: true,
                ..criterion("design", 20.0, &[])
            },
        ];
        let second = subject("ex01", vec![criterion("all", 100.0, &CHECKS)]);
        let mut subject = subject("ex00", criteria);
        subject.rubric = subject.rubric.with_critical(Critical {
            checks: [check_id(CHECKS[0])].into(),
            ..Critical::default()
        });

        let mut failures = Vec::new();
        for (check, passes) in CHECKS.into_iter().zip(self.passes) {
            if !passes {
                failures.push((check, Verdict::Failed));
            }
        }
        let violations = findings(FindingKind::Policy, self.violations);
        let mut result = subject.graded(Verdict::Passed, &failures, violations);
        if !self.is_submitted {
            result.results = RunResults::Missing;
        }

        let mut results = vec![result];
        if self.has_second_exercise {
            results.push(second.graded(Verdict::Passed, &[], Vec::new()));
        }

        let mut adjustments = Vec::new();
        for (exercise, changes) in [
            (Some("ex00"), &self.adjustments),
            (None, &self.overall_adjustments),
        ] {
            adjustments.extend(changes.iter().map(|&change| Adjustment {
                exercise: exercise.map(exercise_id),
                attempt: None,
                change,
                reason: "Oral exam".to_owned(),
            }));
        }

        let rules = self.rules();
        let mut card = moulinette_score::score(&results, &rules, &self.session());
        moulinette_score::adjust(&mut card, &adjustments, &rules);
        card
    }
}

fn changes() -> impl Strategy<Value = Change> {
    let points = || (1u64..600).prop_map(Points::from_hundredths);
    prop_oneof![
        points().prop_map(Change::Add),
        points().prop_map(Change::Subtract),
        points().prop_map(Change::Set),
    ]
}

prop_compose! {
    fn cases()(
        scale in prop::sample::select(&[6.0, 20.0, 100.0, 1000.0][..]),
        bonus_limit in prop::sample::select(
            &[BonusLimit::None, BonusLimit::Exercise, BonusLimit::Mark][..]
        ),
        deduct_from in prop::sample::select(&[DeductFrom::Exercise, DeductFrom::Mark][..]),
        worth in [20u32..90, 20u32..90, 1u32..30],
        hand_mark in prop::option::weighted(0.8, 0u32..=20),
        is_submitted in prop::bool::weighted(0.9),
        passes in prop_oneof![Just([true; 6]), any::<[bool; 6]>()],
        violations in prop_oneof![Just(0), 0u32..5],
        days_late in prop_oneof![Just(0), 0i64..5],
        adjustments in prop::collection::vec(changes(), 0..3),
        overall_adjustments in prop::collection::vec(changes(), 0..3),
        rounding in prop::option::of(
            prop::sample::select(&[Direction::Nearest, Direction::Up, Direction::Down][..])
        ),
        has_second_exercise in any::<bool>(),
    ) -> Case {
        Case {
            scale,
            bonus_limit,
            deduct_from,
            worth,
            hand_mark,
            is_submitted,
            passes,
            violations,
            days_late,
            adjustments,
            overall_adjustments,
            rounding,
            has_second_exercise,
        }
    }
}

/// Returns the hundredths of a point that a reader sees in `line`.
fn shown(line: &Line<'_>) -> i64 {
    let digits = line.value.replace('−', "-").replace('.', "");
    digits.parse().unwrap_or(0)
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 1000,
        rng_seed: RngSeed::Fixed(0),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_rows_add_up_to_the_mark_and_rounding_hides_nothing(case in cases()) {
        let card = case.card();
        let card = card.for_display(Language::English);
        let exercise = &card.exercises[0];

        let lines = breakdown::lines(&card, exercise);

        let mark = shown(&breakdown::result(&card, exercise));
        prop_assert_eq!(lines.iter().map(shown).sum::<i64>(), mark);
        prop_assert!(mark == 0 || view::listed(&card).any(|it| it.id == exercise.id));

        let rounding = lines.iter().find(|line| line.label == "Rounding");
        let most = 4 * (case.scale as i64 / 100).max(1);
        prop_assert!(rounding.map_or(0, shown).abs() <= most);

        let has_limit = lines.iter().any(|line| line.label.starts_with("Limited"));
        prop_assert!(!has_limit || case.bonus_limit == BonusLimit::Exercise);
    }

    #[test]
    fn the_last_table_adds_up_to_the_overall_mark(case in cases()) {
        let card = case.card();
        let card = card.for_display(Language::English);
        let mark = card.mark.unwrap().hundredths() as i64;

        let table = if case.has_second_exercise {
            breakdown::summarize(&card)
        } else {
            breakdown::table(&card, &card.exercises[0])
        };

        let Some(Table { mut lines, result }) = table else {
            prop_assert_eq!(mark, 0);
            return Ok(());
        };
        prop_assert_eq!(shown(&result), mark);
        lines.retain(|line| !line.is_subtotal);
        let sum: i64 = lines.iter().map(shown).sum();
        let is_plain_mean = case.has_second_exercise && lines.is_empty();
        prop_assert!(sum == mark || is_plain_mean);

        // The line on rounding must not stand for another step.
        let steps = breakdown::summarize(&card).map_or(Vec::new(), |table| table.lines);
        let rounding = steps.iter().find(|line| line.label == "Rounding");
        let most = if case.rounding.is_some() { 50 } else { 0 };
        prop_assert!(rounding.map_or(0, shown).abs() <= most);
    }
}

#[test]
fn each_table_ends_in_the_mark_after_lateness_rounding_and_adjustments() {
    for has_second_exercise in [false, true] {
        let card = Case {
            scale: 20.0,
            bonus_limit: BonusLimit::Exercise,
            deduct_from: DeductFrom::Mark,
            days_late: 2,
            rounding: Some(Direction::Nearest),
            overall_adjustments: vec![Change::Subtract(points(1.25))],
            has_second_exercise,
            ..Case::perfect()
        }
        .card();
        let rows = [
            ("Submitted 2 days late", "−2.80"),
            ("Rounding", "−0.20"),
            ("Adjusted by the instructor", "−1.25"),
            ("Overall mark", "15.75"),
        ];

        let html = render(&card, Format::Html).replace("<tr", "\n<tr");
        let (overview, details) = html.split_once("<details").unwrap();
        let explained = explain(&card, None, None, &Options::default()).unwrap();
        let markdown = render(&card, Format::Markdown);
        let mut texts = vec![overview, &explained, &markdown];
        texts.extend((!has_second_exercise).then_some(details));

        for text in texts {
            let mut lines = text.lines();
            for (label, value) in rows {
                let is_row = |line: &str| line.contains(label) && line.contains(value);
                assert!(lines.any(is_row), "{label}: {text}");
            }
        }
        assert!(details.contains("Mark of the exercise") && !details.contains(">Mark<"));
    }
}

#[test]
fn the_bonus_limit_is_shown_where_it_applies() {
    let row = "Limited to 100, bonus included</th><td class=\"number bad\">−10.00";
    let footnote = "The mean of the exercises is 110, and the overall mark is limited to 100";

    for (bonus_limit, expected) in [
        (BonusLimit::None, [false, false, false]),
        (BonusLimit::Exercise, [true, false, false]),
        (BonusLimit::Mark, [false, true, true]),
    ] {
        for days_late in [0, 1] {
            let case = Case {
                bonus_limit,
                days_late,
                deduct_from: DeductFrom::Mark,
                ..Case::perfect()
            };

            let html = render(&case.card(), Format::Html);

            let (_, table) = html.split_once("<details").unwrap();
            let (exercise, overall) = table
                .split_once("class=\"subtotal\"")
                .unwrap_or((table, ""));
            let found = [
                exercise.contains(row),
                overall.contains(row),
                html.contains(footnote),
            ];
            assert_eq!(found, expected, "{case:?}");
        }
    }
}

#[test]
fn an_adjusted_exercise_has_a_row_although_it_was_not_submitted() {
    let card = Case {
        is_submitted: false,
        hand_mark: None,
        adjustments: vec![Change::Add(points(30.0))],
        ..Case::perfect()
    }
    .card();

    let html = render(&card, Format::Html);
    let (overview, details) = html.split_once("<details").unwrap();
    assert!(overview.contains("ex00 Title") && overview.contains("+30.00"));
    assert!(details.contains("Adjusted by the instructor") && details.contains("+30.00"));

    let explained = explain(&card, None, None, &Options::default()).unwrap();
    for text in [
        render(&card, Format::Terminal),
        render(&card, Format::Markdown),
        explained,
    ] {
        let is_row = |line: &str| line.contains("ex00 Title") && line.contains("30.00");
        assert!(text.lines().any(is_row), "{text}");
    }
}

/// Returns a scorecard whose manual criterion has `earned` points of 20, with one comment for each
/// of `changes`.
fn marked(earned: u32, changes: &[f64]) -> Scorecard {
    let mut card = Case {
        hand_mark: Some(earned),
        ..Case::perfect()
    }
    .card();

    for &change in changes {
        card.exercises[0].comments.push(Comment {
            criterion: "design".parse().ok(),
            place: None,
            text: "Example".to_owned(),
            deducted: (change < 0.0).then(|| points(-change)),
            added: (change > 0.0).then(|| points(change)),
        });
    }
    card
}

#[test]
fn typed_points_and_deductions_add_up_to_the_hand_mark() {
    let assessment = "The marker's overall assessment, besides the comments";
    let floor = "A criterion never goes below 0";
    let ceiling = "A criterion never goes above its maximum";

    for (earned, changes, expected) in [
        (18, &[][..], None),
        (17, &[-3.0], None),
        (15, &[-3.0], Some((assessment, "−2 points"))),
        (16, &[-3.0, 4.0], Some((assessment, "−5 points"))),
        (0, &[-15.0, -9.0], Some((floor, "+4 points"))),
        (20, &[-1.0, 4.0], Some((ceiling, "−3 points"))),
        (
            10,
            &[-3.33, -3.33, -3.33],
            Some(("Rounding", "−0.01 points")),
        ),
    ] {
        let card = marked(earned, changes);
        let exercise = &card.exercises[0];

        let balance = Balance::of(exercise, &exercise.criteria[3], card.scale);

        assert_eq!(balance.is_some(), expected.is_some(), "{changes:?}");
        let Some((label, points)) = expected else {
            continue;
        };
        let html = render(&card, Format::Html);
        let (_, row) = html.rsplit_once("remark-row\"").unwrap();
        let (row, _) = row.split_once("</section>").unwrap();
        assert!(row.contains(label) && row.contains(points), "{row}");

        let terminal = render(&card, Format::Terminal);
        assert!(
            terminal.contains(&format!("{label}: {points}")),
            "{terminal}"
        );
    }
}

#[test]
fn the_row_of_a_manual_criterion_links_to_its_comments() {
    let html = render(&marked(17, &[-3.0]), Format::Html);
    assert!(html.contains("<a href=\"#ex00:design\">Read the comments</a>"));
    assert!(html.contains("id=\"ex00:design\""));

    let without_comments = render(&marked(17, &[]), Format::Html);
    assert!(!without_comments.contains("ex00:design"));
}
