//! The requests that `find_node` sends (R8).

use ex14_protocol::Script;
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::lookup_scripts::random_lookups;
use crate::judge::lookups::check_each_lookup;
use crate::judge::network::SIZE;

/// The most requests that R8 allows a lookup. Kademlia needs about 25.
const MAX_REQUESTS: usize = 100;

/// R8: `find_node` queries other nodes, with at most 100 requests in a network of 256 nodes.
pub fn lookup_queries_a_bounded_number_of_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(4).forall(random_lookups(256), bounds_its_requests)
}

/// Checks the number of requests in each lookup by a member of the network.
fn bounds_its_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let requests = lookup.found.requests;
        if lookup.network.is_live(lookup.caller) && !(1..=MAX_REQUESTS).contains(&requests) {
            return Err(Violation::new(lookup.at, "1 to 100 requests", requests));
        }
        Ok(())
    })
}

/// R8: `find_node` has several requests in flight at a time.
pub fn lookup_sends_requests_in_parallel(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(5).forall(random_lookups(SIZE), overlaps_its_requests)
}

/// Checks the peak number of concurrent requests in each lookup by a member of the network.
fn overlaps_its_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let peak = lookup.found.max_in_flight;
        if lookup.network.is_live(lookup.caller) && peak < 2 {
            return Err(Violation::new(lookup.at, "at least 2 requests in flight", peak));
        }
        Ok(())
    })
}
