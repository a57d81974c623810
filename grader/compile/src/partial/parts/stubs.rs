//! The stubs that replace function bodies.
//!
//! A stub calls a function that does not return, so it fits any return type that is written out.
//! `impl Trait` is the exception, because the compiler infers that type from the body.

use quote::ToTokens;
use syn::{ReturnType, Signature, Type, TypeParamBound};

use crate::partial::token_text::last_segment;
use moulinette_course::rust::source_edit::instead;
use moulinette_course::rust::tokens::words;

/// The kind of stub that can replace the body of a disabled function. A stub reports the compile
/// error when it runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::partial) enum Stub {
    /// The stub is a plain call of a function that never returns.
    Call,
    /// The stub is an async block that calls a function which never returns. This is for a function
    /// that returns `impl Future`.
    Future,
    /// No stub fits, because the body determines the return type.
    Impossible,
}

impl Stub {
    /// Returns the kind of replacement body that compiles in a disabled function with this
    /// `signature`. The kind depends on the return type.
    pub(super) fn of(signature: &Signature) -> Self {
        let ReturnType::Type(_, output) = &signature.output else {
            return Self::Call;
        };

        if let Type::ImplTrait(opaque) = &**output
            && opaque.bounds.iter().any(is_future)
        {
            Self::Future
        } else if words(&output.to_token_stream().to_string()).any(|word| word == "impl") {
            Self::Impossible
        } else {
            Self::Call
        }
    }

    /// Returns the replacement for a disabled function's `body`: the block `{ function("reason")
    /// }`, with as many lines as `body`.
    pub(crate) fn replace(self, body: &str, function: &str, reason: &str) -> String {
        let call = format!("{function}({reason:?})");
        match self {
            Self::Future => instead(body, &format!("{{ async move {{ {call} "), "} }"),
            Self::Call | Self::Impossible => instead(body, &format!("{{ {call} "), "}"),
        }
    }

    /// Returns whether `body` is a function body that [`Self::replace`] generated, which starts by
    /// calling `function`.
    pub(crate) fn is_stub(body: &str, function: &str) -> bool {
        let inner_block = body.trim_start_matches("{ async move ");
        inner_block.starts_with(&format!("{{ {function}("))
    }
}

fn is_future(bound: &TypeParamBound) -> bool {
    matches!(bound, TypeParamBound::Trait(bound) if last_segment(&bound.path) == "Future")
}
