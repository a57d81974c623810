//! What could be timed: requests that go through a group of four. No budget rests on it; this exercise is about who believes what.

use ex24::PbftReplica;
use runner::Work;

runner::workloads! { requests }

/// Has `size` requests executed; how many the last replica has.
fn requests(size: usize) -> Work {
    runner::work(move || {
        let mut replicas: Vec<PbftReplica> = (0..4).map(|id| PbftReplica::new(id, 4)).collect();
        for request in 0..size {
            let first = replicas[0].propose(request.to_le_bytes().to_vec());
            let mut said: Vec<_> = first.into_iter().map(|message| (0, message)).collect();
            while let Some((from, message)) = said.pop() {
                for (to, replica) in (0..).zip(&mut replicas).filter(|(to, _)| *to != from) {
                    let answers = replica.receive(from, &message);
                    said.extend(answers.into_iter().map(|answer| (to, answer)));
                }
            }
        }
        replicas[3].executed().len() as u64
    })
}
