//! Checks of `parse_proto` and `compile_protos`.

use ex16_protocol::{Definitions, Omission, Response, Script, Step, Style, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// Returns one script per text, each with the usual header.
fn texts(bodies: &[&str]) -> Vec<Vec<Step>> {
    bodies
        .iter()
        .map(|body| vec![parse_text(format!("syntax = \"proto3\"; {body}"))])
        .collect()
}

/// Returns a text of about 20 kB.
fn long_text(omits: Omission) -> Definitions {
    Definitions {
        messages: 255,
        messages_last: true,
        services: vec![vec![(254, 10); 260]],
        style: Style::Plain,
        omits,
    }
}

/// Generates valid texts.
fn definitions(style: impl Strategy<Value = Style>) -> impl Strategy<Value = Definitions> {
    (1..5_u8, style).prop_flat_map(|(messages, style)| {
        let services = vec(vec((0..messages, 0..messages), 0..4), 0..4);
        (services, any::<bool>()).prop_map(move |(services, messages_last)| Definitions {
            messages,
            messages_last,
            services,
            style,
            omits: Omission::Nothing,
        })
    })
}

/// Generates valid texts with at least one method.
fn with_a_method() -> impl Strategy<Value = Definitions> {
    definitions(Just(Style::Plain)).prop_map(|mut text| {
        text.services.push(vec![(0, 0)]);
        text
    })
}

/// R14: `parse_proto` returns the methods of all services in the order of the text.
pub fn parse_proto_returns_the_methods_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = definitions(Just(Style::Plain)).prop_map(|text| vec![parse(text)]);
    let examples = texts(&[
        "",
        "message A {} service S {}",
        "message A {} message a {} service S { rpc Get (A) returns (a); rpc get (a) returns (A); }",
        "package a.b.v1; message get_2 {} service my_Service { rpc get_v2 (get_2) returns (get_2); }",
        "message A {} service T { rpc Get (A) returns (A); } service S { rpc Get (A) returns (A); }",
        "message B {} service S { rpc Z (A) returns (B); rpc A1 (B) returns (A); } package p; message A {}",
        "message A { string message = 1; string service = 2; A rpc = 3; } service S { rpc G (A) returns (A); }",
        "package service_rpc; message streamed {} service grpc { rpc returns_all (streamed) returns (streamed); }",
    ])
    .into_iter()
    .chain([vec![parse(long_text(Omission::Nothing))]])
    .chain(
        [
            "message A {} service S { rpc G (A) returns (A); }",
            "message A {} service S { rpc G (A) returns (A); } package p; syntax = \"proto3\";",
        ]
        .map(|text| vec![parse_text(text.into())]),
    );
    property
        .cases(24)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R14: whitespace, line breaks and comments do not change the result of `parse_proto`.
pub fn parse_proto_ignores_whitespace_and_comments(property: &mut PropertyRunner<Script>) -> Verdict {
    let styles = select(vec![Style::Tight, Style::Spread, Style::Commented]);
    let script = definitions(styles).prop_map(|text| vec![parse(text)]);
    let examples = texts(&[
        "message A {} service S { rpc G (A) returns (A); } // end",
        "message\tA\r\n{\r\n}\r\n\r\nservice  S\t{rpc\tG(A)returns(A);}\r\n",
        "message// a\nA {} service S {// see http://b // {\nrpc G (A) //\nreturns (A); }",
        "// é \" /* \\\nmessage A {} /// it's é\nservice S { rpc G (A) returns (A); }//",
    ]);
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// Returns the requirement that a valid text is accepted, since an error for every text takes no
/// work.
fn accepts_a_valid_text() -> Progress<'static, Script> {
    let valid = texts(&["message A { string id = 1; } service S { rpc G (A) returns (A); }"]);
    Progress::new(&valid[0], "a valid text is rejected", |seen| {
        matches!(seen, Response::parse_text(Some(_)))
    })
}

/// R14: a method that uses an undefined message is an error.
pub fn parse_proto_rejects_undefined_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), any::<bool>()).prop_map(|(mut text, takes)| {
        let unknown = text.messages;
        let method = if takes { (unknown, 0) } else { (0, unknown) };
        text.services.push(vec![(0, 0), method]);
        vec![parse(text)]
    });
    let examples = texts(&[
        "service S { rpc G (A) returns (A); }",
        "message User {} service S { rpc G (user) returns (User); }",
        "message User {} service S { rpc G (User) returns (Users); }",
        "message Users {} service S { rpc G (User) returns (Users); }",
        "message GetUser {} service S { rpc G (GetUser) returns (User); }",
        "message User {} service S { rpc G (GetUser) returns (User); }",
        "message A {} service S { rpc G (S) returns (A); }",
        "message A { B b = 1; } service S { rpc G (B) returns (A); }",
        "message A {} // message B {}\nservice S { rpc G (A) returns (B); }",
        "message A {} service S { rpc G (B) returns (A); rpc H (A) returns (A); } service T {}",
    ]);
    let verdict = property
        .cases(16)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference));
    property.require_progress(verdict, accepts_a_valid_text())
}

/// R14: a missing `returns` or an unclosed brace is an error.
pub fn parse_proto_rejects_incomplete_definitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), select(vec![Omission::Returns, Omission::Brace])).prop_map(|(mut text, omits)| {
        text.omits = omits;
        vec![parse(text)]
    });
    let examples = texts(&[
        "message A {",
        "service S {",
        "message A { string id = 1; message B {}",
        "message A { // }",
        "message A { string id = 1; service S { rpc G (A) returns (A); }",
        "message A {} service S { rpc G (A) returns (A); service T {}",
        "message A {} service S { rpc G (A) returns (A); message B {}",
        "message A {} service S { rpc G (A) returns (A); rpc H (A); }",
        "message A {} service S { rpc G (A) return (A); }",
    ]);
    let verdict = property
        .cases(16)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference));
    property.require_progress(verdict, accepts_a_valid_text())
}

/// R15: `compile_protos` accepts a file if and only if its contents are valid.
pub fn compile_protos_accepts_only_valid_files(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (with_a_method(), any::<bool>()).prop_map(|(mut text, is_right)| {
        if !is_right {
            text.omits = Omission::Returns;
        }
        vec![compile(text)]
    });
    let file = |services| {
        compile(Definitions {
            messages: 1,
            services,
            style: Style::Commented,
            ..long_text(Omission::Nothing)
        })
    };
    let examples = [
        // The path stays the same while the contents change.
        vec![file(vec![vec![(0, 0)]]), file(vec![vec![(0, 1)]]), file(Vec::new())],
        vec![
            compile(long_text(Omission::Nothing)),
            compile(long_text(Omission::Brace)),
        ],
    ];
    property
        .cases(8)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R15: a file that does not exist cannot be compiled, but a valid file can.
pub fn compile_protos_fails_on_a_missing_file(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.every(
        shrink::by_steps([vec![compile_missing("proto/missing.proto".to_owned())]]),
        matches_reference,
    );

    let valid = Definitions {
        messages: 1,
        messages_last: false,
        services: vec![vec![(0, 0)]],
        style: Style::Plain,
        omits: Omission::Nothing,
    };
    let progress = Progress::new(&[compile(valid)], "a valid file is rejected", |seen| {
        *seen == Response::compile(true)
    });
    property.require_progress(verdict, progress)
}
