//! Critical checks: there is one leader. They follow the submission's own messages, so a node may
//! refuse, delay or repeat anything that elects no second leader.

use std::collections::BTreeSet;

use ex15_protocol::{Algorithm, Message, Outgoing, Response, Script, State, Step, steps::*};
use judge::generators::swarm;
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select, sample::subsequence};

use crate::judge::clusters::{self, Crashes};
use crate::judge::elections::{Election, elections};
use crate::judge::fixed;
use crate::judge::members::others;
use crate::judge::{BEATS, LOCAL, LONG_SILENCE};

/// The rounds of timeouts after which a bully election must be over: one to restart the election
/// of a node that got an `Ok`, and one to win it.
const BULLY_TIMEOUT_ROUNDS: u32 = 2;

fn sent(seen: &Response) -> &[Outgoing] {
    match seen {
        Response::start(sent) | Response::receive(sent) | Response::timeout(sent) => sent,
        _ => &[],
    }
}

fn asks_for_votes(seen: &Response) -> bool {
    sent(seen)
        .iter()
        .any(|outgoing| matches!(outgoing.message, Message::Election(_)))
}

fn claims_to_lead(id: u64, seen: &Response) -> bool {
    *seen == Response::leader(Some(id))
        || *seen == Response::is_leader(true)
        || sent(seen)
            .iter()
            .any(|outgoing| outgoing.message == Message::Coordinator(id))
}

/// Returns the ID and the peers of the node that the script creates first.
fn created(case: &Case<'_, Script>) -> Option<(u64, Vec<u64>)> {
    match case.steps().next()? {
        (_, Step::node { id, peers, .. }, _) => Some((*id, peers.clone())),
        _ => None,
    }
}

/// Returns the calls that show the leader. `is_leader` is not a core operation, and may be missing.
fn observers(property: &mut PropertyRunner<Script>) -> Vec<Step> {
    let probe = [node(0, 1, Algorithm::Bully, vec![2]), is_leader(0)];
    if property.returns(&probe) {
        vec![leader(0), is_leader(0)]
    } else {
        vec![leader(0)]
    }
}

/// Makes the calls of `observers` after each step.
fn observed(steps: Vec<Step>, observers: &[Step]) -> Vec<Step> {
    steps
        .into_iter()
        .flat_map(|step| [&[step], observers].concat())
        .collect()
}

fn receiving(senders: &[u64], message: fn(u64) -> Message) -> BoxedStrategy<Step> {
    select(senders.to_vec())
        .prop_map(move |from| receive(0, from, message(from)))
        .boxed()
}

fn yields_to_higher_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((id, mut peers)) = created(case) else {
        return Ok(());
    };
    let (mut is_unanswered, mut may_lead) = (false, false);
    for (at, step, seen) in case.steps() {
        match step {
            Step::set_peers { peers: new, .. } => peers.clone_from(new),
            Step::timeout { .. } => may_lead |= is_unanswered,
            Step::receive { from, message, .. } if peers.contains(from) => match message {
                Message::Ok(_) if *from > id => is_unanswered = false,
                Message::Coordinator(_) if *from > id => (is_unanswered, may_lead) = (false, false),
                Message::Election(_) if *from < id => {
                    let stops_it = |outgoing: &Outgoing| {
                        outgoing.to == *from && matches!(outgoing.message, Message::Ok(_) | Message::Coordinator(_))
                    };
                    if !sent(seen).iter().any(stops_it) {
                        let expected = format!("an answer to node {from}, which otherwise wins at its timeout");
                        let violation = Violation::new(at, expected, format!("{:?}", sent(seen)));
                        return Err(violation.rule("R3: a node answers an `Election` from a lower node."));
                    }
                }
                _ => {}
            },
            _ => {}
        }
        is_unanswered |= asks_for_votes(seen);
        may_lead |= peers.iter().all(|peer| *peer < id);
        if claims_to_lead(id, seen) && !may_lead {
            let expected = "with higher peers, a node leads only after they let its election time out unanswered";
            let violation = Violation::new(at, expected, format!("node {id} claims to lead"));
            return Err(violation.rule("R3: a node yields to a higher node that answers or leads."));
        }
    }
    Ok(())
}

