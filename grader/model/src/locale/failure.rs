//! Visits the texts of a failure that phrases translate.

use super::Translator;
use crate::diagram::{Diagram, Event, Placement};
use crate::ids::CheckKind;
use crate::reason::Reason;
use crate::run_results::Counterexample;

/// The way in which a text is translated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum TextKind {
    /// The text may be a phrase.
    Prose,
    /// Only the text's comments may be phrases.
    Code,
}

impl TextKind {
    /// Translates a `text` of this kind.
    pub fn translate(self, text: &str, translator: &Translator<'_>) -> String {
        match self {
            Self::Prose => translator.translate(text),
            Self::Code => translator.translate_code(text),
        }
    }
}

/// A function that is called with each translatable text.
pub type TextVisitor<'v> = dyn FnMut(&mut String, TextKind) + 'v;

impl Reason {
    /// Calls `visit` with each translatable text. `check` is the kind of the failed check.
    pub fn visit_texts(&mut self, check: CheckKind, visit: &mut TextVisitor<'_>) {
        for text in self.rule.iter_mut().chain(&mut self.turns) {
            visit(text, TextKind::Prose);
        }

        // In place of a call, a budget describes its workload.
        match check {
            CheckKind::Budget => visit(&mut self.call, TextKind::Prose),
            _ => visit(&mut self.call, TextKind::Code),
        }

        // Other messages are translated by their ID. The phrases include the common panics.
        for outcome in self.expected.iter_mut().chain(&mut self.actual) {
            if matches!(outcome.id.as_deref(), None | Some("actual-panic")) {
                visit(&mut outcome.text, TextKind::Prose);
            }
        }
    }
}

impl Counterexample {
    /// Calls `visit` with each translatable text of the steps and of the diagram.
    pub fn visit_texts(&mut self, visit: &mut TextVisitor<'_>) {
        for step in &mut self.steps {
            visit(&mut step.call, TextKind::Code);
            visit(&mut step.actual, TextKind::Prose);
            if let Some(expected) = &mut step.expected {
                visit(expected, TextKind::Prose);
            }
        }

        if let Some(diagram) = &mut self.diagram {
            visit_diagram(diagram, visit);
        }
    }
}

fn visit_diagram(diagram: &mut Diagram, visit: &mut TextVisitor<'_>) {
    match diagram {
        Diagram::SpaceTime(run) => {
            for name in &mut run.nodes {
                visit(name, TextKind::Prose);
            }
            visit_events(&mut run.earlier, visit);
            for step in &mut run.steps {
                visit(&mut step.call, TextKind::Code);
                visit_events(&mut step.events, visit);
            }
        }
        Diagram::History(operations) => {
            for operation in operations {
                visit(&mut operation.call, TextKind::Prose);
                visit(&mut operation.result, TextKind::Prose);
                if let Placement::Ordered { state, .. } = &mut operation.placement {
                    visit(state, TextKind::Prose);
                }
            }
        }
    }
}

fn visit_events(events: &mut [Event], visit: &mut TextVisitor<'_>) {
    for event in events {
        if let Event::Send { label, .. }
        | Event::Local { label, .. }
        | Event::Note { label }
        | Event::State { text: label, .. } = event
        {
            visit(label, TextKind::Prose);
        }
    }
}
