//! Fuzzes the replies of runners and judges.

use std::path::{Path, PathBuf};

use moulinette_compile::harness;
use moulinette_compile::kit::ExerciseKit;
use moulinette_compile::partial::Losses;
use moulinette_compile::rustc::Program;
use moulinette_engine::run::JudgeError;
use moulinette_engine::run::checks::Checking;
use moulinette_engine::run::public::Execution;
use moulinette_model::exercise::Network;
use moulinette_model::limits::Limits;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::verdict::Verdict;
use proptest::prelude::*;
use runner::wire::{self, Answer, Hello, Reply, WorkReply};
use sandbox::{Outcome, ScriptedSandbox, Termination};

use super::{cases, damaged};

/// Runs hidden checks in a fake sandbox whose judge prints `stdout` and exits with 0.
fn hidden(stdout: Vec<u8>) -> Result<Vec<CheckRecord>, JudgeError> {
    let sandbox = ScriptedSandbox::new(move |_| {
        Ok(Outcome {
            stdout: stdout.clone(),
            ..Outcome::silent(Termination::Exited(0))
        })
    });
    let program = Program {
        path: PathBuf::from("/nowhere"),
        lost: Losses::default(),
    };
    let checking = Checking {
        program: &program,
        own_files: &Default::default(),
        first_hang: &Default::default(),
        needs: &Default::default(),
        kit: &ExerciseKit::default(),
        sandbox: &sandbox,
        scratch: Path::new("/"),
        judge_scratch: Path::new("/"),
        limits: Limits::trusted(),
        network: Network::None,
        starts_programs: false,
        may_signal_itself: false,
        env: &[],
        seed: 0,
        shrinks: true,
        keeps_files: false,
    };
    let runs = checking.run_hidden(&["a", "b"])?;
    Ok(runs.into_iter().map(|run| run.record).collect())
}

const TOKEN: u64 = 0x1234_5678_9abc_def0;

/// Returns the verdict of a test whose process sent `channel` and exited with `status`.
fn verdict(channel: Vec<u8>, status: i32) -> Verdict {
    let outcome = Outcome {
        channel,
        ..Outcome::silent(Termination::Exited(status))
    };
    Execution::new(outcome, TOKEN, None)
        .record("spec/a".parse().unwrap(), "the test")
        .verdict
}

const EVENTS: &str = concat!(
    r#"{"check":{"name":"a","verdict":"passed","detail":"","counterexample":null,"runs":3,"restarts":0,"cpu_ms":1.5,"wall_ms":2.0}}"#,
    "\n",
    r#"{"check":{"name":"b","verdict":"failed","detail":"no","counterexample":{"lines":[{"call":"f()","actual":"1","expected":"2"}],"#,
    r#""violation":"o","found_after":1},"runs":3,"restarts":0,"cpu_ms":1.5,"wall_ms":2.0}}"#,
    "\n\"done\"\n"
);

const PIECES: &[&str] = &[
    "{",
    "}",
    "[",
    "]",
    "\"",
    ",",
    "\n",
    "null",
    "-1",
    "1e999",
    "\"done\"",
    "\"name\":\"a\"",
    "\\u0000",
    "é",
    "NaN",
];

proptest! {
    #![proptest_config(cases(200))]

    /// A reply without the token never passes.
    #[test]
    fn random_bytes_are_never_a_pass(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
        prop_assert_ne!(verdict(bytes, harness::status(TOKEN, true)), Verdict::Passed);
    }

    /// Corrupting a failure never turns it into a pass.
    #[test]
    fn a_damaged_response_is_not_misread(at in any::<prop::sample::Index>(), bit in 0..8_u8, cut in any::<Option<prop::sample::Index>>(), passed in any::<bool>()) {
        let mut answer = format!("{TOKEN:x} failed\ntests/spec.rs:1\nit failed").into_bytes();
        prop_assert_eq!(verdict(answer.clone(), harness::status(TOKEN, false)), Verdict::Failed);
        let place = at.index(answer.len());
        answer[place] ^= 1 << bit;
        if let Some(cut) = cut {
            answer.truncate(cut.index(answer.len() + 1));
        }
        prop_assert_ne!(verdict(answer, harness::status(TOKEN, passed)), Verdict::Passed);
    }

    #[test]
    fn any_frame_is_decoded_or_refused(bytes in prop::collection::vec(any::<u8>(), 0..300), cut in 0..300_usize) {
        let mut sent = (bytes.len() as u32).to_le_bytes().to_vec();
        sent.extend(&bytes);
        sent.truncate(cut.max(1));
        let longest = 1 << 16;
        let _ = wire::receive::<WorkReply>(&mut sent.as_slice(), longest);
        let _ = wire::receive::<Hello>(&mut sent.as_slice(), longest);
        if let Ok(Some(reply)) = wire::receive::<Reply<Answer<Vec<String>>>>(&mut sent.as_slice(), longest) {
            // The declared length must not be trusted.
            prop_assert!(reply.answers.len() <= bytes.len());
        }
        prop_assert!(wire::receive::<String>(&mut [0xff_u8; 4].as_slice(), longest).is_err());
    }

    /// A judge's output either covers every check or is an error.
    #[test]
    fn a_judge_answers_everything_or_nothing(text in damaged(EVENTS, PIECES)) {
        if let Ok(records) = hidden(text.clone().into_bytes()) {
            let names: Vec<&str> = records.iter().map(|record| record.id.name()).collect();
            prop_assert_eq!(names, ["a", "b"]);
            prop_assert!(text.trim_end().ends_with("\"done\""));
        }
    }

    #[test]
    fn any_bytes_of_a_judge_are_an_error(bytes in prop::collection::vec(any::<u8>(), 0..300)) {
        prop_assert!(hidden(bytes).is_err());
    }
}

#[test]
fn valid_judge_output_is_parsed() {
    let verdicts: Vec<Verdict> = hidden(EVENTS.as_bytes().to_vec())
        .unwrap()
        .into_iter()
        .map(|record| record.verdict)
        .collect();
    assert_eq!(verdicts, [Verdict::Passed, Verdict::Failed]);
}
