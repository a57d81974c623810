//! Finds an adjustment whose `points` were probably meant as the `mark`.

use super::Scorer;
use crate::decisions::adjustments;
use crate::scoring::entry::Entry;
use crate::{Attention, Concern};
use moulinette_model::adjustment::Change;
use moulinette_model::locale::msg;

impl Scorer<'_> {
    /// Returns a remark if an adjustment in `entry` adds over half of the scale, and more than the
    /// mark has room for.
    pub(super) fn review_excess(&self, entry: &Entry<'_>) -> Option<Attention> {
        let card = entry.card.as_ref()?;
        let maximum = card.scale.maximum();

        for adjustment in adjustments::adjustments_of(entry.row.student, &self.decisions) {
            let Change::Add(points) = adjustment.change else {
                continue;
            };
            let overshoots = card.adjustments.iter().any(|applied| {
                let is_same =
                    applied.exercise == adjustment.exercise && applied.reason == adjustment.reason;
                is_same && applied.before.plus(points) > maximum
            });

            if overshoots && points.times(2) > maximum {
                let text = msg!("remark-excess-points", points = points.number().to_string());
                return Some(Attention::new(Concern::Decision, text));
            }
        }
        None
    }
}
