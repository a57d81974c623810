//! Type-checks a probe of a submission's [interface](crate::interface).

use super::{BuildError, Builder, Crates, flag, write};
use crate::diagnostics::{self, Message};

/// The flag that sets the width of the compiler's messages. The compiler shortens long types to fit
/// that width.
const WIDTH_FLAG: &str = "--diagnostic-width=";

/// The name of the file that the compiler would write, if a probe did not always end in an error.
pub(super) const OUTPUT: &str = "moulinette_probe.rmeta";

impl Builder<'_> {
    /// Type-checks a generated probe crate, whose code is `source`, and returns the compiler's
    /// messages. The probe imports the submission's library from `crates`, and the messages show
    /// where the submission's signatures differ from the starter's.
    pub(crate) fn check_probe(
        &self,
        source: &str,
        crates: &Crates,
    ) -> Result<Vec<Message>, BuildError> {
        let root = self.directory.join("probe");
        let entry = root.join("lib.rs");
        write(&entry, source)?;

        // The usual width of messages is replaced below, so that no type is shortened.
        let mut job = self.job("moulinette_probe", &root);
        job.args
            .retain(|argument| !argument.to_string_lossy().starts_with(WIDTH_FLAG));
        if let Some(library) = self.suite.library() {
            job.args
                .push(format!("--edition={}", library.edition).into());
        }

        let output = self.out().join(OUTPUT);
        job.args.extend([
            format!("{WIDTH_FLAG}100000").into(),
            "--crate-type=lib".into(),
            "--cap-lints=allow".into(),
            flag("--emit=metadata=", &output),
            entry.into(),
        ]);
        job.reads.push(root);
        self.link_crates(&mut job, crates, &[&self.kit.allowed]);

        let outcome = self.run(&job, &output)?;
        Ok(diagnostics::read(&outcome.stderr))
    }
}
