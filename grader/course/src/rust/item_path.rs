//! Paths of items within a crate, such as `heap::tests::pops`. The crate root has the empty path.

/// Returns the path of the item `name` in the module with the path `module`.
pub fn join(module: &str, name: &str) -> String {
    match module {
        "" => name.to_owned(),
        outer => format!("{outer}::{name}"),
    }
}
