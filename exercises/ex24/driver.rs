//! Executes protocol steps on the API of the exercise. It calls and reports, and judges nothing.

mod group;
mod voters;
mod words;

use ex24::{
    HotStuffReplica, PbftMessage, PbftReplica, TendermintReplica, ViewChangeManager, max_faults_for_nodes,
    minimum_nodes_for_faults,
};
use ex24_protocol::{
    Certificate, Councils, Lie, Log, Logs, Phase, Place, Reach, Said, Stage, Traitors, Usurpation, Voice, Word,
    request, traitors_of, word,
};
use group::Group;
use words::Words;

/// The replicas of one script.
#[derive(Default)]
pub struct Driver {
    words: Words,
    backup: Option<PbftReplica>,
    group: Option<Group>,
    votes: Option<ViewChangeManager>,
    voter: Option<HotStuffReplica>,
    validator: Option<TendermintReplica>,
}

impl Driver {
    fn backup(&mut self) -> &mut PbftReplica {
        self.backup.get_or_insert_with(|| PbftReplica::new(1, 4))
    }

    fn group(&mut self) -> &mut Group {
        self.group.get_or_insert_with(|| Group::new(1, Traitors::Last))
    }

    fn votes(&mut self) -> &mut ViewChangeManager {
        self.votes.get_or_insert_with(|| ViewChangeManager::new(3))
    }

    fn voter(&mut self) -> &mut HotStuffReplica {
        self.voter.get_or_insert_with(|| HotStuffReplica::new(1))
    }

    fn validator(&mut self) -> &mut TendermintReplica {
        self.validator.get_or_insert_with(|| TendermintReplica::new(1))
    }
}

impl Councils for Driver {
    fn max_faults(&mut self, total: u32) -> u32 {
        max_faults_for_nodes(total)
    }

    fn minimum_nodes(&mut self, faults: u32) -> u32 {
        minimum_nodes_for_faults(faults)
    }

    fn quorum(&mut self, total: u32) -> u32 {
        PbftReplica::new(0, total).quorum_size()
    }

    fn is_primary(&mut self, id: u64, total: u32) -> bool {
        PbftReplica::new(id, total).is_primary()
    }

    fn complexity(&mut self, total: u32) -> (bool, bool) {
        let text: String = PbftReplica::new(0, total).message_complexity();
        let square = (u64::from(total) * u64::from(total)).to_string();
        let has_square = text
            .split(|letter: char| !letter.is_ascii_digit())
            .any(|number| number == square);
        (text.contains("O(n^2)"), has_square)
    }

    fn backup(&mut self, faults: u8) {
        self.backup = Some(PbftReplica::new(1, 3 * u32::from(traitors_of(faults)) + 1));
    }

    fn pre_prepare(&mut self, view: u64, seq: u64, word: Word, digest: Word) -> Option<Said> {
        let message = PbftMessage::PrePrepare {
            view,
            seq,
            digest: self.words.digest(digest),
            request: request(word),
        };
        let answer = self.backup().on_pre_prepare(&message)?;
        Some(self.words.said(&answer))
    }

    fn prepare(&mut self, voice: Voice) -> Option<Said> {
        let message = self.words.prepare(voice);
        let answer = self.backup().on_prepare(&message)?;
        Some(self.words.said(&answer))
    }

    fn commit(&mut self, voice: Voice) -> bool {
        let message = self.words.commit(voice);
        self.backup().on_commit(&message)
    }

    fn executed(&mut self) -> Log {
        words::log(self.backup().executed())
    }

    fn leave(&mut self) {
        self.backup().request_view_change();
    }

    fn group(&mut self, faults: u8, traitors: Traitors) {
        self.group = Some(Group::new(traitors_of(faults), traitors));
    }

    fn propose(&mut self, place: Place, word: Word) -> bool {
        self.group().propose(place, word)
    }

    fn tell(&mut self, from: Place, to: Place) -> Logs {
        self.group().tell(from, to)
    }

    fn replay(&mut self, from: Place, to: Place) -> Logs {
        self.group().replay(from, to)
    }

    fn settle(&mut self) -> Logs {
        self.group().settle()
    }

    fn lie(&mut self, by: Place, reach: Reach, lie: Lie) -> Logs {
        self.group().lie(by, reach, &lie)
    }

    fn suspect(&mut self, place: Place) {
        self.group().suspect(place);
    }

    fn usurp(&mut self, view: u64, how: Usurpation) {
        self.group().usurp(view, how);
    }

    fn view(&mut self, place: Place) -> u64 {
        self.group().replica(place).map_or(0, |replica| replica.view())
    }

    fn votes(&mut self, quorum: u32) {
        self.votes = Some(ViewChangeManager::new(quorum));
    }

    fn vote(&mut self, view: u64, from: u64) {
        self.votes().request_view_change(view, from);
    }

    fn is_complete(&mut self, view: u64) -> bool {
        self.votes().is_view_change_complete(view)
    }

    fn complete(&mut self, view: u64) -> bool {
        self.votes().complete_view_change(view)
    }

    fn voter(&mut self, faults: u8) {
        self.voter = Some(HotStuffReplica::with_nodes(1, 3 * u32::from(traitors_of(faults)) + 1));
    }

    fn process(
        &mut self,
        phase: Phase,
        view: u64,
        node: Word,
        justify: Option<Certificate>,
    ) -> Option<(Phase, u64, Word)> {
        let message = voters::message(phase, view, node, justify.as_ref());
        voters::vote(&self.voter().process(message)?)
    }

    fn lock(&mut self) -> Option<(u64, Word)> {
        self.voter().locked_qc().map(voters::certified)
    }

    fn prepared(&mut self) -> Option<(u64, Word)> {
        self.voter().prepare_qc().map(voters::certified)
    }

    fn decision(&mut self) -> Option<Word> {
        let node: [u8; 32] = self.voter().decided()?;
        Some(node[0])
    }

    fn prevote(&mut self, word: Word, valid_round: Option<u32>) -> Option<Word> {
        let vote: Option<Vec<u8>> = self.validator().prevote(&request(word), valid_round);
        vote.as_deref().map(ex24_protocol::word)
    }

    fn polka(&mut self, word: Word) {
        self.validator().on_polka(request(word));
    }

    fn next_round(&mut self) {
        self.validator().advance_round();
    }

    fn decide(&mut self, word: Word) {
        self.validator().commit(request(word));
    }

    fn position(&mut self) -> (u64, u32) {
        (self.validator().height(), self.validator().round())
    }

    fn stage(&mut self) -> Stage {
        voters::stage(&self.validator().phase())
    }

    fn locked(&mut self) -> Option<(Word, u32)> {
        let (value, round) = self.validator().locked()?;
        Some((word(value), round))
    }

    fn decisions(&mut self) -> Vec<Word> {
        self.validator().decisions().iter().map(|value| word(value)).collect()
    }
}