/// R3, R15: a bully node answers lower candidates, leads only if no higher node has answered, and
/// steps down for a higher leader.
pub fn bully_node_yields_to_higher_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    let operations = vec![
        (2, Just(start(0)).boxed()),
        (3, Just(timeout(0)).boxed()),
        (2, receiving(&[1, 2], Message::Election)),
        (3, receiving(&[4, 5], Message::Ok)),
        (2, receiving(&[1, 4, 5], Message::Coordinator)),
        (
            1,
            subsequence(vec![5, 1, 4, 2], 1..=4)
                .prop_map(|peers| set_peers(0, peers))
                .boxed(),
        ),
    ];
    let observers = observers(property);
    let of_node = |id, peers, steps: Vec<Step>| {
        observed([vec![node(0, id, Algorithm::Bully, peers)], steps].concat(), &observers)
    };
    let script = |steps| of_node(3, vec![5, 1, 4, 2], steps);
    // The only higher node is the last of many peers.
    let highest = u64::from(fixed::PAST_U8) + 1;
    let many_peers = (0..highest - 1).chain([highest]).collect();
    let from = |id, message: fn(u64) -> Message| receive(0, id, message(id));
    let fixed = vec![
        script(vec![
            from(1, Message::Election),
            from(4, Message::Ok),
            from(2, Message::Election),
            timeout(0),
        ]),
        script(vec![
            start(0),
            timeout(0),
            from(1, Message::Election),
            from(5, Message::Coordinator),
            timeout(0),
        ]),
    ];
    let large = of_node(
        highest - 1,
        many_peers,
        vec![start(0), from(highest, Message::Ok), timeout(0)],
    );
    property
        .every(fixed, yields_to_higher_nodes)
        .and_then(|| fixed::run(property, vec![large], &yields_to_higher_nodes))
        .and_then(|| {
            property
                .cases(192)
                .forall(swarm(operations, 1..14).prop_map(script), yields_to_higher_nodes)
        })
}

/// Requires that an election has one winner, and that all running nodes then follow one leader.
fn agrees_on_one_leader(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rounds_needed = match case.steps().next() {
        Some((_, Step::cluster { algorithm, .. }, _)) if *algorithm == Algorithm::Ring => 0,
        _ => BULLY_TIMEOUT_ROUNDS,
    };

    let mut winners = BTreeSet::new();
    for election in elections(case) {
        if election.timeout_rounds == 0 {
            winners.clear();
        }
        winners.extend(&election.outcome.winners);
        winners.retain(|winner| Some(*winner) != election.victim);

        require_at_most_one(election.at, &winners)?;
        require_at_most_one(election.at, &own_leaders(&election))?;

        let is_over = !election.starters.is_empty() && election.timeout_rounds >= rounds_needed;
        if is_over {
            require_agreement(&election)?;
        }
    }
    Ok(())
}

/// Returns the running nodes that consider themselves the leader.
fn own_leaders(election: &Election) -> BTreeSet<u64> {
    let mut nodes = BTreeSet::new();
    for &(id, leader) in &election.outcome.leaders {
        if leader == Some(id) {
            nodes.insert(id);
        }
    }
    nodes
}

fn require_at_most_one(at: usize, leaders: &BTreeSet<u64>) -> Result<(), Violation> {
    let actual = format!("nodes {leaders:?} became leader");
    ensure!(leaders.len() <= 1, Violation::new(at, "at most one leader", actual));
    Ok(())
}

/// Requires that all running nodes follow the same running node.
fn require_agreement(election: &Election) -> Result<(), Violation> {
    let leaders = &election.outcome.leaders;

    // A victim that has announced itself has ended the election, and nothing reveals its crash.
    let follows_victim = election.victim.is_some() && leaders.iter().any(|(_, leader)| *leader == election.victim);

    let winner = own_leaders(election).first().copied();
    let is_agreed = winner.is_some() && leaders.iter().all(|(_, leader)| *leader == winner);

    let expected = "leader() is the same running node everywhere";
    let violation = Violation::new(election.at, expected, format!("by node: {leaders:?}"));
    ensure!(is_agreed || follows_victim, violation);
    Ok(())
}

/// Returns `steps` with the rounds of timeouts that a bully election may need after each election.
fn with_timeouts(steps: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in steps {
        match step {
            Step::elect { order, .. } | Step::elect_with_crash { order, .. } => {
                script.push(step);
                script.extend((0..BULLY_TIMEOUT_ROUNDS).map(|_| expire(order)));
            }
            Step::expire { .. } => {}
            _ => script.push(step),
        }
    }
    script
}

