//! `moulinette kit`: what is compiled once.

use std::fs;

use clap::Subcommand;

use super::{CliError, Common, Exit, output, selection, session};
use crate::build::context::Context;
use crate::model::ids::ExerciseId;
use crate::run::RunOptions;
use sandbox::SandboxMode;

/// What to do with the kit.
#[derive(Debug, Subcommand)]
pub enum KitAction {
    /// Build it now, so that grading needs no network
    Build {
        /// For which exercises [default: all]
        exercises: Vec<ExerciseId>,
    },
    /// Say what is built
    Status,
    /// Remove all kits; the next grading builds what it needs
    Clean,
}

/// Runs `moulinette kit`.
pub(super) fn run(action: &KitAction, common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let machine = session::Machine::new(common, SandboxMode::Auto)?;
    let kit = machine.kit(&course);
    match action {
        KitAction::Build { exercises } => {
            let catalog = selection::catalog(&course, exercises, common)?;
            let grader = machine.into_grader(course, common, None, RunOptions::default(), false);
            let queue = grader.env.scheduler.queue();
            for package in catalog.packages.values() {
                session::run_interruptible(&grader, Context::prepare(&grader.env, package, &queue))??;
            }
            output::print(&format!(
                "the kit of {} exercises is complete: {}",
                catalog.packages.len(),
                kit.directory().display()
            ))?;
        }
        KitAction::Status => {
            let selected = selection::exercises(&course, &[], common)?;
            let mut text = format!("kit {}\ndirectory {}\n", kit.key(), kit.directory().display());
            for name in course.entries("exercises") {
                let Ok(id) = name.parse::<ExerciseId>() else { continue };
                if !selected.is_empty() && !selected.contains(&id) {
                    continue;
                }
                let state = if kit.find(&course, &id).is_some() {
                    "complete"
                } else {
                    "not built"
                };
                text += &format!("{id}  {state}\n");
            }
            output::print(&text)?;
        }
        KitAction::Clean => {
            let all = machine.cache.join("kit");
            if all.exists() {
                fs::remove_dir_all(&all)
                    .map_err(|error| CliError::Failed(format!("cannot remove `{}`: {error}", all.display())))?;
            }
            output::print(&format!("removed `{}`", all.display()))?;
        }
    }
    Ok(Exit::Done)
}
