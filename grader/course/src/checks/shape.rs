//! The structure of the types that checks send and compare.
//!
//! The protocol cannot name a type of the submission, and that type need not implement any trait.
//! So its declaration is read, and the protocol gets a copy that has the same fields.

use syn::{Fields, GenericArgument, Item, PathArguments, PathSegment, Type, Visibility};

use super::Mistake;
use super::check::is_same_type;
use super::declarations::{Declaration, Declarations};

const INTEGERS: [&str; 12] = [
    "u8", "u16", "u32", "u64", "u128", "usize", "i8", "i16", "i32", "i64", "i128", "isize",
];

/// The first segments of paths that never lead to a declaration of the exercise.
const FOREIGN_ROOTS: [&str; 6] = ["std", "core", "alloc", "io", "fmt", "anyhow"];

/// A type, as far as its values matter.
#[derive(Debug, Clone)]
pub(super) enum Shape {
    Bool,
    Char,
    Integer(String),
    /// Has the number of bits.
    Float(u8),
    String,
    Str,
    Reference {
        is_mutable: bool,
        target: Box<Self>,
    },
    /// A `Box`, `Rc`, `Arc` or `Cow`, with its path.
    Pointer(&'static str, Box<Self>),
    List(List, Box<Self>),
    /// Has the name of the collection.
    Set(String, Box<Self>),
    /// Has the name of the collection, the key and the value.
    Map(String, Box<Self>, Box<Self>),
    Tuple(Vec<Self>),
    Option(Box<Self>),
    Result(Box<Self>, Box<Self>),
    Data(Data),
    /// An error whose contents are ignored.
    AnyError,
    /// An enum of which only the variant counts.
    Variant(Data),
    /// The object of a check with operations. It stays in the driver.
    Object,
}

/// A kind of sequence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum List {
    Vec,
    Slice,
    Array,
    /// Has the name of the collection.
    Other(String),
}

/// An enum or a struct.
#[derive(Debug, Clone)]
pub(super) struct Data {
    pub name: String,
    /// The path of the original.
    pub path: String,
    /// A struct has one variant, without a name.
    pub variants: Vec<Variant>,
}

#[derive(Debug, Clone)]
pub(super) struct Variant {
    pub name: Option<String>,
    /// The name or the index of each field, with its shape.
    pub fields: Vec<(String, Shape)>,
}

/// The part of an `Err` that is compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Errors {
    Any,
    Variant,
    Value,
}

/// The reason why a type has no shape.
#[derive(Debug, thiserror::Error)]
enum Unsupported {
    #[error("`{0}` is neither plain data of the standard library nor a type of the starter")]
    Unknown(String),
    #[error("this kind of type cannot be generated or compared")]
    Kind,
    #[error("`{0}` has private fields, or leaves its fields to the student")]
    Opaque(String),
    #[error("`{0}` has type parameters")]
    Generic(String),
    #[error("`{0}` contains itself")]
    Recursive(String),
    #[error("several types of the exercise are called `{0}`")]
    Ambiguous(String),
    #[error("the error is not an enum of the starter, so it has no variant to compare")]
    NoVariant,
    #[error("the type of the error is not known, so it cannot be compared")]
    UnknownError,
}

impl Shape {
    /// Returns the shape of a type in `checks.rs`. `object` is the type that has operations.
    pub fn of(
        ty: &Type,
        declarations: &Declarations,
        errors: Errors,
        object: Option<&Type>,
    ) -> Result<Self, Mistake> {
        let mut reader = Reader {
            declarations,
            errors,
            object,
            open: Vec::new(),
        };
        reader.read(ty).map_err(|reason| {
            let remedy = match reason {
                Unsupported::NoVariant | Unsupported::UnknownError => {
                    "name the error's type in the `Result`, or change the option `errors`"
                }
                _ => {
                    "use plain data here, such as a `String`, and convert it in the body; \
                      or declare the type's `#[operations]`"
                }
            };
            Mistake::new(ty, reason.to_string(), remedy)
        })
    }

    /// Returns the shape without the references around it.
    pub fn referent(&self) -> &Self {
        match self {
            Self::Reference { target, .. } => target.referent(),
            _ => self,
        }
    }

