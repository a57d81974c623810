//! Describes due dates and late policies in the current language.

use super::dates;
use super::exact::Exact;
use super::ids::ExerciseId;
use super::locale::tr;
use super::rules::{Assignment, CourseRules, DeductFrom, LatePolicy};
use super::scale::Scale;

/// Returns a paragraph for each due date that one of `exercises` has, with the cost of lateness.
pub fn describe(rules: &CourseRules, exercises: &[&ExerciseId]) -> Vec<String> {
    let is_relevant = |assignment: &&Assignment| match &rules.selected_assignment {
        Some(name) => assignment.name == *name,
        None => assignment
            .exercises
            .iter()
            .any(|id| exercises.contains(&id)),
    };
    let show = |due| dates::show(due, &rules.time_zone);

    let mut paragraphs = Vec::new();
    for assignment in rules.assignments.iter().filter(is_relevant) {
        let name = &assignment.name;
        let has_own_rule = assignment.late.is_some();
        let date = match assignment.due.or(rules.late.due.filter(|_| has_own_rule)) {
            _ if assignment.takes_moodle_due() => tr!("deadline-in-moodle", name = name),
            Some(due) => tr!("deadline-of-assignment", name = name, date = show(due)),
            None => continue,
        };
        let late = assignment.late.as_ref().unwrap_or(&rules.late);
        paragraphs.push(add_policy(date, late, rules.scale));
    }

    if paragraphs.is_empty()
        && let Some(due) = rules.late.due
    {
        let date = tr!("deadline", date = show(due));
        paragraphs.push(add_policy(date, &rules.late, rules.scale));
    }
    paragraphs
}

/// Returns the sentence on a `date`, followed by sentences on the `late` policy.
fn add_policy(date: String, late: &LatePolicy, scale: Scale) -> String {
    let mut sentences = vec![date];
    if late.grace_minutes > 0 {
        sentences.push(tr!("deadline-grace", minutes = late.grace_minutes));
    }
    sentences.push(describe_late_rule(late, scale).unwrap_or_else(|| tr!("late-rule-none")));
    sentences.join(". ") + "."
}

/// Returns a sentence on the cost of lateness, without a full stop. Returns `None` if late work
/// loses nothing.
pub fn describe_late_rule(late: &LatePolicy, scale: Scale) -> Option<String> {
    if late.max_days == 0 {
        return Some(tr!("late-rule-refused"));
    }

    let mut loss = if late.percent_per_day > 0.0 {
        let percent = show_number(late.percent_per_day);
        Some(tr!("late-rule-percent", percent = percent))
    } else if late.points_per_day > Exact::ZERO {
        let place = match late.deduct_from {
            DeductFrom::Exercise => tr!("late-rule-exercise"),
            DeductFrom::Mark => tr!("late-rule-mark"),
        };
        Some(tr!(
            "late-rule-points",
            points = show_number(scale.mark(&late.points_per_day).number()),
            scale = scale,
            place = place
        ))
    } else {
        None
    };
    if late.floor > 0.0 {
        let floor = show_number(late.floor);
        loss = loss.map(|loss| tr!("late-rule-floor", loss = loss, floor = floor));
    }

    match (loss, late.max_days.checked_add(1)) {
        (Some(loss), Some(day)) => Some(tr!("late-rule-then-zero", loss = loss, day = day)),
        (None, Some(day)) => Some(tr!("late-rule-zero", day = day)),
        (loss, None) => loss,
    }
}

fn show_number(number: f64) -> String {
    tr!("number", value = number)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::locale::{self, Language};
    use crate::points::Weight;

    fn rules() -> CourseRules {
        let mut rules = CourseRules::default();
        rules.late.percent_per_day = 10.0;
        rules.late.floor = 6.0;
        rules.late.max_days = 7;
        rules
    }

    #[test]
    fn late_rule_is_stated_in_shares_of_the_mark() {
        let describe = |late| describe_late_rule(&late, Scale::default());

        assert_eq!(describe(LatePolicy::none()), None);
        assert_eq!(
            describe(rules().late).unwrap(),
            "Late work loses 10% of its own mark per day, and keeps at least 6% of its own mark, \
             but scores 0 from day 8"
        );
    }

    #[test]
    fn an_assignment_has_its_date_and_its_own_policy() {
        let id: ExerciseId = "ex00".parse().unwrap();
        let mut rules = rules();
        assert_eq!(describe(&rules, &[&id]), [""; 0]);

        rules.assignments.push(Assignment {
            name: "exam".to_owned(),
            exercises: vec![id.clone()],
            tests: [].into(),
            release: None,
            due: "2027-01-31T18:00Z".parse().ok(),
            moodle: None,
            reference: crate::rules::Reference::DefaultBranch,
            repository: None,
            late: Some(LatePolicy {
                grace_minutes: 5,
                max_days: 0,
                ..LatePolicy::none()
            }),
            weight: Weight::ONE,
        });

        assert_eq!(
            locale::with(Language::English, || describe(&rules, &[&id])),
            [
                "`exam` is due on 2027-01-31 18:00 UTC. Work is still on time for 5 minutes. Late work scores 0."
            ]
        );
        assert!(rules.require_one_due_date(&id).is_err());
        rules.select_assignment("exam");
        assert_eq!(rules.late.max_days, 0);
    }
}
