//! The exact answers of `MultiPaxos` under changes of leader, failures and recoveries.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Decision, LONG, Response, Script, Slot, Step, ValueId, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::vacuity::About;
use crate::judge::{LONG_HISTORY, Mismatch, PAST_128, PAST_U8, is_majority, mismatch, slot};

/// R12: an appended value is chosen and becomes the last entry of the log.
pub fn append_adds_the_value_to_the_log(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=7_u16, 0..4_u64).prop_flat_map(|(m, acceptors, leader)| {
        let event = prop_oneof![3 => Just(append(m, leader)), 1 => Just(log(m))];
        vec(event, 1..10).prop_map(move |events| [vec![new_log(m, acceptors)], events, vec![log(m)]].concat())
    });
    property
        .cases(96)
        .forall(script, |case| matches_model(case, &[Topic::Decisions, Topic::Entries]))
        .and_then(|| {
            let values = [(1, 7), (1, 7), (1, 0), (1, LONG), (1, 7), (2, 7), (3, 0), (3, 0)];
            let appends = values.map(|(leader, value_id)| [append_value(0, leader, value_id), log(0)]);
            let mut script = [vec![new_log(0, 5)], appends.concat()].concat();
            script.extend(
                (0..LONG_HISTORY)
                    .map(|value_id| append_value(0, 3, value_id))
                    .chain([append_value(0, 4, 1), log(0)]),
            );
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R12, R10: with a majority up, `append` succeeds, except for one `Conflict` after another
/// proposer has intervened.
pub fn append_succeeds_whenever_a_majority_is_up(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(192)
        .forall(with_faults(), |case| matches_model(case, &[Topic::Decisions]))
        .and_then(|| property.every(outages(), |case| matches_model(case, &[Topic::Decisions])))
}

/// R13: a leader runs phase 1 for its first entry, and not for those that follow.
pub fn stable_leader_runs_phase_one_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16, 0..3_u64, vec(1..4_usize, 1..4)).prop_flat_map(|(m, acceptors, leader, runs)| {
        let stopped = subsequence(
            (0..acceptors).collect::<Vec<u16>>(),
            0..=usize::from((acceptors - 1) / 2),
        );
        stopped.prop_map(move |stopped| {
            let mut stopping = stopped.into_iter();
            let mut steps = vec![new_log(m, acceptors)];
            for appended in &runs {
                for _ in 0..*appended {
                    steps.extend([append(m, leader), prepares(m)]);
                }
                steps.extend(stopping.next().map(|acceptor| stop(m, acceptor)));
            }
            steps
        })
    });
    let verdict = property
        .cases(96)
        .forall(script, |case| matches_model(case, &[Topic::Prepares]));
    property
        .require_progress(verdict, About::Leaders.progress())
        .and_then(|| {
            property.every(
                [
                    takeovers(&prepares(0)),
                    vec![
                        [
                            vec![
                                new_log(0, 5),
                                prepares(0),
                                append(0, 1),
                                prepares(0),
                                stop(0, 0),
                                append(0, 1),
                                recover(0, 0),
                            ],
                            vec![append(0, 1); LONG_HISTORY as usize],
                            vec![prepares(0)],
                        ]
                        .concat(),
                    ],
                ]
                .concat(),
                |case| matches_model(case, &[Topic::Prepares]),
            )
        })
}

/// R13: a proposer runs phase 1 before it takes over from another leader.
pub fn new_leader_runs_phase_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16, vec(0..4_u64, 1..7)).prop_map(|(m, acceptors, leaders)| {
        let appended = leaders.into_iter().flat_map(|leader| [append(m, leader), prepares(m)]);
        [vec![new_log(m, acceptors), prepares(m)], appended.collect()].concat()
    });
    let verdict = property
        .cases(96)
        .forall(script, |case| matches_model(case, &[Topic::Takeovers]));
    property
        .require_progress(verdict, About::Leaders.progress())
        .and_then(|| property.every(takeovers(&prepares(0)), |case| matches_model(case, &[Topic::Takeovers])))
}

