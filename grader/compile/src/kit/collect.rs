//! Takes the files of one exercise's kit out of cargo's target directory.
//!
//! A submission's compiler must not read that directory, which also holds the judge and the
//! reference. The next build may also overwrite the files there.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use cargo_metadata::{DependencyKind, Metadata, NodeDep, PackageId};
use fs_err as fs;

use super::cargo_build::{Artifacts, Build, Output, Product};
use super::package_graph::{
    dependencies, dependencies_of_kind, with_dependencies, with_dependents,
};
use super::{ExerciseKit, JudgeBuild, Judged, KitError, Library, Rebuilt, file_error, judge_build};
use crate::artifact;
use moulinette_course::starters::portable_manifest::starter_id;
use moulinette_host::cache;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::sources::Sources;

/// Links or copies the files that cargo produced to the folders that `build` names, and returns the
/// description of the exercise's kit. The caller adds the harness, which cargo does not build.
///
/// The files cannot stay in cargo's target directory, which also holds the reference and so must be
/// hidden from a submission's compiler.
pub(super) fn exercise_kit(build: &Build<'_>, output: &Output) -> Result<ExerciseKit, KitError> {
    let mut collector = Collector {
        build,
        metadata: &output.metadata,
        artifacts: &output.artifacts,
        linked: BTreeMap::new(),
    };

    // The workspace has two Cargo packages without code. `ID-allowed` depends on the crates that a
    // submission may use, and `ID-dev` on the crates that only tests may use.
    let id = build.exercise;
    let allowed = dependencies(
        &output.metadata,
        collector.package(&format!("{id}-allowed"))?,
    );
    let dev = dependencies(&output.metadata, collector.package(&format!("{id}-dev"))?);

    let mut general: &[NodeDep] = &[];
    if build.product == Product::GeneralCrates {
        let wanted = collector.package(&format!("{id}-wanted"))?;
        general = dependencies(&output.metadata, wanted);
    }

    // An exercise with a judge also has a protocol crate, which defines the steps of hidden checks.
    let mut protocol = None;
    if build.has_judge {
        protocol = Some(collector.package(&judge_build::protocol_package(id))?);
    }

    // Link these libraries and all their dependencies to where a submission's compiler reads them.
    let direct = allowed
        .iter()
        .chain(dev)
        .chain(general)
        .map(|dependency| &dependency.pkg);
    let mut readable = with_dependencies(&output.metadata, direct.chain(protocol).collect());

    // Cargo has built these crates with the solutions of earlier exercises, so they stay behind.
    let rebuilt = with_dependents(&output.metadata, &readable, |id| {
        collector.earlier_id(id).is_some()
    });
    readable.retain(|id| !rebuilt.contains(id));
    let mut files = collector.link_libraries(&readable)?;

    let mut kit = ExerciseKit {
        is_instrumented: build.is_instrumented,
        has_races: build.has_races,
        judge_build: build.judge_build,
        ..ExerciseKit::default()
    };

    for id in &rebuilt {
        collector.require_rebuildable(id, &rebuilt)?;
    }
    for id in rebuilt
        .into_iter()
        .filter(|id| output.artifacts.libraries.contains_key(*id))
    {
        kit.rebuilt
            .push(collector.describe_rebuilt(id, &mut files)?);
    }

    if let Some(protocol) = protocol {
        let mut judged = collector.judged(protocol)?;
        if let Product::PlainKit { judges } = build.product {
            judged.judge = collector.copy_judge(judges)?;
            files.push(judged.judge.clone());
        }
        kit.judged = Some(judged);
    }

    // Copy the output of the reference's build script. This also stores the script's `cfg` options
    // and environment variables in `kit`.
    if let Some(destination) = &build.generated {
        files.extend(collector.copy_generated(destination, &mut kit)?);
    }

    // Record a digest of each file, so that damage can be detected later.
    for path in files {
        let digest = cache::digest(&path).map_err(file_error("read", &path))?;
        kit.digests.insert(path, digest);
    }
    kit.allowed = collector.libraries(allowed)?;
    kit.dev = collector.libraries(dev)?;
    kit.general = collector.libraries(general)?;
    Ok(kit)
}

/// A finished build whose files are being collected.
struct Collector<'a> {
    build: &'a Build<'a>,
    metadata: &'a Metadata,
    artifacts: &'a Artifacts,
    /// The path of each library that has been linked into the kit so far, by Cargo package.
    linked: BTreeMap<PackageId, PathBuf>,
}

