//! Publishes the kit of an exercise: its compiled programs, libraries and generated code.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::HandoutError;
use super::writer::Writer;
use crate::leaks;
use moulinette_compile::kit::{ExerciseKit, published};
use moulinette_course::catalog::Package;
use moulinette_course::files::handout::Options;
use moulinette_model::ids::ExerciseId;

/// Copies the compiled files of an exercise's kit into the handout, and writes the kit's index.
///
/// The index is the kit's description, with each path replaced by its place in the handout.
/// `package` is the exercise without the checks that the handout leaves out, and `whole_kit` is the
/// kit of the complete exercise.
pub(super) fn write(
    out: &mut Writer<'_>,
    package: &Package,
    whole_kit: &ExerciseKit,
    options: Options,
) -> Result<(), HandoutError> {
    // 1. Leave out the files that would reveal a secret test or the solution. These include the
    //    outputs of the reference's build script that students do not need.
    let mut kit = whole_kit.clone();
    if package.suite.graded_cases().all(|it| it.accept.is_none()) {
        kit.acceptor = None;
    }
    if !options.secret_tests {
        leaks::withhold_script_outputs(&mut kit, package);
    }

    // 2. Choose the place of each file.
    let id = &package.exercise.id;
    let layout = Layout::new(id, &kit, out);
    let mut index = kit.clone().map_paths(|path| layout.path_in_handout(path));

    // 3. Copy the libraries and the generated code. The judge is copied with the other programs.
    let mut written_paths = Vec::new();
    let judge = kit.judged.as_ref().map(|judged| &judged.judge);
    for source in kit.digests.keys() {
        if Some(source) != judge {
            let path = layout.path_in_handout(source).display().to_string();
            out.write_file(&path, fs_err::read(source)?)?;
            written_paths.push(path);
        }
    }

    // 4. Copy the judge, and the programs that are built from the reference. A handout with only
    // the public tests has none of these, except the acceptor, which public cases need.
    if options.public_only {
        index.baseline = None;
        index.reference_runner = None;
    }
    for program in &layout.programs {
        let is_acceptor = Some(program.source) == kit.acceptor.as_deref();
        if is_acceptor || !options.public_only {
            let path = layout.path_in_handout(program.source).display().to_string();
            out.write_program(&path, &fs_err::read(program.source)?)?;
            written_paths.push(path);
        }
    }

    // 5. Write the index. The programs have lost their symbols, so take the digests of the written
    // files.
    index.digests.clear();
    for path in written_paths {
        let digest = out.digests[&path].clone();
        index.digests.insert(PathBuf::from(path), digest);
    }
    out.write_file(&published::index(id), serde_json::to_vec_pretty(&index)?)
}

/// A file or folder of the built kit, and its place in the handout.
struct Placement<'a> {
    source: &'a Path,
    destination: PathBuf,
}

/// The places of a kit's files in the handout.
struct Layout<'a> {
    kit: &'a ExerciseKit,
    programs: Vec<Placement<'a>>,
    folders: Vec<Placement<'a>>,
    /// The digests of the files that the handout already had before this exercise's kit was added,
    /// by path.
    earlier_files: BTreeMap<String, String>,
}

impl<'a> Layout<'a> {
    /// Chooses the path in the handout of each program and folder of `kit`, the kit of the exercise
    /// `id`. The libraries go to `kit/lib`, which all exercises share, and the rest to `kit/{id}`.
    /// Writes nothing, and uses `out` only to learn which files the handout has already.
    fn new(id: &ExerciseId, kit: &'a ExerciseKit, out: &Writer<'_>) -> Self {
        let in_own_folder = |source: &'a Path, name: &str| Placement {
            source,
            destination: PathBuf::from(format!("kit/{id}/{name}")),
        };

        let mut programs = Vec::new();
        if let Some(judged) = &kit.judged {
            programs.push(in_own_folder(&judged.judge, "judge"));
        }
        if let Some(baseline) = &kit.baseline {
            programs.push(in_own_folder(baseline, "baseline"));
        }
        if let Some(runner) = &kit.reference_runner {
            programs.push(in_own_folder(runner, "runner"));
        }
        if let Some(acceptor) = &kit.acceptor {
            programs.push(in_own_folder(acceptor, "acceptor"));
        }

        let mut folders = vec![Placement {
            source: &kit.dependencies,
            destination: PathBuf::from("kit/lib"),
        }];
        if let Some(generated) = &kit.generated {
            folders.push(in_own_folder(generated, "generated"));
        }

        Self {
            kit,
            programs,
            folders,
            earlier_files: out.original_digests.clone(),
        }
    }

    /// Returns the path in the handout of `source`, a file or folder of the built kit.
    ///
    /// Two exercises may have different builds of a library with the same file name, since each
    /// compiles its path crates separately. The later build then gets its digest as a suffix:
    /// `libutil-DIGEST.rlib`. The compiler still finds the file, because it accepts any suffix and
    /// picks by the crate's hash. The library's `.rmeta` file gets the same suffix.
    fn path_in_handout(&self, source: &Path) -> PathBuf {
        let usual = self.usual_path(source);
        let Some((stem, extension)) = usual.file_stem().zip(usual.extension()) else {
            return usual;
        };

        // A library consists of two files, which get the same suffix.
        let parts = if extension == "rlib" || extension == "rmeta" {
            vec![
                source.with_extension("rlib"),
                source.with_extension("rmeta"),
            ]
        } else {
            vec![source.to_owned()]
        };

        // The usual path is taken if the kit of an earlier exercise has put a different file there.
        let mut suffix = String::new();
        let mut is_taken = false;
        for part in &parts {
            let Some(digest) = self.kit.digests.get(part) else {
                continue;
            };
            let path = self.usual_path(part);
            let earlier_digest = self.earlier_files.get(&*path.to_string_lossy());
            is_taken |= earlier_digest.is_some_and(|earlier| earlier != digest);
            suffix += &format!("-{digest:.16}");
        }
        if !is_taken {
            return usual;
        }

        usual.with_file_name(format!(
            "{}{suffix}.{}",
            stem.display(),
            extension.display()
        ))
    }

    /// Returns the path in the handout that the kit's file `source` gets if no other file has that
    /// path.
    fn usual_path(&self, source: &Path) -> PathBuf {
        for placement in self.programs.iter().chain(&self.folders) {
            if source == placement.source {
                return placement.destination.clone();
            }
            if let Ok(inside) = source.strip_prefix(placement.source) {
                return placement.destination.join(inside);
            }
        }
        unreachable!("every file of a kit is a program, a library or generated code")
    }
}
