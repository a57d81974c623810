//! Records the compiler calls that build a submission's code, so that [lints](crate::lints) can
//! repeat them with the same sources, flags and environment.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sandbox::{Job, Outcome, Termination};
use walkdir::WalkDir;

use super::{BuildError, Builder, failed_call, flag, write};
use crate::diagnostics;
use moulinette_submission::modules::parent;
use moulinette_submission::policy::Admitted;

/// The starts of the flags that choose a call's output and lints. A repetition sets its own.
const REPLACED_FLAGS: [&str; 7] = [
    "--emit=",
    "--out-dir=",
    "-Cincremental=",
    "--cap-lints=",
    "--forbid=",
    "--force-warn=",
    "--remap-path-prefix=",
];

/// The name of the root file that clippy gets. See [`Builder::repeat_with_clippy`].
const CLIPPY_ROOT: &str = "clippy";

/// The name of the file that a repetition writes.
const OUTPUT: &str = "moulinette-output";

/// The factor by which a dump may exceed the disk limit of a build. A dump has about 10 kB for each
/// line of code.
const DUMP_DISK_FACTOR: u64 = 8;

/// The checks that a crate was compiled for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The crate is the library or a program.
    Code,
    /// The crate is the library or a program, compiled again without debug assertions.
    Budgets,
    /// The crate is a test program, which also has code of the course.
    Tests {
        /// Whether the program was compiled beside the secret files.
        is_secret: bool,
    },
}

/// A successful call of the compiler, with its input.
#[derive(Debug, Clone)]
pub struct Compilation {
    pub(crate) purpose: Purpose,
    /// The submitted path of each of the student's files that the compiler read, by the file's path
    /// below `root`.
    pub(crate) own_files: BTreeMap<String, String>,
    job: Job,
    root: PathBuf,
    /// The crate's root file, below `root`.
    entry: String,
    /// The contents of all files below `root`, which later builds overwrite or remove.
    files: Arc<BTreeMap<String, Vec<u8>>>,
}

impl Compilation {
    /// Records the `job` that has compiled the file `entry` below `root`. Returns `None` if the
    /// exercise has no lints. See the fields for `purpose` and `own_files`.
    pub(super) fn record(
        admitted: &Admitted,
        job: &Job,
        (root, entry): (&Path, &str),
        purpose: Purpose,
        own_files: BTreeMap<String, String>,
    ) -> Result<Option<Self>, BuildError> {
        if admitted.exercise().lints.is_empty() {
            return Ok(None);
        }

        let unreadable = |source| BuildError::Read {
            path: root.to_owned(),
            source,
        };
        let mut files = BTreeMap::new();
        for file in WalkDir::new(root) {
            let file = file.map_err(|error| unreadable(error.into()))?;
            if file.file_type().is_file()
                && let Ok(path) = file.path().strip_prefix(root)
            {
                let bytes = fs_err::read(file.path()).map_err(unreadable)?;
                files.insert(path.to_string_lossy().into_owned(), bytes);
            }
        }

        Ok(Some(Self {
            purpose,
            own_files,
            job: job.clone(),
            root: root.to_owned(),
            entry: entry.to_owned(),
            files: Arc::new(files),
        }))
    }

    /// Returns the text of the file at `path` as it was compiled, unless the file is not text.
    pub(crate) fn text(&self, path: &str) -> Option<&str> {
        str::from_utf8(self.files.get(path)?).ok()
    }

    /// Returns whether the student's code may have a macro that other crates can call.
    pub(super) fn may_export_macros(&self) -> bool {
        self.mentions("macro_export")
    }

    fn mentions(&self, word: &str) -> bool {
        let mut texts = self.own_files.keys().flat_map(|path| self.text(path));
        texts.any(|text| text.contains(word))
    }

    /// Writes the sources into the new folder `root`, and returns the same call for that folder.
    pub(crate) fn copy_to(&self, root: &Path) -> Result<Self, BuildError> {
        let old_root = self.root.to_string_lossy();
        let relocate = |text: &str| text.replace(&*old_root, &root.to_string_lossy());
        let relocate_os = |text: &OsStr| OsString::from(relocate(&text.to_string_lossy()));

        // The course's tests are included by absolute paths.
        let mut files = BTreeMap::new();
        for (path, bytes) in self.files.iter() {
            let bytes = str::from_utf8(bytes).map_or(bytes.clone(), |it| relocate(it).into());
            write(&root.join(path), &bytes)?;
            files.insert(path.clone(), bytes);
        }

        let folder = root.join(parent(&self.entry));
        let old = &self.job;
        let mut job = Job::new(&old.program, folder, old.limits, old.profile);
        for argument in &old.args {
            let text = argument.to_string_lossy();
            let is_replaced = REPLACED_FLAGS.iter().any(|flag| text.starts_with(flag));
            if !is_replaced && *argument != self.root.join(&self.entry) {
                job.args.push(relocate_os(argument));
            }
        }
        for (name, value) in &old.env {
            job.env.push((name.clone(), relocate_os(value)));
        }
        for path in &old.reads {
            job.reads.push(relocate_os(path.as_os_str()).into());
        }

        // Messages and `file!()` must name each file as the original call did. The last matching
        // prefix applies.
        let entry = &self.entry;
        job.args.extend([
            "--cap-lints=allow".into(),
            format!("--remap-path-prefix=={}", parent(entry)).into(),
            flag("--remap-path-prefix=", &root.join("=")),
            format!("--remap-path-prefix={CLIPPY_ROOT}={entry}").into(),
        ]);

        Ok(Self {
            job,
            root: root.to_owned(),
            files: Arc::new(files),
            ..self.clone()
        })
    }
}

