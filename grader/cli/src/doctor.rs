//! The command `doctor`, which checks that this host can grade, and suggests remedies.

use std::fmt::Display;
use std::path::Path;

use nix::unistd::{AccessFlags, access};
use sandbox::{LayerState, Network, Sandbox, SandboxMode};

use super::session::{self, Machine};
use super::{CliError, Common, Exit, Program, output};
use moulinette_compile::kit::{self, Kit};
use moulinette_compile::rustc::self_test;
use moulinette_compile::std_hooks;
use moulinette_course::Course;
use moulinette_course::config::lint_tools;
use moulinette_engine::run::self_test::test_verdicts;
use moulinette_host::cache::closed_to_others;
use moulinette_host::{advice, glibc, isolation};

/// The oldest Rust release that can build the course.
const OLDEST: &str = env!("CARGO_PKG_RUST_VERSION");

/// Runs the command `doctor`: checks the toolchain, the cache and the sandbox of this host, and
/// prints a report. Returns [`Exit::Failed`] if the host could not grade any submission.
pub(super) fn run(common: &Common) -> Result<Exit, CliError> {
    // The host can be checked before there is a course.
    let course = if session::has_course(common) {
        session::course(common)?
    } else {
        Course::embedded(Program::current().embedded)
    };
    let machine = Machine::new(common, SandboxMode::Auto)?;
    let kit = machine.kit(&course);

    let mut diagnosis = Diagnosis {
        text: String::new(),
        can_grade: true,
    };
    diagnosis.check_toolchain(&machine);
    diagnosis.check_build_tools(&machine, &course);
    diagnosis.check_lint_tools(&machine, &course);
    diagnosis.check_cache(&machine, &course, &kit);
    diagnosis.describe_installation(&machine, &course, &kit);
    diagnosis.check_glibc(&course);
    diagnosis.check_sandbox(&machine);

    output::print(&diagnosis.text)?;
    Ok(if diagnosis.can_grade {
        Exit::Done
    } else {
        Exit::Failed
    })
}

/// The report that `doctor` prints, and whether the host can grade as far as it has been checked.
struct Diagnosis {
    text: String,
    can_grade: bool,
}

impl Diagnosis {
    /// Adds a line to the report. With an empty `label`, the line continues the previous line.
    fn line(&mut self, label: &str, text: impl Display) {
        self.text += &format!("{label:12}{text}\n");
    }

    /// Adds a line about something that prevents grading.
    fn fault(&mut self, label: &str, text: impl Display) {
        self.line(label, text);
        self.can_grade = false;
    }

    fn check_toolchain(&mut self, machine: &Machine) {
        let toolchain = &machine.toolchain;
        let version = toolchain.version().lines().next().unwrap_or_default();
        let rustc = toolchain.trusted_rustc();
        self.line("toolchain", toolchain.describe());

        if release(version) < release(OLDEST) {
            self.fault(
                "",
                format!("too old: the course needs {OLDEST}; run `rustup update`"),
            );
        }
        if toolchain.rustc() != rustc {
            self.line("", format!("for jobs: {}", toolchain.rustc().display()));
        }

        match std_hooks::are_supported_by(toolchain) {
            Ok(true) => {}
            Ok(false) => {
                let warning = format!(
                    "warning: with this Rust, printing and sleeping use up the time of hidden checks, \
                     which can lower marks; set RUSTC to the compiler of Rust {OLDEST}"
                );
                self.line("", warning);
            }
            Err(error) => self.fault("", format!("cannot read its standard library: {error}")),
        }
    }

    fn check_build_tools(&mut self, machine: &Machine, course: &Course) {
        if course.handout().is_some() {
            self.line("cargo", "not needed for grading");
        } else {
            match kit::cargo_version() {
                Ok(version) => self.line("cargo", version),
                Err(error) => self.fault("cargo", format!("missing: {error}")),
            }
        }

        // The self-test decides whether programs can be linked.
        match machine.toolchain.linker() {
            Some(path) => self.line("linker", path.display()),
            None => self.line(
                "linker",
                "missing: install a C compiler (on Debian: apt-get install gcc libc6-dev)",
            ),
        }
    }

    /// Checks clippy and rustfmt, if the course has lints that need them.
    fn check_lint_tools(&mut self, machine: &Machine, course: &Course) {
        for tool in lint_tools::needed_tools(course) {
            match machine.toolchain.tool_version(tool) {
                Ok(version) => self.line(tool.name(), version),
                Err(reason) => self.fault(tool.name(), format!("missing: {reason}")),
            }
        }
    }

