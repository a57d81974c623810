//! Reads the `NAME = VALUE` pairs of attributes such as `#[check(..)]`.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::str::FromStr;

use syn::punctuated::Punctuated;
use syn::{Attribute, Expr, ExprAssign, Ident, Lit, Meta, Token};

use super::Mistake;

/// The pairs of an attribute that have not been taken yet.
#[derive(Default)]
pub(super) struct Settings {
    pairs: Vec<Pair>,
    /// The names that were asked for.
    known: Vec<String>,
}

/// `name = value`, or `(a, b) = value`.
pub(super) struct Pair {
    pub names: Vec<Ident>,
    pub value: Expr,
}

impl Settings {
    pub fn of(attribute: &Attribute) -> Result<Self, Mistake> {
        let mut settings = Self::default();
        if matches!(attribute.meta, Meta::Path(_)) {
            return Ok(settings);
        }

        let parser = Punctuated::<Expr, Token![,]>::parse_terminated;
        let mut seen = Vec::new();
        for entry in attribute.parse_args_with(parser)? {
            let Expr::Assign(ExprAssign { left, right, .. }) = entry else {
                return Err(Mistake::new(
                    &entry,
                    "this has no name",
                    "write `NAME = VALUE`",
                ));
            };
            let names = match &*left {
                Expr::Tuple(tuple) => tuple.elems.iter().map(name_of).collect::<Result<_, _>>()?,
                single => vec![name_of(single)?],
            };

            for name in &names {
                if seen.contains(name) {
                    return Err(Mistake::new(
                        name,
                        format!("`{name}` is set twice"),
                        "remove one",
                    ));
                }
                seen.push(name.clone());
            }
            settings.pairs.push(Pair {
                names,
                value: *right,
            });
        }
        Ok(settings)
    }

    /// Removes and returns the pair that sets `name`.
    pub fn take_pair(&mut self, name: &str) -> Option<Pair> {
        self.known.push(format!("`{name}`"));
        let mut pairs = self.pairs.iter();
        let index = pairs.position(|pair| pair.names.iter().any(|own| own == name))?;
        Some(self.pairs.remove(index))
    }

    pub fn take(&mut self, name: &str) -> Option<Expr> {
        self.take_pair(name).map(|pair| pair.value)
    }

    /// Takes a number that must lie in `range`.
    pub fn take_number<T>(
        &mut self,
        name: &str,
        range: RangeInclusive<T>,
    ) -> Result<Option<T>, Mistake>
    where
        T: FromStr + PartialOrd + Display,
    {
        self.take(name)
            .map(|value| number(&value, range))
            .transpose()
    }

    /// Takes one of the words in `choices`, and returns its meaning. The first is the default.
    pub fn take_choice<T: Copy>(
        &mut self,
        name: &str,
        choices: &[(&str, T)],
    ) -> Result<T, Mistake> {
        let Some(value) = self.take(name) else {
            return Ok(choices[0].1);
        };

        for (word, meaning) in choices {
            if name_of(&value).is_ok_and(|written| written == word) {
                return Ok(*meaning);
            }
        }
        let words: Vec<String> = choices
            .iter()
            .map(|(word, _)| format!("`{word}`"))
            .collect();
        let remedy = format!("write one of {}, without quotes", words.join(", "));
        Err(Mistake::new(
            &value,
            format!("invalid value of `{name}`"),
            remedy,
        ))
    }

    /// Fails if a pair was not taken.
    pub fn finish(self) -> Result<(), Mistake> {
        let Some(name) = self.pairs.iter().flat_map(|pair| &pair.names).next() else {
            return Ok(());
        };
        let message = format!("`{name}` is neither an argument nor an option here");
        let remedy = if self.known.is_empty() {
            "remove it".to_owned()
        } else {
            format!("write one of {}", self.known.join(", "))
        };
        Err(Mistake::new(name, message, remedy))
    }
}

pub(super) fn name_of(expression: &Expr) -> Result<Ident, Mistake> {
    if let Expr::Path(named) = expression
        && let Some(name) = named.path.get_ident()
    {
        return Ok(name.clone());
    }
    Err(Mistake::new(
        expression,
        "expected a name",
        "write a single word",
    ))
}

/// Returns the elements of a list such as `[1, 2]`.
pub(super) fn elements(expression: &Expr) -> Result<Vec<&Expr>, Mistake> {
    match expression {
        Expr::Array(list) if !list.elems.is_empty() => Ok(list.elems.iter().collect()),
        _ => Err(Mistake::new(
            expression,
            "expected a list",
            "write `[a, b, c]`",
        )),
    }
}

/// Returns the value of a literal that must lie in `range`.
pub(super) fn number<T>(expression: &Expr, range: RangeInclusive<T>) -> Result<T, Mistake>
where
    T: FromStr + PartialOrd + Display,
{
    let digits = match expression {
        Expr::Lit(literal) => match &literal.lit {
            Lit::Int(number) => number.base10_digits(),
            Lit::Float(number) => number.base10_digits(),
            _ => "",
        },
        _ => "",
    };

    match digits.parse() {
        Ok(value) if range.contains(&value) => Ok(value),
        _ => {
            let remedy = format!("write a literal from {} to {}", range.start(), range.end());
            Err(Mistake::new(expression, "invalid number", remedy))
        }
    }
}
