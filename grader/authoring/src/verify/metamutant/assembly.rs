//! Writes one file of a metamutant.
//!
//! Text is only inserted before and after the bodies of the base, so a function inside another
//! function can have versions too:
//!
//! ```text
//! fn len(&self) -> usize { match self::moulinette_0::choose(0) {
//! 3 => { let value: usize = { BODY OF VERSION 3 }; return value; }
//! _ => { BODY OF THE BASE } } }
//! ```
//!
//! rustc reports only the first arm of a `match` that has a wrong type. The `let` gives each arm an
//! error of its own, so that one compiler run finds them all.

use std::ops::Range;

use super::{Change, VERSION};
use crate::verify::function_bodies::{Body, Output};
use moulinette_engine::run::trace::STAMP_PREFIX;

const SELECTOR: &str = include_str!("selector.rs.in");
const TRACE: &str = include_str!("trace.rs.in");
const EITHER: &str = include_str!("either.rs.in");

/// The number of a version, and a change that this version makes.
pub(super) type VersionChange<'c> = (usize, &'c Change);

/// The changes that replace the same function body. There is at least one.
type Alternatives<'c> = &'c [VersionChange<'c>];

/// One file with the function bodies of all versions.
#[derive(Default)]
pub(super) struct Assembly {
    pub(super) text: String,
    /// The version of each arm, and the 1-based lines of the arm.
    pub(super) arms: Vec<(usize, Range<u32>)>,
}

impl Assembly {
    /// Adds the `changes`, which are sorted by position, to the text `base`. `module` is the name
    /// for the code that selects among them. With `is_traced`, each changed function leaves a
    /// stamp when it is called.
    pub(super) fn new(
        base: &str,
        changes: &[VersionChange<'_>],
        module: &str,
        is_traced: bool,
    ) -> Self {
        let functions: Vec<Alternatives<'_>> = changes
            .chunk_by(|(_, one), (_, other)| one.location == other.location)
            .collect();

        let mut boundaries = Vec::new();
        for (index, alternatives) in functions.iter().enumerate() {
            let bytes = &location(alternatives).bytes;
            boundaries.push((bytes.start, index));
            boundaries.push((bytes.end, index));
        }
        boundaries.sort_unstable();

        let mut assembly = Self::default();
        let mut copied_until = 0;
        for (position, index) in boundaries {
            assembly.text += &base[copied_until..position];
            copied_until = position;

            let alternatives = functions[index];
            if position == location(alternatives).bytes.start {
                assembly.open_match(index, alternatives, module);
            } else {
                assembly.close_match(alternatives);
            }
        }
        assembly.text += &base[copied_until..];

        assembly.text += &selector(&functions, module, is_traced);
        assembly
    }

    /// Appends the code that precedes the base's body of the function with this `index`.
    fn open_match(&mut self, index: usize, alternatives: Alternatives<'_>, module: &str) {
        let Body { depth, output, .. } = location(alternatives);
        let module = match depth {
            0 => format!("self::{module}"),
            _ => format!("{}{module}", "super::".repeat(*depth)),
        };
        self.text += &format!("{{ match {module}::choose({index}) {{\n");

        // Each iterator has a type of its own. The Nth iterator is wrapped in N times `Right`.
        let right = format!("{module}::Either::Right(");
        for (position, (version, change)) in alternatives.iter().enumerate() {
            let body = &change.body;
            let value = match output {
                Output::Named(name) => format!("{{ let value: {name} = {body}; return value; }}"),
                Output::Iterator { item } => {
                    let left = format!("{module}::left::<{item}, _, _>({body})");
                    format!("{}{left}{},", right.repeat(position), ")".repeat(position))
                }
            };

            let first_line = self.current_line();
            self.text += &format!("{version} => {value}\n");
            self.arms.push((*version, first_line..self.current_line()));
        }

        self.text += "_ => ";
        if matches!(output, Output::Iterator { .. }) {
            self.text += &right.repeat(alternatives.len());
        }
    }

    /// Appends the code that follows the base's body of a function.
    fn close_match(&mut self, alternatives: Alternatives<'_>) {
        if location(alternatives).returns_iterator() {
            self.text += &")".repeat(alternatives.len());
        }
        self.text += " } }";
    }

    /// Returns the number of the line on which the text ends.
    fn current_line(&self) -> u32 {
        u32::try_from(self.text.matches('\n').count() + 1).unwrap_or(u32::MAX)
    }
}

/// Returns the position of the body that the `alternatives` replace.
fn location<'c>(alternatives: Alternatives<'c>) -> &'c Body {
    let (_, first) = alternatives[0];
    &first.location
}

/// Returns the source of the `module` that selects a body for each of the `functions`.
///
/// Each file has such a module, because a file may be compiled into several crates.
fn selector(functions: &[Alternatives<'_>], module: &str, is_traced: bool) -> String {
    let mut versions = String::new();
    let mut has_iterators = false;
    for alternatives in functions {
        let numbers: Vec<usize> = alternatives.iter().map(|(number, _)| *number).collect();
        versions += &format!("&{numbers:?}, ");
        has_iterators |= location(alternatives).returns_iterator();
    }

    let mut items = String::new();
    let mut on_call = "";
    if is_traced {
        items += TRACE;
        on_call = "mark(function);";
    }
    if has_iterators {
        items += EITHER;
    }

    SELECTOR
        .replace("$ITEMS", &items)
        .replace("$ON_CALL", on_call)
        .replace("$MODULE", module)
        .replace("$COUNT", &functions.len().to_string())
        .replace("$VERSIONS", &versions)
        .replace("$VARIABLE", VERSION)
        .replace("$STAMP", STAMP_PREFIX)
}
