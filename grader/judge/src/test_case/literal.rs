//! Writes protocol values as Rust expressions.
//!
//! Serde's data model does not tell an array from a tuple, a set from a vector or a box from its
//! content, so the name of each value's type is consulted too. Unknown types are an error.

use std::any::type_name;
use std::fmt::{Debug, Error};

use serde::ser::{self, Serialize};

type Result<T = Expression> = std::result::Result<T, Error>;

/// The modules of the standard library whose values a generated test can write as Rust expressions.
const STD_MODULES: [&str; 6] = ["option", "result", "string", "vec", "collections", "net"];

/// Returns the name and the field values of an enum variant, such as a step and its arguments.
pub(super) fn variant(value: &impl Serialize) -> Option<(&'static str, Vec<String>)> {
    let expression = value.serialize(Writer { type_name: "" }).ok()?;
    Some((expression.variant, expression.values))
}

/// Returns the code of `value`. Fails if a test could not construct its type.
fn write<T: Serialize + ?Sized>(value: &T) -> Result<String> {
    let (type_name, is_boxed) = unbox(type_name::<T>());
    if !has_literal(type_name) {
        return Err(Error);
    }

    let code = value.serialize(Writer { type_name })?.finish();
    Ok(if is_boxed {
        format!("Box::new({code})")
    } else {
        code
    })
}

/// Returns the name of a type without references and an outer `Box`, and whether it had a `Box`.
fn unbox(type_name: &str) -> (&str, bool) {
    let referent = type_name.trim_start_matches('&');
    match referent.strip_prefix("alloc::boxed::Box<") {
        Some(content) => (content, true),
        None => (referent, false),
    }
}

/// Returns whether a generated test can write a value of the type `type_name` as a Rust expression.
/// Only the outermost type is examined: `Vec` in `alloc::vec::Vec<u8>`.
fn has_literal(type_name: &str) -> bool {
    let path = type_name.split(['<', '(', '[']).next().unwrap_or_default();
    match path.split_once("::") {
        Some(("core" | "alloc" | "std", rest)) => {
            STD_MODULES.iter().any(|module| rest.starts_with(module))
        }
        // Tests import only the protocol's own types.
        Some((library, _)) => library != "runner",
        // A primitive, a tuple or an array.
        None => true,
    }
}

/// A Rust expression under construction: a comma-separated list of values between two delimiters,
/// such as `vec![` and `]`.
#[derive(Default)]
struct Expression {
    /// The name of the enum variant; empty for other values.
    variant: &'static str,
    open: String,
    /// The field names of `values`; empty if they are positional.
    names: Vec<&'static str>,
    values: Vec<String>,
    close: &'static str,
}

impl Expression {
    fn between(open: &str, close: &'static str) -> Self {
        Self {
            open: open.to_owned(),
            close,
            ..Self::default()
        }
    }

    /// Starts a variant of the enum `name`, whose fields go between `open` and `close`.
    fn of_variant(name: &str, variant: &'static str, open: &str, close: &'static str) -> Self {
        // `Ok` and `Err` are in the prelude.
        let path = if name == "Result" {
            String::new()
        } else {
            format!("{name}::")
        };
        Self {
            variant,
            ..Self::between(&format!("{path}{variant}{open}"), close)
        }
    }

    fn scalar(value: &dyn Debug, suffix: &'static str) -> Self {
        Self::between(&format!("{value:?}"), suffix)
    }

    fn with(mut self, value: String) -> Self {
        self.values.push(value);
        self
    }

    /// Returns the code of the expression.
    fn finish(mut self) -> String {
        for (value, name) in self.values.iter_mut().zip(self.names) {
            *value = format!("{name}: {value}");
        }
        format!("{}{}{}", self.open, self.values.join(", "), self.close)
    }
}

/// Serializes a value to an [`Expression`].
struct Writer {
    type_name: &'static str,
}

macro_rules! scalars {
    ($($method:ident $type:ty),*) => {
        $(fn $method(self, value: $type) -> Result { Ok(Expression::scalar(&value, "")) })*
    };
}

impl ser::Serializer for Writer {
    type Ok = Expression;
    type Error = Error;
    type SerializeSeq = Expression;
    type SerializeTuple = Expression;
    type SerializeTupleStruct = Expression;
    type SerializeTupleVariant = Expression;
    type SerializeMap = Expression;
    type SerializeStruct = Expression;
    type SerializeStructVariant = Expression;

    scalars!(serialize_bool bool, serialize_char char);
    scalars!(serialize_i8 i8, serialize_i16 i16, serialize_i32 i32, serialize_i64 i64, serialize_i128 i128);
    scalars!(serialize_u8 u8, serialize_u16 u16, serialize_u32 u32, serialize_u64 u64, serialize_u128 u128);

    fn serialize_f32(self, value: f32) -> Result {
        self.serialize_f64(value.into())
    }

