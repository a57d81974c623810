//! Fail points: places in a program where a test can inject a failure.
//!
//! [`fail_point!`](crate::fail_point) declares a point, and a [`FailPointRegistry`] controls when
//! it fires. [`DatabaseService`] is an example with two points.

mod database;
mod point;
mod registry;

pub use database::DatabaseService;
pub use point::FailPoint;
pub use registry::FailPointRegistry;

/// An injected failure.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FailPointError {
    /// The named fail point fired.
    Triggered(String),
}

/// Declares a fail point.
///
/// When it fires, `fail_point!(registry, "name")` returns `Err(FailPointError::Triggered("name"))`
/// from the enclosing function, while `fail_point!(registry, "name", action)` runs `action`.
/// Unregistered points never fire.
#[macro_export]
macro_rules! fail_point {
    ($registry:expr, $name:expr) => {
        $crate::fail_point!(
            $registry,
            $name,
            return Err($crate::fault_injection::FailPointError::Triggered($name.to_string()))
        )
    };
    ($registry:expr, $name:expr, $action:expr) => {
        if let Some(point) = $registry.get($name)
            && point.is_enabled()
        {
            $action;
        }
    };
}
