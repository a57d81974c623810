//! Validates the values in the table `[cargo]` of exercise.toml, and writes that table as a
//! `.cargo/config.toml`.

use std::path::{Component, Path};

use toml::{Table, Value};

use moulinette_model::cargo_config::{CargoConfig, Variable};

/// The path of cargo's configuration file in a Cargo package or a workspace.
pub const FILE: &str = ".cargo/config.toml";

/// The environment variables that an exercise cannot set, because the sandbox sets them or cargo
/// refuses them.
const RESERVED_NAMES: [&str; 4] = ["PATH", "HOME", "TMPDIR", "CARGO_HOME"];

/// The prefixes of variables that reconfigure the loader, the compiler or the grader.
const RESERVED_PREFIXES: [&str; 4] = ["LD_", "RUSTC_", "RUSTUP_", "MOULINETTE_"];

/// Returns whether `text` is an option for `--cfg`: `name` or `key="value"`.
pub fn is_option(text: &str) -> bool {
    let Some((key, value)) = text.split_once('=') else {
        return syn::parse_str::<syn::Ident>(text).is_ok();
    };
    syn::parse_str::<syn::Ident>(key).is_ok() && syn::parse_str::<syn::LitStr>(value).is_ok()
}

/// Returns whether an exercise may set the environment variable `name`.
pub fn may_set(name: &str) -> bool {
    let is_name = !name.is_empty() && !name.contains(['=', '\0']);
    let has_reserved_prefix = RESERVED_PREFIXES
        .iter()
        .any(|prefix| name.starts_with(prefix));
    is_name && !has_reserved_prefix && !RESERVED_NAMES.contains(&name)
}

/// Returns whether `path` is relative, and does not leave the folder that it starts in.
pub(crate) fn is_in_package(path: &str) -> bool {
    let mut components = Path::new(path).components();
    components.all(|part| matches!(part, Component::Normal(_) | Component::CurDir))
}

/// Returns the text of a `.cargo/config.toml` that makes cargo use the flags and variables of
/// `config`.
///
/// `package` is the path from the folder that holds `.cargo` to the exercise's Cargo package. The
/// path is empty if both are the same folder.
pub fn render(config: &CargoConfig, package: &str) -> String {
    let mut file = Table::new();

    if !config.cfg.is_empty() {
        let flags = config.flags();
        let mut build = Table::new();
        build.insert("rustdocflags".to_owned(), flags.clone().into());
        build.insert("rustflags".to_owned(), flags.into());
        file.insert("build".to_owned(), build.into());
    }

    let mut env = Table::new();
    for (name, variable) in &config.env {
        env.insert(name.clone(), env_entry(variable, package));
    }
    if !env.is_empty() {
        file.insert("env".to_owned(), env.into());
    }
    file.to_string()
}

/// Returns the value for `variable` in the `[env]` table of cargo's configuration. The value
/// overrides the user's own environment, so that tests see the same value as in grading. A path is
/// made relative to `package`, the folder of the exercise's crate.
fn env_entry(variable: &Variable, package: &str) -> Value {
    let mut entry = toml::toml! { force = true };
    let value = match variable {
        Variable::Text(text) => text.clone(),
        Variable::Path { path } => {
            entry.insert("relative".to_owned(), true.into());
            Path::new(package).join(path).display().to_string()
        }
    };
    entry.insert("value".to_owned(), value.into());
    entry.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_and_quoted_values_are_options() {
        for valid in ["loom", r#"mode="a=b""#, r#"mode = "fast""#] {
            assert!(is_option(valid), "{valid}");
        }
        for invalid in ["", "--cfg loom", "mode=fast", "a::b", "any(a)"] {
            assert!(!is_option(invalid), "{invalid}");
        }
    }
}
