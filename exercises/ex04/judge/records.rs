//! A model of the records that a member may safely hold about its peers.
//!
//! It keeps every record that some safe design could have, and each read narrows them to the one
//! that the submission has. So a late or ignored suspicion passes, and an early one does not.

use std::collections::BTreeMap;

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Answers, Config, Peer, Record, Response, SELF, Script, State, Step, Update, name};
use judge::{Case, Violation};

/// The rounds for which an unanswered probe may still cause a suspicion, if ticks measure time.
const PROBE_ROUNDS: u8 = 4;
/// An age at which any timer may have expired.
const OLD: u64 = 1 << 32;

/// A stored record. `Left` counts as `Dead`, because confusing them does no harm.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    state: State,
    incarnation: u64,
    address: Peer,
    metadata: Vec<(String, String)>,
}

/// A possible record (`None` if there is none), and the most rounds since it entered its state.
type Candidate = (Option<Entry>, u64);

struct Tracked {
    /// `None` if the statement leaves the record open, until it is read again.
    candidates: Option<BTreeMap<Option<Entry>, u64>>,
    answers: Answers,
    /// The rounds during which the peer may still be suspected.
    doubt: u8,
}

#[derive(Default)]
struct Model {
    config: Config,
    peers: BTreeMap<Peer, Tracked>,
    /// Whether a round has passed. Until then, only a message can change a record.
    has_aged: bool,
}

fn normalize(state: State) -> State {
    if state == Left { Dead } else { state }
}

impl Entry {
    fn of(record: &Record) -> Option<Self> {
        Some(Self {
            state: normalize(record.update.state),
            incarnation: record.update.incarnation,
            address: record.address?,
            metadata: record.metadata.clone().unwrap_or_default(),
        })
    }

    fn with_state(&self, state: State) -> Option<Self> {
        Some(Self { state, ..self.clone() })
    }
}

impl Tracked {
    /// Replaces each candidate by its successors. `None` makes the record open.
    fn advance(&mut self, successors: impl Fn(Candidate) -> Option<Vec<Candidate>>) {
        let all: Option<Vec<_>> = self
            .candidates
            .take()
            .and_then(|old| old.into_iter().map(successors).collect());
        self.candidates = all.map(|all| {
            let mut next = BTreeMap::new();
            for (entry, age) in all.into_iter().flatten() {
                let oldest = next.entry(entry).or_insert(age);
                *oldest = age.max(*oldest);
            }
            next
        });
    }

    /// Returns whether the record is known to satisfy `holds`.
    fn is_surely(&self, holds: impl Fn(Option<&Entry>) -> bool) -> bool {
        self.candidates
            .as_ref()
            .is_some_and(|all| all.keys().all(|entry| holds(entry.as_ref())))
    }
}

/// Returns the safe outcomes of an update (R6, R8), or `None` if the statement leaves them open.
fn apply((entry, age): Candidate, record: &Record) -> Option<Vec<Candidate>> {
    let (state, new) = (normalize(record.update.state), record.update.incarnation);
    let Some(old) = entry else {
        let added = Some(Entry::of(record)?);
        return Some(match state {
            Alive => vec![(added, 0)],
            Suspect => vec![(added, 0), (None, 0)],
            Dead | Left => vec![(added, OLD), (None, 0)],
        });
    };
    let address = record.address.unwrap_or(old.address);
    let metadata = record.metadata.as_ref().unwrap_or(&old.metadata);
    let adopted = |address, metadata: &[(String, String)]| {
        Some(Entry {
            state,
            incarnation: new,
            address,
            metadata: metadata.to_vec(),
        })
    };
    // Only a newer `Alive` must bring its address and metadata: a refutation follows the others.
    let with_any_content = |age| {
        let contents = [
            (address, metadata),
            (address, &old.metadata),
            (old.address, metadata),
            (old.address, &old.metadata),
        ];
        contents
            .map(|(address, metadata)| (adopted(address, metadata), age))
            .to_vec()
    };
    let kept = vec![(Some(old.clone()), age)];
    Some(match (old.state, state) {
        (_, Alive) if new > old.incarnation => vec![(adopted(address, metadata), 0)],
        (Alive, Alive) if new == old.incarnation => with_any_content(0),
        (_, Alive) => kept,
        (Dead | Left, _) => return None,
        (Alive, Suspect) if new >= old.incarnation => [kept, with_any_content(0)].concat(),
        (Suspect, Suspect) if new >= old.incarnation => [kept, with_any_content(age)].concat(),
        (_, Suspect) => kept,
        (_, Dead | Left) if new >= old.incarnation => with_any_content(0),
        (_, Dead | Left) => return None,
    })
}

