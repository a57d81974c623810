//! One backup in the first two phases: what it answers the primary, and when it knows that a quorum has heard the same.
//!
//! [`Books`] keep what the backup was told. Its voice and the primary's count without being sent: with `f` replicas silent there are no
//! others than these two and `2f - 1` more.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Response, Said, Script, Step, Voice, Word, steps::*, traitors_of};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::subsequence};

use crate::judge::silence::{About, unless_silent};
use crate::judge::votes::{after_pre_prepare, voice};

/// Who said what, by number and request.
type Votes = BTreeMap<(u64, Word), BTreeSet<u64>>;

/// What the backup was told, and what it said.
pub struct Books {
    faults: u8,
    /// The first right pre-prepare for each number.
    pub proposals: BTreeMap<u64, Word>,
    prepares: Votes,
    commits: Votes,
    /// The numbers for which it sent a `Commit`.
    pub committed: BTreeSet<u64>,
    /// The numbers for which voices came before the pre-prepare.
    early: BTreeSet<u64>,
}

impl Books {
    fn new(faults: u8) -> Self {
        Self {
            faults: traitors_of(faults),
            proposals: BTreeMap::new(),
            prepares: Votes::new(),
            commits: Votes::new(),
            committed: BTreeSet::new(),
            early: BTreeSet::new(),
        }
    }

    pub fn quorum(&self) -> usize {
        2 * usize::from(self.faults) + 1
    }

    /// How many replicas of the group said this, with the primary and the backup itself.
    pub fn heard(&self, seq: u64, word: Word) -> usize {
        self.count(&self.prepares, seq, word, &[0, 1])
    }

    /// The same for commits, with the backup itself if it sent one.
    pub fn commits(&self, seq: u64, word: Word) -> usize {
        let own: &[u64] = if self.committed.contains(&seq) { &[1] } else { &[] };
        self.count(&self.commits, seq, word, own)
    }

    /// Whether this `Commit` is the one that was missing.
    pub fn is_last(&self, voice: &Voice) -> bool {
        let said = self.commits.get(&(voice.seq, voice.word));
        let is_new = voice.from != 1 && said.is_none_or(|said| !said.contains(&voice.from));
        is_new && self.commits(voice.seq, voice.word) + 1 == self.quorum()
    }

    fn count(&self, voices: &Votes, seq: u64, word: Word, certain: &[u64]) -> usize {
        let total = 3 * u64::from(self.faults) + 1;
        let said = voices.get(&(seq, word)).into_iter().flatten();
        let all: BTreeSet<u64> = said.chain(certain).copied().filter(|from| *from < total).collect();
        all.len()
    }

    /// Whether a request is prepared, for certain.
    pub fn is_prepared(&self, seq: u64) -> bool {
        let word = self.proposals.get(&seq);
        word.is_some_and(|word| self.heard(seq, *word) >= self.quorum())
    }

    fn note(&mut self, step: &Step, seen: &Response) {
        match step {
            Step::backup { faults } => *self = Self::new(*faults),
            Step::pre_prepare {
                view: 0,
                seq,
                word,
                digest,
            } if word == digest && *seq > 0 => {
                self.proposals.entry(*seq).or_insert(*word);
            }
            Step::prepare { voice } if voice.view == 0 => {
                self.prepares
                    .entry((voice.seq, voice.word))
                    .or_default()
                    .insert(voice.from);
                if !self.proposals.contains_key(&voice.seq) {
                    self.early.insert(voice.seq);
                }
            }
            Step::commit { voice } if voice.view == 0 => {
                self.commits
                    .entry((voice.seq, voice.word))
                    .or_default()
                    .insert(voice.from);
            }
            _ => {}
        }
        if let Response::prepare(Some(Said::Commit(voice))) = seen {
            self.committed.insert(voice.seq);
        }
    }
}

/// Walks through a script with the books as they were before each step, until a property is
/// violated.
pub fn follow(
    case: &Case<'_, Script>,
    mut predicate: impl FnMut(&Books, &Step, &Response) -> Result<(), String>,
) -> Result<(), Violation> {
    let mut books = Books::new(1);
    for (at, step, seen) in case.steps() {
        predicate(&books, step, seen).map_err(|text| Violation::at(at, text))?;
        books.note(step, seen);
    }
    Ok(())
}

/// R4: the first request that the primary gives a number is answered by a `Prepare` with the same view, number and digest.
pub fn a_pre_prepare_is_answered(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, subsequence(vec![1, 2, 3, 4], 1..4)).prop_map(|(faults, numbers)| {
        let pre_prepares = numbers
            .iter()
            .map(|seq| pre_prepare(0, *seq, *seq as Word, *seq as Word));
        [backup(faults)].into_iter().chain(pre_prepares).collect()
    });
    property.cases(32).forall(script, |case| follow(case, answers))
}

