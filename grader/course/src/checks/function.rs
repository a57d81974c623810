//! A function or method of `checks.rs`, and the generators of its arguments.

use syn::{Block, FnArg, Ident, Pat, Receiver, ReturnType, Signature, Type, parse_quote_spanned};

use super::Mistake;
use super::settings::{Pair, Settings};

/// A function of `checks.rs` whose body calls the submission: a check, a budget, or an operation (a
/// method that a check calls in random sequences).
#[derive(Clone)]
pub(super) struct Function {
    pub(super) name: Ident,
    /// The `self` parameter, if the function is a method.
    pub(super) receiver: Option<Receiver>,
    /// The parameters other than `self`.
    pub(super) arguments: Vec<Argument>,
    /// The return type. `None` if the signature has none.
    pub(super) output: Option<Type>,
    /// The body. An operation may have none, and then calls the submission's method of the same
    /// name.
    pub(super) body: Option<Block>,
}

/// A parameter of a [`Function`].
#[derive(Clone)]
pub(super) struct Argument {
    pub(super) name: Ident,
    /// Whether the parameter is declared as `mut name`.
    pub(super) is_mutable: bool,
    pub(super) ty: Type,
}

impl Function {
    /// Reads the `signature` and the `body` of a function in `checks.rs`: a check, a budget, or a
    /// method that a check calls. Only a method may lack a body. Fails if the function is generic
    /// or `async`, or if a parameter is a pattern.
    pub(super) fn new(signature: &Signature, body: Option<&Block>) -> Result<Self, Mistake> {
        if let Some(parameter) = signature.generics.type_params().next() {
            let message = "a check cannot have type parameters";
            let remedy = "choose a type, such as `u32`";
            return Err(Mistake::new(parameter, message, remedy));
        }
        if let Some(keyword) = &signature.asyncness {
            let message = "a check cannot be `async`";
            let remedy = "wait for the future in the body";
            return Err(Mistake::new(keyword, message, remedy));
        }

        let mut arguments = Vec::new();
        for input in &signature.inputs {
            // The other kind of input is `self`, which is stored as the receiver.
            let FnArg::Typed(input) = input else { continue };
            let Pat::Ident(binding) = &*input.pat else {
                let message = "an argument of a check needs a name";
                return Err(Mistake::new(&input.pat, message, "write `name: Type`"));
            };
            arguments.push(Argument {
                name: binding.ident.clone(),
                is_mutable: binding.mutability.is_some(),
                ty: (*input.ty).clone(),
            });
        }

        let output = match &signature.output {
            ReturnType::Default => None,
            ReturnType::Type(_, output) => Some((**output).clone()),
        };
        Ok(Self {
            name: signature.ident.clone(),
            receiver: signature.receiver().cloned(),
            arguments,
            output,
            body: body.cloned(),
        })
    }

    /// Returns the return type, which is `()` if none is written.
    pub(super) fn output_type(&self) -> Type {
        let unit = || parse_quote_spanned!(self.name.span()=> ());
        self.output.clone().unwrap_or_else(unit)
    }

    /// Removes from `settings`, the `name = value` pairs of the function's attribute, the pairs
    /// that give values to the function's arguments, and returns these pairs. Fails if a pair such
    /// as `(a, b) = ..` also names something that is no argument.
    pub(super) fn take_inputs(&self, settings: &mut Settings) -> Result<Vec<Pair>, Mistake> {
        let mut inputs = Vec::new();
        for argument in &self.arguments {
            inputs.extend(settings.take_pair(&argument.name.to_string()));
        }

        for name in inputs.iter().flat_map(|pair| &pair.names) {
            if self.position(name).is_none() {
                let message = format!("`{}` has no argument `{name}`", self.name);
                return Err(Mistake::new(name, message, "correct the name"));
            }
        }
        Ok(inputs)
    }

    /// Returns the index of the argument `name`.
    pub(super) fn position(&self, name: &Ident) -> Option<usize> {
        self.arguments
            .iter()
            .position(|argument| argument.name == *name)
    }
}
