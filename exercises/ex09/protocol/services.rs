//! The arguments and results of registration, discovery and health checks.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};

use crate::Slot;

/// A service to register.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    /// Its ID.
    pub id: String,
    /// Determines its address, port, weight and metadata, unless it has `fields`.
    pub number: u8,
    /// Its name.
    pub name: String,
    /// Its namespace.
    pub namespace: String,
    /// Its tags.
    pub tags: Vec<String>,
    /// Fields that a script has chosen.
    pub fields: Option<Fields>,
}

/// The fields of a registration that discovery only passes on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fields {
    /// `address`.
    pub host: String,
    /// `port`.
    pub port: u16,
    /// `weight`.
    pub weight: u32,
    /// `metadata`.
    pub metadata: Vec<(String, String)>,
}

impl Service {
    /// Returns the host to register.
    pub fn host(&self) -> String {
        match &self.fields {
            Some(fields) => fields.host.clone(),
            None => format!("10.0.0.{}", self.number),
        }
    }

    /// Returns the port to register.
    pub fn port(&self) -> u16 {
        match &self.fields {
            Some(fields) => fields.port,
            None => 8000 + u16::from(self.number),
        }
    }

    /// Returns the weight to register.
    pub fn weight(&self) -> u32 {
        match &self.fields {
            Some(fields) => fields.weight,
            None => 1 + u32::from(self.number),
        }
    }

    /// Returns the metadata to register. By default, it has a capital letter and an empty value.
    pub fn metadata(&self) -> HashMap<String, String> {
        if let Some(fields) = &self.fields {
            return fields.metadata.iter().cloned().collect();
        }

        HashMap::from([
            ("number".to_owned(), self.number.to_string()),
            (format!("Flag-{}", self.number), String::new()),
        ])
    }

    /// Returns the [`Instance::address`] that discovery must report.
    pub fn location(&self) -> String {
        location(&self.name, &self.namespace, &self.host(), self.port())
    }

    /// Returns the service that racing calls register. Each `number` has another address.
    pub fn raced(number: u8) -> Self {
        Self {
            id: "api-1".to_owned(),
            number,
            name: "api".to_owned(),
            namespace: "prod".to_owned(),
            tags: Vec::new(),
            fields: None,
        }
    }

    /// A service with active health checks.
    pub fn checked(number: u8) -> Self {
        Self {
            id: format!("service-{number}"),
            number,
            name: "service".to_owned(),
            namespace: "checked".to_owned(),
            tags: Vec::new(),
            fields: None,
        }
    }
}

/// A discovered service.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Instance {
    /// Its id.
    pub id: String,
    /// Its name, namespace, host and port, as [`location`] describes them.
    pub address: String,
    /// Its tags.
    pub tags: Vec<String>,
    /// Its metadata, sorted.
    pub metadata: Vec<(String, String)>,
    /// Its weight.
    pub weight: u32,
}

/// The status of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// `Passing`.
    Passing,
    /// `Warning`.
    Warning,
    /// `Critical`.
    Critical,
    /// `Unknown`.
    Unknown,
}

/// A health check of a test server.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Probe {
    /// A `Tcp` check.
    Tcp(Slot),
    /// An `Http` check of `GET /health` with the expected status.
    Http(Slot, u16),
    /// Like `Http`, with the method `HEAD`, which every open server answers with status 204.
    Head(Slot, u16),
    /// Like `Http`, with a timeout in milliseconds.
    Brief(Slot, u16, u16),
    /// A `Ttl` check of one hour.
    Ttl,
}

/// The duration that a registry has chosen for the lease of a service.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lifetime {
    /// The script can wait for the lease to expire.
    Short,
    /// The lease outlasts the script.
    Long,
    /// The duration is in between or unknown, or the registration was refused.
    Unknown,
}

/// The result of filtering services by status.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusFilter {
    /// The IDs that the filter returns, sorted.
    pub found: Vec<String>,
    /// The IDs of the services that report the status when there is no filter, sorted.
    pub having_status: Vec<String>,
}

/// Describes where a service is found, as in [`Instance::address`].
pub fn location(name: &str, namespace: &str, host: &str, port: u16) -> String {
    format!("{namespace}/{name}, {host}:{port}")
}
