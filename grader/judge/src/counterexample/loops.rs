//! Writes a sequence of similar calls as a `for` loop, to shorten a counterexample.
//!
//! Calls are similar if they differ only in numbers, each of which grows by a constant increment.

use super::Line;
use super::call::Call;

/// The fewest iterations for which a loop is written. Fewer calls are easier to read as they are.
const MIN_ROUNDS: usize = 4;
/// The most calls in the body of a loop.
const MAX_BODY: usize = 4;

/// The size of a sequence of similar calls that can be written as a loop: the calls in the loop's
/// body, and the number of rounds.
#[derive(Clone, Copy)]
struct Run {
    /// The number of calls in the loop's body.
    body: usize,
    rounds: usize,
}

impl Run {
    fn line_count(self) -> usize {
        self.body * self.rounds
    }
}

/// Returns `lines` with each sequence of similar calls, which differ only in their numbers,
/// replaced by a `for` loop. The last line, comments, declarations and lines with an expected value
/// stay as they are.
pub(super) fn fold(lines: &[Line]) -> Vec<Line> {
    let calls = parse_foldable(lines);

    let mut folded = Vec::new();
    let mut start = 0;
    while start < lines.len() {
        let Some(run) = find_longest_run(&calls[start..]) else {
            folded.push(lines[start].clone());
            start += 1;
            continue;
        };

        let end = start + run.line_count();
        let run_calls: Vec<&Call<'_>> = calls[start..end].iter().flatten().collect();
        folded.extend(write_loop(&lines[start..end], &run_calls, run));
        start = end;
    }
    folded
}

/// Parses the call of each line of a counterexample. A line that must not be folded into a `for`
/// loop gets `None`: the last line, a line with an unexpected answer, a line with a comment, and a
/// `let`.
fn parse_foldable(lines: &[Line]) -> Vec<Option<Call<'_>>> {
    let mut calls = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let is_last = index + 1 == lines.len();
        let stays = is_last
            || line.expected.is_some()
            || line.call.contains("//")
            || line.call.starts_with("let ");
        calls.push(if stays {
            None
        } else {
            Some(Call::parse(&line.call))
        });
    }
    calls
}

