//! Access to fields that the course text declares private, for submissions that follow the text.
//!
//! This file is not a module. The grader adds each item to a submission that lacks it.

impl PaxosInstance {
    pub fn acceptor_for_checks(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
        // The text has a `Vec`, but other standard collections serve as well.
        trait HoldsAcceptors {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor>;
        }

        impl HoldsAcceptors for crate::Acceptor {
            fn acceptor_with_id(&mut self, _: usize) -> Option<&mut crate::Acceptor> {
                Some(self)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for Option<H> {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.as_mut()?.acceptor_with_id(id)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for (H, bool) {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.0.acceptor_with_id(id)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for [H] {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.get_mut(id)?.acceptor_with_id(id)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for std::collections::VecDeque<H> {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.get_mut(id)?.acceptor_with_id(id)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for std::collections::BTreeMap<u64, H> {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.get_mut(&(id as u64))?.acceptor_with_id(id)
            }
        }

        impl<H: HoldsAcceptors> HoldsAcceptors for std::collections::HashMap<u64, H> {
            fn acceptor_with_id(&mut self, id: usize) -> Option<&mut crate::Acceptor> {
                self.get_mut(&(id as u64))?.acceptor_with_id(id)
            }
        }

        field!(acceptors: Acceptor).acceptor_with_id(id)
    }
}
