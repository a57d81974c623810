//! Finds every line of a crate that has an error. A failed build reports only the first few errors.

use std::path::Path;

use sandbox::Job;

use super::restrictions::write_sources;
use super::{BuildError, Builder, CRATE, Crates, Emit};
use crate::diagnostics;
use moulinette_submission::policy::Admitted;

/// The file and the line of each error. An error outside the submission's files has an empty path.
type Places = Vec<(String, u32)>;

impl Builder<'_> {
    /// Type-checks the library, the programs and the work files of `admitted`, and returns the
    /// places of the errors. Nothing else is checked if the library has errors.
    pub(crate) fn locate_errors(&self, admitted: &Admitted) -> Result<Places, BuildError> {
        let root = self.directory.join(CRATE);
        write_sources(&root, admitted.sources(), admitted)?;

        if self.compile_path_crates(admitted)?.is_err() {
            return Ok(vec![(String::new(), 0)]);
        }

        let mut crates = Crates::default();
        let mut places = Vec::new();
        for unit in self.units(admitted, &root, Emit::Metadata) {
            let job = self.unit_job(admitted, unit, &crates);
            places.extend(self.places_of_errors(admitted, job, &self.output(unit))?);

            let is_library = unit.program.is_none();
            if is_library && !places.is_empty() {
                return Ok(places);
            }
            self.add_output(unit, &mut crates)?;
        }

        for target in &self.suite.targets {
            if self.suite.work_roots.contains(&target.path) {
                let (mut job, output) = self.work_check_job(admitted, &crates, target);
                job.args.push("--cfg=test".into());
                places.extend(self.places_of_errors(admitted, job, &output)?);
            }
        }
        Ok(places)
    }

    fn places_of_errors(
        &self,
        admitted: &Admitted,
        job: Job,
        output: &Path,
    ) -> Result<Places, BuildError> {
        let root = self.directory.join(CRATE);
        let (_, messages) = self.run_lowering_lints(job, admitted.sources(), output)?;

        let mut places = Vec::new();
        for error in messages.iter().filter(|message| message.is_error()) {
            let (file, line, _) = diagnostics::own_location(error, &root).unwrap_or_default();
            places.push((file, line));
        }
        Ok(places)
    }
}
