//! Writes the source of a probe, and reads the types from the compiler's errors in it.

use std::collections::BTreeSet;

use super::SUBMISSION;
use super::declarations::Item;
use super::mirror::Mirror;
use crate::diagnostics::Message;

/// The Rust code at the start of every probe, a crate that compares a submission's types with the
/// expected types. A call of `moulinette_compare` compiles only if both types are the same. The
/// error has a format of our own, so nothing depends on the compiler's wording.
const PRELUDE: &str = r#"
#[diagnostic::on_unimplemented(message = "mismatch|{NUMBER}|{Expected}|{Self}")]
pub trait MoulinetteSame<Expected: ?Sized, const NUMBER: usize> {}
impl<T: ?Sized, const NUMBER: usize> MoulinetteSame<T, NUMBER> for T {}

pub fn moulinette_compare<Expected: ?Sized, Found, const NUMBER: usize>(_: &Found)
where
    Found: ?Sized + MoulinetteSame<Expected, NUMBER>,
{}
"#;

/// The last function of every probe. Its comparison has the number 0 and always fails. That error
/// proves that the compiler got as far as comparing types.
const CONTROL: &str = "fn moulinette_control() { moulinette_compare::<u8, _, 0>(&0_u16); }";

/// The words that cannot name a struct, even as raw identifiers.
const RESERVED: [&str; 5] = ["_", "Self", "crate", "self", "super"];

/// A generated crate that compares the types of some public items of the starter or the reference
/// with the submission's types.
pub(super) struct Probe<'a> {
    mirror: &'a Mirror,
    /// The name of the submission's library.
    crate_name: &'a str,
    /// The items to compare. In the probe, they are numbered from 1.
    items: Vec<&'a Item>,
}

/// A public item whose type in the submission differs from the expected type. Both types are
/// written as the compiler prints them.
pub(super) struct Mismatch {
    pub(super) item: String,
    pub(super) expected: String,
    pub(super) found: String,
}

impl<'a> Probe<'a> {
    /// Creates a probe for the items that `is_compared` accepts. `mirror` has the public items of
    /// the starter or the reference, and `crate_name` is the name of the submission's library.
    pub(super) fn new(
        mirror: &'a Mirror,
        crate_name: &'a str,
        is_compared: impl Fn(&Item) -> bool,
    ) -> Self {
        Self {
            mirror,
            crate_name,
            items: mirror.items().filter(|item| is_compared(item)).collect(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Returns the source code of the probe.
    ///
    /// The probe declares an unused struct with each name in `decoys`. The compiler then prints the
    /// whole path of every other type with such a name.
    pub(super) fn source(&self, decoys: &BTreeSet<&str>) -> String {
        let crate_name = self.crate_name;
        let mut source = format!("extern crate {crate_name} as {SUBMISSION};\n{PRELUDE}");

        source += "pub mod moulinette_names {\n";
        for name in decoys {
            let is_number = name.starts_with(|first: char| first.is_numeric());
            if !is_number && !RESERVED.contains(name) {
                source += &format!("pub struct r#{name} {{}}\n");
            }
        }
        source += "}\n";

        self.write_module(self.mirror, &mut source);
        source + CONTROL
    }

    /// Appends the imports, the comparisons and the submodules of `module` to `source`.
    fn write_module(&self, module: &Mirror, source: &mut String) {
        for entry in &module.scope {
            *source += &format!("{entry}\n");
        }

        for item in &module.own_items {
            let position = self
                .items
                .iter()
                .position(|other| std::ptr::eq(*other, item));
            if let Some(index) = position {
                *source += &comparison(item, index + 1);
            }
        }

        for (name, inner) in &module.modules {
            *source += &format!("pub mod {name} {{\n");
            self.write_module(inner, source);
            *source += "}\n";
        }
    }

    /// Returns the items whose type differs in the submission, from the compiler's `messages` about
    /// this probe, in the order of the items. Returns `None` if the compiler did not check the
    /// whole probe.
    ///
    /// All other errors are ignored. They concern items that the submission lacks.
    pub(super) fn mismatches(&self, messages: &[Message]) -> Option<Vec<Mismatch>> {
        let mut reported: Vec<_> = messages.iter().filter_map(parse_error).collect();
        reported.sort_unstable();
        // The comparison of `CONTROL` has the number 0, and must have failed.
        let Some(((0, _, _), others)) = reported.split_first() else {
            return None;
        };

        let mut mismatches = Vec::new();
        for &(number, expected, found) in others {
            mismatches.push(Mismatch {
                item: self.items.get(number.checked_sub(1)?)?.name.clone(),
                expected: expected.replace(SUBMISSION, self.crate_name),
                found: found.replace(SUBMISSION, self.crate_name),
            });
        }
        Some(mismatches)
    }
}

/// Returns the source of a function that compiles only if the submission's `item` has the expected
/// type. `number` identifies the item in the compiler's error.
fn comparison(item: &Item, number: usize) -> String {
    let Item {
        header,
        value,
        expected,
        ..
    } = item;
    let keyword = if item.is_async { "async fn" } else { "fn" };

    // With a statement of its own, the value is not converted to the expected type.
    format!(
        "{keyword} moulinette_item_{number} {header} {{
    let found = {value};
    crate::moulinette_compare::<{expected}, _, {number}>(found);
}}\n"
    )
}

/// If `message` is a probe's error about differing types, returns the item's number, the expected
/// type and the type found.
fn parse_error(message: &Message) -> Option<(usize, &str, &str)> {
    let fields = message.text.strip_prefix("mismatch|")?;
    let (number, types) = fields.split_once('|')?;
    let (expected, found) = types.split_once('|')?;
    Some((number.parse().ok()?, expected, found))
}