/// R4: a bully election ends with one leader that all running nodes follow, also after crashes and
/// restarts, and if a node crashes during the election.
pub fn bully_cluster_agrees_on_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let crashes_between_elections = select(vec![Crashes::Noticed, Crashes::Silent])
        .prop_flat_map(|crashes| clusters::scripts(Algorithm::Bully, crashes))
        .prop_map(with_timeouts);
    let crashes_during_elections = clusters::interrupted_elections().prop_map(with_timeouts);

    let ids = fixed::EXTREME_IDS.to_vec();
    let extreme_ids = with_timeouts(vec![cluster(Algorithm::Bully, ids.clone()), elect(ids, 0)]);

    property
        .cases(96)
        .forall(crashes_between_elections, agrees_on_one_leader)
        .and_then(|| property.forall(crashes_during_elections, agrees_on_one_leader))
        .and_then(|| fixed::run(property, vec![extreme_ids], &agrees_on_one_leader))
}

/// R5: a ring election ends with one leader that all running nodes follow, however many tokens
/// circulate.
pub fn ring_agrees_on_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(
            clusters::scripts(Algorithm::Ring, Crashes::Noticed),
            agrees_on_one_leader,
        )
        .and_then(|| fixed::run(property, fixed::rings(), &agrees_on_one_leader))
}

fn counts_each_vote_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((id, mut peers)) = created(case) else {
        return Ok(());
    };
    let (mut own_vote, mut votes) = (None, BTreeSet::new());
    let (mut is_candidate, mut has_won) = (false, false);
    for (at, step, seen) in case.steps() {
        match step {
            Step::set_peers { peers: new, .. } => peers.clone_from(new),
            Step::timeout { .. } => (own_vote, votes) = (None, BTreeSet::new()),
            Step::receive {
                from,
                message: Message::Ok(_),
                ..
            } if is_candidate => {
                votes.insert(*from);
            }
            Step::receive {
                from,
                message: Message::Coordinator(_),
                ..
            } if peers.contains(from) => {
                (is_candidate, has_won, votes) = (false, false, BTreeSet::new());
            }
            _ => {}
        }
        is_candidate |= asks_for_votes(seen);
        for outgoing in sent(seen)
            .iter()
            .filter(|outgoing| matches!(outgoing.message, Message::Ok(_)))
        {
            let first = *own_vote.get_or_insert(outgoing.to);
            if first != outgoing.to {
                let expected = format!("no vote, because node {first} has had it since the last timeout");
                return Err(Violation::new(at, expected, format!("a vote for node {}", outgoing.to)));
            }
        }
        if claims_to_lead(id, seen) && !has_won {
            let (total, mut count) = (peers.len() + 1, votes.len());
            // The node spends its own vote only if it needs it.
            if 2 * count <= total && *own_vote.get_or_insert(id) == id {
                count += 1;
            }
            if 2 * count <= total {
                let expected = format!("a leader has more than half of the {total} votes");
                return Err(Violation::new(at, expected, format!("node {id} leads with {count}")));
            }
            has_won = true;
        }
    }
    Ok(())
}

/// R6: between two timeouts, a node's vote counts for one candidate, possibly itself, and a
/// candidate leads only with a majority of such votes.
pub fn vote_counts_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (2..8_u64).prop_flat_map(|total| {
        let peers: Vec<u64> = (2..=total).collect();
        let changed = subsequence((2..=8).collect::<Vec<u64>>(), 1..7);
        let event = prop_oneof![
            3 => Just(start(0)),
            2 => Just(timeout(0)),
            3 => receiving(&peers, Message::Election),
            8 => receiving(&peers, Message::Ok),
            1 => receiving(&peers, Message::Coordinator),
            1 => changed.prop_map(|peers| set_peers(0, peers)),
        ];
        let first = node(0, 1, Algorithm::RaftBased, peers);
        vec(event, 2..16).prop_map(move |events| [vec![first.clone()], events].concat())
    });
    let fixed = [
        fixed::kept_votes(),
        fixed::majorities(),
        fixed::repeated_votes(),
        fixed::stray_votes(),
    ]
    .concat();
    let observers = observers(property);
    let with_observers = |mut steps: Vec<Step>| {
        steps.retain(|step| *step != is_leader(0));
        observed(steps, &observers)
    };
    property
        .every(fixed.into_iter().map(with_observers), counts_each_vote_once)
        .and_then(|| {
            property
                .cases(256)
                .forall(scripts.prop_map(with_observers), counts_each_vote_once)
        })
}

