//! Writes a run of like calls as a `for` loop.
//!
//! Calls are alike if they differ only in numbers, each of which grows by a constant step.

use super::Line;

/// Shorter runs read better as they are.
const MIN_ROUNDS: usize = 4;
/// The most calls in the body of a loop.
const MAX_BODY: usize = 4;

/// A call, split at its numbers. `texts` has one more element than `numbers`.
struct Call<'a> {
    texts: Vec<&'a str>,
    numbers: Vec<i128>,
}

impl<'a> Call<'a> {
    /// Digits stay text if they are part of a name, a float or an escape, or have a leading zero.
    fn parse(call: &'a str) -> Self {
        let (mut texts, mut numbers) = (Vec::new(), Vec::new());
        let (mut done, mut at, mut in_string) = (0, 0, false);
        let bytes = call.as_bytes();
        let joins = |byte: &u8| byte.is_ascii_alphanumeric() || b"_.".contains(byte);
        while at < bytes.len() {
            let length = bytes[at..]
                .iter()
                .take_while(|byte| byte.is_ascii_digit())
                .count();
            if length == 0 {
                in_string ^= bytes[at] == b'"';
                at += if bytes[at] == b'\\' { 2 } else { 1 };
                continue;
            }
            let digits = &call[at..at + length];
            let is_free = in_string
                || !(bytes[..at].last().is_some_and(joins)
                    || bytes.get(at + length).is_some_and(joins));
            if let Ok(number) = digits.parse::<u64>()
                && is_free
                && (length == 1 || !digits.starts_with('0'))
            {
                texts.push(&call[done..at]);
                numbers.push(number.into());
                done = at + length;
            }
            at += length;
        }
        texts.push(&call[done..]);
        Self { texts, numbers }
    }

    /// Returns how much each number grows from this call to `next`, if nothing else differs.
    fn steps_to(&self, next: &Self) -> Option<Vec<i128>> {
        let steps = self
            .numbers
            .iter()
            .zip(&next.numbers)
            .map(|(now, next)| next - now);
        (self.texts == next.texts).then(|| steps.collect())
    }

    /// Writes the call for a loop whose variable `i` starts at `start`.
    fn write(&self, steps: &[i128], start: i128) -> String {
        let mut text = self.texts[0].to_owned();
        // The open string literal that needs `format!`: its start, and the arguments so far.
        let mut formatted: Option<(usize, String)> = None;
        for ((&number, &step), &after) in self.numbers.iter().zip(steps).zip(&self.texts[1..]) {
            let value = write_value(number - step * start, step);
            match open_string(&text) {
                Some(quote) if step != 0 => {
                    let (_, arguments) = formatted.get_or_insert((quote, String::new()));
                    if value == "i" {
                        text += "{i}";
                    } else {
                        text += "{}";
                        *arguments += &format!(", {value}");
                    }
                }
                _ => text += &value,
            }
            match find_quotes(after)
                .next()
                .and_then(|end| Some((end, formatted.take()?)))
            {
                Some((end, (quote, arguments))) => {
                    text.insert_str(quote, "&format!(");
                    text += &format!("{}{arguments}){}", &after[..=end], &after[end + 1..]);
                }
                None => text += after,
            }
        }
        if !text.ends_with([';', '}']) {
            text.push(';');
        }
        text
    }
}

/// Iterates over the positions of the quotes that are not escaped.
fn find_quotes(text: &str) -> impl Iterator<Item = usize> {
    let mut is_escaped = false;
    text.bytes().enumerate().filter_map(move |(at, byte)| {
        let is_quote = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_quote.then_some(at)
    })
}

/// Returns the start of the string literal in which `text` ends.
fn open_string(text: &str) -> Option<usize> {
    find_quotes(text).fold(
        None,
        |open, at| if open.is_none() { Some(at) } else { None },
    )
}

/// Writes `offset + step * i`.
fn write_value(offset: i128, step: i128) -> String {
    let term = match step.abs() {
        0 => return offset.to_string(),
        1 => "i".to_owned(),
        factor => format!("{factor} * i"),
    };
    match offset {
        _ if step < 0 => format!("{offset} - {term}"),
        0 => term,
        1.. => format!("{term} + {offset}"),
        _ => format!("{term} - {}", -offset),
    }
}

/// Returns the lines with each run of like calls as a loop. The last line, comments, declarations
/// and lines with an expected value stay as they are.
pub(super) fn fold(lines: &[Line]) -> Vec<Line> {
    let may_fold = |(at, line): (usize, &Line)| {
        let stays = at + 1 == lines.len() || line.expected.is_some();
        !stays && !line.call.contains("//") && !line.call.starts_with("let ")
    };
    let calls = lines.iter().enumerate();
    let calls: Vec<_> = calls
        .map(|line| may_fold(line).then(|| Call::parse(&line.1.call)))
        .collect();
    let (mut folded, mut at) = (Vec::new(), 0);
    while at < lines.len() {
        let runs = (1..=MAX_BODY)
            .rev()
            .map(|body| (body, count_rounds(&calls[at..], body)));
        match runs
            .filter(|(_, rounds)| *rounds >= MIN_ROUNDS)
            .max_by_key(|(body, rounds)| body * rounds)
        {
            Some((body, rounds)) => {
                let run = at..at + body * rounds;
                let calls: Vec<&Call<'_>> = calls[run.clone()].iter().flatten().collect();
                folded.extend(write_loop(&lines[run.clone()], &calls, body));
                at = run.end;
            }
            None => {
                folded.push(lines[at].clone());
                at += 1;
            }
        }
    }
    folded
}

