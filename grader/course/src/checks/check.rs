//! Reads a function with `#[check]`, and the operations of the object that it may construct.

use std::ops::Deref;

use syn::{Attribute, Expr, ItemFn, ReceiverKind, TraitItemFn, Type};

use super::Mistake;
use super::declarations::Declarations;
use super::discovery::Header;
use super::function::Function;
use super::operations::Operations;
use super::settings::{Pair, Settings};
use super::shape::{Errors, Shape};
use super::syntax::find_attribute;
use moulinette_model::comparison::Tolerance;
use moulinette_model::ids::CheckId;
use outcome::find_changed_arguments;

mod outcome;

/// The number of inputs of a single call, unless the check sets `cases`.
const DEFAULT_INPUTS: u32 = 1000;
/// The number of sequences of operations, unless the check sets `cases`.
const DEFAULT_SEQUENCES: u32 = 256;

/// The values of the option `errors`. The first value is the default.
const ERRORS: [(&str, Errors); 3] = [
    ("any", Errors::Any),
    ("variant", Errors::Variant),
    ("value", Errors::Value),
];

/// The values of the option `reference_panics`, each with whether it skips the input. The first
/// value is the default.
const REFERENCE_PANICS: [(&str, bool); 2] = [("error", false), ("skip", true)];

/// A hidden check of a `checks.rs`.
///
/// Each script of the check starts with the step `first_step`. If that step constructs an object, a
/// random sequence of `operations` on the object follows.
pub(super) struct Check {
    /// The requirements and the summary from the doc comment.
    pub(super) header: Header,
    /// The first step of each script, which runs the body of the function that has `#[check]`.
    pub(super) first_step: Step,
    /// The methods that a script may call on the object that the first step constructs. Empty if
    /// the check constructs no object.
    pub(super) operations: Vec<Step>,
    /// The type of the value that the first step constructs, and that the later steps call methods
    /// on. `None` if the check calls no such methods.
    pub(super) object: Option<Type>,
    /// The function or closure that judges the result, in place of a comparison with the reference.
    pub(super) accept: Option<Expr>,
    /// The error that the floats in results may have, in place of the default.
    pub(super) tolerance: Option<Tolerance>,
    /// The number of scripts to generate.
    pub(super) cases: u32,
    /// Whether an input on which the reference panics is skipped. Otherwise such a panic is an
    /// error.
    pub(super) skips_panics: bool,
}

/// A step of the generated protocol: one call of a check's function or of an operation.
pub(super) struct Step {
    /// The name of the step in the protocol.
    pub(super) id: String,
    function: Function,
    /// The structure of each argument's type, in order.
    pub(super) shapes: Vec<Shape>,
    /// The structure of the return type.
    pub(super) result: Shape,
    /// The indices of the arguments whose final values are compared too.
    pub(super) changed: Vec<usize>,
    /// The generators of the arguments. An [enumerable](Shape::is_enumerable) argument may have
    /// none.
    pub(super) inputs: Vec<Pair>,
}

impl Deref for Step {
    type Target = Function;

    fn deref(&self) -> &Function {
        &self.function
    }
}

impl Check {
    /// Reads the hidden check that a function of `checks.rs` declares. `item` is the function,
    /// `attribute` is its `#[check(..)]`, and `header` has the requirements and the summary from
    /// its doc comment.
    ///
    /// `all_operations` has the file's `#[operations]`: for some types, the methods that scripts
    /// may call. If the function returns such a type, the returned value is the check's "object",
    /// and each script goes on to call random methods on that object. `declarations` has the types
    /// that signatures may name.
    pub(super) fn new(
        item: &ItemFn,
        attribute: &Attribute,
        header: Header,
        all_operations: &mut Operations,
        declarations: &Declarations,
    ) -> Result<Self, Mistake> {
        let function = Function::new(&item.sig, Some(&item.block))?;
        let id = check_name(&function)?;

        // Take the generators of the arguments first, so that an argument may have the name of an
        // option.
        let mut settings = Settings::of(attribute)?;
        let inputs = function.take_inputs(&mut settings)?;

        let errors = settings.take_choice("errors", &ERRORS)?;
        let skips_panics = settings.take_choice("reference_panics", &REFERENCE_PANICS)?;
        let cases = settings.take_number("cases", 1..=100_000)?;
        let tolerance = take_tolerance(&mut settings)?;

        // The other options depend on whether the check constructs an object.
        let object = all_operations.constructed_by(&function.output_type());
        let mut accept = None;
        let mut methods = Vec::new();
        if let Some(object) = &object {
            methods = all_operations.select(object, settings.take("operations").as_ref())?;
        } else {
            accept = settings.take("accept");
        }

        // Fail if any pair is left, since its name is unknown.
        settings.finish()?;

        // Turn the methods and the function itself into steps.
        let reader = StepReader {
            declarations,
            errors,
            object: object.as_ref(),
        };
        let mut operations = Vec::new();
        for method in methods {
            operations.push(reader.read_operation(&id, &method)?);
        }
        let first_step = reader.read(id, function, inputs)?;

        // Without arguments and operations, every generated script would be the same.
        let default_cases = match (first_step.arguments.len(), operations.len()) {
            (0, 0) => 1,
            (_, 0) => DEFAULT_INPUTS,
            _ => DEFAULT_SEQUENCES,
        };

        let check = Self {
            header,
            first_step,
            operations,
            object,
            accept,
            tolerance,
            cases: cases.unwrap_or(default_cases),
            skips_panics,
        };
        if tolerance.is_some() && !check.compares_floats() {
            let message = "`tolerance` has no effect, because the check compares no floats";
            let remedy = "remove `tolerance`; an `accept` function must apply its own";
            return Err(Mistake::new(&check.first_step.name, message, remedy));
        }
        Ok(check)
    }

