//! The decisions of instructors and markers: adjustments, hand marks and comments.

pub(crate) mod adjustments;
pub(crate) mod manual_criterion;
pub mod marking;
mod target_uploads;