    fn serialize_f64(self, value: f64) -> Result {
        if !value.is_finite() {
            return Err(Error);
        }
        Ok(Expression::scalar(&value, ""))
    }

    fn serialize_str(self, value: &str) -> Result {
        let conversion = if self.type_name.starts_with("core::net") {
            ".parse().unwrap()"
        } else {
            ".into()"
        };
        Ok(Expression::scalar(&value, conversion))
    }

    fn serialize_bytes(self, value: &[u8]) -> Result {
        Ok(Expression::scalar(&value, ".into()"))
    }

    fn serialize_none(self) -> Result {
        self.serialize_unit_struct("None")
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result {
        self.serialize_newtype_struct("Some", value)
    }

    fn serialize_unit(self) -> Result {
        self.serialize_unit_struct("()")
    }

    fn serialize_unit_struct(self, name: &'static str) -> Result {
        Ok(Expression::between(name, ""))
    }

    fn serialize_unit_variant(self, name: &'static str, _: u32, variant: &'static str) -> Result {
        Ok(Expression::of_variant(name, variant, "", ""))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Result {
        Ok(self.serialize_tuple_struct(name, 1)?.with(write(value)?))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result {
        let field = write(value)?;
        Ok(Expression::of_variant(name, variant, "(", ")").with(field))
    }

    fn serialize_seq(self, length: Option<usize>) -> Result {
        if self.type_name.starts_with("alloc::vec") {
            Ok(Expression::between("vec![", "]"))
        } else {
            // Other collections are converted from an array, like maps.
            self.serialize_map(length)
        }
    }

    fn serialize_tuple(self, length: usize) -> Result {
        Ok(match length {
            _ if self.type_name.starts_with('[') => Expression::between("[", "]"),
            1 => Expression::between("(", ",)"),
            _ => Expression::between("(", ")"),
        })
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result {
        Ok(Expression::between(&format!("{name}("), ")"))
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result {
        Ok(Expression::of_variant(name, variant, "(", ")"))
    }

    fn serialize_map(self, _: Option<usize>) -> Result {
        Ok(Expression::between("[", "].into()"))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result {
        Ok(Expression::between(&format!("{name} {{ "), " }"))
    }

    fn serialize_struct_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result {
        Ok(Expression::of_variant(name, variant, " { ", " }"))
    }
}

/// Implements one of serde's traits for compound values by appending to the expression's list.
macro_rules! compound {
    ($Trait:ident, $method:ident $(, $name:ident)?) => {
        impl ser::$Trait for Expression {
            type Ok = Self;
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &'static str,)? value: &T) -> Result<()> {
                $(self.names.push($name);)?
                self.values.push(write(value)?);
                Ok(())
            }

            fn end(self) -> Result {
                Ok(self)
            }
        }
    };
}

compound!(SerializeSeq, serialize_element);
compound!(SerializeTuple, serialize_element);
compound!(SerializeTupleStruct, serialize_field);
compound!(SerializeTupleVariant, serialize_field);
compound!(SerializeStruct, serialize_field, name);
compound!(SerializeStructVariant, serialize_field, name);

impl ser::SerializeMap for Expression {
    type Ok = Self;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        ser::SerializeSeq::serialize_element(self, key)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        // The last element is the key, which becomes a pair.
        let entry = self.values.last_mut().ok_or(Error)?;
        *entry = format!("({entry}, {})", write(value)?);
        Ok(())
    }

    fn end(self) -> Result {
        Ok(self)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::net::IpAddr;
    use std::time::Duration;

    use super::write;

    #[derive(serde::Serialize)]
    enum Tree {
        Leaf,
        Node { id: [u8; 2], next: Box<Tree> },
    }

    /// Asserts that an expression is written as its own source, which therefore compiles.
    macro_rules! round_trip {
        ($type:ty: $($code:tt)*) => {
            let value: $type = $($code)*;
            let compact = |text: &str| text.replace(char::is_whitespace, "");
            assert_eq!(compact(&write(&value).unwrap()), compact(stringify!($($code)*)));
        };
    }

    #[test]
    fn values_are_written_as_their_source() {
        round_trip!(Tree: Tree::Node { id: [1, 2], next: Box::new(Tree::Leaf) });
        round_trip!(Vec<Result<Option<i128>, ()>>: vec![Ok(Some(-1)), Ok(None), Err(())]);
        round_trip!(BTreeMap<String, BTreeSet<u8>>: [("\"\n".into(), [].into()), ("a".into(), [1].into())].into());
        round_trip!((IpAddr, (f64,)): ("::1".parse().unwrap(), (1.0,)));
    }

    #[test]
    fn values_without_a_literal_are_refused() {
        assert!(write(&vec![Duration::ZERO]).is_err());
        assert!(write(&f64::NAN).is_err());
    }
}
