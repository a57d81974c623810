//! Writes the Rust expressions that convert values to the protocol's types and back.
//!
//! The judge and the runner exchange only *wire types*: standard types, and the protocol's copies
//! of the exercise's enums and structs. To *encode* a value is to convert it to its wire type, and
//! to *decode* is the reverse.

use super::shape::{Data, List, Shape, Variant};

/// The names that a protocol uses for its own items. The protocol's copy of an exercise's type with
/// such a name gets the suffix `Type`.
const RESERVED: [&str; 14] = [
    "AnyDriver",
    "AnyError",
    "Box",
    "Deserialize",
    "Float32",
    "Float64",
    "Option",
    "Response",
    "Result",
    "Script",
    "Serialize",
    "Step",
    "Steps",
    "Vec",
];

/// Writes the Rust code of the types that are sent between the judge and the runner (wire types),
/// and of the conversions to and from these types, for one generated file.
#[derive(Clone, Copy)]
pub(super) struct Converter<'a> {
    /// The start of the paths of the protocol's items, such as `lab_protocol::`.
    pub(super) prefix: &'a str,
}

/// The kind of code that produced a value which must be converted for sending between the judge and
/// the runner.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// The body of a check or an operation. The value has exactly the declared type.
    Body,
    /// A generator of random arguments. The value is owned even if the argument is a reference. The
    /// value's numbers may have other types than the declared ones: `0..5` generates `i32` even for
    /// a `u8` argument.
    Generator,
}

