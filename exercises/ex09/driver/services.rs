//! Registration, discovery and health checks.

use super::{Driver, keys, leases};
use ex09::{HealthCheckDef, RegistryConfig, RegistryError, ServiceInstance, ServiceRegistration, ServiceStatus};
use ex09_protocol::{
    ErrorKind, Instance, Probe, Service, Slot, Status, instances as in_order, listed, metadata, names,
};
use runner::polling::{INTERVAL, give_up, max_polls};
use std::time::Duration;

fn discovered(driver: &Driver, name: &str, namespace: &str) -> Vec<ServiceInstance> {
    driver
        .wait(driver.registry.discover(name, namespace))
        .unwrap_or_default()
}

fn ids(services: Vec<ServiceInstance>) -> Vec<String> {
    let mut ids = Vec::new();
    for service in services {
        ids.push(service.id);
    }
    names(ids)
}

fn filtered(
    driver: &Driver,
    name: &str,
    namespace: &str,
    tags: &[String],
    status: Option<ServiceStatus>,
) -> Vec<String> {
    let found = driver.wait(driver.registry.discover_with_filters(name, namespace, tags, status));
    ids(found.unwrap_or_default())
}

fn register_with(driver: &mut Driver, l: Slot, service: Service, health_checks: Vec<HealthCheckDef>) -> bool {
    let registration = ServiceRegistration {
        id: service.id,
        metadata: metadata(service.number),
        address: format!("10.0.0.{}", service.number),
        port: 65_535 - u16::from(service.number),
        weight: 70_000 * u32::from(service.number),
        name: service.name,
        namespace: service.namespace,
        tags: service.tags,
        health_checks,
    };
    let lease = driver.wait(driver.registry.register_service(registration));
    driver.handles.grant(l, lease.ok())
}

pub(super) fn register(driver: &mut Driver, l: Slot, service: Service) -> bool {
    let timeout = Duration::from_secs(3600);
    register_with(driver, l, service, vec![HealthCheckDef::Ttl { timeout }])
}

pub(super) fn deregister(driver: &Driver, id: &str, namespace: &str) -> Result<(), ErrorKind> {
    match driver.wait(driver.registry.deregister_service(id, namespace)) {
        Ok(()) => Ok(()),
        Err(RegistryError::ServiceNotFound(_)) => Err(ErrorKind::ServiceNotFound),
        Err(_) => Err(ErrorKind::Other),
    }
}

pub(super) fn discover(driver: &Driver, name: &str, namespace: &str) -> Vec<String> {
    ids(discovered(driver, name, namespace))
}

pub(super) fn instances(driver: &Driver, name: &str, namespace: &str) -> Vec<Instance> {
    let mut instances = Vec::new();
    for service in discovered(driver, name, namespace) {
        instances.push(Instance {
            id: service.id,
            address: format!(
                "{} of {} at {}:{}",
                service.name, service.namespace, service.address, service.port
            ),
            tags: names(service.tags),
            metadata: listed(service.metadata),
            weight: service.weight,
        });
    }
    in_order(instances)
}

pub(super) fn discover_tagged(driver: &Driver, name: &str, namespace: &str, tags: &[String]) -> Vec<String> {
    filtered(driver, name, namespace, tags, None)
}

fn meant(status: Status) -> ServiceStatus {
    match status {
        Status::Passing => ServiceStatus::Passing,
        Status::Warning => ServiceStatus::Warning,
        Status::Critical => ServiceStatus::Critical,
        Status::Unknown => ServiceStatus::Unknown,
    }
}

/// Returns the filter's result and the services that have the status. Repeats if a probe changes a
/// status in between.
pub(super) fn discover_status(
    driver: &Driver,
    name: &str,
    namespace: &str,
    tags: &[String],
    status: Status,
) -> (Vec<String>, Vec<String>) {
    let status = meant(status);
    let mut before = having(driver, name, namespace, tags, status);
    loop {
        let found = filtered(driver, name, namespace, tags, Some(status));
        let after = having(driver, name, namespace, tags, status);
        if before == after {
            return (found, after);
        }
        before = after;
    }
}

/// Returns the services that report this status when it is not filtered on.
fn having(driver: &Driver, name: &str, namespace: &str, tags: &[String], status: ServiceStatus) -> Vec<String> {
    let mut having = driver
        .wait(driver.registry.discover_with_filters(name, namespace, tags, None))
        .unwrap_or_default();
    having.retain(|service| service.status == status);
    ids(having)
}

pub(super) fn probe_each_second(driver: &mut Driver) {
    driver.restart(RegistryConfig {
        health_check_interval_secs: 1,
        ..RegistryConfig::default()
    });
}

pub(super) fn register_checked(driver: &mut Driver, l: Slot, checks: Vec<Probe>) -> bool {
    // Long enough for a busy host.
    let timeout = Duration::from_secs(60);
    let mut health_checks = Vec::new();
    for check in checks {
        health_checks.push(match check {
            Probe::Ttl => HealthCheckDef::Ttl {
                timeout: Duration::from_secs(3600),
            },
            Probe::HttpHead(d, expected_status) => HealthCheckDef::Http {
                url: format!("http://{}/v1/Ready?full=1", driver.servers.address(d)),
                method: "HEAD".to_owned(),
                expected_status,
                timeout,
            },
            Probe::Tcp(d) => HealthCheckDef::Tcp {
                address: driver.servers.address(d),
                timeout,
            },
            Probe::Http(d, expected_status) => HealthCheckDef::Http {
                url: format!("http://{}/health", driver.servers.address(d)),
                method: "GET".to_owned(),
                expected_status,
                timeout,
            },
        });
    }
    register_with(driver, l, Service::checked(l), health_checks)
}

pub(super) fn becomes(driver: &Driver, l: Slot, wanted: &[Status]) -> bool {
    if driver.handles.granted(l).is_none() {
        return false;
    }
    let service = Service::checked(l);
    let is_found = |status| filtered(driver, &service.name, &service.namespace, &[], status).contains(&service.id);
    if !is_found(None) {
        return false;
    }
    // Poll longer than usual, because a registry may require several failed probes.
    for _ in 0..2 * max_polls() {
        for status in wanted {
            if is_found(Some(meant(*status))) {
                return true;
            }
        }
        // The duration of a service's lease is unspecified.
        let _ = leases::keep_alive(driver, l);
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    false
}

pub(super) fn expire(driver: &mut Driver) -> bool {
    leases::limit(driver, 0);
    let (service, timeout) = (Service::checked(0), Duration::from_millis(50));
    register_with(driver, 0, service.clone(), vec![HealthCheckDef::Ttl { timeout }]);
    let Some(lease) = driver.handles.granted(0) else {
        return true;
    };
    if driver
        .wait(driver.registry.lease_keepalive(lease))
        .is_ok_and(|info| info.granted_ttl > 4 * timeout)
    {
        return true;
    }
    let _ = leases::put_leased(driver, "/witness", 1, 0);
    for _ in 0..max_polls() {
        if discovered(driver, &service.name, &service.namespace).is_empty() {
            return true;
        }
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    // The service may stay for as long as its lease does.
    keys::exists(driver, "/witness").is_ok()
}
