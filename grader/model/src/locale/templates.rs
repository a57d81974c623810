//! Prepares messages for a web page, whose script fills in the variables.

use std::collections::BTreeMap;

use fluent_bundle::{FluentArgs, FluentValue};

use super::{Language, parse_bundle, source};

/// The plural categories, each with a count that has this category in every language.
const CATEGORIES: [(&str, u32); 2] = [("one", 1), ("other", 2)];

/// The text of a message for each plural category of its variable `count`. A variable is written
/// as `{$name}`.
pub type Template = BTreeMap<&'static str, String>;

/// Returns the messages of `language` whose IDs start with `prefix`, by ID.
pub fn list_templates(prefix: &str, language: Language) -> BTreeMap<&'static str, Template> {
    // Fluent writes a variable without a value as `{$name}`. The count needs a value to select a
    // variant, so this formatter writes it in the same way.
    let mut bundle = parse_bundle(language);
    bundle.set_formatter(Some(|value, _| match value {
        FluentValue::Number(_) => Some("{$count}".to_owned()),
        _ => None,
    }));

    let lines = source(language).lines();
    let ids = lines.filter_map(|line| Some(line.split_once(" =")?.0));

    let mut templates = BTreeMap::new();
    for id in ids.filter(|id| id.starts_with(prefix)) {
        let Some(pattern) = bundle.get_message(id).and_then(|message| message.value()) else {
            continue;
        };

        let mut template = Template::new();
        for (category, count) in CATEGORIES {
            let values = FluentArgs::from_iter([("count", count)]);
            let text = bundle.format_pattern(pattern, Some(&values), &mut Vec::new());
            template.insert(category, text.into_owned());
        }
        templates.insert(id, template);
    }
    templates
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_template_keeps_its_variables_and_both_plural_forms() {
        let templates = list_templates("marking-late-exercise", Language::French);
        let expected = Template::from([
            ("one", "{$exercise} a {$count} jour de retard.".to_owned()),
            (
                "other",
                "{$exercise} a {$count} jours de retard.".to_owned(),
            ),
        ]);
        assert_eq!(templates, [("marking-late-exercise", expected)].into());
    }

    #[test]
    fn the_marking_page_needs_no_variant_that_a_template_lacks() {
        let sources = [include_str!("mark.en.ftl"), include_str!("mark.fr.ftl")];
        for line in sources.iter().flat_map(|it| it.lines()).map(str::trim) {
            if line.ends_with("->") {
                assert_eq!(line, "{ $count ->");
            } else if line.starts_with(['[', '*']) {
                assert!(
                    line.starts_with("[one]") || line.starts_with("*[other]"),
                    "{line}"
                );
            }
        }
    }
}