    fn check_cache(&mut self, machine: &Machine, course: &Course, kit: &Kit) {
        self.line("cache", machine.cache.display());
        let Some(problem) = find_cache_fault(&machine.cache, kit.directory().is_dir()) else {
            return;
        };

        // A handout needs no cache, since it has its own kit. The exception is root, whose jobs run
        // as other users: if those users cannot read the handout, the handout is copied into the
        // cache.
        let needs_cache = match course.handout() {
            Some(handout) => sandbox::is_root() && closed_to_others(&handout.root).is_some(),
            None => true,
        };
        if needs_cache {
            self.fault("", problem);
        } else {
            self.line("", problem);
        }
    }

    fn describe_installation(&mut self, machine: &Machine, course: &Course, kit: &Kit) {
        self.line("scratch", machine.scratch.display());
        self.line("cores", moulinette_host::scheduler::available_cpus());
        match course.entries("exercises").len() {
            0 => self.line("course", "none; pass `--course DIR`"),
            1 => self.line("course", format!("1 exercise, kit {}", kit.key())),
            count => self.line("course", format!("{count} exercises, kit {}", kit.key())),
        }
        self.line("program", super::handout::version());
        if let Some(handout) = course.handout() {
            self.line("handout", format!("intact at {}", handout.root.display()));
        }
    }

    /// Checks that the host's C library is new enough for the handout. The handout's judges may
    /// need a newer version than this program does.
    fn check_glibc(&mut self, course: &Course) {
        let Some(handout) = course.handout() else {
            return;
        };

        let required = handout.index.glibc;
        if let Some(installed) = glibc::installed()
            && installed < required
        {
            let problem = format!(
                "{installed} is too old: this handout needs {required}; use a newer system or a container"
            );
            self.fault("glibc", problem);
        }
    }

    /// Builds and runs a program in the sandbox, and lists the sandbox's layers.
    fn check_sandbox(&mut self, machine: &Machine) {
        let outcome = self_test(&machine.toolchain, &machine.sandbox, &machine.scratch);
        self.text += &describe_sandbox(&machine.sandbox, outcome.is_ok());

        match outcome {
            Ok(()) => {
                self.line(
                    "self-test",
                    "compiled, linked and ran a program in the sandbox",
                );
                self.check_verdicts(machine);
            }
            Err(error) => {
                self.fault("self-test", format!("failed: {error}"));
                if let Some(remedy) = advice::remedy(&error.to_string(), Some(&machine.cache)) {
                    self.text += &remedy;
                }
            }
        }
    }

    /// Repeats the self-test that a toolchain must pass before it grades.
    fn check_verdicts(&mut self, machine: &Machine) {
        match test_verdicts(&machine.toolchain, &machine.sandbox, &machine.scratch) {
            Ok(()) => self.line("verdicts", "right for tests, `should_panic` and doctests"),
            Err(reason) => {
                let toolchain = machine.toolchain.describe();
                self.fault(
                    "verdicts",
                    format!("cannot grade with {toolchain}: {reason}"),
                );
                self.line("", "set RUSTC to the compiler of another Rust release");
            }
        }
    }
}

/// Returns why no kit can be built in the `cache` directory, with the remedy. Returns `None` if the
/// cache is usable. A read-only cache is usable if it already holds the kit, as `has_kit` says.
fn find_cache_fault(cache: &Path, has_kit: bool) -> Option<String> {
    if advice::is_noexec(cache) {
        return Some(advice::noexec_cache(cache));
    }

    let is_read_only = access(cache, AccessFlags::W_OK).is_err();
    if is_read_only && !has_kit {
        return Some(format!(
            "the cache `{}` is read-only and holds no kit; choose another directory with --cache-dir",
            cache.display()
        ));
    }
    if !is_read_only && advice::is_full(cache) {
        return Some(advice::full_cache(cache));
    }
    None
}

/// Lists the sandbox's layers with their states. `is_confirmed` says whether the self-test passed;
/// if not, no layer is reported as active.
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
    let missing = sandbox::missing_isolation(sandbox.layers());
    if !missing.is_empty() && session::handout_root().is_none() {
        let reasons = missing.join("; ");
        text += &format!("other people's code is refused without `--sandbox auto`: {reasons}\n");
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
