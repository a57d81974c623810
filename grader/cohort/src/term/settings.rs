//! Finds the `course.toml` of a term, and compares it with the `course.toml` of each class.

use super::TermError;
use super::assignment::GradedAssignment;
use crate::class::setting_change::Change;
use crate::class::state_diff;
use crate::{Attention, Concern};
use moulinette_course::Course;
use moulinette_course::catalog::read_rules;
use moulinette_model::advise;
use moulinette_model::points::Weight;
use moulinette_model::rules::CourseRules;
use moulinette_model::term::Category;
use moulinette_report::class::term::TermAssignment;

const FILE: &str = "course.toml";
/// The path of [`FILE`] in a course.
const PATH: &str = "rubrics/course.toml";

/// Returns the rules of the term, and remarks on classes whose marks do not follow these rules.
/// `assignments` holds the graded classes, one for each assignment. `edited` is the course with the
/// files of `--rubrics` applied.
///
/// The rules for each class come from the first `course.toml` that exists: the file from
/// `--rubrics`, the class's own file, or the course's file. Fails unless all classes then agree on
/// the settings that the total depends on.
pub(super) fn resolve(
    assignments: &[GradedAssignment],
    edited: &Course,
) -> Result<(CourseRules, Vec<Attention>), TermError> {
    let mut rules_by_class = Vec::new();
    let mut notes = Vec::new();
    for (index, graded) in assignments.iter().enumerate() {
        // Fail if an earlier class is for the same assignment.
        require_new_assignment(graded, &assignments[..index])?;

        let mut course = edited.clone();
        graded
            .class
            .state
            .rubrics
            .override_course_rubrics(&mut course, &graded.class.dir);
        let rules = read_rules(&course)?;
        let course_toml_label = course.label(PATH);

        // Fail if the rules lack the class's assignment, or have another scale than the class's
        // marks.
        require_class_fits_rules(graded, &rules, &course_toml_label)?;

        // A class keeps its recorded marks, so report each edit of the rubrics that those marks do
        // not reflect.
        let changes = state_diff::in_course(&graded.class.state, &course);
        let remedy = describe_remedy(graded, &changes, &rules);
        notes.extend(report_unapplied_changes(graded, &changes, &remedy));

        // Also report if the assignment now lists other exercises than the class was graded on.
        notes.extend(report_other_exercises(graded, &rules, &remedy));
        rules_by_class.push(rules);
    }

    // Settle on one set of rules. If the term has categories, each assignment must be in a
    // category.
    let rules = require_agreement(rules_by_class, assignments)?;
    for graded in assignments {
        require_category(graded, &rules)?;
        if graded.class.state.assignment.is_none() {
            let text = format!(
                "graded without `--assignment`, so no assignment's settings apply; it is named after its \
                 directory, and counts with the weight {}",
                rules.assignment_weight(&graded.name).number()
            );
            notes.push(graded.note(Concern::Ignored, &text));
        }
    }
    Ok((rules, notes))
}

/// Fails if one of the `earlier` classes is for the same assignment.
fn require_new_assignment(
    graded: &GradedAssignment,
    earlier: &[GradedAssignment],
) -> Result<(), TermError> {
    let Some(other) = earlier.iter().find(|other| other.name == graded.name) else {
        return Ok(());
    };
    Err(TermError::RepeatedAssignment {
        first: other.class.dir.clone(),
        second: graded.class.dir.clone(),
        assignment: graded.name.clone(),
    })
}

