//! Shows steps and responses in the terms of the exercise's API.
//!
//! Races compare the texts of responses, so unequal responses must have different texts. The table
//! `side` of `exercise.toml` relies on the derived `Debug` of `Operation` and `Action`.

use std::fmt;

use crate::{
    Aged, Delivery, Done, End, Entry, ErrorKind, Expiry, Instance, LeaseName, Lifetime, Moment, Operation, Probe,
    Query, Relation, Reply, ResponseRevisions, RevisionName, Service, Slot, StatusFilter, Step, Waited, Wanted,
    specified_operations,
};

/// The variables that a script may use without creating them.
const DEFAULTS: &[&str] = &[
    "let registry = ServiceRegistry::new(RegistryConfig::default());",
    "let mut revs = vec![]; // revisions; an index past the end wraps around",
    "let l0 = /* an ID that was never granted */;",
    "let l1 = /* an ID that was never granted */;",
    "let l2 = /* an ID that was never granted */;",
    "let server1 = /* a server that refuses connections */;",
    "let server2 = /* a server that refuses connections */;",
];

/// Returns the lines that a counterexample shows before `script`.
pub fn render_setup(script: &[Step]) -> Vec<String> {
    let mut lines = runner::default_setup(script, DEFAULTS);

    let first_use = script.iter().map(Step::to_string).find(|call| call.contains("revs"));
    if first_use.is_some_and(|call| call.contains("revs[")) {
        lines.push("// While revs is empty, a comparison gets 0 and an option gets None.".to_owned());
    }
    lines
}

/// Renders the revision that the driver passes for `moment`.
pub fn render_revision(moment: Moment) -> String {
    match moment {
        0 => "0".to_owned(),
        _ => format!("revs[{}]", moment - 1),
    }
}

/// Renders a transaction with one comparison.
pub fn render_comparison(key: &str, relation: Relation, target: &str) -> String {
    format!("registry.txn({{ compare: [({key:?}, {relation:?}, {target})], .. }}).await?.succeeded")
}

/// Renders a branch of a transaction, without the operations that the driver is known to omit.
pub fn render_operations(operations: &[Operation]) -> String {
    let depends_on_state = operations
        .iter()
        .any(|operation| matches!(operation, Operation::Get(_)));
    let (shown, remark) = if depends_on_state {
        (
            operations.to_vec(),
            " /* except a Get of an absent key, or a second use of a key */",
        )
    } else {
        (specified_operations(operations.to_vec(), &|_| true), "")
    };

    let texts: Vec<String> = shown.iter().map(Operation::to_string).collect();
    format!("[{}]{remark}", texts.join(", "))
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put(key, value) => write!(f, "Put({key:?}, [{value}])"),
            Self::PutTwice(key, first, second) => write!(f, "Put({key:?}, [{first}]), Put({key:?}, [{second}])"),
            Self::PutGet(key, value) => write!(f, "Put({key:?}, [{value}]), Get({key:?})"),
            Self::PutLeased(key, slot) => write!(f, "Put({key:?}, [1], lease: l{slot})"),
            Self::Get(key) => write!(f, "Get({key:?})"),
            Self::GetAbsent => write!(f, "Get(\"absent\")"),
            Self::GetPrefix(key) => write!(f, "Get({key:?}, prefix)"),
            Self::GetPrefixAt(key, moment) => write!(f, "Get({key:?}, prefix, revision: {})", render_revision(*moment)),
            Self::Delete(key) => write!(f, "Delete({key:?})"),
            Self::DeletePrefix(key) => write!(f, "Delete({key:?}, prefix)"),
        }
    }
}

impl fmt::Display for Query {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "GetOptions {{ prefix: {}, sort_order: {:?}, ",
            self.prefix, self.order
        )?;
        write!(f, "limit: {:?}, keys_only: {}, ", self.limit, self.keys_only)?;
        match self.moment {
            0 => write!(f, "revision: None }}"),
            moment => write!(f, "revision: Some({}) }}", render_revision(moment)),
        }
    }
}

impl fmt::Display for Wanted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::All => write!(f, "[]"),
            Self::Puts => write!(f, "[NoDelete]"),
            Self::Deletes => write!(f, "[NoPut]"),
        }
    }
}

impl fmt::Display for Service {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "id: {:?}, {}", self.id, self.location())?;
        if !self.tags.is_empty() {
            write!(f, ", tags: {:?}", self.tags)?;
        }
        if let Some(fields) = &self.fields {
            write!(f, ", weight: {}, metadata: {:?}", fields.weight, fields.metadata)?;
        }
        Ok(())
    }
}

