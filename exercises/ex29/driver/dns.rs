//! Makes DNS lookups, in a table of records or with the stand-in name server.

use std::net::IpAddr;
use std::time::Instant;

use ex29::{DnsRecord, DnsServiceDiscovery, SrvRecord};
use ex29_protocol::{Endpoint, Failure, Lookup, Record, Records, ServerMode};
use runner::block_on;

use super::DOMAIN;
use super::convert::dns_failure;
use super::name_server::NameServer;
use super::timeouts::{LONG_TIMEOUT, SHORT_TIMEOUT, await_bounded, flag_early_timeout};

/// Creates a client that resolves names from `records`.
pub(super) fn client_with_zone(records: Records) -> DnsServiceDiscovery {
    let mut zone = Vec::new();
    for (name, record) in records {
        let record = match record {
            Record::Address(address) => DnsRecord::Address(address),
            Record::Srv(srv) => DnsRecord::Srv(SrvRecord {
                priority: srv.priority,
                weight: srv.weight,
                port: srv.port,
                target: srv.target,
            }),
        };
        zone.push((name, record));
    }
    DnsServiceDiscovery::with_zone(DOMAIN, zone)
}

/// Creates a client of `server`. Only a silent server gets a client with a short timeout.
pub(super) fn client_of(server: &NameServer) -> DnsServiceDiscovery {
    let is_silent = server.mode == ServerMode::Silent;
    let timeout = if is_silent { SHORT_TIMEOUT } else { LONG_TIMEOUT };
    DnsServiceDiscovery::with_server(DOMAIN, server.address, timeout)
}

/// Calls `discover_srv`, and returns the endpoints in the submission's order.
pub(super) async fn discover_srv(client: &DnsServiceDiscovery, service: &str) -> Result<Vec<Endpoint>, Failure> {
    let result = DnsServiceDiscovery::discover_srv(client, service).await;

    let mut endpoints = Vec::new();
    for found in result.map_err(dns_failure)? {
        endpoints.push(Endpoint {
            address: found.address,
            port: found.port,
            priority: found.priority,
            weight: found.weight,
        });
    }
    Ok(endpoints)
}

/// Calls `discover_a`, and returns the addresses in the submission's order.
pub(super) async fn discover_a(client: &DnsServiceDiscovery, service: &str) -> Result<Vec<IpAddr>, Failure> {
    let result = DnsServiceDiscovery::discover_a(client, service).await;
    result.map_err(dns_failure)
}

/// Looks `service` up with a new name server that has `records`. Returns the queries that the
/// server got, and the result.
pub(super) fn ask_name_server(
    lookup: Lookup,
    service: &str,
    records: Records,
    mode: ServerMode,
) -> (Vec<Vec<u8>>, Result<Vec<Endpoint>, Failure>) {
    block_on(async {
        let server = NameServer::start(records, mode).await;

        let start = Instant::now();
        let result = await_bounded(look_up(&server, lookup, service)).await.flatten();
        let result = result.map_err(|failure| flag_early_timeout(failure, start));
        (server.queries_without_ids(), result)
    })
}

/// Makes either kind of lookup with a new client of `server`.
async fn look_up(server: &NameServer, lookup: Lookup, service: &str) -> Result<Vec<Endpoint>, Failure> {
    let client = client_of(server);
    match lookup {
        Lookup::Srv => discover_srv(&client, service).await,
        Lookup::A => {
            let addresses = discover_a(&client, service).await?;
            Ok(addresses.into_iter().map(Endpoint::from).collect())
        }
    }
}
