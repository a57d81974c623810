//! Lets tests start the submission's programs with `cargo run`.
//!
//! Cargo cannot build in the sandbox, and the programs are built already. Tests therefore find a
//! shell script named `cargo`, which only starts one of the programs.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use super::rustc::Crates;
use moulinette_host::permissions;

/// The template of the script. `@PROGRAMS@` is replaced by a branch of a shell `case` for each
/// program.
const SCRIPT: &str = include_str!("cargo_run.sh.in");

impl Crates {
    /// Returns the path of the script that stands in for cargo, if there is a program to run.
    pub fn cargo(&self) -> Option<PathBuf> {
        let programs_folder = self.programs.values().next()?.parent()?;
        Some(programs_folder.with_file_name("tools").join("cargo"))
    }

    /// Writes the shell script that stands in for cargo, so that tests can start the submission's
    /// programs with `cargo run`.
    ///
    /// If a test passes no `--bin`, the script starts the submission's only program. If there are
    /// several programs, the script starts the program that has the name of the Cargo `package`.
    pub(crate) fn write_cargo(&self, package: &str) -> io::Result<()> {
        let Some(path) = self.cargo() else {
            return Ok(());
        };

        let mut branches = String::new();
        for (name, program) in &self.programs {
            let is_default = self.programs.len() == 1 || name == package;
            let default_pattern = if is_default { "|''" } else { "" };
            let command = quote(&program.to_string_lossy());
            branches += &format!(
                "{}{default_pattern}) exec {command} \"$@\" ;;\n",
                quote(name)
            );
        }

        permissions::create_dir_all(path.parent().unwrap_or(&path))?;
        fs_err::write(&path, SCRIPT.replace("@PROGRAMS@", &branches))?;
        fs_err::set_permissions(&path, Permissions::from_mode(0o755))
    }
}

/// Quotes `text`, so that a shell reads it as a single word.
fn quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}
