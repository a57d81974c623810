//! Mutant batches: cases that differ only in function bodies are compiled into one binary, which
//! selects a version at start-up. This saves one compilation per mutant.

use std::ffi::OsString;
use std::sync::Arc;

use tokio::sync::OnceCell;

use super::metamutant::{self, Metamutant};
use moulinette_compile::programs::find_placeholders;
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildPhase, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::{Finding, Verdict};
use moulinette_submission::load::Sources;

/// The largest number of crates, such as mutants, that are compiled into one binary. A larger group
/// is split, so that one binary runs while the next is compiled.
const MAX_MEMBERS: usize = 60;
/// The smallest number of crates that are compiled into one binary. A smaller batch would save no
/// compilation.
const MIN_MEMBERS: usize = 2;

/// One of several crates, such as mutants, that were compiled into a shared runner: the runner, and
/// the number that selects this crate's code.
#[derive(Clone)]
pub(super) struct Version {
    pub(super) runner: Arc<Executable>,
    pub(super) number: usize,
}

impl Version {
    /// Returns the environment variables that make the shared runner execute this crate's code.
    pub(super) fn environment(&self) -> Vec<(OsString, OsString)> {
        metamutant::select([self.number])
    }
}

/// A crate to verify, such as a mutant, that may be compiled into one binary with similar crates.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    /// The crate's index among the crates to verify. The same number selects its code in the shared
    /// binary.
    pub(super) number: usize,
    pub(super) sources: &'a Sources,
    /// The checks whose programs the crate needs.
    pub(super) scope: &'a Scope,
    /// Whether the crate's own compiler warnings are needed, which does not hold for a mutant.
    pub(super) needs_findings: bool,
}

/// The batches of an exercise. A batch is a group of similar crates, such as mutants, that `verify`
/// compiles into one binary. A crate is in at most one batch.
pub(super) struct Batches<'a>(Vec<Batch<'a>>);

impl<'a> Batches<'a> {
    /// Groups `members` into batches, each of which is later compiled into one binary to save time.
    /// The variants of the `reference` are grouped first, then the variants of the first member
    /// that is left, and so on. A member that resembles no other is in no batch.
    ///
    /// A member is a crate that `verify` must grade, such as a mutant. A member is a *variant* of a
    /// base crate if the two differ only in function bodies. A large group is split into several
    /// batches, and a group that is too small to save any work gets none.
    pub(super) fn group(
        grader: &'a Grader,
        package: &'a Package,
        reference: &'a Sources,
        members: Vec<Member<'a>>,
    ) -> Self {
        let mut batches = Vec::new();
        let mut base = reference;
        let mut remaining = members;
        loop {
            let variants = combine_variants(base, &remaining);
            let (alike, others): (Vec<_>, Vec<_>) = remaining
                .iter()
                .partition(|member| variants.has(member.number));

            for group in alike.chunks(MAX_MEMBERS) {
                if group.len() >= MIN_MEMBERS {
                    batches.push(Batch {
                        grader,
                        package,
                        base,
                        members: group.to_vec(),
                        binary: OnceCell::new(),
                    });
                }
            }

            // The first member that is left becomes the next base. It is a variant of itself, so
            // the next round removes at least that member, and the loop ends.
            let Some(next) = others.first() else {
                return Self(batches);
            };
            base = next.sources;
            remaining = others;
        }
    }

    /// Runs the public and hidden checks in `scope` on the crate with the index `number`, using the
    /// binary of its batch. Returns `None` if the crate must be compiled separately.
    pub(super) async fn check(
        &self,
        number: usize,
        scope: &Scope,
        options: &RunOptions,
    ) -> Result<Option<RunResults>, RunError> {
        for batch in &self.0 {
            if let Some(member) = batch.members.iter().find(|member| member.number == number) {
                return batch.check(member, scope, options).await;
            }
        }
        Ok(None)
    }

    /// Returns the shared runner that contains the crate with the index `number`, if that crate has
    /// been built in a batch.
    pub(super) fn version(&self, number: usize) -> Option<Version> {
        for batch in &self.0 {
            if let Some(Some(binary)) = batch.binary.get()
                && binary.versions.has(number)
            {
                let runner = binary.build.programs.runner.clone()?;
                return Some(Version { runner, number });
            }
        }
        None
    }
}