/// Returns how often the first `body` calls are repeated, with the same steps each time.
fn count_rounds(calls: &[Option<Call<'_>>], body: usize) -> usize {
    let steps = |at: usize| {
        calls
            .get(at)?
            .as_ref()?
            .steps_to(calls.get(at + body)?.as_ref()?)
    };
    let repeats = |at: &usize| steps(*at).is_some_and(|now| Some(now) == steps(at % body));
    1 + (0..).take_while(repeats).count() / body
}

fn write_loop(lines: &[Line], calls: &[&Call<'_>], body: usize) -> Vec<Line> {
    let rounds = (lines.len() / body) as i128;
    let steps: Vec<Vec<i128>> = (0..body)
        .filter_map(|at| calls[at].steps_to(calls[at + body]))
        .collect();
    let mut numbers = calls
        .iter()
        .zip(&steps)
        .flat_map(|(call, steps)| call.numbers.iter().zip(steps));
    let start = numbers
        .find(|(_, step)| **step == 1)
        .map_or(0, |(number, _)| *number);
    let varies = steps.iter().flatten().any(|step| *step != 0);
    let head = format!(
        "for {} in {start}..{} {{",
        if varies { "i" } else { "_" },
        start + rounds
    );
    let line = |call: String, actual: String| Line {
        call,
        actual,
        expected: None,
    };
    let call = |at: usize| calls[at].write(&steps[at], start);
    let answers = |at: usize| {
        summarize(
            lines[at..]
                .iter()
                .step_by(body)
                .map(|line| line.actual.as_str())
                .collect(),
        )
    };
    if body == 1 {
        return vec![line(format!("{head} {} }}", call(0)), answers(0))];
    }
    let inner = (0..body).map(|at| line(format!("    {}", call(at)), answers(at)));
    let [head, end] = [head, "}".to_owned()].map(|call| line(call, String::new()));
    [head].into_iter().chain(inner).chain([end]).collect()
}

/// Lists the answers of one call in all rounds. Equal neighbours are counted, and a long list keeps
/// its ends.
fn summarize(answers: Vec<&str>) -> String {
    let runs: Vec<&[&str]> = answers.chunk_by(|one, next| one == next).collect();
    let show = |run: &&[&str]| match run.len() {
        1 => run[0].to_owned(),
        count => format!("{} ({count} times)", run[0]),
    };
    match runs.as_slice() {
        [only] => only[0].to_owned(),
        [first, second, _, _, .., last] => {
            format!("{}; {}; ...; {}", show(first), show(second), show(last))
        }
        few => few.iter().map(show).collect::<Vec<_>>().join("; "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Folds calls that are followed by a last one. `call => answer` gives a call an answer.
    fn folded(calls: impl IntoIterator<Item = String>) -> Vec<String> {
        let line = |text: String| {
            let (call, actual) = text.split_once(" => ").unwrap_or((&text, ""));
            Line {
                call: call.to_owned(),
                actual: actual.to_owned(),
                expected: None,
            }
        };
        let lines: Vec<Line> = calls
            .into_iter()
            .chain(["end()".to_owned()])
            .map(line)
            .collect();
        let show = |line: &Line| {
            format!("{} {}", line.call, line.actual)
                .trim_end()
                .to_owned()
        };
        fold(&lines)
            .split_last()
            .expect("the last line stays")
            .1
            .iter()
            .map(show)
            .collect()
    }

    #[test]
    fn equal_calls_become_a_loop() {
        let calls = (0..9).map(|at| format!("node2.tick(7) => {}", at < 8));
        assert_eq!(
            folded(calls),
            ["for _ in 0..9 { node2.tick(7); } true (8 times); false"]
        );
    }

    #[test]
    fn growing_numbers_follow_the_loop_variable() {
        let calls = (3..9).map(|i| {
            format!(
                "put(\"k{i}-{}\", {}, \"v1\", {}); => {i}",
                i + 1,
                10 * i,
                20 - i
            )
        });
        assert_eq!(
            folded(calls),
            [
                "for i in 3..9 { put(&format!(\"k{i}-{}\", i + 1), 10 * i, \"v1\", 20 - i); } 3; 4; ...; 8"
            ]
        );
    }

    #[test]
    fn a_body_may_have_several_calls() {
        let calls = (0..5).flat_map(|i| [format!("push({i});"), "flush();".to_owned()]);
        assert_eq!(
            folded(calls),
            ["for i in 0..5 {", "    push(i);", "    flush();", "}"]
        );
    }

    #[test]
    fn other_runs_stay_as_they_are() {
        let runs: [fn(u32) -> String; 5] = [
            |i| format!("node{i}.tick();"),
            |i| format!("push({});", i * i),
            |i| format!("scale(0.{i});"),
            |i| format!("put(\"é\\é0{i}\");"),
            |_| "let g = lock();".to_owned(),
        ];
        for run in runs {
            assert_eq!(folded((1..8).map(run)), (1..8).map(run).collect::<Vec<_>>());
        }
        assert_eq!(folded(vec!["tick();".to_owned(); 3]).len(), 3);
    }
}
