//! The crates that students have added. A mark waits until the instructor allows or refuses them.
//!
//! An allowed crate is stored in the course, since grading needs it. A refusal is stored in the
//! class, and only makes the existing results count.

use std::collections::BTreeSet;

use toml::{Table, Value};

use crate::{Attention, Class, Concern, Record, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_course::manifest::table_at;
use moulinette_model::crates::CrateRequest;
use moulinette_model::ids::ExerciseId;
use moulinette_model::run_results::RunResults;

/// Missing crates, each with the exercise that lacks it.
pub type Requests = BTreeSet<(ExerciseId, CrateRequest)>;

impl Class {
    /// Returns the crates that any upload lacks, including the refused crates.
    pub fn crate_requests(&self) -> Requests {
        let uploads = self.uploads().into_iter();
        uploads.flat_map(|it| self.requests_of(it)).collect()
    }

    /// Makes the next grading run each upload again that lacked a crate which `catalog` now offers.
    pub fn discard_results_without_crates(&mut self, catalog: &Catalog) {
        let mut offered = catalog
            .packages
            .values()
            .flat_map(|it| &it.exercise.general_crates);
        if !offered.any(|it| it.is_extra) {
            return;
        }

        let is_served = |(id, request): &(ExerciseId, CrateRequest)| {
            let package = catalog.packages.get(id);
            package.is_some_and(|it| request.is_served_by(&it.exercise.general_crates))
        };
        for upload in Vec::from_iter(self.uploads().into_iter().cloned()) {
            if self.requests_of(&upload).iter().any(is_served) {
                self.start_new_grading(&upload);
            }
        }
    }

    /// Returns a question to the instructor for each crate that the mark of `record` waits for.
    pub(crate) fn ask_about_crates(&self, record: Option<&Record>) -> Vec<Attention> {
        let mut questions = Vec::new();
        for (id, request) in self.requests_in(record) {
            if self
                .state
                .refused_crates
                .iter()
                .any(|name| request.is_named_by(name))
            {
                continue;
            }

            let text = if request.version == CrateRequest::OTHER_SOURCE {
                format!(
                    "{id} needs a crate that is not from crates.io, and so cannot be allowed; wait \
                     for another upload, or give `cohort` the option `--refuse-crate {request}`"
                )
            } else {
                format!(
                    "{id} needs a crate that the course lacks; give `cohort` the option \
                     `--allow-crate {request}` or `--refuse-crate {request}`"
                )
            };
            questions.push(Attention::new(Concern::Pending, text));
        }
        questions
    }

    fn requests_of(&self, upload: &Upload) -> Requests {
        // An upload with damaged results is graded again in any case.
        self.requests_in(self.read_results(upload).ok().flatten().as_ref())
    }

    fn requests_in(&self, record: Option<&Record>) -> Requests {
        let mut requests = Requests::new();
        let Some(Record::Graded(grading)) = record else {
            return requests;
        };

        for id in self.state.settings.exercises.keys() {
            let findings = match grading.exercises.get(id).map(|run| &run.results) {
                Some(RunResults::BuildFailed { findings, .. }) => findings,
                // One of several programs lacks the crate.
                Some(RunResults::Graded { checks, findings })
                    if checks.iter().any(|it| !it.verdict.is_pass()) =>
                {
                    findings
                }
                _ => continue,
            };
            for request in findings.iter().filter_map(CrateRequest::from_finding) {
                requests.insert((id.clone(), request));
            }
        }
        requests
    }
}

/// Returns the text of the `manifest` of an exercise's extra crates, with `request` added. A crate
/// that is listed already gains the requested features.
///
/// # Errors
///
/// Fails if `manifest` is not TOML.
pub fn add_to_manifest(manifest: &str, request: &CrateRequest) -> Result<String, toml::de::Error> {
    let CrateRequest {
        package,
        version,
        features,
    } = request;
    let mut manifest: Table = manifest.parse()?;
    let key = format!("{package}-v{version}").replace('.', "_");
    let entry = table_at(&mut manifest, &["dependencies", &key]);

    let mut features = features.clone();
    let listed = entry
        .get("features")
        .and_then(Value::as_array)
        .into_iter()
        .flatten();
    features.extend(listed.filter_map(Value::as_str).map(str::to_owned));

    entry.insert("package".to_owned(), package.as_str().into());
    entry.entry("version").or_insert(version.as_str().into());
    entry.insert("features".to_owned(), Vec::from_iter(features).into());
    Ok(manifest.to_string())
}
