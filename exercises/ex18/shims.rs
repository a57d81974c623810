//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

pub struct FutureProducer {
    pub topics: Topics,
}
