//! Makes arguments repeat other arguments and earlier results, or lie next to them. Independent
//! arguments would hardly ever find a key again, or tell `<` from `<=`.

use super::domain::Domain;
use super::generator::Draw;
use super::seed::Dice;
use super::value::Value;

/// The number of values that are tried before an argument stays independent.
const TRIES: usize = 3;
/// The number of latest values that are preferred to older ones.
const RECENT: usize = 3;

/// The values that one argument could repeat.
pub(super) struct Candidates<'a> {
    /// The domain of the argument.
    domain: &'a Domain<'a>,
    /// Each value, with the draw that it is a part of, if any. The latest value comes last.
    values: Vec<(&'a Value, Option<&'a Draw>)>,
}

impl<'a> Candidates<'a> {
    pub(super) fn new(domain: &'a Domain<'a>) -> Self {
        let values = Vec::new();
        Self { domain, values }
    }

    /// Adds another argument, or those of its parts that have the right type.
    pub(super) fn add_argument(&mut self, draw: &'a Draw) {
        self.add_parts(draw.value(), Some(draw));
    }

    /// Adds a value that no generator gave, or those of its parts that have the right type.
    pub(super) fn add_value(&mut self, value: &'a Value) {
        self.add_parts(value, None);
    }

    fn add_parts(&mut self, value: &'a Value, source: Option<&'a Draw>) {
        if self.domain.may_give(value) {
            self.values.push((value, source));
            return;
        }
        for child in value.children() {
            self.add_parts(child, source);
        }
    }

    /// Returns one of the values, or sometimes a neighbour of one, as a draw of the argument's own
    /// generator. Returns `None` if that generator does not give the values that were tried.
    pub(super) fn choose(&self, dice: &mut Dice) -> Option<Draw> {
        for _ in 0..TRIES {
            let mut values = &self.values[..];
            if dice.one_in(3) {
                values = &values[values.len().saturating_sub(RECENT)..];
            }
            let &(value, source) = dice.choose(values)?;

            let neighbour = match dice.below(8) {
                0 => value.moved_by(-1),
                1 => value.moved_by(1),
                _ => None,
            };
            let found = match neighbour {
                Some(neighbour) => self.domain.find(&neighbour, None),
                None => self.domain.find(value, source),
            };
            if found.is_some() {
                return found;
            }
        }
        None
    }
}

/// Makes the argument at `index` of one call equal or next to another argument of that call, to a
/// part of one or to its length. Changes nothing if no such value is found.
pub(super) fn relate(arguments: &mut [Draw], index: usize, domain: &Domain<'_>, dice: &mut Dice) {
    let mut others = arguments.to_vec();
    others.remove(index);

    let mut lengths = Vec::new();
    if dice.one_in(3) {
        lengths.extend(others.iter().filter_map(|other| other.value().length()));
    }

    let mut candidates = Candidates::new(domain);
    for length in &lengths {
        candidates.add_value(length);
    }
    if candidates.values.is_empty() {
        for other in &others {
            candidates.add_argument(other);
        }
    }

    if let Some(related) = candidates.choose(dice) {
        arguments[index] = related;
    }
}
