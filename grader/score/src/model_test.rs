//! Compares dates and marks with a model of the manual that shares no code with the grader.
//!
//! The model counts in whole numbers, and has its own table of the clock changes in Paris. The
//! grader gets the same course as TOML.

use jiff::Timestamp;
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};

use super::testing::{Subject, criterion, exercise_id, findings, session, subject};
use super::{late, score};
use moulinette_course::config;
use moulinette_model::exact::Exact;
use moulinette_model::rules::CourseRules;
use moulinette_model::verdict::{FindingKind, Verdict};

const HOUR: i64 = 3600;
const DAY: i64 = 24 * HOUR;
/// Paris has winter time from 2026-10-25T01:00Z to 2027-03-28T01:00Z.
const WINTER: std::ops::Range<i64> = 1_792_890_000..1_806_195_600;
const LETTERS: &str = "letter = [{ letter = 'A', from = 82.5 }, { letter = 'F', from = 0 }]";

fn parse(text: &str) -> Option<CourseRules> {
    let text = format!("pass_mark = 50\ntime_zone = 'Europe/Paris'\n{LETTERS}\n{text}");
    config::course("", &text, &["ex00".to_owned(), "ex01".to_owned()]).ok()
}

fn time(second: i64) -> Timestamp {
    Timestamp::from_second(second).unwrap()
}

fn offset(second: i64) -> i64 {
    if WINTER.contains(&second) {
        HOUR
    } else {
        2 * HOUR
    }
}

#[test]
fn every_combination_of_date_keys_matches_the_model() {
    let id = exercise_id("ex00");
    let first = WINTER.end - 1;
    for combination in 0..3i64.pow(5) {
        // Each of five keys is absent or has one of two dates. The keys 0 and 2 are the releases of
        // two assignments, 1 and 3 their due dates, and 4 the course's due date.
        let date = |key: u32| {
            Some(first - 1 + combination / 3i64.pow(key) % 3).filter(|date| *date >= first)
        };
        let line = |name: &str, key| {
            let local =
                date(key).map(|date| time(date + offset(date)).to_string().replace('Z', ""));
            local
                .map(|local| format!("{name} = {local}\n"))
                .unwrap_or_default()
        };

        let mut text =
            "[late]\ngrace_minutes = 0\npercent_per_day = 1\nmax_days = 1\nfloor = 0\n".to_owned();
        text += &line("due", 4);
        for key in [0, 2] {
            text += &format!("[[assignment]]\nname = '{key}'\nexercises = ['ex00']\n");
            text += &(line("release", key) + &line("due", key + 1));
        }

        let due = |key: u32| date(key + 1).or(date(4));
        let is_possible =
            |key| due(key).is_none_or(|due| date(key).is_none_or(|release| release < due));
        let rules = parse(&text);
        assert_eq!(rules.is_some(), is_possible(0) && is_possible(2), "{text}");
        let Some(mut rules) = rules else { continue };

        let dated = Vec::from_iter(
            [0, 2]
                .into_iter()
                .filter(|key| date(*key).or(date(key + 1)).is_some()),
        );
        let is_clear = dated.iter().all(|key| due(*key) == due(dated[0]));
        assert_eq!(rules.require_one_due_date(&id).is_ok(), is_clear, "{text}");
        let expected = due(dated.first().copied().unwrap_or(0));
        assert!(!is_clear || rules.due(&id) == expected.map(time), "{text}");

        for now in first - 1..=first + 1 {
            let is_open = |key: &u32| date(*key).is_none_or(|release| release <= now);
            // An assignment without dates has no say beside one with dates.
            let is_released = dated.is_empty() || dated.iter().any(is_open);
            assert_eq!(rules.is_released(&id, time(now)), is_released, "{text}");
        }
        for key in [0, 2] {
            rules.selected_assignment = Some(key.to_string());
            assert_eq!(rules.due(&id), due(key).map(time), "{text}");
        }
    }
}

#[test]
fn late_days_match_the_model_around_clock_changes() {
    let policy = "late = { grace_minutes = 30, percent_per_day = 10, max_days = 9, floor = 0 }";
    let mut rules = parse(policy).unwrap();
    let half_hours = |change: i64| (-110..4).map(move |step| change + step * HOUR / 2);
    for due in [WINTER.start, WINTER.end].into_iter().flat_map(half_hours) {
        rules.late.due = Some(time(due));
        // A repeated time counts when it first occurs, and a skipped one an hour later.
        let end = |days: i64| {
            let summer = due + offset(due) + days * DAY - 2 * HOUR;
            if offset(summer) == 2 * HOUR {
                summer
            } else {
                summer + HOUR
            }
        };

        let edges = [due, due + HOUR / 2, end(1), end(2), end(3)];
        for submitted in edges
            .into_iter()
            .flat_map(|edge| [-HOUR, -1, 0, 1, HOUR].map(|shift| edge + shift))
        {
            let expected = (1..).find(|days| submitted <= end(*days));
            let late = late::assess(
                &rules,
                &exercise_id("ex00"),
                &Exact::hundred(),
                time(submitted),
            );
            assert_eq!(
                late.map(|late| i64::from(late.days)),
                expected.filter(|_| submitted > due + HOUR / 2),
                "due {}, submitted {}",
                time(due),
                time(submitted)
            );
        }
    }
}

/// The model's points are multiples of one over this, which all divisors of the test divide.
const UNIT: i128 = 720_720 * 720_720 * 10_000;

