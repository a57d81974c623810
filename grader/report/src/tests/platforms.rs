//! Tests of the limits and conventions of GitHub, GitLab, Artemis, Gradescope and Classroom 50.

use serde_json::Value;

use super::{Format, Options, Points, Scorecard, State, render, student};
use moulinette_model::exact::Exact;
use moulinette_model::locale::{self, Language};
use moulinette_model::points::Weight;
use moulinette_model::verdict::FindingKind;

/// Returns a scorecard with `count` copies of the exercise that has many failures.
fn many_failures(count: usize) -> Scorecard {
    let mut card = student();
    card.exercises = vec![card.exercises[0].clone(); count];
    for (index, exercise) in card.exercises.iter_mut().enumerate() {
        exercise.id = format!("ex{index:02}").parse().unwrap();
    }
    card.mark = Some(card.exercises[0].percentage);
    card
}

#[test]
fn ten_github_errors_cover_every_exercise() {
    for count in [5, 30] {
        let card = many_failures(count);
        let text = render(&card, Format::Github);
        let errors: Vec<&str> = text
            .lines()
            .filter(|line| line.starts_with("::error"))
            .collect();
        assert_eq!(errors.len(), 10);
        assert!(
            errors[..9]
                .iter()
                .all(|line| line.starts_with("::error file="))
        );
        for (index, exercise) in card.exercises.iter().enumerate() {
            assert!(
                errors[index.min(9)].contains(exercise.id.as_str()),
                "{text}"
            );
        }
    }
}

#[test]
fn findings_that_cost_nothing_are_not_ci_errors() {
    for kind in [
        FindingKind::Files,
        FindingKind::Policy,
        FindingKind::Warning,
    ] {
        let mut card = student();
        let mut finding = card.exercises[0].findings[0].clone();
        finding.kind = kind;
        card.exercises = vec![card.exercises.remove(1)];
        card.exercises[0].findings.push(finding);
        for format in [Format::Github, Format::Junit] {
            let text = render(&card, format);
            assert!(text.contains("unused variable"));
            assert!(
                !["::error ", "<failure", "<error"]
                    .iter()
                    .any(|error| text.contains(error)),
                "{text}"
            );
        }
    }
}

#[test]
fn junit_has_reasons_in_element_text() {
    let xml = render(&student(), Format::Junit);
    let text: String = xml
        .split('<')
        .filter_map(|part| Some(part.split_once('>')?.1))
        .collect();
    for reason in [
        "assertion failed",
        "used more than 512 MiB",
        "time ratio 5.21",
        "2 days late",
    ] {
        assert!(text.contains(reason), "{reason}");
    }

    assert!(!xml.contains(" message="));
}

#[test]
fn junit_names_do_not_depend_on_the_result_or_the_language() {
    let names = |card: &Scorecard| {
        let xml = render(card, Format::Junit);
        assert_eq!(
            xml.matches("<skipped").count(),
            xml.matches(" name=\"notes\"").count()
        );
        let names = xml.split(" name=\"").zip(xml.split(" name=\"").skip(1));
        let names = names.filter(|(before, _)| !before.ends_with("<property"));
        Vec::from_iter(names.map(|(_, rest)| rest.split('"').next().unwrap().to_owned()))
    };
    let mut card = student();
    // These have the same checks, and are provisional, perfect, not built, refused and missing.
    let exercises = std::mem::take(&mut card.exercises);
    let mut expected = None;
    for (mut exercise, language) in exercises.into_iter().zip(Language::ALL.into_iter().cycle()) {
        exercise.id = "ex00".parse().unwrap();
        card.exercises = vec![exercise];
        card.incomplete = language == Language::French;

        let names = locale::with(language, || names(&card));
        assert!(names.contains(&"spec/test_tick".to_owned()));
        assert_eq!(expected.get_or_insert(names.clone()), &names);
    }
}

