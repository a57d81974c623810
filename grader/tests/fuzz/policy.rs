//! Runs the policy scan, the source rewriter and the manifest reader on damaged input.

use moulinette_model::verdict::Finding;
use moulinette_submission::cfg::Cfg;
use moulinette_submission::policy::{Admission, scan};
use moulinette_submission::rewrite::neutralize_attributes;
use moulinette_submission::sources::Sources;
use proptest::prelude::*;

use super::{cases, damaged};

const TRIPLE: &str = "x86_64-unknown-linux-gnu";

const PIECES: &[&str] = &[
    "::", " use ", " as ", "*", "{}", "()", ",", ";", "#", "!", "<", ">", "=", "$", "é", "\n",
    "#[test]",
];

const CODE: &str = "#![cfg_attr(unix, allow(\nunused))] use std::{fs as f, net::{self, *}};\n\
                    #[cfg(not(unix))] fn g<A, B>() {} cfg_select! { a => {} _ => f::read(), }";

const MANIFEST: &str = "[package]\nname = 'x'\nversion.workspace = true\n[features]\ndefault = ['a/b']\n\
                        [target.'cfg(unix)'.dependencies]\na = { version = '1', optional = true }\n";

fn findings(code: &str, manifest: &str) -> Vec<Finding> {
    let exercise =
        "id = 'ex00'\ntitle = 'T'\nsummary = 'S'\nentry = 'src/lib.rs'\nrequirement = []";
    let sources = Sources {
        files: [("src/lib.rs".to_owned(), code.to_owned())].into(),
        manifest: Some(manifest.to_owned()),
        ..Sources::default()
    };
    let Admission::Admitted(admitted) = scan(sources, &toml::from_str(exercise).unwrap()) else {
        panic!("refused")
    };
    let manifest = admitted.manifest();
    assert!(
        manifest
            .dependencies(TRIPLE, &[])
            .iter()
            .all(|one| manifest.line(&one.keys) > 0)
    );
    assert!(
        manifest
            .environment("ex00")
            .iter()
            .all(|(_, value)| !value.contains('\0'))
    );
    let cfg = Cfg::new(TRIPLE, &manifest.features(), true);
    [
        admitted.findings(),
        &admitted.scan_code(&["src/lib.rs".to_owned()], &cfg),
    ]
    .concat()
}

proptest! {
    #![proptest_config(cases(300))]

    #[test]
    fn findings_point_into_their_file(code in damaged(CODE, PIECES), manifest in damaged(MANIFEST, PIECES)) {
        for finding in findings(&code, &manifest) {
            let text = if finding.file == "Cargo.toml" { &manifest } else { &code };
            prop_assert!(finding.line as usize <= text.split('\n').count());
            prop_assert!(finding.message.text.len() < 1500 && !finding.message.text.contains(char::is_control));
        }
    }

    #[test]
    fn rewriting_keeps_the_line_count(code in damaged(CODE, PIECES)) {
        prop_assert_eq!(neutralize_attributes(&code).matches('\n').count(), code.matches('\n').count());
    }
}
