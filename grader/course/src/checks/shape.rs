//! The structure of the types that checks send and compare.
//!
//! The protocol cannot name a type of the submission, and that type need not implement any trait.
//! So the grader reads the type's declaration, and gives the protocol a copy with the same fields.

use syn::Type;

use super::Mistake;
use super::declarations::Declarations;

mod reader;

/// The structure of a type: all that is needed to generate, send and compare its values.
#[derive(Debug, Clone)]
pub(super) enum Shape {
    Bool,
    Char,
    /// An integer type, with its name, such as `u32`.
    Integer(String),
    /// A floating-point type, with its number of bits.
    Float(u8),
    String,
    Str,
    Reference {
        is_mutable: bool,
        target: Box<Self>,
    },
    /// A `Box`, `Rc`, `Arc` or `Cow`, with the path of the pointer type and the target.
    SmartPointer(&'static str, Box<Self>),
    /// A sequence, with its kind and its elements.
    List(List, Box<Self>),
    /// A set, with the name of the collection, such as `HashSet`, and its elements.
    Set(String, Box<Self>),
    /// A map, with the name of the collection, such as `HashMap`, its keys and its values.
    Map(String, Box<Self>, Box<Self>),
    Tuple(Vec<Self>),
    Option(Box<Self>),
    Result(Box<Self>, Box<Self>),
    /// An enum or a struct of the exercise.
    Data(Data),
    /// An error whose contents are ignored.
    AnyError,
    /// An error enum of which only the variant is compared, and not its fields.
    ErrorVariant(Data),
    /// The type that a check constructs and then calls methods on. Its values stay in the runner,
    /// and are never sent.
    Object,
}

/// A kind of sequence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum List {
    Vec,
    Slice,
    Array,
    /// A `VecDeque` or a `LinkedList`, with that name.
    Other(String),
}

/// An enum or a struct that the exercise declares.
#[derive(Debug, Clone)]
pub(super) struct Data {
    pub(super) name: String,
    /// The path by which generated code names the exercise's own type.
    pub(super) path: String,
    /// The variants of an enum. A struct is stored as one variant without a name.
    pub(super) variants: Vec<Variant>,
}

/// A variant of an enum, or the body of a struct.
#[derive(Debug, Clone)]
pub(super) struct Variant {
    pub(super) name: Option<String>,
    /// The name or the index of each field, with the structure of the field's type.
    pub(super) fields: Vec<(String, Shape)>,
}

/// The option `errors` of a check, which says how the errors of two `Result`s are compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Errors {
    /// Any two errors are equal.
    Any,
    /// Errors are equal if they are the same variant of an enum.
    Variant,
    /// The whole errors are compared.
    Value,
}

impl Shape {
    /// Returns the shape of the type `ty` in `checks.rs`. Fails if its values cannot be sent.
    ///
    /// `errors` says how much of an `Err` is kept. `object` is the type that the check constructs
    /// and calls methods on, if there is one.
    pub(super) fn of(
        ty: &Type,
        declarations: &Declarations,
        errors: Errors,
        object: Option<&Type>,
    ) -> Result<Self, Mistake> {
        reader::read(ty, declarations, errors, object)
            .map_err(|reason| Mistake::new(ty, reason.to_string(), reason.remedy()))
    }

    /// Returns the description of the type behind any references: `u8` for `&&u8`.
    pub(super) fn without_references(&self) -> &Self {
        match self {
            Self::Reference { target, .. } => target.without_references(),
            _ => self,
        }
    }

    pub(super) fn is_mutable_reference(&self) -> bool {
        matches!(self, Self::Reference { is_mutable, .. } if *is_mutable)
    }

    /// Returns whether the type is a `bool` or an enum without fields. An argument of such a type
    /// needs no generator, because the grader can list all its values.
    pub(super) fn is_enumerable(&self) -> bool {
        match self.without_references() {
            Self::Bool => true,
            Self::Data(data) => {
                let mut variants = data.variants.iter();
                !data.variants.is_empty() && variants.all(|variant| variant.fields.is_empty())
            }
            _ => false,
        }
    }

    /// Returns this description of a type, followed by the description of every type that is nested
    /// in it at any depth.
    pub(super) fn parts(&self) -> Vec<&Self> {
        let children: Vec<&Self> = match self {
            Self::Reference { target: inner, .. }
            | Self::SmartPointer(_, inner)
            | Self::List(_, inner)
            | Self::Set(_, inner)
            | Self::Option(inner) => vec![inner],
            Self::Map(_, first, second) | Self::Result(first, second) => vec![first, second],
            Self::Tuple(elements) => elements.iter().collect(),
            Self::Data(data) => {
                let fields = data.variants.iter().flat_map(|variant| &variant.fields);
                fields.map(|(_, shape)| shape).collect()
            }
            _ => Vec::new(),
        };

        let mut parts = vec![self];
        parts.extend(children.into_iter().flat_map(Self::parts));
        parts
    }
}
