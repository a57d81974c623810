//! One sequence number that is prepared in several views. Random schedules rarely get this far.
//!
//! Replicas 0 to 2 are honest. The traitor completes whichever quorum hides the most.

use ex24_protocol::{Lie, Name, Place, Reach, Script, Step, Word, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::group::{ALL, all_have};
use crate::judge::views::AFTERWARDS;

/// R13: a new view repeats the request that was prepared in the highest view.
pub fn the_latest_view_decides(property: &mut PropertyRunner<Script>) -> Verdict {
    // Both orders, so that choosing by request or by digest fails in one of them.
    let all = [conflicts(1, 2), conflicts(2, 1)].concat();
    all.iter().fold(Verdict::Passed, |verdict, (script, executed)| {
        verdict.and_then(|| property.fixed_case(script, |case| all_have(case, &[*executed, AFTERWARDS])))
    })
}

/// Returns scripts in which view 0 proposes `first` and view 1 `second` as number 1, each with the
/// request that gets executed.
fn conflicts(first: Word, second: Word) -> [(Vec<Step>, Word); 3] {
    // Replica 0 alone prepares `first`, and view 1 begins without its proof.
    let start = [
        vec![propose(0, first)],
        prepare_at(0b1, 0, 1, first),
        enter(1, [1, 2]),
        vec![propose(1, second)],
    ]
    .concat();
    let script = |middle: &[Vec<Step>], last_view, heard| {
        let end = vec![settle(), propose(primary(last_view), AFTERWARDS), settle()];
        [start.clone(), middle.concat(), enter(last_view, heard), end].concat()
    };
    let first_again = [
        prepare_at(0b10, 1, 2, second),
        enter(2, [0, 2]),
        prepare_at(0b101, 2, 0, first),
        // The traitor leads view 3, which never begins.
        (0..3).map(suspect).collect(),
    ];
    [
        // The primary of view 2 must choose between the proofs of two replicas.
        (script(&[prepare_at(0b110, 1, 2, second)], 2, [0, 1]), second),
        // Only replica 0 can report `second`, so it must have replaced its earlier proof.
        (script(&[prepare_at(0b11, 1, 0, second)], 2, [0, 2]), second),
        // It must also replace the proof when it prepares the same request again.
        (script(&first_again, 4, [0, 1]), first),
    ]
}

fn primary(view: u64) -> Place {
    (view % 4) as Place
}

/// Has all replicas ask for `view`. Its primary hears the traitor and the replicas in `heard`.
fn enter(view: u64, heard: [Place; 2]) -> Vec<Step> {
    let forgets = lie(0, ALL, Lie::ViewChange(Name::Own, view, None));
    let dossiers = heard.map(|from| tell(from, primary(view)));
    (0..3).map(suspect).chain([forgets]).chain(dossiers).collect()
}

/// Has the primary of `view` talk with `backup` only. The replicas in `helped` also get the
/// traitor's votes and prepare `word`; if both do, they execute it.
fn prepare_at(helped: Reach, view: u64, backup: Place, word: Word) -> Vec<Step> {
    vec![
        tell(primary(view), backup),
        lie(0, helped, Lie::Prepare(Name::Own, view, 1, word)),
        lie(0, helped, Lie::Commit(Name::Own, view, 1, word)),
        tell(backup, primary(view)),
        tell(primary(view), backup),
    ]
}
