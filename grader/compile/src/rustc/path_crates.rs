//! Compiles the student's path crates, and the course's path crates that depend on them.

use super::restrictions::write_sources;
use super::{BuildError, Builder, Compiled, Crates, Emit};
use crate::kit::{ExerciseKit, Library, Rebuilt};
use moulinette_course::suite::Suite;
use moulinette_model::exercise::Module;
use moulinette_model::verdict::{Finding, FindingKind};
use moulinette_submission::policy::{self, Admission, Admitted};

impl Builder<'_> {
    /// Compiles the kit's [`Rebuilt`] crates for the submission `admitted`, and returns the
    /// findings in the student's crates. The inner error is the outcome of a crate that fails.
    pub(super) fn compile_path_crates(
        &self,
        admitted: &Admitted,
    ) -> Result<Result<Vec<Finding>, Compiled>, BuildError> {
        let mut findings = Vec::new();
        for rebuilt in &self.kit.rebuilt {
            let given = admit_given(rebuilt, admitted);
            let Some(code) = rebuilt.find_in(admitted).or(given.as_ref()) else {
                let problem = format!("the starter must depend on `{}` too", rebuilt.name);
                return Err(self.checks_error(&problem, Vec::new()));
            };

            let mut outcome = self.compile_path_crate(rebuilt, code)?;
            let files: Vec<&mut String> = match &mut outcome {
                Ok(findings)
                | Err(Compiled::Refused(findings) | Compiled::Built { findings, .. }) => {
                    findings.iter_mut().map(|it| &mut it.file).collect()
                }
                Err(Compiled::Rejected(errors)) => {
                    errors.iter_mut().map(|it| &mut it.file).collect()
                }
            };
            // The compiler's own messages name the crate already.
            let prefix = format!("{}/", rebuilt.name);
            for file in files.into_iter().filter(|it| !it.starts_with(&prefix)) {
                file.insert_str(0, &prefix);
            }

            // The warnings of an earlier lab have counted in that lab.
            let is_added = admitted
                .added_crates()
                .any(|(name, _)| *name == rebuilt.name);
            let counts = |finding: &Finding| is_added || finding.kind == FindingKind::Policy;
            match outcome {
                Ok(own) if given.is_none() => findings.extend(own.into_iter().filter(counts)),
                Ok(_) => {}
                Err(failure) => return Ok(Err(failure)),
            }
        }
        Ok(Ok(findings))
    }

    /// Compiles `code` as the library `rebuilt`, like the library of an exercise.
    fn compile_path_crate(
        &self,
        rebuilt: &Rebuilt,
        code: &Admitted,
    ) -> Result<Result<Vec<Finding>, Compiled>, BuildError> {
        if let Some(error) = &code.manifest().error {
            return Ok(Err(Compiled::Rejected(vec![error.clone()])));
        }

        let suite = Suite {
            package: rebuilt.library.package.clone(),
            crate_name: rebuilt.library.name.clone(),
            targets: self.suite.targets.clone(),
            cargo: self.suite.cargo.clone(),
            ..Suite::default()
        };
        let mut kit = ExerciseKit {
            allowed: rebuilt.dependencies.clone(),
            generated: rebuilt.generated.clone().filter(|folder| folder.is_dir()),
            script_cfgs: rebuilt.cfgs.clone(),
            script_env: rebuilt.script_env.clone(),
            subject: Some(Box::new(rebuilt.clone())),
            ..self.kit.clone()
        };

        let is_compiled = |library: &Library| {
            let mut before = self
                .kit
                .rebuilt
                .iter()
                .take_while(|it| it.name != rebuilt.name);
            !library.is_rebuilt || before.any(|it| it.library.path == library.path)
        };
        kit.allowed.retain(is_compiled);
        kit.general.retain(is_compiled);

        let builder = Builder {
            suite: &suite,
            kit: &kit,
            ..*self
        };

        let root = self.directory.join("path-crates").join(&rebuilt.name);
        // The directory of `watch` may still have files that the student has deleted since.
        let _ = fs_err::remove_dir_all(&root);
        write_sources(&root, code.sources(), code)?;

        let library = builder.units(code, &root, Emit::Code)[0];
        builder.compile_unit(code, library, &mut Crates::default())
    }
}

/// Prepares the build of `rebuilt`, if that is a crate of the course. The course's own code may be
/// unsafe.
fn admit_given(rebuilt: &Rebuilt, submission: &Admitted) -> Option<Admitted> {
    let (entry, sources) = rebuilt.given.as_ref()?;
    let mut settings = submission.exercise().for_dependency(entry);
    settings.allows.push(Module::Unsafe);

    match policy::scan(sources.clone(), &settings) {
        Admission::Admitted(admitted) => Some(admitted),
        Admission::Refused(_) => None,
    }
}