#[test]
fn classroom50_scores_are_whole_bounded_and_add_up() {
    let mut card = many_failures(3);
    card.exercises[2].weight = Weight::new(2.0).unwrap();
    for (percentages, maximum, total, scores) in [
        ([100.0, 100.0, 100.0], 100, 100, [25, 25, 50]),
        ([110.0, 110.0, 110.0], 20, 20, [5, 5, 10]),
        ([120.0, 0.0, 50.0], 100, 55, [25, 3, 27]),
        ([10.0, 10.0, 10.0], 20, 2, [1, 0, 1]),
        // Rounding to 10 would pass.
        ([100.0, 99.0, 0.0], 20, 9, [5, 4, 0]),
        ([0.0, 0.0, 0.0], 1, 0, [0, 0, 0]),
    ] {
        for (exercise, percentage) in card.exercises.iter_mut().zip(percentages) {
            exercise.set_percentage(Exact::decimal(percentage), None);
        }
        let weighted = card
            .exercises
            .iter()
            .map(|exercise| (exercise.exact.clone(), exercise.weight));
        card.mark = Some(Exact::mean(weighted).round());

        let options = Options {
            max_score: Some(Points::from_hundredths(maximum * 100)),
            ..Options::default()
        };
        let result: Value =
            serde_json::from_str(&crate::render(&card, Format::Classroom50, &options)).unwrap();
        let tests = result["tests"].as_array().unwrap();
        let column =
            |key: &str| Vec::from_iter(tests.iter().map(|test| test[key].as_u64().unwrap()));
        assert_eq!(
            [&result["score"], &result["max-score"]],
            [total, maximum].map(Value::from).each_ref()
        );
        assert_eq!(
            column("score"),
            [&scores[..], &[0]].concat(),
            "{percentages:?}"
        );
        assert_eq!(column("max-score").iter().sum::<u64>(), maximum);
    }

    card.mark = None;
    card.incomplete = true;
    card.passed = false;
    let result: Value = serde_json::from_str(&render(&card, Format::Classroom50)).unwrap();

    assert!(result["max-score"] == 0 && result["tests"][3]["passed"] == false);
}

#[test]
fn every_format_labels_the_automatic_part_and_shows_comments() {
    let mut card = student();
    let criterion = &mut card.exercises[1].criteria[0];
    criterion.manual = true;
    criterion.comment = format!("Well\nargued {}", super::HOSTILE);
    card.automatic_only = true;

    for format in super::FORMATS
        .into_iter()
        .filter(|format| *format != Format::Json)
    {
        let text = render(&card, format);
        let comment = match format {
            Format::Html => "Well<br />\nargued",
            Format::Markdown => "Well\nargued",
            Format::Terminal | Format::Junit => "Well\n  argued",
            Format::Github => "Well%0A  argued",
            _ => "Well\\nargued",
        };
        assert!(
            text.contains("Automatic part") && text.contains(comment),
            "{text}"
        );
        assert!(
            !text.contains("pass mark") && !text.contains('\u{1b}'),
            "{text}"
        );
    }
}

#[test]
fn gradescope_tests_add_up_to_the_score_and_the_maximum() {
    let mut card = many_failures(30);
    card.exercises[3].weight = Weight::new(2.5).unwrap();
    for (max, score) in [(10_000, 1_080), (2_000, 216), (100, 11)] {
        let options = Options {
            max_score: Some(Points::from_hundredths(max)),
            ..Options::default()
        };
        let results: Value =
            serde_json::from_str(&crate::render(&card, Format::Gradescope, &options)).unwrap();
        let hundredths = |value: &Value| Points::rounded(value.as_f64().unwrap()).hundredths();
        let sum = |key: &str| {
            results["tests"]
                .as_array()
                .unwrap()
                .iter()
                .map(|test| hundredths(&test[key]))
                .sum::<u64>()
        };
        assert_eq!(
            (
                hundredths(&results["score"]),
                sum("score"),
                sum("max_score")
            ),
            (score, score, max)
        );
    }
}

#[test]
fn gradescope_hides_the_total_of_an_incomplete_or_provisional_grading() {
    let mut card = student();
    assert!(
        card.provisional
            && render(&card, Format::Gradescope).contains("\"visibility\": \"hidden\"")
    );
    card.provisional = false;

    assert!(!render(&card, Format::Gradescope).contains("\"visibility\""));

    card.mark = None;
    card.incomplete = true;
    card.exercises[4].state = State::Unfinished;
    assert!(render(&card, Format::Gradescope).contains("\"visibility\": \"hidden\""));
}

#[test]
fn markdown_fits_a_github_job_summary() {
    let mut card = many_failures(30);
    for exercise in &mut card.exercises {
        exercise.checks[1].detail = "x".repeat(40_000);
    }
    let text = render(&card, Format::Markdown);

    assert!(text.len() < 1 << 20 && text.contains("too long to show"));
}
