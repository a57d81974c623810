//! Shows responses in the terms of the student's API.

use std::collections::BTreeMap;
use std::fmt;

use crate::{
    Decision, EMPTY, Event, Events, Named, Number, Offer, Prepared, Proposal, RawValue, Reply, RivalVote, UNKNOWN, Vote,
};

const WRONG_KIND: &str = "/* another kind of message */";

impl fmt::Debug for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "number({}, {})", self.round, self.proposer)
    }
}

impl fmt::Debug for Named {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(RawValue { fill, repeats, last }) = RawValue::from_id(self.0) {
            return write!(f, "Value([vec![{fill}; {repeats}], vec![{last}]].concat())");
        }

        match self.0 {
            EMPTY => f.write_str("Value(vec![])"),
            UNKNOWN => f.write_str("Value(/* never proposed */)"),
            value_id => write!(f, "v{value_id}"),
        }
    }
}

impl fmt::Debug for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({:?}, {:?})", self.number, Named(self.value_id))
    }
}

impl fmt::Debug for Prepared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(number) => write!(f, "Prepare {{ proposal: {number:?} }}"),
            None => f.write_str(WRONG_KIND),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Promise { number, accepted } => {
                write!(f, "Promise {{ proposal: {number:?}, accepted: {accepted:?} }}")
            }
            Self::Nack { number, seen } => write!(f, "Nack {{ proposal: {number:?}, highest_seen: {seen:?} }}"),
            Self::WrongKind => f.write_str(WRONG_KIND),
        }
    }
}

impl fmt::Debug for Offer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Proposal { number, value_id } = self.0;
        write!(f, "Accept {{ proposal: {number:?}, value: {:?} }}", Named(value_id))
    }
}

impl fmt::Debug for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Accepted(number) => write!(f, "Accepted {{ proposal: {number:?} }}"),
            Self::Rejected => f.write_str("Rejected { .. }"),
            Self::WrongKind => f.write_str(WRONG_KIND),
        }
    }
}

impl fmt::Debug for RivalVote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(vote) => write!(f, "{vote:?}"),
            None => f.write_str("not called"),
        }
    }
}

impl fmt::Debug for Decision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Chosen(value_id) => write!(f, "Chosen({:?})", Named(value_id)),
            Self::NoQuorum => f.write_str("NoQuorum"),
            Self::Conflict(number) => write!(f, "Conflict({number:?})"),
        }
    }
}

impl fmt::Debug for Events {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return f.write_str("not called");
        }

        let mut parts = Vec::new();
        for run in answers(&self.0).chunk_by(|left, right| left.1 == right.1) {
            let roles: Vec<&str> = run.iter().map(|(role, _)| role.as_str()).collect();
            parts.push(format!("{}: {}", roles.join(", "), run[0].1));
        }
        f.write_str(&parts.join("; "))
    }
}

/// Returns the role and the text of each answer among `events`. A learner has only its last answer.
fn answers(events: &[Event]) -> Vec<(String, String)> {
    let has_late_replies = matches!(events.first(), Some(Event::Heard { .. }));

    let mut answers = Vec::new();
    let mut learned = BTreeMap::new();
    for &event in events {
        match event {
            Event::Began { proposer, number } => {
                answers.push((format!("p{proposer}"), format!("{:?}", Prepared(number))))
            }
            Event::Asked { acceptor, reply, .. } => answers.push((format!("a{acceptor}"), format!("{reply:?}"))),
            Event::Heard { acceptor, reply, .. } if has_late_replies => {
                answers.push((format!("a{acceptor}"), format!("{reply:?}")))
            }
            Event::Offered { proposer, own, offer } => {
                let call = format!("p{proposer}.accept({:?}, ..)", Named(own));
                answers.push((call, format!("{:?}", offer.map(Offer))));
            }
            Event::Voted { acceptor, vote, .. } => answers.push((format!("a{acceptor}"), format!("{vote:?}"))),
            Event::Learned { learner, value_id } => {
                learned.insert(learner, value_id.map(Named));
            }
            Event::Heard { .. } | Event::Told { .. } => {}
        }
    }

    for (learner, value) in learned {
        answers.push((format!("learner{learner}"), format!("{value:?}")));
    }
    answers
}
