//! Locates the Rust compiler and makes it accessible to sandboxed jobs.

use std::ffi::OsStr;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use sandbox::Sandbox;

use super::cache::closed_to_others;
use super::isolation;
use moulinette_model::locale::tr;

mod mirror;
pub mod pinned;
mod probe_cache;
mod tools;

use probe_cache::{Key, ProbeCache};

/// The `PATH` of compile jobs, which is searched for the linker.
pub const PATH: &str = "/usr/local/bin:/usr/bin:/bin";

/// A Rust toolchain.
#[derive(Debug, Clone)]
pub struct Toolchain {
    /// The path of the compiler where it is installed.
    trusted_rustc: PathBuf,
    /// The path by which jobs start the compiler. If jobs cannot reach the installed compiler, this
    /// is in a copy of the toolchain (its *mirror*).
    rustc: PathBuf,
    version: String,
    host: String,
    linker: Option<PathBuf>,
    /// The cache directory, which holds earlier answers of the compiler, such as its version.
    cache: PathBuf,
}

/// The reason why there is no usable toolchain.
#[derive(Debug, thiserror::Error)]
pub enum ToolchainError {
    /// The compiler that a handout requires is not available.
    #[error("{}", tr!("host-other-rust", required = required, found = found, release = release))]
    Mismatch {
        /// The required version and platform.
        required: String,
        /// The name of the required release in rustup.
        release: String,
        /// The version and platform that were found, and why they do not fit if that is not obvious.
        found: String,
    },
    /// rustc cannot be started.
    #[error("{}", tr!("host-no-rustc", rustc = rustc, reason = source))]
    NoRustc {
        /// The program name or path.
        rustc: String,
        /// The underlying error.
        source: io::Error,
    },
    /// The program does not behave like rustc.
    #[error("`{command}` did not behave like rustc: {answer}")]
    NotRustc {
        /// The command line.
        command: String,
        /// The command's output.
        answer: String,
    },
    /// The toolchain cannot be made available to jobs.
    #[error("cannot prepare the toolchain for jobs in `{}`: {source}", .path.display())]
    Mirror {
        /// The directory that holds the copies of toolchains for jobs.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
}

impl Toolchain {
    /// Finds the toolchain of `rustc`, which is a path or a name in `PATH`. The compiler is asked
    /// for its sysroot and its version, and the version is kept in the cache directory `cache`.
    ///
    /// Jobs call the real compiler, because rustup's proxy adds 8 ms per call and needs the user's
    /// home. The compiler is asked in the folder `/`, so that a submission's `rust-toolchain.toml`
    /// has no effect.
    pub fn locate(rustc: &OsStr, cache: &Path) -> Result<Self, ToolchainError> {
        let sysroot = ask(rustc, &["--print", "sysroot"])?;
        let trusted_rustc = Path::new(sysroot.trim_end()).join("bin/rustc");

        let probes = ProbeCache::new(cache);
        let version_key = Key::of_compiler("version", &trusted_rustc);
        let version = probes.get(version_key, || ask(trusted_rustc.as_os_str(), &["-vV"]))?;
        let Some(host) = version.lines().find_map(|line| line.strip_prefix("host: ")) else {
            return Err(ToolchainError::NotRustc {
                command: format!("{} -vV", trusted_rustc.display()),
                answer: version,
            });
        };

        Ok(Self {
            rustc: trusted_rustc.clone(),
            trusted_rustc,
            host: host.to_owned(),
            version,
            linker: find("cc", PATH),
            cache: cache.to_owned(),
        })
    }

    /// Makes the toolchain usable by the jobs of `sandbox`.
    ///
    /// If the jobs run as other users, who can neither reach the toolchain nor have it mounted, the
    /// toolchain is *mirrored*: copied with hard links into the cache directory `cache`. Otherwise
    /// the toolchain is returned unchanged.
    pub fn for_jobs(mut self, sandbox: &dyn Sandbox, cache: &Path) -> Result<Self, ToolchainError> {
        // Without the sandbox's "user" layer, jobs run as the current user.
        if !isolation::has(sandbox, "user") {
            return Ok(self);
        }

        // Look for a part of the installed compiler's path that other users may not access.
        let installed_rustc = &self.trusted_rustc;
        let Some(inaccessible) = closed_to_others(installed_rustc) else {
            return Ok(self);
        };

        // The sandbox can give jobs access by mounting the sysroot, under three conditions. It must
        // have namespaces. The inaccessible part must be above the sysroot, because a mount does
        // not change the permissions inside. And the sysroot must hold all that the compiler needs.
        let sysroot = self.root();
        let can_be_mounted = isolation::has(sandbox, "namespaces")
            && !inaccessible.starts_with(sysroot)
            && mirror::is_self_contained(sysroot, &self.host);
        if can_be_mounted {
            return Ok(self);
        }

        let mirrors = cache.join("toolchain");
        let mirror =
            mirror::prepare(sysroot, &self.host, &self.version, &mirrors).map_err(|source| {
                ToolchainError::Mirror {
                    path: mirrors,
                    source,
                }
            })?;
        self.rustc = mirror.join("bin/rustc");
        Ok(self)
    }

