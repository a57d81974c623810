//! The reference, compiled once per version of an exercise: what submissions are measured against, and what spares their compiler work.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use crate::build::kit::{ExerciseKit, KitError};
use crate::build::rustc::{BuildError, BuildProfile, Builder, Compiled};
use crate::build::scaffold::Scaffold;
use crate::course::catalog::Package;
use crate::examine::{ExamineError, Examiner};
use crate::host::{cache, workdir::Workdir};
use crate::submission::load::Sources;
use crate::submission::policy::{self, Admission};

pub(crate) mod baseline;

/// The reference's sources, as if it had been handed in.
pub(crate) fn sources(examiner: &Examiner<'_>, package: &Package) -> Sources {
    let root = format!("reference/{}/", package.exercise.id);
    let folder = format!("{root}src");
    let files = examiner.course.below(&folder).filter(|(path, _)| path.ends_with(".rs"));
    let files = files.map(|(path, bytes)| {
        (
            path[root.len()..].to_owned(),
            String::from_utf8_lossy(bytes).into_owned(),
        )
    });
    Sources {
        files: files.collect(),
        ..Sources::default()
    }
}

/// Whether checks compile with the reference. If they do and do not with a submission, it is the submission's doing.
pub(crate) fn compiles(
    examiner: &Examiner<'_>,
    package: &Package,
    kit: &ExerciseKit,
    checks: &Scaffold,
    profile: BuildProfile,
) -> Result<bool, ExamineError> {
    let directory = place(examiner, profile)?;
    let builder = builder(examiner, package, kit, directory.path());
    let library = library(&builder, examiner, package, profile)?;
    match builder.program(checks, &library, profile) {
        Ok(program) => Ok(program.lost.is_empty()),
        Err(BuildError::Checks { .. }) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Where the reference is compiled.
fn place(examiner: &Examiner<'_>, profile: BuildProfile) -> Result<Workdir, ExamineError> {
    let made = Workdir::create(examiner.scratch).and_then(|directory| {
        directory.scratch(profile.directory())?;
        Ok(directory)
    });
    made.map_err(|source| ExamineError::Workdir {
        path: examiner.scratch.to_owned(),
        source,
    })
}

/// What compiles the reference, in a directory of its own.
fn builder<'a>(
    examiner: &Examiner<'a>,
    package: &'a Package,
    kit: &'a ExerciseKit,
    directory: &'a Path,
) -> Builder<'a> {
    Builder {
        exercise: &package.exercise.id,
        toolchain: examiner.toolchain,
        kit,
        sandbox: examiner.sandbox,
        directory,
        limits: package.exercise.limits.compiling(),
        parallel: false,
    }
}

/// The reference as a library.
fn library(
    builder: &Builder<'_>,
    examiner: &Examiner<'_>,
    package: &Package,
    profile: BuildProfile,
) -> Result<PathBuf, ExamineError> {
    let exercise = &package.exercise;
    let admitted = match policy::scan(sources(examiner, package), exercise) {
        Admission::Admitted(admitted) => admitted,
        Admission::Refused(findings) => {
            return Err(broken(package, format!("the reference is refused: {findings:?}")).into());
        }
    };
    match builder.submission(&admitted, &exercise.entry, profile)? {
        Compiled::Library { path, .. } => Ok(path),
        Compiled::Refused(findings) => Err(broken(package, format!("the reference is refused: {findings:?}")).into()),
        Compiled::Rejected(errors) => {
            let text: Vec<_> = errors.into_iter().map(|error| error.rendered).collect();
            let text = format!("the reference does not compile: {}", text.join("\n"));
            Err(broken(package, text).into())
        }
    }
}

fn broken(package: &Package, text: String) -> BuildError {
    BuildError::Checks {
        exercise: package.exercise.id.clone(),
        text,
        errors: Vec::new(),
    }
}

/// Makes a file unless it is there as it was made. Who comes second waits: making it twice takes longer.
fn once(path: &Path, make: impl FnOnce() -> Result<Vec<u8>, ExamineError>) -> Result<(), ExamineError> {
    let seal = path.with_extension("digest");
    let sealed = || Some(fs::read_to_string(&seal).ok()? == cache::digest(path).ok()?);
    if sealed() == Some(true) {
        return Ok(());
    }
    let failed = |action, path: &Path| {
        let path = path.to_owned();
        move |source| ExamineError::Kit(KitError::File { action, path, source })
    };
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory).map_err(failed("create", directory))?;
    }
    let lock = path.with_extension("lock");
    let _lock = cache::lock(&lock).map_err(failed("lock", &lock))?;
    if sealed() == Some(true) {
        return Ok(());
    }
    let staged = path.with_extension(std::process::id().to_string());
    cache::write_atomically(&staged, &make()?).map_err(failed("write", &staged))?;
    fs::set_permissions(&staged, fs::Permissions::from_mode(0o755)).map_err(failed("make executable", &staged))?;
    let digest = cache::digest(&staged).map_err(failed("read", &staged))?;
    fs::rename(&staged, path).map_err(failed("rename", &staged))?;
    cache::write_atomically(&seal, digest.as_bytes()).map_err(failed("write", &seal))
}

/// What the compiler made.
fn read(path: &Path) -> Result<Vec<u8>, ExamineError> {
    fs::read(path).map_err(|source| {
        let (action, path) = ("read", path.to_owned());
        ExamineError::Kit(KitError::File { action, path, source })
    })
}
