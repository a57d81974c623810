//! Searches the handout of the whole course for solutions. This builds every kit with an optimised
//! judge. The target `isolation` tests the search itself.

mod support;

use std::collections::BTreeSet;

use support::{command, finish, leaks, scratch};

#[test]
fn the_handout_of_the_whole_course_leaks_nothing() {
    let directory = scratch();
    let mut write = command();
    write.arg("handout").arg(directory.path());
    finish(write).expect(0);
    assert_eq!(leaks::search(directory.path()), BTreeSet::new());
}
