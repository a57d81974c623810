//! Checks of retention.

use std::collections::BTreeMap;

use ex06_protocol::{AfterCleanup, Refusal, Response, Script, Slot, Step, steps::*, topic};
use judge::{PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{prelude::*, sample::select};

use crate::judge::progress::require_expiry;
use crate::judge::scenarios::{compare, fill};
use crate::judge::{ALICE, ALL, Case, DAY_MS, GROUP, PAST_A_BATCH, TOPIC, TOPIC_B, TOPIC_C, after, joining};

/// Creates topics with a short, a long and the default retention.
fn beginning() -> Vec<Step> {
    vec![
        create_with(TOPIC, 1, Some(1), None),
        create_with(TOPIC_B, 1, Some(DAY_MS), None),
        create_with(TOPIC_C, 1, None, None),
    ]
}

fn aging(queries: Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![
        6 => (0..3_u8).prop_map(|t| publish(t, None)),
        1 => Just(cleanup()),
        2 => select(queries),
    ];
    (any::<bool>(), after(beginning(), steps, 14)).prop_map(|(short_default, script)| {
        let broker = if short_default {
            vec![short_retention()]
        } else {
            Vec::new()
        };
        [broker, script].concat()
    })
}

/// A model of the retained messages.
#[derive(Default)]
struct Retained {
    short_default: bool,
    /// Whether each topic's retention is at most 1 ms.
    brief: BTreeMap<Slot, bool>,
    /// How many messages were published, and how many of them are removed.
    counts: BTreeMap<Slot, (u64, u64)>,
}

impl Retained {
    fn left(&self) -> impl Iterator<Item = (Slot, u64)> {
        self.counts
            .iter()
            .map(|(t, (published, removed))| (*t, published - removed))
    }

    /// Applies a step and checks its response.
    fn apply(&mut self, at: usize, step: &Step, seen: &Response) -> Result<(), Violation> {
        match (step, seen) {
            (Step::short_retention {}, _) => {
                *self = Self {
                    short_default: true,
                    ..Self::default()
                }
            }
            (Step::create_with { t, retention_ms, .. }, Response::create_with(Ok(()))) => {
                self.brief
                    .insert(*t, retention_ms.map_or(self.short_default, |retention| retention <= 1));
            }
            (Step::publish { t, .. }, Response::publish(Ok(record))) => {
                let (published, _) = self.counts.entry(*t).or_default();
                if record.offset != *published {
                    return Err(Violation::new(at, format!("offset {published}"), format!("{record:?}"))
                        .rule("Offsets are never reused, even after a cleanup."));
                }
                *published += 1;
            }
            (Step::publish_batch { t, keys }, Response::publish_batch(Ok(_))) => {
                self.counts.entry(*t).or_default().0 += keys.len() as u64
            }
            (Step::cleanup {}, Response::cleanup(count)) => {
                let mut expired = 0;
                for (t, (published, removed)) in &mut self.counts {
                    if self.brief.get(t) == Some(&true) {
                        expired += *published - *removed;
                        *removed = *published;
                    }
                }
                ensure!(*count as u64 == expired, Violation::wrong_value(at, expired, count));
            }
            (Step::total_messages {}, Response::total_messages(total)) => {
                let left: u64 = self.left().map(|(_, left)| left).sum();
                ensure!(*total == left, Violation::wrong_value(at, left, total));
            }
            (Step::messages_per_topic {}, Response::messages_per_topic(counts)) => {
                let left: Vec<_> = self.left().filter(|(_, left)| *left > 0).collect();
                let mut left: Vec<_> = left.into_iter().map(|(t, left)| (topic(t), left)).collect();
                left.sort();
                ensure!(*counts == left, Violation::wrong_value(at, left, counts));
            }
            _ => {}
        }
        Ok(())
    }
}

/// R13: `cleanup_expired` deletes and counts exactly the messages that are past their retention.
pub fn expired_messages_are_removed_and_counted(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(12)
        .forall(aging(vec![cleanup()]), counts_match_retention)
        .and_then(|| {
            let mut scripts = Vec::from([0, 1, (1 << 32) + 1, u64::MAX].map(|millis| {
                vec![
                    create_with(TOPIC, 1, Some(millis), None),
                    fill(TOPIC, 2),
                    cleanup(),
                    fill(TOPIC, 1),
                    cleanup(),
                    publish(TOPIC, None),
                ]
            }));
            scripts.push(
                [
                    vec![short_retention()],
                    beginning(),
                    vec![fill(TOPIC, 1), fill(TOPIC_B, 2), fill(TOPIC_C, 4), cleanup()],
                ]
                .concat(),
            );
            scripts.extend([1, 3].map(|partitions| {
                vec![
                    create_with(TOPIC, partitions, Some(1), None),
                    joining(GROUP, ALICE, &[TOPIC]),
                    fill(TOPIC, PAST_A_BATCH),
                    cleanup(),
                ]
            }));
            property.every(scripts, counts_match_retention)
        });
    require_expiry(property, verdict)
}

/// R14, R13: the statistics count a message until `cleanup_expired` deletes it.
pub fn stats_exclude_messages_removed_by_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    let totals = vec![total_messages(), messages_per_topic()];
    property
        .cases(12)
        .forall(aging(totals), counts_match_retention)
        .and_then(|| {
            let rest = vec![
                fill(TOPIC, 2),
                fill(TOPIC_B, 2),
                wait(),
                publish(TOPIC, None),
                joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
                consume(GROUP, ALICE, 9),
                total_messages(),
                cleanup(),
                total_messages(),
                messages_per_topic(),
            ];
            property.every(shrink::by_steps([[beginning(), rest].concat()]), counts_match_retention)
        })
}

