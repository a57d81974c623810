//! Rewrites a signature of the starter so that it is valid in `checks.rs`.

use syn::spanned::Spanned;
use syn::{
    FnArg, Generics, Pat, ReceiverKind, ReturnType, Safety, Type, TypeParamBound, TypePath,
    WherePredicate,
};

use super::Skip;
use super::api::Function;
use crate::checks::declarations::Declarations;
use crate::checks::shape::type_arguments;

/// The type that is chosen for each type parameter.
pub(super) const ELEMENT: &str = "i32";

/// The traits that [`ELEMENT`] is known to implement.
const ELEMENT_TRAITS: [&str; 13] = [
    "Clone",
    "Copy",
    "Debug",
    "Default",
    "Display",
    "Eq",
    "Hash",
    "Ord",
    "PartialEq",
    "PartialOrd",
    "Send",
    "Sized",
    "Sync",
];

/// The way in which a method takes its object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Receiver {
    Shared,
    Mutable,
    Value,
}

/// A signature whose types have full paths, no parameters and no lifetimes.
pub(super) struct Signature {
    pub receiver: Option<Receiver>,
    /// The name and the type of each argument.
    pub arguments: Vec<(String, String)>,
    pub result: Option<String>,
}

impl Signature {
    pub fn read(function: &Function, declarations: &Declarations) -> Result<Self, Skip> {
        let declared = &function.declared;
        if declared.asyncness.is_some() {
            return Err(Skip::Qualifier("async"));
        }
        if matches!(declared.safety, Safety::Unsafe(_)) {
            return Err(Skip::Qualifier("unsafe"));
        }

        let mut parameters = read_parameters(&function.outer_generics)?;
        parameters.extend(read_parameters(&declared.generics)?);
        let writer = TypeWriter {
            function,
            declarations,
            parameters,
        };

        let mut receiver = None;
        let mut arguments = Vec::new();
        for input in &declared.inputs {
            match input {
                FnArg::Receiver(object) => receiver = Some(read_receiver(&object.kind)?),
                FnArg::Typed(argument) => {
                    let name = name_argument(&argument.pat, arguments.len());
                    arguments.push((name, writer.write(&argument.ty)?));
                }
            }
        }

        let result = match &declared.output {
            ReturnType::Type(_, result) => Some(writer.write(result)?),
            ReturnType::Default => None,
        };
        Ok(Self {
            receiver,
            arguments,
            result,
        })
    }

    /// Returns the head and the body of the check `name`, which calls the function at `path`. If
    /// that changes an argument and returns nothing, the check returns a copy of the argument.
    pub fn write_check(&self, name: &str, path: &str) -> Result<(String, String), Skip> {
        let names: Vec<&str> = self.arguments.iter().map(|it| it.0.as_str()).collect();
        let call = format!("{path}({})", names.join(", "));
        if let Some(result) = &self.result {
            return Ok((self.write_head(name, Some(result)), call));
        }

        for (changed, type_text) in &self.arguments {
            let Some(target) = type_text.strip_prefix("&mut ") else {
                continue;
            };
            let copy = match target.strip_prefix('[') {
                Some(item) if !item.contains(';') => format!("Vec<{}>", &item[..item.len() - 1]),
                _ if target == "str" => "String".to_owned(),
                _ => target.to_owned(),
            };
            let body = format!("{call};\n    {changed}.to_owned()");
            return Ok((self.write_head(name, Some(&copy)), body));
        }
        Err(Skip::NoResult)
    }

    pub fn write_operation(&self, name: &str, returns_object: bool) -> String {
        let result = if returns_object {
            Some("Self")
        } else {
            self.result.as_deref()
        };
        self.write_head(name, result)
    }

    /// Writes `fn name(..) -> result`. A result may borrow from all arguments, because a student's
    /// signature may differ from the starter's in its lifetimes.
    fn write_head(&self, name: &str, result: Option<&str>) -> String {
        let mut inputs = match self.receiver {
            Some(Receiver::Shared) => vec!["&self".to_owned()],
            Some(Receiver::Mutable) => vec!["&mut self".to_owned()],
            Some(Receiver::Value) => vec!["self".to_owned()],
            None => Vec::new(),
        };
        inputs.extend(
            self.arguments
                .iter()
                .map(|(name, ty)| format!("{name}: {ty}")),
        );
        let inputs = inputs.join(", ");

        let Some(result) = result else {
            return format!("fn {name}({inputs})");
        };
        let rest = format!("({inputs}) -> {result}");
        match inputs.matches('&').count() {
            _ if !result.contains('&') => format!("fn {name}{rest}"),
            0 => format!("fn {name}{}", rest.replace('&', "&'static ")),
            1 => format!("fn {name}{rest}"),
            _ => format!("fn {name}<'a>{}", rest.replace('&', "&'a ")),
        }
    }
}

fn read_receiver(kind: &ReceiverKind) -> Result<Receiver, Skip> {
    match kind {
        ReceiverKind::Reference(_, _, None) => Ok(Receiver::Shared),
        ReceiverKind::Reference(_, _, Some(_)) => Ok(Receiver::Mutable),
        ReceiverKind::Typed(_, ty) => Err(Skip::Type(source_text(ty))),
        _ => Ok(Receiver::Value),
    }
}

