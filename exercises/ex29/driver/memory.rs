//! Clients whose data is in memory.

use super::{consul_failure, dns_failure, etcd_failure, sorted};
use ex29::{
    ConsulClient, ConsulService, ConsulServiceConfig, DnsRecord, DnsServiceDiscovery, EtcdClient, EtcdServiceRegistry,
    HealthCheck, HealthStatus, ServiceEndpoint, SrvRecord, WatchStream,
};
use ex29_protocol::{Endpoint, Failure, Health, Instance, Record, Records};
use runner::aio::Runtime;
use std::net::IpAddr;
use std::time::Duration;

/// The prefix of the script's registry.
const PREFIX: &str = "/svc";
/// Bounds the events read from a watch that never stops delivering.
pub(super) const MAX_EVENTS: usize = 2048;

/// Drains the pending events of a watch, waiting 1 ms of virtual time for each.
pub(super) fn delivered(runtime: &Runtime, watch: &mut WatchStream) -> Vec<(String, Option<String>)> {
    runtime.block_on(async {
        let mut events = Vec::new();
        while let Ok(Some(event)) = tokio::time::timeout(Duration::from_millis(1), WatchStream::next(watch)).await {
            events.push((event.key, event.value));
            if events.len() > MAX_EVENTS {
                break;
            }
        }
        events
    })
}

/// Writes the numbers below `count` to a watched key, and returns the runs that are delivered.
pub(super) fn backlog(runtime: &Runtime, etcd: &EtcdClient, count: u32) -> Result<Vec<(u32, u32)>, Failure> {
    runtime.block_on(async {
        let mut watch = EtcdClient::watch(etcd, "n").await.map_err(etcd_failure)?;
        for number in 0..count {
            EtcdClient::put(etcd, "n", &number.to_string())
                .await
                .map_err(etcd_failure)?;
        }

        let mut runs: Vec<(u32, u32)> = Vec::new();
        let read = async {
            for _ in 0..=count {
                let Some(event) = WatchStream::next(&mut watch).await else {
                    break;
                };
                let number = event.value.and_then(|value| value.parse().ok()).unwrap_or(u32::MAX);
                match runs.last_mut() {
                    Some((_, last)) if last.checked_add(1) == Some(number) => *last = number,
                    _ => runs.push((number, number)),
                }
            }
        };
        // The timeout ends the wait for one event more. Like `delivered`, it allows 1 ms for each.
        let _ = tokio::time::timeout(Duration::from_millis(u64::from(count)), read).await;
        Ok(runs)
    })
}

pub(super) fn registry(etcd: EtcdClient) -> EtcdServiceRegistry {
    EtcdServiceRegistry::new(etcd, PREFIX)
}

pub(super) fn register(
    runtime: &Runtime,
    registry: Option<&EtcdServiceRegistry>,
    service: &str,
    address: &str,
) -> Result<(), Failure> {
    let registry = registry.expect("it was made");
    let register = async { EtcdServiceRegistry::register(registry, service, address).await };
    runtime.block_on(register).map_err(etcd_failure)
}

pub(super) fn heartbeat(
    runtime: &Runtime,
    registry: Option<&EtcdServiceRegistry>,
    service: &str,
    address: &str,
) -> Result<(), Failure> {
    let registry = registry.expect("it was made");
    let heartbeat = async { EtcdServiceRegistry::heartbeat(registry, service, address).await };
    runtime.block_on(heartbeat).map_err(etcd_failure)
}

pub(super) fn deregister(
    runtime: &Runtime,
    registry: Option<&EtcdServiceRegistry>,
    service: &str,
    address: &str,
) -> Result<(), Failure> {
    let registry = registry.expect("it was made");
    let deregister = async { EtcdServiceRegistry::deregister(registry, service, address).await };
    runtime.block_on(deregister).map_err(etcd_failure)
}

pub(super) fn discover(
    runtime: &Runtime,
    registry: Option<&EtcdServiceRegistry>,
    service: &str,
) -> Result<Vec<String>, Failure> {
    let registry = registry.expect("it was made");
    let discover = async { EtcdServiceRegistry::discover(registry, service).await };
    runtime.block_on(discover).map(sorted).map_err(etcd_failure)
}

pub(super) fn config(instance: Instance, tags: Vec<String>, check: Option<HealthCheck>) -> ConsulServiceConfig {
    let (id, name, address, port) = instance;
    ConsulServiceConfig {
        name,
        id,
        address,
        port,
        tags,
        check,
    }
}

/// Registers an instance.
pub(super) fn register_service(
    runtime: &Runtime,
    consul: &ConsulClient,
    instance: Instance,
    checked: bool,
) -> Result<(), Failure> {
    let check = checked.then(|| HealthCheck {
        http: Some("http://localhost/health".to_owned()),
        tcp: None,
        interval: Duration::from_secs(10),
        timeout: Duration::from_secs(1),
    });
    let config = config(instance, Vec::new(), check);
    let register_service = async { ConsulClient::register_service(consul, config).await };
    runtime.block_on(register_service).map_err(consul_failure)
}

pub(super) fn update(runtime: &Runtime, consul: &ConsulClient, id: &str, health: Health) -> Result<(), Failure> {
    let status = match health {
        Health::Passing => HealthStatus::Passing,
        Health::Warning => HealthStatus::Warning,
        Health::Critical => HealthStatus::Critical,
    };
    let update = async { ConsulClient::update_check(consul, id, status).await };
    runtime.block_on(update).map_err(consul_failure)
}

/// Instances as plain data.
pub(super) fn instances(found: Vec<ConsulService>) -> Vec<Instance> {
    let plain = |service: ConsulService| (service.id, service.name, service.address, service.port);
    sorted(found.into_iter().map(plain).collect())
}

/// Creates a client for the domain `test`.
pub(super) fn zone(records: Records) -> DnsServiceDiscovery {
    let record = |record| match record {
        Record::Srv((priority, weight, port, target)) => DnsRecord::Srv(SrvRecord {
            priority,
            weight,
            port,
            target,
        }),
        Record::Address(address) => DnsRecord::Address(address),
    };
    let records = records.into_iter().map(|(name, one)| (name, record(one)));
    DnsServiceDiscovery::with_zone("test", records.collect())
}

/// Endpoints as plain data.
pub(super) fn places(found: Vec<ServiceEndpoint>) -> Vec<Endpoint> {
    let plain = |found: ServiceEndpoint| (found.address, found.port, found.priority, found.weight);
    found.into_iter().map(plain).collect()
}

/// The endpoints of a service.
pub(super) fn srv(runtime: &Runtime, records: Records, service: &str) -> Result<Vec<Endpoint>, Failure> {
    let dns = zone(records);
    let found = async { DnsServiceDiscovery::discover_srv(&dns, service).await };
    runtime.block_on(found).map(places).map_err(dns_failure)
}

/// The addresses of a name.
pub(super) fn addresses(runtime: &Runtime, records: Records, service: &str) -> Result<Vec<IpAddr>, Failure> {
    let dns = zone(records);
    let found = async { DnsServiceDiscovery::discover_a(&dns, service).await };
    runtime.block_on(found).map(sorted).map_err(dns_failure)
}
