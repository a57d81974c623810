//! Proposes lazy bodies for a function: constants, empty values and unchanged arguments.
//!
//! The proposals follow from the return type, and the emptiest comes first. They need not compile,
//! since the compiler filters them later. But each error costs time, so they should be likely to.

use syn::{FnArg, ItemImpl, Pat, ReceiverKind, ReturnType, Signature, Type};

use super::types::{self, Types};
use crate::verify::function_bodies::{self, Bounds, source_text};

mod named;

/// The most bodies that are proposed for one function.
pub(super) const MAX_BODIES: usize = 34;
/// The number of those bodies that are reserved for answers of the reference.
pub(super) const MAX_ANSWERS: usize = 2;
/// The most constants of one type. Tuples and maps would otherwise have too many.
const MAX_CONSTANTS: usize = 18;
/// Types that are nested more deeply get only their default value. This ends recursive types.
const MAX_DEPTH: usize = 6;

const DEFAULT: &str = "Default::default()";
/// A string that no check is likely to expect.
const SOME_TEXT: &str = "\"xyzzy\"";

/// Proposes the bodies of one function.
pub(super) struct Proposer<'s> {
    pub(super) types: &'s Types,
    pub(super) signature: &'s Signature,
    /// The `impl` block of a method.
    pub(super) block: Option<&'s ItemImpl>,
    /// Whether the function is the `main` of a program that may call `std::process::exit`.
    pub(super) may_exit: bool,
}

