//! Finds valid adjustments that probably say something else than the instructor meant.

use super::Scorer;
use crate::decisions::adjustments;
use crate::scoring::entry::Entry;
use crate::{Remark, RemarkKind};
use moulinette_model::adjustment::{Adjustment, Change};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_score::scorecard::Scorecard;

impl Scorer<'_> {
    /// Returns a doubt for each suspect adjustment of the student in `entry`.
    pub(super) fn review_adjustments(&self, entry: &Entry<'_>) -> Vec<Remark> {
        let Some(card) = &entry.card else {
            return Vec::new();
        };
        let all = adjustments::adjustments_of(entry.row.student, &self.decisions);

        let mut texts = Vec::new();
        for (index, adjustment) in all.iter().enumerate() {
            texts.extend(find_excess(adjustment, card));
            texts.extend(self.find_other_assignment(&adjustment.reason));

            let adds_up = !matches!(adjustment.change, Change::Set(_));
            if adds_up && all[..index].contains(adjustment) {
                texts.push(msg!(
                    "remark-repeated-adjustment",
                    text = adjustment.reason.as_str()
                ));
            }
        }
        if let Some(extension) = &entry.row.student.extension {
            texts.extend(self.find_other_assignment(&extension.reason));
        }

        let remarks = texts
            .into_iter()
            .map(|text| Remark::new(RemarkKind::Decision, text));
        remarks.collect()
    }

    /// Returns a message if the `reason` of a decision names another assignment, and not the
    /// class's own. The file was then probably copied from another class.
    fn find_other_assignment(&self, reason: &str) -> Option<Message> {
        let rules = &self.catalog.rules;
        let is_named = |name: &str| mentions(reason, name);
        if is_named(rules.selected_assignment.as_ref()?) {
            return None;
        }

        let other = rules.assignments.iter().find(|it| is_named(&it.name))?;
        Some(msg!(
            "remark-adjustment-of-other-assignment",
            text = reason,
            name = other.name.as_str()
        ))
    }
}

/// Returns a message if `adjustment` adds over half of the scale, and more than the mark in `card`
/// has room for. Its `points` were then probably meant as the `mark`.
fn find_excess(adjustment: &Adjustment, card: &Scorecard) -> Option<Message> {
    let Change::Add(points) = adjustment.change else {
        return None;
    };
    let maximum = card.scale.maximum();
    let overshoots = card.adjustments.iter().any(|applied| {
        let is_same =
            applied.exercise == adjustment.exercise && applied.reason == adjustment.reason;
        is_same && applied.before.plus(points) > maximum
    });

    let is_suspect = overshoots && points.times(2) > maximum;
    is_suspect.then(|| msg!("remark-excess-points", points = points.number().to_string()))
}

/// Returns whether `text` has the words of `name`, apart from case and punctuation. A name without
/// both a letter and a digit, such as `1` or `final`, may be an ordinary word.
fn mentions(text: &str, name: &str) -> bool {
    let spaced = |text: &str| {
        let words = text
            .to_lowercase()
            .replace(|it: char| !it.is_alphanumeric(), " ");
        format!(" {words} ")
    };
    let is_distinctive = name.contains(char::is_alphabetic) && name.contains(char::is_numeric);
    is_distinctive && spaced(text).contains(&spaced(name))
}