    /// Runs `self_test`, unless the cache records that this toolchain has passed the self-test
    /// called `name`. The record expires when the compiler or one of its libraries changes.
    pub fn self_test_once<E>(
        &self,
        name: &str,
        self_test: impl FnOnce() -> Result<(), E>,
    ) -> Result<(), E> {
        let sysroot = self
            .trusted_rustc
            .ancestors()
            .nth(2)
            .unwrap_or(&self.trusted_rustc);
        let fingerprint = mirror::fingerprint(sysroot, &self.host, &self.version).ok();
        let key = fingerprint.map(|fingerprint| Key::of_fingerprint(name, &fingerprint));

        ProbeCache::new(&self.cache).get(key, || self_test().map(|()| "passed".to_owned()))?;
        Ok(())
    }

    /// Returns the release and the path of the compiler, for messages.
    pub fn describe(&self) -> String {
        let release = self.version.lines().next().unwrap_or_default();
        format!("{release} at {}", self.trusted_rustc.display())
    }

    /// Returns the compiler for sandboxed jobs.
    pub fn rustc(&self) -> &Path {
        &self.rustc
    }

    /// Returns the folder that compile jobs need besides the system's programs and libraries.
    ///
    /// Returns `None` for a distribution's compiler, which is among the system's programs. Its
    /// sysroot also contains folders such as `/usr/src`, where a course may be installed.
    pub fn readable(&self) -> Option<PathBuf> {
        let root = self.root();
        if root == Path::new("/usr") || root == Path::new("/usr/local") {
            return None;
        }
        Some(root.to_owned())
    }

    /// Returns the sysroot.
    pub fn root(&self) -> &Path {
        self.rustc.ancestors().nth(2).unwrap_or(&self.rustc)
    }

    /// Returns the compiler at its installed location, for use outside the sandbox.
    pub fn trusted_rustc(&self) -> &Path {
        &self.trusted_rustc
    }

    /// Returns the output of `rustc -vV`.
    pub fn version(&self) -> &str {
        &self.version
    }

    /// Returns the host's target triple.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Returns the C compiler that rustc links with, if one is installed.
    pub fn linker(&self) -> Option<&Path> {
        self.linker.as_deref()
    }
}

/// Runs the program `rustc` with `arguments`, and returns its standard output. Fails if the program
/// cannot be started, exits with an error or prints nothing.
fn ask(rustc: &OsStr, arguments: &[&str]) -> Result<String, ToolchainError> {
    let command = format!("{} {}", rustc.display(), arguments.join(" "));
    tracing::debug!("running `{command}`");

    // The command runs in `/`, so that no `rust-toolchain.toml` of the current folder can select
    // another compiler.
    let output = Command::new(rustc)
        .args(arguments)
        .current_dir("/")
        .stdin(Stdio::null())
        .output()
        .map_err(|source| ToolchainError::NoRustc {
            rustc: rustc.to_string_lossy().into_owned(),
            source,
        })?;

    if output.status.success()
        && let Ok(answer) = String::from_utf8(output.stdout)
        && !answer.is_empty()
    {
        return Ok(answer);
    }

    let complaint = String::from_utf8_lossy(&output.stderr);
    Err(ToolchainError::NotRustc {
        command,
        answer: format!("{}, {}", output.status, complaint.trim()),
    })
}

fn find(name: &str, path: &str) -> Option<PathBuf> {
    path.split(':')
        .map(|directory| Path::new(directory).join(name))
        .find(|candidate| candidate.is_file())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_toolchain_of_this_machine_is_found_and_compiles_for_it() {
        let cache = tempfile::tempdir_in("/tmp").unwrap();
        let toolchain = Toolchain::locate(OsStr::new("rustc"), cache.path()).unwrap();
        assert!(
            toolchain.version().starts_with("rustc 1."),
            "{}",
            toolchain.version()
        );
        assert!(toolchain.host().contains('-'));
        assert!(toolchain.trusted_rustc().is_file() && toolchain.rustc().is_file());
    }

    #[test]
    fn jobs_do_not_read_the_whole_sysroot_of_a_system_compiler() {
        let readable = |rustc: &str| {
            let toolchain = Toolchain {
                trusted_rustc: rustc.into(),
                rustc: rustc.into(),
                version: String::new(),
                host: String::new(),
                linker: None,
                cache: PathBuf::new(),
            };
            toolchain.readable()
        };
        assert_eq!(readable("/usr/bin/rustc"), None);
        assert_eq!(readable("/usr/local/bin/rustc"), None);
        assert_eq!(readable("/opt/rust/bin/rustc"), Some("/opt/rust".into()));
    }

    #[test]
    fn a_missing_compiler_and_another_program_give_different_errors() {
        let cache = tempfile::tempdir().unwrap();
        let locate = |rustc: &str| Toolchain::locate(OsStr::new(rustc), cache.path()).unwrap_err();
        assert!(matches!(
            locate("/no/such/rustc"),
            ToolchainError::NoRustc { .. }
        ));
        assert!(matches!(
            locate("/bin/false"),
            ToolchainError::NotRustc { .. }
        ));
        assert!(matches!(locate("true"), ToolchainError::NotRustc { .. }));
    }
}
