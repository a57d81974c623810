//! Finds the *stubs* of a file: the functions whose whole body is `todo!()` or `unimplemented!()`.

use std::collections::BTreeSet;
use std::ops::Range;

use super::{FragmentKind, SplitFile};
use crate::cfg::Cfg;
use crate::tokens::{Tokens, with_lexer};

/// Returns the lines of the source file `text` that have a part of a stub and no other code. Lines
/// count from 1.
///
/// Imports and attributes are not code here, and neither is what a build with the options `cfg`
/// excludes. If stubs are the file's only code, all lines are returned.
pub fn find_stub_lines(text: &str, cfg: &Cfg) -> BTreeSet<usize> {
    let stubs = with_lexer(|| {
        let tokens = Tokens::read(text);
        find_stubs(&tokens)
    });
    if stubs.is_empty() {
        return BTreeSet::new();
    }

    let line_breaks = Vec::from_iter(text.match_indices('\n').map(|(offset, _)| offset));
    let line_at = |offset: usize| line_breaks.partition_point(|it| *it < offset) + 1;
    let lines_of = |bytes: &Range<usize>| line_at(bytes.start)..=line_at(bytes.end);

    let mut other_lines = BTreeSet::new();
    for fragment in SplitFile::read(text, cfg).fragments {
        let end = fragment.bytes.end;
        let next_stub = stubs.get(stubs.partition_point(|stub| stub.end < end));
        let is_in_stub = next_stub.is_some_and(|stub| stub.start < end);
        let is_code = !matches!(
            fragment.kind,
            FragmentKind::Attribute | FragmentKind::Import
        );

        if fragment.is_enabled && is_code && !is_in_stub {
            other_lines.extend(lines_of(&fragment.bytes));
        }
    }

    if other_lines.is_empty() {
        return lines_of(&(0..text.len())).collect();
    }
    let stub_lines = stubs.iter().flat_map(lines_of);
    stub_lines
        .filter(|line| !other_lines.contains(line))
        .collect()
}

/// Returns the byte range of each stub, from its `fn` to its closing brace, in source order.
fn find_stubs(tokens: &Tokens) -> Vec<Range<usize>> {
    let mut stubs = Vec::new();
    let mut at = 0;
    while at < tokens.len() {
        let starts_function = tokens.keyword(at) == Some("fn") && tokens.word(at + 1).is_some();
        if !starts_function {
            at += 1;
            continue;
        }

        let keyword = at;
        while !(tokens.is_brace(at) || tokens.punct(at, ';') || tokens.is_end(at)) {
            at = tokens.after(at);
        }
        if is_stub_body(tokens, at) {
            stubs.push(tokens.bytes_of(&(keyword..tokens.after(at))));
            at = tokens.after(at);
        }
    }
    stubs
}

/// Returns whether the token `open` starts a block that has only `todo!(..)` or `unimplemented!(..)`.
fn is_stub_body(tokens: &Tokens, open: usize) -> bool {
    let has_macro_name = matches!(tokens.word(open + 1), Some("todo" | "unimplemented"));
    if !(tokens.is_brace(open) && has_macro_name && tokens.punct(open + 2, '!')) {
        return false;
    }

    let after_call = tokens.after(open + 3);
    tokens.is_end(after_call) || (tokens.punct(after_call, ';') && tokens.is_end(after_call + 1))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cfg::host_triple;

    #[test]
    fn only_lines_without_work_belong_to_stubs() {
        let cfg = Cfg::new(&host_triple(), &[], true);

        for (text, expected) in [
            (
                "fn f() {}\npub fn g(\nn: u8) -> Result<A, B> { todo!(); }\n",
                vec![2, 3],
            ),
            (
                "use std::io;\nfn main() { unimplemented!(\"later\") }",
                vec![1, 2],
            ),
            ("struct S;\nimpl S {\nfn f() { todo!() }\n}", vec![3]),
            ("fn f() {} fn g() { todo!() }", vec![]),
            ("fn f() {\ng();\ntodo!()\n}", vec![]),
            ("fn f() {\ntodo!();\ng()\n}", vec![]),
            ("use std::io;", vec![]),
        ] {
            assert_eq!(
                Vec::from_iter(find_stub_lines(text, &cfg)),
                expected,
                "{text}"
            );
        }
    }
}
