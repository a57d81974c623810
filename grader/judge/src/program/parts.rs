//! Divides a request between the hand-written checks of a judge and those of a `checks.rs`, which
//! have a protocol of their own.

use crate::launcher::Launcher;
use crate::wire::Request;

/// The file in which a check is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// `judge.rs`, which may itself be generated.
    Judge,
    /// A `checks.rs` beside a hand-written judge.
    ChecksRs,
}

/// Splits `request` into requests whose checks all have the same source. Answering these requests
/// in order gives the results in the order of `request`.
pub(super) fn split(
    request: Request,
    source_of: &dyn Fn(&str) -> Source,
) -> Vec<(Source, Request)> {
    let sources: Vec<Source> = check_names(&request).into_iter().map(source_of).collect();
    if sources.is_empty() {
        return vec![(Source::Judge, request)];
    }

    let mut parts = Vec::new();
    let mut start = 0;
    for group in sources.chunk_by(PartialEq::eq) {
        let source = group[0];
        let mut part = request.clone();
        keep_checks(&mut part, start, group.len());
        if source == Source::ChecksRs {
            launchers(&mut part)
                .into_iter()
                .for_each(Launcher::select_checks_rs);
        }

        parts.push((source, part));
        start += group.len();
    }
    parts
}

fn check_names(request: &Request) -> Vec<&str> {
    match request {
        Request::Check { checks, .. } | Request::Study { checks } | Request::Survey { checks } => {
            checks.iter().map(String::as_str).collect()
        }
        Request::Replay { cases, .. } => cases.iter().map(|(name, _)| name.as_str()).collect(),
        Request::Measure { .. } => Vec::new(),
    }
}

/// Keeps `count` checks of `request`, from the index `start` on.
fn keep_checks(request: &mut Request, start: usize, count: usize) {
    let kept = start..start + count;
    match request {
        Request::Check { checks, .. } | Request::Study { checks } | Request::Survey { checks } => {
            *checks = checks[kept].to_vec();
        }
        Request::Replay { cases, .. } => *cases = cases[kept].to_vec(),
        Request::Measure { .. } => {}
    }
}

/// Returns the commands of `request` that start runners for scripts.
fn launchers(request: &mut Request) -> Vec<&mut Launcher> {
    match request {
        Request::Check { launcher, .. } => vec![launcher],
        Request::Replay {
            launcher,
            reference,
            ..
        } => std::iter::once(launcher).chain(reference).collect(),
        Request::Study { .. } | Request::Survey { .. } | Request::Measure { .. } => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_keep_the_order_of_the_checks() {
        let checks = ["a", "B", "C", "d"].map(String::from).to_vec();
        let source_of = |name: &str| match name {
            "B" | "C" => Source::ChecksRs,
            _ => Source::Judge,
        };

        let parts = split(Request::Study { checks }, &source_of);

        let names = parts
            .iter()
            .map(|(source, part)| (*source, check_names(part).concat()));
        let expected = [
            (Source::Judge, "a"),
            (Source::ChecksRs, "BC"),
            (Source::Judge, "d"),
        ];
        assert!(names.eq(expected.map(|(source, names)| (source, names.to_owned()))));
    }
}
