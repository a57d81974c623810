//! The command `doctor`, which checks that this host can grade, and suggests remedies.

use std::fmt::Display;
use std::path::Path;
use std::process::Command;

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
use moulinette_host::toolchain::Toolchain;
use moulinette_host::{advice, glibc, isolation, scheduler};
use moulinette_model::locale::{tr, translate_phrase, translate_stored};

/// The oldest Rust release that can build the course.
const OLDEST: &str = env!("CARGO_PKG_RUST_VERSION");
/// The oldest release of git that can collect repositories.
const OLDEST_GIT: &str = "2.29";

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
    diagnosis.check_git(&course);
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

/// Returns the width of the column of labels. Only the linker's label may exceed 11 characters.
fn label_width() -> usize {
    tr!("doctor-label-linker").chars().count().max(11) + 1
}

impl Diagnosis {
    /// Adds a line to the report. With an empty `label`, the line continues the previous line.
    fn line(&mut self, label: &str, text: impl Display) {
        let width = label_width();
        self.text += &format!("{label:width$}{text}\n");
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
        self.line(&tr!("doctor-label-toolchain"), describe(toolchain));

        if release(version) < release(OLDEST) {
            self.fault(
                "",
                tr!("doctor-old-rust", needed = format!("Rust {OLDEST}")),
            );
        }
        if toolchain.rustc() != rustc {
            self.line(
                "",
                tr!("doctor-rustc-for-jobs", path = toolchain.rustc().display()),
            );
        }

        match std_hooks::are_supported_by(toolchain) {
            Ok(true) => {}
            Ok(false) => self.line("", tr!("doctor-no-hooks", rust = format!("Rust {OLDEST}"))),
            Err(error) => self.fault("", tr!("doctor-unreadable-std", reason = error)),
        }
    }

    fn check_build_tools(&mut self, machine: &Machine, course: &Course) {
        if course.handout().is_some() {
            self.line("cargo", tr!("doctor-no-cargo-needed"));
        } else {
            match kit::cargo_version() {
                Ok(version) => self.line("cargo", version),
                Err(error) => self.fault("cargo", tr!("doctor-missing", reason = error)),
            }
        }

        // The self-test decides whether programs can be linked.
        let label = tr!("doctor-label-linker");
        match machine.toolchain.linker() {
            Some(path) => self.line(&label, path.display()),
            None => self.line(&label, tr!("doctor-no-linker")),
        }
    }

    /// Names the version of git, which only classes need.
    fn check_git(&mut self, course: &Course) {
        if course.handout().is_some() {
            return;
        }

        let output = Command::new("git").arg("--version").output();
        let version = output.map(|it| String::from_utf8_lossy(&it.stdout).trim().to_owned());
        let needed = tr!("doctor-git-needed", needed = format!("git {OLDEST_GIT}"));
        match version {
            Ok(version) if release(&version) >= release(OLDEST_GIT) => {
                self.line("git", format!("{version} ({needed})"))
            }
            Ok(version) => self.line(
                "git",
                tr!("doctor-old-git", version = version, text = needed),
            ),
            Err(_) => self.line("git", tr!("doctor-no-git", text = needed)),
        }
    }