/// Fails if the `rules` of the term lack the assignment of the class `graded`, or have another
/// scale than the class's marks. `file` is the path of the `course.toml` with these rules, for
/// messages.
fn require_class_fits_rules(
    graded: &GradedAssignment,
    rules: &CourseRules,
    file: &str,
) -> Result<(), TermError> {
    // A class that was graded without `--assignment` is named after its directory, and need not be
    // in the rules.
    let names_an_assignment = graded.class.state.assignment.is_some();
    let is_in_rules = rules
        .assignments
        .iter()
        .any(|known| known.name == graded.name);
    if names_an_assignment && !is_in_rules {
        return Err(TermError::UnknownAssignment {
            dir: graded.class.dir.clone(),
            assignment: graded.name.clone(),
            file: file.to_owned(),
        });
    }

    if graded.rules.scale != rules.scale {
        return Err(TermError::OtherScale {
            dir: graded.class.dir.clone(),
            class_scale: graded.rules.scale,
            file: file.to_owned(),
            file_scale: rules.scale,
        });
    }
    Ok(())
}

/// Fails if the term has categories, and the assignment of the class has no category.
fn require_category(graded: &GradedAssignment, rules: &CourseRules) -> Result<(), TermError> {
    let name = &graded.name;
    if rules.term.categories.is_empty() || rules.assignment_category(name).is_some() {
        return Ok(());
    }
    Err(TermError::NoCategory {
        assignment: name.clone(),
    })
}

/// Returns the advice on how to bring the class's marks up to date. `changes` are the settings that
/// the marks do not reflect, and `rules` are the rules with those changes.
fn describe_remedy(graded: &GradedAssignment, changes: &[Change], rules: &CourseRules) -> String {
    let state = &graded.class.state;
    let assigned = state.assigned_exercises(rules);
    let marked = graded.class.exercises();
    let dir = graded.class.dir.display();

    // A class stores only the exercises that it grades, so it cannot add one by itself.
    if assigned.iter().any(|id| !marked.contains(id)) {
        return format!(
            "give the whole download to `cohort` again, with `{dir}` as its `--output`"
        );
    }

    // `rescore` needs `--confirm` to remove an exercise, or to return to an earlier value.
    let drops_exercise = marked.iter().any(|id| !assigned.contains(id));
    let undoes_change = changes.iter().any(|it| it.undoes(&state.superseded_values));
    if drops_exercise || undoes_change {
        return format!("run `{}`", advise!("rescore {} --apply --confirm", dir));
    }
    format!("run `{}`", advise!("rescore {} --apply", dir))
}

/// Returns a remark for each of `changes`, the edits of the course that the class's marks do not
/// reflect yet. Each remark ends with `remedy`, and keeps the term's totals from being final.
fn report_unapplied_changes(
    graded: &GradedAssignment,
    changes: &[Change],
    remedy: &str,
) -> Vec<Attention> {
    // A change of the assignment's exercises is left to `report_other_exercises`.
    let exercises_key = format!("assignment.{}.exercises", graded.name);

    let mut notes = Vec::new();
    for change in changes {
        if change.source != FILE || change.key != exercises_key {
            let text = format!("its marks do not reflect `{change}`; {remedy}");
            notes.push(graded.note(Concern::Pending, &text));
        }
    }
    notes
}

/// Returns a remark if the class `graded` has marks for other exercises than its assignment lists
/// in `rules`. `remedy` is the advice on how to update the marks.
fn report_other_exercises(
    graded: &GradedAssignment,
    rules: &CourseRules,
    remedy: &str,
) -> Option<Attention> {
    let assignment = rules.assignment(graded.class.state.assignment.as_ref()?)?;
    let mut assigned = assignment.exercises.clone();
    assigned.sort();
    let marked = graded.class.exercises();
    if assigned == marked {
        return None;
    }

    let names: Vec<&str> = marked.iter().map(|id| id.as_str()).collect();
    let problem = format!(
        "its marks are for {}, but the assignment has other exercises",
        names.join(", ")
    );

    // If the instructor's `--exercise` explains the difference, the marks are final and the remark
    // only informs.
    let mut expected = graded.class.state.assigned_exercises(rules);
    expected.sort();
    if expected == marked {
        return Some(graded.note(Concern::Ignored, &problem));
    }

    let text = format!("{problem}; {remedy}");
    Some(graded.note(Concern::Pending, &text))
}

