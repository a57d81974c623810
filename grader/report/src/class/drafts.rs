//! The section of the class page on drafts: checks without points, which await a review.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use maud::{Markup, html};
use serde::{Deserialize, Serialize};

use super::layout::text;
use crate::{count, escape};

/// The number of groups of students that are shown with their counterexample, for each draft. The
/// students of a group give the same answer to the same input.
const SHOWN_GROUPS: usize = 3;

/// A draft check, with the results of running it on the class.
#[derive(Debug, Clone, Default)]
pub struct Draft {
    /// The ID of the draft's exercise.
    pub exercise: String,
    /// The name of the draft's function.
    pub name: String,
    /// The path of the file that defines the draft.
    pub file: String,
    /// The reason why the draft could not be run on the class. `None` if the draft was run.
    pub problem: Option<String>,
    /// The number of students who pass the draft.
    pub agreeing: usize,
    /// The number of students on whose work the draft could not be run.
    pub uncompared: usize,
    /// The students who fail the draft.
    pub dissenters: Vec<Dissenter>,
}

/// A student who fails a draft.
#[derive(Debug, Clone)]
pub struct Dissenter {
    /// The display name.
    pub name: String,
    /// The URL of the student's report, relative to the page.
    pub report: String,
    /// The student's counterexample.
    pub difference: Difference,
}

/// A shrunk input on which a submission differs from the reference.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Difference {
    /// The calls, as lines of Rust. `expected` and `actual` are the answers to the last call.
    pub calls: Vec<String>,
    /// The reference's answer. Empty if the check does not compare answers with the reference.
    pub expected: String,
    /// The submission's answer. If the submission gave none, a description of its failure, such as
    /// a panic.
    pub actual: String,
}

/// Renders the section of the class page on drafts. The drafts that the most students fail come
/// first.
pub(super) fn render(drafts: &[Draft]) -> Markup {
    let mut drafts: Vec<&Draft> = drafts.iter().collect();
    drafts.sort_by_key(|draft| Reverse(draft.dissenters.len()));

    html! {
        p.faint { "A draft has no points, and students do not see it. Compare each answer with the statement, then:" }
        ul.faint {
            li {
                "If the students are wrong, " b { "accept the draft" } ": add a " code { "[[requirement]]" } " to "
                code { "exercise.toml" } ", and replace " code { "Draft:" } " with its ID, such as " code { "R1:" } "."
            }
            li { "If the statement leaves the answer open, " b { "narrow the inputs" } " in " code { "#[check(..)]" } "." }
            li { "If the students are right, " b { "repair the reference" } "." }
        }
        p.faint { "Run " code { "cohort" } " again after a change." }
        @for draft in drafts { (render_draft(draft)) }
    }
}

fn render_draft(draft: &Draft) -> Markup {
    let groups = group(&draft.dissenters);
    let (shown, others) = groups.split_at(groups.len().min(SHOWN_GROUPS));

    html! {
        details open[!groups.is_empty() || draft.problem.is_some()] {
            summary { (text(&draft.exercise)) " " code { (text(&draft.name)) } ": " (summarize(draft)) }
            p.faint { "In " code { (text(&draft.file)) } }
            @if let Some(problem) = &draft.problem {
                pre { @for line in escape::lines(problem) { (line) "\n" } }
            }
            @for members in shown {
                p.members { (count(members.len(), "student")) ": " (links(members)) }
                (render_difference(&members[0].difference))
            }
            @if !others.is_empty() {
                p.members { "With other inputs or answers: " (links(&others.concat())) }
            }
        }
    }
}

/// Returns a line such as `3 of 40 students differ from the reference`.
fn summarize(draft: &Draft) -> String {
    if draft.problem.is_some() {
        return "not run".to_owned();
    }

    let differing = draft.dissenters.len();
    let compared = count(draft.agreeing + differing, "student");
    let verb = if differing == 1 { "differs" } else { "differ" };
    let mut line = format!("{differing} of {compared} {verb} from the reference");
    if draft.uncompared > 0 {
        line += &format!("; {} more could not be compared", draft.uncompared);
    }
    line
}

/// Groups the students who give the same answer to the same input, largest group first.
fn group(dissenters: &[Dissenter]) -> Vec<Vec<&Dissenter>> {
    let mut by_difference: BTreeMap<&Difference, Vec<&Dissenter>> = BTreeMap::new();
    for dissenter in dissenters {
        let members = by_difference.entry(&dissenter.difference).or_default();
        members.push(dissenter);
    }

    let mut groups: Vec<_> = by_difference.into_values().collect();
    groups.sort_by_key(|members| Reverse(members.len()));
    groups
}

fn render_difference(difference: &Difference) -> Markup {
    html! {
        pre {
            @for call in &difference.calls { (text(call)) "\n" }
            "// their answer:  " (text(&difference.actual))
            @if !difference.expected.is_empty() { "\n// the reference: " (text(&difference.expected)) }
        }
    }
}

fn links(students: &[&Dissenter]) -> Markup {
    html! {
        @for (at, student) in students.iter().enumerate() {
            @if at > 0 { " · " }
            a href=(student.report) { (text(&student.name)) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn most_common_answer_comes_first_and_is_escaped() {
        let dissenter = |actual: &str| Dissenter {
            name: "Ada".to_owned(),
            report: String::new(),
            difference: Difference {
                calls: vec!["f(0)".to_owned()],
                expected: "1".to_owned(),
                actual: actual.to_owned(),
            },
        };
        let draft = Draft {
            agreeing: 2,
            uncompared: 1,
            dissenters: ["alone", "z<b>", "z<b>"].map(dissenter).into(),
            ..Draft::default()
        };

        let page = render(&[draft]).into_string();
        assert!(page.contains("3 of 5 students differ from the reference; 1 more"));
        assert!(page.find("z&lt;b&gt;").unwrap() < page.find("alone").unwrap());
    }
}
