//! Maps a compiler error to the import or the part that must be disabled.

use std::ops::Range;

use super::{Fault, Round};
use crate::diagnostics::Message;
use crate::partial::hits::Hit;
use crate::partial::imports::find_branch;
use crate::partial::parts::Kind;
use crate::partial::{Loss, Role};
use moulinette_course::rust::imports::Import;

/// The error codes for a member that the trait does not declare. Removing the member fixes these
/// errors.
const NO_SUCH_MEMBER: [&str; 3] = ["E0407", "E0437", "E0438"];

/// Error codes for initializing a field that does not exist.
const NO_SUCH_FIELD: [&str; 2] = ["E0559", "E0560"];

/// Error codes for an import or a path that cannot be resolved.
const UNRESOLVED_PATH: [&str; 2] = ["E0432", "E0433"];

/// Error codes for an item or `impl` that exists twice. Such an error is not resolved, because
/// removing the test's item would leave the submission's item in its place.
const DUPLICATE: [&str; 4] = ["E0119", "E0255", "E0428", "E0592"];

/// The expressions that count as empty values. If the submission lacks a field, omitting an
/// initializer with such a value does not change the meaning of a check.
const EMPTY_VALUES: [&str; 6] = [
    "None",
    "false",
    "Vec::new()",
    "vec![]",
    "String::new()",
    "HashMap::new()",
];

impl Round<'_> {
    /// Disables the imports, items, methods and fields of the checks that the compiler error `hit`
    /// points to. Returns `false` if none of them can be disabled.
    pub(crate) fn try_plan_edit(&mut self, hit: &Hit<'_>) -> bool {
        if self.editor.role == Role::Tests && DUPLICATE.contains(&hit.message.code.as_str()) {
            self.record_first_loss(&Loss::of(hit.message));
            return false;
        }

        let mut is_resolved = false;
        for place in &hit.places {
            if let Some(import) = self.outline.import_at(place) {
                is_resolved |= self.resolve_in_import(import, place, hit.message);
            } else if let Some(part) = self.outline.part_at(place) {
                is_resolved |= self.resolve_in_part(part, place, hit);
            }
        }
        is_resolved
    }

    /// Removes the imported names at the bytes `place` from the `use` item `index`, because of the
    /// compiler's `error`. Returns `false` for a driver's import from the standard library, the
    /// runner or the protocol, which the submission cannot have broken.
    fn resolve_in_import(&mut self, index: usize, place: &Range<usize>, error: &Message) -> bool {
        let item = &self.outline.imports[index];
        if self.editor.role == Role::Driver && item.is_ours() {
            return false;
        }

        let branch = find_branch(self.text, &item.whole, place.start);
        let is_in_branch = |import: &&Import| branch.contains(&import.last_token.start);
        for import in item.imports.iter().filter(is_in_branch) {
            let loss = self.cause_of_import(import, error);
            self.record_first_loss(&loss);

            self.remove_name(&import.name, Some(item.module.clone()), &loss);
            if import.name != "_" {
                self.record_cause(import.name.clone(), &loss);
            }
        }
        self.erased.push(branch);
        true
    }

    /// Returns the reason to report for an imported name that has an `error`.
    fn cause_of_import(&self, import: &Import, error: &Message) -> Loss {
        // If we removed the name from another module, report the original reason.
        let root = import.root();
        let original_name = import.path.rsplit("::").next().unwrap_or_default();
        let is_from_checks =
            ["super", "crate", "self"].contains(&root) || self.outline.declares_file_module(root);
        if is_from_checks && let Some(original) = self.editor.causes.get(original_name) {
            return original.clone();
        }

        let mut loss = Loss::of(error);
        // One message may list several imports. Report each one separately.
        if UNRESOLVED_PATH.contains(&error.code.as_str()) {
            loss.message = format!("unresolved import `{}`", import.path);
        }
        loss
    }

    /// Disables the part `index` of the checks, which has a compiler error at the bytes `place`. If
    /// disabling a single field or initializer is enough, only that is done. Returns `false` if no
    /// edit is left to make.
    ///
    /// A part is an item, a method or a field of the checks. `hit` holds the compiler's message and
    /// the places in this file that it points to.
    fn resolve_in_part(&mut self, index: usize, place: &Range<usize>, hit: &Hit<'_>) -> bool {
        let part = &self.outline.parts[index];
        let error_code = hit.message.code.as_str();
        let is_in_body = part.body_contains(place.start);

        // If the submission's `Node` has no field `parent`, it is enough to delete `parent: None`
        // from `Node { value: 1, parent: None }`. This is done only for empty values, such as
        // `None` or `vec![]`. It is not done in tests, unless the exercise sets
        // `tests.optional_fields`.
        let allows_missing_fields = self.editor.role != Role::Tests;
        if is_in_body
            && allows_missing_fields
            && NO_SUCH_FIELD.contains(&error_code)
            && let Some(initializer) = empty_initializer(self.text, place)
        {
            self.erased.push(initializer);
            return true;
        }

        // If an earlier edit caused this error, the student is shown the error behind that edit.
        let loss = self.cause(part, place, hit.message);
        self.record_first_loss(&loss);

        // When a field makes a derive fail, rustc points at the derive and only mentions the
        // field. Disable that field rather than the whole type.
        let fields = self.mentioned_fields(index, hit);
        if !fields.is_empty() {
            let mut is_resolved = false;
            for field in fields {
                is_resolved |= self.disable(field, Fault::DECLARATION, &loss);
            }
            return is_resolved;
        }

        // If the error is in a field's initializer in `impl Default for Driver`, disable only that
        // field. The `Driver`, through which all hidden checks run, can then still be created.
        if is_in_body && let Some(field) = self.outline.driver_field_initialized_at(place) {
            return self.disable(field, Fault::DECLARATION, &loss);
        }

        let fault = Fault {
            is_in_body,
            is_undeclared_member: NO_SUCH_MEMBER.contains(&error_code),
        };
        self.disable(index, fault, &loss)
    }

    /// Returns the indices of the fields of the struct or enum `index` that the secondary spans of
    /// the error `hit` point to.
    fn mentioned_fields(&self, index: usize, hit: &Hit<'_>) -> Vec<usize> {
        if self.outline.parts[index].kind != Kind::Data {
            return Vec::new();
        }

        let mut fields = Vec::new();
        for place in &hit.mentioned {
            if let Some(mentioned) = self.outline.part_at(place)
                && self.outline.parts[mentioned].parent == Some(index)
            {
                fields.push(mentioned);
            }
        }
        fields
    }
}

/// Given the byte range of `name` in the initializer `name: value,`, returns the range of the whole
/// initializer, comma included. Returns `None` unless the value is one of the [`EMPTY_VALUES`].
fn empty_initializer(text: &str, name: &Range<usize>) -> Option<Range<usize>> {
    let after_colon = text[name.end..].strip_prefix(':')?;
    let (value, after_value) = after_colon.split_at(after_colon.find([',', '}'])?);
    if !EMPTY_VALUES.contains(&value.trim()) {
        return None;
    }

    let rest = after_value.strip_prefix(',').unwrap_or(after_value);
    Some(name.start..text.len() - rest.len())
}
