//! The crates that students have added. A mark waits until the instructor allows or refuses them.
//!
//! An allowed crate is stored in the course, since grading needs it. A refusal is stored in the
//! class, and only makes the existing results count.

use std::collections::BTreeSet;

use toml::{Table, Value};

use crate::{Class, Record, Remark, RemarkKind, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_course::manifest::table_at;
use moulinette_model::crates::{CrateRequest, RequestKind};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_score::scorecard::Scorecard;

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

    fn requests_of(&self, upload: &Upload) -> Requests {
        // An upload with damaged results is graded again in any case.
        let mut requests = Requests::new();
        if !self.overview(upload).requests_crates {
            return requests;
        }
        let Ok(Some(Record::Graded(grading))) = self.read_results(upload) else {
            return requests;
        };

        for (id, run) in &grading.exercises {
            if self.state.settings.exercises.contains_key(id) {
                let listed = CrateRequest::list_in(&run.results).into_iter();
                requests.extend(listed.map(|it| (id.clone(), it)));
            }
        }
        requests
    }
}

/// Returns a question to the instructor for each crate that `card` requests.
pub(crate) fn ask_about_crates(card: &Scorecard) -> Vec<Remark> {
    let mut questions = Vec::new();
    for exercise in &card.exercises {
        questions.extend(
            exercise
                .crate_requests()
                .filter_map(|it| ask(&exercise.id, &it)),
        );
    }
    questions
}

fn ask(id: &ExerciseId, request: &CrateRequest) -> Option<Remark> {
    let id = id.as_str();
    let problem = match request.kind() {
        RequestKind::Crate => msg!("remark-crate", id = id),
        RequestKind::Folder => msg!("remark-folder", id = id),
        RequestKind::OtherSource => msg!("remark-source", id = id),
        RequestKind::Excluded => msg!("remark-excluded-crate", id = id),
        RequestKind::Edition => msg!("remark-edition", id = id),
        RequestKind::BuildScript => msg!("remark-build-script", id = id),
        RequestKind::LaterRust => msg!("remark-later-rust", id = id),
        RequestKind::OtherPlatform => msg!("remark-other-platform", id = id),
        RequestKind::LaterRelease => return None,
    };

    let option = format!("`--refuse-crate {request}`");
    let step = if request.is_from_registry() {
        let name = request.name_to_allow();
        msg!("remark-allow-crate", name = name, option = option)
    } else {
        msg!("remark-refuse-crate", option = option)
    };
    let text = msg!("joined", first = problem, second = step);
    Some(Remark::new(RemarkKind::Provisional, text))
}

/// Returns the text of the `manifest` of an exercise's extra crates, with `request` added. A crate
/// that is listed already gains the requested features, and a later release.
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
    let key = format!("{package}-v{}", request.series()).replace('.', "_");
    let entry = table_at(&mut manifest, &["dependencies", &key]);

    let mut features = features.clone();
    let listed = entry
        .get("features")
        .and_then(Value::as_array)
        .into_iter()
        .flatten();
    features.extend(listed.filter_map(Value::as_str).map(str::to_owned));

    entry.insert("package".to_owned(), package.as_str().into());
    let listed_version = entry.entry("version").or_insert(version.as_str().into());
    let listed_release = listed_version.as_str().and_then(|it| it.parse().ok());
    if request.later_release() > listed_release {
        *listed_version = version.as_str().into();
    }
    entry.insert("features".to_owned(), Vec::from_iter(features).into());
    Ok(manifest.to_string())
}
