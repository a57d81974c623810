//! Failpoints: named locations in the code where a test can inject failures.

use crate::sync::{Boxed, lock};
use std::collections::HashMap;
use std::fmt;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// The configuration of a failpoint.
#[derive(Debug, Clone)]
pub struct Failpoint {
    /// The name that identifies the failpoint in the registry.
    pub name: String,
    /// The action to run when the failpoint triggers.
    pub action: FailpointAction,
    /// The trigger condition, or `None` to trigger on every hit.
    pub condition: Option<FailpointCondition>,
    /// The maximum number of times to trigger, or `None` for no limit.
    pub count: Option<u32>,
}

/// The action a failpoint runs when it triggers.
#[derive(Clone)]
pub enum FailpointAction {
    /// Does nothing.
    Off,
    /// Returns [`FailpointError::Triggered`] with this message.
    Return(String),
    /// Simulates a panic by returning [`FailpointError::Panic`].
    Panic(String),
    /// Sleeps for this duration.
    Sleep(Duration),
    /// Runs an action with a given probability.
    Probability {
        /// The probability, from 0 to 100.
        percent: u8,
        /// The action to run.
        action: Box<FailpointAction>,
    },
    /// Runs an action a limited number of times.
    CountedAction {
        /// The number of runs left.
        remaining: u32,
        /// The action to run.
        action: Box<FailpointAction>,
    },
    /// Runs actions in order, stopping at the first error.
    Sequence(Vec<FailpointAction>),
    /// Calls a function and returns its error, if any, as [`FailpointError::Triggered`].
    Callback(Arc<dyn Fn() -> Result<(), String> + Send + Sync>),
}

impl fmt::Debug for FailpointAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => write!(f, "Off"),
            Self::Return(message) => f.debug_tuple("Return").field(message).finish(),
            Self::Panic(message) => f.debug_tuple("Panic").field(message).finish(),
            Self::Sleep(time) => f.debug_tuple("Sleep").field(time).finish(),
            Self::Probability { percent, action } => f
                .debug_struct("Probability")
                .field("percent", percent)
                .field("action", action)
                .finish(),
            Self::CountedAction { remaining, action } => f
                .debug_struct("CountedAction")
                .field("remaining", remaining)
                .field("action", action)
                .finish(),
            Self::Sequence(actions) => f.debug_tuple("Sequence").field(actions).finish(),
            Self::Callback(_) => write!(f, "Callback(..)"),
        }
    }
}

/// The condition under which a failpoint triggers.
#[derive(Debug, Clone)]
pub enum FailpointCondition {
    /// Triggers on every hit.
    Always,
    /// Triggers only on a thread with this name.
    OnThread(String),
    /// Triggers with this probability, from 0 to 1.
    WithProbability(f64),
    /// Skips this many hits, then triggers on every hit.
    AfterCount(u32),
    /// Triggers while the hit count is at most this number.
    BeforeCount(u32),
    /// Triggers during `start..end`.
    TimeWindow {
        /// The start of the window (inclusive).
        start: Instant,
        /// The end of the window (exclusive).
        end: Instant,
    },
}

/// The error of a failpoint.
#[derive(Debug, thiserror::Error)]
pub enum FailpointError {
    /// An injected error.
    #[error("Failpoint triggered: {0}")]
    Triggered(String),
    /// A simulated panic.
    #[error("Failpoint panic: {0}")]
    Panic(String),
}

/// The runtime form of a [`FailpointAction`], with counters shared between executions.
enum Armed {
    Leaf(FailpointAction),
    Probability(u8, Box<Armed>),
    Counted(AtomicU32, Box<Armed>),
    Sequence(Vec<Armed>),
}

struct Entry {
    action: Arc<Armed>,
    condition: Option<FailpointCondition>,
    left: Option<u32>,
    hits: u64,
}

/// The failpoints of a program.
#[derive(Default)]
pub struct FailpointRegistry {
    entries: Mutex<HashMap<String, Entry>>,
}

impl FailpointRegistry {
    /// Creates an empty registry.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a failpoint, or replaces the one with the same name and keeps its hit count.
    pub async fn register(&self, failpoint: Failpoint) {
        let mut entries = lock(&self.entries);
        let hits = entries.get(&failpoint.name).map_or(0, |entry| entry.hits);
        let entry = Entry {
            action: Arc::new(Armed::new(failpoint.action)),
            condition: failpoint.condition,
            left: failpoint.count,
            hits,
        };
        entries.insert(failpoint.name, entry);
    }

    /// Sets a failpoint's action. Creates an unconditional failpoint if `name` is unknown.
    pub async fn set(&self, name: &str, action: FailpointAction) {
        self.arm(name, action);
    }

