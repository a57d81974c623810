//! The ways in which platforms rewrite names, and the looser comparisons behind suggestions.

use unicode_normalization::UnicodeNormalization;

use crate::disk::sheet::normalize;
use crate::uploads::worksheet_wording;

/// The words that people write in a `team` column to mean "no team", without case, accents and
/// punctuation.
const PLACEHOLDERS: &str = "0 na nan nil null none no not nobody nothing tbd tba todo unknown unassigned empty \
    blank solo single alone self individual individually ungrouped default false \
    aucun aucune faux nein sans non neant rien vide seul seule individuel individuelle monome inconnu nd \
    adefinir nope";

/// The signs that mean "no".
const CROSSES: [&str; 3] = ["❌", "✗", "✘"];

/// The first words of phrases that mean "no team" in a roster's `team` column. Such a phrase ends
/// with a word of [`NEGATED`], as in `no partner`.
const NEGATIONS: &str = "no not without sans pas non aucun";
const NEGATED: &str =
    "team group groupe partner pair applicable available assigned yet equipe binome objet encore";

/// Returns whether two texts are equal, whether or not their accents are composed. macOS writes the
/// `é` of a file's name as two characters.
pub(crate) fn is_same_text(first: &str, second: &str) -> bool {
    let may_have_accents = !first.is_ascii() && !second.is_ascii();
    first == second || (may_have_accents && first.nfd().eq(second.nfd()))
}

/// Returns whether two names of persons are equal apart from case and typography, as `Ada MARTIN` and
/// `Ada Martin` are. An empty name equals no name.
pub(crate) fn is_same_name(first: &str, second: &str) -> bool {
    // A single word in another case may be somebody else's login, or a team.
    if !first.contains(char::is_whitespace) {
        return !first.is_empty() && is_same_text(first, second);
    }
    is_same_text(&normalize(first), &normalize(second))
}

/// Removes case, accents and punctuation: `Zoé O'Neil` becomes `zoeoneil`.
pub(crate) fn fold_spelling(name: &str) -> String {
    let ascii = deunicode::deunicode(name).to_lowercase();
    ascii.replace(|c: char| !c.is_alphanumeric(), "")
}

/// Returns each rotation of the words of `name`, [folded](fold). The family name may come first or
/// last.
///
/// `Ada Example` gives `adaexample` and `exampleada`.
pub(crate) fn rotations(name: &str) -> Vec<String> {
    let words: Vec<String> = name.split([' ', ',', '_']).map(fold_spelling).collect();
    let mut rotations = Vec::new();
    for start in 0..words.len() {
        let rotation = words[start..].concat() + &words[..start].concat();
        if !rotation.is_empty() {
            rotations.push(rotation);
        }
    }
    rotations
}

/// Returns whether `team` stands for having no team, as `N/A` and Moodle's default group do.
pub(crate) fn is_placeholder(team: &str) -> bool {
    // A remark may follow, as in "no (alone)".
    let answer = team.split('(').next().filter(|it| !it.is_empty());
    let folded = fold_spelling(answer.unwrap_or(team));
    let is_negation = NEGATIONS.split(' ').any(|word| folded.starts_with(word))
        && NEGATED.split(' ').any(|word| folded.ends_with(word));
    folded.is_empty()
        || CROSSES.contains(&team)
        || is_negation
        || is_default_group(team)
        || PLACEHOLDERS.split(' ').any(|word| word == folded)
}

/// Returns whether `team` is Moodle's group of all students who have none.
pub(crate) fn is_default_group(team: &str) -> bool {
    worksheet_wording::DEFAULT_GROUP.contains(&team)
}

/// Returns a person's name as a Moodle download has it (`mod/assign/classes/downloader.php`).
///
/// `Sam O'Neil_B` becomes `Sam ONeil B`.
pub(crate) fn moodle_person(name: &str) -> String {
    let is_removed = |c: char| c.is_control() || "&<>\"`|':\\/".contains(c);
    name.replace('_', " ").replace(is_removed, "")
}

/// Returns the two forms that a group's name can have in the file names of a Moodle download.
/// Moodle removes some characters, and Moodle 5 escapes the name for HTML before it does so.
///
/// `R&D` gives `Ramp;D` and `RD`.
pub(crate) fn moodle_group(name: &str) -> [String; 2] {
    let escaped = name
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;");
    [moodle_person(&escaped), moodle_person(name)]
}

/// Returns a group's name as a Canvas download has it (`lib/content_zipper.rb`).
///
/// `Team 1.2` becomes `team12`.
pub(crate) fn canvas_group(name: &str) -> String {
    name.to_lowercase()
        .replace(|c: char| !c.is_alphanumeric() && c != '_', "")
}

/// Returns a person's name as a Canvas download has it, with the family name first.
///
/// Both `Ada Example` and `Example, Ada` become `exampleada`.
pub(crate) fn canvas_person(name: &str) -> String {
    let is_family_name_first = name.contains(',');
    if !is_family_name_first && let Some((given, family)) = name.rsplit_once(' ') {
        return canvas_group(family) + &canvas_group(given);
    }
    canvas_group(name)
}

/// Returns whether `part` occurs in `name` as whole words, as `ada` does in `hw1-ada`.
pub(crate) fn contains_words(name: &str, part: &str) -> bool {
    if part.is_empty() {
        return false;
    }
    name.match_indices(part).any(|(start, _)| {
        let before = &name[..start];
        let after = &name[start + part.len()..];
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric)
    })
}
