//! Gives tests access to the parts of lints that read source text.

use std::collections::BTreeSet;

use super::alignment::Alignment;
use super::code::Code;
use super::starter::Starter;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::sources::Sources;

/// Reads `sources` as lints do, and makes a finding at each fragment, as if the files had been
/// compiled after `edit`.
pub(crate) fn report_everything(sources: &Sources, cfg: &Cfg, edit: fn(&str) -> String) {
    let code = Code::read(sources, BTreeSet::new(), Starter::default(), cfg);
    for (path, file) in &code.files {
        let compiled = edit(file.text.contents);
        let alignment = Alignment::new(&compiled, file.text.contents);

        for fragment in &file.outline.fragments {
            let (bytes, _) = alignment.to_submitted(&fragment.bytes);
            file.is_prescribed(&bytes);
            code.finding(path, &bytes, "", "".into());
        }
    }
}
