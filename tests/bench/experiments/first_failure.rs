//! Checks that a report leads to the cause: the failure that the report shows for a mutant belongs
//! to a requirement of the mutant's `caught_by`.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fs, slice};

use clap::Args;
use futures_util::future::try_join_all;
use moulinette_authoring::verify::mutants::Mutant;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Request;
use moulinette_model::ids::CheckId;
use moulinette_score::scorecard::{Audience, Scorecard};
use moulinette_submission::load::{LoadOutcome, Submission};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;

use super::{Options, Report, Setup, marks};
use crate::Result;

/// The smallest share of mutants whose report must lead to the cause, in percent.
const MIN_PERCENT: usize = 90;

#[derive(Args)]
pub struct FirstFailure {
    /// The number of mutants of each exercise
    #[arg(long, value_name = "N", default_value_t = 10)]
    mutants: usize,
    /// The seed that chooses the mutants
    #[arg(long, value_name = "N", default_value_t = 0)]
    seed: u64,
    /// Keep the scorecard of each mutant as DIR/exNN/MUTANT.json
    #[arg(long, value_name = "DIR")]
    keep: Option<PathBuf>,
    #[command(flatten)]
    options: Options,
}

/// The mutants that have been graded so far.
#[derive(Default)]
struct Tally {
    graded: Cell<usize>,
    /// The mutants whose report leads to the cause.
    hits: Cell<usize>,
}

impl FirstFailure {
    /// Runs the experiment on the named exercises, or else on all.
    pub fn run(&self) -> Result<()> {
        // The choice of a failure depends on the size of its counterexample.
        let mut setup = Setup::for_marks(&self.options)?;
        setup.grader.options.shrink = true;

        let tally = Tally::default();
        setup.run(2, async |package| self.check(&setup, package, &tally).await)?;

        let hits = tally.hits.get();
        let graded = tally.graded.get();
        let result = format!("{hits} of {graded} reports lead to the cause");
        if graded == 0 || hits * 100 < graded * MIN_PERCENT {
            return Err(format!("only {result}; at least {MIN_PERCENT} % must").into());
        }
        Ok(crate::print_table(&format!("{result}\n"))?)
    }

    async fn check(&self, setup: &Setup, package: &Package, tally: &Tally) -> Result<Report> {
        let mut report = Report::default();
        let mutants = self.choose(setup, package, &mut report)?;
        let cards = try_join_all(mutants.iter().map(|it| grade(setup, package, it))).await?;

        let mut hits = 0;
        for (mutant, card) in mutants.iter().zip(&cards) {
            self.keep_card(package, mutant, card)?;
            match describe_miss(package, mutant, card) {
                Some(miss) => report.details.push(miss),
                None => hits += 1,
            }
        }

        tally.hits.update(|earlier| earlier + hits);
        tally.graded.update(|earlier| earlier + mutants.len());
        report.summary = format!("{hits} of {}", mutants.len());
        Ok(report)
    }

    /// Chooses mutants of `package` at random. The mutants of extensions are left out.
    fn choose(&self, setup: &Setup, package: &Package, report: &mut Report) -> Result<Vec<Mutant>> {
        let id = &package.exercise.id;
        let catalog = Catalog::read_with_extensions(&setup.grader.env.course, slice::from_ref(id))?;
        let mut mutants = setup.read_mutants(&catalog.packages[id], report);

        let is_graded = |id: &CheckId| package.checks.iter().any(|check| check.id == *id);
        mutants.retain(|mutant| mutant.caught_by().iter().any(is_graded));

        mutants.shuffle(&mut StdRng::seed_from_u64(self.seed));
        mutants.truncate(self.mutants);
        Ok(mutants)
    }

    fn keep_card(&self, package: &Package, mutant: &Mutant, card: &Scorecard) -> Result<()> {
        let Some(directory) = &self.keep else {
            return Ok(());
        };

        let folder = directory.join(package.exercise.id.as_str());
        fs::create_dir_all(&folder)?;

        let path = folder.join(format!("{}.json", mutant.name()));
        Ok(fs::write(path, serde_json::to_vec(card)?)?)
    }
}

/// Grades `mutant` on all checks, and returns the scorecard that a student would get.
async fn grade(setup: &Setup, package: &Package, mutant: &Mutant) -> Result<Scorecard> {
    let id = &package.exercise.id;
    let sources = LoadOutcome::Received(mutant.case().sources);
    let submission = Submission {
        exercises: [(id.clone(), sources)].into(),
        is_single_exercise: true,
        ..Submission::default()
    };
    let request = Request {
        loaded: Some(Arc::new(submission)),
        ..Request::default()
    };

    let catalog = Arc::new(setup.catalog.clone());
    let card = setup.grader.grade(&catalog, &request).await?;
    if card.incomplete {
        return Err(format!("{id}: this host could not grade `{}`", mutant.name()).into());
    }
    Ok(card.for_audience(Audience::Student))
}

/// Says what the report on `mutant` shows, unless that failure belongs to a requirement of the
/// mutant's `caught_by`.
fn describe_miss(package: &Package, mutant: &Mutant, card: &Scorecard) -> Option<String> {
    let name = mutant.name();
    let exercise = &card.exercises[0];
    let Some(shown) = moulinette_report::find_shown_check(exercise) else {
        // If the mutant's fault is a `todo!()`, the report names that line in place of a failure.
        let has_placeholder = !exercise.unwritten.is_empty();
        return (!has_placeholder).then(|| format!("{name} shows no failure"));
    };

    let mut broken = BTreeSet::new();
    for check in &package.checks {
        if mutant.caught_by().contains(&check.id) {
            broken.extend(&check.requirements);
        }
    }

    let is_declared = mutant.caught_by().contains(&shown.id);
    if is_declared || shown.requirements.iter().any(|id| broken.contains(id)) {
        return None;
    }

    let declared = marks::join(mutant.caught_by());
    Some(format!("{name} shows {}, not {declared}", shown.id))
}
