//! A subject in this process: the driver linked with the reference.

use runner::wire::Answer;
use runner::{Driver, Protocol};

use crate::subject::{Subject, Transcript};

/// Runs scripts on worlds of this process.
pub struct InProcess<L: Protocol> {
    make: Driver<L>,
}

impl<L: Protocol> InProcess<L> {
    /// On worlds from `make`.
    pub fn new(make: Driver<L>) -> Self {
        Self { make }
    }
}

impl<L: Protocol> Subject<L> for InProcess<L> {
    fn run_all(&mut self, scripts: &[Vec<L::Step>]) -> Vec<Transcript<L::Response>> {
        let run = |script: &Vec<L::Step>| {
            let mut answers: Vec<Answer<L::Response>> = Vec::new();
            let gave_up = runner::perform::<L>(self.make, script.clone(), |answer| answers.push(answer));
            Transcript {
                answers,
                ending: None,
                gave_up,
            }
        };
        scripts.iter().map(run).collect()
    }
}