/// Combines into one crate the `members` that differ from `base` only in function bodies.
fn combine_variants<'a>(base: &'a Sources, members: &[Member<'_>]) -> Metamutant<'a> {
    let versions = members.iter().map(|member| (member.number, member.sources));
    Metamutant::of(base, versions)
}

/// A group of similar crates, such as mutants, that share one binary, which is built on first use.
struct Batch<'a> {
    grader: &'a Grader,
    package: &'a Package,
    base: &'a Sources,
    members: Vec<Member<'a>>,
    /// The compiled batch, which is `None` if the members do not compile together.
    binary: OnceCell<Option<Binary<'a>>>,
}

/// The binary into which the similar crates of one batch were compiled together.
struct Binary<'a> {
    versions: Metamutant<'a>,
    phase: BuildPhase<'a>,
    build: Build,
}

impl<'a> Batch<'a> {
    /// Runs the checks in `scope` on one `member` of the batch. A batch is a group of crates, such
    /// as mutants, that differ only in function bodies and share one binary, which is built on
    /// first use. Returns `None` if the results could differ from those of a separate build, which
    /// the caller must then make.
    async fn check(
        &self,
        member: &Member<'_>,
        scope: &Scope,
        options: &RunOptions,
    ) -> Result<Option<RunResults>, RunError> {
        let Some(binary) = self.binary.get_or_try_init(|| self.build()).await? else {
            return Ok(None);
        };
        // A member whose code did not compile with the others was left out of the binary.
        if !binary.versions.has(member.number) {
            return Ok(None);
        }

        // Findings, such as warnings, must come from the member's own sources, not the combined
        // ones.
        let Some(findings) = binary.lint_alone(member).await? else {
            return Ok(None);
        };

        // Code that does not compile may belong to another member, so such results are not kept.
        let programs = &binary.build.programs;
        let is_whole = programs.has_plain_runner() && programs.has_plain_tests();

        // An environment variable makes the shared binary run the code of this member.
        let options = RunOptions {
            env: metamutant::select([member.number]),
            reuse: if is_whole {
                options.reuse.clone()
            } else {
                options.reuse.detach()
            },
            ..options.clone()
        };
        let mut build = Build {
            context: binary.build.context.clone(),
            programs: binary.build.programs.clone(),
        };
        build.programs.placeholders = find_placeholders(&self.package.exercise, member.sources);

        let results = build.run_checks(scope, &options).await?;
        let RunResults::Graded { checks, .. } = results else {
            return Ok(None);
        };

        // A check that did not compile may have been broken by another member.
        if checks
            .iter()
            .any(|check| check.verdict == Verdict::NotCompiled)
        {
            return Ok(None);
        }
        Ok(Some(RunResults::graded(checks, findings)))
    }

    /// Compiles the members of the batch, crates that differ only in function bodies, into one
    /// binary. Leaves out members until the rest compile. Returns `None` if too few are left, or if
    /// no member is to blame for the failure.
    async fn build(&self) -> Result<Option<Binary<'a>>, RunError> {
        let phase = BuildPhase::new(self.grader, self.package);
        let scope = self.scope();

        let mut versions = combine_variants(self.base, &self.members);

        while versions.len() >= MIN_MEMBERS {
            match phase
                .build(versions.sources(), BuildMode::Clean(&scope))
                .await?
            {
                Ok(build) => {
                    return Ok(Some(Binary {
                        versions,
                        phase,
                        build,
                    }));
                }
                Err(RunResults::BuildFailed { errors, .. }) => {
                    // Remove the members whose function bodies the errors point to, and try again.
                    let places = errors.into_iter().map(|error| (error.file, error.line));
                    let has_removed_any = versions.leave_out(&places.collect::<Vec<_>>());
                    if !has_removed_any {
                        break;
                    }
                }
                Err(_) => break,
            }
        }
        Ok(None)
    }

    /// Returns the checks that any crate of the batch needs.
    fn scope(&self) -> Scope {
        let is_needed = |id: &CheckId| self.members.iter().any(|it| it.scope.contains(id));
        let ids = self.package.checks.iter().map(|check| check.id.clone());
        Scope::Only(ids.filter(is_needed).collect())
    }
}

impl Binary<'_> {
    /// Returns the findings, such as warnings, for the sources of one `member` of the batch alone.
    /// Returns `None` if those sources are refused or do not compile. A mutant needs no findings,
    /// so it is not linted.
    async fn lint_alone(&self, member: &Member<'_>) -> Result<Option<Vec<Finding>>, RunError> {
        if !member.needs_findings {
            return Ok(Some(Vec::new()));
        }
        let linted = self.phase.lint(member.sources.clone()).await?;
        Ok(linted.ok())
    }
}
