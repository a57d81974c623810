//! Computes marks from stored results and decisions, and finds the marks that need attention.

pub(crate) mod entry;
pub(crate) mod question;
pub(crate) mod review;
pub(crate) mod so_far;
