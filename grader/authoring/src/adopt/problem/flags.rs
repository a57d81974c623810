//! Translates the flags of the default output validator into the settings of a comparison.

use yaml_rust2::Yaml;

use crate::adopt::error::ProblemError;
use moulinette_model::comparison::{CaseSettings, Mode, Tolerance};

/// Returns the words of a YAML `value`, which is a string or a list. Returns `None` if the value is
/// missing.
pub(super) fn words(value: &Yaml) -> Option<Vec<String>> {
    match value {
        Yaml::String(line) => Some(line.split_whitespace().map(str::to_owned).collect()),
        Yaml::Array(items) => Some(items.iter().map(to_text).collect()),
        _ => None,
    }
}

/// Returns a string or a number as it was written. Any other `value` gives an empty text.
pub(super) fn to_text(value: &Yaml) -> String {
    match value {
        Yaml::String(text) | Yaml::Real(text) => text.clone(),
        Yaml::Integer(number) => number.to_string(),
        _ => String::new(),
    }
}

/// Returns the comparison that the default validator makes with these `flags`. A later flag
/// overrides an earlier flag.
pub(super) fn to_comparison(flags: &[String]) -> Result<CaseSettings, ProblemError> {
    let mut mode = Mode::Tokens;
    let mut ignores_case = true;
    let mut absolute = None;
    let mut relative = None;

    let mut flags = flags.iter();
    while let Some(flag) = flags.next() {
        let invalid = || ProblemError::Flag { flag: flag.clone() };
        let mut take_bound = || {
            let bound = flags.next().and_then(|word| word.parse::<f64>().ok());
            bound.filter(|it| it.is_finite()).ok_or_else(invalid)
        };

        match flag.as_str() {
            "case_sensitive" => ignores_case = false,
            "space_change_sensitive" => mode = Mode::Bytes,
            "float_absolute_tolerance" => absolute = Some(take_bound()?),
            "float_relative_tolerance" => relative = Some(take_bound()?),
            "float_tolerance" => {
                absolute = Some(take_bound()?);
                relative = absolute;
            }
            _ => return Err(invalid()),
        }
    }

    Ok(CaseSettings {
        compare: Some(mode),
        ignore_case: ignores_case.then_some(true),
        tolerance: to_tolerance(absolute, relative),
        accept: None,
    })
}

fn to_tolerance(absolute: Option<f64>, relative: Option<f64>) -> Option<Tolerance> {
    // The validator takes a negative bound for none.
    let absolute = absolute.filter(|bound| *bound >= 0.0);
    let relative = relative.filter(|bound| *bound >= 0.0);
    if absolute == relative {
        return absolute.map(Tolerance::Both);
    }

    Some(Tolerance::Separate {
        absolute: absolute.unwrap_or(0.0),
        relative: relative.unwrap_or(0.0),
    })
}