impl Model {
    fn peer(&mut self, peer: Peer) -> &mut Tracked {
        self.peers.entry(peer).or_insert_with(|| Tracked {
            candidates: Some(BTreeMap::from([(None, 0)])),
            answers: Answers::Always,
            doubt: 0,
        })
    }

    fn receive(&mut self, record: &Record) {
        let peer = record.update.peer;
        if peer != SELF {
            let tracked = self.peer(peer);
            tracked.advance(|candidate| apply(candidate, record));
            if record.address.is_some_and(|address| address != peer) {
                tracked.doubt = PROBE_ROUNDS;
            }
        }
    }

    fn receive_all(&mut self, news: &[Update], metadata: Option<&[(String, String)]>) {
        for update in news {
            self.receive(&Record {
                update: *update,
                address: Some(update.peer),
                metadata: metadata.map(<[_]>::to_vec),
            });
        }
    }

    /// A `SyncRequest` may add its sender or correct its address, and changes nothing else.
    fn receive_request(&mut self, address: Peer) {
        self.peer(address).advance(|(entry, age)| {
            let changed = match &entry {
                Some(old) => Entry { address, ..old.clone() },
                None => Entry {
                    state: Alive,
                    incarnation: 0,
                    address,
                    metadata: Vec::new(),
                },
            };
            Some(vec![(entry, age), (Some(changed), age)])
        });
    }

    fn pass_round(&mut self) {
        self.has_aged = true;

        let is_healthy = |tracked: &Tracked| {
            tracked.answers == Answers::Always
                && tracked.doubt == 0
                && tracked.is_surely(|entry| entry.is_some_and(|entry| entry.state == Alive))
        };
        let healthy = self.peers.values().filter(|tracked| is_healthy(tracked)).count();
        // For a peer that answers only others, this means that any of the others would relay.
        let has_relays = healthy > 0 && healthy + 1 == self.peers.len();
        let (suspicion, retention) = (u64::from(self.config.suspicion), u64::from(self.config.retention));
        for (peer, tracked) in &mut self.peers {
            // The driver's peers answer only at their own address.
            let is_reachable = tracked.is_surely(|entry| entry.is_none_or(|entry| entry.address == *peer))
                && (tracked.answers == Answers::Always || (tracked.answers == Answers::ToOthers && has_relays));
            tracked.doubt = if is_reachable {
                tracked.doubt.saturating_sub(1)
            } else {
                PROBE_ROUNDS
            };
            let (is_doubtful, is_silent) = (tracked.doubt > 0, tracked.answers == Answers::Never);
            tracked.advance(|(entry, age)| {
                let suspected = entry.as_ref().filter(|entry| is_doubtful && entry.state == Alive);
                let suspected = suspected.map(|entry| (entry.with_state(Suspect), 1));
                Some([(entry, age + 1)].into_iter().chain(suspected).collect())
            });
            tracked.advance(|(entry, age)| {
                let mut next = Vec::new();
                match &entry {
                    Some(entry) if entry.state == Suspect => {
                        next.extend((age >= suspicion).then(|| (entry.with_state(Dead), 1)));
                        next.extend((!is_silent).then(|| (entry.with_state(Alive), 0)));
                    }
                    Some(entry) if entry.state == Dead && age + 1 >= retention => next.push((None, 0)),
                    _ => {}
                }
                next.push((entry, age));
                Some(next)
            });
        }
    }

    /// Keeps the candidates that match a read. If none does, returns those that were allowed.
    fn narrow(&mut self, peer: Peer, matches: impl Fn(Option<&Entry>) -> bool) -> Result<(), Vec<Option<Entry>>> {
        let Some(candidates) = &mut self.peer(peer).candidates else {
            return Ok(());
        };
        if !candidates.keys().any(|entry| matches(entry.as_ref())) {
            return Err(candidates.keys().cloned().collect());
        }
        candidates.retain(|entry, _| matches(entry.as_ref()));
        Ok(())
    }

