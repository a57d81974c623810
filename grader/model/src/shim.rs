//! Additions that let checks reach fields which the course text declares private.

/// One addition to a submission's API, which lets checks read a private field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Shim {
    /// Makes a field public.
    Field {
        /// The name of the struct.
        owner: String,
        /// The name of the field, or its index in a tuple struct.
        name: String,
    },
    /// Adds a method.
    Method {
        /// The name of the struct.
        owner: String,
        /// The name of the method.
        name: String,
        /// The method's source, on one line.
        code: String,
    },
}
