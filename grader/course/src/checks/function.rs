//! A function or method of `checks.rs`, and the generators of its arguments.

use syn::{Block, FnArg, Ident, Pat, Receiver, ReturnType, Signature, Type, parse_quote_spanned};

use super::Mistake;
use super::settings::{Pair, Settings};

/// A function whose body runs on the submission.
#[derive(Clone)]
pub(super) struct Function {
    pub name: Ident,
    pub receiver: Option<Receiver>,
    pub arguments: Vec<Argument>,
    /// `None` if it returns nothing.
    pub output: Option<Type>,
    /// `None` for an operation that only calls the method of its name.
    pub body: Option<Block>,
}

#[derive(Clone)]
pub(super) struct Argument {
    pub name: Ident,
    pub is_mutable: bool,
    pub ty: Type,
}

impl Function {
    pub fn new(signature: &Signature, body: Option<&Block>) -> Result<Self, Mistake> {
        if let Some(parameter) = signature.generics.type_params().next() {
            let message = "a check cannot have type parameters";
            return Err(Mistake::new(
                parameter,
                message,
                "choose a type, such as `u32`",
            ));
        }
        if let Some(keyword) = &signature.asyncness {
            let message = "a check cannot be `async`";
            return Err(Mistake::new(
                keyword,
                message,
                "wait for the future in the body",
            ));
        }

        let mut arguments = Vec::new();
        for input in &signature.inputs {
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
    pub fn output_type(&self) -> Type {
        let unit = || parse_quote_spanned!(self.name.span()=> ());
        self.output.clone().unwrap_or_else(unit)
    }

    /// Takes the pairs that set its arguments.
    pub fn take_inputs(&self, settings: &mut Settings) -> Result<Vec<Pair>, Mistake> {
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
    pub fn position(&self, name: &Ident) -> Option<usize> {
        self.arguments
            .iter()
            .position(|argument| argument.name == *name)
    }
}
