//! Random exchanges of worksheets, in which teachers grade and comment in Moodle, and the instructor
//! changes hand marks and sometimes gives an old download.

use super::desk::points;
use super::lms::{Lms, Source};
use super::runs::{Directory, Plan};
use crate::disk::sheet::Sheet;
use crate::export::{Review, WORKSHEET, Worksheet};
use crate::model_test::Dice;
use crate::model_test::partial;
use crate::uploads::roster::count_headings;
use crate::{RemarkKind, Update};

const PLAN: Plan = Plan {
    has_beta: false,
    maximum: 20,
    is_best: false,
    scale: 100,
};

/// The result of one export for the first student.
struct Export {
    mark: f64,
    /// The grade in the filled worksheet, out of 20.
    grade: Option<f64>,
    is_by_teacher: bool,
}

/// Runs `rescore --apply` with a worksheet that shows `grade` out of 20, last saved on this `day`.
fn export(class: &Directory, (grade, day): (Option<f64>, u32)) -> Export {
    let cell = grade.map(|it| format!("{it:.2}")).unwrap_or_default();
    let text = format!(
        "Identifier,Grade,Maximum grade,Last modified (grade)\n\
         Participant 11,{cell},20,\"Friday, {day} March 2027, 9:00 AM\"\n"
    );
    let dir = class.fixture.path("class");
    let mut worksheet = Worksheet::parse(text.as_bytes()).unwrap();
    worksheet.load_export_history(&dir, WORKSHEET).unwrap();
    let review = Review {
        worksheet: Some(worksheet.clone()),
        gradebook: None,
        allowed: Vec::new(),
    };

    let catalog = PLAN.catalog(&[]);
    let mut update = Update::begin(&dir, || {}).unwrap();
    update.confirmed = true;
    update.prepare(&PLAN.course(), &catalog).unwrap();
    update.review_export(review, &catalog).unwrap();
    partial::check_summaries(&update.class, &catalog);
    let rows = update.finish(&catalog, "test", |_| Ok(())).unwrap().rows;

    let filled = worksheet.fill(&rows, &[]).unwrap();
    filled.history.save(&dir, WORKSHEET).unwrap();
    Export {
        mark: rows[0].mark.unwrap().number(),
        grade: Sheet::parse(&filled.csv, count_headings).unwrap().lines[0][1]
            .parse()
            .ok(),
        is_by_teacher: rows[0]
            .attention
            .iter()
            .any(|it| it.concern == RemarkKind::Teacher),
    }
}

#[test]
fn only_the_last_grade_of_a_teacher_becomes_the_mark() {
    for seed in moulinette_model::testing::seeds(20) {
        let mut dice = Dice::new(seed);
        let mut lms = Lms::new(Source::Anonymous);
        lms.hand_in(0, &mut dice);
        let mut class = Directory::new();
        class.run(PLAN, &lms.download(None, true), true).unwrap();

        let mut in_moodle = (None, 1);
        let mut downloads = vec![in_moodle];
        let mut decided = None;
        for day in (2..18).step_by(2) {
            class.mark(
                "11",
                points(dice.pick(&[0.0, 5.0, 10.0, 15.0]), PLAN.maximum),
            );

            // No hand mark gives the teacher's grades. A comment changes only the time.
            let event = dice.below(6);
            match event {
                0 => {
                    decided = Some(dice.pick(&[3.25, 17.75]));
                    in_moodle = (decided, day);
                }
                1 => in_moodle.1 = day,
                _ => {}
            }

            let download = if event == 2 {
                dice.pick(&downloads)
            } else {
                in_moodle
            };
            downloads.push(download);
            let result = export(&class, download);
            assert_eq!(result.is_by_teacher, decided.is_some(), "seed {seed}");
            if let Some(grade) = decided {
                assert_eq!(
                    (result.mark, result.grade),
                    (grade * 5.0, None),
                    "seed {seed}"
                );
            }

            if let Some(grade) = result.grade {
                // Moodle stores five decimals.
                in_moodle = (Some((grade * 1e5).round() / 1e5), day + 1);
            }
            if event != 2 {
                assert_eq!(in_moodle.0, Some(result.mark / 5.0), "seed {seed}");
            }
        }
    }
}
