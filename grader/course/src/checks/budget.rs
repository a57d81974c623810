//! Reads a function with `#[budget]`.

use std::ops::RangeInclusive;

use syn::{Attribute, Expr, ExprLit, ItemFn, Lit};

use super::Mistake;
use super::function::Function;
use super::settings::{Pair, Settings, elements, number};
use crate::discovery::Header;
use moulinette_model::exercise::{self, BudgetUnit};
use moulinette_model::ids::CheckId;

/// The name by which inputs and arguments receive the size.
pub(super) const SIZE: &str = "size";

const SIZES: RangeInclusive<u64> = 1..=u32::MAX as u64;

/// The options that set a limit.
const KINDS: [(&str, BudgetUnit); 4] = [
    ("growth", BudgetUnit::Growth),
    ("time", BudgetUnit::Time),
    ("allocations", BudgetUnit::Allocations),
    ("count", BudgetUnit::Count),
];

/// A budget with its workload.
pub(super) struct Budget {
    pub settings: exercise::Budget,
    /// The operation to measure.
    pub function: Function,
    /// The expressions that give its arguments, other than the size.
    pub inputs: Vec<Pair>,
}

impl Budget {
    pub fn new(item: &ItemFn, attribute: &Attribute, header: &Header) -> Result<Self, Mistake> {
        let function = Function::new(&item.sig, Some(&item.block))?;
        let name = &function.name;
        if format!("budget/{name}").parse::<CheckId>().is_err() {
            let remedy = "use ASCII letters, digits and `_`";
            return Err(Mistake::new(name, "invalid name of a budget", remedy));
        }
        let [requirement] = header.requirements.as_slice() else {
            return Err(Mistake::new(
                name,
                "a budget has one requirement",
                "remove the others",
            ));
        };
        if function.output.is_none() {
            let remedy = "return a number that shows that the work was done, such as a length";
            return Err(Mistake::new(name, "this budget returns nothing", remedy));
        }

        let mut settings = Settings::of(attribute)?;
        let size = settings.take_number(SIZE, SIZES)?;
        let inputs = function.take_inputs(&mut settings)?;
        let sizes = take_sizes(&mut settings)?;
        let unit = take_unit(&mut settings)?;
        let mut limits = Vec::new();
        for (option, kind) in KINDS {
            if let Some(limit) = settings.take_number(option, 0.0..=1e9)? {
                limits.push((kind, limit));
            }
        }
        settings.finish()?;

        let [(kind, limit)] = limits[..] else {
            let remedy =
                "write one of `growth`, `time`, `allocations` and `count`, as in `growth = 1.5`";
            return Err(Mistake::new(attribute, "a budget needs one limit", remedy));
        };
        require_sizes(attribute, kind, size, &sizes)?;
        require_inputs(&function, &inputs)?;

        let settings = exercise::Budget {
            id: name.to_string(),
            requirement: requirement.clone(),
            workload: format!("{name}_workload"),
            kind,
            unit,
            size,
            sizes,
            limit,
        };
        Ok(Self {
            settings,
            function,
            inputs,
        })
    }
}

fn take_sizes(settings: &mut Settings) -> Result<Vec<u64>, Mistake> {
    let Some(list) = settings.take("sizes") else {
        return Ok(Vec::new());
    };
    elements(&list)?
        .into_iter()
        .map(|size| number(size, SIZES))
        .collect()
}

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