    /// Returns whether all values can be listed, so that no generator is needed.
    pub fn is_enumerable(&self) -> bool {
        match self.referent() {
            Self::Bool => true,
            Self::Data(data) => {
                let mut variants = data.variants.iter();
                !data.variants.is_empty() && variants.all(|variant| variant.fields.is_empty())
            }
            _ => false,
        }
    }

    /// Returns this shape and all that it contains.
    pub fn parts(&self) -> Vec<&Self> {
        let children: Vec<&Self> = match self {
            Self::Reference { target: inner, .. }
            | Self::Pointer(_, inner)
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

struct Reader<'a> {
    declarations: &'a Declarations,
    errors: Errors,
    object: Option<&'a Type>,
    /// The names of the declarations that are being read.
    open: Vec<String>,
}

impl<'a> Reader<'a> {
    fn read(&mut self, ty: &Type) -> Result<Shape, Unsupported> {
        if self.is_object(ty) {
            return Ok(Shape::Object);
        }

        match ty {
            Type::Paren(inner) => self.read(&inner.elem),
            Type::Reference(reference) => Ok(Shape::Reference {
                is_mutable: reference.mutability.is_some(),
                target: self.read_boxed(&reference.elem)?,
            }),
            Type::Slice(slice) => Ok(Shape::List(List::Slice, self.read_boxed(&slice.elem)?)),
            Type::Array(array) => Ok(Shape::List(List::Array, self.read_boxed(&array.elem)?)),
            Type::Tuple(tuple) => {
                let elements = tuple.elems.iter().map(|element| self.read(element));
                Ok(Shape::Tuple(elements.collect::<Result<_, _>>()?))
            }
            _ => match self.declaration_of(ty)? {
                Some(declaration) => self.read_declared(ty, declaration, true),
                None => self.read_standard(last_segment(ty).ok_or(Unsupported::Kind)?),
            },
        }
    }

    fn read_boxed(&mut self, ty: &Type) -> Result<Box<Shape>, Unsupported> {
        self.read(ty).map(Box::new)
    }

    fn is_object(&self, ty: &Type) -> bool {
        let is_self = last_segment(ty).is_some_and(|segment| segment.ident == "Self");
        let is_written_here = self.open.is_empty();
        is_written_here
            && self
                .object
                .is_some_and(|object| is_self || is_same_type(object, ty))
    }

    fn read_standard(&mut self, segment: &PathSegment) -> Result<Shape, Unsupported> {
        let name = segment.ident.to_string();
        let shape = match (name.as_str(), type_arguments(segment).as_slice()) {
            ("bool", []) => Shape::Bool,
            ("char", []) => Shape::Char,
            ("f32", []) => Shape::Float(32),
            ("f64", []) => Shape::Float(64),
            ("String", []) => Shape::String,
            ("str", []) => Shape::Str,
            (integer, []) if INTEGERS.contains(&integer) => Shape::Integer(name),
            ("Box", [inner]) => Shape::Pointer("std::boxed::Box", self.read_boxed(inner)?),
            ("Rc", [inner]) => Shape::Pointer("std::rc::Rc", self.read_boxed(inner)?),
            ("Arc", [inner]) => Shape::Pointer("std::sync::Arc", self.read_boxed(inner)?),
            ("Cow", [inner]) => Shape::Pointer("std::borrow::Cow", self.read_boxed(inner)?),
            ("Vec", [item]) => Shape::List(List::Vec, self.read_boxed(item)?),
            ("VecDeque" | "LinkedList", [item]) => {
                Shape::List(List::Other(name), self.read_boxed(item)?)
            }
            ("HashSet" | "BTreeSet", [item]) => Shape::Set(name, self.read_boxed(item)?),
            ("HashMap" | "BTreeMap", [key, value]) => {
                Shape::Map(name, self.read_boxed(key)?, self.read_boxed(value)?)
            }
            ("Option", [inner]) => Shape::Option(self.read_boxed(inner)?),
            ("Result", [value, rest @ ..]) => {
                let error = self.read_error(rest.first().copied())?;
                Shape::Result(self.read_boxed(value)?, Box::new(error))
            }
            _ => return Err(Unsupported::Unknown(name)),
        };
        Ok(shape)
    }

    /// Reads the error of a `Result`. An alias such as `io::Result<T>` names none.
    fn read_error(&mut self, error: Option<&Type>) -> Result<Shape, Unsupported> {
        match (self.errors, error) {
            (Errors::Any, _) => Ok(Shape::AnyError),
            (_, None) => Err(Unsupported::UnknownError),
            (Errors::Value, Some(error)) => self.read(error),
            (Errors::Variant, Some(error)) => {
                let declaration = self.declaration_of(error)?;
                match declaration.filter(|found| matches!(found.item, Item::Enum(_))) {
                    Some(declaration) => self.read_declared(error, declaration, false),
                    None => Err(Unsupported::NoVariant),
                }
            }
        }
    }

    /// Returns the exercise's declaration of `ty`, if it has one.
    fn declaration_of(&self, ty: &Type) -> Result<Option<&'a Declaration>, Unsupported> {
        let (Type::Path(named), Some(segment)) = (ty, last_segment(ty)) else {
            return Ok(None);
        };
        let name = segment.ident.to_string();
        let root = named.path.segments[0].ident.to_string();
        let is_generic = !type_arguments(segment).is_empty();
        if FOREIGN_ROOTS.contains(&root.as_str()) || (name == "Result" && is_generic) {
            return Ok(None);
        }

        match self.declarations.find(&name) {
            [] => Ok(None),
            [_] if is_generic => Err(Unsupported::Generic(name)),
            [only] => Ok(Some(only)),
            _ => Err(Unsupported::Ambiguous(name)),
        }
    }

    /// Reads the declaration of `ty`. Without `with_fields`, only the variants' names count.
    fn read_declared(
        &mut self,
        ty: &Type,
        declaration: &Declaration,
        with_fields: bool,
    ) -> Result<Shape, Unsupported> {
        let name = last_segment(ty).ok_or(Unsupported::Kind)?.ident.to_string();
        if self.open.contains(&name) {
            return Err(Unsupported::Recursive(name));
        }

        // The author's own path is right even where the crate exports the type elsewhere.
        let path = match ty {
            Type::Path(named) if self.open.is_empty() => path_text(&named.path),
            _ => declaration.path.clone(),
        };
        let mut data = Data {
            name: name.clone(),
            path,
            variants: Vec::new(),
        };

        self.open.push(name.clone());
        let shape = match &declaration.item {
            Item::Type(alias) => self.read(&alias.ty)?,
            Item::Enum(item) => {
                for variant in &item.variants {
                    let fields = if with_fields {
                        &variant.fields
                    } else {
                        &Fields::Unit
                    };
                    data.variants
                        .push(self.read_variant(Some(variant.ident.to_string()), fields)?);
                }
                if with_fields {
                    Shape::Data(data)
                } else {
                    Shape::Variant(data)
                }
            }
            Item::Struct(item) if self.declarations.is_own(&name) || is_open(&item.fields) => {
                data.variants.push(self.read_variant(None, &item.fields)?);
                Shape::Data(data)
            }
            _ => return Err(Unsupported::Opaque(name)),
        };
        self.open.pop();
        Ok(shape)
    }

    fn read_variant(
        &mut self,
        name: Option<String>,
        declared: &Fields,
    ) -> Result<Variant, Unsupported> {
        let mut fields = Vec::new();
        for (index, field) in declared.iter().enumerate() {
            let member = field
                .ident
                .as_ref()
                .map_or(index.to_string(), ToString::to_string);
            fields.push((member, self.read(&field.ty)?));
        }
        Ok(Variant { name, fields })
    }
}

/// Returns whether a struct has fields, and all are public.
fn is_open(fields: &Fields) -> bool {
    !fields.is_empty()
        && fields
            .iter()
            .all(|field| matches!(field.vis, Visibility::Public(_)))
}

/// Returns a path without its generic arguments.
fn path_text(path: &syn::Path) -> String {
    let names: Vec<String> = path
        .segments
        .iter()
        .map(|segment| segment.ident.to_string())
        .collect();
    names.join("::")
}

/// Returns `Vec<u8>` for `std::vec::Vec<u8>`.
pub(super) fn last_segment(ty: &Type) -> Option<&PathSegment> {
    match ty {
        Type::Path(named) => named.path.segments.last(),
        _ => None,
    }
}

/// Returns the generic arguments that are types.
pub(super) fn type_arguments(segment: &PathSegment) -> Vec<&Type> {
    let mut types = Vec::new();
    if let PathArguments::AngleBracketed(list) = &segment.arguments {
        for argument in &list.args {
            if let GenericArgument::Type(ty) = argument {
                types.push(ty);
            }
        }
    }
    types
}