fn pick<T: Copy>(random: &mut TestRng, values: &[T]) -> T {
    values[random.next_u32() as usize % values.len()]
}

/// An exercise with a random rubric and random verdicts.
struct Sample {
    subject: Subject,
    failed: Vec<(&'static str, Verdict)>,
    warnings: u32,
    /// The points after the penalties, times [`UNIT`].
    points: i128,
}

/// Draws three criteria of three checks each. The last is a bonus, and the first may be voided.
fn sample(id: &str, rules: &CourseRules, random: &mut TestRng) -> Sample {
    const CHECKS: [[&str; 3]; 3] = [
        ["spec/a", "spec/b", "spec/c"],
        ["spec/d", "spec/e", "spec/f"],
        ["spec/g", "spec/h", "spec/i"],
    ];
    let first = pick(random, &[10, 25, 30, 45]);
    let cap = pick(random, &[4281, 4998, 10_000]);
    let is_voided = pick(random, &[false, false, true]);
    let mut text = format!(
        "exercise = '{id}'\ncritical = ['spec/d']\ncritical_cap = {}\n",
        cap as f64 / 100.0
    );
    if is_voided {
        text += "void = { 'spec/a' = 'x', 'spec/b' = 'x', 'spec/c' = 'x' }\n";
    }

    let mut failed = Vec::new();
    let mut sum = 0;
    for (at, (checks, points)) in CHECKS.into_iter().zip([first, 100 - first, 7]).enumerate() {
        let rule = pick(random, &["proportional", "proportional", "all-or-nothing"]);
        text += &format!(
            "[[criterion]]\nid = 'c{at}'\ntitle = 'x'\nchecks = {checks:?}\nrule = '{rule}'\n"
        );
        text += &format!("points = {points}\nbonus = {}\n", at == 2);

        let mut passed = 0;
        let mut total = 0;
        for check in checks {
            let tenths: i128 = pick(random, &[1, 2, 3, 5]);
            text += &format!("weights.'{check}' = 0.{tenths}\n");
            total += tenths;
            match pick(random, &[true, true, true, false]) {
                true => passed += tenths,
                false => failed.push((check, Verdict::Failed)),
            }
        }

        if rule == "proportional" || passed == total {
            let earned = UNIT * points * passed / total;
            sum += match at {
                0 if is_voided => 0,
                1 if is_voided => earned * 100 / points,
                _ => earned,
            };
        }
    }
    if failed.contains(&("spec/d", Verdict::Failed)) {
        sum = sum.min(UNIT * 100) * cap / 10_000;
    }

    let mut subject = subject(id, vec![criterion("all", 100.0, CHECKS.as_flattened())]);
    subject.rubric =
        config::rubric("", &text, &subject.exercise.id, &subject.checks, rules).unwrap();
    let warnings = pick(random, &[0, 0, 1, 5]);
    Sample {
        subject,
        failed,
        warnings,
        points: (sum - UNIT * (i128::from(warnings) * 25).min(100) / 100).max(0),
    }
}

#[test]
fn marks_match_the_model_and_halves_are_rounded_up() {
    let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32]);
    let mut halves = 0;
    for _ in 0..1000 {
        let random = &mut random;
        let scale = pick(random, &[6, 20, 100]);
        let limit = pick(random, &["none", "exercise", "mark"]);
        let weight = pick(random, &[1, 10, 30]);
        let rate = pick(random, &[33, 100, 125]);
        let days: i64 = pick(random, &[0, 0, 0, 1, 3, 6, 7]);

        let rules = parse(&format!(
            "scale = {scale}\nbonus_limit = '{limit}'\nweights.ex00 = {}\n\
             penalties.warning = {{ each = 0.25, cap = 1 }}\n\
             [late]\ngrace_minutes = 0\npercent_per_day = {}\nmax_days = 6\nfloor = 30.5\ndue = {}",
            weight as f64 / 10.0,
            rate as f64 / 10.0,
            time(WINTER.start + DAY),
        ));
        let rules = rules.unwrap();
        let mut session = session();
        session.submitted_at = Some(time(WINTER.start + DAY + days * DAY));

        let samples = ["ex00", "ex01"].map(|id| sample(id, &rules, random));
        let results = samples.each_ref().map(|sample| {
            let findings = findings(FindingKind::Warning, sample.warnings);
            sample
                .subject
                .graded(Verdict::Passed, &sample.failed, findings)
        });
        let card = score(&results, &rules, &session);

        // The exact percentage is `above / below`. The mark is in hundredths, and halves are
        // rounded up.
        let most = if limit == "exercise" {
            100 * UNIT
        } else {
            i128::MAX
        };
        let kept = if days > 6 {
            0
        } else {
            (1000 - rate * i128::from(days)).max(305)
        };
        let first = samples[0].points.min(most) * kept;
        let second = samples[1].points.min(most) * kept;
        let mut above = first * weight + second * 10;
        let below = UNIT * 1000 * (weight + 10);
        if limit == "mark" {
            above = above.min(100 * below);
        }
        let mark = (2 * above * scale + below) / (2 * below);
        halves += usize::from(2 * above * scale % (2 * below) == below);

        assert_eq!(
            card.mark.map(|mark| i128::from(mark.hundredths())),
            Some(mark),
            "{card:#?}"
        );
        assert_eq!(card.passed, 2 * mark >= 100 * scale);
        assert_eq!(
            card.letter.as_deref() == Some("A"),
            10 * mark >= 825 * scale
        );
    }
    assert!(
        halves >= 10,
        "only {halves} marks are halfway between two hundredths"
    );
}
