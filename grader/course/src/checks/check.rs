//! Reads a function with `#[check]`, and the operations of the object that it may construct.

use std::ops::Deref;

use quote::ToTokens;
use syn::{Attribute, Expr, ImplItem, ItemFn, ItemImpl, ReceiverKind, TraitItemFn, Type};

use super::Mistake;
use super::declarations::Declarations;
use super::function::Function;
use super::parse::find;
use super::settings::{Pair, Settings, elements, name_of};
use super::shape::{Errors, Shape, last_segment, type_arguments};
use crate::discovery::Header;
use moulinette_model::ids::CheckId;

const DEFAULT_CASES: u32 = 256;
const DEFAULT_LENGTH: u32 = 30;

/// A hidden check.
pub(super) struct Check {
    pub header: Header,
    /// The only step, or the constructor.
    pub first: Step,
    pub operations: Vec<Step>,
    /// The type that `first` constructs, if the check has operations.
    pub object: Option<Type>,
    pub accept: Option<Expr>,
    pub cases: u32,
    /// The most operations in a script.
    pub length: u32,
    pub skips_panics: bool,
}

/// A step of the protocol.
pub(super) struct Step {
    /// Its name in the protocol.
    pub id: String,
    function: Function,
    /// The shape of each argument.
    pub shapes: Vec<Shape>,
    pub result: Shape,
    /// Has a generator for every argument whose values cannot be listed.
    pub inputs: Vec<Pair>,
}

impl Deref for Step {
    type Target = Function;

    fn deref(&self) -> &Function {
        &self.function
    }
}

impl Check {
    pub fn new(
        item: &ItemFn,
        attribute: &Attribute,
        header: Header,
        all_operations: &mut Operations,
        declarations: &Declarations,
    ) -> Result<Self, Mistake> {
        let function = Function::new(&item.sig, Some(&item.block))?;
        let id = function.name.to_string();
        if format!("hidden/{id}").parse::<CheckId>().is_err() || id.starts_with("r#") {
            let remedy = "use ASCII letters, digits and `_`";
            return Err(Mistake::new(
                &function.name,
                "invalid name of a check",
                remedy,
            ));
        }

        let mut settings = Settings::of(attribute)?;
        let inputs = function.take_inputs(&mut settings)?;
        let choices = [
            ("any", Errors::Any),
            ("variant", Errors::Variant),
            ("value", Errors::Value),
        ];
        let errors = settings.take_choice("errors", &choices)?;
        let skips_panics =
            settings.take_choice("reference_panics", &[("error", false), ("skip", true)])?;
        let cases = settings.take_number("cases", 1..=100_000)?;

        let object = all_operations.constructed_by(&function.output_type());
        let mut accept = None;
        let mut length = None;
        let mut selected = Vec::new();
        if let Some(object) = &object {
            length = settings.take_number("length", 1..=1000)?;
            selected = all_operations.select(object, settings.take("operations").as_ref())?;
        } else {
            accept = settings.take("accept");
        }
        settings.finish()?;

        let reader = StepReader {
            declarations,
            errors,
            object: object.as_ref(),
        };
        let mut operations = Vec::new();
        for method in selected {
            operations.push(reader.read_operation(&id, &method)?);
        }

        let has_one_script = function.arguments.is_empty() && operations.is_empty();
        Ok(Self {
            header,
            first: reader.read(id, function, inputs)?,
            operations,
            object,
            accept,
            cases: cases.unwrap_or(if has_one_script { 1 } else { DEFAULT_CASES }),
            length: length.unwrap_or(DEFAULT_LENGTH),
            skips_panics,
        })
    }

    pub fn steps(&self) -> impl Iterator<Item = &Step> {
        std::iter::once(&self.first).chain(&self.operations)
    }
}

/// Reads the steps of one check.
struct StepReader<'a> {
    declarations: &'a Declarations,
    errors: Errors,
    object: Option<&'a Type>,
}