impl fmt::Debug for Probe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Tcp(server) => write!(f, "Tcp(server{server})"),
            Self::Http(server, status) => write!(f, "Http(server{server}, {status})"),
            Self::Head(server, status) => write!(f, "Http(HEAD, server{server}, {status})"),
            Self::Brief(server, status, millis) => write!(f, "Http(server{server}, {status}, timeout: {millis} ms)"),
            Self::Ttl => write!(f, "Ttl(HOUR)"),
        }
    }
}

impl fmt::Debug for ErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::KeyNotFound => write!(f, "KeyNotFound"),
            Self::LeaseNotFound => write!(f, "LeaseNotFound | LeaseExpired"),
            Self::TooManyWatchers => write!(f, "TooManyWatchers"),
            Self::ServiceNotFound => write!(f, "ServiceNotFound"),
            Self::NoEntry => write!(f, "/* no error, but kvs is empty */"),
            Self::Other(error) => write!(f, "{error:?}"),
        }
    }
}

impl fmt::Debug for RevisionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            0 => write!(f, "/* a revision that is not in revs */"),
            moment => write!(f, "revs[{}]", moment - 1),
        }
    }
}

impl fmt::Debug for LeaseName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Slot::MAX => write!(f, "/* an ID that was never granted */"),
            slot => write!(f, "l{slot}"),
        }
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("KeyValue");
        fields.field("key", &self.key).field("value", &self.value);
        for (name, moment) in [("create_revision", self.created), ("mod_revision", self.modified)] {
            if moment > 0 {
                fields.field(name, &RevisionName(moment));
            }
        }
        if let Some(slot) = self.lease {
            fields.field("lease", &Some(LeaseName(slot)));
        }
        fields.finish_non_exhaustive()
    }
}

impl fmt::Debug for Done {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put => write!(f, "Put"),
            Self::Got(values) => write!(f, "Get({values:?})"),
            Self::Deleted(count) => write!(f, "Delete(deleted: {count})"),
        }
    }
}

impl fmt::Debug for Aged {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let result = |is_compacted| {
            if is_compacted {
                "Err(RevisionCompacted)"
            } else {
                "Ok(_)"
            }
        };
        let short = result(self.short_retention);
        let long = result(self.long_retention);
        write!(f, "{short} with a retention of 1 s, {long} with 300 s")
    }
}

impl fmt::Debug for Expiry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Expired => write!(f, "they have expired"),
            Self::ExpiredEarlier => write!(f, "they have expired, perhaps in an earlier step"),
            Self::Overdue => write!(f, "a key of a lease still exists, seconds after the deadline"),
            Self::Reused => write!(f, "a later registration has reused a lease"),
        }
    }
}

impl fmt::Debug for Lifetime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Short => write!(f, "a short lease"),
            Self::Long => write!(f, "a long lease"),
            Self::Unknown => write!(f, "an error, or a lease of medium duration"),
        }
    }
}

impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => write!(f, "Ok(_)"),
            Self::Unchanged => write!(f, "/* no change */"),
            Self::Values(values) => write!(f, "Ok({values:?})"),
            Self::Addresses(addresses) => write!(f, "Ok({addresses:?})"),
            Self::Refused(error) => write!(f, "Err({error:?})"),
        }
    }
}

impl fmt::Debug for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ id: {:?}, {}, tags: {:?}, ", self.id, self.address, self.tags)?;
        write!(f, "weight: {}, metadata: {:?} }}", self.weight, self.metadata)
    }
}

impl fmt::Debug for StatusFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} /* {:?} have that status */", self.found, self.having_status)
    }
}

impl fmt::Debug for End {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Complete => write!(f, "Some(_)"),
            Self::Ended => write!(f, "None"),
            Self::Silent => write!(f, "/* still waiting */"),
            Self::NoWatch => write!(f, "/* no such watch */"),
        }
    }
}

impl fmt::Debug for Delivery {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.end {
            End::Complete => write!(f, "{:?}", self.events),
            end => write!(f, "{:?} /* then */ {end:?}", self.events),
        }
    }
}

impl fmt::Debug for Waited {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(&self.ends).entries(&self.reply).finish()
    }
}

impl fmt::Debug for ResponseRevisions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{{ revision: {}, ", self.response)?;
        match self.latest_put {
            0 => write!(f, ".. }}"),
            revision => write!(f, "events: [.., Put(mod_revision: {revision})] }}"),
        }
    }
}
