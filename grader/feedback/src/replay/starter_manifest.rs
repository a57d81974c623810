//! Compares a student's Cargo.toml with the starter's, for which tests are written.

use toml::{Table, Value};

use moulinette_compile::context::Context;

/// Returns the dependencies that the tests of the starter crate can use.
pub(super) fn starter_dependencies(context: &Context) -> Table {
    let path = format!("templates/{}/Cargo.toml", context.package.exercise.id);
    dependencies(&context.env.course.text(&path).unwrap_or_default())
}

/// Returns the dependencies and dev-dependencies of a manifest. An invalid one has none.
fn dependencies(manifest: &str) -> Table {
    let parsed: Table = manifest.parse().unwrap_or_default();
    let mut all = Table::new();
    for key in ["dependencies", "dev-dependencies"] {
        if let Some(Value::Table(entries)) = parsed.get(key) {
            all.extend(entries.clone());
        }
    }
    all
}

/// Returns, as lines of TOML, the `needed` dependencies that `manifest` lacks or lacks features of.
pub(super) fn missing(manifest: &str, needed: &Table) -> Vec<String> {
    let declared = dependencies(manifest);
    let mut lines = Vec::new();
    for (name, entry) in needed {
        let is_covered = declared.get(name).is_some_and(|own| covers(own, entry));
        if !is_covered {
            lines.push(format!("{name} = {entry}"));
        }
    }
    lines
}

/// Returns whether the student's entry `own` has all features of `needed`. One that is inherited
/// from a workspace is assumed to.
fn covers(own: &Value, needed: &Value) -> bool {
    let is_inherited = own.get("workspace").is_some();
    is_inherited
        || features(needed)
            .iter()
            .all(|feature| features(own).contains(feature))
}

fn features(dependency: &Value) -> &[Value] {
    match dependency.get("features") {
        Some(Value::Array(features)) => features,
        _ => &[],
    }
}

/// Returns the name by which integration tests import the library.
pub(super) fn library_name(manifest: &str) -> Option<String> {
    let parsed: Table = manifest.parse().ok()?;
    let declared = ["lib", "package"]
        .iter()
        .find_map(|key| parsed.get(*key)?.get("name")?.as_str())?;

    let name = declared.replace('-', "_");
    let is_identifier = syn::parse_str::<syn::Ident>(&name).is_ok();
    is_identifier.then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_crates_and_features_are_listed() {
        let needed = dependencies("[dependencies]\na = '1'\nb = { features = ['x'] }\nc = '3'");
        let own = "[dependencies]\nb = '2'\n[dev-dependencies]\nc = '3'";
        assert_eq!(
            missing(own, &needed),
            ["a = \"1\"", "b = { features = [\"x\"] }"]
        );
    }
}
