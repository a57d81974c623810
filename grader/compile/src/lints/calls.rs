//! Asks the compiler where the functions that a student has added are used.
//!
//! A name does not tell: `len` may be a variable, or a method of any type. But the compiler reports
//! each use of a deprecated function, so it gets a copy in which all of them are deprecated.

use std::collections::BTreeMap;

use sandbox::Outcome;

use super::Linter;
use crate::diagnostics::Span;
use crate::rustc::BuildError;
use moulinette_submission::outline::Definition;

/// Starts the note of a deprecation. The number of the function follows.
const NOTE: &str = "moulinette-function-";

/// One use of a function, as a call or as a value.
pub(super) struct Call<'a> {
    /// The definition that has the use, unless it is outside all of them.
    pub caller: Option<&'a Definition>,
    pub callee: &'a Definition,
}

/// The offsets in one file at which a [`deprecation`] was inserted, in ascending order.
type Insertions = Vec<usize>;

impl Linter<'_> {
    /// Returns the uses of the added functions that belong to no trait, or else the outcome with
    /// which the compiler has failed.
    pub(super) fn find_calls(&self) -> Result<Result<Vec<Call<'_>>, Outcome>, BuildError> {
        let mut texts = self.prepare_copy(true).texts;
        let mut functions = Vec::new();
        let mut insertions: BTreeMap<&str, Insertions> = BTreeMap::new();
        for (path, file) in &self.code.files {
            let original = texts.remove(path).unwrap_or_default();
            let mut text = String::new();
            let mut copied = 0;
            for definition in &file.outline.definitions {
                if let Some(body) = definition.body
                    && !self.code.starter.declares(&definition.path())
                {
                    text += &original[copied..body];
                    text += &deprecation(functions.len());
                    copied = body;

                    functions.push(definition);
                    insertions.entry(path).or_default().push(body);
                }
            }
            texts.insert(path.clone(), text + &original[copied..]);
        }
        if functions.is_empty() {
            return Ok(Ok(Vec::new()));
        }

        self.write_files(&texts)?;
        let checked = self.builder.check_crates(self.admitted, None)?;
        if let Some(failure) = checked.failure {
            return Ok(Err(failure));
        }

        let mut calls = Vec::new();
        for message in &checked.messages {
            let (_, number) = message.text.rsplit_once(NOTE).unwrap_or_default();
            if let Ok(number) = number.parse::<usize>()
                && let Some(&callee) = functions.get(number)
                && let Some(span) = message.spans.iter().find(|span| span.primary)
            {
                let callers = self.find_callers(span, &insertions).into_iter();
                calls.extend(callers.map(|caller| Call { caller, callee }));
            }
        }
        Ok(Ok(calls))
    }

    /// Returns the definition around `span`, and those around the macro calls that produced it.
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

/// Returns the attribute that deprecates the function with this `number`. All have the same length.
fn deprecation(number: usize) -> String {
    format!("#![deprecated = \"{NOTE}{number:08}\"]")
}

/// Converts an `offset` in the copy of a file into one in the file itself.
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
