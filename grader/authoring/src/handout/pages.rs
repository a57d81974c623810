//! Writes the pages of a handout: the README and the student guide, in each language.

use std::collections::BTreeSet;
use std::env::consts::ARCH;

use pulldown_cmark::{Event, Parser, Tag};

use super::HandoutError;
use super::writer::Writer;
use moulinette_course::files::handout::HandoutIndex;
use moulinette_host::toolchain::pinned;
use moulinette_model::deadlines;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::{Language, Text};
use moulinette_model::lint::Tool;
use moulinette_model::locale::{self, tr};
use moulinette_model::rules::CourseRules;

/// Writes `README.md` and `GUIDE.md` in the handout's language, and files such as `README.en.md` in
/// the other languages. `tools` are the tools that the lints need.
pub(super) fn write(
    out: &mut Writer<'_>,
    index: &HandoutIndex,
    rules: &CourseRules,
    tools: &BTreeSet<Tool>,
    guide: &Text,
) -> Result<(), HandoutError> {
    for language in Language::ALL {
        let readme = locale::with(language, || render_readme(index, rules, tools));
        out.write_file(&file_name("README", language, index), readme)?;

        let guide = detach_from_manual(guide.get(language));
        out.write_file(&file_name("GUIDE", language, index), guide)?;
    }
    Ok(())
}

fn file_name(stem: &str, language: Language, index: &HandoutIndex) -> String {
    if language == index.language {
        format!("{stem}.md")
    } else {
        format!("{stem}.{language}.md")
    }
}

/// Returns the README in the current language.
fn render_readme(index: &HandoutIndex, rules: &CourseRules, tools: &BTreeSet<Tool>) -> String {
    let language = locale::current();
    let (template, other_language) = match language {
        Language::English => (include_str!("README.md.in"), Language::French),
        Language::French => (include_str!("README.fr.md.in"), Language::English),
    };

    let mut components = String::new();
    for tool in tools {
        components += &format!(" --component {}", tool.name());
    }

    let is_judged = index.exercises.values().any(|exercise| exercise.is_judged);
    let checks = if is_judged && !index.options.public_only {
        tr!("handout-all-checks")
    } else {
        tr!("handout-public-checks")
    };
    let first = index.exercises.keys().next();

    let mut dates = String::new();
    for paragraph in deadlines::describe(rules, &Vec::from_iter(index.exercises.keys())) {
        dates += &format!("{paragraph}\n\n");
    }

    template
        .replace("{architecture}", ARCH)
        .replace("{glibc}", &index.glibc.to_string())
        .replace("{components}", &components)
        .replace("{release}", pinned::release(&index.toolchain))
        .replace("{checks}", &checks)
        .replace("{exercise}", first.map_or("", ExerciseId::as_str))
        .replace("{guide}", &file_name("GUIDE", language, index))
        .replace("{translation}", &file_name("README", other_language, index))
        .replace("{deadlines}", &dates)
}

/// Returns a `page` of the manual without its images, and with each link to another page replaced
/// by the link's text. A handout has neither the images nor the other pages.
fn detach_from_manual(page: &str) -> String {
    let mut text = String::new();
    let mut copied = 0;

    for (event, range) in Parser::new(page).into_offset_iter() {
        let replacement = match event {
            Event::Start(Tag::Image { .. }) => "",
            Event::Start(Tag::Link { dest_url, .. }) if is_in_manual(&dest_url) => {
                let label = page[range.clone()].rsplit_once("](");
                label.map_or("", |(label, _)| label.trim_start_matches('['))
            }
            _ => continue,
        };
        text += &page[copied..range.start];
        text += replacement;
        copied = range.end;
    }

    text += &page[copied..];
    text.replace("\n\n\n\n", "\n\n")
}

/// Returns whether the `address` of a link is another page of the manual.
fn is_in_manual(address: &str) -> bool {
    !address.starts_with('#') && !address.contains("://")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_links_that_work_in_a_handout_stay() {
        let kept = "[up](#top), [rustup](https://rustup.rs), `[a](b.md)`";
        let page = format!("See [the `rules`](../POLICY.md#a).\n\n![Raft](raft.png)\n\n{kept}\n");

        assert_eq!(
            detach_from_manual(&page),
            format!("See the `rules`.\n\n{kept}\n")
        );
    }
}
