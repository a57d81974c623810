//! Checks of `parse_proto` and `compile_protos`.

use ex16_protocol::{Definitions, Omission, Response, Script, Signature, Step, Style, steps::*};
use judge::{Progress, PropertyRunner, Verdict, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

/// A method whose request and response are the first message.
const VALID_METHOD: Signature = Signature {
    request: 0,
    response: 0,
};

/// Compares the submission with the reference on the `generated` scripts and on the `examples`.
fn check(
    property: &mut PropertyRunner<Script>,
    generated: impl Strategy<Value = Vec<Step>>,
    examples: Vec<Vec<Step>>,
) -> Verdict {
    let verdict = property.forall(generated, matches_reference);
    verdict.and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// Returns a text with one message, and with these `services`.
fn small_text(style: Style, services: Vec<Vec<Signature>>) -> Definitions {
    Definitions {
        messages: 1,
        messages_last: false,
        services,
        style,
        omits: Omission::Nothing,
    }
}

/// Returns one script for each of the `bodies`, which parses that body after a `syntax` line.
fn texts(bodies: &[&str]) -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for body in bodies {
        scripts.push(vec![parse_text(format!("syntax = \"proto3\"; {body}"))]);
    }
    scripts
}

/// Returns a text of about 20 kB, with more methods than a `u8` counts.
fn long_text(omits: Omission) -> Definitions {
    const METHODS: usize = 260;

    let method = Signature {
        request: u8::MAX - 1,
        response: 10,
    };
    Definitions {
        messages: u8::MAX,
        messages_last: true,
        services: vec![vec![method; METHODS]],
        style: Style::Plain,
        omits,
    }
}

/// Generates valid texts in one of these `styles`.
fn valid_texts(styles: &'static [Style]) -> impl Strategy<Value = Definitions> {
    (1..5_u8).prop_flat_map(move |messages| {
        let method = (0..messages, 0..messages).prop_map(|(request, response)| Signature { request, response });
        let services = vec(vec(method, 0..4), 0..4);

        (services, any::<bool>(), select(styles)).prop_map(move |(services, messages_last, style)| Definitions {
            messages,
            messages_last,
            services,
            style,
            omits: Omission::Nothing,
        })
    })
}

/// Generates valid texts with at least one method.
fn texts_with_a_method() -> impl Strategy<Value = Definitions> {
    valid_texts(&[Style::Plain]).prop_map(|mut text| {
        text.services.push(vec![VALID_METHOD]);
        text
    })
}

/// Generates texts with at least one method, and with one of these `omissions`.
fn texts_without(omissions: &'static [Omission]) -> impl Strategy<Value = Definitions> {
    (texts_with_a_method(), select(omissions)).prop_map(|(text, omits)| Definitions { omits, ..text })
}

/// R14: `parse_proto` returns the methods of all services in the order of the text.
pub fn parse_proto_returns_the_methods_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = valid_texts(&[Style::Plain]).prop_map(|text| vec![parse(text)]);

    let mut examples = texts(&[
        "",
        "message A {} service S {}",
        "message A {} message a {} service S { rpc Get (A) returns (a); rpc get (a) returns (A); }",
        "package a.b.v1; message get_2 {} service my_Service { rpc get_v2 (get_2) returns (get_2); }",
        "message A {} service T { rpc Get (A) returns (A); } service S { rpc Get (A) returns (A); }",
        "message B {} service S { rpc Z (A) returns (B); rpc A1 (B) returns (A); } package p; message A {}",
        "message A { string message = 1; string service = 2; A rpc = 3; } service S { rpc G (A) returns (A); }",
        "package service_rpc; message streamed {} service grpc { rpc returns_all (streamed) returns (streamed); }",
    ]);
    examples.push(vec![parse(long_text(Omission::Nothing))]);

    let without_header = "message A {} service S { rpc G (A) returns (A); }".to_owned();
    let header_at_the_end = format!("{without_header} package p; syntax = \"proto3\";");
    examples.extend([vec![parse_text(without_header)], vec![parse_text(header_at_the_end)]]);

    check(property.cases(24), scripts, examples)
}