    /// Names the broken requirement, given the state and incarnation that a read `found`.
    fn name_rule(&self, violation: Violation, found: Option<(State, u64)>, allowed: &[Option<Entry>]) -> Violation {
        let has_allowed_state = allowed
            .iter()
            .flatten()
            .any(|entry| found == Some((entry.state, entry.incarnation)));
        let was_dead = allowed.iter().flatten().all(|entry| entry.state == Dead);

        let rule = match found {
            _ if has_allowed_state => "R8: a record has the address and metadata of the updates that won.",
            _ if !self.has_aged => "R6: an update replaces a record only if it wins, and is then not lost.",
            Some((Dead, _)) => "R13: no member is declared dead before its suspicion has lasted.",
            None => "R16: a member is forgotten only after it has been dead for `dead_retention`.",
            Some(_) if was_dead => "R6: a dead member returns only through `Alive` with a higher incarnation.",
            Some((Suspect, _)) => "R12: a member is suspected only if neither it nor a relay acknowledges the probe.",
            Some(_) => return violation,
        };
        violation.rule(rule)
    }

    fn read_members(&mut self, at: usize, members: &[Update]) -> Result<(), Violation> {
        let by_peer: BTreeMap<_, _> = members.iter().map(|member| (member.peer, member)).collect();
        for peer in Vec::from_iter(self.peers.keys().copied()) {
            let found = by_peer.get(&peer).map(|member| (member.state, member.incarnation));
            let summary = found.map(|(state, incarnation)| (normalize(state), incarnation));
            self.narrow(peer, |entry| {
                entry.map(|entry| (entry.state, entry.incarnation)) == summary
            })
            .map_err(|allowed| {
                let actual = found.map_or("it is missing".to_owned(), |(state, incarnation)| {
                    format!("it is {state:?} {incarnation}")
                });
                let violation = Violation::new(at, describe(peer, &allowed, false), actual);
                self.name_rule(violation, summary, &allowed)
            })?;
        }
        Ok(())
    }

    fn read_record(&mut self, at: usize, peer: Peer, record: Option<&Record>) -> Result<(), Violation> {
        let found = record.and_then(Entry::of);
        self.narrow(peer, |entry| entry == found.as_ref()).map_err(|allowed| {
            let actual = record.map_or("it is missing".to_owned(), |record| format!("{record:?}"));
            let summary = found.as_ref().map(|entry| (entry.state, entry.incarnation));
            let violation = Violation::new(at, describe(peer, &allowed, true), actual);
            self.name_rule(violation, summary, &allowed)
        })?;
        self.peer(peer)
            .candidates
            .get_or_insert_with(|| BTreeMap::from([(found, OLD)]));
        Ok(())
    }
}

fn describe(peer: Peer, allowed: &[Option<Entry>], with_content: bool) -> String {
    let text = |entry: &Option<Entry>| {
        let Some(entry) = entry else {
            return "missing".to_owned();
        };
        let state = if entry.state == Dead {
            "Dead (or Left)".to_owned()
        } else {
            format!("{:?}", entry.state)
        };
        let summary = format!("{state} {}", entry.incarnation);
        if with_content {
            format!("{summary} at addr(p{}) with {:?}", entry.address, entry.metadata)
        } else {
            summary
        }
    };
    let mut texts: Vec<String> = allowed.iter().map(text).collect();
    texts.dedup();
    format!("{} is {}", name(peer), texts.join(", or "))
}

/// Checks that each record that the script reads is one that the updates, the probes and the time
/// so far justify.
pub fn check_records(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::configure { config }, _) => {
                model = Model {
                    config: *config,
                    ..Model::default()
                }
            }
            (Step::sync { news }, _) => model.receive_all(news, Some(&[])),
            (Step::gossip { news, .. }, _) => model.receive_all(news, None),
            (Step::gossip_record { record } | Step::sync_record { record }, _) => model.receive(record),
            (Step::sync_request { from }, _) => model.receive_request(*from),
            (Step::behave { peer, answers }, _) => model.peer(*peer).answers = *answers,
            (Step::pass { rounds }, _) => (0..*rounds).for_each(|_| model.pass_round()),
            (Step::tick {} | Step::wait { .. }, _) => model.pass_round(),
            (_, Response::members(members)) => model.read_members(at, members)?,
            (Step::stored { peer }, Response::stored(record)) => model.read_record(at, *peer, record.as_ref())?,
            _ => {}
        }
    }
    Ok(())
}
