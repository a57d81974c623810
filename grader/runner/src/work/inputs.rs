//! Gives each call of an operation an input of its own.
//!
//! The judge reads this process's CPU clock before and after a batch of calls. Making inputs must
//! not be timed, so the judge asks for the inputs of the batch in a separate, earlier request.

use std::cell::RefCell;
use std::rc::Rc;

use super::{Work, work};

/// A function that discards an operation's inputs and makes the given number of new inputs.
pub(super) type MakeInputs = Box<dyn Fn(u64)>;

thread_local! {
    /// The function that makes the inputs of the workload that [`work_on`] created last. The
    /// function is kept here because a [`Work`] is a plain closure, which cannot carry a second
    /// function.
    static LATEST_INPUT_MAKER: RefCell<Option<MakeInputs>> = const { RefCell::new(None) };
}

/// The inputs of one batch. Used inputs are kept, so that freeing them is not measured.
struct Inputs<I> {
    values: Vec<I>,
    used: usize,
}

/// Boxes the operation of a workload that changes or consumes its input. Each call gets a new input
/// from `make`, whose time and allocations are not measured.
pub fn work_on<I: 'static>(
    make: impl Fn() -> I + 'static,
    mut operation: impl FnMut(&mut I) -> u64 + 'static,
) -> Work {
    let shared = Rc::new((make, RefCell::new(Inputs::empty())));

    // The judge asks for all inputs of a timed batch in advance, so the runner needs this function
    // after setting up the workload.
    let for_judge = Rc::clone(&shared);
    LATEST_INPUT_MAKER.set(Some(Box::new(move |count| {
        let (make, inputs) = &*for_judge;
        let mut inputs = inputs.borrow_mut();

        // The old inputs go first, so that memory never holds two batches.
        *inputs = Inputs::empty();
        inputs.values.extend((0..count).map(|_| make()));
    })));

    // Each call of the operation takes the next unused input.
    work(move || {
        let (make, inputs) = &*shared;
        let Inputs { values, used } = &mut *inputs.borrow_mut();
        *used += 1;

        match values.get_mut(*used - 1) {
            Some(input) => operation(input),
            // Tests call an operation without a judge.
            None => operation(&mut make()),
        }
    })
}

/// Takes the function that makes the inputs of the workload that was set up last. Returns `None` if
/// that workload takes no inputs.
pub(super) fn take_latest() -> Option<MakeInputs> {
    LATEST_INPUT_MAKER.take()
}

impl<I> Inputs<I> {
    fn empty() -> Self {
        Self {
            values: Vec::new(),
            used: 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[test]
    fn each_call_gets_an_input_that_was_made_before_it() {
        let made = Rc::new(Cell::new(0));
        let counter = Rc::clone(&made);
        let make = move || {
            counter.set(counter.get() + 1);
            vec![1, 2]
        };
        let mut pop = work_on(make, |values| values.pop().unwrap());
        let make_inputs = take_latest().unwrap();

        for batch in 1..=2 {
            make_inputs(3);
            assert_eq!(made.get(), 3 * batch);
            assert_eq!([pop(), pop(), pop()], [2; 3]);
            assert_eq!(made.get(), 3 * batch);
        }
        assert_eq!(pop(), 2);
    }
}
