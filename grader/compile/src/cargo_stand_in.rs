//! Lets tests find the submission's programs as they would under cargo.
//!
//! Cargo never runs on a submission, and the programs are built already. Tests therefore find links
//! to the programs in `target/`, and a shell script named `cargo`. In that script, `cargo build`
//! does nothing, and `cargo run` only starts a program.

use std::fs::Permissions;
use std::io::{self, ErrorKind};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

use super::diagnostics::plain;
use super::program_stand_in::{quote, take_note};
use super::rustc::Crates;
use moulinette_host::permissions;

/// The template of the script. `@PROGRAMS@` is replaced by a branch of a shell `case` for each
/// program.
const SCRIPT: &str = include_str!("cargo_stand_in.sh.in");

/// The file in a test's working directory to which the script writes a command that it refuses.
const REFUSAL_FILE: &str = ".refused-cargo-command";

/// The most bytes of a refused command that are shown.
const MAX_COMMAND_BYTES: usize = 100;

/// The folders in which cargo puts programs. A submission is built only once, so both get the same
/// programs.
const PROGRAM_FOLDERS: [&str; 2] = ["target/debug", "target/release"];

impl Crates {
    /// Writes the shell script that stands in for cargo.
    ///
    /// If `cargo run` has no `--bin`, the script starts the submission's only program. If there are
    /// several programs, the script starts the program that has the name of the Cargo `package`.
    pub(crate) fn write_cargo(&self, package: &str) -> io::Result<()> {
        let mut branches = String::new();
        for (name, program) in &self.programs {
            let is_default = self.programs.len() == 1 || name == package;
            let default_pattern = if is_default { "|''" } else { "" };
            let executable = quote(&program.to_string_lossy());
            let name = quote(name);
            branches += &format!("{name}{default_pattern}) executable={executable} ;;\n");
        }

        let script = SCRIPT
            .replace("@REFUSAL_FILE@", REFUSAL_FILE)
            .replace("@PACKAGE@", &quote(package))
            .replace("@PROGRAMS@", &branches);
        permissions::write(&self.cargo, script)?;
        fs_err::set_permissions(&self.cargo, Permissions::from_mode(0o755))
    }

    /// Makes each program available as `target/debug/NAME` and `target/release/NAME` below
    /// `folder`. No job may have had write access to `folder` yet.
    pub fn link_programs(&self, folder: &Path) -> io::Result<()> {
        for (name, program) in &self.programs {
            for place in PROGRAM_FOLDERS.map(|place| folder.join(place)) {
                let linked = permissions::create_dir_all(&place)
                    .and_then(|()| symlink(program, place.join(name)));

                // The link exists already, or a file of the package has taken its place.
                let is_taken = |error: &io::Error| {
                    matches!(
                        error.kind(),
                        ErrorKind::AlreadyExists | ErrorKind::NotADirectory
                    )
                };
                if !linked.as_ref().is_err_and(is_taken) {
                    linked?;
                }
            }
        }
        Ok(())
    }
}

/// Returns the arguments of a cargo command that the script has refused to a test, such as
/// `clippy`, and removes the record. `folder` is the test's working directory.
pub fn take_refused_command(folder: &Path) -> Option<String> {
    let command = take_note(&folder.join(REFUSAL_FILE))?;
    Some(plain(command.trim(), MAX_COMMAND_BYTES))
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn only_the_own_package_is_built_and_run() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        permissions::write(&root.join("Cargo.toml"), "").unwrap();
        permissions::write(&root.join("other/Cargo.toml"), "").unwrap();
        let mut crates = Crates::in_directory(root);
        crates.programs.insert("greet".into(), "/bin/echo".into());
        crates.write_cargo("lab").unwrap();

        for (arguments, output, refused) in [
            ("build", Some(""), None),
            ("-q build --release --bin greet -p lab", Some(""), None),
            ("build --manifest-path ./Cargo.toml", Some(""), None),
            ("run -q -- a", Some("a\n"), None),
            ("run --bin=greet a", Some("a\n"), None),
            ("build --bin absent", None, None),
            ("clippy", None, Some("clippy")),
            ("build --example a", None, Some("build --example")),
            ("build -p other", None, Some("build --package other")),
            ("run -p other", None, Some("run --package other")),
            ("run -p lab@0.1.0 a", Some("a\n"), None),
            (
                "build --manifest-path other/Cargo.toml",
                None,
                Some("build for another package"),
            ),
        ] {
            let ran = Command::new("sh")
                .arg(&crates.cargo)
                .args(arguments.split(' '))
                .current_dir(root)
                .env("CARGO_MANIFEST_DIR", root)
                .output()
                .unwrap();

            let printed = str::from_utf8(&ran.stdout).unwrap();
            let command = take_refused_command(root);
            assert_eq!(
                ran.status.success().then_some(printed),
                output,
                "{arguments}"
            );
            assert_eq!(command.as_deref(), refused, "{arguments}");
        }
    }
}
