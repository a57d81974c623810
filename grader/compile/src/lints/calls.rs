//! Asks the compiler where the functions that a student has added are used.
//!
//! Searching for a name is not enough: `len` may be a variable, or a method of any type. But the
//! compiler reports each use of a deprecated function, so it gets a copy of the submission in which
//! all added functions are deprecated.

use std::collections::BTreeMap;

use sandbox::Outcome;

use super::Linter;
use crate::diagnostics::Span;
use crate::rustc::BuildError;
use moulinette_submission::outline::Definition;

/// The start of the note in each `deprecated` attribute that the grader inserts to find the calls
/// of a function. The number of the function follows.
const NOTE: &str = "moulinette-function-";

/// One use of a function, as a call or as a value.
pub(super) struct Call<'a> {
    /// The function, macro or constant that contains the use, or `None` if the use is outside all
    /// such items.
    pub(super) caller: Option<&'a Definition>,
    /// The function that is used.
    pub(super) callee: &'a Definition,
}

/// The byte offsets in one submitted file at which a [`deprecation`] was inserted, in ascending
/// order.
type Insertions = Vec<usize>;

/// A copy of the submission in which each function that the student has added is deprecated.
struct DeprecatedCopy<'a> {
    /// The text of each file, by path.
    texts: BTreeMap<String, String>,
    /// The functions that have been given a `#[deprecated]` attribute, so that the compiler reports
    /// each use of them. The attribute's `note` has the function's index in this list.
    functions: Vec<&'a Definition>,
    /// The places of the inserted attributes, by path.
    insertions: BTreeMap<&'a str, Insertions>,
}

impl Linter<'_> {
    /// Returns the uses of the functions that the student has added, except for methods of traits.
    /// The inner error is the outcome of a compiler call that has failed.
    ///
    /// To find the uses, this type-checks a copy of the submission in which each added function is
    /// deprecated. The compiler then warns about every use.
    pub(super) fn find_calls(&self) -> Result<Result<Vec<Call<'_>>, Outcome>, BuildError> {
        let copy = self.deprecate_added_functions();
        if copy.functions.is_empty() {
            return Ok(Ok(Vec::new()));
        }

        self.write_files(&copy.texts)?;
        let checked = self.builder.check_crates(self.admitted, None)?;
        if let Some(failure) = checked.failure {
            return Ok(Err(failure));
        }

        // A warning points to the caller, and ends with the note that has the callee's number.
        let mut calls = Vec::new();
        for message in &checked.messages {
            if let Some((_, number)) = message.text.rsplit_once(NOTE)
                && let Ok(number) = number.parse::<usize>()
                && let Some(&callee) = copy.functions.get(number)
                && let Some(span) = message.spans.iter().find(|span| span.primary)
            {
                for caller in self.find_callers(span, &copy.insertions) {
                    calls.push(Call { caller, callee });
                }
            }
        }
        Ok(Ok(calls))
    }

    /// Returns a copy of the submission with a [`deprecation`] at the start of the body of each
    /// function that the starter lacks. The compiler's warnings on this copy show where these
    /// functions are used.
    fn deprecate_added_functions(&self) -> DeprecatedCopy<'_> {
        // With `true`, the copy keeps the student's attributes, such as `#[allow]`.
        let mut copy = DeprecatedCopy {
            texts: self.prepare_copy(true).texts,
            functions: Vec::new(),
            insertions: BTreeMap::new(),
        };

        for (path, file) in &self.code.files {
            let original = copy.texts.remove(path).unwrap_or_default();
            let mut text = String::new();
            let mut copied_up_to = 0;
            for definition in &file.outline.definitions {
                // `definition.body` is the offset after a function's opening brace. It is `None`
                // for other items, and for functions that belong to a trait.
                if let Some(body_start) = definition.body
                    && !self.code.starter.declares(&definition.path())
                {
                    text += &original[copied_up_to..body_start];
                    text += &deprecation(copy.functions.len());
                    copied_up_to = body_start;

                    copy.functions.push(definition);
                    copy.insertions.entry(path).or_default().push(body_start);
                }
            }
            text += &original[copied_up_to..];
            copy.texts.insert(path.clone(), text);
        }
        copy
    }

    /// Returns the item, such as a function, that contains `span`, and the item around each macro
    /// call that produced the code at `span`. An element is `None` for a place outside all
    /// definitions.
    ///
    /// `span` is in the copy with deprecated functions, and `insertions` has the offsets of the
    /// attributes that were added to that copy, by file.
    fn find_callers(
        &self,
        span: &Span,
        insertions: &BTreeMap<&str, Insertions>,
    ) -> Vec<Option<&Definition>> {
        let mut callers = Vec::new();
        for place in span.places() {
            if let Some((path, file)) = self.own_file(place.file) {
                let inserted = insertions.get(path).map_or(&[][..], Vec::as_slice);
                let end = original_offset(place.bytes.end, inserted);
                callers.push(file.outline.definition_at(&(end..end)));
            }
        }
        callers
    }
}

/// Returns the attribute that deprecates the function with this `number`. The attribute has the
/// same length for every number.
fn deprecation(number: usize) -> String {
    format!("#![deprecated = \"{NOTE}{number:08}\"]")
}

/// Converts a byte `offset` in the grader's copy of a file to the offset in the submitted file. The
/// copy has a `deprecated` attribute inserted before some functions. `insertions` has the offsets
/// of those insertions in the submitted file.
fn original_offset(mut offset: usize, insertions: &[usize]) -> usize {
    let length = deprecation(0).len();
    for inserted_at in insertions {
        if offset <= *inserted_at {
            break;
        }
        offset = offset.saturating_sub(length);
    }
    offset
}
