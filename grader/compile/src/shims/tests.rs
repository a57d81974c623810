//! Tests of shim planning, with a stand-in compiler.

use super::*;
use moulinette_course::checks::discovery::shims;

const SHIMS: &str =
    "struct Id(pub u8);\nstruct Node { pub data: u8 }\nimpl Log {\nfn a() {\n}\nfn b() {}\n}";

/// Applies [`SHIMS`] with a compiler that rejects sources which contain `rejected`.
fn shimmed(source: &str, rejected: &str) -> Option<String> {
    let files = Files::from([("lib.rs".to_owned(), source.to_owned())]);
    let compile = |mut files: Files| {
        Ok::<_, ()>(
            files
                .remove("lib.rs")
                .filter(|text| !text.contains(rejected)),
        )
    };
    apply(&shims("shims.rs", SHIMS).unwrap(), &files, compile).unwrap()
}

#[test]
fn only_listed_fields_become_public() {
    for (source, expected) in [
        (
            "/// é\npub struct Id([u8; 2], u8);",
            "/// é\npub struct Id(pub [u8; 2], u8);",
        ),
        ("\u{feff}struct Id(u8);", "\u{feff}struct Id(pub u8);"),
        (
            "mod a { struct Id(pub(\ncrate) u8); }",
            "mod a { struct Id(pub \n u8); }",
        ),
        (
            "struct Node { a: Map<fn() -> u8, data>, /** Data. */ data: u8 }",
            "struct Node { a: Map<fn() -> u8, data>, /** Data. */ pub data: u8 }",
        ),
    ] {
        assert_eq!(shimmed(source, "?").as_deref(), Some(expected));
    }
}

#[test]
fn a_complete_api_is_not_compiled_again() {
    let source =
        "struct Id(pub [u8; 2]); struct Log {} impl Log { fn a() {} } impl B for Log { fn b() {} }";

    assert_eq!(shimmed(source, "?"), None);
}

#[test]
fn a_shim_that_does_not_compile_is_left_out() {
    let expected = "struct Log {} impl Log { fn b () { } }\n";

    assert_eq!(
        shimmed("struct Log {}\n", "fn a").as_deref(),
        Some(expected)
    );
    assert_eq!(shimmed("struct Log {}\n", "fn"), None);
}

#[test]
fn an_unsupported_item_is_reported_with_its_line() {
    let problem = shims("shims.rs", "\nimpl Clone for Log {}").unwrap_err();

    assert!(
        problem
            .to_string()
            .starts_with("shims.rs:2: unsupported item")
    );
}

#[test]
fn a_renamed_field_is_found_by_its_type() {
    let shims = shims(
        "shims.rs",
        "impl Ring { fn first(&self) { field!(peers: Peer)[0] } }",
    );
    for (fields, expected) in [
        ("ids: Vec<PeerId>, members: Vec<Peer>", "self.members [0]"),
        ("spare: Peer, peers: Vec<Peer>", "self.peers [0]"),
        ("spare: Peer, members: Vec<Peer>", "self.peers [0]"),
    ] {
        let files = Files::from([("lib.rs".to_owned(), format!("struct Ring {{ {fields} }}"))]);

        let edited = apply(shims.as_ref().unwrap(), &files, |it| Ok::<_, ()>(Some(it)));

        let text = &edited.unwrap().unwrap()["lib.rs"];
        assert!(text.contains(expected), "{text}");
    }
}
