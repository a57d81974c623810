//! Shows arguments and responses in the terms of the exercise's API and of openraft.

use std::fmt;

use crate::{
    Action, AppliedState, Contents, EntryId, History, LogEnds, Metrics, Op, Record, Reply, StoredVote, node_name,
};

impl fmt::Debug for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{{ index: {}, term: {}, node_id: {} }}",
            self.index, self.term, self.node
        )
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}: {:?}", self.id, self.op)
    }
}

impl fmt::Debug for StoredVote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { term, node, committed } = self;
        write!(f, "Vote {{ term: {term}, node_id: {node}, committed: {committed} }}")
    }
}

impl fmt::Debug for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ index: {:?}, \"a\": {:?} }}", self.last_index, self.value_of_a)
    }
}

impl fmt::Debug for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(key, value) => write!(f, "Set({key:?}, {value:?})"),
            Self::Delete(key) => write!(f, "Delete({key:?})"),
            Self::Blank => write!(f, "Blank"),
            Self::Voters(voters) => write!(f, "Membership(voters: [{voters:?}])"),
            Self::Joint { old, new, learners } => {
                write!(f, "Membership(voters: [{old:?}, {new:?}], learners: {learners:?})")
            }
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ok => write!(f, "Ok"),
            Self::Value(value) => write!(f, "Value({value:?})"),
            Self::Read(value) => write!(f, "Ok({value:?})"),
            Self::Error => write!(f, "Response::Error(_)"),
            Self::NotLeaderWithLeaderId => write!(f, "Err(NotLeader(Some(leader)))"),
            Self::NotLeaderWithoutId => write!(f, "Err(NotLeader(None))"),
            Self::NotLeaderWithWrongId => write!(f, "Err(NotLeader(Some(/* not the leader */)))"),
            Self::Failed(error) => write!(f, "Err({error:?})"),
            Self::TimedOut => write!(f, "no answer"),
            Self::NoSuchNode => write!(f, "no node has this role"),
        }
    }
}

impl fmt::Debug for LogEnds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{{ last_purged_log_id: {:?}, last_log_id: {:?} }}",
            self.purged, self.last
        )
    }
}

impl fmt::Debug for AppliedState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "last_log_id: {:?}", self.last)?;
        if !self.voters.is_empty() {
            write!(f, ", voters: {:?}", self.voters)?;
        }
        if !self.learners.is_empty() {
            write!(f, ", learners: {:?}", self.learners)?;
        }
        if let Some(index) = self.membership_index {
            write!(f, " /* membership of entry {index} */")?;
        }
        Ok(())
    }
}

impl fmt::Debug for Metrics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RaftMetrics")
            .field("id", &self.id)
            .field("state", &self.role)
            .field("current_leader", &self.leader)
            .field("is_leader()", &self.is_leader)
            .field("current_leader()", &self.current_leader)
            .field("current_term", &self.term)
            .field("last_log_index", &self.last_log)
            .field("last_applied", &self.last_applied)
            .field("membership", &self.voters)
            .finish()
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(key, value) => write!(f, "client_write(Set({key:?}, [{value}]))"),
            Self::Delete(key) => write!(f, "client_write(Delete({key:?}))"),
            Self::Get(key) => write!(f, "client_read({key:?})"),
            Self::Isolate(node) => write!(f, "isolate({})", node_name(*node)),
            Self::Reconnect => write!(f, "reconnect(..)"),
        }
    }
}

impl fmt::Debug for History {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut calls: Vec<_> = self.0.iter().collect();
        calls.sort_by_key(|call| call.called);

        let mut results = f.debug_map();
        for call in calls {
            match &call.value.reply {
                Some(reply) => results.entry(&call.value.action, reply),
                None => results.entry(&call.value.action, &format_args!("/* unknown */")),
            };
        }
        results.finish()
    }
}
