//! Loads a submission and checks it against the source policy.

pub mod archive;
pub mod load;
mod locate;
pub mod policy;