    /// Sets a failpoint's action to [`FailpointAction::Off`].
    pub async fn disable(&self, name: &str) {
        if let Some(entry) = lock(&self.entries).get_mut(name) {
            entry.action = Arc::new(Armed::Leaf(FailpointAction::Off));
        }
    }

    /// Records a hit and runs the failpoint's action if it triggers.
    ///
    /// # Errors
    ///
    /// Returns the error injected by the action.
    pub async fn maybe_fail(&self, name: &str) -> Result<(), FailpointError> {
        match self.hit(name) {
            Some(action) => action.perform().await,
            None => Ok(()),
        }
    }

    /// An alias of [`maybe_fail`](Self::maybe_fail).
    ///
    /// # Errors
    ///
    /// Returns the error injected by the action.
    pub async fn check(&self, name: &str) -> Result<(), FailpointError> {
        self.maybe_fail(name).await
    }

    /// Returns how many times a failpoint was reached, whether or not it triggered.
    pub async fn hit_count(&self, name: &str) -> u64 {
        lock(&self.entries).get(name).map_or(0, |entry| entry.hits)
    }

    /// Resets all hit counts to zero.
    pub async fn reset_counts(&self) {
        lock(&self.entries).values_mut().for_each(|entry| entry.hits = 0);
    }

    pub(crate) fn arm(&self, name: &str, action: FailpointAction) {
        let action = Arc::new(Armed::new(action));
        let mut entries = lock(&self.entries);
        match entries.get_mut(name) {
            Some(entry) => entry.action = action,
            None => {
                let entry = Entry {
                    action,
                    condition: None,
                    left: None,
                    hits: 0,
                };
                entries.insert(name.to_owned(), entry);
            }
        }
    }

    /// Records a hit and returns the action if the failpoint triggers.
    fn hit(&self, name: &str) -> Option<Arc<Armed>> {
        let mut entries = lock(&self.entries);
        let entry = entries.get_mut(name)?;
        entry.hits += 1;
        if matches!(*entry.action, Armed::Leaf(FailpointAction::Off)) {
            return None;
        }
        if let Some(condition) = &entry.condition
            && !condition.holds(entry.hits)
        {
            return None;
        }
        if let Some(left) = &mut entry.left {
            *left = left.checked_sub(1)?;
        }
        Some(Arc::clone(&entry.action))
    }
}

impl FailpointCondition {
    /// Evaluates the condition for hit number `hit`, counted from 1.
    fn holds(&self, hit: u64) -> bool {
        match self {
            Self::Always => true,
            Self::OnThread(name) => std::thread::current().name() == Some(name),
            Self::WithProbability(probability) => rand::random::<f64>() < *probability,
            Self::AfterCount(count) => hit > u64::from(*count),
            Self::BeforeCount(count) => hit <= u64::from(*count),
            Self::TimeWindow { start, end } => (*start..*end).contains(&Instant::now()),
        }
    }
}

impl Armed {
    fn new(action: FailpointAction) -> Self {
        match action {
            FailpointAction::Probability { percent, action } => {
                Self::Probability(percent, Box::new(Self::new(*action)))
            }
            FailpointAction::CountedAction { remaining, action } => {
                Self::Counted(AtomicU32::new(remaining), Box::new(Self::new(*action)))
            }
            FailpointAction::Sequence(actions) => Self::Sequence(actions.into_iter().map(Self::new).collect()),
            leaf => Self::Leaf(leaf),
        }
    }

    /// Runs the action. The registry must be unlocked, because the action may sleep or call back
    /// into it.
    fn perform(&self) -> Boxed<'_, Result<(), FailpointError>> {
        Box::pin(async move {
            match self {
                Self::Leaf(action) => perform_leaf(action).await,
                Self::Probability(percent, action) => {
                    if rand::random::<f64>() * 100.0 < f64::from(*percent) {
                        return action.perform().await;
                    }
                    Ok(())
                }
                Self::Counted(remaining, action) => {
                    let one_less = |remaining: u32| remaining.checked_sub(1);
                    match remaining.fetch_update(Ordering::Relaxed, Ordering::Relaxed, one_less) {
                        Ok(_) => action.perform().await,
                        Err(_) => Ok(()),
                    }
                }
                Self::Sequence(actions) => {
                    for action in actions {
                        action.perform().await?;
                    }
                    Ok(())
                }
            }
        })
    }
}

async fn perform_leaf(action: &FailpointAction) -> Result<(), FailpointError> {
    match action {
        FailpointAction::Return(message) => Err(FailpointError::Triggered(message.clone())),
        FailpointAction::Panic(message) => Err(FailpointError::Panic(message.clone())),
        FailpointAction::Sleep(time) => {
            tokio::time::sleep(*time).await;
            Ok(())
        }
        FailpointAction::Callback(function) => function().map_err(FailpointError::Triggered),
        // `Off` does nothing, and `Armed::perform` handles the composite actions.
        _ => Ok(()),
    }
}