/// Finds the loop that covers the most calls at the start of `calls`. Of two loops that cover
/// equally many calls, the loop with the shorter body is returned.
fn find_longest_run(calls: &[Option<Call<'_>>]) -> Option<Run> {
    let mut longest: Option<Run> = None;
    for body in 1..=MAX_BODY {
        let rounds = count_rounds(calls, body);
        let run = Run { body, rounds };
        let is_longer = longest.is_none_or(|longest| run.line_count() > longest.line_count());
        if rounds >= MIN_ROUNDS && is_longer {
            longest = Some(run);
        }
    }
    longest
}

/// Returns the number of iterations of a loop whose body is the first `body` of the `calls`. The
/// iterations must follow each other, and each number in a call must grow by the same amount in
/// every iteration. The result is 1 if the body is not repeated.
fn count_rounds(calls: &[Option<Call<'_>>], body: usize) -> usize {
    // The number of calls that are repeated one round later.
    let mut repeated = 0;
    while let Some(increments) = increments_to_next_round(calls, repeated, body) {
        let in_first_round = increments_to_next_round(calls, repeated % body, body);
        if Some(increments) != in_first_round {
            break;
        }
        repeated += 1;
    }
    1 + repeated / body
}

/// Returns how much each number grows from the call at `index` to the call at `index + body`, where
/// `body` is the number of calls in one iteration of a loop. From `put(1, 5)` to `put(2, 5)`, the
/// result is `[1, 0]`. Returns `None` unless both calls exist and differ only in their numbers.
fn increments_to_next_round(
    calls: &[Option<Call<'_>>],
    index: usize,
    body: usize,
) -> Option<Vec<i128>> {
    let call = calls.get(index)?.as_ref()?;
    let repetition = calls.get(index + body)?.as_ref()?;
    call.increments_to(repetition)
}

/// Rewrites repetitive `lines` of a counterexample as a `for` loop. `calls` holds the call of each
/// line, split into its numbers and the text around them. Each call of the loop's body is shown
/// with a summary of its answers in all iterations. A loop with one call takes one line.
///
/// The lines consist of `run.rounds` repetitions of `run.body` calls, which differ only in their
/// numbers. For example, `push(3)` to `push(6)` become `for i in 3..7 { push(i); }`.
fn write_loop(lines: &[Line], calls: &[&Call<'_>], run: Run) -> Vec<Line> {
    // For each call of the body, find how much each of its numbers grows per round.
    let increments: Vec<Vec<i128>> = (0..run.body)
        .filter_map(|index| calls[index].increments_to(calls[index + run.body]))
        .collect();

    // If a number grows by 1 per round, start at its first value, so that it is written as `i`.
    let start = find_counter(calls, &increments).unwrap_or(0);
    let end = start + run.rounds as i128;
    let varies = increments.iter().flatten().any(|increment| *increment != 0);
    let variable = if varies { "i" } else { "_" };
    let header = format!("for {variable} in {start}..{end} {{");

    let mut body = Vec::new();
    for index in 0..run.body {
        let rounds = lines[index..].iter().step_by(run.body);
        let answers: Vec<&str> = rounds.map(|line| line.actual.as_str()).collect();
        body.push(Line {
            call: calls[index].write(&increments[index], start),
            actual: summarize(&answers),
            expected: None,
        });
    }

    if let [only] = &mut body[..] {
        only.call = format!("{header} {} }}", only.call);
        return body;
    }

    let mut block = vec![Line::without_response(header)];
    for mut line in body {
        line.call.insert_str(0, "    ");
        block.push(line);
    }
    block.push(Line::without_response("}".to_owned()));
    block
}

/// Chooses the start of the loop variable `i`, for `calls` that are shown as the body of a `for`
/// loop. `increments` says how much each number of each call grows per iteration. Returns the
/// initial value of the first number that grows by 1, which can then be written as a plain `i`.
fn find_counter(calls: &[&Call<'_>], increments: &[Vec<i128>]) -> Option<i128> {
    for (call, call_increments) in calls.iter().zip(increments) {
        if let Some(index) = call_increments.iter().position(|increment| *increment == 1) {
            return Some(call.numbers[index]);
        }
    }
    None
}

/// Summarizes the answers that one call gave in all iterations of a loop. Equal consecutive answers
/// are counted, and a long list keeps only its ends: `true /* 8 times */; false` or `3; 4; ...; 8`.
fn summarize(answers: &[&str]) -> String {
    let groups: Vec<&[&str]> = answers.chunk_by(PartialEq::eq).collect();
    if let [only] = groups[..] {
        return only[0].to_owned();
    }

    let texts: Vec<String> = groups.into_iter().map(show_group).collect();
    match &texts[..] {
        [first, second, _, _, .., last] => format!("{first}; {second}; ...; {last}"),
        few => few.join("; "),
    }
}

/// Shows equal answers once, with their count.
fn show_group(group: &[&str]) -> String {
    match group.len() {
        1 => group[0].to_owned(),
        count => format!("{} /* {count} times */", group[0]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Folds calls that are followed by a last one. `call => answer` gives a call an answer.
    fn folded(calls: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut lines = Vec::new();
        for text in calls {
            let (call, actual) = text.split_once(" => ").unwrap_or((&text, ""));
            lines.push(Line {
                call: call.to_owned(),
                actual: actual.to_owned(),
                expected: None,
            });
        }
        lines.push(Line::without_response("end()".to_owned()));

        let mut folded_lines = fold(&lines);
        folded_lines.pop().expect("the last line stays");

        let mut shown = Vec::new();
        for line in folded_lines {
            let text = format!("{} {}", line.call, line.actual);
            shown.push(text.trim_end().to_owned());
        }
        shown
    }

    #[test]
    fn equal_calls_become_a_loop() {
        let calls = (0..9).map(|at| format!("node2.tick(7) => {}", at < 8));
        assert_eq!(
            folded(calls),
            ["for _ in 0..9 { node2.tick(7); } true /* 8 times */; false"]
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
    fn braces_in_a_format_string_are_escaped() {
        let calls = (3..9).map(|i| format!(r#"put("{{a:{i}}}{{7}}\u{{1f}}", "{{}}");"#));
        assert_eq!(
            folded(calls),
            [r#"for i in 3..9 { put(&format!("{{a:{i}}}{{7}}\u{1f}"), "{}"); }"#]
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
