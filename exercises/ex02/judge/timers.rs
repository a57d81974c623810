//! Checks of timers and determinism.

use std::collections::BTreeSet;

use ex02_protocol::{HISTORIES, Response, Script, Size, Slot, Step, TERMS, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::scenarios::{self, observe, observed};
use crate::judge::{NODE, appending, peer, size, slot, started, winning};

/// Two nodes with the same history.
const PAIR: (Slot, Slot) = (0, HISTORIES);

/// The shortest election timeout that is configured, in milliseconds. Heartbeats are 50 apart, and
/// a node may insist on several of them in a timeout (section 5.6 of the paper).
const SHORTEST: u16 = 150;

/// R11: every election timeout is in the configured range, both ends included, and a candidate has
/// one.
pub fn election_timeouts_stay_in_range(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        (slot(), 1..=5_u8, SHORTEST..1000, prop_oneof![0..4_u16, Just(150)]).prop_flat_map(|(n, id, min, width)| {
            // The candidate must differ from the node itself.
            let other = if id == 2 { 3 } else { 2 };
            let event = prop_oneof![
                Just(election_timeout(n)),
                (TERMS + 1..9).prop_map(move |term| request_vote(n, other, term, 0, 0)),
            ];
            let asked = vec(event.prop_map(move |event| vec![event, election_timers(n)]), 1..6);
            asked.prop_map(move |asked| [vec![start_timed(n, id, min, width)], asked.concat()].concat())
        });
    property.forall(script, in_range).and_then(|| {
        let scripts = [
            (10, 20),
            (150, 150),
            (150, 151),
            (1500, 1900),
            (70_000, 200_000),
            (1 << 32, 1 << 33),
        ]
        .map(|(min, max)| {
            [
                vec![configure(NODE, 0, vec![0, 1, 2], min, max, 1)],
                observe(vec![election_timeout(NODE); 70], &[election_timers(NODE)]),
            ]
            .concat()
        });
        property.every(shrink::never(scripts), in_range)
    })
}

/// Returns false if `step`, at index `at`, fires or reads the election timer of a node that does
/// not exist.
fn is_started(case: &Case<'_, Script>, at: usize, step: &Step) -> bool {
    let (Step::election_timeout { n: slot } | Step::election_timers { n: slot }) = step else {
        return true;
    };
    let creates = |step: &Step| matches!(step, Step::start_timed { n, .. } | Step::configure { n, .. } if n == slot);
    case.steps().take(at).any(|(_, step, _)| creates(step))
}

fn in_range(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut range = 150..=300_u64;
    let mut asked = false;
    for (at, step, seen) in case.steps().filter(|(at, step, _)| is_started(case, *at, step)) {
        if let Step::start_timed { min, width, .. } = step {
            range = u64::from(*min)..=u64::from(*min) + u64::from(*width);
        }
        if let Step::configure { min, max, .. } = step {
            range = *min..=*max;
        }
        if let Response::election_timers(timers) = seen {
            if let Some(timer) = timers.iter().find(|timer| !range.contains(timer)) {
                return Err(Violation::new(
                    at,
                    format!("a timeout in {range:?} ms"),
                    format!("{timer} ms"),
                ));
            }
            if asked && timers.is_empty() {
                return Err(Violation::new(at, "a ScheduleElectionTimeout", "none"));
            }
        }
        asked = matches!(step, Step::election_timeout { .. });
    }
    Ok(())
}

/// R11: election timeouts are not all the same.
pub fn election_timeouts_vary(property: &mut PropertyRunner<Script>) -> Verdict {
    let elections = |n: u8| {
        [
            vec![start_timed(n, n, SHORTEST, 150)],
            vec![[election_timeout(n), election_timers(n)]; 3].concat(),
        ]
        .concat()
    };
    let script: Vec<Step> = (1..=3).flat_map(elections).collect();
    property.cases(1).forall(Just(script), timeouts_differ)
}

fn timeouts_differ(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Only candidates must schedule a timeout here.
    let candidates = case.steps().zip(case.steps().skip(1));
    let timers = candidates.filter_map(|((_, before, _), (at, step, seen))| match (before, step, seen) {
        (Step::election_timeout { n: fired }, Step::election_timers { n }, Response::election_timers(timers))
            if fired == n && is_started(case, at, step) =>
        {
            Some((at, timers))
        }
        _ => None,
    });
    let timers: Vec<_> = timers.collect();
    let drawn: BTreeSet<u64> = timers.iter().flat_map(|(_, timers)| timers.iter().copied()).collect();
    match timers.last() {
        Some((at, _)) if timers.len() > 3 && drawn.len() < 2 => Err(Violation::new(
            *at,
            "timeouts that vary between nodes or terms",
            format!("only {drawn:?} ms"),
        )),
        _ => Ok(()),
    }
}

/// R11: granting a vote or receiving `AppendEntries` from the leader schedules an election timeout.
pub fn vote_or_append_entries_resets_the_election_timer(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = slot().prop_flat_map(|n| {
        let asks = (peer(), TERMS + 1..12_u64).prop_map(move |(from, term)| request_vote(n, from, term, 9, TERMS));
        vec(
            prop_oneof![appending(n, 0), asks].prop_map(move |event| vec![event, election_timers(n)]),
            1..8,
        )
        .prop_map(move |steps| started(n, steps.concat()))
    });
    property.forall(script, restarts).and_then(|| {
        let mut scripts = [scenarios::rivals, scenarios::following, scenarios::depositions]
            .map(|scenario| observed(scenario, &[election_timers(NODE)]))
            .concat();
        for script in &mut scripts {
            if let Step::configure { min, max, .. } = &mut script[0] {
                (*min, *max) = (1200, 1201);
            }
        }
        property.every(shrink::never(scripts), |case| {
            restarts(case).and_then(|()| in_range(case))
        })
    })
}

fn restarts(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut reason = None;

    for (at, step, seen) in case.steps() {
        if let (Some(reason), Response::election_timers(timers)) = (reason, seen)
            && timers.is_empty()
        {
            return Err(Violation::new(
                at,
                format!("a ScheduleElectionTimeout after {reason}"),
                "none",
            ));
        }
        reason = match (step, seen) {
            (Step::append { term, .. }, Response::append(stored)) if stored.term == (*term).clamp(1, TERMS) => {
                Some("a request from the leader")
            }
            (Step::deliver { request, .. }, Response::deliver(stored)) if stored.term == request.term => {
                Some("a request from the leader")
            }
            (_, Response::request_vote(ballot)) if ballot.granted => Some("granting a vote"),
            _ => None,
        };
    }
    Ok(())
}

/// R11: winning an election and each heartbeat schedule the next heartbeat after
/// `heartbeat_interval`.
pub fn a_leader_schedules_heartbeats(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (slot(), size(), 0..=TERMS, 0..3_usize).prop_map(|(n, size, term, beats)| {
        let begin = [winning(n, size, term), vec![heartbeat_timers(n)]].concat();
        [begin, vec![[heartbeat_timeout(n), heartbeat_timers(n)]; beats].concat()].concat()
    });
    property
        .cases(64)
        .forall(script, schedules)
        .and_then(|| {
            property.every(
                shrink::never(observed(scenarios::leading_twice, &[heartbeat_timers(NODE)])),
                schedules,
            )
        })
        .and_then(|| {
            let scripts = [1, 75, 1500, 70_000].map(|interval| {
                observe(
                    vec![
                        configure(NODE, 1, vec![1, 2, 3], 7 * interval, 9 * interval, interval),
                        election_timeout(NODE),
                        voted(NODE, 2, 1, true),
                        heartbeat_timeout(NODE),
                    ],
                    &[heartbeat_timers(NODE)],
                )
            });
            property.every(shrink::never(scripts), schedules)
        })
}

fn schedules(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, seen), expected) in case.steps().zip(case.expected()) {
        if let (Response::heartbeat_timers(timers), Response::heartbeat_timers(right)) = (seen, expected)
            && !right.is_empty()
            && (timers.is_empty() || timers.iter().any(|timer| !right.contains(timer)))
        {
            return Err(Violation::new(
                at,
                format!("a ScheduleHeartbeat of {right:?} ms"),
                format!("{timers:?} ms"),
            ));
        }
    }
    Ok(())
}

