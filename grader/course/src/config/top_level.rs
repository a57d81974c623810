//! Reads the keys before the first table of a TOML file.
//!
//! Every command needs a few such keys of every exercise. Parsing all tables too would take longer
//! than reading the one exercise that is graded.

use toml::Table;

/// Returns the top-level keys of the TOML `file`, and perhaps its tables. An invalid file may give
/// no keys, because the catalog reports the error.
pub fn parse(file: &[u8]) -> Table {
    let text = String::from_utf8_lossy(file);
    let start = text.split_once("\n[").map_or(&*text, |(start, _)| start);

    // If that bracket is inside a string or an array, the start is not valid TOML.
    start.parse().or_else(|_| text.parse()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_header_of_a_table_ends_the_keys() {
        for first in ["a = 1", "a = '''\n[b]\n'''", "a = [\n[1],\n]"] {
            let text = format!("{first}\ncrates = ['rand']\n[limits]\ncrates = 1");
            let keys = parse(text.as_bytes());
            assert_eq!(keys["crates"][0].as_str(), Some("rand"), "{first}");
        }
    }
}
