//! Checks that a broken guarantee is never nearly free, even in a side part.
//!
//! `tests/bugs/guarantees.toml` lists the mutants that do not cap, although they lose data, let
//! nodes disagree for good, or let two nodes lead.

use std::collections::BTreeMap;
use std::{fs, slice};

use clap::Args;
use moulinette_authoring::verify::mutants::Mutant;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_model::ids::CheckKind;
use serde::Deserialize;

use super::marks::{self, Work};
use super::{Options, Report, Setup};
use crate::Result;

/// The path of the list in the course.
const LIST: &str = "tests/bugs/guarantees.toml";

/// The highest mark of a mutant that breaks a guarantee.
const MAX_MARK: f64 = 95.0;

#[derive(Args)]
pub struct Guarantees {
    /// Print the mark and the failures of this mutant instead, listed or not; can be repeated
    #[arg(long = "mutant", value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    options: Options,
}

/// The mutants of one exercise that break a guarantee.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Listed {
    /// The names of the mutants that must not get more than [`MAX_MARK`].
    #[serde(default)]
    mutants: Vec<String>,
    /// The mutants whose part has too few points for that, each with the reason.
    #[serde(default)]
    in_small_parts: BTreeMap<String, String>,
}

impl Guarantees {
    /// Runs the experiment on the named exercises, or else on all that have listed mutants.
    pub fn run(&self) -> Result<()> {
        let path = self.options.course.join(LIST);
        let text = fs::read_to_string(path).map_err(|error| format!("{LIST}: {error}"))?;
        let list: BTreeMap<String, Listed> =
            toml::from_str(&text).map_err(|error| format!("{LIST}: {error}"))?;

        let mut setup = Setup::for_marks(&self.options)?;
        if !self.names.is_empty() {
            return setup.run(1, async |package| self.show(&setup, package).await);
        }

        let packages = &mut setup.catalog.packages;
        packages.retain(|id, _| list.contains_key(id.as_str()));
        setup.run(2, async |package| {
            check(&setup, package, &list[package.exercise.id.as_str()]).await
        })
    }

    /// Reports the marks and the failures of the named mutants.
    async fn show(&self, setup: &Setup, package: &Package) -> Result<Report> {
        let mut report = Report::default();
        let works = select(setup, package, &self.names, &mut report)?;
        let failures = marks::grade(setup, package, works).await?;

        for (name, failed) in self.names.iter().zip(failures) {
            let mark = marks::score(setup, package, &failed);
            let line = format!("{name} gets {}: {}", mark.percentage, mark.losses);
            report.details.push(line);
            let line = format!("  fails {}", marks::join(&failed));
            report.details.push(line);
        }
        report.summary = format!("{} mutants, without budgets", self.names.len());
        Ok(report)
    }
}

async fn check(setup: &Setup, package: &Package, listed: &Listed) -> Result<Report> {
    let mut names = listed.mutants.clone();
    names.extend(listed.in_small_parts.keys().cloned());

    let mut report = Report::default();
    let works = select(setup, package, &names, &mut report)?;
    let failures = marks::grade(setup, package, works).await?;

    for (name, failed) in names.iter().zip(failures) {
        let mark = marks::score(setup, package, &failed);
        let message = format!("{name} gets {}: {}", mark.percentage, mark.losses);

        match listed.in_small_parts.get(name) {
            Some(reason) => report.details.push(format!("exempt: {message}. {reason}")),
            None if mark.percentage <= MAX_MARK => report.details.push(message),
            None => {
                let line = format!("wrong: {message}; it fails {}", marks::join(&failed));
                report.problems.push(line);
            }
        }
    }
    report.summary = format!("{} mutants break a guarantee", names.len());
    Ok(report)
}

/// Returns the mutants with these `names`, in order. They run no budget, so their marks are upper
/// bounds.
fn select(
    setup: &Setup,
    package: &Package,
    names: &[String],
    report: &mut Report,
) -> Result<Vec<Work>> {
    // The mutants of extensions name checks that `package` lacks.
    let id = &package.exercise.id;
    let catalog = Catalog::read_with_extensions(&setup.grader.env.course, slice::from_ref(id))?;
    let all = setup.read_mutants(&catalog.packages[id], report);
    let checks = marks::list_checks(package, |kind| kind != CheckKind::Budget);

    let mut works = Vec::new();
    for name in names {
        let found = all.iter().find(|mutant| mutant.name() == name);
        let Some(case) = found.map(Mutant::case) else {
            let faults = report.problems.join("\n");
            return Err(format!("{id} has no valid mutant `{name}`\n{faults}").into());
        };
        works.push(Work {
            name: name.clone(),
            sources: case.sources,
            checks: checks.clone(),
        });
    }
    Ok(works)
}
