//! Compares a student's Cargo.toml with the starter's, for which tests are written.

use moulinette_compile::context::Context;
use moulinette_course::manifest::{Dependency, Manifest};

/// Returns the manifest of the starter crate.
pub(super) fn read(context: &Context) -> Manifest {
    let folder = format!("templates/{}", context.package.exercise.id);
    context.env.course.manifest_in(&folder)
}

/// Returns a line of TOML for each `needed` dependency that the student's manifest, `own`, lacks or
/// declares without a needed feature.
pub(super) fn missing(own: &Manifest, needed: &[Dependency<'_>]) -> Vec<String> {
    let declared = own.dependencies_for_tests();

    let mut lines = Vec::new();
    for dependency in needed {
        if !declared.iter().any(|own| covers(own, dependency)) {
            lines.push(format!("{} = {}", dependency.name, dependency.entry));
        }
    }
    lines
}

/// Returns whether the student's dependency `own` is on the same crate as `needed`, and has all
/// features of `needed`. A dependency that is inherited from a workspace is assumed to have these
/// features.
fn covers(own: &Dependency<'_>, needed: &Dependency<'_>) -> bool {
    if own.name != needed.name {
        return false;
    }

    let own_features = own.features();
    let has_feature = |feature: &&str| own_features.contains(feature);
    own.is_inherited() || needed.features().iter().all(has_feature)
}

/// Returns the name by which integration tests import the library, if that is a valid identifier.
pub(super) fn library_name(manifest: &Manifest) -> Option<String> {
    let name = manifest.library_name()?;
    let is_identifier = syn::parse_str::<syn::Ident>(&name).is_ok();
    is_identifier.then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_crates_and_features_are_listed() {
        let starter = "[dependencies]\na = '1'\nb = { features = ['x'] }\nc = '3'";
        let starter = Manifest::parse(starter).unwrap();
        let own = Manifest::parse("[dependencies]\nb = '2'\n[dev-dependencies]\nc = '3'").unwrap();

        assert_eq!(
            missing(&own, &starter.dependencies_for_tests()),
            ["a = \"1\"", "b = { features = [\"x\"] }"]
        );
    }
}
