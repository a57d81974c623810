//! Chooses the general crates that a submission is compiled with.
//!
//! A general crate is chosen if the manifest lists the crate, the code uses the crate, and none of
//! the exercise's own crates serves as well. Most submissions therefore need only the plain kit.

use std::collections::BTreeSet;

use semver::VersionReq;

use crate::kit::Library;
use moulinette_model::crates::{GeneralCrate, Series, may_be_imported_as};
use moulinette_model::run_results::CompileError;
use moulinette_submission::policy::Admitted;
use moulinette_submission::sources::words;
use moulinette_submission::student_manifest::ActiveDependency;
use moulinette_submission::tokens::{Tokens, with_lexer};

/// The folders whose code is usually no part of a library or a program.
const OTHER_TARGETS: [&str; 3] = ["benches/", "examples/", "tests/"];

/// The errors for an import, a path or an `extern crate` that cannot be resolved.
pub(crate) const UNRESOLVED: [&str; 3] = ["E0432", "E0433", "E0463"];

/// Returns the general crates that `admitted` needs besides the exercise's `own` crates, on the
/// target `triple`.
pub(crate) fn choose(
    admitted: &Admitted,
    own: &[Library],
    triple: &str,
    errors: &[CompileError],
) -> BTreeSet<GeneralCrate> {
    let offered = &admitted.exercise().general_crates;

    let mut chosen = BTreeSet::new();
    for dependency in used_dependencies(admitted, triple, errors) {
        if dependency.is_students_crate {
            continue;
        }
        chosen.extend(find(&dependency, offered, own).cloned());

        // Only work that fails with the course's release needs the libraries from the sandbox.
        if !errors.is_empty() {
            chosen.extend(find_allowed_release(&dependency, offered).cloned());
        }
    }
    chosen
}

/// Returns the later release among `offered` that the instructor has allowed for `dependency`.
fn find_allowed_release<'g>(
    dependency: &ActiveDependency<'_>,
    offered: &'g [GeneralCrate],
) -> Option<&'g GeneralCrate> {
    let wanted = dependency.entry.try_req().ok()?;
    let mut later = offered.iter().filter(|it| it.later_release.is_some());
    later.find(|it| it.is_version_of(&dependency.package) && it.series.is_compatible(wanted))
}

/// Returns the dependencies in the manifest of `admitted` that its code names.
///
/// A macro can hide the use of a crate, as in `#[serde(with = "hex")]`. A crate therefore also
/// counts as used if the `errors` of an earlier build quote its name.
///
/// Only a download shows the name of a package's library, such as `math` for `libmath`. So if the
/// errors miss a crate that no dependency is named after, any package of the student's choice may
/// be that crate.
pub fn used_dependencies<'a>(
    admitted: &'a Admitted,
    triple: &str,
    errors: &[CompileError],
) -> Vec<ActiveDependency<'a>> {
    let options = &admitted.exercise().cargo.cfg;
    let mut listed = admitted.manifest().dependencies(triple, options);

    // Most of the student's test code is never compiled, so only an error shows a need.
    for dependency in admitted.manifest().dev_dependencies() {
        let mut unresolved = errors.iter().filter_map(unresolved_crate);
        if unresolved.any(|name| may_be_imported_as(&dependency.name, name)) {
            listed.push(dependency);
        }
    }
    if listed.is_empty() {
        return listed;
    }

    let mut used = with_lexer(|| {
        let mut names = BTreeSet::new();
        for (path, text) in &admitted.sources().files {
            if !OTHER_TARGETS.iter().any(|folder| path.starts_with(folder)) {
                names.extend(possible_crate_names(text));
            }
        }
        names
    });
    for error in errors.iter().filter(|error| !error.rendered.is_empty()) {
        let quoted = error.message.split('`').skip(1).step_by(2);
        used.extend(quoted.flat_map(words).map(str::to_owned));
    }

    let is_listed = |name| listed.iter().any(|it| may_be_imported_as(&it.name, name));
    let misses_unlisted_name = !errors.iter().filter_map(unresolved_crate).all(is_listed);

    listed.retain(|dependency| {
        let mut offered = admitted.exercise().general_crates.iter();
        let is_general = offered.any(|it| !it.is_extra && it.is_version_of(&dependency.package));
        let is_named = used
            .iter()
            .any(|name| may_be_imported_as(&dependency.name, name));
        is_named || (misses_unlisted_name && !is_general)
    });
    listed
}

/// Returns the name that `error` cannot resolve, if a crate may have that name.
pub fn unresolved_crate(error: &CompileError) -> Option<&str> {
    let [_, name, _] = Vec::from_iter(error.message.split('`'))[..] else {
        return None;
    };
    let may_be_crate = name.starts_with(char::is_lowercase) && !name.contains("::");
    (may_be_crate && UNRESOLVED.contains(&error.code.as_str())).then_some(name)
}

