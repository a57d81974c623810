//! The membership table and update precedence rules (SWIM, section 4.2).

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::Instant;

use crate::{Member, MemberId, MemberState, MemberUpdate};

/// The remote members, indexed by ID, with a list of active members for random sampling.
#[derive(Debug, Default)]
pub(crate) struct Roster {
    members: HashMap<MemberId, Member>,
    /// IDs of alive and suspected members. Unordered, because removal uses `swap_remove`.
    active: Vec<MemberId>,
    places: HashMap<MemberId, usize>,
}

/// The state transition caused by an update.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Change {
    /// The previous state, or `None` for a new member.
    pub old: Option<MemberState>,
    /// The new state.
    pub new: MemberState,
}

/// Returns whether `update` overrides `known`. At equal incarnations the more severe state wins, so
/// only the member itself can refute it, by raising its incarnation.
fn overrides(known: &Member, update: &MemberUpdate) -> bool {
    use MemberState::{Alive, Dead, Left, Suspect};
    let (new, old) = (update.incarnation, known.incarnation);
    match (known.state, update.state) {
        (_, Alive) => new > old,
        (Alive, Suspect) => new >= old,
        (Suspect, Suspect) | (Dead | Left, Suspect) => new > old,
        (Alive | Suspect, Dead | Left) => new >= old,
        (Dead | Left, Dead | Left) => new > old,
    }
}

impl Roster {
    /// Returns the record of member `id`.
    pub(crate) fn get(&self, id: &MemberId) -> Option<&Member> {
        self.members.get(id)
    }

    /// All members.
    pub(crate) fn all(&self) -> impl Iterator<Item = &Member> {
        self.members.values()
    }

    /// Returns the IDs of alive and suspected members.
    pub(crate) fn active(&self) -> &[MemberId] {
        &self.active
    }

    /// Applies `update` if it overrides the current record. Adds an unknown member only if it is
    /// active and has an address.
    pub(crate) fn take(&mut self, update: &MemberUpdate) -> Option<Change> {
        let change = match self.members.get_mut(&update.id) {
            Some(known) => {
                if !overrides(known, update) {
                    return None;
                }
                let old = known.state;
                known.state = update.state;
                known.incarnation = update.incarnation;
                known.last_update = Instant::now();
                if let Some(address) = update.address {
                    known.address = address;
                }
                if let Some(metadata) = &update.metadata {
                    known.metadata.clone_from(metadata);
                }
                Change {
                    old: Some(old),
                    new: update.state,
                }
            }
            None => {
                let address = update.address.filter(|_| update.state.is_active())?;
                self.insert(update, address);
                Change {
                    old: None,
                    new: update.state,
                }
            }
        };
        self.list(&update.id, update.state.is_active());
        Some(change)
    }

    /// Removes a member.
    pub(crate) fn remove(&mut self, id: &MemberId) {
        self.members.remove(id);
        self.list(id, false);
    }

    fn insert(&mut self, update: &MemberUpdate, address: SocketAddr) {
        let member = Member {
            id: update.id.clone(),
            address,
            state: update.state,
            incarnation: update.incarnation,
            metadata: update.metadata.clone().unwrap_or_default(),
            last_update: Instant::now(),
        };
        self.members.insert(update.id.clone(), member);
    }

    /// Adds `id` to the active list or removes it, depending on `is_active`.
    fn list(&mut self, id: &MemberId, is_active: bool) {
        match (self.places.get(id).copied(), is_active) {
            (None, true) => {
                self.places.insert(id.clone(), self.active.len());
                self.active.push(id.clone());
            }
            (Some(place), false) => {
                self.places.remove(id);
                self.active.swap_remove(place);
                if let Some(moved) = self.active.get(place) {
                    self.places.insert(moved.clone(), place);
                }
            }
            _ => {}
        }
    }
}
