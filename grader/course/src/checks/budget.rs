//! Reads a function with `#[budget]`.

use std::ops::RangeInclusive;

use syn::{Attribute, Expr, ExprLit, Ident, ItemFn, Lit};

use super::Mistake;
use super::discovery::Header;
use super::function::Function;
use super::settings::{Pair, Settings, elements, number};
use moulinette_model::exercise::{self, BudgetUnit};
use moulinette_model::ids::CheckId;

/// The name of the variable that holds the input size, in the expressions and the body of a budget.
pub(super) const SIZE: &str = "size";

/// The valid input sizes.
const SIZES: RangeInclusive<u64> = 1..=u32::MAX as u64;

/// The words that choose the quantity which a budget measures.
const KINDS: [(&str, BudgetUnit); 4] = [
    ("growth", BudgetUnit::Growth),
    ("time", BudgetUnit::Time),
    ("allocations", BudgetUnit::Allocations),
    ("count", BudgetUnit::Count),
];

/// A budget of a `checks.rs`, with the function that it measures.
pub(super) struct Budget {
    /// The kind and the sizes, in the same form as a `[[budget]]` of exercise.toml.
    pub(super) settings: exercise::Budget,
    /// The author's sentence, from the doc comment.
    pub(super) summary: String,
    /// The operation to measure.
    pub(super) function: Function,
    /// The expressions that compute the function's arguments, other than `size`.
    pub(super) inputs: Vec<Pair>,
}

impl Budget {
    /// Reads the budget that a function of `checks.rs` declares. `item` is the function,
    /// `attribute` is its `#[budget(..)]`, and `header` has the requirements from its doc comment.
    pub(super) fn new(
        item: &ItemFn,
        attribute: &Attribute,
        header: &Header,
    ) -> Result<Self, Mistake> {
        let function = Function::new(&item.sig, Some(&item.block))?;
        validate_function(&function, header)?;
        let name = &function.name;

        // Take `size` before the inputs: it is an option, even if an argument has that name too.
        let mut settings = Settings::with_words(attribute, &KINDS.map(|(word, _)| word))?;
        let size = settings.take_number(SIZE, SIZES)?;
        let inputs = function.take_inputs(&mut settings)?;
        let sizes = take_sizes(&mut settings)?;
        let unit = take_unit(&mut settings)?;
        let kind = take_kind(&mut settings, attribute, name)?;

        // Fail if any pair is left, since its name is unknown.
        settings.finish()?;

        require_sizes(attribute, kind, size, &sizes)?;
        require_inputs(&function, &inputs)?;

        let settings = exercise::Budget {
            id: name.to_string(),
            requirement: header.requirements[0].clone(),
            workload: format!("{name}_workload"),
            kind,
            unit,
            size,
            sizes,
        };
        Ok(Self {
            settings,
            summary: header.summary.clone(),
            function,
            inputs,
        })
    }
}

/// Fails unless a budget has a valid name, exactly one requirement, and a return type.
fn validate_function(function: &Function, header: &Header) -> Result<(), Mistake> {
    let name = &function.name;
    if format!("budget/{name}").parse::<CheckId>().is_err() {
        let remedy = "use ASCII letters, digits and `_`";
        return Err(Mistake::new(name, "invalid name of a budget", remedy));
    }

    if header.requirements.len() != 1 {
        let remedy = "name only one in its doc comment";
        return Err(Mistake::new(name, "a budget has one requirement", remedy));
    }

    if function.output.is_none() {
        let remedy = "return a number that shows that the work was done, such as a length";
        return Err(Mistake::new(name, "this budget returns nothing", remedy));
    }
    Ok(())
}

/// Returns the quantity that the budget `name` measures, which is a word of its `attribute`.
fn take_kind(
    settings: &mut Settings,
    attribute: &Attribute,
    name: &Ident,
) -> Result<BudgetUnit, Mistake> {
    let mut kinds = Vec::new();
    for (word, kind) in KINDS {
        if let Some(value) = settings.take(word) {
            let limit: f64 = number(&value, 0.0..=1e9)?;
            let remedy = format!(
                "write only `{word}` here, and `\"budget/{name}\" = {limit}` in the rubric's table `[budget_limits]`"
            );
            return Err(Mistake::new(
                &value,
                "the limit of a budget belongs in the rubric",
                remedy,
            ));
        }
        if settings.words.iter().any(|given| given == word) {
            kinds.push(kind);
        }
    }

    let [kind] = kinds[..] else {
        let remedy = "write one of `growth`, `time`, `allocations` and `count`";
        return Err(Mistake::new(attribute, "a budget needs one kind", remedy));
    };
    Ok(kind)
}

/// Removes the list `sizes` from the attribute's `settings`, and returns its numbers. Returns an
/// empty list if the option is not set.
fn take_sizes(settings: &mut Settings) -> Result<Vec<u64>, Mistake> {
    let Some(list) = settings.take("sizes") else {
        return Ok(Vec::new());
    };
    elements(&list)?
        .into_iter()
        .map(|size| number(size, SIZES))
        .collect()
}

/// Removes the option `unit` from the attribute's `settings`, and returns its string, which names
/// the things that a `count` budget counts.
fn take_unit(settings: &mut Settings) -> Result<Option<String>, Mistake> {
    match settings.take("unit") {
        Some(Expr::Lit(ExprLit {
            lit: Lit::Str(unit),
            ..
        })) => Ok(Some(unit.value())),
        Some(other) => Err(Mistake::new(
            &other,
            "expected a string",
            "write `unit = \"messages\"`",
        )),
        None => Ok(None),
    }
}

/// Requires at least three increasing `sizes` for a growth budget, and a single `size` otherwise.
fn require_sizes(
    attribute: &Attribute,
    kind: BudgetUnit,
    size: Option<u64>,
    sizes: &[u64],
) -> Result<(), Mistake> {
    if kind == BudgetUnit::Growth {
        let has_series = sizes.len() >= 3 && sizes.is_sorted_by(|a, b| a < b);
        if !has_series || size.is_some() {
            let message = "a growth budget needs at least three increasing `sizes` and no `size`";
            return Err(Mistake::new(
                attribute,
                message,
                "write `sizes = [256, 1024, 4096]`",
            ));
        }
    } else if size.is_none() || !sizes.is_empty() {
        let message = "this kind of budget needs a `size` and no `sizes`";
        return Err(Mistake::new(attribute, message, "write `size = 1024`"));
    }
    Ok(())
}

/// Fails if an argument of `function` other than `size` gets no value from the `inputs`.
fn require_inputs(function: &Function, inputs: &[Pair]) -> Result<(), Mistake> {
    for argument in &function.arguments {
        let name = &argument.name;
        let has_value = name == SIZE || inputs.iter().any(|pair| pair.names.contains(name));
        if !has_value {
            let remedy = format!("compute it from the size, as in `{name} = vec![0; size]`");
            return Err(Mistake::new(name, format!("`{name}` has no value"), remedy));
        }
    }
    Ok(())
}
