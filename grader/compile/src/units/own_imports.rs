//! Keeps the imports that a student has added to their copy of a test module.
//!
//! A student who moves a function elsewhere may import it in `mod tests`, which the course's module
//! then replaces. The imports move to a module beside it, whose names reach the course's tests
//! through `use super::*`. With the alias `h`:
//!
//! ```text
//! mod tests { use crate::a::f; }   =>   mod imports_h { pub(super) use crate::a::f; }
//!                                       use self::imports_h::*;
//! ```
//!
//! A glob import never clashes with a name that the outer module has already.

use super::Merge;
use super::extract::texts;
use moulinette_course::rust::item_path::join;
use moulinette_course::suite::extracted::TestItem;
use moulinette_submission::modules::Module;

impl Merge<'_> {
    /// Returns code that keeps the imports which the student has added to their test modules, since
    /// the course's modules replace these modules. The code is a new module with the imports,
    /// followed by a glob import of that module, and is empty if there are no such imports.
    ///
    /// `modules` are all modules of the submission. Only the test modules that one of the course's
    /// test items, `course_items`, replaces are searched.
    pub(super) fn own_imports(&self, modules: &[Module], course_items: &[&TestItem]) -> String {
        let mut imports = String::new();
        for course_item in course_items {
            // Find the student's copy of this test module.
            let path = join(&course_item.module, &course_item.name);
            let Some(copy) = modules
                .iter()
                .find(|module| module.is_test && module.path == path)
            else {
                continue;
            };

            for item in &copy.items {
                let text = &self.files[&copy.file][item.bytes.clone()];

                // Keep only the added imports of the submission's own items.
                if self.imports_own_item(text) {
                    // The lines of the submission must not move.
                    imports += &format!("pub(super) {} ", text.replace('\n', " "));
                }
            }
        }
        if imports.is_empty() {
            return imports;
        }

        let name = format!("imports_{}", self.alias);
        format!("mod {name} {{ {imports}}} use self::{name}::*; ")
    }

    /// Returns whether `text` is a `use` item that the student has added, and that imports from the
    /// submission itself. Imports from other crates are not kept, since the course may lack those
    /// crates.
    fn imports_own_item(&self, text: &str) -> bool {
        let Some((start, _)) = text.split_once("::") else {
            return false;
        };
        let Some(origin) = start.strip_prefix("use ") else {
            return false;
        };

        let is_own = ["crate", "super", self.library_name].contains(&origin.trim());
        let is_from_course = texts(self.tests).any(|(_, code)| code.contains(text));
        // The import is moved onto one line, where a `//` comment would swallow the code after it.
        let has_line_comment = text.contains("//");
        is_own && !is_from_course && !has_line_comment
    }
}
