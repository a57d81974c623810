//! Things to examine that are built as one program, since they differ in nothing but what functions do: the reference and its mutants, a
//! sample and what was made of it.

use std::sync::OnceLock;

use super::metamutant::Metamutant;
use crate::course::catalog::Package;
use crate::examine::{Assembly, ExamineError, Examiner, Scope};
use crate::model::ids::CheckId;
use crate::submission::load::Sources;

/// More are built as several programs: the versions of one are examined while the next one is compiled.
const TOGETHER: usize = 60;
/// Fewer are built sooner one by one.
const FEWEST: usize = 2;

/// One of those things.
#[derive(Clone, Copy)]
pub(super) struct Member<'t> {
    /// Names it among all.
    pub number: usize,
    pub sources: &'t Sources,
    /// The checks that it is for; all of them if it does not say.
    pub checks: Option<&'t [CheckId]>,
}

/// Members that are built when the first of them is wanted.
pub(super) struct Family<'t> {
    examiner: &'t Examiner<'t>,
    package: &'t Package,
    base: &'t Sources,
    members: Vec<Member<'t>>,
    /// Nothing if they cannot be built together.
    built: OnceLock<Option<(Metamutant<'t>, Assembly)>>,
}

impl<'t> Family<'t> {
    /// The families among some members: first those that are like the reference, then those that are like one of them.
    pub fn of(
        examiner: &'t Examiner<'t>,
        package: &'t Package,
        reference: &'t Sources,
        mut members: Vec<Member<'t>>,
    ) -> Vec<Self> {
        let (mut families, mut base) = (Vec::new(), reference);
        loop {
            let all = members.iter().map(|member| (member.number, member.sources));
            let versions = Metamutant::of(base, &package.exercise.entry, all);
            let (alike, others): (Vec<_>, Vec<_>) = members.iter().partition(|member| versions.has(member.number));
            let large = alike.chunks(TOGETHER).filter(|members| members.len() >= FEWEST);
            families.extend(large.map(|members| Self {
                examiner,
                package,
                base,
                members: members.to_vec(),
                built: OnceLock::new(),
            }));
            let Some(first) = others.first() else {
                return families;
            };
            base = first.sources;
            members = others;
        }
    }

    /// Whether something is one of these.
    pub fn has(&self, number: usize) -> bool {
        self.members.iter().any(|member| member.number == number)
    }

    /// Builds the program now.
    pub fn prepare(&self) {
        self.program(usize::MAX);
    }

    /// The program that holds a member. Nothing if that has to be built on its own.
    pub fn program(&self, number: usize) -> Option<&Assembly> {
        // What fails here for a reason of this machine fails again, and is reported, when they are built one by one.
        let build = || self.build().unwrap_or_default();
        let (held, assembly) = self.built.get_or_init(build).as_ref()?;
        held.has(number).then_some(assembly)
    }

    fn build(&self) -> Result<Option<(Metamutant<'t>, Assembly)>, ExamineError> {
        let members = self.members.iter().map(|member| (member.number, member.sources));
        let mut all = Metamutant::of(self.base, &self.package.exercise.entry, members);
        let checks: Option<Vec<&[CheckId]>> = self.members.iter().map(|member| member.checks).collect();
        let scope = checks.map_or(Scope::Unmeasured, |checks| Scope::Only(checks.concat()));
        while all.len() >= FEWEST {
            match self.examiner.assemble(self.package, all.sources(), &scope)? {
                Ok(assembly) => return Ok(Some((all, assembly))),
                Err(errors) if all.leave_out(&errors) => {}
                Err(_) => break,
            }
        }
        Ok(None)
    }
}