/// Returns the crate among `offered` that serves `dependency` best, unless one of the exercise's
/// `own` crates serves as well.
fn find<'g>(
    dependency: &ActiveDependency<'_>,
    offered: &'g [GeneralCrate],
    own: &[Library],
) -> Option<&'g GeneralCrate> {
    // The version is unknown if it is inherited from a workspace that was not uploaded.
    let requirement = dependency.entry.try_req().ok();
    let rank = |series: Series| series.rank(requirement.unwrap_or(&VersionReq::STAR));

    let package = &dependency.package;
    let versions = offered.iter().filter(|it| it.is_version_of(package));
    let best = versions.max_by_key(|general| {
        let features = dependency.features.iter();
        let enabled = features
            .filter(|it| general.features.contains(**it))
            .count();
        (rank(general.series), enabled, !general.is_extra)
    })?;

    let serves_as_well = |library: &Library| {
        let series = Series::of(&library.version);
        if library.has_own_source || requirement.is_none() {
            true
        } else if series == best.series {
            library.missing_features(dependency).is_empty()
        } else {
            rank(series) > rank(best.series)
        }
    };
    let mut own_versions = own.iter().filter(|library| library.package == *package);
    (!own_versions.any(serves_as_well)).then_some(best)
}

/// Returns the library that a `dependency` of the submission gets, among the exercise's `own` crates
/// and the kit's `general` crates. Both the course and the submission may have renamed the crate, so
/// a crate matches by the name of its Cargo package or by its import name.
pub fn find_library<'l>(
    dependency: &ActiveDependency<'_>,
    own: &'l [Library],
    general: &'l [Library],
) -> Option<&'l Library> {
    let is_same_package =
        |library: &Library| [&library.package, &library.name].contains(&&dependency.package);
    let has_same_name = |library: &Library| library.name == dependency.name;

    let own = own
        .iter()
        .filter(|it| is_same_package(it) || has_same_name(it));
    let general = general.iter().filter(|it| {
        it.package == dependency.package && it.is_rebuilt == dependency.is_students_crate
    });

    // The version is unknown if it is inherited from a missing workspace. Of equal candidates the
    // last wins, which is the exercise's own.
    let requirement = dependency.entry.try_req().ok();
    general.chain(own).max_by_key(|library| {
        let version_rank = requirement.map(|it| Series::of(&library.version).rank(it));
        (
            is_same_package(library),
            version_rank,
            has_same_name(library),
        )
    })
}

/// Returns the words of the code `text` that stand before `::`, or in an import.
fn possible_crate_names(text: &str) -> BTreeSet<String> {
    let tokens = Tokens::read(text);

    let mut names = BTreeSet::new();
    let mut is_in_import = false;
    for at in 0..tokens.len() {
        match tokens.word(at) {
            Some("use" | "extern") => is_in_import = true,
            Some(word) if is_in_import || tokens.separator(at + 1) => {
                names.insert(word.to_owned());
            }
            None if tokens.punct(at, ';') => is_in_import = false,
            _ => {}
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;
    use moulinette_course::config::crates;
    use moulinette_course::testing::built_in_course;
    use moulinette_model::exercise::Exercise;
    use moulinette_submission::sources::Sources;

    /// Returns the keys of the crates chosen in an exercise whose own crate is rand 0.8.
    fn chosen(dependency: &str, code: &str) -> String {
        let settings = "id = 'lab'\ntitle = 'Lab'\nsummary = 'Lab'\nentry = 'src/lib.rs'";
        let mut exercise: Exercise = toml::from_str(settings).unwrap();
        exercise.general_crates = crates::general(&built_in_course()).unwrap();

        let own = Library {
            is_rebuilt: false,
            name: "rand".to_owned(),
            package: "rand".to_owned(),
            has_own_source: false,
            path: "librand.rlib".into(),
            version: "0.8.8".parse().unwrap(),
            disabled_features: vec!["small_rng".to_owned()],
        };
        let sources = Sources {
            files: [("src/lib.rs".to_owned(), code.to_owned())].into(),
            manifest: Some(format!(
                "package.name = 'lab'\n[dependencies]\n{dependency}"
            )),
            ..Sources::default()
        };
        let admitted = crate::reference::admit(&exercise, sources).unwrap();

        let crates = choose(&admitted, &[own], "x86_64-unknown-linux-gnu", &[]);
        crates.into_iter().map(|general| general.key).collect()
    }

    #[test]
    fn the_manifest_chooses_the_version() {
        for (dependency, expected) in [
            ("", ""),
            ("rand = '0.8.99'", ""),
            ("rand = '0.7'", ""),
            ("rand.workspace = true", ""),
            (
                "rand = { version = '0.8', features = ['small_rng'] }",
                "rand-8",
            ),
            ("rand = '0.9'", "rand-9"),
            ("rand = '0.10.99'", "rand"),
            ("rand = '7'", "rand"),
            (
                "rand = { package = 'tokio-util', version = '0.7' }",
                "tokio-util",
            ),
        ] {
            assert_eq!(chosen(dependency, "use rand::*;"), expected, "{dependency}");
        }
    }

    #[test]
    fn only_a_crate_that_the_code_uses_is_chosen() {
        for (code, expected) in [
            ("fn f() { log::info!(\"\") }", "log"),
            ("use {log as l, std::fmt};", "log"),
            ("#[macro_use] extern crate log;", "log"),
            ("use std::fmt; fn f(log: u8) {} // use log::info;", ""),
        ] {
            assert_eq!(chosen("log = '0.4'", code), expected, "{code}");
        }
    }
}
