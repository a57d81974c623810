//! Decodes the arguments of a request.

use std::collections::BTreeMap;

/// The arguments of a request, by name.
pub(super) type Form = BTreeMap<String, String>;

pub(super) fn parse_form(body: &[u8]) -> Form {
    let mut form = Form::new();
    for pair in body.split(|&byte| byte == b'&') {
        let mut sides = pair.splitn(2, |&byte| byte == b'=').map(decode);
        form.insert(
            sides.next().unwrap_or_default(),
            sides.next().unwrap_or_default(),
        );
    }
    form
}

/// Undoes the encoding of a form's name or value.
pub(super) fn decode(mut text: &[u8]) -> String {
    let mut bytes = Vec::new();
    while let Some((&first, rest)) = text.split_first() {
        text = rest;
        bytes.push(match first {
            b'+' => b' ',
            b'%' => {
                let (digits, rest) = text.split_at(2);
                text = rest;
                u8::from_str_radix(&String::from_utf8_lossy(digits), 16).expect("two digits")
            }
            other => other,
        });
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