/// R13, R12: a replaced leader gets `Conflict` and adds nothing, then takes over with its next
/// append.
pub fn append_by_a_replaced_leader_returns_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), 1..=5_u16).prop_flat_map(|(m, acceptors)| {
        let restart = (0..acceptors).flat_map(|acceptor| [stop(m, acceptor), recover(m, acceptor)]);
        let event = prop_oneof![
            4 => (0..3_u64).prop_map(move |leader| vec![append(m, leader)]),
            1 => Just(restart.collect::<Vec<Step>>()),
        ];
        vec(event, 2..14).prop_map(move |events| [vec![new_log(m, acceptors)], events.concat(), vec![log(m)]].concat())
    });
    property
        .forall(script, |case| matches_model(case, &[Topic::Decisions, Topic::Entries]))
        .and_then(|| {
            property.every(takeovers(&log(0)), |case| {
                matches_model(case, &[Topic::Decisions, Topic::Entries])
            })
        })
}

/// Generates appends by three leaders, failures and recoveries.
pub fn with_faults() -> impl Strategy<Value = Vec<Step>> {
    (3..=5_u16).prop_flat_map(|acceptors| {
        let event = prop_oneof![
            5 => (0..3_u64).prop_map(|leader| append(0, leader)),
            3 => (0..acceptors).prop_map(|acceptor| stop(0, acceptor)),
            3 => (0..acceptors).prop_map(|acceptor| recover(0, acceptor)),
        ];
        vec(event, 4..28).prop_map(move |steps| [vec![new_log(0, acceptors)], steps].concat())
    })
}

/// The aspect that a property checks.
#[derive(Clone, Copy, PartialEq)]
enum Topic {
    Decisions,
    Entries,
    Prepares,
    /// Only the runs of phase 1 that safety requires.
    Takeovers,
}

/// A proposer's status after its last append.
#[derive(Clone, Copy, PartialEq)]
enum Status {
    /// It is certainly the leader.
    Leads,
    /// It got no majority, and no other proposer has tried since. It may continue or run phase 1
    /// again.
    Stuck,
    /// Another proposer has appended since.
    Replaced,
    /// Another proposer has tried and failed, so it may or may not still be the leader.
    Contested,
    /// It has never tried, or got `Conflict`, so it must run phase 1.
    MustPrepare,
}

/// The model of a log.
struct Model {
    acceptors: u16,
    stopped: BTreeSet<u16>,
    statuses: BTreeMap<u64, Status>,
    appended: ValueId,
    /// The log as it was last shown.
    entries: Vec<ValueId>,
    /// The values chosen since then, in order.
    since: Vec<ValueId>,
    /// Whether a minority may hold a value that can still be chosen.
    pending: bool,
    /// The last value, if it was not chosen. It cannot appear before the next append or recovery.
    failed: Option<ValueId>,
    /// The proposers that have ever tried to append without a majority.
    lacked_majority: BTreeSet<u64>,
    /// Whether an acceptor has ever missed an append.
    has_missed: bool,
    /// The last result of `prepares`.
    prepares: u64,
    /// Whether each append since then needed phase 1.
    needs: BTreeSet<Need>,
}

/// Whether an append needs phase 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    /// It does not.
    Nothing,
    /// It does.
    Prepare,
    /// Both are allowed.
    Open,
}

impl Model {
    fn new(acceptors: u16) -> Self {
        Self {
            acceptors,
            stopped: BTreeSet::new(),
            statuses: BTreeMap::new(),
            appended: 0,
            entries: Vec::new(),
            since: Vec::new(),
            pending: false,
            has_missed: false,
            failed: None,
            lacked_majority: BTreeSet::new(),
            prepares: 0,
            needs: BTreeSet::new(),
        }
    }

    fn has_majority(&self) -> bool {
        let total = usize::from(self.acceptors);
        is_majority(total.saturating_sub(self.stopped.len()), total)
    }

    /// Checks that the statement allows `decision` as the result of an append.
    fn check_decision(&self, leader: u64, decision: Decision) -> Result<(), Mismatch> {
        let status = self.statuses.get(&leader).copied().unwrap_or(Status::MustPrepare);
        let is_alone = self.statuses.keys().all(|other| *other == leader);
        let own = Decision::Chosen(self.appended);
        let is_right = match (self.has_majority(), status) {
            (false, _) => match decision {
                Decision::Chosen(_) => false,
                Decision::NoQuorum => true,
                Decision::Conflict(_) => !is_alone,
            },
            (true, Status::Leads | Status::MustPrepare | Status::Stuck) => decision == own,
            (true, Status::Replaced) => is_rival(decision, leader),
            (true, Status::Contested) => decision == own || is_rival(decision, leader),
        };
        let running = usize::from(self.acceptors).saturating_sub(self.stopped.len());
        is_right.then_some(()).ok_or_else(|| {
            let expected = match (self.has_majority(), status) {
                (false, _) if is_alone => "NoQuorum".to_owned(),
                (false, _) => "NoQuorum or Conflict".to_owned(),
                (true, Status::Replaced) => "Conflict with another proposer's number".to_owned(),
                (true, Status::Contested) => format!("{own:?}, or Conflict with another proposer's number"),
                (true, _) => format!("{own:?}"),
            };
            mismatch(
                format!("{expected}; {running} of {} acceptors are up", self.acceptors),
                format!("{decision:?}"),
            )
        })
    }

