//! Writes a handout: a copy of the grader and the course that contains no solutions.
//!
//! ```text
//! README.md, GUIDE.md   the first commands and the student guide, in the handout's language
//! repository/           the starting repository, as `init` writes it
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
use std::path::Path;
use std::sync::Arc;

use crate::leaks;
use crate::repository::lints;
use moulinette_compile::context::{Context, Environment};
use moulinette_compile::interface;
use moulinette_course::catalog::Catalog;
use moulinette_course::files::handout::{
    Handout, HandoutIndex, INDEX, INDEX_DIGEST, Options, PublishedExercise,
};
use moulinette_course::starters::portable_manifest;
use moulinette_course::{Course, catalog, config};
use moulinette_host::toolchain::pinned;
use moulinette_model::ids::CheckKind;
use moulinette_model::language::{Language, Text};
use moulinette_model::lint::Tool;

pub mod archive;
pub mod classroom50;
mod error;
pub mod gradescope;
mod kit;
mod pages;
mod phrases;
mod reduce;
mod rubric;
mod sources;
mod staging;
mod starting_repository;
mod writer;

pub use error::HandoutError;
use sources::Crates;
pub use staging::{Staging, StagingError};
use writer::Writer;

/// The parts of a handout that do not come from the course.
pub struct Materials {
    /// The executable that students get, without any course.
    pub program: Vec<u8>,
    /// The student guide, as the Markdown page of the manual.
    pub guide: Text,
    /// The language that the handout speaks, unless the student asks for another.
    pub language: Language,
}

/// The result of [`write()`].
pub struct Written {
    /// The opened handout.
    pub handout: Handout,
    /// The problems of the starting repository, for the instructor.
    pub warnings: Vec<String>,
}

/// Writes the handout of `exercises` into the empty directory `root`. `options` says which checks
/// and rubrics the handout includes.
///
/// The exercises, with their compiled kits, come from [`moulinette_compile::prebuilt::prebuild`].
/// The index, `handout.json`, is written last, so that an interrupted handout is recognized as
/// incomplete.
pub fn write(
    root: &Path,
    materials: &Materials,
    env: &Environment,
    exercises: &[Context],
    options: Options,
) -> Result<Written, HandoutError> {
    let course = &env.course;
    // The handout has a compiled copy of each path crate of the course, even of a crate that no
    // starter uses. So fail if a path crate is part of a solution.
    for folder in course.path_crates() {
        portable_manifest::require_public(folder)?;
    }

    // Fail if a file that students get contains code of a solution.
    let with_kits = exercises
        .iter()
        .map(|context| (&*context.package, Some(&*context.kit)));
    leaks::require_none(course, with_kits)?;

    let mut out = Writer::new(root);
    out.write_program("bin/moulinette", &materials.program)?;

    // Make rustup select the compiler that built the kit, with the tools that the lints need, such
    // as clippy.
    let release = pinned::release(env.toolchain.version());
    let tools = Tool::needed_by(exercises.iter().flat_map(|context| context.package.lints()));
    let components = lints::components_line(&tools);
    let toolchain_file = format!("[toolchain]\nchannel = \"{release}\"\n{components}");
    out.write_file("rust-toolchain.toml", toolchain_file)?;

    let languages = catalog::read_rules(course)?.languages;
    sources::write_shared(&mut out, course)?;

    // Starters may share path crates, so their files are collected in `crates` and written once.
    let mut published = BTreeMap::new();
    let mut crates = Crates::default();
    for context in exercises {
        let entry = write_exercise(&mut out, &mut crates, course, context, &languages, options)?;
        published.insert(context.package.exercise.id.clone(), entry);
    }
    crates.write(&mut out)?;

    let mut index = HandoutIndex {
        toolchain: env.toolchain.version().to_owned(),
        glibc: out.glibc,
        kit_key: env.kit.key().to_owned(),
        language: materials.language,
        options,
        course_exercises: course.entries("exercises"),
        exercises: published,
        repository: BTreeMap::new(),
        files: out.digests.clone(),
    };

    // Load the course as a student would. The instructor then sees any error first, and the
    // starting repository can only have published files. The empty list selects all exercises.
    let unfinished = Handout {
        root: root.to_owned(),
        index: index.clone(),
        digest: String::new(),
    };
    let published_course = Course::from_handout(Arc::new(unfinished))?;
    let catalog = Catalog::read(&published_course, &[])?;

    // A handout with secret tests is not for students.
    let mut warnings = Vec::new();
    if !options.secret_tests {
        warnings = starting_repository::write(root, &published_course, &catalog, &index)?;
        index.repository = starting_repository::digests(root)?;

        pages::write(&mut out, &index, &catalog.rules, &tools, &materials.guide)?;
        index.files = out.digests.clone();
    }

    write_index(&mut out, &index)?;
    let handout = Handout::open(root)?;
    Ok(Written { handout, warnings })
}

/// Writes the sources, tests, kit and rubric of one exercise into the handout. Adds the starter and
/// its path crates to `crates`, which the caller writes later. `context` holds the exercise and its
/// compiled kit. Returns the exercise's description for the handout's index, `handout.json`.
fn write_exercise(
    out: &mut Writer<'_>,
    crates: &mut Crates,
    course: &Course,
    context: &Context,
    languages: &[Language],
    options: Options,
) -> Result<PublishedExercise, HandoutError> {
    let whole = &context.package;
    let id = &whole.exercise.id;
    let reduced = reduce::package(whole, options)?;

    sources::write_exercise(out, course, whole, languages)?;
    for (path, bytes) in reduced.suite.publish(id) {
        out.write_course_file(&path, bytes)?;
    }
    for (language, entries) in phrases::select(course, &reduced, !options.public_only) {
        let path = config::phrases::path(id, language);
        if course.bytes(&path).is_some() {
            let text = toml::to_string(&entries).expect("phrases are strings");
            out.write_course_file(&path, text)?;
        }
    }
    crates.add_starter(course, whole, languages)?;
    kit::write(out, &reduced, &context.kit, options)?;

    // Unless the instructor publishes the full rubrics, remove the private details of the criteria.
    let criteria = if options.full_rubrics {
        reduced.rubric.criteria().to_vec()
    } else {
        rubric::redact(reduced.rubric.criteria())
    };
    let rubric = rubric::to_toml(&reduced.rubric, &criteria)?;
    out.write_course_file(&format!("rubrics/{id}.toml"), rubric)?;

    // Hidden checks and budgets count for the official mark even if this handout leaves them out,
    // so the whole exercise is consulted.
    let mut kinds = whole.checks.iter().map(|check| check.id.kind());
    let is_judged = kinds.any(|kind| matches!(kind, CheckKind::Hidden | CheckKind::Budget));

    Ok(PublishedExercise {
        key: reduced.key,
        checks: reduced.checks,
        practice_checks: reduced.practice_checks,
        parts: reduced.parts,
        omitted_tests: reduce::count_omitted_tests(whole, options),
        is_judged,
        changed_signatures: interface::changed_signatures(course, whole),
    })
}

/// Writes the handout's `index` as `handout.json`, and then a file with the digest of the index.
fn write_index(out: &mut Writer<'_>, index: &HandoutIndex) -> Result<(), HandoutError> {
    let json = serde_json::to_vec_pretty(index)?;

    out.write_file(INDEX, &json)?;
    out.write_file(INDEX_DIGEST, format!("{}\n", blake3::hash(&json)))
}
