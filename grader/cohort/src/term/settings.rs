//! Finds the `course.toml` of a term, and compares it with those of the classes.

use super::assignment::Graded;
use crate::{Attention, CohortError, Concern, changes};
use moulinette_course::Course;
use moulinette_course::catalog::read_rules;
use moulinette_model::points::Weight;
use moulinette_model::rules::CourseRules;

const FILE: &str = "course.toml";
/// The path of [`FILE`] in a course.
const PATH: &str = "rubrics/course.toml";

/// Returns the rules of the term, with remarks on them. `edited` is the course with the files of
/// `--rubrics` applied.
///
/// The rules of each class come from the first `course.toml` that exists of these: the one from
/// `--rubrics`, the class's own, and the course's. Fails unless the classes agree on the settings
/// that the total depends on.
pub(super) fn resolve(
    assignments: &[Graded],
    edited: &Course,
) -> Result<(CourseRules, Vec<Attention>), CohortError> {
    let mut rules_by_class = Vec::new();
    let mut notes = Vec::new();
    for (index, graded) in assignments.iter().enumerate() {
        require_new_assignment(graded, &assignments[..index])?;

        // `apply_own` puts the class's own files into `course`, but keeps those from `--rubrics`.
        let mut course = edited.clone();
        graded
            .class
            .manifest
            .rubrics
            .apply_own(&mut course, &graded.class.dir);
        let rules = read_rules(&course).map_err(|error| CohortError::Input(error.to_string()))?;
        let course_toml_label = course.label(PATH);
        require_class_fits_rules(graded, &rules, &course_toml_label)?;

        notes.extend(report_unapplied_changes(graded, &course));
        rules_by_class.push(rules);
    }

    let rules = require_agreement(rules_by_class, assignments)?;
    notes.extend(report_ineffective_settings(&rules, assignments));
    Ok((rules, notes))
}

/// Fails if one of the `earlier` classes is for the same assignment.
fn require_new_assignment(graded: &Graded, earlier: &[Graded]) -> Result<(), CohortError> {
    let Some(other) = earlier.iter().find(|other| other.name == graded.name) else {
        return Ok(());
    };
    Err(CohortError::Input(format!(
        "`{}` and `{}` both hold `{}`; give one class per assignment, with all its students",
        other.class.dir.display(),
        graded.class.dir.display(),
        graded.name
    )))
}

/// Fails if the marks of a class cannot enter a total with these `rules`, which come from `file`.
fn require_class_fits_rules(
    graded: &Graded,
    rules: &CourseRules,
    file: &str,
) -> Result<(), CohortError> {
    let dir = graded.class.dir.display();

    let names_an_assignment = graded.class.manifest.assignment.is_some();
    let is_in_rules = rules
        .assignments
        .iter()
        .any(|known| known.name == graded.name);
    if names_an_assignment && !is_in_rules {
        return Err(CohortError::Input(format!(
            "`{dir}` holds the assignment `{}`, which `{file}` lacks; add it there",
            graded.name
        )));
    }

    if graded.rules.scale != rules.scale {
        return Err(CohortError::Input(format!(
            "`{dir}` has marks out of {}, but `{file}` has `scale = {}`; apply that file with `moulinette rescore`",
            graded.rules.scale, rules.scale
        )));
    }
    Ok(())
}

/// Reports each setting of `course` that differs from those with which the class was scored.
fn report_unapplied_changes(graded: &Graded, course: &Course) -> Vec<Attention> {
    let manifest = &graded.class.manifest;
    let new_text = course.text(PATH).unwrap_or_default();

    let mut notes = Vec::new();
    for change in changes::in_rubric(FILE, manifest.rubrics.text(FILE), &new_text, manifest) {
        let text = format!(
            "its marks do not reflect `{change}`; run `moulinette rescore {} --apply` with the same `--rubrics` \
             and `--course`",
            graded.class.dir.display()
        );
        notes.push(graded.note(Concern::Pending, &text));
    }
    notes
}

/// Returns the rules of the last class, provided that those of the others give the same totals.
/// `rules_by_class` has an element for each of `assignments`.
fn require_agreement(
    mut rules_by_class: Vec<CourseRules>,
    assignments: &[Graded],
) -> Result<CourseRules, CohortError> {
    let Some(last_rules) = rules_by_class.pop() else {
        return Err(CohortError::Input("give at least one class".to_owned()));
    };
    let last_class = &assignments[assignments.len() - 1].class;

    for (rules, graded) in rules_by_class.iter().zip(assignments) {
        if let Some(setting) = first_difference(&last_rules, rules, assignments) {
            return Err(CohortError::Input(format!(
                "`{}` and `{}` were graded with different {setting}; give the {FILE} of the term with `--rubrics`",
                graded.class.dir.display(),
                last_class.dir.display(),
            )));
        }
    }
    Ok(last_rules)
}

/// Names a setting of the total that differs.
fn first_difference(
    a: &CourseRules,
    b: &CourseRules,
    assignments: &[Graded],
) -> Option<&'static str> {
    let weights_differ = assignments
        .iter()
        .any(|graded| a.assignment_weight(&graded.name) != b.assignment_weight(&graded.name));

    if a.term != b.term {
        Some("`[term]` tables")
    } else if a.scale != b.scale {
        Some("scales")
    } else if a.pass_mark != b.pass_mark {
        Some("pass marks")
    } else if a.letters != b.letters {
        Some("letters")
    } else if weights_differ {
        Some("weights of assignments")
    } else {
        None
    }
}

/// Reports settings that have less effect than they seem to.
fn report_ineffective_settings(rules: &CourseRules, assignments: &[Graded]) -> Vec<Attention> {
    let mut notes = Vec::new();

    for known in &rules.assignments {
        // A course may define more assignments than one term uses. One is taken to belong to this
        // term if it was given a due date, or a weight other than the default.
        let is_in_this_term = known.due.is_some() || known.weight != Weight::ONE;
        let has_class = assignments.iter().any(|graded| graded.name == known.name);
        if is_in_this_term && !has_class {
            let text = format!(
                "{}: no class was given for it, so it is not in the total",
                known.name
            );
            notes.push(Attention::new(Concern::Ignored, text));
        }
    }

    for graded in assignments {
        if graded.class.manifest.assignment.is_none() {
            let text = format!(
                "graded without `--assignment`, so it is named after its directory and weighs {}",
                rules.assignment_weight(&graded.name).number()
            );
            notes.push(graded.note(Concern::Ignored, &text));
        }
    }

    if rules.term.drop_lowest as usize >= assignments.len() {
        let text = "`drop_lowest` would leave no mark, so each student's highest one counts";
        notes.push(Attention::new(Concern::Ignored, text));
    }
    notes
}
