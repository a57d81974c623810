//! The record of the parts of a program that were disabled.

use std::collections::BTreeSet;

use super::Loss;
use super::outline::{Kind, Outline};

/// The edits that a program needed.
#[derive(Debug, Clone, Default)]
pub struct Losses {
    /// The parts that were disabled, by file and then by round. Imports are not among them.
    pub parts: Vec<Disabled>,
    /// An error in the unedited program.
    pub first: Option<Loss>,
}

/// One part that was disabled.
#[derive(Debug, Clone)]
pub struct Disabled {
    /// The file's path.
    pub file: String,
    /// The part's name, which may be empty. Methods and fields have names such as `Clocks::tick`.
    pub name: String,
    /// The reason.
    pub loss: Loss,
    /// Whether it only exists to be compiled, like `const _: () = ..` or a function without callers.
    pub is_assertion: bool,
    /// Whether it is a test whose body was replaced, so that the program still lists it.
    pub is_listed: bool,
    module: Vec<String>,
    /// The position of a case in its list.
    case: Option<usize>,
    /// The words of its identifiers, from which a macro may have made the names of tests.
    words: BTreeSet<String>,
}

impl Disabled {
    /// Describes the part `index` of `outline`.
    pub(super) fn of(
        file: &str,
        outline: &Outline,
        index: usize,
        is_replaced: bool,
        loss: &Loss,
    ) -> Self {
        let part = &outline.parts[index];
        let names = || outline.names.within(&part.whole);
        let is_public = names()
            .take_while(|name| name.text != part.name)
            .any(|name| name.text == "pub");
        let is_unused = match part.kind {
            Kind::Call(_) => true,
            _ => {
                part.name == "_"
                    || (!is_public
                        && outline
                            .names
                            .all()
                            .filter(|it| it.text == part.name)
                            .count()
                            == 1)
            }
        };
        Self {
            file: file.to_owned(),
            name: part.key.clone(),
            loss: loss.clone(),
            is_assertion: is_unused && !part.is_test && part.parent.is_none(),
            is_listed: is_replaced && part.is_test && part.parent.is_none(),
            module: part.module.clone(),
            case: match &part.kind {
                Kind::Case(case) => Some(case.number),
                _ => None,
            },
            words: names().flat_map(|name| words(&name.text)).collect(),
        }
    }
}

impl Losses {
    /// Returns why the part `name` of `file` was disabled, if it was.
    pub fn get(&self, file: &str, name: &str) -> Option<&Loss> {
        let part = self
            .parts
            .iter()
            .find(|part| part.file == file && part.name == name);
        part.map(|part| &part.loss)
    }

    /// Returns the likeliest reason why the program lacks the test with the path `test`.
    pub fn reason(&self, test: &str) -> Option<&Loss> {
        let segments = Vec::from_iter(test.split("::"));
        let closeness = |part: &&Disabled| {
            let own = segments.iter().position(|segment| *segment == part.name);
            let below = segments[own.map_or(0, |own| own + 1)..].iter();
            let mut numbers =
                below.filter_map(|segment| words(segment).find_map(|word| word.parse().ok()));
            (
                own.is_some() || part.name.is_empty(),
                part.module
                    .iter()
                    .filter(|name| segments.contains(&name.as_str()))
                    .count(),
                own.is_some(),
                part.case
                    .is_none_or(|case| numbers.any(|number: usize| number == case)),
                words(test).filter(|word| part.words.contains(word)).count(),
            )
        };
        let closest = self.parts.iter().rev().max_by_key(closeness);
        closest.map(|part| &part.loss).or(self.first.as_ref())
    }
}

fn words(text: &str) -> impl Iterator<Item = String> + use<'_> {
    text.split(['_', ':'])
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}