fn counts_match_retention(case: &Case<'_>) -> Result<(), Violation> {
    let mut kept = Retained::default();
    for (at, step, seen) in case.steps() {
        kept.apply(at, step, seen)?;
    }
    Ok(())
}

/// R13: the messages that survive a cleanup are delivered with their original offsets.
pub fn retained_messages_are_delivered_after_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![6 => (0..3_u8).prop_map(|t| publish(t, None)), 1 => Just(cleanup())];
    let ending = [
        cleanup(),
        joining(GROUP, ALICE, &[TOPIC, TOPIC_B, TOPIC_C]),
        poll(GROUP, ALICE, ALL),
    ];
    property
        .cases(16)
        .forall(
            with_suffix(after(beginning(), steps, 14), &ending),
            delivers_retained_messages,
        )
        .and_then(|| {
            // Cleaning up one topic does not move the group in another.
            let rest = vec![
                joining(GROUP, ALICE, &[TOPIC, TOPIC_B]),
                fill(TOPIC_B, 3),
                consume(GROUP, ALICE, 1),
                poll(GROUP, ALICE, 1),
                fill(TOPIC, 3),
                cleanup(),
                poll(GROUP, ALICE, 9),
            ];
            compare(property, &[[beginning(), rest].concat()])
        })
}

fn delivers_retained_messages(case: &Case<'_>) -> Result<(), Violation> {
    let mut left = BTreeMap::<Slot, Vec<(u64, String)>>::new();
    let mut published = BTreeMap::<Slot, u64>::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::publish { t, .. }, Response::publish(Ok(record))) => {
                let offset = published.entry(*t).or_default();
                left.entry(*t).or_default().push((*offset, record.message.clone()));
                *offset += 1;
            }
            (Step::cleanup {}, _) => drop(left.remove(&0)),
            (Step::poll { .. }, Response::poll(Ok(records))) => {
                let expected = left.iter().flat_map(|(t, messages)| {
                    messages
                        .iter()
                        .map(|(offset, message)| (topic(*t), *offset, message.clone()))
                });
                let mut expected: Vec<_> = expected.collect();
                expected.sort();
                let actual: Vec<_> = records
                    .iter()
                    .map(|record| (record.topic.clone(), record.offset, record.message.clone()))
                    .collect();
                if actual != expected {
                    return Err(Violation::new(at, format!("{expected:?}"), format!("{actual:?}")));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R13, R12: after a cleanup, reading and seeking use the original offsets of the retained
/// messages.
pub fn poll_and_seek_use_the_original_offsets_after_cleanup(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(vec![vec![age(1, 3)], vec![age(4, 2)]], |case| {
        for (at, step, seen) in case.steps() {
            let (Step::age { old, young }, Response::age(Some(aged))) = (step, seen) else {
                continue;
            };
            let (first, end) = (u64::from(*old), u64::from(*old) + u64::from(*young));
            // Offset 0 may be valid if nothing or everything was deleted.
            if *old == 0 || *young == 0 {
                continue;
            }
            let retained: Vec<u64> = (first..end).collect();
            let expected = AfterCleanup {
                removed: usize::from(*old),
                after_seek_to_beginning: retained.clone(),
                next_poll: retained.clone(),
                new_group: retained,
                after_seek_to_last: vec![end - 1],
                after_seek_to_end: vec![end],
                seek_to_zero: Err(Refusal::InvalidOffset(0, first, end)),
            };
            if *aged != expected {
                return Err(Violation::wrong_value(at, Some(expected), Some(aged)));
            }
        }
        Ok(())
    })
}
