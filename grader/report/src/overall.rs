//! Wording about a grading as a whole, shared by all formats. Callers escape the text.

use std::collections::BTreeMap;

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_model::scorecard::{Score, Scorecard, State, TrustScore};

use super::{escape, gates, hand_marks, view};

/// Maximum number of ignored folders that are named.
const MAX_IGNORED: usize = 10;

/// States the overall mark, or that there is none. Unmet gates take the place of "passed".
pub fn headline(card: &Scorecard) -> String {
    let Some(mark) = card.mark else {
        return tr!(if card.incomplete {
            "no-mark"
        } else {
            "no-mark-preview"
        });
    };
    let label = if card.automatic_only {
        "mark-automatic"
    } else {
        "mark"
    };
    let mut parts = vec![tr!(
        label,
        mark = view::range((mark, card.mark_at_most)),
        scale = card.scale
    )];
    parts.extend(
        card.letter
            .iter()
            .map(|letter| tr!("mark-letter", letter = letter)),
    );
    let outcome = match (card.passed, card.is_pass_undecided()) {
        (true, _) => "mark-passed",
        (false, true) => "mark-undecided",
        (false, false) => "mark-not-passed",
    };
    let unmet_gates = gates::verdict(card);
    if card.withheld_until.is_some() {
        parts.push(tr!("without-hidden"));
    } else if unmet_gates.is_none() && !card.automatic_only {
        parts.push(tr!(outcome, threshold = card.pass_mark));
    }
    parts.extend(card.provisional.then(|| tr!("provisional")));
    parts.extend(unmet_gates);
    parts.join(", ")
}

/// Lists the exercises that were not submitted, with long runs written as ranges.
pub fn missing(card: &Scorecard) -> Option<String> {
    let runs = card.exercises.chunk_by(|a, b| {
        a.state == b.state && a.id.number().is_some_and(|n| b.id.number() == Some(n + 1))
    });
    let mut names = Vec::new();
    for run in runs.filter(|run| run[0].state == State::Missing) {
        match run {
            [first, _, _, .., last] => names.push(tr!("range", first = first.id, last = last.id)),
            _ => names.extend(run.iter().map(|exercise| exercise.id.to_string())),
        }
    }
    (!names.is_empty()).then(|| tr!("not-submitted", names = names.join(", ")))
}

/// Names the exercises that could not be graded, with one line per reason.
pub fn ungraded(card: &Scorecard) -> Vec<String> {
    let mut by_reason: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for exercise in card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Unfinished)
    {
        by_reason
            .entry(view::ungraded_reason(exercise))
            .or_default()
            .push(exercise.id.as_str());
    }
    by_reason
        .iter()
        .map(|(reason, ids)| tr!("not-graded", names = ids.join(", "), reason = reason))
        .collect()
}

/// Returns the messages about the grading as a whole, which every format must show.
pub fn notices(card: &Scorecard) -> Vec<String> {
    let mut lines = ungraded(card);
    lines.extend(
        card.sandbox
            .warning
            .iter()
            .map(|warning| tr!("warning", text = translate_stored(warning))),
    );
    lines.extend(card.notes.iter().map(|note| {
        tr!(
            "note",
            text = escape::truncate(&translate_stored(note), 400)
        )
    }));
    if !card.ignored.is_empty() {
        let names = card.ignored.iter().take(MAX_IGNORED);
        let names: Vec<String> = names
            .map(|name| escape::truncate(name, view::MAX_INLINE_CHARS))
            .collect();
        let more = if card.ignored.len() > MAX_IGNORED {
            ", ..."
        } else {
            ""
        };
        lines.push(tr!("ignored", names = names.join(", ") + more));
    }
    for exercise in &card.exercises {
        for voided in &exercise.voided {
            lines.push(tr!(
                "voided",
                exercise = exercise.id,
                check = voided.check.id,
                reason = voided.reason
            ));
        }
    }
    lines.extend(hand_marks::lines(card));
    lines.extend(adjustments(card));
    lines.extend(
        card.withheld_until
            .iter()
            .map(|time| tr!("withheld", time = time)),
    );
    if card.scale != Scale::default() && card.exercises.iter().any(view::has_details) {
        lines.push(tr!("scale-notice", scale = card.scale));
    }
    if card.provisional {
        lines.push(tr!("provisional-notice"));
    }
    lines
}

/// Describes each manual adjustment.
pub fn adjustments(card: &Scorecard) -> Vec<String> {
    let lines = card.adjustments.iter().map(|applied| {
        let (before, after, reason) = (applied.before, applied.after, &applied.reason);
        match &applied.exercise {
            Some(id) => tr!(
                "adjusted-exercise",
                exercise = id,
                before = before,
                after = after,
                reason = reason
            ),
            None => tr!(
                "adjusted-mark",
                before = before,
                after = after,
                reason = reason
            ),
        }
    });
    lines.collect()
}

/// Totals the points by who measured them. Only scorecards for instructors have this data.
pub fn trust(card: &Scorecard) -> Option<String> {
    let graded = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Graded);
    let known: Vec<TrustScore> = graded.filter_map(|exercise| exercise.trust).collect();
    let total = |level: fn(&TrustScore) -> Score| {
        let earned: Points = known.iter().map(|trust| level(trust).earned).sum();
        let possible: Points = known.iter().map(|trust| level(trust).possible).sum();
        tr!("part-of", part = earned, total = possible)
    };
    (!known.is_empty()).then(|| {
        tr!(
            "trust",
            inside = total(|trust| trust.inside),
            outside = total(|trust| trust.outside)
        )
    })
}
