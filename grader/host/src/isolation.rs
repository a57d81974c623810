//! Describes the sandbox for scorecards, and decides which exercises it can run.

use sandbox::{CPU_CLOCK, Layer, LayerState, NATIVE_CPU, Network, PRIVATE_LOOPBACK, Sandbox};

use moulinette_model::exercise::{Exercise, Module};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::result::{InactiveLayer, SandboxReport};

/// Returns the reason and the remedy if `sandbox` cannot run `exercise`, or cannot confine the
/// exercise as strictly as `mode` demands. `mode` is the value of `--sandbox`.
pub fn unsupported(sandbox: &dyn Sandbox, mode: &str, exercise: &Exercise) -> Option<Message> {
    if mode == "strict" {
        let starts_programs = exercise.starts_programs();

        // Only a control group limits the memory of all processes and threads together.
        let needs_cgroup = starts_programs || exercise.limits.has_many_threads();
        if needs_cgroup && !has(sandbox, "cgroup") {
            return Some(msg!("reason-strict-memory"));
        }

        if starts_programs && !confines_signals(sandbox, starts_programs) {
            return Some(msg!("reason-strict-signals"));
        }
    }

    if exercise.network_optional {
        return None;
    }
    missing_network(sandbox, exercise.network)
}

/// Returns whether the sandbox keeps a runner from sending signals to processes outside its job.
///
/// `children` says whether the runner may start programs. The seccomp filter alone is then not
/// enough, because the runner must be allowed to signal its children.
pub fn confines_signals(sandbox: &dyn Sandbox, children: bool) -> bool {
    let is_separated = has(sandbox, "user") || has(sandbox, "landlock-scope");
    let is_filtered = !children && has(sandbox, "seccomp");
    is_separated || is_filtered
}

/// Returns whether a submission to `exercise` can get its own process killed by a signal such as
/// `SIGKILL`. If so, such a signal is no proof of trouble on the host.
pub fn may_signal_itself(sandbox: &dyn Sandbox, exercise: &Exercise) -> bool {
    /// Crates with which safe code can send a signal.
    const SIGNALLING: [&str; 4] = ["nix", "rustix", "signal-hook", "sysinfo"];

    let general = exercise.general_crates.iter().map(|it| &it.package);
    let mut crates = exercise.crates.iter().chain(general);
    let has_crate = crates.any(|name| SIGNALLING.contains(&name.replace('_', "-").as_str()));
    let can_call_kill = has_crate || exercise.may_use(Module::Unsafe);
    let can_run_kill = exercise.starts_programs() || !has(sandbox, "seccomp");
    // With many threads, the kernel enforces the memory limit by a kill.
    can_call_kill || can_run_kill || exercise.limits.has_many_threads()
}

/// Returns the reason and the remedy if `sandbox` cannot provide `network`.
pub fn missing_network(sandbox: &dyn Sandbox, network: Network) -> Option<Message> {
    if network == Network::Loopback && !sandbox.has_loopback() {
        return Some(msg!("reason-no-loopback"));
    }
    None
}

/// Returns false if the host's CPU clocks also count time spent waiting, as under gVisor.
pub fn has_exact_cpu_clock(sandbox: &dyn Sandbox) -> bool {
    sandbox.layers().iter().all(|layer| layer.name != CPU_CLOCK)
}

/// Returns whether programs run in an emulator, which can make them twenty times slower. Running
/// out of time is then no evidence against a submission.
pub fn is_emulated(sandbox: &dyn Sandbox) -> bool {
    lists_emulator(sandbox.layers())
}

fn lists_emulator(layers: &[Layer]) -> bool {
    layers.iter().any(|layer| layer.name == NATIVE_CPU)
}

/// Returns whether the sandbox layer called `name`, such as `seccomp`, is active.
pub fn has(sandbox: &dyn Sandbox, name: &str) -> bool {
    let mut layers = sandbox.layers().iter();
    layers.any(|layer| layer.name == name && layer.state == LayerState::Active)
}

/// Returns the names of the active layers.
pub fn active_layers(sandbox: &dyn Sandbox) -> Vec<String> {
    let active = sandbox
        .layers()
        .iter()
        .filter(|layer| layer.state == LayerState::Active);
    active.map(|layer| layer.name.clone()).collect()
}

/// Returns the scorecard's `sandbox` section. `mode` is the value of `--sandbox`.
///
/// The section's warning leaves out the layers that need root, unless the grader runs as root.
pub fn report(sandbox: &dyn Sandbox, mode: &str) -> SandboxReport {
    let described = inactive(sandbox.layers()).map(|layer| InactiveLayer {
        name: layer.name.clone(),
        reason: layer.state.to_string(),
    });
    SandboxReport {
        mode: mode.to_owned(),
        layers: active_layers(sandbox),
        inactive: described.collect(),
        host_loopback: has_host_loopback(sandbox.layers()),
        warning: warning(sandbox.layers(), mode, sandbox::is_root()),
    }
}

/// Returns the scorecard's warning about inactive sandbox layers, or `None` if there is nothing to
/// warn about. `mode` is the value of `--sandbox`. Unless `expects_all` is set, layers that usually
/// need root are not mentioned when they are unavailable.
fn warning(layers: &[Layer], mode: &str, expects_all: bool) -> Option<Message> {
    if mode == "off" {
        return Some(msg!("sandbox-off"));
    }

    let mut missing = Vec::new();
    for layer in inactive(layers) {
        let needs_root = matches!(layer.name.as_str(), "user" | "cgroup");
        let is_turned_off = layer.state == LayerState::Off;
        if expects_all || is_turned_off || !needs_root {
            missing.push(format!("{} ({})", layer.name, layer.state));
        }
    }

    // An emulator lacks most layers, for reasons that its user can do nothing about.
    let incomplete = if lists_emulator(layers) {
        msg!("sandbox-emulated")
    } else {
        msg!("sandbox-incomplete", layers = missing.join(", "))
    };

    // Jobs that may use the host's network get a warning of their own, which includes the list of
    // inactive layers.
    if has_host_loopback(layers) {
        Some(msg!("sandbox-host-loopback", incomplete = incomplete))
    } else if missing.is_empty() {
        None
    } else {
        Some(incomplete)
    }
}

fn inactive(layers: &[Layer]) -> impl Iterator<Item = &Layer> {
    layers
        .iter()
        .filter(|layer| layer.state != LayerState::Active)
}

fn has_host_loopback(layers: &[Layer]) -> bool {
    inactive(layers).any(|layer| layer.name == PRIVATE_LOOPBACK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ordinary_user_is_not_warned_of_layers_that_need_root() {
        let warn = |names: &[&str], state: &LayerState, expects_all| {
            let layer = |name: &&str| Layer {
                name: (*name).to_owned(),
                state: state.clone(),
            };
            warning(
                &names.iter().map(layer).collect::<Vec<_>>(),
                "auto",
                expects_all,
            )
            .map(|message| message.text)
        };
        let incomplete = |list: &str| Some(format!("the sandbox was not complete: {list}"));
        let unavailable = LayerState::Unavailable("no".to_owned());
        assert_eq!(warn(&["user", "cgroup"], &unavailable, false), None);
        assert_eq!(
            warn(&["user", "seccomp"], &unavailable, false),
            incomplete("seccomp (unavailable: no)")
        );
        assert_eq!(
            warn(&["cgroup"], &unavailable, true),
            incomplete("cgroup (unavailable: no)")
        );
        assert_eq!(
            warn(&["cgroup"], &LayerState::Off, false),
            incomplete("cgroup (off)")
        );
    }
}
