//! Finds the crates that an exercise is built from, and the versions that its lockfile gives them.

use std::collections::{BTreeMap, BTreeSet};

use semver::{Op, Version, VersionReq};
use serde::Serialize;
use toml::{Table, Value};

use super::samples::Sample;
use super::warnings::Warning;
use crate::names::list_some;
use moulinette_course::Course;
use moulinette_course::config::crates::{GENERAL_FOLDER, GENERAL_MANIFEST, extra_folder};
use moulinette_course::file_path::join;
use moulinette_course::lockfile::{Locked, Lockfile};
use moulinette_course::manifest::{Dependency, DependencyKind, Manifest};
use moulinette_model::exercise::Exercise;

/// The keys of `[package]` that only a registry shows. `authors` and `description` are not among
/// these keys, because the macros of clap put both into a program's help.
const METADATA: [&str; 4] = ["documentation", "homepage", "license", "repository"];

/// The crates that one exercise is built from. Each manifest has the values that it inherits from
/// the workspace, has its paths relative to the course, and lacks the unused [`METADATA`].
pub(super) struct Crates<'a> {
    exercise: &'a Exercise,
    /// The manifests of the checks, the references, the starters and their path crates, by folder.
    pub(super) of_course: BTreeMap<String, Table>,
    /// The manifests of the judge and the runner by folder, if the exercise has a judge.
    pub(super) of_grader: BTreeMap<String, Table>,
    /// A manifest with the `crates` of exercise.toml and the patches of the course.
    settings: Table,
    /// The direct dependencies on third-party crates.
    requests: Vec<Request>,
}

/// A dependency on a crate from a registry or from a git repository.
struct Request {
    /// The name of the Cargo package.
    package: String,
    versions: VersionReq,
    /// Whether the dependency names one version or one commit.
    is_exact: bool,
    /// The path of the file that has the dependency.
    file: String,
}

impl<'a> Crates<'a> {
    /// Follows the dependencies of `exercise` through the manifests of `course`.
    pub(super) fn of(course: &Course, exercise: &'a Exercise) -> Self {
        let id = &exercise.id;
        let root = course.manifest_in("");
        let settings = read_settings(&root, exercise);

        let mut own_folders = Vec::new();
        for lab in exercise.earlier.iter().chain([exercise]) {
            own_folders.push(format!("reference/{}", lab.id));
            own_folders.push(format!("templates/{}", lab.id));
        }

        let mut crates = Self {
            exercise,
            of_course: BTreeMap::new(),
            of_grader: BTreeMap::new(),
            settings: settings.clone().into_table(),
            requests: Vec::new(),
        };
        let mut pending = own_folders.clone();
        pending.push(format!("exercises/{id}"));
        pending.extend(crates.add_requests(&settings, &format!("exercises/{id}/exercise.toml")));

        let mut seen = BTreeSet::new();
        while let Some(folder) = pending.pop() {
            if !seen.insert(folder.clone()) {
                continue;
            }

            let mut manifest = course.manifest_in(&folder);
            manifest.inherit(&root, |path| join(&folder, path), |path| join("", path));
            if !own_folders.contains(&folder) {
                // The tests of this crate are never built.
                manifest.retain_dependencies(|it| it.kind != DependencyKind::Dev);
            }
            pending.extend(crates.add_requests(&manifest, &format!("{folder}/Cargo.toml")));

            if folder.starts_with("grader/") {
                crates.of_grader.insert(folder, manifest.into_table());
            } else {
                crates.of_course.insert(folder, manifest.into_table());
            }
        }

        crates.remove_unused_metadata(course);
        crates
    }

    /// Adds the third-party dependencies of `manifest`, which is in `file`. Returns the folders of
    /// the manifest's other dependencies.
    fn add_requests(&mut self, manifest: &Manifest, file: &str) -> Vec<String> {
        let mut folders = Vec::new();
        for dependency in manifest.dependencies() {
            match dependency.path() {
                Some(folder) => folders.push(folder.to_owned()),
                None if dependency.kind == DependencyKind::Patch => {}
                None => self.requests.push(Request::new(&dependency, file)),
            }
        }
        folders
    }

