//! Converts between the types of the exercise and the plain data of the protocol.

use std::time::Duration;

use ex29::{ConsulError, ConsulService, ConsulServiceConfig, DnsError, EtcdError, HealthCheck, HealthStatus};
use ex29_protocol::{CheckConfig, Failure, Health, Instance, Outcome};

pub(super) fn etcd_failure(error: EtcdError) -> Failure {
    match error {
        EtcdError::ConnectionFailed => Failure::ConnectionFailed,
        EtcdError::KeyNotFound => Failure::KeyNotFound,
        EtcdError::LeaseNotFound => Failure::LeaseNotFound,
        EtcdError::Timeout => Failure::Timeout,
        EtcdError::Refused(status) => Failure::Refused(status),
    }
}

pub(super) fn consul_failure(error: ConsulError) -> Failure {
    match error {
        ConsulError::ConnectionFailed => Failure::ConnectionFailed,
        ConsulError::NotFound => Failure::NotFound,
        ConsulError::Timeout => Failure::Timeout,
        ConsulError::Refused(status) => Failure::Refused(status),
    }
}

pub(super) fn dns_failure(error: DnsError) -> Failure {
    match error {
        DnsError::NotFound => Failure::NotFound,
        DnsError::Timeout => Failure::Timeout,
        DnsError::ServerFailure => Failure::ServerFailure,
    }
}

/// Returns the outcome of a successful etcd call, or its error as [`Outcome::Failed`].
pub(super) fn etcd_outcome(result: Result<Outcome, EtcdError>) -> Outcome {
    result.unwrap_or_else(|error| Outcome::Failed(etcd_failure(error)))
}

/// Returns the outcome of a successful Consul call, or its error as [`Outcome::Failed`].
pub(super) fn consul_outcome(result: Result<Outcome, ConsulError>) -> Outcome {
    result.unwrap_or_else(|error| Outcome::Failed(consul_failure(error)))
}

/// Returns the outcome of a call that has returned `Ok(())`.
pub(super) fn done((): ()) -> Outcome {
    Outcome::Done
}

pub(super) fn sorted<T: Ord>(mut items: Vec<T>) -> Vec<T> {
    runner::sorting::sort(&mut items);
    items
}

/// Returns the argument with which `register_service` registers `instance`.
pub(super) fn service_config(instance: Instance, tags: Vec<String>, check: Option<HealthCheck>) -> ConsulServiceConfig {
    ConsulServiceConfig {
        name: instance.name,
        id: instance.id,
        address: instance.address,
        port: instance.port,
        tags,
        check,
    }
}

pub(super) fn health_check(check: CheckConfig) -> HealthCheck {
    HealthCheck {
        http: check.http,
        tcp: check.tcp,
        interval: Duration::from_millis(check.interval_ms),
        timeout: Duration::from_millis(check.timeout_ms),
    }
}

/// Returns the health check of every in-memory instance that has a check.
pub(super) fn usual_check() -> HealthCheck {
    HealthCheck {
        http: Some("http://localhost/health".to_owned()),
        tcp: None,
        interval: Duration::from_secs(10),
        timeout: Duration::from_secs(1),
    }
}

pub(super) fn health_status(health: Health) -> HealthStatus {
    match health {
        Health::Passing => HealthStatus::Passing,
        Health::Warning => HealthStatus::Warning,
        Health::Critical => HealthStatus::Critical,
    }
}

/// Returns the result of `healthy_services` as plain data, sorted by ID.
pub(super) fn sorted_instances(services: Vec<ConsulService>) -> Vec<Instance> {
    let mut instances = Vec::new();
    for service in services {
        instances.push(Instance {
            id: service.id,
            name: service.name,
            address: service.address,
            port: service.port,
        });
    }
    sorted(instances)
}
