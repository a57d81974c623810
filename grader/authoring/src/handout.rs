//! Writes a handout: a copy of the grader and the course that contains no solutions.
//!
//! ```text
//! bin/moulinette        this program, with the embedded course erased
//! handout.json          the toolchain, the list of checks, and a digest of every file
//! rust-toolchain.toml   the compiler that the libraries require
//! course/               statements, starters, path crates, public tests, drivers and public rubrics
//! kit/lib/              the libraries that submissions are compiled with, each stored once
//! kit/exNN/             the stripped judge and baselines if it has any, and generated code
//! ```
//!
//! Files are published only if they are listed here, so a new kind of course file stays private.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use crate::repository::lockfile;
use moulinette_compile::context::{Context, Environment};
use moulinette_compile::kit::{ExerciseKit, published};
use moulinette_course::catalog::Package;
use moulinette_course::handout::{
    Handout, MANIFEST, MANIFEST_DIGEST, Manifest, Options, PublishedExercise,
};
use moulinette_course::portable_manifest::{self as manifest, Manifest as CrateManifest};
use moulinette_course::{Course, catalog, statement, translation};
use moulinette_host::toolchain::{Toolchain, pinned};
use moulinette_model::ids::CheckKind;
use moulinette_model::language::Language;

pub mod archive;
pub mod classroom50;
pub mod gradescope;
mod reduce;
mod rubric;
mod writer;

use writer::Writer;

/// The public sources in `exercises/exNN/`. They are compiled with submissions or their tests.
const PUBLIC_SOURCES: [&str; 6] = [
    "protocol.rs",
    "protocol",
    "driver.rs",
    "driver",
    "shims.rs",
    "workload.rs",
];

/// Writes the handout of `exercises` into the empty directory `root`. `program` is the executable
/// that students get, without any course.
///
/// The exercises come from [`moulinette_compile::prebuilt::prebuild`]. The manifest is written last, so
/// an interrupted handout is recognized as incomplete.
pub fn write(
    root: &Path,
    program: &[u8],
    env: &Environment,
    exercises: &[Context],
    options: Options,
) -> io::Result<Handout> {
    let (course, mut out) = (&env.course, Writer::new(root));
    // The kit holds every path crate compiled, even one that no starter uses.
    course
        .path_crates()
        .try_for_each(manifest::require_public)?;
    out.program("bin/moulinette", program)?;
    let release = pinned::release(env.toolchain.version());
    out.file(
        "rust-toolchain.toml",
        format!("[toolchain]\nchannel = \"{release}\"\n"),
    )?;
    let languages = catalog::read_rules(course)
        .map_err(io::Error::other)?
        .languages;
    out.file(
        "course/Cargo.lock",
        course.bytes("Cargo.lock").unwrap_or_default(),
    )?;
    for path in ["Cargo.toml", "rubrics/course.toml", "rubrics/concepts.toml"] {
        write_without_comments(&mut out, course, path)?;
    }
    // `replay --write-test` copies the modules that drivers use.
    for (path, bytes) in course.below("grader/runner/src") {
        out.file(&format!("course/{path}"), bytes)?;
    }
    let (mut published, mut crates) = (BTreeMap::new(), BTreeMap::new());
    for Context { package, kit, .. } in exercises {
        let (reduced, omitted_tests) = reduce::package(package, options)?;
        write_sources(&mut out, course, package, &languages)?;
        for (path, bytes) in reduced.suite.publish(&package.exercise.id) {
            out.file(&format!("course/{path}"), bytes)?;
        }
        add_crates(&mut crates, course, package, &languages)?;
        write_kit(&mut out, &reduced, kit, options)?;
        write_rubric(&mut out, &reduced, options)?;
        let Package { key, checks, .. } = reduced;
        published.insert(
            package.exercise.id.clone(),
            PublishedExercise {
                key,
                checks,
                omitted_tests,
                is_judged: package
                    .checks
                    .iter()
                    .any(|check| check.id.kind() != CheckKind::Spec),
            },
        );
    }
    for (path, bytes) in crates {
        out.file(&format!("course/{path}"), bytes)?;
    }
    write_readmes(&mut out, &env.toolchain, &languages)?;
    let manifest = serde_json::to_vec_pretty(&Manifest {
        toolchain: env.toolchain.version().to_owned(),
        glibc: out.glibc,
        kit_key: env.kit.key().to_owned(),
        options,
        course_exercises: course.entries("exercises"),
        exercises: published,
        files: out.digests.clone(),
    })?;
    out.file(MANIFEST, &manifest)?;
    out.file(MANIFEST_DIGEST, format!("{}\n", blake3::hash(&manifest)))?;
    Handout::open(root).map_err(io::Error::other)
}

/// Says what the handout needs, so its programs must have been written.
fn write_readmes(
    out: &mut Writer<'_>,
    toolchain: &Toolchain,
    languages: &[Language],
) -> io::Result<()> {
    let glibc = out.glibc.to_string();
    let fill = |template: &str| {
        template
            .replace("{architecture}", std::env::consts::ARCH)
            .replace("{glibc}", &glibc)
            .replace("{release}", pinned::release(toolchain.version()))
    };
    out.file("README.md", fill(include_str!("handout/README.md.in")))?;
    if languages.contains(&Language::French) {
        out.file(
            "README.fr.md",
            fill(include_str!("handout/README.fr.md.in")),
        )?;
    }
    Ok(())
}

/// Comments in settings are notes for maintainers.
fn write_without_comments(out: &mut Writer<'_>, course: &Course, path: &str) -> io::Result<()> {
    let table: toml::Table = course
        .text(path)
        .unwrap_or_default()
        .parse()
        .map_err(io::Error::other)?;
    out.file(&format!("course/{path}"), table.to_string())
}

