//! Converts the protocol's types to [`Value`]s. JSON would not do, because it lacks infinite
//! floats, large integers, characters and maps whose keys are tuples.

use std::fmt::Error;

use serde::ser::{self, Serialize};

use super::{Float, Value};

type Result<T = Value> = std::result::Result<T, Error>;

pub(super) struct Serializer;

/// A collection or a record whose children are still being added.
pub(super) struct Compound {
    /// The name of the record, or `None` for a collection.
    name: Option<&'static str>,
    children: Vec<Value>,
}

fn start(name: Option<&'static str>) -> Result<Compound> {
    let children = Vec::new();
    Ok(Compound { name, children })
}

impl Compound {
    fn finish(self) -> Value {
        match self.name {
            Some(name) => Value::Record(name, self.children),
            None => Value::List(self.children),
        }
    }
}

macro_rules! integers {
    ($($method:ident $type:ty),*) => {
        $(fn $method(self, value: $type) -> Result { Ok(Value::Integer(value.into())) })*
    };
}

impl ser::Serializer for Serializer {
    type Ok = Value;
    type Error = Error;
    type SerializeSeq = Compound;
    type SerializeTuple = Compound;
    type SerializeTupleStruct = Compound;
    type SerializeTupleVariant = Compound;
    type SerializeMap = Compound;
    type SerializeStruct = Compound;
    type SerializeStructVariant = Compound;

    integers!(serialize_i8 i8, serialize_i16 i16, serialize_i32 i32, serialize_i64 i64);
    integers!(serialize_u8 u8, serialize_u16 u16, serialize_u32 u32, serialize_u64 u64);

    fn serialize_i128(self, value: i128) -> Result {
        Ok(Value::Integer(value))
    }

    fn serialize_u128(self, value: u128) -> Result {
        // A record is ordered after every integer, so the largest values remain the largest.
        let wrapped = || Value::Record("u128", vec![Value::Integer(value.cast_signed())]);
        Ok(i128::try_from(value).map_or_else(|_| wrapped(), Value::Integer))
    }

    fn serialize_bool(self, value: bool) -> Result {
        self.serialize_unit_struct(if value { "true" } else { "false" })
    }

    fn serialize_char(self, value: char) -> Result {
        Ok(Value::Char(value))
    }

    fn serialize_f32(self, value: f32) -> Result {
        self.serialize_f64(value.into())
    }

    fn serialize_f64(self, value: f64) -> Result {
        Ok(Value::Float(Float(value)))
    }

    fn serialize_str(self, value: &str) -> Result {
        Ok(Value::Text(value.chars().map(Value::Char).collect()))
    }

    fn serialize_bytes(self, value: &[u8]) -> Result {
        self.collect_seq(value)
    }

    fn serialize_none(self) -> Result {
        self.serialize_unit_struct("None")
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result {
        Ok(Value::Record("Some", vec![Value::of(value)]))
    }

    fn serialize_unit(self) -> Result {
        self.serialize_unit_struct("")
    }

    fn serialize_unit_struct(self, name: &'static str) -> Result {
        Ok(Value::Record(name, Vec::new()))
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> Result {
        self.serialize_unit_struct(variant)
    }

    // A wrapper such as `Id(7)` stands for its content, so that `7` can be repeated as an `Id`.
    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result {
        Ok(Value::Record(variant, vec![Value::of(value)]))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Compound> {
        start(None)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Compound> {
        start(None)
    }

    fn serialize_tuple(self, _: usize) -> Result<Compound> {
        start(Some(""))
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Compound> {
        start(Some(name))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Compound> {
        start(Some(name))
    }

    fn serialize_tuple_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Compound> {
        start(Some(variant))
    }

    fn serialize_struct_variant(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Compound> {
        start(Some(variant))
    }
}

/// Implements one of serde's traits for compound values by appending to the children.
macro_rules! compound {
    ($Trait:ident, $method:ident $(, $name:ty)?) => {
        impl ser::$Trait for Compound {
            type Ok = Value;
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, $(_: $name,)? value: &T) -> Result<()> {
                self.children.push(Value::of(value));
                Ok(())
            }

            fn end(self) -> Result {
                Ok(self.finish())
            }
        }
    };
}

compound!(SerializeSeq, serialize_element);
compound!(SerializeTuple, serialize_element);
compound!(SerializeTupleStruct, serialize_field);
compound!(SerializeTupleVariant, serialize_field);
compound!(SerializeStruct, serialize_field, &'static str);
compound!(SerializeStructVariant, serialize_field, &'static str);

impl ser::SerializeMap for Compound {
    type Ok = Value;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<()> {
        self.children.push(Value::of(key));
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<()> {
        let key = self.children.pop().ok_or(Error)?;
        let entry = Value::Record("", vec![key, Value::of(value)]);
        self.children.push(entry);
        Ok(())
    }

    fn end(self) -> Result {
        Ok(self.finish())
    }
}
