//! A form of arguments and results that is independent of their types, so that inputs can be
//! compared, taken apart and searched for without generic code.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};

use serde::Serialize;

mod serializer;

/// An argument or a result.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Value {
    Integer(i128),
    Float(Float),
    Char(char),
    /// A string, as its characters.
    Text(Vec<Self>),
    /// A sequence, a set, or the entries of a map.
    List(Vec<Self>),
    /// A struct or a variant, with its name and its fields. A tuple has an empty name, and a `bool`
    /// is a variant without fields.
    Record(&'static str, Vec<Self>),
}

/// A floating-point number with a total order.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Float(pub(super) f64);

impl Value {
    pub(crate) fn of<T: Serialize + ?Sized>(value: &T) -> Self {
        let converted = value.serialize(serializer::Serializer);
        converted.expect("the protocol's types are plain data")
    }

    /// Returns the characters, the elements or the fields.
    pub(crate) fn children(&self) -> &[Self] {
        match self {
            Self::Text(children) | Self::List(children) | Self::Record(_, children) => children,
            Self::Integer(_) | Self::Float(_) | Self::Char(_) => &[],
        }
    }

    /// Returns the number of parts: this value, and the values inside it at any depth.
    pub(super) fn size(&self) -> usize {
        1 + self.children().iter().map(Self::size).sum::<usize>()
    }

    /// Returns whether any float inside this value satisfies `condition`.
    pub(super) fn has_float(&self, condition: &dyn Fn(f64) -> bool) -> bool {
        match self {
            Self::Float(number) => condition(number.0),
            _ => self
                .children()
                .iter()
                .any(|child| child.has_float(condition)),
        }
    }

    /// Returns whether this value contains a list of three or more equal floats whose sum is
    /// rounded. Valid formulas disagree on such a list: its variance may come out below 0.
    pub(super) fn has_equal_rounded_floats(&self) -> bool {
        if let Self::List(items) = self
            && let [first @ Self::Float(number), _, _, ..] = items.as_slice()
        {
            // Sums and squares of sixteenths are exact.
            let is_rounded = (number.0 * 16.0).fract().abs() > 0.0;
            return is_rounded && items.iter().all(|item| item == first);
        }
        self.children().iter().any(Self::has_equal_rounded_floats)
    }

    /// Returns the number of characters or elements, if this is a string or a collection.
    pub(super) fn length(&self) -> Option<Self> {
        match self {
            Self::Text(items) | Self::List(items) => Some(Self::Integer(items.len() as i128)),
            _ => None,
        }
    }

    /// Returns the integer or the character that is `distance` places after this one.
    pub(super) fn moved_by(&self, distance: i32) -> Option<Self> {
        match self {
            Self::Integer(number) => number.checked_add(distance.into()).map(Self::Integer),
            Self::Char(letter) => {
                let code = u32::from(*letter).checked_add_signed(distance)?;
                char::from_u32(code).map(Self::Char)
            }
            _ => None,
        }
    }

    /// Returns `true` for an `Ok`, a `Some` or `true`, and `false` for an `Err`, a `None` or
    /// `false`. Returns `None` for a value of any other type.
    pub(crate) fn is_success(&self) -> Option<bool> {
        match self {
            Self::Record("Ok" | "Some" | "true", _) => Some(true),
            Self::Record("Err" | "None" | "false", _) => Some(false),
            _ => None,
        }
    }

    /// Returns whether one generator could plausibly give both values.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Record(name, _), Self::Record(other_name, _)) => name == other_name,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }

    /// Returns whether simplifying this value may lead to `target`. Simplifying moves numbers
    /// towards 0 and characters towards the start of their range, and removes elements.
    pub(super) fn may_simplify_to(&self, target: &Self) -> bool {
        match (self, target) {
            (Self::Integer(own), Self::Integer(target)) => {
                (0..=*own).contains(target) || (*own..=0).contains(target)
            }
            (Self::Char(own), Self::Char(target)) => own >= target,
            (Self::Text(own), Self::Text(targets)) | (Self::List(own), Self::List(targets)) => {
                let mut remaining = own.iter();
                let mut targets = targets.iter();
                targets.all(|target| remaining.any(|item| item.may_simplify_to(target)))
            }
            (Self::Record(name, own), Self::Record(target_name, targets)) => {
                let has_same_form = name == target_name && own.len() == targets.len();
                let mut pairs = own.iter().zip(targets);
                has_same_form && pairs.all(|(field, target)| field.may_simplify_to(target))
            }
            _ => self == target,
        }
    }
}

impl Ord for Float {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.total_cmp(&other.0)
    }
}

impl PartialOrd for Float {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Float {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Float {}

impl Hash for Float {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.to_bits().hash(state);
    }
}
