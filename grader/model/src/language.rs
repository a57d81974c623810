//! The supported languages, and course text that is written in several of them.

use std::collections::BTreeMap;
use std::fmt;

use schemars::JsonSchema;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, Deserializer, MapAccess, Visitor};
use serde::{Deserialize, Serialize};

/// A language of statements and reports.
#[derive(
    Debug,
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Serialize,
    Deserialize,
    JsonSchema,
    clap::ValueEnum,
)]
pub enum Language {
    /// English.
    #[default]
    #[serde(rename = "en")]
    #[value(name = "en")]
    English,
    /// French.
    #[serde(rename = "fr")]
    #[value(name = "fr")]
    French,
}

impl Language {
    /// All languages, in declaration order.
    pub const ALL: [Self; 2] = [Self::English, Self::French];

    /// Returns the ISO 639-1 code, as used in options, keys and file names.
    pub fn code(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::French => "fr",
        }
    }

    /// Looks up a language by its code.
    pub fn from_code(code: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|language| language.code() == code)
    }
}

impl fmt::Display for Language {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

/// The wordings of one text, by language.
pub type Translations = BTreeMap<Language, String>;

/// Text for students: a string, or a table of strings by language code.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Text {
    /// The same text in all languages.
    Plain(String),
    /// One wording for each language.
    Translated(Translations),
}

impl Text {
    /// Returns the text in `language`. Falls back to English, and then to any language.
    pub fn get(&self, language: Language) -> &str {
        match self {
            Self::Plain(text) => text,
            Self::Translated(versions) => {
                // English sorts first.
                let fallback = versions.values().next();
                let version = versions.get(&language).or(fallback);
                version.map_or("", String::as_str)
            }
        }
    }

    /// Returns the wording for scorecard fields and instructors, which is the English wording if
    /// there is one.
    pub fn default_wording(&self) -> &str {
        self.get(Language::English)
    }

    /// Returns the wordings that differ from [`Text::default_wording`], by language.
    pub fn translations(&self) -> Translations {
        let mut translations = Translations::new();
        for language in Language::ALL {
            let version = self.get(language);
            if version != self.default_wording() {
                translations.insert(language, version.to_owned());
            }
        }
        translations
    }

    /// Returns whether the text exists in `language`, so that [`Text::get`] needs no fallback.
    pub fn has(&self, language: Language) -> bool {
        match self {
            Self::Plain(_) => true,
            Self::Translated(versions) => versions.contains_key(&language),
        }
    }

    /// Returns the text on one line in each language, as [`unwrap_lines`] does.
    pub fn with_joined_lines(&self) -> Self {
        Self::from_fn(|language| unwrap_lines(self.get(language)))
    }

    /// Builds a text by calling `version` to get its wording in each language.
    pub fn from_fn(version: impl Fn(Language) -> String) -> Self {
        Self::Translated(
            Language::ALL
                .map(|language| (language, version(language)))
                .into(),
        )
    }
}

/// Returns a paragraph on one line. Line breaks count as spaces.
pub fn unwrap_lines(paragraph: &str) -> String {
    paragraph
        .trim()
        .lines()
        .map(str::trim)
        .collect::<Vec<_>>()
        .join(" ")
}

impl Default for Text {
    fn default() -> Self {
        Self::Plain(String::new())
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Self::Plain(text.to_owned())
    }
}

// A derived untagged enum would report neither an unknown language nor its line.
impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TextVisitor)
    }
}

struct TextVisitor;

impl<'de> Visitor<'de> for TextVisitor {
    type Value = Text;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string, or one string per language")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Text, E> {
        Ok(text.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Text, A::Error> {
        let versions = Translations::deserialize(MapAccessDeserializer::new(map))?;
        if versions.is_empty() {
            return Err(de::Error::invalid_length(0, &self));
        }
        Ok(Text::Translated(versions))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(source: &str) -> Result<Text, toml::de::Error> {
        toml::from_str::<BTreeMap<String, Text>>(source).map(|table| table["title"].clone())
    }

    #[test]
    fn a_missing_version_falls_back_to_another() {
        for (source, expected) in [
            ("title = 'Raft'", ["Raft", "Raft"]),
            ("title.fr = 'Coût'\ntitle.en = 'Cost'", ["Cost", "Coût"]),
            ("title.en = 'Cost'", ["Cost", "Cost"]),
            ("title.fr = 'Coût'", ["Coût", "Coût"]),
        ] {
            let text = parse(source).unwrap();
            assert_eq!(Language::ALL.map(|language| text.get(language)), expected);
        }
    }

    #[test]
    fn unknown_languages_and_empty_tables_are_rejected() {
        assert!(
            parse("title.de = 'Kosten'")
                .unwrap_err()
                .message()
                .contains("`en` or `fr`")
        );
        assert!(parse("title = {}").is_err());
    }
}
