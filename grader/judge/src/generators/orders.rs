//! Calls that repeat, interleave or overtake each other, and faults that repeat and overlap.

use super::sizes;

/// The small numbers of repetitions. Code that gives up often does so after 3 or 5 attempts.
const FEW_REPETITIONS: [usize; 4] = [1, 2, 4, 6];

/// Returns the variants of `script` in which one call is made twice in a row, and then those in
/// which one call is made again at the end. Only calls for which `may_repeat` holds are repeated.
pub fn repetitions<S: Clone>(script: &[S], may_repeat: impl Fn(&S) -> bool) -> Vec<Vec<S>> {
    let mut at_once = Vec::new();
    let mut at_the_end = Vec::new();
    for (index, call) in script.iter().enumerate() {
        if !may_repeat(call) {
            continue;
        }

        at_once.push([&script[..=index], &script[index..]].concat());
        if index + 1 < script.len() {
            at_the_end.push([script, &script[index..=index]].concat());
        }
    }
    [at_once, at_the_end].concat()
}

/// Returns every way to interleave the calls of two clients or handles, each of which keeps its
/// own order. Two lists of three calls give 20 scripts, and two lists of five give 252.
pub fn interleavings<S: Clone>(first: &[S], second: &[S]) -> Vec<Vec<S>> {
    if first.is_empty() || second.is_empty() {
        return vec![[first, second].concat()];
    }

    let mut scripts = Vec::new();
    for rest in interleavings(&first[1..], second) {
        scripts.push([&first[..1], &rest].concat());
    }
    for rest in interleavings(first, &second[1..]) {
        scripts.push([&second[..1], &rest].concat());
    }
    scripts
}

/// Returns the distinct orders in which `requests` may arrive: as sent, with each request
/// overtaking all earlier ones, with each request overtaken by all later ones, and reversed.
pub fn overtakings<R: Clone>(requests: &[R]) -> Vec<Vec<R>> {
    let sent = Vec::from_iter(0..requests.len());

    let mut orders = vec![sent.clone()];
    for index in 0..sent.len() {
        let mut early = sent.clone();
        early[..=index].rotate_right(1);
        let mut late = sent.clone();
        late[index..].rotate_left(1);
        orders.extend([early, late]);
    }
    orders.push(sent.into_iter().rev().collect());
    orders.sort();
    orders.dedup();

    let arrange = |order: Vec<usize>| order.iter().map(|it| requests[*it].clone()).collect();
    orders.into_iter().map(arrange).collect()
}

/// A simulated fault, such as a partition, a crash or a failing exporter.
#[derive(Debug, Clone)]
pub struct Outage<S> {
    /// The steps that cause the fault.
    pub begin: Vec<S>,
    /// The steps that end the fault.
    pub end: Vec<S>,
}

/// Returns scripts in which `faults` repeat and overlap. Every fault has ended at the end of each
/// script, so append the steps that must then make progress.
///
/// - Each fault lasts for up to `longest` rounds of `work`.
/// - Each fault comes back up to `longest` times, with `work` during it and after it.
/// - For each two faults, the second follows the first, lies inside it, and outlasts it.
///
/// `work` gets a number that is unique within the script, so that its values can be distinct.
pub fn outages<S: Clone>(
    faults: &[Outage<S>],
    longest: usize,
    work: impl Fn(usize) -> Vec<S>,
) -> Vec<Vec<S>> {
    let with_work = |changes: &[&[S]]| {
        let mut script = Vec::new();
        for (round, change) in changes.iter().enumerate() {
            script.extend_from_slice(change);
            if round + 1 < changes.len() {
                script.extend(work(round));
            }
        }
        script
    };

    let mut counts = Vec::from(FEW_REPETITIONS);
    counts.retain(|count| *count < longest);
    counts.extend(sizes(longest));

    let mut scripts = Vec::new();
    for count in counts {
        for Outage { begin, end } in faults {
            let mut lasting: Vec<&[S]> = vec![begin];
            lasting.resize(count, &[]);
            lasting.push(end);
            scripts.push(with_work(&lasting));

            if count > 1 {
                scripts.push(with_work(&[&begin[..], end].repeat(count)));
            }
        }
    }

    for (index, first) in faults.iter().enumerate() {
        for second in faults[..index].iter().chain(&faults[index + 1..]) {
            let following = [&first.begin[..], &first.end, &second.begin, &second.end];
            let inside = [&first.begin[..], &second.begin, &second.end, &first.end];
            let outlasting = [&first.begin[..], &second.begin, &first.end, &second.end];
            scripts.extend([following, inside, outlasting].map(|it| with_work(&it)));
        }
    }
    scripts
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chars(text: &str) -> Vec<char> {
        text.chars().collect()
    }

    fn words(scripts: Vec<Vec<char>>) -> Vec<String> {
        scripts.into_iter().map(String::from_iter).collect()
    }

    #[test]
    fn a_call_repeats_at_once_and_at_the_end() {
        let scripts = repetitions(&chars("aBc"), char::is_ascii_lowercase);

        assert_eq!(words(scripts), ["aaBc", "aBcc", "aBca"]);
    }

    #[test]
    fn interleaved_clients_keep_their_order() {
        let scripts = interleavings(&chars("ab"), &chars("1"));

        assert_eq!(words(scripts), ["ab1", "a1b", "1ab"]);
    }

    #[test]
    fn three_requests_arrive_in_every_order() {
        let orders = overtakings(&chars("abc"));

        assert_eq!(words(orders), ["abc", "acb", "bac", "bca", "cab", "cba"]);
    }

    #[test]
    fn faults_last_repeat_and_overlap() {
        let fault = |begin, end| Outage {
            begin: vec![begin],
            end: vec![end],
        };

        let scripts = words(outages(&[fault('(', ')'), fault('[', ']')], 2, |_| {
            vec!['w']
        }));

        let alone = ["(w)", "[w]", "(ww)", "(w)w(w)", "[ww]", "[w]w[w]"];
        assert_eq!(scripts[..6], alone);
        assert_eq!(scripts[6..9], ["(w)w[w]", "(w[w]w)", "(w[w)w]"]);
        assert_eq!(scripts.len(), 12);
    }
}
