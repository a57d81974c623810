//! The requests that `find_node` sends (R8).

use ex14_protocol::{K, Script, node_id};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use std::collections::BTreeSet;

use crate::judge::lookup_scripts::{failure_is_remembered, lookup_stops_at_the_target, random_lookups};
use crate::judge::lookups::check_each_lookup;
use crate::judge::network::SIZE;

/// The most requests that R8 allows a lookup.
const MAX_REQUESTS: usize = 60;

/// R8: a lookup queries between 20 and 60 nodes of a network of 128 or 256.
pub fn lookup_queries_a_bounded_number_of_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(2)
        .forall(random_lookups(128), bounds_its_requests)
        .and_then(|| property.forall(random_lookups(256), bounds_its_requests))
}

/// Checks the number of requests in each lookup by a member of the network.
fn bounds_its_requests(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let requests = lookup.found.asked.len();
        if lookup.network.is_live(lookup.caller) && !(K..=MAX_REQUESTS).contains(&requests) {
            return Err(Violation::new(lookup.at, "20 to 60 requests", requests));
        }
        Ok(())
    })
}

/// R8: a lookup queries each node at most once, and never the local node.
pub fn lookup_queries_each_node_at_most_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let caller_queries_itself = lookup_stops_at_the_target(K as u16 + 1);
    let dead_node_is_queried_again = failure_is_remembered();

    property
        .cases(5)
        .forall(random_lookups(SIZE), queries_each_node_once)
        .and_then(|| {
            property.every(
                shrink::if_short([caller_queries_itself, dead_node_is_queried_again]),
                queries_each_node_once,
            )
        })
}

/// Checks that no lookup sends a request to its caller, or two requests to another node.
fn queries_each_node_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let asked = &lookup.found.asked;
        let violation = |expected: String| Violation::new(lookup.at, expected, format!("requests to {asked:?}"));

        let mut earlier_recipients = BTreeSet::new();
        for recipient in asked {
            ensure!(
                *recipient != node_id(lookup.caller),
                violation(format!("no request to {recipient:?}"))
            );

            let is_first_request = earlier_recipients.insert(recipient);
            ensure!(is_first_request, violation(format!("one request to {recipient:?}")));
        }
        Ok(())
    })
}

/// R8: a lookup has two or three requests in flight at a time, never more.
pub fn lookup_keeps_two_or_three_requests_in_flight(property: &mut PropertyRunner<Script>) -> Verdict {
    let small_network_is_queried_at_once = lookup_stops_at_the_target(10);
    let failure_adds_requests = failure_is_remembered();

    property
        .cases(5)
        .forall(random_lookups(SIZE), limits_requests_in_flight)
        .and_then(|| {
            property.every(
                shrink::if_short([small_network_is_queried_at_once, failure_adds_requests]),
                limits_requests_in_flight,
            )
        })
}

/// Checks the peak number of concurrent requests in each lookup, if the script creates a network.
fn limits_requests_in_flight(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_lookup(case, |lookup| {
        let peak = lookup.found.max_in_flight;
        if lookup.network.size.is_some() && !(2..=3).contains(&peak) {
            return Err(Violation::new(lookup.at, "a peak of 2 or 3 requests in flight", peak));
        }
        Ok(())
    })
}
