//! Service registration and discovery.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use crate::LeaseId;

/// The lease TTL for a service without a TTL check.
const DEFAULT_HEARTBEAT: Duration = Duration::from_secs(30);

/// A health check for a service.
#[derive(Debug, Clone)]
pub enum HealthCheckDef {
    /// An HTTP request must return the expected status code.
    Http {
        /// The address, `http://host:port/path`.
        url: String,
        /// The HTTP method.
        method: String,
        /// The status code that a healthy service returns.
        expected_status: u16,
        /// The request timeout.
        timeout: Duration,
    },
    /// A connection must be accepted.
    Tcp {
        /// The address, `host:port`.
        address: String,
        /// The connection timeout.
        timeout: Duration,
    },
    /// A gRPC health service must be reachable.
    Grpc {
        /// The address, `host:port`.
        address: String,
        /// The service to check, or `None` for the whole server.
        service: Option<String>,
        /// The connection timeout.
        timeout: Duration,
    },
    /// The service must renew its lease.
    Ttl {
        /// The maximum time between renewals.
        timeout: Duration,
    },
}

/// The health of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServiceStatus {
    /// All checks pass.
    Passing,
    /// The service is reachable but returned an unexpected status code.
    Warning,
    /// The service is unreachable.
    Critical,
    /// The service has not been checked yet, or a check was inconclusive.
    Unknown,
}

/// A request to register a service instance.
#[derive(Debug, Clone)]
pub struct ServiceRegistration {
    /// Its id, unique in the namespace.
    pub id: String,
    /// Its name, which its replicas share.
    pub name: String,
    /// The namespace it is visible in.
    pub namespace: String,
    /// Its host.
    pub address: String,
    /// Its port.
    pub port: u16,
    /// Tags for filtering discovery results.
    pub tags: Vec<String>,
    /// Application-defined key-value data.
    pub metadata: HashMap<String, String>,
    /// The health checks to run.
    pub health_checks: Vec<HealthCheckDef>,
    /// The relative weight for load balancing.
    pub weight: u32,
}

/// A service instance returned by discovery.
#[derive(Debug, Clone)]
pub struct ServiceInstance {
    /// Its id, unique in the namespace.
    pub id: String,
    /// Its name, which its replicas share.
    pub name: String,
    /// The namespace it is visible in.
    pub namespace: String,
    /// Its host.
    pub address: String,
    /// Its port.
    pub port: u16,
    /// Tags for filtering discovery results.
    pub tags: Vec<String>,
    /// Application-defined key-value data.
    pub metadata: HashMap<String, String>,
    /// The latest health status.
    pub status: ServiceStatus,
    /// The relative weight for load balancing.
    pub weight: u32,
}

impl ServiceRegistration {
    /// Returns the service's lease TTL: the shortest timeout among its TTL checks, or the default.
    pub(crate) fn heartbeat(&self) -> Duration {
        let timeouts = self.health_checks.iter().filter_map(|check| {
            let HealthCheckDef::Ttl { timeout } = check else {
                return None;
            };
            Some(*timeout)
        });
        timeouts.min().unwrap_or(DEFAULT_HEARTBEAT)
    }
}

/// The registered services, keyed by namespace and ID.
#[derive(Debug, Default)]
pub(crate) struct Services {
    services: BTreeMap<(String, String), Entry>,
}

#[derive(Debug)]
struct Entry {
    lease: LeaseId,
    instance: ServiceInstance,
}

impl Services {
    /// Adds a service with status `Unknown`, replacing any with the same namespace and ID.
    pub(crate) fn insert(&mut self, registration: ServiceRegistration, lease: LeaseId) {
        let ServiceRegistration {
            id,
            name,
            namespace,
            address,
            port,
            tags,
            metadata,
            weight,
            ..
        } = registration;
        let place = (namespace.clone(), id.clone());
        let instance = ServiceInstance {
            id,
            name,
            namespace,
            address,
            port,
            tags,
            metadata,
            status: ServiceStatus::Unknown,
            weight,
        };
        self.services.insert(place, Entry { lease, instance });
    }

    /// Removes a service and returns its lease.
    pub(crate) fn remove(&mut self, namespace: &str, id: &str) -> Option<LeaseId> {
        self.services
            .remove(&(namespace.to_owned(), id.to_owned()))
            .map(|entry| entry.lease)
    }

    /// Removes the service whose lease has ended.
    pub(crate) fn remove_of_lease(&mut self, lease: LeaseId) {
        self.services.retain(|_, entry| entry.lease != lease);
    }

    /// Sets the status of the service that owns `lease`. Returns `false` if it is no longer
    /// registered.
    pub(crate) fn set_status(&mut self, lease: LeaseId, status: ServiceStatus) -> bool {
        let entry = self.services.values_mut().find(|entry| entry.lease == lease);
        entry.map(|entry| entry.instance.status = status).is_some()
    }

    /// Returns the matching instances, sorted by ID.
    pub(crate) fn find(
        &self,
        name: &str,
        namespace: &str,
        tags: &[String],
        status: Option<ServiceStatus>,
    ) -> Vec<ServiceInstance> {
        self.services
            .range((namespace.to_owned(), String::new())..)
            .take_while(|((of, _), _)| of == namespace)
            .map(|(_, entry)| &entry.instance)
            .filter(|instance| instance.name == name)
            .filter(|instance| tags.iter().all(|tag| instance.tags.contains(tag)))
            .filter(|instance| status.is_none_or(|status| instance.status == status))
            .cloned()
            .collect()
    }
}
