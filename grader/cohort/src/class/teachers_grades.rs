//! The grades that teachers have entered in Moodle.
//!
//! A teacher's grade acts as a last adjustment that sets the whole mark. It has no effect on later
//! work, or against an adjustment that the teacher could not have known. The mark then differs from
//! Moodle's grade, and that dispute holds back the student.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// A grade or an override that a teacher has entered for one student.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct TeachersGrade {
    pub(crate) grade: f64,
    /// Moodle's grade for full points.
    pub(crate) maximum: f64,
    /// The [versions](crate::uploads::work) of the uploads that came before the grade, oldest
    /// first.
    pub(crate) versions: Vec<String>,
    /// The descriptions of the adjustments that were part of the grade which the teacher replaced.
    pub(crate) known_adjustments: BTreeSet<String>,
}

/// Converts `grade`, which is out of `maximum`, to the nearest mark on `scale`.
pub(crate) fn convert_to_mark(grade: f64, maximum: f64, scale: Scale) -> Points {
    Points::rounded(grade * scale.maximum().number() / maximum)
}

impl TeachersGrade {
    /// Returns whether `grade` out of `maximum` is this grade, perhaps rescaled and rounded.
    pub(crate) fn is_same(&self, grade: f64, maximum: f64) -> bool {
        let rescaled = self.grade * maximum / self.maximum;
        (grade - rescaled).abs() < 0.0051
    }
}

impl fmt::Display for TeachersGrade {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:.2} of {}", self.grade, self.maximum)
    }
}