    fn append(&mut self, leader: u64, decision: Decision) {
        let is_chosen = matches!(decision, Decision::Chosen(_));
        let before = self.statuses.get(&leader).copied().unwrap_or(Status::MustPrepare);
        self.needs.insert(match before {
            Status::Leads if is_chosen => Need::Nothing,
            Status::MustPrepare | Status::Replaced if is_chosen => Need::Prepare,
            _ => Need::Open,
        });
        // An election that found no majority may have raised the promises of a few.
        let is_contested = self.lacked_majority.iter().any(|other| *other != leader);
        let status = match (decision, before) {
            (Decision::Chosen(_), Status::Contested) => Status::Contested,
            (Decision::Chosen(_), _) if is_contested => Status::Contested,
            (Decision::Chosen(_), _) => Status::Leads,
            (Decision::NoQuorum, Status::Replaced | Status::Contested) => Status::Contested,
            (Decision::NoQuorum, _) => Status::Stuck,
            (Decision::Conflict(_), _) => Status::MustPrepare,
        };
        for (_, other) in self.statuses.iter_mut().filter(|(other, _)| **other != leader) {
            *other = match *other {
                Status::Leads if is_chosen => Status::Replaced,
                Status::Leads | Status::Stuck => Status::Contested,
                Status::Contested | Status::Replaced | Status::MustPrepare => *other,
            };
        }
        self.statuses.insert(leader, status);
        // Without a majority, the result may also have been `Conflict`.
        self.lacked_majority
            .extend((!is_chosen && !self.has_majority()).then_some(leader));
        self.since.extend(is_chosen.then_some(self.appended));
        self.has_missed |= !self.stopped.is_empty();
        self.pending |= !is_chosen && self.has_missed;
        self.failed = (!is_chosen).then_some(self.appended);
    }

    /// Checks that the log has grown by the chosen values, and otherwise only by pending ones.
    fn check_log(&mut self, log: &[ValueId]) -> Result<(), Mismatch> {
        let Some(new) = log.strip_prefix(self.entries.as_slice()) else {
            return Err(mismatch(
                format!("a log that extends {:?}", self.entries),
                format!("{log:?}"),
            ));
        };
        let mut seen = BTreeSet::new();
        if let Some(value_id) = log
            .iter()
            .find(|value_id| !seen.insert(**value_id) || !(1..=self.appended).contains(*value_id))
        {
            return Err(mismatch(
                "only appended values, each once",
                format!("an extra {value_id} in {log:?}"),
            ));
        }
        if let Some(failed) = self.failed.filter(|failed| new.contains(failed)) {
            return Err(mismatch(
                format!("a log without {failed}, which was not chosen"),
                format!("{log:?}"),
            ));
        }
        let chosen: Vec<ValueId> = new
            .iter()
            .copied()
            .filter(|value_id| self.since.contains(value_id))
            .collect();
        if chosen != self.since || (!self.pending && new.len() > chosen.len()) {
            return Err(mismatch(
                format!("the new entries {:?}", self.since),
                format!("{new:?}"),
            ));
        }
        if self.since.last() == Some(&self.appended) && log.last() != Some(&self.appended) {
            return Err(mismatch(
                format!("a log that ends with {}", self.appended),
                format!("{log:?}"),
            ));
        }
        self.entries = log.to_vec();
        self.since.clear();
        Ok(())
    }

