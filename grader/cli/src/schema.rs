//! JSON Schemas of the scorecard and the configuration files.

use std::io;
use std::path::Path;

use schemars::schema_for;

use moulinette_course::config::{AdjustmentsFile, CourseFile, RubricFile};
use moulinette_course::files::exported_rubrics::COURSE_SCHEMA;
use moulinette_model::exercise::Exercise;
use moulinette_score::scorecard::Scorecard;

/// The file beside the rubrics that has their schema.
pub(crate) const RUBRIC_SCHEMA: &str = "rubric.schema.json";

/// A format with a published schema.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Kind {
    /// The output of `grade --format json`
    Scorecard,
    /// rubrics/exNN.toml
    Rubric,
    /// exercises/exNN/exercise.toml
    Exercise,
    /// rubrics/course.toml
    Course,
    /// adjustments.toml in a class directory
    Adjustments,
}

/// The JSON Schema of a format, as text that ends with a line break.
pub(crate) fn schema(kind: Kind) -> String {
    let schema = match kind {
        Kind::Scorecard => schema_for!(Scorecard),
        Kind::Rubric => schema_for!(RubricFile),
        Kind::Exercise => schema_for!(Exercise),
        Kind::Course => schema_for!(CourseFile),
        Kind::Adjustments => schema_for!(AdjustmentsFile),
    };
    let text = serde_json::to_string_pretty(&schema).expect("a schema is plain JSON");
    text + "\n"
}

/// Writes the schemas that the `#:schema` lines of the rubrics in `folder` name.
pub(crate) fn write_for_editors(folder: &Path) -> io::Result<()> {
    fs_err::write(folder.join(COURSE_SCHEMA), schema(Kind::Course))?;
    fs_err::write(folder.join(RUBRIC_SCHEMA), schema(Kind::Rubric))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_schema_is_json_that_names_its_keys() {
        for (kind, key) in [
            (Kind::Scorecard, "timing"),
            (Kind::Rubric, "criterion"),
            (Kind::Exercise, "requirement"),
        ] {
            let schema: serde_json::Value = serde_json::from_str(&schema(kind)).expect("JSON");
            assert!(
                schema["$schema"].is_string() && schema["properties"][key].is_object(),
                "{kind:?}"
            );
        }
    }

    #[test]
    fn files_of_the_course_take_no_unknown_keys() {
        for kind in [Kind::Rubric, Kind::Exercise, Kind::Course] {
            let schema: serde_json::Value = serde_json::from_str(&schema(kind)).expect("JSON");
            assert_eq!(
                schema["additionalProperties"],
                serde_json::Value::Bool(false),
                "{kind:?}"
            );
        }
    }

    #[test]
    fn a_scorecard_names_its_version() {
        assert!(schema(Kind::Scorecard).contains("moulinette.scorecard/2"));
    }
}
