//! Works out the [`Shape`] of a type from its syntax and from the exercise's declarations.

use syn::{Fields, Item, ItemEnum, PathSegment, Type, Visibility};

use super::{Data, Errors, List, Shape, Variant};
use crate::checks::declarations::{Declaration, Declarations};
use crate::checks::syntax::{is_same_type, last_segment, type_arguments};

const INTEGERS: [&str; 12] = [
    "u8", "u16", "u32", "u64", "u128", "usize", "i8", "i16", "i32", "i64", "i128", "isize",
];

/// The first segments of paths that never lead to a declaration of the exercise.
const FOREIGN_ROOTS: [&str; 6] = ["std", "core", "alloc", "io", "fmt", "anyhow"];

/// The reason why the values of a type cannot be sent between the judge and the runner.
#[derive(Debug, thiserror::Error)]
pub(super) enum Unsupported {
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

impl Unsupported {
    /// Returns the advice that goes with the message.
    pub(super) fn remedy(&self) -> &'static str {
        match self {
            Self::NoVariant | Self::UnknownError => {
                "name the error's type in the `Result`, or change the option `errors`"
            }
            _ => {
                "use plain data here, such as a `String`, and convert it in the body; \
                 or declare the type's `#[operations]`"
            }
        }
    }
}

/// Returns the structure of the type `ty` in `checks.rs`. See [`Shape::of`] for the meaning of this
/// function's other parameters.
pub(super) fn read(
    ty: &Type,
    declarations: &Declarations,
    errors: Errors,
    object: Option<&Type>,
) -> Result<Shape, Unsupported> {
    let mut reader = Reader {
        declarations,
        errors,
        object,
        enclosing_types: Vec::new(),
    };
    reader.read(ty)
}

/// Reads one type, and the declarations that the type refers to.
struct Reader<'a> {
    declarations: &'a Declarations,
    errors: Errors,
    object: Option<&'a Type>,
    /// The names of the declarations that contain the current type, the outermost first.
    enclosing_types: Vec<String>,
}

impl<'a> Reader<'a> {
    /// Returns the structure of the type `ty`, and reads the types inside `ty` recursively.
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

    /// Returns whether `ty` is the type that the check constructs and calls methods on, written by
    /// its name or as `Self`.
    fn is_object(&self, ty: &Type) -> bool {
        let Some(object) = self.object else {
            return false;
        };

        // Inside a declaration, `Self` means the declared type.
        let is_in_signature = self.enclosing_types.is_empty();
        let is_self = last_segment(ty).is_some_and(|segment| segment.ident == "Self");
        is_in_signature && (is_self || is_same_type(object, ty))
    }

