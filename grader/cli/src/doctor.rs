//! `moulinette doctor`: checks that this host can grade, and suggests remedies.

use std::path::Path;

use nix::unistd::{AccessFlags, access};
use sandbox::{LayerState, Network, Sandbox, SandboxMode};

use super::{CliError, Common, Exit, Program, output, session};
use moulinette_compile::kit;
use moulinette_compile::rustc::self_test;
use moulinette_course::Course;
use moulinette_host::cache::closed_to_others;
use moulinette_host::{advice, glibc, isolation};

/// The oldest toolchain that builds the course.
const OLDEST: &str = env!("CARGO_PKG_RUST_VERSION");

/// Prints the state of the host. Returns [`Exit::Failed`] if no submission could be graded.
pub(super) fn run(common: &Common) -> Result<Exit, CliError> {
    // The host can be checked before there is a course.
    let course = session::has_course(common).then(|| session::course(common));
    let course = course
        .transpose()?
        .unwrap_or_else(|| Course::embedded(Program::current().embedded));
    let machine = session::Machine::new(common, SandboxMode::Auto)?;
    let kit = machine.kit(&course);
    let version = machine
        .toolchain
        .version()
        .lines()
        .next()
        .unwrap_or_default()
        .to_owned();
    let is_old = release(&version) < release(OLDEST);
    let mut text = format!(
        "toolchain   {version} at {}\n",
        machine.toolchain.trusted_rustc().display()
    );
    if is_old {
        text += &format!("            too old: the course needs {OLDEST}; run `rustup update`\n");
    }
    if machine.toolchain.rustc() != machine.toolchain.trusted_rustc() {
        text += &format!(
            "            for jobs: {}\n",
            machine.toolchain.rustc().display()
        );
    }
    let cargo = match course.handout() {
        Some(_) => Ok("not needed for grading".to_owned()),
        None => kit::cargo_version(),
    };
    text += &match &cargo {
        Ok(version) => format!("cargo       {version}\n"),
        Err(error) => format!("cargo       missing: {error}\n"),
    };
    let linker = machine.toolchain.linker();
    text += &match linker {
        Some(path) => format!("linker      {}\n", path.display()),
        None => {
            "linker      missing: install a C compiler (on Debian: apt-get install gcc libc6-dev)\n"
                .to_owned()
        }
    };
    text += &format!("cache       {}\n", machine.cache.display());
    let cache_fault = find_cache_fault(&machine.cache, kit.directory().is_dir());
    if let Some(fault) = &cache_fault {
        text += &format!("            {fault}\n");
    }
    // A handout is used in place, unless root's jobs cannot reach it there.
    let needs_cache = course
        .handout()
        .is_none_or(|handout| sandbox::is_root() && closed_to_others(&handout.root).is_some());
    text += &format!("scratch     {}\n", machine.scratch.display());
    text += &format!(
        "cores       {}\n",
        moulinette_host::scheduler::available_cpus()
    );
    text += &match course.entries("exercises").len() {
        0 => "course      none; pass `--course DIR`\n".to_owned(),
        1 => format!("course      1 exercise, kit {}\n", kit.key()),
        count => format!("course      {count} exercises, kit {}\n", kit.key()),
    };
    text += &format!("program     {}\n", super::handout::version());
    if let Some(handout) = course.handout() {
        text += &format!("handout     intact at {}\n", handout.root.display());
    }
    // The judges may need a newer one than this program does.
    let versions = course
        .handout()
        .and_then(|handout| Some((glibc::installed()?, handout.manifest.glibc)));
    let old_glibc = versions.filter(|(installed, required)| installed < required);
    if let Some((installed, required)) = old_glibc {
        text += &format!(
            "glibc       {installed} is too old: this handout needs {required}; use a newer system or a container\n"
        );
    }
    let test = self_test(&machine.toolchain, &machine.sandbox, &machine.scratch);
    text += &describe_sandbox(&machine.sandbox, test.is_ok());
    text += &match &test {
        Ok(()) => "self-test   compiled, linked and ran a program in the sandbox\n".to_owned(),
        Err(error) => {
            let remedy =
                advice::remedy(&error.to_string(), Some(&machine.cache)).unwrap_or_default();
            format!("self-test   failed: {error}\n{remedy}")
        }
    };
    output::print(&text)?;
    let has_cache = cache_fault.is_none() || !needs_cache;
    Ok(
        if has_cache && cargo.is_ok() && !is_old && old_glibc.is_none() && test.is_ok() {
            Exit::Done
        } else {
            Exit::Failed
        },
    )
}

/// Returns why no kit can be built in the cache, with the remedy. A read-only cache that already
/// holds the kit is fine.
fn find_cache_fault(cache: &Path, has_kit: bool) -> Option<String> {
    let path = cache.display();
    if advice::is_noexec(cache) {
        Some(advice::noexec_cache(cache))
    } else if access(cache, AccessFlags::W_OK).is_err() {
        (!has_kit).then(|| {
            format!("the cache `{path}` is read-only and holds no kit; choose another directory with --cache-dir")
        })
    } else {
        advice::is_full(cache).then(|| advice::full_cache(cache))
    }
}

/// Lists the layers. None is called active if the self-test failed.
fn describe_sandbox(sandbox: &dyn Sandbox, is_confirmed: bool) -> String {
    let mut text = "sandbox\n".to_owned();
    for layer in sandbox.layers() {
        let state = match &layer.state {
            LayerState::Active if !is_confirmed => {
                "available, but the test build failed".to_owned()
            }
            state => state.to_string(),
        };
        text += &format!("  {:<20} {state}\n", layer.name);
    }
    if let Some(reason) = isolation::missing_network(sandbox, Network::Loopback) {
        text += &format!("network exercises cannot be graded: {reason}\n");
    }
    if !isolation::has_exact_cpu_clock(sandbox) {
        text += "time budgets cannot be measured with this CPU clock, so marks that depend on them are provisional\n";
    }
    text
}

/// Returns the major and minor numbers of a version, such as `(1, 95)`.
fn release(version: &str) -> Option<(u32, u32)> {
    let number = version
        .split(' ')
        .find(|word| word.starts_with(|c: char| c.is_ascii_digit()))?;
    let mut parts = number.split('.').map(str::parse);
    Some((parts.next()?.ok()?, parts.next()?.ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_are_compared_as_numbers() {
        assert_eq!(release("rustc 1.95.0 (abc 2026-04-01)"), Some((1, 95)));
        assert!(release("rustc 1.100.0-nightly (abc)") > release("1.95"));
        assert!(release("rustc 1.70.0") < release(OLDEST));
    }
}
