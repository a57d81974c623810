//! The ways in which platforms rewrite names, and the looser comparisons behind suggestions.

use crate::moodle;

/// The folded words that people write in a `team` column to mean "no team".
const PLACEHOLDERS: &str = "0 na nan nil null none no not nobody nothing tbd tba todo unknown unassigned empty \
    blank solo single alone self individual individually ungrouped default false \
    aucun aucune non neant rien vide seul seule individuel individuelle monome inconnu nd";

/// A phrase that starts with one of the first words and ends with one of the others means "no team" too.
const NEGATIONS: (&str, &str) = (
    "no not without sans pas non aucun",
    "team group groupe partner pair applicable available assigned yet equipe binome objet encore",
);

/// Removes case, accents and punctuation.
pub fn fold(name: &str) -> String {
    let ascii = deunicode::deunicode(name).to_lowercase();
    ascii.replace(|c: char| !c.is_alphanumeric(), "")
}

/// Returns the folded name, starting at each of its words, since the family name may come first.
pub fn rotations(name: &str) -> Vec<String> {
    let words: Vec<String> = name.split([' ', ',', '_']).map(fold).collect();
    let rotated = (0..words.len()).map(|at| words[at..].concat() + &words[..at].concat());
    rotated.filter(|name| !name.is_empty()).collect()
}

/// Returns whether `team` stands for having no team, as `N/A` and Moodle's default group do.
pub fn is_placeholder(team: &str) -> bool {
    let folded = fold(team);
    let is_negation = NEGATIONS.0.split(' ').any(|word| folded.starts_with(word))
        && NEGATIONS.1.split(' ').any(|word| folded.ends_with(word));
    folded.is_empty()
        || is_negation
        || is_default_group(team)
        || PLACEHOLDERS.split(' ').any(|word| word == folded)
}

/// Returns whether `team` is Moodle's group of all students who have none.
pub fn is_default_group(team: &str) -> bool {
    moodle::DEFAULT_GROUP.contains(&team)
}

/// Returns a person's name as a Moodle download has it (`mod/assign/classes/downloader.php`).
pub fn moodle_person(name: &str) -> String {
    let is_removed = |c: char| c.is_control() || "&<>\"`|':\\/".contains(c);
    name.replace('_', " ").replace(is_removed, "")
}

/// Returns the forms of a group's name in a Moodle download. Moodle 5 escapes it for HTML first.
pub fn moodle_group(name: &str) -> [String; 2] {
    let escaped = name
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;");
    [moodle_person(&escaped), moodle_person(name)]
}

/// Returns a group's name as a Canvas download has it (`lib/content_zipper.rb`).
pub fn canvas_group(name: &str) -> String {
    name.to_lowercase()
        .replace(|c: char| !c.is_alphanumeric() && c != '_', "")
}

/// Returns a person's name as a Canvas download has it, with the family name first.
pub fn canvas_person(name: &str) -> String {
    match name.rsplit_once(' ').filter(|_| !name.contains(',')) {
        Some((given, family)) => canvas_group(family) + &canvas_group(given),
        None => canvas_group(name),
    }
}

/// Returns whether `part` occurs in `name` as whole words, as `ada` does in `hw1-ada`.
pub fn contains_words(name: &str, part: &str) -> bool {
    !part.is_empty()
        && name.match_indices(part).any(|(at, _)| {
            !name[..at].ends_with(char::is_alphanumeric)
                && !name[at + part.len()..].starts_with(char::is_alphanumeric)
        })
}