    /// Returns the `Shape` of a type of the standard library, given the last `segment` of its path,
    /// such as `Vec<u8>`. A shape describes a type's structure, so that code can be generated to
    /// send and compare its values. Fails for an unsupported type.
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
            ("Box", [inner]) => Shape::SmartPointer("std::boxed::Box", self.read_boxed(inner)?),
            ("Rc", [inner]) => Shape::SmartPointer("std::rc::Rc", self.read_boxed(inner)?),
            ("Arc", [inner]) => Shape::SmartPointer("std::sync::Arc", self.read_boxed(inner)?),
            ("Cow", [inner]) => Shape::SmartPointer("std::borrow::Cow", self.read_boxed(inner)?),
            ("Vec", [item]) => Shape::List(List::Vec, self.read_boxed(item)?),
            ("VecDeque" | "LinkedList", [item]) => {
                Shape::List(List::Other(name), self.read_boxed(item)?)
            }
            ("HashSet" | "BTreeSet", [item]) => Shape::Set(name, self.read_boxed(item)?),
            ("HashMap" | "BTreeMap", [key, value]) => {
                Shape::Map(name, self.read_boxed(key)?, self.read_boxed(value)?)
            }
            ("Option", [inner]) => Shape::Option(self.read_boxed(inner)?),
            // An alias such as `io::Result<T>` names no error type.
            ("Result", [value, rest @ ..]) => {
                let error = self.read_error(rest.first().copied())?;
                Shape::Result(self.read_boxed(value)?, Box::new(error))
            }
            _ => return Err(Unsupported::Unknown(name)),
        };
        Ok(shape)
    }

    /// Returns the structure of the `error` type of a `Result`, as far as the check compares
    /// errors: not at all, by variant, or whole. `error` is `None` for an alias such as
    /// `io::Result<T>`.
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

    /// Returns the declaration of `ty` in `checks.rs`, the starter or the reference, or `None` if
    /// the exercise does not declare the type. Fails if the type is generic, or if several types
    /// have its name.
    fn declaration_of(&self, ty: &Type) -> Result<Option<&'a Declaration>, Unsupported> {
        let (Type::Path(named), Some(segment)) = (ty, last_segment(ty)) else {
            return Ok(None);
        };
        let name = segment.ident.to_string();
        let root = named.path.segments[0].ident.to_string();
        let is_generic = !type_arguments(segment).is_empty();

        // An exercise's alias `Result<T>` is read as the standard type, without a known error type.
        let is_result = name == "Result" && is_generic;
        if FOREIGN_ROOTS.contains(&root.as_str()) || is_result {
            return Ok(None);
        }

        match self.declarations.find(&name) {
            [] => Ok(None),
            [_] if is_generic => Err(Unsupported::Generic(name)),
            [only] => Ok(Some(only)),
            _ => Err(Unsupported::Ambiguous(name)),
        }
    }

    /// Returns the `Shape` of `ty`, an enum, struct or alias that the exercise declares as
    /// `declaration`. A shape describes a type's structure, so that code can be generated to send
    /// and compare its values.
    ///
    /// If `with_fields` is false, the fields of an enum's variants are left out. That is for errors
    /// of which only the variant is compared.
    fn read_declared(
        &mut self,
        ty: &Type,
        declaration: &Declaration,
        with_fields: bool,
    ) -> Result<Shape, Unsupported> {
        let name = last_segment(ty).ok_or(Unsupported::Kind)?.ident.to_string();

        if self.enclosing_types.contains(&name) {
            return Err(Unsupported::Recursive(name));
        }

        // Choose the path by which generated code names the type. If `checks.rs` names the type
        // directly, copy the author's path, which may use a re-export. If the type occurs inside
        // another declaration, its path there may be invalid in generated code, so use the path of
        // the type's own declaration.
        let path = match ty {
            Type::Path(named) if self.enclosing_types.is_empty() => path_text(&named.path),
            _ => declaration.path.clone(),
        };
        let with_variants = |variants| Data {
            name: name.clone(),
            path,
            variants,
        };

        self.enclosing_types.push(name.clone());
        let shape = match &declaration.item {
            Item::Type(alias) => self.read(&alias.ty)?,
            Item::Enum(item) if with_fields => {
                Shape::Data(with_variants(self.read_variants(item)?))
            }
            Item::Enum(item) => Shape::ErrorVariant(with_variants(variants_without_fields(item))),
            // Generated code can reach the private fields only of a struct in `checks.rs` itself.
            Item::Struct(item)
                if self.declarations.is_own(&name) || has_only_public_fields(&item.fields) =>
            {
                // A struct is stored like an enum with one variant that has no name.
                let body = self.read_variant(None, &item.fields)?;
                Shape::Data(with_variants(vec![body]))
            }
            _ => return Err(Unsupported::Opaque(name)),
        };
        self.enclosing_types.pop();
        Ok(shape)
    }

    fn read_variants(&mut self, item: &ItemEnum) -> Result<Vec<Variant>, Unsupported> {
        let mut variants = Vec::new();
        for variant in &item.variants {
            let name = variant.ident.to_string();
            variants.push(self.read_variant(Some(name), &variant.fields)?);
        }
        Ok(variants)
    }

    /// Reads the `declared` fields of the variant `name`, or of a struct if `name` is `None`.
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

/// Returns the variants of an enum, as if none of them had fields.
fn variants_without_fields(item: &ItemEnum) -> Vec<Variant> {
    let mut variants = Vec::new();
    for variant in &item.variants {
        variants.push(Variant {
            name: Some(variant.ident.to_string()),
            fields: Vec::new(),
        });
    }
    variants
}

/// Returns whether a struct has at least one field, and all its fields are public. In a starter, a
/// struct without fields usually leaves them to the student.
fn has_only_public_fields(fields: &Fields) -> bool {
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
