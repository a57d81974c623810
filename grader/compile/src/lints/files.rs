//! Finds the files of a submission or a starter that hold code, and outlines them.

use std::collections::BTreeMap;

use moulinette_submission::cfg::Cfg;
use moulinette_submission::outline::Outline;
use moulinette_submission::sources::Sources;

/// Returns the text and the outline of each file that holds code, by path. The result has all Rust
/// files, and every other file that an `include!` or a `#[path]` may turn into code. Outlines leave
/// out the code that `cfg` disables.
pub(super) fn outline_files<'s>(
    sources: &'s Sources,
    cfg: &Cfg,
) -> BTreeMap<&'s str, (&'s str, Outline)> {
    // `others` has the text files that are not known to be code yet.
    let mut others = Vec::new();
    for (path, bytes) in &sources.assets {
        if let Ok(text) = str::from_utf8(bytes) {
            others.push((path, text));
        }
    }

    // An included file may include further files.
    let mut files = BTreeMap::new();
    let mut pending = Vec::from_iter(sources.files.iter().map(|(path, text)| (path, &**text)));
    while let Some((path, text)) = pending.pop() {
        let outline = Outline::read(text, cfg);
        for inclusion in &outline.inclusions {
            pending.extend(others.extract_if(.., |(other, _)| inclusion.may_read(other)));
        }
        files.insert(path.as_str(), (text, outline));
    }
    files
}
