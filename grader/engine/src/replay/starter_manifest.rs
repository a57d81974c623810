//! Compares a student's Cargo.toml with the starter's, for which tests are written.

use toml::{Table, Value};

use moulinette_compile::context::Context;

/// Returns the dependencies that the tests of the starter crate can use.
pub(super) fn starter_dependencies(context: &Context) -> Table {
    let path = format!("templates/{}/Cargo.toml", context.package.exercise.id);
    dependencies(&context.env.course.text(&path).unwrap_or_default())
}

fn dependencies(manifest: &str) -> Table {
    let manifest: Table = manifest.parse().unwrap_or_default();
    let tables =
        ["dependencies", "dev-dependencies"].map(|key| manifest.get(key)?.as_table().cloned());
    tables.into_iter().flatten().flatten().collect()
}

/// Returns, as lines of TOML, the `needed` dependencies that `manifest` lacks or lacks features of.
pub(super) fn missing(manifest: &str, needed: &Table) -> Vec<String> {
    let declared = dependencies(manifest);
    let features = |entry: &Value| {
        entry
            .get("features")
            .and_then(Value::as_array)
            .cloned()
            .unwrap_or_default()
    };
    let covers = |own: &Value, entry: &Value| {
        own.get("workspace").is_some()
            || features(entry)
                .iter()
                .all(|feature| features(own).contains(feature))
    };
    needed
        .iter()
        .filter(|(name, entry)| !declared.get(*name).is_some_and(|own| covers(own, entry)))
        .map(|(name, entry)| format!("{name} = {entry}"))
        .collect()
}

/// Returns the name by which integration tests import the library.
pub(super) fn library_name(manifest: &str) -> Option<String> {
    let manifest: Table = manifest.parse().ok()?;
    let name = ["lib", "package"]
        .iter()
        .find_map(|key| manifest.get(*key)?.get("name")?.as_str())?;
    Some(name.replace('-', "_")).filter(|name| syn::parse_str::<syn::Ident>(name).is_ok())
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
