//! Builds a `UnifiedDiscovery` over working and failing backends, and asks it for a service.

use ex29::{ConsulClient, DiscoveryError, EtcdClient, EtcdServiceRegistry, UnifiedDiscovery};
use ex29_protocol::{Backends, Instance, Outage, Registry, ServerMode, System};
use runner::aio::Runtime;
use runner::block_on;

use super::convert::{service_config, sorted};
use super::http::closed_port;
use super::name_server::NameServer;
use super::timeouts::LONG_TIMEOUT;
use super::{DOMAIN, REGISTRY_PREFIX, dns};

/// Returns the sorted addresses of a service. The driver keeps this closure in place of the
/// `UnifiedDiscovery` inside, so that the driver compiles for a submission without that type.
pub(super) type Discover = Box<dyn Fn(&Runtime, &str) -> Vec<String>>;

/// Creates one `UnifiedDiscovery` over clones of both clients, for any number of lookups.
pub(super) fn over_clients(etcd: &EtcdClient, consul: &ConsulClient) -> Discover {
    let discovery = UnifiedDiscovery::new();
    let discovery = UnifiedDiscovery::with_etcd_client(discovery, EtcdClient::clone(etcd), REGISTRY_PREFIX);
    let discovery = UnifiedDiscovery::with_consul_client(discovery, ConsulClient::clone(consul));

    Box::new(move |runtime, service| {
        let discover = async { UnifiedDiscovery::discover(&discovery, service).await };
        sorted(runtime.block_on(discover))
    })
}

/// Calls `discover`, and returns the sorted addresses.
pub(super) fn discover(backends: Backends, service: &str) -> Vec<String> {
    block_on(async {
        let discovery = configure(backends).await;
        sorted(UnifiedDiscovery::discover(&discovery, service).await)
    })
}

/// Calls `discover_all`, and returns the addresses and the systems that failed, both sorted.
pub(super) fn discover_all(backends: Backends, service: &str) -> (Vec<String>, Vec<System>) {
    block_on(async {
        let discovery = configure(backends).await;
        let (addresses, errors) = UnifiedDiscovery::discover_all(&discovery, service).await;

        let failed_systems = errors.into_iter().map(failed_system).collect();
        (sorted(addresses), sorted(failed_systems))
    })
}

fn failed_system(error: DiscoveryError) -> System {
    match error {
        DiscoveryError::Etcd(_) => System::Etcd,
        DiscoveryError::Consul(_) => System::Consul,
        DiscoveryError::Dns(_) => System::Dns,
    }
}

/// Discovers `web` with simulated DNS, an empty etcd and an empty Consul.
pub(super) fn discover_in_simulation() -> Vec<String> {
    block_on(async {
        let discovery = UnifiedDiscovery::new()
            .with_dns(DOMAIN)
            .with_etcd(vec!["localhost:2379".to_owned()])
            .with_consul("localhost:8500");
        UnifiedDiscovery::discover(&discovery, "web").await
    })
}

/// Creates a `UnifiedDiscovery` with a client for each backend. A backend with an outage gets a
/// failing network client, and any other backend a filled in-memory client.
async fn configure(backends: Backends) -> UnifiedDiscovery {
    let mut discovery = UnifiedDiscovery::new();

    if backends.outages.contains(&Outage::EtcdDown) {
        let client = EtcdClient::http(vec![closed_port().await], LONG_TIMEOUT);
        discovery = UnifiedDiscovery::with_etcd_client(discovery, client, "/services");
    } else if let Some(registry) = backends.etcd {
        let client = etcd_with(&registry).await;
        discovery = UnifiedDiscovery::with_etcd_client(discovery, client, &registry.prefix);
    }

    if backends.outages.contains(&Outage::ConsulDown) {
        let client = ConsulClient::http(&closed_port().await, None, LONG_TIMEOUT);
        discovery = UnifiedDiscovery::with_consul_client(discovery, client);
    } else if let Some(instances) = backends.consul {
        discovery = UnifiedDiscovery::with_consul_client(discovery, consul_with(instances).await);
    }

    if let Some(mode) = dns_outage(&backends.outages) {
        let server = NameServer::start(Vec::new(), mode).await;
        discovery = UnifiedDiscovery::with_dns_client(discovery, dns::client_of(&server));
    } else if let Some(records) = backends.dns {
        discovery = UnifiedDiscovery::with_dns_client(discovery, dns::client_with_zone(records));
    }
    discovery
}

/// Returns the way in which the name server fails, if it is among the `outages`.
fn dns_outage(outages: &[Outage]) -> Option<ServerMode> {
    outages.iter().find_map(|outage| match outage {
        Outage::Dns(mode) => Some(*mode),
        Outage::EtcdDown | Outage::ConsulDown => None,
    })
}

/// Creates an in-memory etcd client, and makes the registrations of `contents` in it.
async fn etcd_with(contents: &Registry) -> EtcdClient {
    let client = EtcdClient::new(Vec::new());
    let registry = EtcdServiceRegistry::new(EtcdClient::clone(&client), &contents.prefix);
    for (service, address) in &contents.registrations {
        let _ = EtcdServiceRegistry::register(&registry, service, address).await;
    }
    client
}

/// Creates an in-memory Consul client, and registers `instances` without checks.
async fn consul_with(instances: Vec<Instance>) -> ConsulClient {
    let client = ConsulClient::new("");
    for instance in instances {
        let config = service_config(instance, Vec::new(), None);
        let _ = ConsulClient::register_service(&client, config).await;
    }
    client
}
