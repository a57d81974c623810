//! The figures of a class, which the terminal, the class page and the preview of `rescore` share.

use std::fmt;

use crate::view;
use moulinette_model::points::Points;

/// The contribution of one line of `grades.csv` to the [`Figures`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    /// The student has a mark.
    Marked {
        /// The mark, or the lower bound of a provisional mark.
        mark: Points,
        /// Whether the mark passes. `None` if a provisional mark may still pass or fail.
        passed: Option<bool>,
    },
    /// The student awaits hand marks, and has this automatic part.
    Awaiting(Points),
    /// The student is excused.
    Excused,
    /// The student has no mark for any other reason.
    Unmarked,
    /// The line is for an upload that matches nobody on the roster, and not for a student.
    Unmatched,
}

/// The numbers of students by outcome, and their marks. Each student has exactly one outcome.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Figures {
    pub(crate) passed: usize,
    pub(crate) not_passed: usize,
    pub(crate) undecided: usize,
    pub(crate) awaiting: usize,
    pub(crate) excused: usize,
    pub(crate) unmarked: usize,
    /// The number of uploads that match nobody. No other figure counts these.
    pub(crate) unmatched: usize,
    /// The students' marks. A student who awaits hand marks counts with the automatic part, because
    /// the first final marks are often those of absentees, whose mean would mislead.
    pub(crate) marks: Vec<Points>,
}

impl Figures {
    /// Counts one line of `grades.csv`.
    pub fn add(&mut self, standing: Standing) {
        match standing {
            Standing::Marked { mark, passed } => {
                self.marks.push(mark);
                match passed {
                    Some(true) => self.passed += 1,
                    Some(false) => self.not_passed += 1,
                    None => self.undecided += 1,
                }
            }
            Standing::Awaiting(automatic_part) => {
                self.marks.push(automatic_part);
                self.awaiting += 1;
            }
            Standing::Excused => self.excused += 1,
            Standing::Unmarked => self.unmarked += 1,
            Standing::Unmatched => self.unmatched += 1,
        }
    }

    pub(crate) fn students(&self) -> usize {
        self.marks.len() + self.excused + self.unmarked
    }

    /// Returns the mean of the marks, unless there are none.
    pub fn mean(&self) -> Option<Points> {
        view::mean(self.marks.iter().copied())
    }

    /// Returns whether a student counts with only the automatic part of their mark.
    pub fn awaits_hand_marks(&self) -> bool {
        self.awaiting > 0
    }

    /// Returns the median of the marks, unless there are none.
    pub(crate) fn median(&self) -> Option<Points> {
        let mut sorted = self.marks.clone();
        sorted.sort();

        let upper = *sorted.get(sorted.len() / 2)?;
        let lower = sorted[(sorted.len() - 1) / 2];
        view::mean([lower, upper].into_iter())
    }
}

/// Writes the figures as one line for a terminal.
impl fmt::Display for Figures {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let graded = self.marks.len() - self.awaiting;
        write!(out, "{graded} of {} students have a grade", self.students())?;

        let Some(mean) = self.mean().map(Points::number) else {
            return Ok(());
        };
        match self.awaiting {
            0 => write!(out, ": mean {mean:.2}, {} passed", self.passed),
            count => write!(
                out,
                "; {count} awaiting hand marks, automatic part: mean {mean:.2}"
            ),
        }
    }
}