    /// Removes each key of [`METADATA`] from the manifests, unless a file of the exercise names the
    /// variable in which cargo passes the key's value.
    fn remove_unused_metadata(&mut self, course: &Course) {
        let mut unused = Vec::from(METADATA);
        for (_, bytes) in self.of_course.keys().flat_map(|it| course.below(it)) {
            let text = String::from_utf8_lossy(bytes);
            if text.contains("CARGO_PKG_") {
                unused.retain(|key| !text.contains(&format!("CARGO_PKG_{}", key.to_uppercase())));
            }
        }

        for manifest in self
            .of_course
            .values_mut()
            .chain(self.of_grader.values_mut())
        {
            if let Some(Value::Table(package)) = manifest.get_mut("package") {
                // Cargo refuses a value of another type.
                package.retain(|key, value| !(unused.contains(&key) && value.is_str()));
            }
        }
    }

    /// Returns a value that changes with the version or the features of a third-party crate that
    /// the exercise or one of its samples uses.
    pub(super) fn describe(&self, course: &Course) -> impl Serialize {
        let of_samples = list_crates_of_samples(course, self.exercise);
        let lockfile = read_lockfile(course, &self.lockfile_path(course));

        // A sample gets the course's version of a crate, whichever version the sample asks for.
        let mut roots = Vec::from_iter(of_samples.iter().cloned());
        for locked in self.requests.iter().flat_map(|it| it.resolve(&lockfile)) {
            roots.push(format!("{} {}", locked.name, locked.version));
        }

        let mut used = BTreeSet::new();
        for locked in lockfile.reachable(&roots) {
            used.insert((
                locked.name.clone(),
                locked.version.clone(),
                locked.source.clone(),
            ));
        }

        // Cargo unifies the features of the general crates with those of the exercise's crates.
        let mut general = BTreeMap::new();
        for dependency in course.manifest_in(GENERAL_FOLDER).dependencies() {
            let package = name_package(&dependency);
            let is_requested = self.requests.iter().any(|it| it.package == package);
            let is_used = used.iter().any(|(name, ..)| name == package);
            let adds_features = is_used && !dependency.features().is_empty();
            if is_requested || adds_features || of_samples.contains(package) {
                let key = format!("{:?} {}", dependency.kind, dependency.name);
                general.insert(key, dependency.entry.clone());
            }
        }

        let mut offered_to_samples = Vec::new();
        for offered in &self.exercise.general_crates {
            if of_samples.contains(&offered.package) {
                let extra = course.digest(&[&extra_folder(&self.exercise.id)]);
                let extra = offered.is_extra.then(|| extra.to_string());
                offered_to_samples.push((offered.key.clone(), extra));
            }
        }
        (self.settings.clone(), used, general, offered_to_samples)
    }

    /// Returns the path of the lockfile that the exercise's kit is built with.
    fn lockfile_path(&self, course: &Course) -> String {
        let own = format!("reference/{}/Cargo.lock", self.exercise.id);
        match course.bytes(&own) {
            Some(_) => own,
            None => "Cargo.lock".to_owned(),
        }
    }
}

impl Request {
    fn new(dependency: &Dependency<'_>, file: &str) -> Self {
        // Cargo reports an invalid version.
        let settings = dependency.to_table();
        let text = settings.get("version").and_then(Value::as_str);
        let versions: VersionReq = text.and_then(|it| it.parse().ok()).unwrap_or_default();

        let mut comparators = versions.comparators.iter();
        let has_one_version = comparators.any(|it| it.op == Op::Exact && it.patch.is_some());
        Self {
            package: name_package(dependency).to_owned(),
            is_exact: has_one_version || settings.contains_key("rev"),
            versions,
            file: file.to_owned(),
        }
    }