/// R4: once a number has a request, the backup prepares no other under it, whatever the primary says.
pub fn a_number_keeps_its_first_request(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (1..3_u64, 1..4_u8).prop_map(|(seq, word)| pre_prepare(0, seq, word, word));
    let verdict = property.cases(64).forall(vec(step, 2..8), |case| {
        follow(case, |books, step, seen| refuses(books, step, seen, Refusal::Taken))
    });
    unless_silent(property, About::Answers, verdict)
}

/// R4: a request whose digest is another's gets no answer, and takes no number.
pub fn a_digest_must_be_that_of_the_request(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = (1..3_u64, 1..3_u8, 1..3_u8).prop_map(|(seq, word, digest)| pre_prepare(0, seq, word, digest));
    property.cases(64).forall(vec(step, 1..6), |case| {
        follow(case, |books, step, seen| {
            refuses(books, step, seen, Refusal::WrongDigest).and_then(|()| answers(books, step, seen))
        })
    })
}

/// R4, R5: messages of other views get no answer, and their voices do not count.
pub fn other_views_do_not_count(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = || prop_oneof![Just(0_u64), Just(1), Just(4)];
    let first = views().prop_map(|view| pre_prepare(view, 1, 1, 1));
    let voices = vec((views(), 2..4_u64), 1..6);
    let script = (first, voices).prop_map(|(first, voices)| {
        let voices = voices.iter().map(|(view, from)| prepare(voice(*view, 1, 1, *from)));
        [first].into_iter().chain(voices).collect()
    });
    let verdict = property.cases(128).forall(script, |case| {
        follow(case, |books, step, seen| {
            refuses(books, step, seen, Refusal::OtherView).and_then(|()| is_backed(books, step, seen))
        })
    });
    unless_silent(property, About::Answers, verdict)
}

/// R5: a `Commit` needs `2f + 1` different replicas, not as many messages.
pub fn voices_are_counted_by_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        // One fewer than needed, each as often as it likes; the primary has spoken already.
        let few = 2 * u64::from(faults);
        vec(prop_oneof![0..few, Just(0)], 1..12).prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    let verdict = property.cases(128).forall(script, |case| follow(case, is_backed));
    unless_silent(property, About::Commits, verdict)
}

/// R5: voices for another digest do not count.
pub fn voices_are_counted_by_digest(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let total = 3 * u64::from(faults) + 1;
        vec((2..total, 1..4_u8), 1..10).prop_map(move |voices| {
            let voices = voices.iter().map(|(from, word)| prepare(voice(0, 1, *word, *from)));
            let first = [backup(faults), pre_prepare(0, 1, 1, 1)];
            first.into_iter().chain(voices).collect()
        })
    });
    let verdict = property.cases(128).forall(script, |case| follow(case, is_backed));
    unless_silent(property, About::Commits, verdict)
}

/// R5: who is not in the group does not count.
pub fn strangers_have_no_voice(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8).prop_flat_map(|faults| {
        let total = 3 * u64::from(faults) + 1;
        vec(total..total + 9, 1..8).prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    let verdict = property.cases(64).forall(script, |case| follow(case, is_backed));
    unless_silent(property, About::Commits, verdict)
}

/// R5: however many voices there are, nothing is prepared that the primary has not given that number.
pub fn nothing_is_prepared_without_a_pre_prepare(property: &mut PropertyRunner<Script>) -> Verdict {
    let voices = vec((0..4_u64, 1..3_u64), 1..10);
    let script = (option_of_pre_prepare(), voices).prop_map(|(first, voices)| {
        let voices = voices.iter().map(|(from, seq)| prepare(voice(0, *seq, 2, *from)));
        first.into_iter().chain(voices).collect()
    });
    let verdict = property.cases(64).forall(script, |case| {
        follow(case, |books, _, seen| match seen {
            Response::prepare(Some(Said::Commit(commit))) if !books.proposals.contains_key(&commit.seq) => {
                Err("the primary has given that number to no request".to_owned())
            }
            _ => Ok(()),
        })
    });
    unless_silent(property, About::Commits, verdict)
}

fn option_of_pre_prepare() -> impl Strategy<Value = Option<Step>> {
    // Of another number.
    prop::option::of(Just(pre_prepare(0, 3, 2, 2)))
}

/// R5: the `Commit` comes as soon as a quorum has spoken, the backup and the primary among them: `f` replicas may be silent.
pub fn a_commit_is_sent_though_some_are_silent(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..4_u8).prop_flat_map(|faults| {
        let others: Vec<u64> = (2..3 * u64::from(faults) + 1).collect();
        let enough = 2 * usize::from(faults) - 1;
        subsequence(others.clone(), enough..=others.len())
            .prop_shuffle()
            .prop_map(move |from| after_pre_prepare(faults, &from, 1))
    });
    property.cases(64).forall(script, |case| {
        follow(case, |books, step, seen| {
            let (Step::prepare { voice }, Response::prepare(said)) = (step, seen) else {
                return Ok(());
            };
            let is_due = books.proposals.get(&voice.seq) == Some(&voice.word)
                && !books.committed.contains(&voice.seq)
                && !books.early.contains(&voice.seq)
                && books.heard(voice.seq, voice.word) + 1 >= books.quorum()
                && !books.has_heard(voice);
            let right = Said::Commit(self::voice(0, voice.seq, voice.word, 1));
            match said {
                Some(said) if *said != right => Err(format!("what can be due is {right:?}")),
                None if is_due => Err(format!(
                    "the primary, the backup itself and others have spoken, {} together: a Commit is due",
                    books.quorum()
                )),
                _ => Ok(()),
            }
        })
    })
}