impl Proposer<'_> {
    /// Returns the bodies, with their braces. The last body only panics.
    pub(super) fn bodies(&self) -> Vec<String> {
        let mut values = match &self.signature.output {
            ReturnType::Default => texts(&["()"]),
            ReturnType::Type(_, result) => self.values(result, 0),
        };
        if self.may_exit {
            values.extend(texts(&["std::process::exit(1)", "std::process::exit(2)"]));
        }
        values.retain(|value| !self.is_recursive(value));
        values.truncate(MAX_BODIES - MAX_ANSWERS - 1);
        values.push("panic!()".to_owned());

        let mut bodies = Vec::new();
        for value in values {
            let body = match value.as_str() {
                "()" => "{}".to_owned(),
                _ => format!("{{ {value} }}"),
            };
            if !bodies.contains(&body) {
                bodies.push(body);
            }
        }
        bodies
    }

    /// Returns whether `value` is a call of the function itself, as in the body of `default`.
    fn is_recursive(&self, value: &str) -> bool {
        let Some((callee, _)) = value.split_once('(') else {
            return false;
        };
        let own_name = &self.signature.ident;
        let owners = ["Self", "Default", &self.owner().unwrap_or_default()];
        owners
            .iter()
            .any(|owner| callee == format!("{owner}::{own_name}"))
    }

    /// Returns the name of the type that has the method.
    fn owner(&self) -> Option<String> {
        types::name_of(&self.block?.self_ty)
    }

    /// Returns expressions of the type `ty`, which is nested `depth` deep in the return type.
    fn values(&self, ty: &Type, depth: usize) -> Vec<String> {
        if depth > MAX_DEPTH {
            return texts(&[DEFAULT]);
        }

        let mut values = self.constants(ty, depth + 1);
        values.truncate(MAX_CONSTANTS);
        let arguments = self.unchanged_arguments(ty);

        // Nothing is known about a type such as `T`, so an argument is more likely to compile.
        if values == [DEFAULT] {
            return [arguments, values].concat();
        }
        [values, arguments].concat()
    }

    /// Returns the first of the values of `ty`.
    fn emptiest(&self, ty: &Type, depth: usize) -> String {
        let first = self.values(ty, depth).into_iter().next();
        first.unwrap_or_else(|| DEFAULT.to_owned())
    }

    /// Returns the function's arguments that have the type `ty`, or whose copy has that type.
    fn unchanged_arguments(&self, ty: &Type) -> Vec<String> {
        let owner = self.owner();
        let wanted = types::signature_of(ty, owner.as_deref());

        let mut values = Vec::new();
        for argument in &self.signature.inputs {
            let Some((name, given)) = describe_argument(argument, owner.as_deref()) else {
                continue;
            };
            let element = given.strip_prefix("&[").and_then(|it| it.strip_suffix(']'));
            let borrowed = given.strip_prefix('&');
            let may_fit_bounds = matches!(ty, Type::ImplTrait(_)) && name != "self";

            if given == wanted || may_fit_bounds {
                values.push(name);
            } else if given == format!("&{wanted}") {
                values.push(format!("{name}.clone()"));
            } else if given == "&str" && wanted == "String" {
                values.push(format!("{name}.to_string()"));
            } else if element.is_some_and(|element| wanted == format!("Vec<{element}>")) {
                values.push(format!("{name}.to_vec()"));
            } else if borrowed.is_some_and(|inner| wanted.ends_with(&format!("<{inner}>"))) {
                // A smart pointer, such as `Cow<str>`.
                values.push(format!("{name}.into()"));
            }
        }
        values
    }

    fn constants(&self, ty: &Type, depth: usize) -> Vec<String> {
        match ty {
            Type::Path(named) => self.of_path(&named.path, depth),
            Type::Reference(reference) => self.of_reference(reference, depth),
            Type::Tuple(tuple) => self.of_tuple(tuple.elems.iter().collect(), depth),
            Type::Paren(inner) => self.constants(&inner.elem, depth),
            Type::ImplTrait(opaque) => self.of_bounds(&opaque.bounds, depth),
            Type::TraitObject(object) => self.of_bounds(&object.bounds, depth),
            Type::Array(array) => {
                let length = source_text(&array.len);
                let elements = self.values(&array.elem, depth);
                wrap("[", elements, &format!("; {length}]"))
            }
            Type::Ptr(_) => texts(&["std::ptr::null_mut()"]),
            Type::Never(_) => Vec::new(),
            _ => texts(&[DEFAULT]),
        }
    }

    fn of_reference(&self, reference: &syn::TypeReference, depth: usize) -> Vec<String> {
        let is_mutable = reference.mutability.is_some();
        match &*reference.elem {
            Type::Slice(slice) => {
                let empty = if is_mutable { "&mut []" } else { "&[]" };
                let elements = self.values(&slice.elem, depth);
                [texts(&[empty]), wrap("Vec::leak(vec![", elements, "])")].concat()
            }
            Type::Path(named) if named.path.is_ident("str") => texts(&["\"\"", SOME_TEXT]),
            other => wrap("Box::leak(Box::new(", self.constants(other, depth), "))"),
        }
    }

    /// Returns the combinations of the values of the `elements`, as tuples.
    fn of_tuple(&self, elements: Vec<&Type>, depth: usize) -> Vec<String> {
        let mut rows: Vec<Vec<String>> = vec![Vec::new()];
        for element in &elements {
            let mut longer_rows = Vec::new();
            for value in self.values(element, depth) {
                for row in &rows {
                    longer_rows.push([row.as_slice(), std::slice::from_ref(&value)].concat());
                }
            }
            longer_rows.truncate(MAX_CONSTANTS);
            rows = longer_rows;
        }

        let end = if elements.len() == 1 { ",)" } else { ")" };
        wrap("(", rows.iter().map(|row| row.join(", ")).collect(), end)
    }

    /// Returns values for an `impl Trait` or a `dyn Trait`.
    fn of_bounds(&self, bounds: &Bounds, depth: usize) -> Vec<String> {
        let item = function_bodies::iterator_item(bounds);
        if let Some(item) =
            item.or_else(|| function_bodies::associated_type(bounds, &["IntoIterator"]))
        {
            let once = wrap("std::iter::once(", self.values(item, depth), ")");
            return [texts(&["std::iter::empty()"]), once].concat();
        }
        if let Some(output) = function_bodies::associated_type(bounds, &["Future"]) {
            return wrap("async { ", self.values(output, depth), " }");
        }

        for bound in bounds {
            if let syn::TypeParamBound::Trait(bound) = bound
                && let Some(last) = bound.path.segments.last()
                && let syn::PathArguments::Parenthesized(closure) = &last.arguments
            {
                let results = match &closure.output {
                    ReturnType::Default => texts(&["()"]),
                    ReturnType::Type(_, result) => self.values(result, depth),
                };
                let parameters = vec!["_"; closure.inputs.len()].join(", ");
                return wrap(&format!("|{parameters}| "), results, "");
            }
        }
        texts(&["\"\"", "0"])
    }
}

/// Returns the name of an argument and the [signature](types::signature_of) of its type. Returns
/// `None` for a pattern such as `(x, y)`.
fn describe_argument(argument: &FnArg, owner: Option<&str>) -> Option<(String, String)> {
    match argument {
        FnArg::Receiver(receiver) => {
            let ty = match &receiver.kind {
                ReceiverKind::Value => "Self".to_owned(),
                ReceiverKind::Typed(_, ty) => types::signature_of(ty, owner),
                _ => "&Self".to_owned(),
            };
            Some(("self".to_owned(), ty))
        }
        FnArg::Typed(typed) => {
            let Pat::Ident(binding) = &*typed.pat else {
                return None;
            };
            let ty = types::signature_of(&typed.ty, owner);
            Some((binding.ident.to_string(), ty))
        }
    }
}

fn texts(values: &[&str]) -> Vec<String> {
    values.iter().map(|value| (*value).to_owned()).collect()
}

/// Puts each of the `values` between `before` and `after`.
fn wrap(before: &str, values: Vec<String>, after: &str) -> Vec<String> {
    let values = values.into_iter();
    values
        .map(|value| format!("{before}{value}{after}"))
        .collect()
}
