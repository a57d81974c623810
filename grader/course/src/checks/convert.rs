//! Writes the expressions that convert values to the protocol's types and back.

use super::shape::{Data, List, Shape, Variant};

/// The names that a protocol uses for its own items.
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

/// Writes code for one of the generated files.
#[derive(Clone, Copy)]
pub(super) struct Converter<'a> {
    /// The start of the paths of the protocol's items, such as `lab_protocol::`.
    pub prefix: &'a str,
}

/// The source of a value that is sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// It has exactly the declared type.
    Body,
    /// It owns its contents, and its numbers may be of other types.
    Generator,
}

impl Converter<'_> {
    /// Returns the type by which the protocol sends values of `shape`.
    pub fn wire_type(self, shape: &Shape) -> String {
        let prefix = self.prefix;
        match shape {
            Shape::Bool => "bool".to_owned(),
            Shape::Char => "char".to_owned(),
            Shape::Integer(name) => name.clone(),
            Shape::Float(bits) => format!("{prefix}Float{bits}"),
            Shape::String | Shape::Str => "String".to_owned(),
            Shape::Reference { target: inner, .. } | Shape::Pointer(_, inner) => {
                self.wire_type(inner)
            }
            Shape::List(_, item) => format!("Vec<{}>", self.wire_type(item)),
            Shape::Set(_, item) => format!("std::collections::BTreeSet<{}>", self.wire_type(item)),
            Shape::Map(_, key, value) => {
                let (key, value) = (self.wire_type(key), self.wire_type(value));
                format!("std::collections::BTreeMap<{key}, {value}>")
            }
            Shape::Tuple(elements) => tuple(elements.iter().map(|element| self.wire_type(element))),
            Shape::Option(inner) => format!("Option<{}>", self.wire_type(inner)),
            Shape::Result(value, error) => {
                let (value, error) = (self.wire_type(value), self.wire_type(error));
                format!("std::result::Result<{value}, {error}>")
            }
            Shape::Data(data) if RESERVED.contains(&data.name.as_str()) => {
                format!("{prefix}{}Type", data.name)
            }
            Shape::Data(data) => format!("{prefix}{}", data.name),
            Shape::Variant(data) => format!("{prefix}{}Variant", data.name),
            Shape::AnyError => format!("{prefix}AnyError"),
            Shape::Object => "()".to_owned(),
        }
    }

    /// Converts the expression `value`, a reference to a value of `shape`, to the protocol's type.
    pub fn encode(self, shape: &Shape, value: &str, source: Source) -> String {
        let encode = |shape: &Shape, value: &str| self.encode(shape, value, source);
        let is_generated = source == Source::Generator;
        let wire = self.wire_type(shape);

        match shape {
            Shape::Integer(name) if is_generated => {
                format!("judge::calls::integer::<{name}, _>({value})")
            }
            Shape::Float(bits) if is_generated => format!("{wire}(f64::from(*{value}) as f{bits})"),
            Shape::Bool | Shape::Char | Shape::Integer(_) => format!("{wire}::clone({value})"),
            Shape::Float(_) => format!("{wire}(*{value})"),
            Shape::String | Shape::Str => format!("str::to_owned({value})"),
            Shape::Reference { target: inner, .. } | Shape::Pointer(_, inner) => match source {
                Source::Generator => encode(inner, value),
                Source::Body => encode(inner, &format!("(&**{value})")),
            },
            Shape::List(_, item) | Shape::Set(_, item) => {
                format!(
                    "{value}.iter().map(|item| {}).collect::<{wire}>()",
                    encode(item, "item")
                )
            }
            Shape::Map(_, key, item) => {
                let entry = tuple([encode(key, "key"), encode(item, "item")]);
                format!("{value}.iter().map(|(key, item)| {entry}).collect::<{wire}>()")
            }
            Shape::Tuple(elements) => convert_tuple(elements, value, encode),
            Shape::Option(inner) => convert_option(inner, value, encode),
            Shape::Result(ok, error) => convert_result(ok, error, value, encode),
            Shape::Data(data) | Shape::Variant(data) => {
                // A student may add variants, but no right answer has them.
                let arms = convert_variants(data, &data.path, &wire, encode);
                let unknown = format!("this variant of `{}` is not in the starter", data.name);
                format!("match {value} {{ {arms} _ => panic!({unknown:?}) }}")
            }
            Shape::AnyError => wire,
            Shape::Object => "()".to_owned(),
        }
    }

    /// Converts the expression `value`, of the protocol's type, to a value of `shape`. The targets
    /// of references are leaked.
    pub fn decode(self, shape: &Shape, value: &str) -> String {
        let decode = |shape: &Shape, value: &str| self.decode(shape, value);
        let collect = |pattern: &str, item: String, collection: &str| {
            format!("{value}.into_iter().map(|{pattern}| {item}).collect::<{collection}>()")
        };

        match shape {
            Shape::Bool | Shape::Char | Shape::Integer(_) | Shape::String | Shape::Str => {
                value.to_owned()
            }
            Shape::Float(_) => format!("{value}.0"),
            Shape::Reference { is_mutable, target } => {
                let owned = decode(target, value);
                let borrow = if *is_mutable { "" } else { "&*" };
                match **target {
                    Shape::Str | Shape::List(List::Slice, _) => format!("{borrow}{owned}.leak()"),
                    _ => format!("{borrow}Box::leak(Box::new({owned}))"),
                }
            }
            Shape::Pointer(path, inner) => format!("{path}::from({})", decode(inner, value)),
            Shape::List(List::Vec | List::Slice, item) => {
                collect("item", decode(item, "item"), "Vec<_>")
            }
            Shape::List(List::Array, item) => {
                let items = collect("item", decode(item, "item"), "Vec<_>");
                format!(
                    "std::convert::TryFrom::try_from({items}).ok().expect(\"a list as long as the array\")"
                )
            }
            Shape::List(List::Other(name), item) | Shape::Set(name, item) => collect(
                "item",
                decode(item, "item"),
                &format!("std::collections::{name}<_>"),
            ),
            Shape::Map(name, key, item) => {
                let entry = tuple([decode(key, "key"), decode(item, "item")]);
                collect(
                    "(key, item)",
                    entry,
                    &format!("std::collections::{name}<_, _>"),
                )
            }
            Shape::Tuple(elements) => convert_tuple(elements, value, decode),
            Shape::Option(inner) => convert_option(inner, value, decode),
            Shape::Result(ok, error) => convert_result(ok, error, value, decode),
            Shape::Data(data) => {
                let arms = convert_variants(data, &self.wire_type(shape), &data.path, decode);
                format!("match {value} {{ {arms} }}")
            }
            Shape::Variant(_) => format!("&*format!(\"{{:?}}\", {value}).leak()"),
            Shape::AnyError | Shape::Object => "()".to_owned(),
        }
    }

    /// Like [`Self::decode`], for a value that is used at once. An outer reference leaks nothing.
    pub fn decode_temporary(self, shape: &Shape, value: &str) -> String {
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
    /// Returns its path, given that of its type.
    pub fn path(&self, owner: &str) -> String {
        match &self.name {
            Some(name) => format!("{owner}::{name}"),
            None => owner.to_owned(),
        }
    }
}

fn convert_tuple(
    elements: &[Shape],
    value: &str,
    convert: impl Fn(&Shape, &str) -> String,
) -> String {
    let names: Vec<String> = (0..elements.len())
        .map(|index| format!("field_{index}"))
        .collect();
    let converted = tuple(
        elements
            .iter()
            .zip(&names)
            .map(|(shape, name)| convert(shape, name)),
    );
    format!("match {value} {{ {} => {converted} }}", tuple(names))
}

fn convert_option(inner: &Shape, value: &str, convert: impl Fn(&Shape, &str) -> String) -> String {
    let some = convert(inner, "item");
    format!("match {value} {{ Some(item) => Some({some}), None => None }}")
}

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

/// Returns the arms of a `match` that converts the type `from` to its copy `to`.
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
        let (from, to) = (variant.path(from), variant.path(to));
        arms += &format!("{from} {{ {bindings}.. }} => {to} {{ {values}}}, ");
    }
    arms
}
