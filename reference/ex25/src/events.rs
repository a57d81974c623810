//! Event sourcing: a saga's state is rebuilt by replaying its stored events.

/// Something that happened in a saga.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SagaEvent {
    /// An action is about to run.
    StepStarted {
        /// The saga.
        saga_id: String,
        /// The step.
        step: String,
    },
    /// An action succeeded.
    StepCompleted {
        /// The saga.
        saga_id: String,
        /// The step.
        step: String,
    },
    /// An action failed.
    StepFailed {
        /// The saga.
        saga_id: String,
        /// The step.
        step: String,
        /// The error message.
        error: String,
    },
    /// A compensation is about to run.
    CompensationStarted {
        /// The saga.
        saga_id: String,
        /// The step.
        step: String,
    },
    /// A compensation succeeded.
    CompensationCompleted {
        /// The saga.
        saga_id: String,
        /// The step.
        step: String,
    },
}

impl SagaEvent {
    /// The saga that it belongs to.
    fn saga_id(&self) -> &str {
        match self {
            Self::StepStarted { saga_id, .. }
            | Self::StepCompleted { saga_id, .. }
            | Self::StepFailed { saga_id, .. }
            | Self::CompensationStarted { saga_id, .. }
            | Self::CompensationCompleted { saga_id, .. } => saga_id,
        }
    }
}

/// Events of any number of sagas, oldest first.
#[derive(Debug, Clone)]
pub struct SagaEventStore {
    /// The events.
    pub events: Vec<SagaEvent>,
}

impl SagaEventStore {
    /// Adds an event.
    pub fn append(&mut self, event: SagaEvent) {
        self.events.push(event);
    }

    /// Rebuilds a saga's state by replaying its events.
    #[must_use]
    pub fn rebuild_state(&self, saga_id: &str) -> SagaState {
        let mut state = SagaState::new(saga_id);
        for event in &self.events {
            state.apply(event);
        }
        state
    }
}

/// The progress of a saga.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SagaState {
    /// The saga.
    pub saga_id: String,
    /// The steps that completed and were not compensated, oldest first.
    pub completed: Vec<String>,
    /// The step that failed.
    pub failed: Option<String>,
    /// The steps that were compensated, in that order.
    pub compensated: Vec<String>,
}

impl SagaState {
    /// Creates the state of a saga that has not started.
    #[must_use]
    fn new(saga_id: &str) -> Self {
        Self {
            saga_id: saga_id.to_owned(),
            completed: Vec::new(),
            failed: None,
            compensated: Vec::new(),
        }
    }

    /// Applies an event. Events of other sagas are ignored.
    fn apply(&mut self, event: &SagaEvent) {
        if event.saga_id() != self.saga_id {
            return;
        }
        match event {
            SagaEvent::StepStarted { .. } | SagaEvent::CompensationStarted { .. } => {}
            SagaEvent::StepCompleted { step, .. } => {
                self.completed.push(step.clone());
            }
            SagaEvent::StepFailed { step, .. } => {
                self.failed = Some(step.clone());
            }
            SagaEvent::CompensationCompleted { step, .. } => {
                // Step names may repeat. Compensation runs in reverse, so remove the last match.
                if let Some(at) = self.completed.iter().rposition(|done| done == step) {
                    self.completed.remove(at);
                }
                self.compensated.push(step.clone());
            }
        }
    }
}
