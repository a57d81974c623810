//! Finds clippy and rustfmt.
//!
//! Both must come from the same toolchain as the compiler: clippy can only read libraries of its
//! own release, and the formatting may change between releases.

use std::path::{Path, PathBuf};

use super::probe_cache::{Key, ProbeCache};
use super::{Toolchain, ToolchainError, ask};
use moulinette_model::lint::Tool;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// Returns the name of the file of `tool` in a toolchain's `bin/`.
pub(super) fn program_name(tool: Tool) -> &'static str {
    match tool {
        Tool::Clippy => "clippy-driver",
        Tool::Rustfmt => "rustfmt",
    }
}

impl Toolchain {
    /// Returns the path by which sandboxed jobs start `tool`. The file may not exist.
    pub fn tool(&self, tool: Tool) -> PathBuf {
        self.rustc.with_file_name(program_name(tool))
    }

    /// Returns the version of `tool` on one line.
    ///
    /// # Errors
    ///
    /// Fails if the tool is missing or does not start. The message says how to install the tool.
    pub fn tool_version(&self, tool: Tool) -> Result<String, Message> {
        match self.ask_tool(tool, "--version") {
            Ok(version) => Ok(version.trim_end().to_owned()),
            Err(_) => Err(msg!(
                "reason-no-tool",
                tool = tool.name(),
                rustc = self.trusted_rustc.display().to_string(),
                command = self.install_command(tool)
            )),
        }
    }

    /// Returns the tables of lints and groups that clippy prints.
    pub fn clippy_help(&self) -> Result<String, ToolchainError> {
        self.ask_tool(Tool::Clippy, "-Whelp")
    }

    /// Runs `tool` with the single argument `question`, and returns its output. The output is cached.
    fn ask_tool(&self, tool: Tool, question: &str) -> Result<String, ToolchainError> {
        let program = self.trusted_rustc.with_file_name(program_name(tool));
        let key = Key::of_compiler(question, &program);
        ProbeCache::new(&self.cache).get(key, || ask(program.as_os_str(), &[question]))
    }

    /// Returns the command that adds `tool` to this toolchain, which may not be rustup's default.
    fn install_command(&self, tool: Tool) -> String {
        let mut command = format!("rustup component add {}", tool.name());

        // With rustup, the compiler is `toolchains/NAME/bin/rustc`.
        let sysroot = self
            .trusted_rustc
            .ancestors()
            .nth(2)
            .unwrap_or(Path::new("/"));
        if let Some(folder) = sysroot.parent()
            && folder.ends_with("toolchains")
            && let Some(name) = sysroot.file_name()
        {
            command += &format!(" --toolchain {}", name.display());
        }
        command
    }
}
