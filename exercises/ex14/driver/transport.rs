//! The simulated network, which is a map of nodes.
//!
//! A request yields a number of times that depends on its recipient, so responses arrive out of
//! order without a clock. The node that the script is calling, the *caller*, is taken out of the
//! map. It is still live, so the requests of other nodes wait until it is back.

use super::conversions::{checked_id, label};
use ex14::{DhtError, KademliaMessage, KademliaNode, NodeAddr, Reply, Transport};
use ex14_protocol::Id;
use runner::collections::{VecMap, VecSet};
use runner::trace;
use std::future::poll_fn;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Waker};

/// The most times that a request yields.
const MAX_YIELDS: u8 = 4;

/// All nodes, and the requests of the caller.
#[derive(Default)]
pub(super) struct Network {
    pub(super) nodes: VecMap<Id, KademliaNode>,
    pub(super) dead: VecSet<Id>,
    /// The nodes that die when the next `Store` reaches them.
    pub(super) dying_at_store: VecSet<Id>,
    pub(super) caller: Option<Id>,
    pub(super) requests: Requests,
    /// The number of counted requests that have started, and are neither finished nor dropped.
    in_flight: usize,
    /// The requests that wait for the caller.
    waiting: Vec<Waker>,
}

impl Network {
    /// Puts the caller back into the map, and wakes the requests that wait for it.
    pub(super) fn put_back(&mut self, id: Id, node: KademliaNode) {
        self.nodes.insert(id, node);
        self.waiting.drain(..).for_each(Waker::wake);
    }

    /// Is pending while `recipient` is out of the map for a call.
    fn poll_recipient(&mut self, recipient: Id, context: &Context<'_>) -> Poll<()> {
        if self.caller != Some(recipient) || self.nodes.contains_key(&recipient) {
            return Poll::Ready(());
        }
        self.waiting.push(context.waker().clone());
        Poll::Pending
    }
}

/// The requests other than pings that the caller has started during the current step.
#[derive(Default)]
pub(super) struct Requests {
    pub(super) count: usize,
    /// The recipients of the `Store` requests that were not dropped on their way.
    pub(super) stores_arrived: VecSet<Id>,
    pub(super) max_in_flight: usize,
}

/// Locks `network`, even after a panic of the submission.
pub(super) fn lock(network: &Mutex<Network>) -> MutexGuard<'_, Network> {
    network.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The transport of every node.
pub(super) struct TestTransport {
    pub(super) network: Arc<Mutex<Network>>,
}

impl Transport for TestTransport {
    fn call(&self, from: NodeAddr, to: NodeAddr, message: KademliaMessage) -> Reply {
        let network = Arc::clone(&self.network);
        Box::pin(deliver(network, from, checked_id(&to), message))
    }
}

/// A counted request, which is in flight until this value is dropped.
struct InFlight {
    network: Arc<Mutex<Network>>,
}

impl InFlight {
    /// Records the start of a request. Returns `None` if the request does not count: it is not the
    /// caller's, or it is a ping, with which a node may probe old contacts at any time.
    fn start(shared: &Arc<Mutex<Network>>, sender: Id, message: &KademliaMessage) -> Option<Self> {
        let mut network = lock(shared);
        if network.caller != Some(sender) || matches!(message, KademliaMessage::Ping) {
            return None;
        }

        network.in_flight += 1;
        network.requests.max_in_flight = network.requests.max_in_flight.max(network.in_flight);

        network.requests.count += 1;
        Some(Self {
            network: Arc::clone(shared),
        })
    }
}

impl Drop for InFlight {
    fn drop(&mut self) {
        lock(&self.network).in_flight -= 1;
    }
}

/// Carries a request to `recipient` after a few yields. Returns the response, or an error if there
/// is none.
async fn deliver(
    network: Arc<Mutex<Network>>,
    from: NodeAddr,
    recipient: Id,
    message: KademliaMessage,
) -> Result<KademliaMessage, DhtError> {
    let sender = checked_id(&from);
    let _in_flight = InFlight::start(&network, sender, &message);
    let arrow = trace::send(
        format_args!("{sender:?}"),
        format_args!("{recipient:?}"),
        label(&message),
    );

    let Id([.., last_byte]) = recipient;
    yield_times(1 + last_byte % MAX_YIELDS).await;

    // A caller that waited for itself would never return.
    if sender != recipient {
        poll_fn(|context| lock(&network).poll_recipient(recipient, context)).await;
    }

    let Some(response) = arrive(&mut lock(&network), from, recipient, message) else {
        trace::lose(arrow);
        return Err(no_answer());
    };
    trace::deliver(arrow);
    trace::message(
        format_args!("{recipient:?}"),
        format_args!("{sender:?}"),
        label(&response),
    );
    Ok(response)
}

/// Passes `message` to `recipient`, and returns the response. A node that is dead, that dies at
/// this `Store`, or that calls itself gives no response.
fn arrive(network: &mut Network, from: NodeAddr, recipient: Id, message: KademliaMessage) -> Option<KademliaMessage> {
    if matches!(message, KademliaMessage::Store { .. }) {
        network.requests.stores_arrived.insert(recipient);
        if network.dying_at_store.remove(&recipient) {
            trace::crash(format_args!("{recipient:?}"));
            network.dead.insert(recipient);
        }
    }

    if network.dead.contains(&recipient) {
        return None;
    }
    network.nodes.get_mut(&recipient)?.handle_message(from, message)
}

async fn yield_times(times: u8) {
    for _ in 0..times {
        runner::aio::yield_now().await;
    }
}

pub(super) fn no_answer() -> DhtError {
    DhtError::Network("no answer".to_owned())
}