impl Converter<'_> {
    /// Returns the Rust source of the *wire type* for `shape`: the type in which a value is sent
    /// between the judge and the runner. `shape` describes a type in a signature of `checks.rs`.
    /// For example, `&[&str]` is sent as `Vec<String>`.
    ///
    /// The generated protocol crate has its own copies of the exercise's enums and structs.
    /// `self.prefix` is the path to that crate's items, such as `lab_protocol::`.
    pub(super) fn wire_type(self, shape: &Shape) -> String {
        let prefix = self.prefix;
        match shape {
            Shape::Bool => "bool".to_owned(),
            Shape::Char => "char".to_owned(),
            Shape::Integer(name) => name.clone(),
            Shape::Float(bits) => format!("{prefix}Float{bits}"),
            Shape::String | Shape::Str => "String".to_owned(),
            // Only the target of a reference or a smart pointer is sent.
            Shape::Reference { target: inner, .. } | Shape::SmartPointer(_, inner) => {
                self.wire_type(inner)
            }
            Shape::List(_, item) => format!("Vec<{}>", self.wire_type(item)),
            Shape::Set(_, item) => format!("std::collections::BTreeSet<{}>", self.wire_type(item)),
            Shape::Map(_, key, value) => {
                let key = self.wire_type(key);
                let value = self.wire_type(value);
                format!("std::collections::BTreeMap<{key}, {value}>")
            }
            Shape::Tuple(elements) => tuple(elements.iter().map(|element| self.wire_type(element))),
            Shape::Option(inner) => format!("Option<{}>", self.wire_type(inner)),
            Shape::Result(value, error) => {
                let value = self.wire_type(value);
                let error = self.wire_type(error);
                format!("std::result::Result<{value}, {error}>")
            }

            // The copy of the exercise's type gets a suffix if the protocol already uses the name,
            // as it does `Step`.
            Shape::Data(data) if RESERVED.contains(&data.name.as_str()) => {
                format!("{prefix}{}Type", data.name)
            }
            Shape::Data(data) => format!("{prefix}{}", data.name),
            // An error of which only the variant is compared is sent as an enum without fields.
            Shape::ErrorVariant(data) => format!("{prefix}{}Variant", data.name),
            // An error of which nothing is compared is sent as a value without data.
            Shape::AnyError => format!("{prefix}AnyError"),
            // The object on which a check calls methods stays in the runner, so nothing is sent for
            // it.
            Shape::Object => "()".to_owned(),
        }
    }

    /// Returns the source of a Rust expression that encodes `value`: converts it to its wire type,
    /// in which it is sent between the judge and the runner.
    ///
    /// `shape` describes the value's declared type, and `value` is the source of an expression that
    /// borrows such a value. `source` says whether the value comes from the body of a check, or
    /// from a generator of random arguments.
    pub(super) fn encode(self, shape: &Shape, value: &str, source: Source) -> String {
        let encode = |shape: &Shape, value: &str| self.encode(shape, value, source);
        let is_generated = source == Source::Generator;
        let wire = self.wire_type(shape);

        match shape {
            // Numbers from a generator are first converted to the declared type, since `0..5`, for
            // example, generates `i32`.
            Shape::Integer(name) if is_generated => {
                format!("judge::calls::integer::<{name}, _>({value})")
            }
            Shape::Float(bits) if is_generated => format!("{wire}(f64::from(*{value}) as f{bits})"),

            Shape::Bool | Shape::Char | Shape::Integer(_) => format!("{wire}::clone({value})"),
            Shape::Float(_) => format!("{wire}(*{value})"),
            Shape::String | Shape::Str => format!("str::to_owned({value})"),

            // Only the target of a pointer is sent. A generator yields that target directly.
            Shape::Reference { target: inner, .. } | Shape::SmartPointer(_, inner) => {
                match source {
                    Source::Generator => encode(inner, value),
                    Source::Body => encode(inner, &format!("(&**{value})")),
                }
            }

            // Containers are rebuilt from their encoded parts.
            Shape::List(_, item) | Shape::Set(_, item) => {
                let item = encode(item, "item");
                format!("{value}.iter().map(|item| {item}).collect::<{wire}>()")
            }
            Shape::Map(_, key, item) => {
                let entry = tuple([encode(key, "key"), encode(item, "item")]);
                format!("{value}.iter().map(|(key, item)| {entry}).collect::<{wire}>()")
            }
            Shape::Tuple(elements) => convert_tuple(elements, value, encode),
            Shape::Option(inner) => convert_option(inner, value, encode),
            Shape::Result(ok, error) => convert_result(ok, error, value, encode),
            // An enum or a struct of the exercise is converted to the protocol's copy of that type.
            Shape::Data(data) | Shape::ErrorVariant(data) => {
                // A student may add variants to an enum, but no correct result has them.
                let arms = convert_variants(data, &data.path, &wire, encode);
                let unknown = format!("this variant of `{}` is not in the starter", data.name);
                format!("match {value} {{ {arms} _ => panic!({unknown:?}) }}")
            }

            // Nothing is sent of an error whose contents are not compared, or of the object on
            // which a check calls methods.
            Shape::AnyError => wire,
            Shape::Object => "()".to_owned(),
        }
    }

    /// Returns the source of a Rust expression that decodes `value`: converts it from its wire
    /// type, in which it is sent between the judge and the runner, to the declared type that
    /// `shape` describes.
    ///
    /// `value` is the source of an expression of the wire type. Where `shape` has a reference, the
    /// returned expression leaks the target, so that the reference stays valid for the rest of the
    /// script.
    pub(super) fn decode(self, shape: &Shape, value: &str) -> String {
        let decode = |shape: &Shape, value: &str| self.decode(shape, value);
        // Writes code that maps each element, bound to `pattern`, to `item`, and collects the
        // results.
        let collect = |pattern: &str, item: String, collection: &str| {
            format!("{value}.into_iter().map(|{pattern}| {item}).collect::<{collection}>()")
        };

        match shape {
            Shape::Bool | Shape::Char | Shape::Integer(_) | Shape::String | Shape::Str => {
                value.to_owned()
            }

            // On the wire, a float is wrapped in a tuple struct.
            Shape::Float(_) => format!("{value}.0"),

            Shape::Reference { is_mutable, target } => {
                let owned = decode(target, value);
                let borrow = if *is_mutable { "" } else { "&*" };
                match **target {
                    Shape::Str | Shape::List(List::Slice, _) => format!("{borrow}{owned}.leak()"),
                    _ => format!("{borrow}Box::leak(Box::new({owned}))"),
                }
            }

            Shape::SmartPointer(path, inner) => format!("{path}::from({})", decode(inner, value)),

            // Containers are rebuilt from their decoded parts.
            Shape::List(List::Vec | List::Slice, item) => {
                collect("item", decode(item, "item"), "Vec<_>")
            }
            Shape::List(List::Array, item) => {
                let items = collect("item", decode(item, "item"), "Vec<_>");
                format!(
                    "std::convert::TryFrom::try_from({items}).ok().expect(\"a list as long as the array\")"
                )
            }
            Shape::List(List::Other(name), item) | Shape::Set(name, item) => {
                let collection = format!("std::collections::{name}<_>");
                collect("item", decode(item, "item"), &collection)
            }
            Shape::Map(name, key, item) => {
                let entry = tuple([decode(key, "key"), decode(item, "item")]);
                let collection = format!("std::collections::{name}<_, _>");
                collect("(key, item)", entry, &collection)
            }
            Shape::Tuple(elements) => convert_tuple(elements, value, decode),
            Shape::Option(inner) => convert_option(inner, value, decode),
            Shape::Result(ok, error) => convert_result(ok, error, value, decode),
            // Convert the protocol's copy of an enum or a struct to the exercise's own type.
            Shape::Data(data) => {
                let arms = convert_variants(data, &self.wire_type(shape), &data.path, decode);
                format!("match {value} {{ {arms} }}")
            }

            // The contents of these values were not sent. A check's `accept` function gets the name
            // of an error's variant as a `&str`.
            Shape::ErrorVariant(_) => format!("&*format!(\"{{:?}}\", {value}).leak()"),
            Shape::AnyError | Shape::Object => "()".to_owned(),
        }
    }

    /// Like [`Self::decode`], for a value that is needed only during one step. If `shape` is a
    /// reference, the expression borrows a temporary instead of leaking the target.
    pub(super) fn decode_temporary(self, shape: &Shape, value: &str) -> String {
        match shape {
            Shape::Reference { is_mutable, target } => {
                let borrow = if *is_mutable { "&mut " } else { "&" };
                format!("{borrow}({})", self.decode(target, value))
            }
            _ => self.decode(shape, value),
        }
    }
}

