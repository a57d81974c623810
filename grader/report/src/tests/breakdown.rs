//! Tests of the table that explains a mark.

use super::{Format, Options, render, student};
use crate::breakdown::{self, Line};
use crate::explain;
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::locale::{self, Language};
use moulinette_model::points::Points;
use moulinette_model::rounding::Rounding;
use moulinette_model::rules::CourseRules;

fn value(line: &Line<'_>) -> f64 {
    line.value.replace('−', "-").parse().unwrap_or(0.0)
}

#[test]
fn the_lines_add_up_to_the_mark() {
    let mut card = student();
    let adjustment = Adjustment {
        exercise: Some(card.exercises[0].id.clone()),
        attempt: None,
        change: Change::Add(Points::rounded(1.5)),
        reason: "Oral exam".to_owned(),
    };
    moulinette_score::adjust(&mut card, &[adjustment], &CourseRules::default());

    for exercise in &card.exercises {
        let sum: f64 = breakdown::lines(&card, exercise).iter().map(value).sum();
        let (mark, _) = card.marks_of(exercise);
        assert_eq!(Points::rounded(sum), mark, "{}", exercise.id);
    }
}

#[test]
fn awaited_hand_marks_add_a_line_for_the_rescaling() {
    let mut card = student();
    let criterion = &mut card.exercises[1].criteria[0];
    criterion.awaiting = true;
    criterion.points.earned = Points::ZERO;

    let lines = breakdown::lines(&card, &card.exercises[1]);

    let sum: f64 = lines.iter().map(value).sum();
    assert_eq!(Points::rounded(sum), card.exercises[1].percentage);
}

#[test]
fn the_summary_names_lateness_and_penalties_and_then_the_rounding() {
    let mut card = student();
    let rounding = serde_json::json!({ "step": 0.5, "direction": "nearest" });
    card.rounding = Some(serde_json::from_value::<Rounding>(rounding).unwrap());

    let html = render(&card, Format::Html);

    let (summary, _) = html.split_once("<details").unwrap();
    let (table, footnotes) = summary.split_once("</table>").unwrap();
    for text in ["submitted 2 days late", "−2.70", "3 compiler warnings"] {
        assert!(table.contains(text), "{text}: {table}");
    }
    assert!(!table.contains("is rounded") && footnotes.contains("is rounded"));
}

#[test]
fn the_table_of_explain_fits_the_terminal() {
    for language in Language::ALL {
        for width in [40, 60, 80] {
            let options = Options {
                width,
                ..Options::default()
            };
            let text = locale::with(language, || explain(&student(), None, None, &options));

            let text = text.unwrap();
            let table = text.split("\n\n").nth(1).unwrap();
            assert!(table.contains('─'), "{table}");
            assert!(
                table.lines().all(|it| it.chars().count() <= width),
                "{table}"
            );
        }
    }
}
