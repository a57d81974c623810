//! Loads a submission and checks it against the source policy.

pub mod load;
pub mod policy;
