//! Records which layers are active, and checks them against strict mode.

use super::emulation;
use super::protocol::{ADDRESS_SPACE, Isolation, Support};
use crate::{Layer, LayerName, LayerState, NATIVE_CPU, Without};

/// The first Landlock ABI that restricts TCP.
const LANDLOCK_TCP: i32 = 4;
/// The first Landlock ABI that restricts signals and abstract sockets.
const LANDLOCK_SCOPE: i32 = 6;

/// A kind of isolation that strict mode requires.
struct Requirement {
    isolates: &'static str,
    /// The names of the layers that provide this isolation. At least one must be active.
    layers: &'static [&'static str],
    remedy: &'static str,
}

const STRICT_REQUIREMENTS: [Requirement; 4] = [
    Requirement {
        isolates: "memory",
        layers: &["cgroup", "seccomp"],
        remedy: "a writable control group or a kernel with seccomp",
    },
    Requirement {
        isolates: "processes",
        layers: &["seccomp", "namespaces", "user"],
        remedy: "a kernel with seccomp, or run as root",
    },
    Requirement {
        isolates: "network",
        layers: &["namespaces", "seccomp"],
        remedy: "allow user namespaces or use a kernel with seccomp",
    },
    Requirement {
        isolates: "files",
        layers: &["landlock", "namespaces"],
        remedy: "allow user namespaces or use a kernel with landlock (5.13)",
    },
];

/// The layers of a host by name.
#[derive(Debug, Clone)]
pub(super) struct Layers(Vec<Layer>);

impl Layers {
    /// Creates a list whose only layer is `supervision`, which is always active.
    pub(crate) fn new() -> Self {
        let mut layers = Self(Vec::new());
        layers.add("supervision", LayerState::Active);
        layers
    }

    /// Records a layer.
    pub(crate) fn add(&mut self, name: &str, state: LayerState) {
        self.0.push(Layer {
            name: name.to_owned(),
            state,
        });
    }

    /// Adds the state of each probed layer to this list. Returns the isolation settings for jobs,
    /// which turn on every layer that works and is not disabled.
    ///
    /// A layer is one means of isolation, such as Landlock. `support` says which layers worked when
    /// a probe process tried them on this host, and `without` names the layers that are disabled.
    /// `shared_proc` says that the namespaces work only with the host's `/proc`.
    pub(crate) fn add_probed(
        &mut self,
        support: &Support,
        shared_proc: bool,
        without: &Without,
    ) -> Isolation {
        let namespaces_state = state_of(LayerName::Namespaces, &support.namespaces, without);
        let landlock_state = state_of(LayerName::Landlock, &support.landlock, without);
        let seccomp_state = state_of(LayerName::Seccomp, &support.seccomp, without);

        // If namespaces work, the probe also says how a job gets them: root creates them, or an
        // unprivileged user does so in a new user namespace.
        let has_namespaces = namespaces_state == LayerState::Active;
        let namespace_creator = match support.namespaces {
            Ok(root_or_user) if has_namespaces => Some(root_or_user),
            _ => None,
        };
        let isolation = Isolation {
            namespaces: namespace_creator,
            // The supervisor sets this once it has created a job's PID namespace.
            processes: false,
            shared_proc,
            landlock: landlock_state == LayerState::Active,
            seccomp: seccomp_state == LayerState::Active,
        };

        self.add("namespaces", namespaces_state);
        if has_namespaces && shared_proc {
            let reason = "a new `/proc` cannot be mounted, so compilers see the host's";
            self.add("private-proc", LayerState::Unavailable(reason.to_owned()));
        }
        self.add_landlock(&landlock_state, support);
        self.add("seccomp", seccomp_state);

        // Resource limits that the host refused to set, and defects such as a coarse CPU clock, are
        // also listed as unavailable layers.
        for (name, reason) in support.refused_limits.iter().chain(&support.defects) {
            self.add(name, LayerState::Unavailable(reason.clone()));
        }
        if emulation::is_emulated() {
            let reason = "programs run in an emulator".to_owned();
            self.add(NATIVE_CPU, LayerState::Unavailable(reason));
        }

        isolation
    }

    /// Records the layer `landlock` with the state `landlock`, and a layer for each later feature
    /// of Landlock. A feature has the same state, unless the kernel is too old for that feature.
    fn add_landlock(&mut self, landlock: &LayerState, support: &Support) {
        self.add("landlock", landlock.clone());

        for (feature, needed) in [
            ("landlock-tcp", LANDLOCK_TCP),
            ("landlock-scope", LANDLOCK_SCOPE),
        ] {
            let state = match support.landlock {
                Ok(abi) if *landlock == LayerState::Active && abi < needed => {
                    LayerState::Unavailable(format!(
                        "needs Landlock ABI {needed}, but the kernel has {abi}"
                    ))
                }
                _ => landlock.clone(),
            };
            self.add(feature, state);
        }
    }

    /// Returns whether a layer is active.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.0
            .iter()
            .any(|layer| layer.name == name && layer.state == LayerState::Active)
    }

    /// Returns a message with a remedy for each unmet requirement of strict mode.
    pub(crate) fn unmet_strict_requirements(&self) -> Vec<String> {
        let mut messages = Vec::new();
        for requirement in &STRICT_REQUIREMENTS {
            let is_met = requirement.layers.iter().any(|layer| self.has(layer));
            if !is_met {
                messages.push(self.describe_unmet(requirement));
            }
        }

        // This layer is listed only if the host refuses the limit.
        let lacks_address_space_limit = self.0.iter().any(|layer| layer.name == ADDRESS_SPACE);
        if lacks_address_space_limit && !self.has("cgroup") {
            messages.push(format!(
                "memory would not be limited ({ADDRESS_SPACE} is unavailable; remedy: a writable control group)"
            ));
        }
        messages
    }

    /// Returns a message with the state of each layer that could meet `requirement`.
    fn describe_unmet(&self, requirement: &Requirement) -> String {
        let mut states = Vec::new();
        for layer in &self.0 {
            if requirement.layers.contains(&layer.name.as_str()) {
                states.push(format!("{} is {}", layer.name, layer.state));
            }
        }

        format!(
            "{} would not be isolated ({}; remedy: {})",
            requirement.isolates,
            states.join(", "),
            requirement.remedy
        )
    }

    /// Returns all layers.
    pub(crate) fn all(&self) -> &[Layer] {
        &self.0
    }
}

/// Returns a message with a remedy for each kind of isolation that strict mode requires, and that
/// the `layers` of a sandbox do not provide.
pub fn missing_isolation(layers: &[Layer]) -> Vec<String> {
    Layers(layers.to_vec()).unmet_strict_requirements()
}

/// Returns the state of a sandbox layer. `probed` is the result of trying the layer on this host. A
/// layer that is listed in `without` is switched off.
fn state_of<T>(layer: LayerName, probed: &Result<T, String>, without: &Without) -> LayerState {
    if without.contains(&layer) {
        return LayerState::Off;
    }
    match probed {
        Ok(_) => LayerState::Active,
        Err(reason) => LayerState::Unavailable(reason.clone()),
    }
}
