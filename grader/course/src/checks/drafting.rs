//! Writes a `checks.rs` of [drafts](crate::drafts) from the signatures of a starter.
//!
//! `api` lists the starter's public functions and structs. `signature` rewrites each signature so
//! that it is valid outside the crate. `generators` then chooses small inputs for its arguments,
//! like the `examples` that the exercise's tests pass.

use std::collections::BTreeSet;

use super::call_text::snake_case;
use super::declarations::Declarations;
use super::shape::INTEGERS;
use crate::Course;
use crate::catalog::Package;
use api::{Api, Function, Struct};
use examples::Examples;
use signature::{Receiver, Signature};

mod api;
mod examples;
mod generators;
mod signature;
#[cfg(test)]
mod tests;

const HEADER: &str = "\
//! A draft has no points, and students do not see it. To accept one, add a `[[requirement]]` to
//! exercise.toml, and replace `Draft:` with its ID. First narrow its inputs to those for which the
//! statement gives one right answer.
";

/// Longer attributes get a line for each setting.
const LINE_WIDTH: usize = 100;

/// The drafts for one exercise.
#[derive(Debug, Default)]
pub struct Drafted {
    /// The text of `checks.rs`.
    pub text: String,
    /// The names of its checks.
    pub names: BTreeSet<String>,
    /// The public items that no check uses, each with the reason.
    pub skipped: Vec<(String, Skip)>,
}

/// The reason why an item has no draft.
#[derive(Debug, thiserror::Error)]
pub enum Skip {
    /// A type is not plain data, or the check has another mistake.
    #[error("{0}")]
    Unsupported(String),
    /// A function is `async` or `unsafe`.
    #[error("it is `{0}`")]
    Qualifier(&'static str),
    /// A type parameter cannot be `i32`.
    #[error("a type must be chosen for `{0}`")]
    Parameter(String),
    /// A type is `impl Trait`, a closure or a pointer.
    #[error("`{0}` is not plain data")]
    Type(String),
    /// There is no generator for an argument.
    #[error("no values are known for `{0}`")]
    Argument(String),
    /// A function returns `()` and changes no argument.
    #[error("it returns nothing to compare")]
    NoResult,
    /// A method takes `self` and returns something else.
    #[error("it consumes the object, so no other call can follow")]
    Consumes,
    /// A struct cannot be created.
    #[error("it has no constructor with plain arguments")]
    NoConstructor,
    /// A struct cannot be observed.
    #[error("none of its methods returns plain data")]
    NoObserver,
    /// The item is a trait, or a method of one.
    #[error("traits are not drafted")]
    Trait,
    /// The item is a macro.
    #[error("macros are not drafted")]
    Macro,
    /// The reference has no function of this name.
    #[error("the reference does not have it")]
    NotInReference,
    /// The starter and the reference return different types of integer.
    #[error("it returns `{starter}` in the starter, but `{reference}` in the reference")]
    OtherResult {
        /// The type in the starter.
        starter: String,
        /// The type in the reference.
        reference: String,
    },
    /// A file of the starter is missing or cannot be parsed.
    #[error("its signatures are not valid Rust")]
    InvalidRust,
}

/// Drafts a check for each public function of the starter, and for each constructor of a struct.
pub fn draft(course: &Course, package: &Package) -> Drafted {
    let id = &package.exercise.id;
    let declarations = Declarations::read(course.tree(), id, &[]);
    let read = |folder: &str| Api::read(course, &format!("{folder}/{id}"), &package.suite);
    let starter = read("templates");

    let mut drafter = Drafter {
        course,
        package,
        declarations: &declarations,
        examples: Examples::read(course, id),
        reference: read("reference"),
        drafted: Drafted {
            text: HEADER.to_owned(),
            names: BTreeSet::new(),
            skipped: starter.skipped,
        },
    };
    for function in &starter.functions {
        drafter.add_function(function);
    }
    for definition in &starter.structs {
        drafter.add_struct(definition);
    }
    drafter.drafted
}

struct Drafter<'a> {
    course: &'a Course,
    package: &'a Package,
    declarations: &'a Declarations,
    examples: Examples,
    reference: Api,
    drafted: Drafted,
}

/// The source of one `#[check]`.
struct Check {
    name: String,
    text: String,
}

