//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl FutureProducer {
    pub fn topics(&self) -> Arc<RwLock<HashMap<String, VecDeque<Message>>>> {
        self.topics.clone()
    }
}