    /// Checks clippy and rustfmt, if the course has lints that need them.
    fn check_lint_tools(&mut self, machine: &Machine, course: &Course) {
        for tool in lint_tools::needed_tools(course) {
            match machine.toolchain.tool_version(tool) {
                Ok(version) => self.line(tool.name(), version),
                Err(reason) => {
                    let reason = translate_stored(&reason);
                    self.fault(tool.name(), tr!("doctor-missing", reason = reason));
                }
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
        self.line(&tr!("doctor-label-scratch"), machine.scratch.display());
        self.line(&tr!("doctor-label-cores"), scheduler::available_cpus());

        let count = course.entries("exercises").len();
        let contents = tr!(
            "doctor-course",
            count = count,
            kit = format!("kit {}", kit.key())
        );
        self.line(&tr!("doctor-label-course"), contents);
        self.line(
            &tr!("doctor-label-program"),
            super::handout::describe_version(),
        );
        if let Some(handout) = course.handout() {
            let state = tr!("doctor-handout", path = handout.root.display());
            self.line(&tr!("doctor-label-handout"), state);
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
            // The name keeps a version from being taken for a decimal number.
            let problem = tr!(
                "doctor-old-glibc",
                installed = format!("glibc {installed}"),
                required = format!("glibc {required}")
            );
            self.fault("glibc", problem);
        }
    }

    /// Builds and runs a program in the sandbox, and lists the sandbox's layers.
    fn check_sandbox(&mut self, machine: &Machine) {
        let outcome = self_test(&machine.toolchain, &machine.sandbox, &machine.scratch);
        self.text += &describe_sandbox(&machine.sandbox, outcome.is_ok());

        let label = tr!("doctor-label-self-test");
        match outcome {
            Ok(()) => {
                self.line(&label, tr!("doctor-self-test-passed"));
                self.check_verdicts(machine);
            }
            Err(error) => {
                self.fault(&label, tr!("doctor-self-test-failed", reason = error));
                if let Some(remedy) = advice::remedy(&error.to_string(), Some(&machine.cache)) {
                    self.text += &remedy;
                }
            }
        }
    }

    /// Repeats the self-test that a toolchain must pass before it grades.
    fn check_verdicts(&mut self, machine: &Machine) {
        match test_verdicts(&machine.toolchain, &machine.sandbox, &machine.scratch) {
            Ok(()) => self.line("verdicts", tr!("doctor-verdicts-right")),
            Err(reason) => {
                let toolchain = describe(&machine.toolchain);
                self.fault(
                    "verdicts",
                    tr!(
                        "doctor-verdicts-wrong",
                        toolchain = toolchain,
                        reason = reason
                    ),
                );
                self.line("", tr!("doctor-other-rust"));
            }
        }
    }
}

/// Returns the release of `toolchain`, and the path of its compiler.
fn describe(toolchain: &Toolchain) -> String {
    let release = toolchain.version().lines().next().unwrap_or_default();
    let path = toolchain.trusted_rustc().display();
    tr!("doctor-toolchain", release = release, path = path)
}

/// Returns why no kit can be built in the `cache` directory, with the remedy. Returns `None` if the
/// cache is usable. A read-only cache is usable if it already holds the kit, as `has_kit` says.
fn find_cache_fault(cache: &Path, has_kit: bool) -> Option<String> {
    if advice::is_noexec(cache) {
        return Some(advice::noexec_cache(cache));
    }

    let is_read_only = access(cache, AccessFlags::W_OK).is_err();
    if is_read_only && !has_kit {
        return Some(tr!("host-read-only-cache", path = cache.display()));
    }
    if !is_read_only && advice::is_full(cache) {
        return Some(advice::full_cache(cache));
    }
    None
}

/// Lists the sandbox's layers with their states. `is_confirmed` says whether the self-test passed;
/// if not, no layer is reported as active.
fn describe_sandbox(sandbox: &dyn Sandbox, is_confirmed: bool) -> String {
    let mut text = tr!("doctor-label-sandbox") + "\n";
    for layer in sandbox.layers() {
        let state = match &layer.state {
            LayerState::Active if is_confirmed => tr!("doctor-layer-active"),
            LayerState::Active => tr!("doctor-layer-untested"),
            LayerState::Off => tr!("doctor-layer-off"),
            LayerState::Unavailable(reason) => {
                tr!(
                    "doctor-layer-unavailable",
                    reason = translate_phrase(reason)
                )
            }
        };
        text += &format!("  {:<20} {state}\n", layer.name);
    }
    let missing = sandbox::missing_isolation(sandbox.layers());
    if !missing.is_empty() && session::handout_root().is_none() {
        let reasons = missing.join("; ");
        text += &(tr!("doctor-weak-isolation", reasons = reasons) + "\n");
    }
    if let Some(reason) = isolation::missing_network(sandbox, Network::Loopback) {
        text += &(tr!("doctor-no-network", reason = translate_stored(&reason)) + "\n");
    }
    if !isolation::has_exact_cpu_clock(sandbox) {
        text += &(tr!("doctor-coarse-clock") + "\n");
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