/// Returns the name of an argument, without the `_` by which a starter marks it as unused.
fn name_argument(pattern: &Pat, position: usize) -> String {
    if let Pat::Ident(binding) = pattern {
        let written = binding.ident.to_string();
        let name = written.trim_start_matches('_');
        if syn::parse_str::<syn::Ident>(name).is_ok() {
            return name.to_owned();
        }
    }
    format!("input_{}", position + 1)
}

/// Returns the names of the type parameters. Fails unless [`ELEMENT`] can stand for each.
fn read_parameters(generics: &Generics) -> Result<Vec<String>, Skip> {
    if let Some(constant) = generics.const_params().next() {
        return Err(Skip::Parameter(constant.ident.to_string()));
    }

    let predicates = generics.where_clause.iter().flat_map(|it| &it.predicates);
    for predicate in predicates {
        if let WherePredicate::Type(bounded) = predicate
            && !bounded.bounds.iter().all(holds_for_element)
        {
            return Err(Skip::Parameter(source_text(&bounded.bounded_ty)));
        }
    }

    let mut names = Vec::new();
    for parameter in generics.type_params() {
        let name = parameter.ident.to_string();
        if !parameter.bounds.iter().all(holds_for_element) {
            return Err(Skip::Parameter(name));
        }
        names.push(name);
    }
    Ok(names)
}

fn holds_for_element(bound: &TypeParamBound) -> bool {
    let TypeParamBound::Trait(bound) = bound else {
        return true;
    };
    let name = bound.path.segments.last();
    name.is_some_and(|name| ELEMENT_TRAITS.iter().any(|known| name.ident == known))
}

fn source_text(syntax: &impl Spanned) -> String {
    syntax.span().source_text().unwrap_or_default()
}

/// Writes the types of one function.
struct TypeWriter<'a> {
    function: &'a Function,
    declarations: &'a Declarations,
    parameters: Vec<String>,
}

impl TypeWriter<'_> {
    fn write(&self, ty: &Type) -> Result<String, Skip> {
        Ok(match ty {
            Type::Paren(inner) => self.write(&inner.elem)?,
            Type::Reference(inner) if inner.mutability.is_some() => {
                format!("&mut {}", self.write(&inner.elem)?)
            }
            Type::Reference(inner) => format!("&{}", self.write(&inner.elem)?),
            Type::Slice(inner) => format!("[{}]", self.write(&inner.elem)?),
            Type::Array(inner) => {
                format!(
                    "[{}; {}]",
                    self.write(&inner.elem)?,
                    source_text(&inner.len)
                )
            }
            Type::Tuple(tuple) if tuple.elems.len() != 1 => {
                format!("({})", self.write_all(&tuple.elems)?)
            }
            Type::Path(named) if named.qself.is_none() => self.write_named(named)?,
            // This is valid in the error of a `Result`, and is refused later anywhere else.
            Type::TraitObject(object) if source_text(object).contains("Error") => {
                let bounds = source_text(object);
                let markers = bounds.find(" +").map_or("", |start| &bounds[start..]);
                format!("dyn std::error::Error{markers}")
            }
            _ => return Err(Skip::Type(source_text(ty))),
        })
    }

    fn write_all<'t>(&self, types: impl IntoIterator<Item = &'t Type>) -> Result<String, Skip> {
        let written: Result<Vec<String>, Skip> =
            types.into_iter().map(|ty| self.write(ty)).collect();
        Ok(written?.join(", "))
    }

    fn write_named(&self, named: &TypePath) -> Result<String, Skip> {
        let segments = &named.path.segments;
        let names: Vec<String> = segments.iter().map(|it| it.ident.to_string()).collect();

        if let [name] = names.as_slice() {
            if let Some(object) = self.function.object().filter(|_| name == "Self") {
                return Ok(object.to_owned());
            }
            if self.parameters.contains(name) {
                return Ok(ELEMENT.to_owned());
            }
            if let Some(meaning) = self.function.scope.aliases.get(name) {
                return self.write(meaning);
            }
        }

        let path = self.resolve(&names);
        let arguments = segments.last().map(type_arguments).unwrap_or_default();
        if arguments.is_empty() {
            Ok(path)
        } else {
            Ok(format!("{path}<{}>", self.write_all(arguments)?))
        }
    }

    /// Returns the path by which `checks.rs` can name the type at the path `names`.
    fn resolve(&self, names: &[String]) -> String {
        let mut names = names.to_vec();
        if let Some(imported) = self.function.scope.imports.get(&names[0]) {
            names[0].clone_from(imported);
        }
        let path = names.join("::");

        let is_standard = ["std::", "core::", "alloc::"]
            .iter()
            .any(|it| path.starts_with(it));
        let name = path.rsplit("::").next().unwrap_or(&path);
        match self.declarations.find(name) {
            [declaration] if !is_standard => declaration.path.clone(),
            _ => path,
        }
    }
}
