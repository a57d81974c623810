//! Makes two set-ups of a workload in one process comparable, so that the judge can tell whether
//! the second gains from remembered answers.

use std::any::Any;
use std::cell::RefCell;
use std::panic::Location;

/// The size of the blocks in which the heap is touched. The allocator maps much larger blocks
/// separately, and returns them to the system when they are freed.
const BLOCK_BYTES: u64 = 64 << 10;
/// The most memory that is touched.
const MAX_TOUCHED_BYTES: u64 = 16 << 20;

/// An input that [`shared_input`] has made.
struct SharedInput {
    caller: &'static Location<'static>,
    size: usize,
    value: &'static dyn Any,
}

thread_local! {
    static SHARED_INPUTS: RefCell<Vec<SharedInput>> = const { RefCell::new(Vec::new()) };
}

/// Returns the input that `make` computes for `size`. Each set-up of a workload gets the same
/// value at the same address, since an address can be the key of a remembered answer.
///
/// The value must be plain data, in which the submission cannot store anything.
#[track_caller]
pub fn shared_input<T: Any>(size: usize, make: impl FnOnce() -> T) -> &'static T {
    let caller = Location::caller();
    let known = SHARED_INPUTS.with_borrow(|inputs| {
        let is_same = |input: &&SharedInput| input.caller == caller && input.size == size;
        inputs.iter().find(is_same).map(|input| input.value)
    });
    if let Some(value) = known.and_then(|value| value.downcast_ref()) {
        return value;
    }

    let value: &'static T = Box::leak(Box::new(make()));
    SHARED_INPUTS.with_borrow_mut(|inputs| {
        inputs.push(SharedInput {
            caller,
            size,
            value,
        });
    });
    value
}

/// Writes to `bytes` of heap and frees them, so that the next call does not pay for page faults.
pub(super) fn touch_heap(bytes: u64) {
    let count = bytes.min(MAX_TOUCHED_BYTES).div_ceil(BLOCK_BYTES);
    let blocks = vec![vec![1_u8; BLOCK_BYTES as usize]; count as usize];
    std::hint::black_box(blocks);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_input_is_made_once_for_each_size() {
        let input = |size| shared_input(size, || vec![0_u8; size]);
        assert!(std::ptr::eq(input(3), input(3)));
        assert_eq!(input(4).len(), 4);
        assert_eq!(shared_input(3, || vec![1_u8]), &[1]);
    }
}