    /// Returns the crates of `lockfile` that satisfy this dependency.
    fn resolve<'l>(&self, lockfile: &'l Lockfile) -> Vec<&'l Locked> {
        // `*` does not match a pre-release, but a dependency without a version does.
        let accepts_any = self.versions == VersionReq::STAR;
        let satisfies = |locked: &&Locked| {
            accepts_any
                || Version::parse(&locked.version).is_ok_and(|it| self.versions.matches(&it))
        };
        lockfile.resolve(&self.package).filter(satisfies).collect()
    }

    fn is_locked(&self, lockfile: &Lockfile) -> bool {
        self.is_exact || !self.resolve(lockfile).is_empty()
    }
}

/// Returns a warning for each crate that the author of `exercise` asks for, and of which cargo takes
/// the latest release.
pub(super) fn warn_of_unlocked(course: &Course, exercise: &Exercise) -> Vec<Warning> {
    let crates = Crates::of(course, exercise);
    let lockfile = read_lockfile(course, &crates.lockfile_path(course));
    let message = format!(
        "a crate is not locked, so a later release may break the reference while the record still \
         fits; run `cargo generate-lockfile` in reference/{}, or write an exact version such as \
         `=1.2.3`",
        exercise.id
    );

    // The manifest of the checks is usually generated, and repeats the judge's crates.
    let of_checks = format!("exercises/{}/Cargo.toml", exercise.id);

    let mut warnings = BTreeMap::new();
    for request in &crates.requests {
        let is_of_judge = request.file.starts_with("grader/") || request.file == of_checks;
        if !is_of_judge && !request.is_locked(&lockfile) {
            let warning = Warning::new("unlocked", &request.package, &message);
            let detail = format!("a dependency in {}", request.file);
            warnings.insert(&request.package, warning.with_detail(detail));
        }
    }
    warnings.into_values().collect()
}

/// Returns a line that names the general crates of `course` that are not locked, if there are any.
pub fn describe_unlocked_general(course: &Course) -> Option<String> {
    let lockfile = read_lockfile(course, "Cargo.lock");

    let mut unlocked = BTreeSet::new();
    for dependency in course.manifest_in(GENERAL_FOLDER).dependencies() {
        let request = Request::new(&dependency, GENERAL_MANIFEST);
        if !request.is_locked(&lockfile) {
            unlocked.insert(request.package);
        }
    }

    (!unlocked.is_empty()).then(|| {
        format!(
            "warning: {GENERAL_MANIFEST} has crates that are not locked: {}; update Cargo.lock, \
             or write an exact version such as `=1.2.3`",
            list_some(unlocked)
        )
    })
}

/// Returns a manifest with the `crates` of `exercise`, and with the patches of the course's `root`
/// manifest.
fn read_settings(root: &Manifest, exercise: &Exercise) -> Manifest {
    let mut manifest = Manifest::default();
    for name in &exercise.crates {
        let inherited = toml::toml! { workspace = true };
        manifest
            .section("dependencies")
            .insert(name.clone(), inherited.into());
    }

    let locate = |path: &str| join("", path);
    manifest.inherit(root, locate, locate);
    manifest.inherit_patches(root, locate);
    manifest
}

/// Returns the names of the Cargo packages that the samples of `exercise` depend on.
fn list_crates_of_samples(course: &Course, exercise: &Exercise) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for sample in Sample::all(course, &exercise.id) {
        // The review reports an invalid sample.
        let files = sample.files(course).unwrap_or_default();
        let text = files.get("Cargo.toml").map_or("", String::as_str);
        for dependency in Manifest::parse_or_empty(text.as_bytes()).dependencies() {
            names.insert(name_package(&dependency).to_owned());
        }
    }
    names
}

/// Returns the name of the Cargo package of a `dependency`, which may be renamed.
fn name_package<'m>(dependency: &Dependency<'m>) -> &'m str {
    let declared = dependency.entry.get("package").and_then(Value::as_str);
    declared.unwrap_or(dependency.name)
}

/// Reads the lockfile at `path`. An invalid file counts as empty, because cargo reports the fault.
fn read_lockfile(course: &Course, path: &str) -> Lockfile {
    toml::from_slice(course.bytes(path).unwrap_or_default()).unwrap_or_default()
}
