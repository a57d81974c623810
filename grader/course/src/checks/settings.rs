//! Reads the `NAME = VALUE` pairs of attributes such as `#[check(..)]`.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::str::FromStr;

use syn::punctuated::Punctuated;
use syn::{Attribute, Expr, ExprAssign, ExprField, Ident, Lit, Member, Meta, Token};

use super::Mistake;

/// The `NAME = VALUE` pairs of an attribute.
///
/// The caller takes out each pair that it knows. [`Self::finish`] then reports any pair that is
/// left.
#[derive(Default)]
pub(super) struct Settings {
    pairs: Vec<Pair>,
    /// The arguments of the form `NAME.FIELD = VALUE`.
    fields: Vec<(ExprField, Expr)>,
    /// The allowed arguments that are a single word.
    pub(super) words: Vec<Ident>,
    /// The names that the caller has asked for, in backticks. An error lists them as the valid
    /// names.
    known: Vec<String>,
}

/// One argument of an attribute: `name = value`, or `(a, b) = value` with several names.
pub(super) struct Pair {
    pub(super) names: Vec<Ident>,
    pub(super) value: Expr,
}

impl Pair {
    /// Reads one argument of an attribute, which must be an assignment to a name or a tuple of
    /// names.
    fn parse(entry: Expr) -> Result<Self, Mistake> {
        let Expr::Assign(ExprAssign { left, right, .. }) = entry else {
            let remedy = "write `NAME = VALUE`";
            return Err(Mistake::new(&entry, "this value has no name", remedy));
        };

        let names = match &*left {
            Expr::Tuple(tuple) => tuple.elems.iter().map(name_of).collect::<Result<_, _>>()?,
            single => vec![name_of(single)?],
        };
        Ok(Self {
            names,
            value: *right,
        })
    }
}

impl Settings {
    /// Reads the `name = value` pairs of an `attribute` such as `#[check(..)]`. Fails if an
    /// argument is not such a pair, or if a name is set twice.
    pub(super) fn of(attribute: &Attribute) -> Result<Self, Mistake> {
        Self::with_words(attribute, &[])
    }

    /// Like [`Self::of`], but also allows each of the `words` as an argument without a value.
    pub(super) fn with_words(attribute: &Attribute, words: &[&str]) -> Result<Self, Mistake> {
        let mut settings = Self::default();
        let has_parentheses = !matches!(attribute.meta, Meta::Path(_));
        if !has_parentheses {
            return Ok(settings);
        }

        // Rust parses `name = value` as an assignment expression.
        let parser = Punctuated::<Expr, Token![,]>::parse_terminated;
        let mut seen_names = Vec::new();
        for entry in attribute.parse_args_with(parser)? {
            if let Ok(word) = name_of(&entry)
                && words.iter().any(|allowed| word == allowed)
            {
                settings.words.push(word);
                continue;
            }

            if let Expr::Assign(assignment) = &entry
                && let Expr::Field(field) = &*assignment.left
            {
                let value = (*assignment.right).clone();
                settings.fields.push((field.clone(), value));
                continue;
            }

            let pair = Pair::parse(entry)?;
            for name in &pair.names {
                if seen_names.contains(name) {
                    let message = format!("`{name}` is set twice");
                    return Err(Mistake::new(name, message, "remove one of the values"));
                }
                seen_names.push(name.clone());
            }
            settings.pairs.push(pair);
        }
        Ok(settings)
    }

    /// Removes and returns the pair that sets `name`.
    pub(super) fn take_pair(&mut self, name: &str) -> Option<Pair> {
        self.known.push(format!("`{name}`"));
        let mut pairs = self.pairs.iter();
        let index = pairs.position(|pair| pair.names.iter().any(|own| own == name))?;
        Some(self.pairs.remove(index))
    }

    /// Removes the pair that sets `name`, and returns its value.
    pub(super) fn take(&mut self, name: &str) -> Option<Expr> {
        self.take_pair(name).map(|pair| pair.value)
    }

    /// Removes the option `name`, and returns its value, which must be a number in `range`.
    pub(super) fn take_number<T>(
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

    /// Removes the option `name.field`, and returns its value, which must be a number in `range`.
    pub(super) fn take_field(
        &mut self,
        name: &str,
        field: &str,
        range: RangeInclusive<f64>,
    ) -> Result<Option<f64>, Mistake> {
        self.known.push(format!("`{name}.{field}`"));

        let is_wanted = |(given, _): &(ExprField, Expr)| {
            let has_name = name_of(&given.base).is_ok_and(|base| base == name);
            has_name && matches!(&given.member, Member::Named(member) if member == field)
        };
        let Some(index) = self.fields.iter().position(is_wanted) else {
            return Ok(None);
        };
        let (_, value) = self.fields.remove(index);
        number(&value, range).map(Some)
    }

    /// Removes the option `name` from the attribute's pairs, and returns the value that its word
    /// stands for. `choices` lists each allowed word with that value, as in `("skip", true)`. If
    /// the option is not set, the first choice applies. Fails for any other word.
    pub(super) fn take_choice<T: Copy>(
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

    /// Fails if a `name = value` of the attribute has not been taken, since `name` is then neither
    /// an argument of the function nor a known option.
    pub(super) fn finish(self) -> Result<(), Mistake> {
        let remedy = if self.known.is_empty() {
            "remove it".to_owned()
        } else {
            format!("write one of {}", self.known.join(", "))
        };
        if let Some((field, _)) = self.fields.first() {
            let message = "this option is unknown, or is set already";
            return Err(Mistake::new(field, message, remedy));
        }

        let Some(name) = self.pairs.iter().flat_map(|pair| &pair.names).next() else {
            return Ok(());
        };
        let message = format!("`{name}` is neither an argument nor an option here");
        Err(Mistake::new(name, message, remedy))
    }
}

/// Returns the identifier that `expression` consists of. Fails for any other expression.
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

/// Returns the elements of a list such as `[1, 2]`. Fails for an empty list or another expression.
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

/// Returns the value of a numeric literal. Fails if `expression` is no such literal within `range`.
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
