//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl PaxosInstance {
    pub fn acceptor_for_checks(&mut self, index: usize) -> Option<&mut crate::Acceptor> {
        self.acceptors.get_mut(index)
    }
}
