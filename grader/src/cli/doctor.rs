//! `moulinette doctor`: what this machine has, and what to do about what it lacks.

use super::{CliError, Common, Exit, output, session};
use crate::build::kit;
use sandbox::{Sandbox, SandboxMode};

/// The oldest toolchain that builds the course.
const OLDEST: &str = env!("CARGO_PKG_RUST_VERSION");

/// Looks at the machine. It is well when a submission could be graded.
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
    let cargo = kit::cargo_version();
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
    text += &format!("cores       {}\n", session::jobs(None));
    text += &format!(
        "course      {} exercises, kit {}\n",
        course.entries("exercises").len(),
        kit.key()
    );
    text += "sandbox\n";
    for layer in machine.sandbox.layers() {
        text += &format!("  {:<20} {}\n", layer.name, layer.state);
    }
    output::print(&text)?;
    Ok(if linker.is_some() && cargo.is_ok() && !is_old {
        Exit::Done
    } else {
        Exit::Failed
    })
}

/// The first two numbers of a version, `(1, 95)`.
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
