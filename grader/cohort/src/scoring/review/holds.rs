//! The one rule for doubts: a student with a doubt has no mark.

use std::collections::BTreeSet;

use crate::attention::{Separator, join};
use crate::scoring::entry::Entry;
use crate::{Attention, Class, Concern, Row, Status};
use moulinette_model::advise;
use moulinette_model::locale::msg;

/// Takes the mark and the scorecard out of `entry` if one of its remarks is a doubt.
pub(super) fn apply(class: &Class, entry: &mut Entry<'_>) {
    let doubts = list_doubts(&entry.row);
    if doubts.is_empty() {
        return;
    }
    let texts = Vec::from_iter(doubts.iter().map(|doubt| doubt.text.clone()));
    let reason = join(&texts, Separator::Semicolon);

    let row = &mut entry.row;
    if row.status == Status::Absent {
        row.reason = reason;

        // A student whose repository could not be read may have work.
        let is_uncollected = class.state.collected.contains_key(&row.student.id);
        if is_uncollected && doubts.iter().any(|it| it.concern == Concern::Failed) {
            row.status = Status::Failed;
            row.attention
                .retain(|remark| remark.concern != Concern::Absent);
        }
        return;
    }
    if !row.status.has_mark() {
        // A student who awaits hand marks gets a report, unless the work itself is in doubt.
        if doubts.iter().any(|it| it.concern != Concern::Decision) {
            entry.card = None;
        }
        return;
    }

    let mut attention = row.attention.clone();
    attention.retain(|remark| remark.concern != Concern::Empty);
    for kind in BTreeSet::from_iter(doubts.iter().map(|doubt| doubt.concern)) {
        attention.push(explain(class, kind));
    }

    *row = Row {
        scale: row.scale,
        pass_mark: row.pass_mark,
        held_mark: row.mark,
        days_late: row.days_late,
        attempt: row.attempt,
        attention,
        ..Row::unmarked(row.student, Status::Held, reason)
    };
    entry.card = None;
}

/// Returns the remarks of `row` that hold its mark.
pub(super) fn list_doubts(row: &Row<'_>) -> Vec<Attention> {
    let holds = |remark: &&Attention| match remark.concern {
        // A student could otherwise end a penalty by uploading the same work with one more comment.
        Concern::Decision => true,
        // A mark that the instructor has set depends on no upload and no time.
        _ if row.is_set_by_hand => false,
        // The row of an unmatched upload is no student's, and goes to no LMS.
        Concern::Unmatched => !row.student.is_unmatched_author,
        concern => concern.is_doubt(),
    };
    row.attention.iter().filter(holds).cloned().collect()
}

/// Returns the remark that says how to release the marks that doubts of this `kind` hold.
fn explain(class: &Class, kind: Concern) -> Attention {
    let command = advise!("rescore {} --accept {} --apply", class.dir.display(), kind);
    let mut text = msg!(
        "remark-held",
        name = msg!("class-concern", kind = kind.to_string()),
        kind = kind.to_string(),
        command = command.to_string()
    );
    if kind == Concern::Decision {
        let warning = msg!("remark-accept-decision");
        text = msg!("joined", first = text, second = warning);
    }
    Attention::new(Concern::Held, text)
}
