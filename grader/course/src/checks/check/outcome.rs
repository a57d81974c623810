//! The values that a step leaves in its arguments, which are compared together with its result.
//!
//! The response of such a step is its *outcome*: a struct of the protocol with the returned value
//! and a field for each changed argument.

use syn::Type;

use super::Step;
use crate::checks::Mistake;
use crate::checks::convert::Converter;
use crate::checks::function::Function;
use crate::checks::shape::Shape;

/// Returns the indices of the arguments of `function` whose final values are compared. `shapes`
/// describes the types of the arguments. `has_object` says whether the function is a constructor or
/// an operation.
///
/// Fails if a `&mut` is inside another type, where its final value cannot be read.
pub(super) fn find_changed_arguments(
    function: &Function,
    shapes: &[Shape],
    has_object: bool,
) -> Result<Vec<usize>, Mistake> {
    let is_constructor = has_object && function.receiver.is_none();
    let returns_nothing = match function.output_type() {
        Type::Tuple(tuple) => tuple.elems.is_empty(),
        _ => false,
    };

    let mut changed = Vec::new();
    for (index, (argument, shape)) in function.arguments.iter().zip(shapes).enumerate() {
        // An object may keep a reference, which nothing else may read from then on.
        let has_lifetime = matches!(&argument.ty, Type::Reference(ty) if ty.lifetime.is_some());
        if is_constructor || (has_object && has_lifetime) {
            continue;
        }

        // Without a result, a check could only be about the values that its body changes.
        let is_changed_in_place = argument.is_mutable && returns_nothing && !has_object;
        let is_owned = !matches!(shape, Shape::Reference { .. });

        if shape.is_mutable_reference() || (is_changed_in_place && is_owned) {
            changed.push(index);
        } else if shape.parts().into_iter().any(Shape::is_mutable_reference) {
            return Err(Mistake::new(
                &argument.ty,
                "the value that a call leaves behind this `&mut` cannot be compared",
                "make the whole argument a `&mut`, such as `&mut Option<T>`, and convert it in the body",
            ));
        }
    }
    Ok(changed)
}

impl Step {
    /// Returns the type in which the step's response is sent.
    pub(in crate::checks) fn response_type(&self, converter: Converter<'_>) -> String {
        if self.changed.is_empty() {
            return converter.wire_type(&self.result);
        }
        format!("{}{}_outcome", converter.prefix, self.id)
    }

    /// Returns the name of the outcome's field for the returned value.
    pub(in crate::checks) fn result_field(&self) -> String {
        let mut name = "returned".to_owned();
        while self.arguments.iter().any(|argument| argument.name == name) {
            name.push('_');
        }
        name
    }

    /// Returns whether the step returns `()`, or only the object that stays in the runner.
    pub(in crate::checks) fn returns_nothing(&self) -> bool {
        match self.result.without_references() {
            Shape::Tuple(elements) => elements.is_empty(),
            other => matches!(other, Shape::Object),
        }
    }

    /// Returns the protocol's declaration of the outcome. Reports show an outcome as
    /// `values = [1, 2]`, or with a result as `true, with values = [1, 2]`.
    pub(in crate::checks) fn declare_outcome(&self, converter: Converter<'_>) -> String {
        let result_field = self.result_field();
        let result_type = converter.wire_type(&self.result);
        let mut fields = format!("    pub {result_field}: {result_type},\n");

        let mut labels = Vec::new();
        let mut values = Vec::new();
        for &index in &self.changed {
            let name = &self.arguments[index].name;
            let ty = converter.wire_type(&self.shapes[index]);
            fields += &format!("    pub {name}: {ty},\n");
            labels.push(format!("{name} = {{:?}}"));
            values.push(format!("self.{name}"));
        }

        let mut text = labels.join(" and ");
        if !self.returns_nothing() {
            text = format!("{{:?}}, with {text}");
            values.insert(0, format!("self.{result_field}"));
        }

        include_str!("outcome.rs.in")
            .replace("$NAME", &self.response_type(converter))
            .replace("$FIELDS", &fields)
            .replace("$TEXT", &format!("{text:?}, {}", values.join(", ")))
    }
}
