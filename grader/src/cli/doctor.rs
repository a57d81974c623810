//! `moulinette doctor`: checks that this host can grade, and suggests remedies.

use std::error::Error;

use sandbox::{Job, LayerState, Limits, Network, Profile, Sandbox, SandboxMode};

use super::{CliError, Common, Exit, output, session};
use crate::build::kit;
use crate::host::isolation;
use crate::host::workdir::Workdir;

/// The oldest toolchain that builds the course.
const OLDEST: &str = env!("CARGO_PKG_RUST_VERSION");

/// Prints the state of the host. Returns [`Exit::Failed`] if no submission could be graded.
pub(super) fn run(common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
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
        text += &format!("            for jobs: {}\n", machine.toolchain.rustc().display());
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
        None => "linker      missing: install a C compiler (on Debian: apt-get install gcc libc6-dev)\n".to_owned(),
    };
    text += &format!("cache       {}\n", machine.cache.display());
    text += &format!("scratch     {}\n", machine.scratch.display());
    text += &format!("cores       {}\n", crate::host::scheduler::available_cpus());
    text += &format!(
        "course      {} exercises, kit {}\n",
        course.entries("exercises").len(),
        kit.key()
    );
    text += &format!("program     {}\n", super::handout::version());
    if let Some(handout) = course.handout() {
        text += &format!("handout     intact at {}\n", handout.root.display());
    }
    let test = test_sandbox(&machine);
    text += &describe_sandbox(&machine.sandbox, test.as_ref().err().map(AsRef::as_ref));
    output::print(&text)?;
    Ok(if linker.is_some() && cargo.is_ok() && !is_old && test.is_ok() {
        Exit::Done
    } else {
        Exit::Failed
    })
}

/// Starts the compiler in the sandbox, as grading would.
fn test_sandbox(machine: &session::Machine) -> Result<(), Box<dyn Error>> {
    let workdir = Workdir::create(&machine.scratch)
        .map_err(|error| format!("cannot write to `{}`: {error}", machine.scratch.display()))?;
    let mut job = Job::new(
        machine.toolchain.rustc(),
        workdir.scratch("doctor")?,
        Limits::compile(),
        Profile::Compile,
    );
    job.args = vec!["--version".into()];
    job.reads = vec![machine.toolchain.root().to_owned()];
    let outcome = machine.sandbox.run(&job)?;
    if outcome.ending.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&outcome.stderr);
    Err(format!("`rustc --version` {}: {}", outcome.ending, stderr.trim()).into())
}

/// Lists the layers. None is called active if the test job failed.
fn describe_sandbox(sandbox: &dyn Sandbox, failure: Option<&dyn Error>) -> String {
    let mut text = match failure {
        Some(error) => format!("sandbox     cannot run jobs: {error}\n"),
        None => "sandbox\n".to_owned(),
    };
    for layer in sandbox.layers() {
        let state = match &layer.state {
            LayerState::Active if failure.is_some() => "not confirmed".to_owned(),
            state => state.to_string(),
        };
        text += &format!("  {:<20} {state}\n", layer.name);
    }
    if let Some(reason) = isolation::unsupported(sandbox, Network::Loopback) {
        text += &format!("network exercises cannot be graded: {reason}\n");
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