/// R5: whatever comes later or again, a number has one `Commit`.
pub fn a_commit_is_sent_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let voices = vec(prop_oneof![4 => 2..4_u64, 1 => 0..2_u64], 3..12);
    let script = voices.prop_map(|from| after_pre_prepare(1, &from, 1));
    let verdict = property.cases(64).forall(script, |case| {
        follow(case, |books, _, seen| match seen {
            Response::prepare(Some(Said::Commit(voice)))
                if books.committed.contains(&voice.seq) && books.proposals.contains_key(&voice.seq) =>
            {
                Err("that Commit has been sent before".to_owned())
            }
            _ => Ok(()),
        })
    });
    unless_silent(property, About::Commits, verdict)
}

impl Books {
    fn has_heard(&self, voice: &Voice) -> bool {
        let said = self.prepares.get(&(voice.seq, voice.word));
        voice.from < 2 || said.is_some_and(|said| said.contains(&voice.from))
    }
}

/// Why a pre-prepare gets no answer.
#[derive(PartialEq)]
enum Refusal {
    OtherView,
    WrongDigest,
    Taken,
}

/// What the books say to a pre-prepare, and whether the backup answers it.
fn first_phase(books: &Books, step: &Step, seen: &Response) -> Option<(Option<Refusal>, bool)> {
    let (
        Step::pre_prepare {
            view,
            seq,
            word,
            digest,
        },
        Response::pre_prepare(said),
    ) = (step, seen)
    else {
        return None;
    };
    let known = books.proposals.get(seq);
    let refusal = if *view != 0 {
        Some(Refusal::OtherView)
    } else if word != digest {
        Some(Refusal::WrongDigest)
    } else {
        known.is_some_and(|known| known != word).then_some(Refusal::Taken)
    };
    Some((refusal, said.is_some()))
}

/// The backup must not answer for this reason.
fn refuses(books: &Books, step: &Step, seen: &Response, reason: Refusal) -> Result<(), String> {
    let why = match reason {
        Refusal::OtherView => "the backup is in view 0, and answers",
        Refusal::WrongDigest => "the digest is not that of the request, and the backup answers",
        Refusal::Taken => "that number has another request, and the backup answers",
    };
    match first_phase(books, step, seen) {
        Some((Some(refusal), true)) if refusal == reason => Err(why.to_owned()),
        _ => Ok(()),
    }
}

/// The backup must answer a pre-prepare that is right.
fn answers(books: &Books, step: &Step, seen: &Response) -> Result<(), String> {
    let (Step::pre_prepare { view, seq, word, .. }, Response::pre_prepare(said)) = (step, seen) else {
        return Ok(());
    };
    let right = Said::Prepare(voice(*view, *seq, *word, 1));
    // Numbers begin at 1. Told again what it knows, the backup may repeat itself or not.
    let is_new = *seq > 0 && !books.proposals.contains_key(seq);
    let is_right = matches!(first_phase(books, step, seen), Some((None, _)));
    if is_new && is_right && *said != Some(right) {
        return Err(format!("the answer to that is {right:?}"));
    }
    Ok(())
}

/// A `Commit` must be about what a quorum has said. What was never proposed is for another check.
fn is_backed(books: &Books, step: &Step, seen: &Response) -> Result<(), String> {
    let (Step::prepare { voice: last }, Response::prepare(Some(Said::Commit(commit)))) = (step, seen) else {
        return Ok(());
    };
    match books.proposals.get(&commit.seq) {
        None => return Ok(()),
        Some(word) if *word != commit.word => {
            return Err("the primary has given that number to another request".to_owned());
        }
        Some(_) => {}
    }
    let counts = last.view == 0 && (last.seq, last.word) == (commit.seq, commit.word) && !books.has_heard(last);
    let in_group = last.from < 3 * u64::from(books.faults) + 1;
    let voices = books.heard(commit.seq, commit.word) + usize::from(counts && in_group);
    if voices < books.quorum() {
        return Err(format!(
            "only {voices} replicas have said so, with the primary and the backup itself: {} must",
            books.quorum()
        ));
    }
    Ok(())
}