/// Writes a tuple, which needs a comma even after a single element.
pub(super) fn tuple(elements: impl IntoIterator<Item = String>) -> String {
    let elements: Vec<String> = elements.into_iter().collect();
    let comma = if elements.len() == 1 { "," } else { "" };
    format!("({}{comma})", elements.join(", "))
}

impl Variant {
    /// Returns the path of this variant of the type `owner`. For a struct, that is `owner` itself.
    pub(super) fn path(&self, owner: &str) -> String {
        match &self.name {
            Some(name) => format!("{owner}::{name}"),
            None => owner.to_owned(),
        }
    }
}

/// Returns a `match` that applies `convert` to each element of the tuple `value`.
fn convert_tuple(
    elements: &[Shape],
    value: &str,
    convert: impl Fn(&Shape, &str) -> String,
) -> String {
    let mut bindings = Vec::new();
    let mut converted = Vec::new();
    for (index, shape) in elements.iter().enumerate() {
        let binding = format!("field_{index}");
        converted.push(convert(shape, &binding));
        bindings.push(binding);
    }

    let pattern = tuple(bindings);
    let converted = tuple(converted);
    format!("match {value} {{ {pattern} => {converted} }}")
}

/// Returns a `match` that applies `convert` to the contents of the `Option` in `value`.
fn convert_option(inner: &Shape, value: &str, convert: impl Fn(&Shape, &str) -> String) -> String {
    let some = convert(inner, "item");
    format!("match {value} {{ Some(item) => Some({some}), None => None }}")
}

/// Returns the source text of a `match` that converts the `Result` in the expression `value`.
/// `convert` generates the code that converts the `Ok` value, and the code that converts the `Err`
/// value.
fn convert_result(
    ok: &Shape,
    error: &Shape,
    value: &str,
    convert: impl Fn(&Shape, &str) -> String,
) -> String {
    let ok = convert(ok, "item");
    let error = convert(error, "error");
    format!("match {value} {{ Ok(item) => Ok({ok}), Err(error) => Err({error}) }}")
}

/// Returns the arms of a `match` that turns each variant of the type `from` into the same variant
/// of the type `to`. Both types have the variants of `data`, and `convert` is applied to each
/// field.
fn convert_variants(
    data: &Data,
    from: &str,
    to: &str,
    convert: impl Fn(&Shape, &str) -> String,
) -> String {
    let mut arms = String::new();
    for variant in &data.variants {
        // Braces fit every kind of variant, with indices as the names of a tuple's fields.
        let mut bindings = String::new();
        let mut values = String::new();
        for (index, (member, shape)) in variant.fields.iter().enumerate() {
            let binding = format!("field_{index}");
            bindings += &format!("{member}: {binding}, ");
            values += &format!("{member}: {}, ", convert(shape, &binding));
        }

        let matched = variant.path(from);
        let built = variant.path(to);
        arms += &format!("{matched} {{ {bindings}.. }} => {built} {{ {values}}}, ");
    }
    arms
}