/// R12: two nodes with the same configuration and calls return the same results.
pub fn same_inputs_give_the_same_outputs(property: &mut PropertyRunner<Script>) -> Verdict {
    let n = PAIR.0;
    let event = prop_oneof![
        2 => Just(election_timeout(n)),
        2 => appending(n, 9),
        1 => (peer(), TERMS + 1..12_u64).prop_map(move |(from, term)| request_vote(n, from, term, 9, TERMS)),
    ];
    let queries = vec![
        votes_sent(n),
        appends_sent(n),
        applied_entries(n),
        election_timers(n),
        heartbeat_timers(n),
        hint(n),
        log(n),
    ];
    let script = (vec(event, 1..8), any::<bool>(), vec(select(queries), 12));
    let twice = script.prop_map(move |(mut events, wins, queries)| {
        // The node wins last, so that no other leader has its term.
        if wins {
            let term = term_after(&events) + 1;
            let votes = [2, 3].map(|from| voted(n, from, term, true));
            events.extend([vec![election_timeout(n)], votes.to_vec(), vec![heartbeat_timeout(n)]].concat());
        }
        let asked = events.into_iter().zip(queries);
        [start(n, Size::Five)]
            .into_iter()
            .chain(asked.flat_map(|(event, query)| [event, query]))
            .flat_map(|step| [on(&step, PAIR.1), step])
            .collect()
    });
    property.forall(twice, alike)
}