impl<'a> Collector<'a> {
    /// Returns the ID of the Cargo package `name`, or an error if the build has no such package.
    fn package(&self, name: &str) -> Result<&'a PackageId, KitError> {
        match self
            .metadata
            .packages
            .iter()
            .find(|package| package.name == name)
        {
            Some(package) => Ok(&package.id),
            None => Err(self.not_built(name)),
        }
    }

    /// Returns the folder in the course of the Cargo package `id`, if it is a path crate.
    fn folder(&self, id: &PackageId) -> Option<&'a str> {
        let folder = self.metadata[id].manifest_path.parent()?;
        let folder = folder.strip_prefix(&self.metadata.workspace_root).ok()?;
        self.build
            .course
            .path_crates()
            .find(|it| *it == folder.as_str())
    }

    /// Returns the ID of the student's earlier crate that the Cargo package `id` stands for.
    fn earlier_id(&self, id: &PackageId) -> Option<ExerciseId> {
        starter_id(self.folder(id)?).filter(|it| it != self.build.exercise)
    }

    /// Fails unless the Cargo package `id`, one of the `rebuilt` packages, can be compiled with each
    /// submission without running a student's code.
    fn require_rebuildable(&self, id: &PackageId, rebuilt: &[&PackageId]) -> Result<(), KitError> {
        let package = &self.metadata[id];
        let is_macro = package.targets.iter().any(|it| it.is_proc_macro());
        let of_script = dependencies_of_kind(self.metadata, id, DependencyKind::Build);
        if is_macro
            || self.folder(id).is_none()
            || of_script.iter().any(|it| rebuilt.contains(&&it.pkg))
        {
            return Err(KitError::NeedsStudentsCode {
                package: package.name.to_string(),
            });
        }
        Ok(())
    }

    /// Describes the build of the Cargo package `id`, whose dependencies are known already. Adds the
    /// copies of its generated code to `files`.
    fn describe_rebuilt(
        &mut self,
        id: &PackageId,
        files: &mut Vec<PathBuf>,
    ) -> Result<Rebuilt, KitError> {
        let course = self.build.course;
        let folder = self.folder(id).unwrap_or_default();
        let manifest = course.manifest_in(folder);
        let crate_name = manifest.library_name().unwrap_or_default();
        self.linked
            .insert(id.clone(), format!("lib{crate_name}.rlib").into());

        // Cargo's graph also has the optional dependencies that it did not build.
        let mut dependencies = dependencies_of_kind(self.metadata, id, DependencyKind::Normal);
        dependencies.retain(|it| self.linked.contains_key(&it.pkg));

        let earlier = self.earlier_id(id);
        let read_given = || {
            (
                manifest.library_path().to_owned(),
                Sources::of_path_crate(course, folder),
            )
        };
        let features = self.artifacts.features[id].iter();
        let mut rebuilt = Rebuilt {
            given: earlier.is_none().then(read_given),
            name: earlier.map_or(folder.to_owned(), |id| id.to_string()),
            library: self.library(&crate_name, id)?,
            dependencies: self.libraries(&dependencies)?,
            cfgs: features.map(|name| format!("feature={name:?}")).collect(),
            script_env: Vec::new(),
            generated: None,
        };

        if let Some(script) = self.artifacts.scripts.get(id) {
            let destination = self
                .build
                .libraries
                .join(format!("{}-{crate_name}", self.build.exercise));
            files.extend(copy_tree(script.out_dir.as_ref(), &destination)?);
            rebuilt.generated = Some(destination);
            rebuilt.cfgs.extend(script.cfgs.clone());
            rebuilt.script_env.clone_from(&script.env);
        }
        Ok(rebuilt)
    }

    /// Hard-links or copies the compiled libraries of the Cargo `packages` into the folder that a
    /// submission's compiler reads. Returns the paths of the new files, and records each library's
    /// path in `self.linked`.
    fn link_libraries(&mut self, packages: &BTreeSet<&PackageId>) -> io::Result<Vec<PathBuf>> {
        fs::create_dir_all(self.build.libraries)?;

        let mut files = Vec::new();
        for (id, built) in &self.artifacts.libraries {
            if !packages.contains(id) {
                continue;
            }

            let link = self
                .build
                .libraries
                .join(built.file_name().unwrap_or_default());
            link_or_copy(built, &link)?;
            files.push(link.clone());

            // Newer cargo leaves only a stub of the metadata in an rlib. The compiler finds the
            // rest in a file with the same stem.
            if let Some(metadata) = self.artifacts.metadata_files.get(id)
                && !artifact::embeds_metadata(built, metadata)
            {
                let metadata_link = link.with_extension("rmeta");
                link_or_copy(metadata, &metadata_link)?;
                files.push(metadata_link);
            }
            self.linked.insert(id.clone(), link);
        }
        Ok(files)
    }

    /// Returns the two libraries that every runner links: the exercise's `protocol` crate and the
    /// crate `runner`. The path of the judge is left empty.
    fn judged(&self, protocol: &PackageId) -> Result<Judged, KitError> {
        let protocol_name = format!("{}_protocol", self.build.exercise.crate_name());
        Ok(Judged {
            judge: PathBuf::new(),
            protocol: self.library(&protocol_name, protocol)?,
            runner: self.library("runner", self.package("moulinette-runner")?)?,
        })
    }

    /// Copies the judge to a subfolder of `judges`, and returns the path of the copy.
    fn copy_judge(&self, judges: &Path) -> Result<PathBuf, KitError> {
        let Some(built) = &self.artifacts.judge else {
            return Err(self.not_built("judge"));
        };

        // A running grader would take a judge that another build has replaced for a damaged file.
        let folder = judges.join(match self.build.judge_build {
            JudgeBuild::Unoptimised => "unoptimised",
            JudgeBuild::Optimised => "optimised",
        });
        fs::create_dir_all(&folder)?;
        let kept = folder.join(built.file_name().unwrap_or_default());

        // Replace the file by renaming, because graders may be running an older or damaged copy.
        let staged = kept.with_extension("new");
        fs::copy(built, &staged)?;
        fs::rename(&staged, &kept)?;
        Ok(kept)
    }

    /// Copies the output of the reference's build script to `destination`, and stores the script's
    /// `cfg` options and environment variables in `kit`. Returns the paths of the copies.
    fn copy_generated(
        &self,
        destination: &Path,
        kit: &mut ExerciseKit,
    ) -> Result<Vec<PathBuf>, KitError> {
        let reference = self.build.reference(self.metadata);
        let Some(script) = reference.and_then(|id| self.artifacts.scripts.get(id)) else {
            return Err(self.not_built("generated code"));
        };

        kit.generated = Some(destination.to_owned());
        kit.script_cfgs = script.cfgs.clone();
        kit.script_env = script.env.clone();
        copy_tree(script.out_dir.as_ref(), destination)
    }

    fn libraries(&self, dependencies: &[NodeDep]) -> Result<Vec<Library>, KitError> {
        dependencies
            .iter()
            .map(|dependency| self.library(&dependency.name, &dependency.pkg))
            .collect()
    }

    /// Describes the library of the Cargo package `id`, which code imports as `name`. Fails unless
    /// the library has been linked into the kit.
    fn library(&self, name: &str, id: &PackageId) -> Result<Library, KitError> {
        let Some(path) = self.linked.get(id) else {
            return Err(self.not_built(name));
        };

        let package = &self.metadata[id];
        let enabled = &self.artifacts.features[id];
        let disabled = package
            .features
            .keys()
            .filter(|feature| !enabled.contains(feature));
        let source = package.source.as_ref();
        Ok(Library {
            name: name.to_owned(),
            package: package.name.replace('-', "_"),
            has_own_source: !source.is_some_and(|source| source.is_crates_io()),
            is_rebuilt: path.is_relative(),
            path: path.clone(),
            version: package.version.clone(),
            disabled_features: disabled.cloned().collect(),
        })
    }

    fn not_built(&self, library: &str) -> KitError {
        KitError::NotBuilt {
            exercise: self.build.exercise.clone(),
            library: library.to_owned(),
        }
    }
}

/// Replaces `link` with a hard link to `original`, or with a copy if that fails.
fn link_or_copy(original: &Path, link: &Path) -> io::Result<()> {
    if link.exists() {
        fs::remove_file(link)?;
    }
    if fs::hard_link(original, link).is_err() {
        fs::copy(original, link)?;
    }
    Ok(())
}

/// Replaces `to` with a copy of `from`, and returns the paths of the copied files.
fn copy_tree(from: &Path, to: &Path) -> Result<Vec<PathBuf>, KitError> {
    if to.exists() {
        fs::remove_dir_all(to)?;
    }
    fs::create_dir_all(to)?;

    let mut copies = Vec::new();
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let path = entry.path();
        let copy = to.join(entry.file_name());
        if path.is_dir() {
            copies.extend(copy_tree(&path, &copy)?);
        } else {
            fs::copy(&path, &copy)?;
            copies.push(copy);
        }
    }
    Ok(copies)
}
