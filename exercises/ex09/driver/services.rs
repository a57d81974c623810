//! Registration, discovery and health checks.

use super::{Driver, leases};
use ex09::{HealthCheckDef, RegistryConfig, RegistryError, ServiceInstance, ServiceRegistration, ServiceStatus};
use ex09_protocol::{
    ErrorKind, Instance, Probe, Service, Slot, Status, StatusFilter, location, sort_instances, sort_metadata,
    sort_names,
};
use runner::errors::*;
use runner::polling::{INTERVAL, give_up, polls};
use std::time::Duration;

/// Calls `discover`. An error counts as an empty list.
pub(super) fn discovered(driver: &Driver, name: &str, namespace: &str) -> Vec<ServiceInstance> {
    driver
        .wait(driver.registry.discover(name, namespace))
        .unwrap_or_default()
}

fn sorted_ids(services: Vec<ServiceInstance>) -> Vec<String> {
    let mut ids = Vec::new();
    for service in services {
        ids.push(service.id);
    }
    sort_names(ids)
}

/// Describes the name, namespace, host and port of a discovered service.
pub(super) fn location_of(service: &ServiceInstance) -> String {
    location(&service.name, &service.namespace, &service.address, service.port)
}

/// Returns the IDs that `discover_with_filters` finds. An error counts as an empty list.
pub(super) fn filtered(
    driver: &Driver,
    name: &str,
    namespace: &str,
    tags: &[String],
    status: Option<ServiceStatus>,
) -> Vec<String> {
    let found = driver.wait(driver.registry.discover_with_filters(name, namespace, tags, status));
    sorted_ids(found.unwrap_or_default())
}

/// Returns a `Ttl` check that outlasts every script.
pub(super) fn long_ttl_check() -> HealthCheckDef {
    HealthCheckDef::Ttl {
        timeout: Duration::from_secs(leases::SECS_PER_HOUR),
    }
}

/// Returns the argument of `register_service` for `service`.
pub(super) fn registration(service: Service, health_checks: Vec<HealthCheckDef>) -> ServiceRegistration {
    ServiceRegistration {
        metadata: service.metadata(),
        address: service.host(),
        port: service.port(),
        weight: service.weight(),
        id: service.id,
        name: service.name,
        namespace: service.namespace,
        tags: service.tags,
        health_checks,
    }
}

/// Registers a service and puts its lease into `slot`. Returns whether the call succeeded.
pub(super) fn register_with(driver: &mut Driver, slot: Slot, service: Service, checks: Vec<HealthCheckDef>) -> bool {
    let lease = driver.wait(driver.registry.register_service(registration(service, checks)));
    driver.handles.grant(slot, lease.ok())
}

pub(super) fn deregister(driver: &Driver, id: &str, namespace: &str) -> Result<(), ErrorKind> {
    match driver.wait(driver.registry.deregister_service(id, namespace)) {
        Ok(()) => Ok(()),
        Err(RegistryError::ServiceNotFound(_)) => Err(ErrorKind::ServiceNotFound),
        Err(error) => Err(ErrorKind::Other(AnyError(&error).variant())),
    }
}

pub(super) fn instances(driver: &Driver, name: &str, namespace: &str) -> Vec<Instance> {
    let mut instances = Vec::new();
    for service in discovered(driver, name, namespace) {
        instances.push(Instance {
            address: location_of(&service),
            id: service.id,
            tags: sort_names(service.tags),
            metadata: sort_metadata(service.metadata),
            weight: service.weight,
        });
    }
    sort_instances(instances)
}

fn to_service_status(status: Status) -> ServiceStatus {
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
) -> StatusFilter {
    let status = to_service_status(status);
    let mut before = ids_with_status(driver, name, namespace, tags, status);
    loop {
        let found = filtered(driver, name, namespace, tags, Some(status));
        let after = ids_with_status(driver, name, namespace, tags, status);
        if before == after {
            return StatusFilter {
                found,
                having_status: after,
            };
        }
        before = after;
    }
}

/// Returns the services that report this status when it is not filtered on.
fn ids_with_status(
    driver: &Driver,
    name: &str,
    namespace: &str,
    tags: &[String],
    status: ServiceStatus,
) -> Vec<String> {
    let answer = driver.wait(driver.registry.discover_with_filters(name, namespace, tags, None));
    let mut services = answer.unwrap_or_default();
    services.retain(|service| service.status == status);
    sorted_ids(services)
}

pub(super) fn probe_each_second(driver: &mut Driver) {
    driver.restart(RegistryConfig {
        health_check_interval_secs: 1,
        ..RegistryConfig::default()
    });
}

/// Registers the service of `slot`, with health checks of the script's servers.
pub(super) fn register_checked(driver: &mut Driver, slot: Slot, checks: Vec<Probe>) -> bool {
    let mut health_checks = Vec::new();
    for check in checks {
        let timeout = match check {
            Probe::Brief(.., millis) => Duration::from_millis(millis.into()),
            // Long enough for a busy host.
            _ => Duration::from_secs(60),
        };
        let method = if matches!(check, Probe::Head(..)) {
            "HEAD"
        } else {
            "GET"
        };
        health_checks.push(match check {
            Probe::Ttl => long_ttl_check(),
            Probe::Tcp(server) => HealthCheckDef::Tcp {
                address: driver.servers.address(server),
                timeout,
            },
            Probe::Http(server, expected_status)
            | Probe::Head(server, expected_status)
            | Probe::Brief(server, expected_status, _) => HealthCheckDef::Http {
                url: format!("http://{}/health", driver.servers.address(server)),
                method: method.to_owned(),
                expected_status,
                timeout,
            },
        });
    }
    register_with(driver, slot, Service::checked(slot), health_checks)
}

/// Returns whether the filter for `status` finds the checked service of `slot` with that status.
fn is_found(driver: &Driver, slot: Slot, status: ServiceStatus) -> bool {
    let Service {
        id, name, namespace, ..
    } = Service::checked(slot);
    let answer = driver.wait(
        driver
            .registry
            .discover_with_filters(&name, &namespace, &[], Some(status)),
    );
    let services = answer.unwrap_or_default();
    services
        .iter()
        .any(|service| service.id == id && service.status == status)
}

/// Waits until the service of `slot` has one of the `wanted` statuses. Returns `false` if the
/// service is not registered, or polling gives up.
pub(super) fn becomes(driver: &mut Driver, slot: Slot, wanted: &[Status]) -> bool {
    if driver.handles.granted(slot).is_none() {
        return false;
    }

    // Poll longer than usual, because a registry may require several failed probes.
    for _ in polls().chain(polls()) {
        for status in wanted {
            if is_found(driver, slot, to_service_status(*status)) {
                return true;
            }
        }

        // The duration of a service's lease is unspecified.
        let _ = leases::keep_alive(driver, slot);
        driver.runtime.advance(INTERVAL);
    }
    give_up();
    false
}