impl Builder<'_> {
    /// Repeats a copied `compilation` with clippy, which `use_clippy` sets up. Returns `None` if
    /// the name that clippy needs for the root file is taken.
    ///
    /// Clippy ends its arguments with `--cfg clippy`, which would give it other code than was
    /// graded. So the last flag is one that takes `--cfg` as its value, and the word `clippy`
    /// becomes the name of the root file.
    pub(crate) fn repeat_with_clippy(
        &self,
        compilation: &Compilation,
        use_clippy: impl FnOnce(&mut Job) -> Result<(), BuildError>,
    ) -> Result<Option<Outcome>, BuildError> {
        let name = Path::new(parent(&compilation.entry)).join(CLIPPY_ROOT);
        let mut paths = compilation.files.keys();
        if paths.any(|path| Path::new(path).starts_with(&name)) {
            return Ok(None);
        }
        let source = &compilation.files[&compilation.entry];
        write(&compilation.root.join(name), source)?;

        let mut job = compilation.job.clone();
        use_clippy(&mut job)?;
        job.args.push(format!("--emit=metadata={OUTPUT}").into());
        job.args.push("-L".into());

        let mut outcome = self.repeat(&job)?;
        if diagnostics::exceeds_limits(&outcome.stderr) {
            outcome.termination = Termination::Exhausted(sandbox::Resource::Output);
        }
        Ok(Some(outcome))
    }

    /// Repeats a copied `compilation`, and makes the compiler print the crate in a `form` of
    /// `-Zunpretty`, such as `hir-tree`. Returns the path of this dump. The inner error is the
    /// outcome of a call that has failed.
    pub(crate) fn dump(
        &self,
        compilation: &Compilation,
        form: &str,
    ) -> Result<Result<PathBuf, Outcome>, BuildError> {
        let mut job = compilation.job.clone();
        job.limits.disk *= DUMP_DISK_FACTOR;
        job.env.push(("RUSTC_BOOTSTRAP".into(), "1".into()));

        // With that variable, `cfg` also sees the unstable features of the processor.
        if compilation.own_files.is_empty() || compilation.mentions("target_feature") {
            let stable = self.target_features(&compilation.job)?;
            for name in &self.target_features(&job)? - &stable {
                job.args.push(format!("-Ctarget-feature=-{name}").into());
            }
        }

        job.args.extend([
            format!("-Zunpretty={form}").into(),
            "-o".into(),
            OUTPUT.into(),
            compilation.root.join(&compilation.entry).into(),
        ]);
        let outcome = self.repeat(&job)?;
        if !outcome.termination.success() {
            return Ok(Err(outcome));
        }
        Ok(Ok(job.dir.join(OUTPUT)))
    }

    /// Returns the values of `target_feature` that `cfg` sees in the compiler `job`.
    fn target_features(&self, job: &Job) -> Result<BTreeSet<String>, BuildError> {
        let mut job = job.clone();
        job.args.push("--print=cfg".into());
        let printed = self.repeat(&job)?.stdout;

        let mut names = BTreeSet::new();
        for line in String::from_utf8_lossy(&printed).lines() {
            let quoted = line.strip_prefix("target_feature=");
            names.extend(quoted.map(|it| it.trim_matches('"').to_owned()));
        }
        Ok(names)
    }

    /// Runs a compiler `job`, and runs the job again if it fails without evidence.
    fn repeat(&self, job: &Job) -> Result<Outcome, BuildError> {
        let is_final = |outcome: &Outcome| {
            outcome.termination.success() || failed_call::has_evidence(outcome, job, self.sandbox)
        };
        let outcome = self.with_retries(|| Ok(self.sandbox.run(job)?), is_final)?;
        self.require_libraries(job, &outcome)?;
        Ok(outcome)
    }

    /// Returns a call that would compile the library `source`, with its file in the folder `root`.
    pub(crate) fn compilation_of(
        &self,
        source: &str,
        root: &Path,
    ) -> Result<Compilation, BuildError> {
        let entry = "lib.rs".to_owned();
        let mut job = self.job("known", root);
        job.args
            .extend(["--crate-type=lib", "--edition=2024"].map(OsString::from));

        let compilation = Compilation {
            purpose: Purpose::Code,
            own_files: BTreeMap::from([(entry.clone(), entry.clone())]),
            job,
            root: root.to_owned(),
            files: Arc::new(BTreeMap::from([(entry.clone(), source.into())])),
            entry,
        };
        compilation.copy_to(root)
    }
}
