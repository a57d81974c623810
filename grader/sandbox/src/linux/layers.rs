//! Records which layers are active, and checks them against strict mode.

use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};

use super::protocol::{ADDRESS_SPACE, ARGUMENT, Isolation, Policy, Support};
use crate::{Layer, LayerName, LayerState, Without};

/// The first Landlock ABI that restricts TCP.
const LANDLOCK_TCP: i32 = 4;
/// The first Landlock ABI that restricts signals and abstract sockets.
const LANDLOCK_SCOPE: i32 = 6;

/// The layers of a host by name.
#[derive(Debug, Clone)]
pub(super) struct Layers(Vec<Layer>);

impl Layers {
    /// Creates a list that contains only supervision.
    pub fn new() -> Self {
        let mut layers = Self(Vec::new());
        layers.add("supervision", LayerState::Active);
        layers
    }

    /// Records a layer.
    pub fn add(&mut self, name: &str, state: LayerState) {
        self.0.push(Layer {
            name: name.to_owned(),
            state,
        });
    }

    /// Records the probe's results, and returns the layers that are available and not disabled.
    pub fn add_probed(
        &mut self,
        found: &Support,
        shared_proc: bool,
        without: &Without,
    ) -> Isolation {
        let wanted = |name, state| {
            if without.contains(&name) {
                LayerState::Off
            } else {
                state
            }
        };
        let state = |error: Option<&String>| match error {
            None => LayerState::Active,
            Some(reason) => LayerState::Unavailable(reason.clone()),
        };
        let namespaces = wanted(
            LayerName::Namespaces,
            state(found.namespaces.as_ref().err()),
        );
        let landlock = wanted(LayerName::Landlock, state(found.landlock.as_ref().err()));
        let seccomp = wanted(LayerName::Seccomp, state(found.seccomp.as_ref().err()));
        let isolation = Isolation {
            namespaces: found
                .namespaces
                .as_ref()
                .ok()
                .filter(|_| namespaces == LayerState::Active)
                .copied(),
            processes: false,
            shared_proc,
            landlock: landlock == LayerState::Active,
            seccomp: seccomp == LayerState::Active,
        };
        let part = |least: i32| match &found.landlock {
            Ok(version) if landlock == LayerState::Active && *version < least => {
                LayerState::Unavailable(format!(
                    "needs Landlock ABI {least}, but the kernel has {version}"
                ))
            }
            _ => landlock.clone(),
        };
        let (tcp, scope) = (part(LANDLOCK_TCP), part(LANDLOCK_SCOPE));
        self.add("namespaces", namespaces);
        if shared_proc && isolation.namespaces.is_some() {
            let reason = "a new `/proc` cannot be mounted, so compilers see the host's";
            self.add("private-proc", LayerState::Unavailable(reason.to_owned()));
        }
        self.add("landlock", landlock);
        self.add("landlock-tcp", tcp);
        self.add("landlock-scope", scope);
        self.add("seccomp", seccomp);
        for (name, reason) in found.refused_limits.iter().chain(&found.defects) {
            self.add(name, LayerState::Unavailable(reason.clone()));
        }
        isolation
    }

    /// Returns whether a layer is active.
    pub fn has(&self, name: &str) -> bool {
        self.0
            .iter()
            .any(|layer| layer.name == name && layer.state == LayerState::Active)
    }

    /// Returns a message with a remedy for each unmet requirement of strict mode.
    pub fn below_strict(&self) -> Vec<String> {
        const REQUIRED: [(&str, &[&str], &str); 4] = [
            (
                "memory",
                &["cgroup", "seccomp"],
                "a writable control group or a kernel with seccomp",
            ),
            (
                "processes",
                &["seccomp", "namespaces", "user"],
                "a kernel with seccomp, or run as root",
            ),
            (
                "network",
                &["namespaces", "seccomp"],
                "allow user namespaces or use a kernel with seccomp",
            ),
            (
                "files",
                &["landlock", "namespaces"],
                "allow user namespaces or use a kernel with landlock (5.13)",
            ),
        ];
        let lacking = REQUIRED
            .iter()
            .filter(|(_, layers, _)| !layers.iter().any(|layer| self.has(layer)));
        let mut messages: Vec<String> = lacking
            .map(|(what, layers, remedy)| {
                let reasons: Vec<String> = self
                    .0
                    .iter()
                    .filter(|layer| layers.contains(&layer.name.as_str()))
                    .map(|layer| format!("{} is {}", layer.name, layer.state))
                    .collect();
                format!(
                    "{what} would not be isolated ({}; remedy: {remedy})",
                    reasons.join(", ")
                )
            })
            .collect();
        if !self.has("cgroup") && self.0.iter().any(|layer| layer.name == ADDRESS_SPACE) {
            messages.push(format!(
                "memory would not be limited ({ADDRESS_SPACE} is unavailable; remedy: a writable control group)"
            ));
        }
        messages
    }

    /// Returns all layers.
    pub fn all(&self) -> &[Layer] {
        &self.0
    }
}

/// Runs the probe process and returns its results.
pub(super) fn probe(executable: &Path, policy: &Policy) -> Support {
    let arguments: [OsString; 2] = [ARGUMENT.into(), policy.to_argument()];
    let output = Command::new(executable)
        .args(arguments)
        .env_clear()
        .stdin(Stdio::null())
        .stderr(Stdio::null())
        .output();
    match output {
        Ok(output) => serde_json::from_slice(&output.stdout).unwrap_or_else(|_| {
            Support::none(&format!("the probe process ended with {}", output.status))
        }),
        Err(error) => Support::none(&format!("cannot start `{}`: {error}", executable.display())),
    }
}