fn elects_at_most_one(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut winners = BTreeSet::new();
    for election in elections(case) {
        let (at, leaders) = (election.at, &election.outcome.leaders);
        winners.extend(election.outcome.winners.iter().copied());
        if winners.len() > 1 {
            let actual = format!("nodes {winners:?} became leader");
            return Err(Violation::new(
                at,
                "at most one leader, because no timeout occurs",
                actual,
            ));
        }
        if leaders
            .iter()
            .filter_map(|(_, leader)| *leader)
            .any(|leader| !winners.contains(&leader))
        {
            return Err(Violation::new(
                at,
                "leader() is the winner or None",
                format!("by node: {leaders:?}"),
            ));
        }
    }
    Ok(())
}

/// R6: without a timeout, at most one node ever wins, whichever nodes start an election and
/// whenever they do.
pub fn majority_elects_at_most_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = subsequence((1..9_u64).collect::<Vec<_>>(), 2..8).prop_flat_map(|ids| {
        let starters = subsequence(ids.clone(), 1..=2);
        let event = prop_oneof![
            4 => (starters, any::<u16>()).prop_map(|(starters, order)| elect(starters, order)),
            1 => select(ids.clone()).prop_map(|id| crash(id, false)),
        ];
        vec(event, 1..6).prop_map(move |events| [vec![cluster(Algorithm::RaftBased, ids.clone())], events].concat())
    });
    let verdict = property.cases(96).forall(scripts, elects_at_most_one);
    let alone = [cluster(Algorithm::RaftBased, vec![1, 2, 3]), elect(vec![2], 0)];
    let progress = Progress::new(
        &alone,
        "the only candidate does not become everyone's leader",
        |seen| matches!(seen, Response::elect(outcome) if outcome.leaders.iter().all(|(_, leader)| *leader == Some(2))),
    );
    property.require_progress(verdict, progress)
}

fn leads_only_without_a_rival(case: &Case<'_, Script>) -> Result<(), Violation> {
    let steps: Vec<_> = case.steps().collect();
    let Some((_, Step::manager { algorithm, .. }, _)) = steps.first() else {
        return Ok(());
    };
    for three in steps.windows(3) {
        let [
            (_, Step::trigger {}, _),
            (_, _, Response::members(members)),
            (at, _, Response::manager_leader(Some(LOCAL))),
        ] = three
        else {
            continue;
        };
        // No message is delivered, so a majority needs a node that is alone.
        let is_rival = |id: u64| id > LOCAL || (id < LOCAL && *algorithm == Algorithm::RaftBased);
        let is_present = |state: State| matches!(state, State::Healthy | State::Suspected);
        if let Some((rival, _)) = members.iter().find(|(id, state)| is_rival(*id) && is_present(*state)) {
            let expected = format!("not Some({LOCAL}), because node {rival} is present and has not agreed");
            let violation = Violation::new(*at, expected, format!("Some({LOCAL})"));
            return Err(violation.rule("R13: the local node does not lead over a member that could win instead."));
        }
    }
    Ok(())
}

/// R13, R15: `trigger_election` leaves the local node leader if it is alone, and never while a
/// higher member is present.
pub fn manager_yields_to_a_higher_member(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = prop_oneof![
        1 => Just(Vec::new()),
        3 => others(1).prop_map(|ids| vec![beat_regularly(ids, BEATS)]),
        2 => Just(vec![pass(LONG_SILENCE), check()]),
    ];
    let algorithm = select(vec![
        Algorithm::Bully,
        Algorithm::Bully,
        Algorithm::Ring,
        Algorithm::RaftBased,
    ]);
    let scripts = (algorithm, vec(event, 1..5)).prop_map(|(algorithm, events)| {
        let mut script = vec![manager(LOCAL, 2, algorithm), join()];
        for event in std::iter::once(Vec::new()).chain(events) {
            script.extend(event);
            script.extend([trigger(), members(), manager_leader()]);
        }
        script
    });
    let verdict = property.cases(32).forall(scripts, leads_only_without_a_rival);
    let alone = [manager(LOCAL, 2, Algorithm::Bully), join(), trigger(), manager_leader()];
    let progress = Progress::new(&alone, "the only member does not become leader", |seen| {
        *seen == Response::manager_leader(Some(LOCAL))
    });
    property.require_progress(verdict, progress)
}