    /// Checks that phase 1 has run when it was needed, and not otherwise.
    fn check_prepares(&mut self, count: u64) -> Result<(), Mismatch> {
        let before = std::mem::replace(&mut self.prepares, count);
        let needs = std::mem::take(&mut self.needs);
        let is_right = match (needs.contains(&Need::Prepare), needs.contains(&Need::Open)) {
            (true, _) => count > before,
            (false, true) => count >= before,
            (false, false) => count == before,
        };
        is_right.then_some(()).ok_or_else(|| {
            let bound = if needs.contains(&Need::Prepare) {
                "more than"
            } else if needs.contains(&Need::Open) {
                "at least"
            } else {
                "still"
            };
            mismatch(format!("{bound} {before}"), count)
        })
    }
}

/// Returns whether `decision` is a `Conflict` with another proposer than `leader`.
fn is_rival(decision: Decision, leader: u64) -> bool {
    matches!(decision, Decision::Conflict(number) if number.proposer != leader)
}

/// Checks the responses that concern `topics` against the model.
fn matches_model(case: &Case<'_, Script>, topics: &[Topic]) -> Result<(), Violation> {
    let mut logs = BTreeMap::<Slot, Model>::new();
    for (at, step, seen) in case.steps() {
        let m = match step {
            // Only shrinking produces this invalid input.
            Step::new_log { acceptors: 0, .. } => return Ok(()),
            Step::new_log { m, acceptors } => {
                logs.insert(*m, Model::new(*acceptors));
                continue;
            }
            Step::append { m, .. }
            | Step::log { m }
            | Step::prepares { m }
            | Step::stop { m, .. }
            | Step::recover { m, .. } => m,
            _ => continue,
        };
        let Some(known) = logs.get_mut(m) else { continue };
        let (topic, result) = match (step, seen) {
            (Step::append { leader, .. }, Response::append(decision)) => {
                known.appended += 1;
                let result = known.check_decision(*leader, *decision);
                known.append(*leader, *decision);
                (Topic::Decisions, result)
            }
            (_, Response::log(log)) => (Topic::Entries, known.check_log(log)),
            (_, Response::prepares(count)) if topics.contains(&Topic::Takeovers) => {
                known.needs.insert(Need::Open);
                (Topic::Takeovers, known.check_prepares(*count))
            }
            (_, Response::prepares(count)) => (Topic::Prepares, known.check_prepares(*count)),
            (Step::stop { acceptor, .. }, _) => {
                if *acceptor < known.acceptors {
                    known.stopped.insert(*acceptor);
                }
                continue;
            }
            (Step::recover { acceptor, .. }, _) => {
                known.stopped.remove(acceptor);
                // A leader may resend its value to the recovered acceptor.
                known.failed = None;
                continue;
            }
            _ => continue,
        };
        if topics.contains(&topic) {
            result.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
        }
    }
    Ok(())
}

/// Returns scripts in which two leaders alternate, with `question` after each append. All acceptors
/// restart at each change.
fn takeovers(question: &Step) -> Vec<Vec<Step>> {
    let script = |(pair, rounds): ([u64; 2], usize)| {
        let turn = |leader| {
            let restarts = (0..5).flat_map(|acceptor| [stop(0, acceptor), recover(0, acceptor), recover(0, acceptor)]);
            restarts.chain(vec![[append(0, leader), question.clone()]; 3].concat())
        };
        // At the end, a new leader must exceed all earlier rounds.
        let turns = pair.repeat(rounds).into_iter().chain([3]).flat_map(turn);
        [new_log(0, 5)].into_iter().chain(turns).collect()
    };
    // Truncation or wrapping confuses the IDs of these pairs.
    let similar_ids = [[1, (1 << u8::BITS) + 1], [1 << u32::BITS, 0], [u64::MAX, 0]].map(|pair| (pair, 2));
    let many_rounds = ([5, 4], 12);
    similar_ids.into_iter().chain([many_rounds]).map(script).collect()
}

/// Returns scripts in which a leader keeps a bare majority, loses it, and regains it.
pub fn outages() -> Vec<Vec<Step>> {
    let script = |total: u16| {
        let minority = (total / 2 + 1..total).map(|acceptor| stop(0, acceptor)).collect();
        let outage = vec![
            append(0, 1),
            stop(0, 0),
            stop(0, 0),
            append(0, 1),
            log(0),
            append(0, 1),
            log(0),
            recover(0, 0),
            append(0, 1),
            log(0),
        ];
        [vec![new_log(0, total), append(0, 1)], minority, outage.clone(), outage].concat()
    };
    [3, 4, PAST_128, PAST_U8].map(script).to_vec()
}
