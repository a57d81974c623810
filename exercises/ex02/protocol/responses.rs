//! Shows entries, messages and states with the field names of the student's API.

use std::fmt;

use crate::{
    AppendRequest, AppendResponse, AppendSent, Effects, Entries, Entry, List, NodeState, Observation, Proposal, Reply,
    VoteResponse, VoteSent, node_name,
};

/// Describes consecutive entries of one term. `run` is not empty.
fn describe_run(run: &[Entry]) -> String {
    let Entry { index, term, value } = run[0];
    let [_, .., last] = run else {
        return format!("{{ index: {index}, term: {term}, command: {value} }}");
    };

    let values: Vec<u32> = run.iter().map(|entry| entry.value).collect();
    let commands = if values.iter().all(|other| *other == value) {
        value.to_string()
    } else if values.iter().copied().eq(value..=last.value) {
        format!("{value}..={}", last.value)
    } else {
        format!("{values:?}")
    };
    format!(
        "{{ index: {index}..={}, term: {term}, command: {commands} }}",
        last.index
    )
}

/// Lists a text for each name. Consecutive names share an equal text, as in `n1, n2: Follower`.
fn list_by_name(items: &[(String, String)]) -> String {
    let mut parts = Vec::new();
    for run in items.chunk_by(|left, right| left.1 == right.1) {
        let names: Vec<&str> = run.iter().map(|(name, _)| name.as_str()).collect();
        parts.push(format!("{}: {}", names.join(", "), run[0].1));
    }
    parts.join("; ")
}

/// Lists requests, each of which is given by its target and its text.
fn list_requests(requests: impl Iterator<Item = (u64, String)>) -> String {
    let items: Vec<(String, String)> = requests.map(|(target, text)| (target.to_string(), text)).collect();
    if items.is_empty() {
        return "[]".to_owned();
    }
    format!("target {}", list_by_name(&items))
}

/// Describes a node after a call. `log` is the text of its log, if the log has changed.
fn describe_node(state: NodeState, log: Option<String>, applied: &[Entry]) -> String {
    let mut fields = vec![format!("{:?}, term: {}", state.role, state.term)];
    if state.commit > 0 {
        fields.push(format!("commit_index: {}", state.commit));
    }
    fields.extend(log);
    if !applied.is_empty() {
        fields.push(format!("ApplyCommands({})", Entries(applied)));
    }
    fields.join(", ")
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&describe_run(&[*self]))
    }
}

impl fmt::Display for Entries<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let continues =
            |entry: &Entry, next: &Entry| entry.term == next.term && entry.index.checked_add(1) == Some(next.index);
        let runs: Vec<String> = self.0.chunk_by(continues).map(describe_run).collect();
        write!(f, "[{}]", runs.join(", "))
    }
}

impl fmt::Debug for List<Entry> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", Entries(&self.0))
    }
}

impl fmt::Debug for VoteSent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{{ term: {}, candidate_id: {}, last_log_index: {}, last_log_term: {} }}",
            self.term, self.candidate, self.last.index, self.last.term
        )
    }
}

impl fmt::Debug for List<VoteSent> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let requests = self.0.iter().map(|sent| (sent.target, format!("{sent:?}")));
        f.write_str(&list_requests(requests))
    }
}

impl fmt::Debug for AppendRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{{ term: {}, leader_id: {}, prev_log_index: {}, prev_log_term: {}, entries: {}, leader_commit: {} }}",
            self.term,
            self.leader,
            self.prev.index,
            self.prev.term,
            Entries(&self.entries),
            self.commit
        )
    }
}

impl fmt::Debug for List<AppendSent> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let requests = self.0.iter().map(|sent| (sent.target, format!("{:?}", sent.request)));
        f.write_str(&list_requests(requests))
    }
}

impl fmt::Debug for VoteResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ term: {}, vote_granted: {} }}", self.term, self.granted)
    }
}

impl fmt::Debug for AppendResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ term: {}, success: {}, .. }}", self.term, self.success)
    }
}

impl fmt::Debug for Observation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.reply {
            Reply::Nothing => {}
            Reply::Vote(granted) => write!(f, "vote_granted: {granted}; ")?,
            Reply::Append(success) => write!(f, "success: {success}; ")?,
            Reply::Proposals(0) => f.write_str("None; ")?,
            Reply::Proposals(1) => f.write_str("Some(..); ")?,
            Reply::Proposals(count) => write!(f, "[Some(..); {count}]; ")?,
        }

        let Self { role, term, commit, .. } = *self;
        let log = self.is_log_new.then(|| format!("log: {}", Entries(&self.log)));
        f.write_str(&describe_node(NodeState { role, term, commit }, log, &self.applied))
    }
}

impl fmt::Debug for Effects {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.skipped {
            return f.write_str("not called: this timer is not running");
        }

        let mut items = Vec::new();
        for vote in self.votes.iter().filter(|vote| vote.voter != vote.candidate) {
            items.push((
                node_name(vote.voter),
                format!("vote_granted -> {}", node_name(vote.candidate)),
            ));
        }

        for update in &self.nodes {
            let log = update.log.as_ref().map(|change| match change.kept {
                0 => format!("log: {}", Entries(&change.entries)),
                kept => format!("log[{kept}..]: {}", Entries(&change.entries)),
            });
            items.push((
                node_name(update.node),
                describe_node(update.state, log, &update.applied),
            ));
        }
        f.write_str(&list_by_name(&items))
    }
}

impl fmt::Debug for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.index)
    }
}
