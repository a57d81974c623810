//! Translates the flags of the default output validator into the settings of a comparison.

use yaml_rust2::Yaml;

use crate::adopt::error::ProblemError;
use moulinette_model::comparison::{CaseSettings, Mode, Tolerance};

/// Returns the words of the setting `key`, or `None` if the `settings` lack that key. `path` is the
/// file of the settings.
///
/// # Errors
///
/// Fails if the value is neither a line of words nor a list of words.
pub(super) fn read_words(
    path: &str,
    settings: &Yaml,
    key: &str,
) -> Result<Option<Vec<String>>, ProblemError> {
    let words = match &settings[key] {
        Yaml::BadValue | Yaml::Null => return Ok(None),
        Yaml::Array(items) => items.iter().map(to_text).collect(),
        value => to_text(value).map(|line| line.split_whitespace().map(str::to_owned).collect()),
    };

    if words.is_none() {
        let reason = format!("`{key}` must be a line of words or a list of words");
        return Err(ProblemError::invalid(path, reason));
    }
    Ok(words)
}

/// Returns a string or a number as it was written, and `None` for any other `value`.
pub(super) fn to_text(value: &Yaml) -> Option<String> {
    match value {
        Yaml::String(text) | Yaml::Real(text) => Some(text.clone()),
        Yaml::Integer(number) => Some(number.to_string()),
        _ => None,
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
