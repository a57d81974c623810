//! Mutant batches: cases that differ only in function bodies are compiled into one binary, which
//! selects a version at start-up. This saves one compilation per mutant.

use std::sync::Arc;

use tokio::sync::OnceCell;

use super::metamutant::{Metamutant, VERSION};
use moulinette_compile::rustc::Executable;
use moulinette_course::catalog::Package;
use moulinette_engine::grade::{Build, BuildMode, BuildStage, Grader};
use moulinette_engine::run::{RunError, RunOptions};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;
use moulinette_model::verdict::{Finding, Verdict};
use moulinette_submission::load::Sources;

/// Larger groups are split, so that one batch runs while the next is compiled.
const MAX_MEMBERS: usize = 60;
const MIN_MEMBERS: usize = 2;

/// The runner of a batch, and the number that selects a case in it.
pub(super) type Version = (Arc<Executable>, usize);

/// A case that may be compiled in a batch.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    /// The index of the case, which is also its version number in the binary.
    pub number: usize,
    pub sources: &'a Sources,
    /// The checks that a mutant needs. `None` for a case that needs all checks and its findings.
    pub checks: Option<&'a [CheckId]>,
}

/// Cases that share a binary, which is built on first use.
pub(super) struct Batch<'a> {
    grader: &'a Grader,
    package: &'a Package,
    base: &'a Sources,
    members: Vec<Member<'a>>,
    /// `None` if the members do not compile together.
    binary: OnceCell<Option<Binary<'a>>>,
}

struct Binary<'a> {
    versions: Metamutant<'a>,
    stage: BuildStage<'a>,
    build: Build,
}

impl<'a> Batch<'a> {
    /// Groups members into batches: first the variants of the reference, then those of each other.
    pub fn group(
        grader: &'a Grader,
        package: &'a Package,
        reference: &'a Sources,
        mut members: Vec<Member<'a>>,
    ) -> Vec<Self> {
        let (mut batches, mut base) = (Vec::new(), reference);
        loop {
            let all = members.iter().map(|member| (member.number, member.sources));
            let versions = Metamutant::of(base, &package.exercise.entry, all);
            let (alike, others): (Vec<_>, Vec<_>) = members
                .iter()
                .partition(|member| versions.has(member.number));
            let groups = alike
                .chunks(MAX_MEMBERS)
                .filter(|members| members.len() >= MIN_MEMBERS);
            batches.extend(groups.map(|members| Self {
                grader,
                package,
                base,
                members: members.to_vec(),
                binary: OnceCell::new(),
            }));
            let Some(first) = others.first() else {
                return batches;
            };
            base = first.sources;
            members = others;
        }
    }

    /// Runs the public and hidden checks in `scope` on case `number`. Returns `None` if the case is
    /// not in this batch or must be compiled separately.
    pub async fn check(
        &self,
        number: usize,
        scope: &Scope,
        seed: u64,
    ) -> Result<Option<RunResults>, RunError> {
        let Some(member) = self.members.iter().find(|member| member.number == number) else {
            return Ok(None);
        };
        let binary = self.binary.get_or_try_init(|| self.build()).await?.as_ref();
        let Some(Binary { stage, build, .. }) = binary.filter(|binary| binary.versions.has(number))
        else {
            return Ok(None);
        };
        let Some(findings) = Self::findings(stage, member).await? else {
            return Ok(None);
        };
        let options = RunOptions {
            seed,
            env: vec![(VERSION.into(), number.to_string().into())],
            ..self.grader.options.clone()
        };
        match build.run_checks(scope, &options).await? {
            // A check that did not compile may have been broken by another member.
            RunResults::Graded { checks, .. }
                if checks
                    .iter()
                    .all(|check| check.verdict != Verdict::NotCompiled) =>
            {
                Ok(Some(RunResults::Graded { checks, findings }))
            }
            _ => Ok(None),
        }
    }

    /// Returns the runner of case `number`, if it has been built in this batch.
    pub fn version(&self, number: usize) -> Option<Version> {
        let binary = self
            .binary
            .get()?
            .as_ref()
            .filter(|binary| binary.versions.has(number))?;
        Some((binary.build.programs.runner.clone()?, number))
    }

    /// Returns the member's own findings, or `None` if it is refused or does not compile alone.
    async fn findings(
        stage: &BuildStage<'_>,
        member: &Member<'_>,
    ) -> Result<Option<Vec<Finding>>, RunError> {
        if member.checks.is_some() {
            return Ok(Some(Vec::new()));
        }
        Ok(stage.lint(member.sources.clone()).await?.ok())
    }

    /// Builds the binary, leaving out members until the rest compile.
    async fn build(&self) -> Result<Option<Binary<'a>>, RunError> {
        let stage = BuildStage::new(self.grader, self.package);
        let members = self
            .members
            .iter()
            .map(|member| (member.number, member.sources));
        let mut versions = Metamutant::of(self.base, &self.package.exercise.entry, members);
        let checks: Option<Vec<&[CheckId]>> =
            self.members.iter().map(|member| member.checks).collect();
        let scope = checks.map_or(Scope::Unmeasured, |checks| Scope::Only(checks.concat()));
        while versions.len() >= MIN_MEMBERS {
            match stage
                .build(versions.sources(), BuildMode::Clean(&scope))
                .await?
            {
                Ok(build) => {
                    return Ok(Some(Binary {
                        versions,
                        stage,
                        build,
                    }));
                }
                Err(RunResults::BuildFailed { errors, .. }) if versions.leave_out(&errors) => {}
                Err(_) => break,
            }
        }
        Ok(None)
    }
}
