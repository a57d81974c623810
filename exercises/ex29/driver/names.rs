//! DNS lookups against the stand-in name server.

use super::{
    dns_failure, memory, name_server,
    remote::{LONG, SHORT, soon},
};
use ex29::DnsServiceDiscovery;
use ex29_protocol::{Failure, Manner, Place, Records, Wanted};
use runner::block_on;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// Asks a name server that has such records, and says what it was asked.
pub(super) fn ask(
    wanted: Wanted,
    service: &str,
    records: Records,
    manner: Manner,
) -> (Vec<Vec<u8>>, Result<Vec<Place>, Failure>) {
    block_on(async {
        let questions = Arc::new(Mutex::new(Vec::new()));
        let address = name_server::start(records, manner, Arc::clone(&questions)).await;
        let time = if manner == Manner::Silent { SHORT } else { LONG };
        let found = soon(found(wanted, service, address, time)).await.flatten();
        let questions = questions.lock().unwrap_or_else(PoisonError::into_inner).clone();
        (questions, found)
    })
}

async fn found(wanted: Wanted, service: &str, server: SocketAddr, time: Duration) -> Result<Vec<Place>, Failure> {
    let dns = DnsServiceDiscovery::with_server("test", server, time);
    match wanted {
        Wanted::Srv => {
            let found = DnsServiceDiscovery::discover_srv(&dns, service).await;
            found.map(memory::places).map_err(dns_failure)
        }
        Wanted::A => {
            let found = DnsServiceDiscovery::discover_a(&dns, service).await;
            let place = |address: IpAddr| (address, 0, 0, 0);
            let places = |found: Vec<IpAddr>| found.into_iter().map(place).collect();
            found.map(places).map_err(dns_failure)
        }
    }
}
