//! Services: registering and finding them, and waiting for what their health checks say.

use super::{Driver, leases};
use ex09::{HealthCheckDef, RegistryConfig, RegistryError, ServiceInstance, ServiceRegistration, ServiceStatus};
use ex09_protocol::{Instance, Knock, Refusal, Service, Slot, Status, instances as in_order, listed, metadata, names};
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
        id: service.id(),
        metadata: metadata(service.number),
        address: format!("10.0.0.{}", service.number),
        port: 8000 + u16::from(service.number),
        weight: 100 + u32::from(service.number),
        name: service.name,
        namespace: service.namespace,
        tags: service.tags,
        health_checks,
    };
    let lease = driver.wait(driver.registry.register_service(registration));
    driver.notes.grant(l, lease.ok())
}

pub(super) fn register(driver: &mut Driver, l: Slot, service: Service) -> bool {
    let timeout = Duration::from_secs(3600);
    register_with(driver, l, service, vec![HealthCheckDef::Ttl { timeout }])
}

pub(super) fn deregister(driver: &Driver, id: &str, namespace: &str) -> Result<(), Refusal> {
    match driver.wait(driver.registry.deregister_service(id, namespace)) {
        Ok(()) => Ok(()),
        Err(RegistryError::ServiceNotFound(_)) => Err(Refusal::ServiceNotFound),
        Err(_) => Err(Refusal::Other),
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

/// What the filter finds, between two readings of the statuses that agree: one that is probed may
/// change at any time.
pub(super) fn discover_status(
    driver: &Driver,
    name: &str,
    namespace: &str,
    status: Status,
) -> (Vec<String>, Vec<String>) {
    let status = meant(status);
    let mut before = having(driver, name, namespace, status);
    loop {
        let found = filtered(driver, name, namespace, &[], Some(status));
        let after = having(driver, name, namespace, status);
        if before == after {
            return (found, after);
        }
        before = after;
    }
}

/// The services that say themselves that they have this status.
fn having(driver: &Driver, name: &str, namespace: &str, status: ServiceStatus) -> Vec<String> {
    let mut having = discovered(driver, name, namespace);
    having.retain(|service| service.status == status);
    ids(having)
}

pub(super) fn probe_each_second(driver: &mut Driver) {
    driver.restart(RegistryConfig {
        health_check_interval_secs: 1,
        ..RegistryConfig::default()
    });
}

pub(super) fn register_checked(driver: &mut Driver, l: Slot, checks: Vec<Knock>) -> bool {
    // Nobody who listens takes that long, however busy the machine is.
    let timeout = Duration::from_secs(60);
    let mut health_checks = Vec::new();
    for check in checks {
        health_checks.push(match check {
            Knock::Tcp(d) => HealthCheckDef::Tcp {
                address: driver.doors.address(d),
                timeout,
            },
            Knock::Http(d, expected_status) => HealthCheckDef::Http {
                url: format!("http://{}/health", driver.doors.address(d)),
                method: "GET".to_owned(),
                expected_status,
                timeout,
            },
        });
    }
    register_with(driver, l, Service::checked(l), health_checks)
}

pub(super) fn becomes(driver: &Driver, l: Slot, wanted: &[Status]) -> bool {
    if driver.notes.granted(l).is_none() {
        return false;
    }
    let service = Service::checked(l);
    let is_found = |status| filtered(driver, &service.name, &service.namespace, &[], status).contains(&service.id());
    if !is_found(None) {
        return false;
    }
    // More than the usual: a registry looks once a second, and may want to see a service fail several times.
    for _ in 0..2 * max_polls() {
        for status in wanted {
            if is_found(Some(meant(*status))) {
                return true;
            }
        }
        // How long the lease of such a service lasts is open.
        let _ = leases::keep_alive(driver, l);
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    false
}