impl Drafter<'_> {
    fn add_function(&mut self, function: &Function) {
        let check = self.write_check(function, "");
        if let Some(check) = self.or_skip(&function.label(), check) {
            self.add(check);
        }
    }

    /// Adds a check for each constructor, and one block of operations for all of them.
    fn add_struct(&mut self, definition: &Struct) {
        let mut constructors = Vec::new();
        let mut methods = Vec::new();
        for function in &definition.functions {
            if function.declared.receiver().is_some() {
                methods.push(function);
            } else if function.is_constructor() {
                constructors.push(function);
            } else {
                self.add_function(function);
            }
        }
        if constructors.is_empty() {
            if !methods.is_empty() {
                self.skip(&definition.name, Skip::NoConstructor);
            }
            return;
        }

        let Some(operations) = self.write_operations(definition, &methods) else {
            return self.skip(&definition.name, Skip::NoObserver);
        };

        let mut is_used = false;
        for constructor in constructors {
            let check = self.write_check(constructor, &operations);
            if let Some(check) = self.or_skip(&constructor.label(), check) {
                self.add(check);
                is_used = true;
            }
        }
        if is_used {
            self.drafted.text += &operations;
        } else {
            self.skip(&definition.name, Skip::NoConstructor);
        }
    }

    /// Writes the check of a function. That of a constructor needs the block of `operations`.
    fn write_check(&self, function: &Function, operations: &str) -> Result<Check, Skip> {
        let signature = self.read_signature(function)?;
        let mut settings = self.write_generators(function, &signature)?;
        if !signature.arguments.is_empty() || !operations.is_empty() {
            settings.push("reference_panics = skip".to_owned());
        }

        let label = function.label();
        let summary = match operations {
            "" => format!("`{label}` gives the expected result"),
            _ => format!("calls after `{label}` give the expected results"),
        };

        let name = self.unused_name(function);
        let attribute = write_attribute("check", &settings, "");
        let (head, body) = signature.write_check(&name, &function.path())?;
        let text = format!("\n/// Draft: {summary}.\n{attribute}{head} {{\n    {body}\n}}\n");

        // Only a check with a requirement can be expanded.
        let accepted = text.replacen("Draft:", "R1:", 1) + operations;
        super::expand(self.course, &self.package.exercise.id, &accepted)
            .map_err(|mistake| Skip::Unsupported(mistake.message))?;
        Ok(Check { name, text })
    }

    /// Writes the `#[operations]` of a struct. Returns `None` if they would return nothing.
    fn write_operations(&mut self, definition: &Struct, methods: &[&Function]) -> Option<String> {
        let mut members = Vec::new();
        let mut is_observed = false;
        for method in methods {
            let operation = self.write_operation(method);
            if let Some((text, returns_data)) = self.or_skip(&method.label(), operation) {
                members.push(text);
                is_observed |= returns_data;
            }
        }

        if definition.has_display {
            members.push("    fn text(&self) -> String { self.to_string() }\n".to_owned());
            is_observed = true;
        }

        let object = &definition.type_text;
        is_observed.then(|| {
            format!(
                "\n#[operations]\nimpl {object} {{\n{}}}\n",
                members.concat()
            )
        })
    }

    /// Returns the declaration of an operation, and whether it returns data.
    fn write_operation(&self, method: &Function) -> Result<(String, bool), Skip> {
        let signature = self.read_signature(method)?;
        let returns_object = signature.result.as_deref() == method.object();
        if signature.receiver == Some(Receiver::Value) && !returns_object {
            return Err(Skip::Consumes);
        }

        let data = signature.result.as_ref().filter(|_| !returns_object);
        if let Some(result) = data {
            generators::shape(result, self.declarations)?;
        }

        let settings = self.write_generators(method, &signature)?;
        let attribute = if settings.is_empty() {
            String::new()
        } else {
            write_attribute("inputs", &settings, "    ")
        };

        let head = signature.write_operation(&method.name(), returns_object);
        Ok((format!("{attribute}    {head};\n"), data.is_some()))
    }

    fn read_signature(&self, function: &Function) -> Result<Signature, Skip> {
        if self.reference.lacks(function) {
            return Err(Skip::NotInReference);
        }
        let signature = Signature::read(function, self.declarations)?;

        // Tests with plain literals accept any type of integer, so this mistake often goes unnoticed.
        let solved = self.reference.find(function);
        let solved = solved.and_then(|it| Signature::read(it, self.declarations).ok());
        let is_integer = |name: &String| INTEGERS.contains(&name.as_str());
        if let Some(starter) = signature.result.clone().filter(is_integer)
            && let Some(reference) = solved.and_then(|it| it.result).filter(is_integer)
            && starter != reference
        {
            return Err(Skip::OtherResult { starter, reference });
        }
        Ok(signature)
    }

    /// Returns a setting such as `n = 0..=9` for each argument that needs one.
    fn write_generators(
        &self,
        function: &Function,
        signature: &Signature,
    ) -> Result<Vec<String>, Skip> {
        let mut settings = Vec::new();
        for (position, (name, type_text)) in signature.arguments.iter().enumerate() {
            let shape = generators::shape(type_text, self.declarations)?;
            if shape.is_enumerable() {
                continue;
            }

            let seen = self.examples.of(&function.name(), position);
            let generator = generators::write_array(&shape, type_text, &seen)
                .or_else(|| generators::write(&shape, &seen))
                .ok_or_else(|| Skip::Argument(name.clone()))?;
            settings.push(format!("{name} = {generator}"));
        }
        Ok(settings)
    }

    /// Returns a name such as `stack_new_is_right` that no check has yet.
    fn unused_name(&self, function: &Function) -> String {
        let stem = function.label().replace("::", "_").replace("r#", "");
        let stem = snake_case(&stem) + "_is_right";

        let mut name = stem.clone();
        let mut number = 1;
        while self.drafted.names.contains(&name) {
            number += 1;
            name = format!("{stem}_{number}");
        }
        name
    }

    fn add(&mut self, check: Check) {
        self.drafted.names.insert(check.name);
        self.drafted.text += &check.text;
    }

    fn or_skip<T>(&mut self, item: &str, written: Result<T, Skip>) -> Option<T> {
        written.map_err(|reason| self.skip(item, reason)).ok()
    }

    fn skip(&mut self, item: &str, reason: Skip) {
        self.drafted.skipped.push((item.to_owned(), reason));
    }
}

/// Writes the attribute `name` on lines that start with `indent`.
fn write_attribute(name: &str, settings: &[String], indent: &str) -> String {
    if settings.is_empty() {
        return format!("{indent}#[{name}]\n");
    }

    let one_line = format!("{indent}#[{name}({})]\n", settings.join(", "));
    if one_line.len() <= LINE_WIDTH {
        return one_line;
    }

    let lines = settings.join(&format!(",\n{indent}    "));
    format!("{indent}#[{name}(\n{indent}    {lines}\n{indent})]\n")
}
