//! Makes two set-ups of a workload in one process comparable, so that the judge can tell whether
//! the second gains from remembered answers.

use std::any::Any;
use std::cell::RefCell;
use std::panic::Location;

/// The memory that is touched besides the requested bytes, for the allocator's own records.
const SPARE_BYTES: u64 = 64 << 10;
/// The most memory that is touched. glibc maps a block of 32 MiB anew for every call, so that all
/// calls pay for the same page faults.
const MAX_TOUCHED_BYTES: u64 = 31 << 20;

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
    let length = bytes.saturating_add(SPARE_BYTES).min(MAX_TOUCHED_BYTES) as usize;

    // glibc maps the first large block separately, and returns that block to the system. From then
    // on, blocks up to that size come from the heap and stay there (mallopt(3), M_MMAP_THRESHOLD).
    for _ in 0..2 {
        // The memory limit may leave no room for the block.
        let mut block = Vec::new();
        if block.try_reserve_exact(length).is_ok() {
            block.resize(length, 1_u8);
        }
        std::hint::black_box(block);
    }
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
