//! Finds the `course.toml` of a term, and compares it with those of the classes.

use super::assignment::Graded;
use crate::{Attention, CohortError, Concern, changes};
use moulinette_course::Course;
use moulinette_course::catalog::read_rules;
use moulinette_model::points::Weight;
use moulinette_model::rules::CourseRules;

const FILE: &str = "course.toml";

/// Returns the rules of the term, with remarks on them.
///
/// For each class, the first of these files counts: the one that `edited` has from `--rubrics`, the
/// class's own, and the course's. They must all agree on what the total depends on.
pub(super) fn resolve(
    assignments: &[Graded],
    edited: &Course,
) -> Result<(CourseRules, Vec<Attention>), CohortError> {
    let (mut all, mut notes) = (Vec::new(), Vec::new());
    for (at, graded) in assignments.iter().enumerate() {
        let (dir, manifest) = (&graded.class.dir, &graded.class.manifest);
        if let Some(other) = assignments[..at]
            .iter()
            .find(|other| other.name == graded.name)
        {
            return Err(CohortError::Input(format!(
                "`{}` and `{}` both hold `{}`; give one class per assignment, with all its students",
                other.class.dir.display(),
                dir.display(),
                graded.name
            )));
        }
        let mut course = edited.clone();
        manifest.rubrics.apply_own(&mut course, dir);
        let rules = read_rules(&course).map_err(|error| CohortError::Input(error.to_string()))?;
        let path = format!("rubrics/{FILE}");
        check_class(graded, &rules, &course.label(&path))?;
        let text = course.text(&path).unwrap_or_default();
        for change in changes::in_rubric(FILE, manifest.rubrics.text(FILE), &text, manifest) {
            let text = format!(
                "its marks do not reflect `{change}`; run `moulinette rescore {} --apply` with the same `--rubrics` \
                 and `--course`",
                dir.display()
            );
            notes.push(graded.note(Concern::Pending, &text));
        }
        all.push(rules);
    }
    let rules = all
        .pop()
        .ok_or_else(|| CohortError::Input("give at least one class".to_owned()))?;
    for (other, graded) in all.iter().zip(assignments) {
        if let Some(key) = difference(&rules, other, assignments) {
            return Err(CohortError::Input(format!(
                "`{}` and `{}` were graded with different {key}; give the {FILE} of the term with `--rubrics`",
                graded.class.dir.display(),
                assignments[all.len()].class.dir.display(),
            )));
        }
    }
    notes.extend(review(&rules, assignments));
    Ok((rules, notes))
}

/// Fails if the marks of a class cannot enter a total with these `rules`, which come from `file`.
fn check_class(graded: &Graded, rules: &CourseRules, file: &str) -> Result<(), CohortError> {
    let dir = graded.class.dir.display();
    if graded.class.manifest.assignment.is_some()
        && rules
            .assignments
            .iter()
            .all(|known| known.name != graded.name)
    {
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

/// Names a setting of the total that differs.
fn difference(a: &CourseRules, b: &CourseRules, assignments: &[Graded]) -> Option<&'static str> {
    let mut names = assignments.iter().map(|graded| graded.name.as_str());
    let settings = [
        ("`[term]` tables", a.term != b.term),
        ("scales", a.scale != b.scale),
        ("pass marks", a.pass_mark != b.pass_mark),
        ("letters", a.letters != b.letters),
        (
            "weights of assignments",
            names.any(|name| a.assignment_weight(name) != b.assignment_weight(name)),
        ),
    ];
    settings
        .into_iter()
        .find(|setting| setting.1)
        .map(|setting| setting.0)
}

/// Reports settings that have less effect than they seem to.
fn review(rules: &CourseRules, assignments: &[Graded]) -> Vec<Attention> {
    let mut texts = Vec::new();
    // The shipped course has many assignments. Those of this term have a date or a weight.
    let planned = rules.assignments.iter();
    for known in planned.filter(|known| known.due.is_some() || known.weight != Weight::ONE) {
        if assignments.iter().all(|graded| graded.name != known.name) {
            texts.push(format!(
                "{}: no class was given for it, so it is not in the total",
                known.name
            ));
        }
    }
    for graded in assignments
        .iter()
        .filter(|graded| graded.class.manifest.assignment.is_none())
    {
        texts.push(format!(
            "{}: graded without `--assignment`, so it is named after its directory and weighs {}",
            graded.name,
            rules.assignment_weight(&graded.name).number()
        ));
    }
    if rules.term.drop_lowest as usize >= assignments.len() {
        texts.push(
            "`drop_lowest` would leave no mark, so each student's highest one counts".to_owned(),
        );
    }
    texts
        .into_iter()
        .map(|text| Attention::new(Concern::Ignored, text))
        .collect()
}