    /// Returns whether the check compares a float with the reference's float.
    fn compares_floats(&self) -> bool {
        let mut compared = Vec::new();
        for step in self.steps() {
            compared.extend(step.result.parts());
            for &index in &step.changed {
                compared.extend(step.shapes[index].parts());
            }
        }

        let has_float = compared.iter().any(|part| matches!(part, Shape::Float(_)));
        has_float && self.accept.is_none()
    }

    /// Returns the first step, followed by the operations.
    pub(super) fn steps(&self) -> impl Iterator<Item = &Step> {
        std::iter::once(&self.first_step).chain(&self.operations)
    }
}

/// Removes the option `tolerance` from `settings`, or its parts `tolerance.absolute` and
/// `tolerance.relative`, and returns the tolerance that they set.
fn take_tolerance(settings: &mut Settings) -> Result<Option<Tolerance>, Mistake> {
    let allowed = 0.0..=1e12;
    if let Some(bound) = settings.take_number("tolerance", allowed.clone())? {
        return Ok(Some(Tolerance::Both(bound)));
    }

    let absolute = settings.take_field("tolerance", "absolute", allowed.clone())?;
    let relative = settings.take_field("tolerance", "relative", allowed)?;
    if absolute.is_none() && relative.is_none() {
        return Ok(None);
    }
    Ok(Some(Tolerance::Separate {
        absolute: absolute.unwrap_or_default(),
        relative: relative.unwrap_or_default(),
    }))
}

/// Returns the name of a check's `function`. Fails if the name is not valid in a check's ID.
fn check_name(function: &Function) -> Result<String, Mistake> {
    let name = function.name.to_string();
    let is_valid = format!("hidden/{name}").parse::<CheckId>().is_ok() && !name.starts_with("r#");
    if !is_valid {
        let message = "invalid name of a check";
        let remedy = "use ASCII letters, digits and `_`";
        return Err(Mistake::new(&function.name, message, remedy));
    }
    Ok(name)
}

/// Reads the steps of one check.
struct StepReader<'a> {
    declarations: &'a Declarations,
    /// The check's option `errors`, which says how much of an `Err` is compared in the results of
    /// all its steps.
    errors: Errors,
    /// The type of the object that the check constructs and calls methods on, if there is such an
    /// object.
    object: Option<&'a Type>,
}

impl StepReader<'_> {
    /// Returns the step `id` of a generated protocol, which calls `function` with random arguments.
    /// `inputs` has the generators: pairs such as `n = 0..10` from the function's attribute.
    ///
    /// Fails if a type is not supported, or if an argument lacks a generator.
    fn read(&self, id: String, function: Function, inputs: Vec<Pair>) -> Result<Step, Mistake> {
        let mut shapes = Vec::new();
        for argument in &function.arguments {
            // An argument that is a `Result` needs its whole `Err`.
            let shape = Shape::of(&argument.ty, self.declarations, Errors::Value, None)?;

            let name = &argument.name;
            let has_generator = inputs.iter().any(|pair| pair.names.contains(name));

            // An enumerable type, such as `bool`, needs no generator, because all its values can be
            // listed.
            if !has_generator && !shape.is_enumerable() {
                let is_operation = function.receiver.is_some();
                let attribute = if is_operation { "inputs" } else { "check" };
                let message = format!("`{name}` has no generator");
                let remedy = format!("write one as in `#[{attribute}({name} = 0..10)]`");
                return Err(Mistake::new(name, message, remedy));
            }
            shapes.push(shape);
        }

        let output = function.output_type();

        let result = Shape::of(&output, self.declarations, self.errors, self.object)?;
        Ok(Step {
            changed: find_changed_arguments(&function, &shapes, self.object.is_some())?,
            id,
            function,
            shapes,
            result,
            inputs,
        })
    }

    /// Returns the step that calls `method` on the object of the check `check_id`. The object is
    /// the value that the check's function constructs, and `method` is an "operation": a method
    /// declared under `#[operations]` in `checks.rs`.
    ///
    /// Two checks that call the same method get separate steps, because the type of the response
    /// can differ between the checks. That type depends on the check's option `errors`, which says
    /// how much of an `Err` is compared.
    fn read_operation(&self, check_id: &str, method: &TraitItemFn) -> Result<Step, Mistake> {
        let function = Function::new(&method.sig, method.default.as_ref())?;

        // `#[inputs(n = 0..10)]` gives the generators of the method's arguments. Any other setting
        // there is an error.
        let mut settings = match find_attribute(&method.attrs, "inputs") {
            Some(attribute) => Settings::of(attribute)?,
            None => Settings::default(),
        };
        let inputs = function.take_inputs(&mut settings)?;
        settings.finish()?;

        let name = function.name.to_string();
        let id = format!("{check_id}_{}", name.trim_start_matches("r#"));
        let step = self.read(id, function, inputs)?;

        // The next operation of the script needs an object too. So the method must borrow `self`,
        // or consume `self` and return a new object.
        let leaves_object = match step.receiver.as_ref().map(|receiver| &receiver.kind) {
            Some(ReceiverKind::Reference(..)) => true,
            Some(ReceiverKind::Value) => matches!(step.result, Shape::Object),
            _ => false,
        };
        if !leaves_object {
            return Err(Mistake::new(
                &step.name,
                "an operation takes `&self` or `&mut self`, or takes `self` and returns `Self`",
                "remove this function from `#[operations]`, and call it in the body of a check",
            ));
        }
        Ok(step)
    }
}
