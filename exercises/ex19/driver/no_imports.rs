//! Calls `info_span!` in a module that imports nothing from the submission.

pub(super) fn parent_and_child() -> [ex19::Span; 2] {
    let parent = ex19::info_span!("parent");
    let child = ex19::info_span!("child", parent);
    [parent, child]
}
