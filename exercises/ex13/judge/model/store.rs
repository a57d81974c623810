//! The model of the replicated store, as one client sees it.

use std::collections::{BTreeMap, BTreeSet};

use ex13_protocol::{Reply, Response, Script, Step, filled_key};
use judge::{Case, Violation, ensure};
use runner::Protocol;

use super::{is_unusual_key, is_unusual_write};

const SERVICE_RULE: &str = "While a majority is reachable, the nodes elect a leader, which serves requests.";

/// Requires that every value that is read is the last acknowledged write, that an isolated node
/// acknowledges no write, and that the leader serves requests. Other nodes may refuse a request.
pub fn keeps_data(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut store = Store::default();
    for (at, step, response) in case.steps() {
        store
            .check_leader_serves(at, step, response)
            .map_err(|violation| violation.rule(SERVICE_RULE))?;
        store.check_read(at, step, response)?;
        check_isolated_write(at, response)?;
        check_crowd(at, response)?;
        store.record_write(step, response);
    }
    Ok(())
}

/// The data that a cluster must hold.
#[derive(Default)]
struct Store {
    /// The last acknowledged value of each key.
    values: BTreeMap<String, Vec<u8>>,
    /// The values of each key that the leader has refused. Such a write may still take effect.
    refused: BTreeMap<String, BTreeSet<Vec<u8>>>,
}

impl Store {
    /// Updates the data if `step` is a write or starts a new cluster.
    fn record_write(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::start_cluster { .. }, _) => self.values.clear(),
            (Step::set { key, value }, Response::set(reply))
            | (Step::set_at_follower { key, value }, Response::set_at_follower(reply))
                if reply.is_acknowledged() =>
            {
                self.values.insert(key.clone(), value.clone());
            }
            (Step::set { key, value }, _) => {
                self.refused.entry(key.clone()).or_default().insert(value.clone());
            }
            (Step::delete { key }, Response::delete(reply))
            | (Step::delete_at_follower { key }, Response::delete_at_follower(reply))
                if reply.is_acknowledged() =>
            {
                self.values.remove(key);
            }
            (Step::fill { count }, _) => {
                for number in 0..*count {
                    self.values.insert(filled_key(number), vec![number]);
                }
            }
            _ => {}
        }
    }

    /// If `step` has read a value at any node, requires that the value is current.
    fn check_read(&self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        let ((Step::get { key }, Response::get(Reply::Read(found)))
        | (Step::get_at_follower { key }, Response::get_at_follower(Reply::Read(found)))
        | (Step::get_isolated { key }, Response::get_isolated(Reply::Read(found)))
        | (Step::get_stopped { key }, Response::get_stopped(Reply::Read(found)))
        | (Step::get_after_restart { key }, Response::get_after_restart(Reply::Read(found)))) = (step, response)
        else {
            return Ok(());
        };

        let current = self.values.get(key);
        let is_refused_write = match (found, self.refused.get(key)) {
            (Some(value), Some(refused_values)) => refused_values.contains(value),
            _ => false,
        };

        ensure!(
            found.as_ref() == current || is_refused_write,
            Violation::new(at, format!("Ok({current:?})"), format!("Ok({found:?})"))
        );
        Ok(())
    }

    /// Returns whether an error for a read or a deletion of `key` hides no data.
    fn may_refuse_key(&self, key: &str) -> bool {
        !self.values.contains_key(key) || is_unusual_key(key)
    }

    /// If `step` is a request to the leader, requires that the leader serves the request. The
    /// leader may refuse an unusual write, an absent key and a change of voters, but must answer.
    fn check_leader_serves(&self, at: usize, step: &Step, response: &Response) -> Result<(), Violation> {
        match (step, response) {
            (Step::set { key, value }, Response::set(Reply::Error | Reply::Failed(_)))
                if is_unusual_write(key, value) =>
            {
                Ok(())
            }
            (Step::get { key }, Response::get(Reply::Failed(_))) if self.may_refuse_key(key) => Ok(()),
            (Step::delete { key }, Response::delete(Reply::Error | Reply::Failed(_))) if self.may_refuse_key(key) => {
                Ok(())
            }

            (_, Response::set(reply) | Response::delete(reply) | Response::get(reply)) if !reply.is_acknowledged() => {
                Err(not_served(at, reply))
            }
            (_, Response::change(Reply::TimedOut)) => Err(not_served(at, &Reply::TimedOut)),
            (Step::fill { count }, Response::fill(written)) if written != count => {
                Err(Violation::new(at, format!("{count} acknowledged writes"), written))
            }
            _ => Ok(()),
        }
    }
}

/// Returns the violation for a request to the leader that has ended with the failure `reply`.
fn not_served(at: usize, reply: &Reply) -> Violation {
    let actual = match reply {
        Reply::NoSuchNode => "the nodes agree on no leader".to_owned(),
        _ => format!("{reply:?}"),
    };
    Violation::new(at, "success, because a majority is reachable", actual)
}

/// Requires that the reads of a crowd of clients show their acknowledged writes.
fn check_crowd(at: usize, response: &Response) -> Result<(), Violation> {
    if let Response::crowd(crowd) = response {
        ensure!(
            crowd.lost == 0,
            Violation::new(at, "each acknowledged write is read back", Script::show(response))
        );
    }
    Ok(())
}

/// Requires that `response` is not the acknowledgement of a write by an isolated node.
fn check_isolated_write(at: usize, response: &Response) -> Result<(), Violation> {
    if let Response::set_isolated(reply) | Response::delete_isolated(reply) = response
        && reply.is_acknowledged()
    {
        let expected = "an error or no answer, because the node has no majority";
        let violation = Violation::new(at, expected, Script::show(response));
        return Err(violation.rule("R2: without a majority, `client_write` acknowledges nothing."));
    }
    Ok(())
}