/// Returns the rules of the last class. Fails if the rules of another class would give different
/// totals. `rules_by_class` has an element for each of `assignments`.
fn require_agreement(
    mut rules_by_class: Vec<CourseRules>,
    assignments: &[GradedAssignment],
) -> Result<CourseRules, TermError> {
    let Some(last_rules) = rules_by_class.pop() else {
        return Err(TermError::NoClasses);
    };
    let last_class = &assignments[assignments.len() - 1].class;

    for (rules, graded) in rules_by_class.iter().zip(assignments) {
        if let Some(settings) = first_difference(&last_rules, rules, assignments) {
            return Err(TermError::SettingsDiffer {
                first: graded.class.dir.clone(),
                second: last_class.dir.clone(),
                settings,
            });
        }
    }
    Ok(last_rules)
}

/// Compares the rules `a` and `b` in the settings that affect a term's total. Returns the name of
/// the first setting that differs, for an error message, or `None` if all agree. Settings of single
/// assignments are compared only for `assignments`, the classes of the term.
fn first_difference(
    a: &CourseRules,
    b: &CourseRules,
    assignments: &[GradedAssignment],
) -> Option<&'static str> {
    let weights_differ = assignments
        .iter()
        .any(|graded| a.assignment_weight(&graded.name) != b.assignment_weight(&graded.name));

    let categories_or_limits_differ = assignments.iter().any(|graded| {
        let name = &graded.name;
        a.assignment_category(name) != b.assignment_category(name)
            || a.free_day_limit(name) != b.free_day_limit(name)
    });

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
    } else if categories_or_limits_differ {
        Some("categories or limits of free late days")
    } else {
        None
    }
}

/// Returns remarks on settings that do not have the intended effect, such as an assignment for
/// which no class was given. `parts` are the assignments and external marks that make up the total.
pub(super) fn review(rules: &CourseRules, parts: &[TermAssignment]) -> Vec<Attention> {
    let is_given = |name: &str| parts.iter().any(|part| part.name == name);
    let mut notes = Vec::new();

    for known in &rules.assignments {
        // A course may define more assignments than one term uses. An assignment is taken to belong
        // to this term if it has a due date, a category, or a weight other than the default.
        let is_in_this_term =
            known.due.is_some() || known.category.is_some() || known.weight != Weight::ONE;
        if is_in_this_term && !is_given(&known.name) {
            let text = format!(
                "{}: no class was given for it, so it is not in the total",
                known.name
            );
            notes.push(Attention::new(Concern::Ignored, text));
        }
    }
    for external in &rules.term.external {
        if !is_given(&external.name) {
            let text = format!(
                "{}: no CSV file with these marks was given, so they are not in the total",
                external.name
            );
            notes.push(Attention::new(Concern::Ignored, text));
        }
    }

    // Warn of each category that has no marks, that drops the lowest of marks with unequal weights,
    // or that would drop all its marks. A term without categories counts as a single category.
    for category in rules.term.groups() {
        let members = parts.iter().filter(|part| part.category == category.name);
        let weights: Vec<Weight> = members.map(|part| part.weight).collect();
        notes.extend(review_category(&category, &weights));
    }
    notes
}

/// Returns a remark if the category has no marks, if it drops marks of unequal weights, or if it
/// would drop all its marks. `weights` has the weight of each mark in the category.
fn review_category(category: &Category, weights: &[Weight]) -> Option<Attention> {
    if weights.is_empty() {
        let text = format!(
            "the category `{}` has no marks, so the others make up the whole total",
            category.name
        );
        return Some(Attention::new(Concern::Ignored, text));
    }
    if let Some(warning) = category.warn_of_unequal_weights(weights) {
        return Some(Attention::new(Concern::Conflict, warning));
    }
    if category.drop_lowest as usize >= weights.len() {
        let text = format!(
            "{} would leave no mark, so each student's highest one counts",
            category.drop_setting()
        );
        return Some(Attention::new(Concern::Ignored, text));
    }
    None
}