/// R14: whitespace, line breaks and comments do not change the result of `parse_proto`.
pub fn parse_proto_ignores_whitespace_and_comments(property: &mut PropertyRunner<Script>) -> Verdict {
    let styles = &[Style::Tight, Style::Spread, Style::Commented];
    let scripts = valid_texts(styles).prop_map(|text| vec![parse(text)]);

    let examples = texts(&[
        "message A {} service S { rpc G (A) returns (A); } // end",
        "message\tA\r\n{\r\n}\r\n\r\nservice  S\t{rpc\tG(A)returns(A);}\r\n",
        "message// a\nA {} service S {// see http://b // {\nrpc G (A) //\nreturns (A); }",
        "// é \" /* \\\nmessage A {} /// it's é\nservice S { rpc G (A) returns (A); }//",
    ]);
    check(property.cases(32), scripts, examples)
}

/// Requires `parse_proto` to accept a valid text. A parser that rejects every text would otherwise
/// pass the checks of invalid texts.
fn accepts_a_valid_text() -> Progress<'static, Script> {
    let valid = "syntax = \"proto3\"; message A { string id = 1; } service S { rpc G (A) returns (A); }";
    let is_accepted = |response: &Response| matches!(response, Response::parse_text(Some(_)));
    Progress::new(&[parse_text(valid.to_owned())], "a valid text is rejected", is_accepted)
}

/// R14: a method that uses an undefined message is an error.
pub fn parse_proto_rejects_undefined_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (texts_with_a_method(), any::<bool>()).prop_map(|(mut text, is_request_undefined)| {
        let undefined_message = text.messages;
        let mut invalid_method = VALID_METHOD;
        if is_request_undefined {
            invalid_method.request = undefined_message;
        } else {
            invalid_method.response = undefined_message;
        }

        text.services.push(vec![VALID_METHOD, invalid_method]);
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

    let verdict = check(property.cases(16), scripts, examples);
    property.require_progress(verdict, accepts_a_valid_text())
}

/// R14: a missing `returns` or an unclosed brace is an error.
pub fn parse_proto_rejects_incomplete_definitions(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = texts_without(&[Omission::Returns, Omission::Brace]).prop_map(|text| vec![parse(text)]);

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

    let verdict = check(property.cases(16), scripts, examples);
    property.require_progress(verdict, accepts_a_valid_text())
}

/// R15: `compile_protos` accepts a file if and only if its contents are valid.
pub fn compile_protos_accepts_only_valid_files(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = texts_without(&[Omission::Nothing, Omission::Returns]).prop_map(|text| vec![compile(text)]);

    // All files of a script have the same path.
    let compile_services = |services| compile(small_text(Style::Commented, services));
    let invalid_method = Signature {
        request: 0,
        response: 1,
    };
    let result_is_cached_by_path = vec![
        compile_services(vec![vec![VALID_METHOD]]),
        compile_services(vec![vec![invalid_method]]),
        compile_services(Vec::new()),
    ];
    let long_file_is_read_partly = vec![
        compile(long_text(Omission::Nothing)),
        compile(long_text(Omission::Brace)),
    ];

    check(
        property.cases(8),
        scripts,
        vec![result_is_cached_by_path, long_file_is_read_partly],
    )
}

/// R15: a file that does not exist cannot be compiled, but a valid file can.
pub fn compile_protos_fails_on_a_missing_file(property: &mut PropertyRunner<Script>) -> Verdict {
    let missing_file = vec![compile_missing("proto/missing.proto".to_owned())];
    let verdict = property.every(shrink::by_steps([missing_file]), matches_reference);

    let valid_file = [compile(small_text(Style::Plain, vec![vec![VALID_METHOD]]))];
    let is_accepted = |response: &Response| *response == Response::compile(true);
    property.require_progress(
        verdict,
        Progress::new(&valid_file, "a valid file is rejected", is_accepted),
    )
}