impl StepReader<'_> {
    fn read(&self, id: String, function: Function, inputs: Vec<Pair>) -> Result<Step, Mistake> {
        let mut shapes = Vec::new();
        for argument in &function.arguments {
            let shape = Shape::of(&argument.ty, self.declarations, Errors::Value, None)?;

            let name = &argument.name;
            let has_generator = inputs.iter().any(|pair| pair.names.contains(name));
            if !has_generator && !shape.is_enumerable() {
                let attribute = if function.receiver.is_some() {
                    "inputs"
                } else {
                    "check"
                };
                let remedy = format!("write one as in `#[{attribute}({name} = 0..10)]`");
                return Err(Mistake::new(
                    name,
                    format!("`{name}` has no generator"),
                    remedy,
                ));
            }
            shapes.push(shape);
        }

        let output = function.output_type();
        let result = Shape::of(&output, self.declarations, self.errors, self.object)?;
        Ok(Step {
            id,
            function,
            shapes,
            result,
            inputs,
        })
    }

    /// Reads an operation of the check `check_id`. Each check has steps of its own, because its
    /// options decide how errors are sent.
    fn read_operation(&self, check_id: &str, method: &TraitItemFn) -> Result<Step, Mistake> {
        let function = Function::new(&method.sig, method.default.as_ref())?;
        let mut settings = match find(&method.attrs, "inputs") {
            Some(attribute) => Settings::of(attribute)?,
            None => Settings::default(),
        };
        let inputs = function.take_inputs(&mut settings)?;
        settings.finish()?;

        let name = function.name.to_string();
        let id = format!("{check_id}_{}", name.trim_start_matches("r#"));
        let step = self.read(id, function, inputs)?;

        match step.receiver.as_ref().map(|receiver| &receiver.kind) {
            Some(ReceiverKind::Reference(..)) => Ok(step),
            Some(ReceiverKind::Value) if matches!(step.result, Shape::Object) => Ok(step),
            _ => Err(Mistake::new(
                &step.name,
                "an operation takes `&self` or `&mut self`, or takes `self` and returns `Self`",
                "call this one in the body of a check",
            )),
        }
    }
}

/// The methods of all blocks with `#[operations]`.
#[derive(Default)]
pub(super) struct Operations(Vec<Operation>);

struct Operation {
    owner: Type,
    method: TraitItemFn,
    is_used: bool,
}

impl Operations {
    pub fn add(&mut self, block: &ItemImpl) -> Result<(), Mistake> {
        if let Some(parameter) = block.generics.type_params().next() {
            let message = "operations cannot have type parameters";
            return Err(Mistake::new(
                parameter,
                message,
                "choose a type, as in `impl Stack<u32>`",
            ));
        }

        for member in &block.items {
            // The syntax of a trait's method, whose body is optional, has no `pub`.
            let tokens = match member {
                ImplItem::Fn(_) | ImplItem::Verbatim(_) => member.to_token_stream().into_iter(),
                _ => {
                    return Err(Mistake::new(
                        member,
                        "this is not a method",
                        "move it out of the block",
                    ));
                }
            };
            let without_pub = tokens.filter(|token| token.to_string() != "pub");
            self.0.push(Operation {
                owner: (*block.self_ty).clone(),
                method: syn::parse2(without_pub.collect())?,
                is_used: false,
            });
        }
        Ok(())
    }

    /// Returns the type with operations that `output` is, or holds in an `Option` or a `Result`.
    fn constructed_by(&self, output: &Type) -> Option<Type> {
        let mut candidates = vec![output];
        if let Some(segment) = last_segment(output)
            && (segment.ident == "Option" || segment.ident == "Result")
        {
            candidates.extend(type_arguments(segment).first());
        }

        let has_operations = |ty: &&Type| self.0.iter().any(|known| is_same_type(&known.owner, ty));
        candidates.into_iter().find(has_operations).cloned()
    }

    /// Returns the operations of `object` that `list` names, or else all.
    fn select(&mut self, object: &Type, list: Option<&Expr>) -> Result<Vec<TraitItemFn>, Mistake> {
        let mut unmatched = Vec::new();
        for element in list.map(elements).transpose()?.unwrap_or_default() {
            unmatched.push(name_of(element)?);
        }

        let mut selected = Vec::new();
        for operation in &mut self.0 {
            let name = &operation.method.sig.ident;
            let is_wanted = list.is_none() || unmatched.contains(name);
            if is_wanted && is_same_type(&operation.owner, object) {
                unmatched.retain(|other| other != name);
                operation.is_used = true;
                selected.push(operation.method.clone());
            }
        }

        match unmatched.first() {
            Some(name) => {
                let remedy = "declare it in the type's block with `#[operations]`";
                Err(Mistake::new(
                    name,
                    format!("unknown operation `{name}`"),
                    remedy,
                ))
            }
            None => Ok(selected),
        }
    }

    /// Fails if no check would call one of the operations.
    pub fn require_used(&self) -> Result<(), Mistake> {
        let Some(unused) = self.0.iter().find(|operation| !operation.is_used) else {
            return Ok(());
        };
        let name = &unused.method.sig.ident;
        let remedy = "write a check that returns the type of this block, or remove the operation";
        Err(Mistake::new(
            name,
            format!("no check calls `{name}`"),
            remedy,
        ))
    }
}

/// Returns whether two types are written alike, apart from their modules and lifetimes.
pub(super) fn is_same_type(left: &Type, right: &Type) -> bool {
    if let (Type::Reference(left), Type::Reference(right)) = (left, right) {
        return is_same_type(&left.elem, &right.elem);
    }
    let (Some(left), Some(right)) = (last_segment(left), last_segment(right)) else {
        return left == right;
    };

    let left_arguments = type_arguments(left);
    let right_arguments = type_arguments(right);
    let mut pairs = left_arguments.iter().zip(&right_arguments);
    left.ident == right.ident
        && left_arguments.len() == right_arguments.len()
        && pairs.all(|(left, right)| is_same_type(left, right))
}