/// Returns the term of a new node after these events.
fn term_after(events: &[Step]) -> u64 {
    events.iter().fold(0, |now, event| match event {
        Step::election_timeout { .. } => now + 1,
        Step::append { term, .. } | Step::request_vote { term, .. } => now.max(*term),
        _ => now,
    })
}

/// Returns the same step for the node in slot `n`.
fn on(step: &Step, n: Slot) -> Step {
    match step.clone() {
        Step::start { size, .. } => start(n, size),
        Step::election_timeout { .. } => election_timeout(n),
        Step::heartbeat_timeout { .. } => heartbeat_timeout(n),
        Step::append {
            term,
            prev,
            count,
            commit,
            ..
        } => append(n, term, prev, count, commit),
        Step::request_vote {
            from,
            term,
            last_index,
            last_term,
            ..
        } => request_vote(n, from, term, last_index, last_term),
        Step::voted {
            from, term, granted, ..
        } => voted(n, from, term, granted),
        Step::votes_sent { .. } => votes_sent(n),
        Step::appends_sent { .. } => appends_sent(n),
        Step::applied_entries { .. } => applied_entries(n),
        Step::election_timers { .. } => election_timers(n),
        Step::heartbeat_timers { .. } => heartbeat_timers(n),
        Step::hint { .. } => hint(n),
        Step::log { .. } => log(n),
        other => other,
    }
}

/// Requires equal responses from both nodes for as long as they receive equal calls.
fn alike(case: &Case<'_, Script>) -> Result<(), Violation> {
    let of = |n: Slot| case.steps().filter(move |(_, step, _)| on(step, n) == **step);
    for ((at, step, seen), (other_at, other_step, other_seen)) in of(PAIR.0).zip(of(PAIR.1)) {
        if on(other_step, PAIR.0) != *step {
            return Ok(());
        }
        ensure!(
            seen == other_seen,
            Violation::new(at.max(other_at), "the same result from both nodes", "different results")
        );
    }
    Ok(())
}