fn write_sources(
    out: &mut Writer<'_>,
    course: &Course,
    package: &Package,
    languages: &[Language],
) -> io::Result<()> {
    let id = &package.exercise.id;
    let folder = format!("exercises/{id}");
    write_without_comments(out, course, &format!("{folder}/exercise.toml"))?;
    out.file(
        &format!("course/{folder}/statement.md"),
        statement::render(course, package, languages[0]),
    )?;
    for &language in &languages[1..] {
        out.file(
            &format!("course/{}", statement::translation_path(id, language)),
            statement::render(course, package, language),
        )?;
    }
    let public = course.below(&folder).filter(|(path, _)| {
        path.ends_with(".rs")
            && path
                .split('/')
                .nth(2)
                .is_some_and(|name| PUBLIC_SOURCES.contains(&name))
    });
    for (path, bytes) in public {
        out.file(&format!("course/{path}"), bytes)?;
    }
    Ok(())
}

/// Adds the starter, its translations, its lockfile and its path crates, by path in the course.
fn add_crates(
    files: &mut BTreeMap<String, Vec<u8>>,
    course: &Course,
    package: &Package,
    languages: &[Language],
) -> io::Result<()> {
    let id = &package.exercise.id;
    let starter = format!("templates/{id}");
    let mut exported =
        CrateManifest::starter(course, id, &package.suite).export(course, &str::to_owned)?;
    let own = exported.remove_entry(&format!("{starter}/Cargo.toml"));
    // Another exercise may depend on this starter. Its own, complete manifest then wins.
    for (path, bytes) in exported {
        files.entry(path).or_insert(bytes);
    }
    let sources = course.below(&starter);
    files.extend(sources.map(|(path, bytes)| (path.to_owned(), bytes.to_vec())));
    files.extend(own);
    for language in &languages[1..] {
        let path = translation::path(id.as_str(), *language);
        files.extend(course.bytes(&path).map(|bytes| (path, bytes.to_vec())));
    }
    let lock = lockfile::of_exercise(course, id);
    files.extend(lock.map(|bytes| (format!("{starter}/Cargo.lock"), bytes.to_vec())));
    Ok(())
}

fn write_rubric(out: &mut Writer<'_>, package: &Package, options: Options) -> io::Result<()> {
    let (id, rubric) = (&package.exercise.id, &package.rubric);
    let criteria = if options.full_rubrics {
        rubric.criteria().to_vec()
    } else {
        rubric::redact(rubric.criteria())
    };
    let text = rubric::to_toml(rubric, &criteria).map_err(io::Error::other)?;
    out.file(&format!("course/rubrics/{id}.toml"), text)
}

/// Copies the compiled files, and describes them with paths relative to the handout.
fn write_kit(
    out: &mut Writer<'_>,
    package: &Package,
    built: &ExerciseKit,
    options: Options,
) -> io::Result<()> {
    let id = &package.exercise.id;
    let folder = PathBuf::from(format!("kit/{id}"));
    let mut built = built.clone();
    // A secret test must not be published in compiled form either.
    let is_published = |index: usize| {
        package
            .suite
            .tests
            .iter()
            .any(|test| test.program == Some(index))
    };
    built
        .reference_tests
        .retain(|index, _| is_published(*index));
    let judge = built.judged.as_ref().map(|judged| &judged.judge);
    let mut programs = vec![
        (judge, folder.join("judge")),
        (built.baseline.as_ref(), folder.join("baseline")),
        (built.reference_runner.as_ref(), folder.join("runner")),
    ];
    let tests = built.reference_tests.iter();
    programs.extend(tests.map(|(index, path)| (Some(path), folder.join(format!("tests{index}")))));
    let trees = [
        (Some(&built.dependencies), "kit/lib".into()),
        (built.generated.as_ref(), folder.join("generated")),
    ];
    let shared = |path: &Path| -> PathBuf {
        let mut moves = programs.iter().chain(&trees);
        let moved = moves.find_map(|(from, to)| {
            Some(to.iter().chain(path.strip_prefix((*from)?).ok()?).collect())
        });
        moved.expect("every file of a kit is a program, a library or generated code")
    };
    // Exercises can have different builds of a library under one name, since each compiles its path
    // crates in a folder of its own. The compiler accepts any suffix, and picks by the crate's hash.
    let taken = out.digests.clone();
    let relocate = |path: &Path| -> PathBuf {
        let to = shared(path);
        match (
            taken.get(&*to.to_string_lossy()),
            built.digests.get(path),
            to.file_stem(),
            to.extension(),
        ) {
            (Some(other), Some(own), Some(stem), Some(extension)) if other != own => to
                .with_file_name(format!(
                    "{}-{own:.16}.{}",
                    stem.display(),
                    extension.display()
                )),
            _ => to,
        }
    };
    let mut kit = built.clone().map_paths(relocate);
    kit.digests.clear();
    let other_files = built.digests.keys().filter(|path| Some(*path) != judge);
    let published_programs = programs
        .iter()
        .filter_map(|(path, _)| path.filter(|_| !options.public_only));
    for (from, is_program) in other_files
        .map(|path| (path, false))
        .chain(published_programs.map(|path| (path, true)))
    {
        let (to, bytes) = (relocate(from).display().to_string(), fs_err::read(from)?);
        if is_program {
            out.program(&to, &bytes)?;
        } else {
            out.file(&to, bytes)?;
        }
        kit.digests
            .insert(PathBuf::from(&to), out.digests[&to].clone());
    }
    if options.public_only {
        (kit.baseline, kit.reference_runner) = (None, None);
        kit.reference_tests.clear();
    }
    out.file(&published::index(id), serde_json::to_vec_pretty(&kit)?)
}
