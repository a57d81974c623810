//! Sagas (Garcia-Molina and Salem 1987): a chain of local steps, each with a way to undo it.

use crate::SagaError;

/// How a saga is coordinated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SagaType {
    /// Each service reacts to the others' events, with no coordinator.
    Choreography,
    /// A coordinator, such as [`SagaOrchestrator`], runs the steps.
    Orchestration,
}

/// Undoes a step that was completed.
pub type CompensationHandler = Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>;

/// A step of a saga.
pub struct SagaStep {
    /// Its name.
    pub name: String,
    /// Performs the step.
    pub action: Box<dyn Fn() -> Result<(), SagaError> + Send + Sync>,
    /// Undoes the step.
    pub compensation: CompensationHandler,
}

/// Runs the steps of a saga, and undoes them if one fails.
#[derive(Default)]
pub struct SagaOrchestrator {
    steps: Vec<SagaStep>,
}

impl SagaOrchestrator {
    /// Creates a saga without steps.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a step at the end.
    pub fn add_step<F, C>(&mut self, name: &str, action: F, compensation: C)
    where
        F: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
        C: Fn() -> Result<(), SagaError> + Send + Sync + 'static,
    {
        self.steps.push(SagaStep {
            name: name.to_owned(),
            action: Box::new(action),
            compensation: Box::new(compensation),
        });
    }

    /// Runs the steps in order. If one fails, compensates the completed steps in reverse,
    /// continuing even if a compensation fails.
    ///
    /// # Errors
    ///
    /// Returns the error of the first compensation that failed, or else the action's error.
    pub async fn execute(&mut self) -> Result<(), SagaError> {
        for (at, step) in self.steps.iter().enumerate() {
            if let Err(cause) = (step.action)() {
                self.compensate(at)?;
                return Err(cause);
            }
        }
        Ok(())
    }

    /// Compensates the steps before index `failed`, and returns the first error.
    fn compensate(&self, failed: usize) -> Result<(), SagaError> {
        let mut outcome = Ok(());
        for step in self.steps[..failed].iter().rev() {
            let result = (step.compensation)();
            outcome = outcome.and(result);
        }
        outcome
    }
}
