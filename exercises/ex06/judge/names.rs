//! Scripts with unusual names of topics, groups, consumers and messages.
//!
//! Each partition has one possible owner, and all members join before anything is published. So the
//! results are determined, also in a shrunk script.

use ex06_protocol::{Reader, Script, Semantics, Step, steps::*};
use judge::generators::{Alphabet, texts};
use judge::{PropertyRunner, Verdict, matches_reference};

use crate::judge::SEVERAL;

/// Returns a reader for each unusual text. `reader_of` gives its group, consumer and topic.
fn readers(reader_of: fn(&str) -> [&str; 3]) -> Vec<Reader> {
    let mut readers = Vec::new();
    for name in texts(Alphabet::Any, SEVERAL) {
        let [group, consumer, topic] = reader_of(&name).map(str::to_owned);
        readers.push(Reader { group, consumer, topic });
    }
    readers
}

/// Returns members of one group, each with a topic of its own.
fn members_with_own_topics() -> Vec<Reader> {
    readers(|text| ["g1", text, text])
}

/// Returns the steps that subscribe the `readers`, and publish two messages to each of their topics.
fn opening(readers: &[Reader]) -> Vec<Step> {
    let mut script = Vec::new();
    for reader in readers {
        script.push(subscribe_named(reader.clone(), Semantics::AtLeastOnce));
    }

    let mut topics = Vec::from_iter(readers.iter().map(|reader| &reader.topic));
    topics.dedup();
    for (index, topic) in topics.into_iter().enumerate() {
        for number in [2 * index + 1, 2 * index + 2] {
            script.push(publish_named(topic.clone(), format!("m{number}")));
        }
    }
    script
}

/// Returns a script in which each reader acknowledges its first message, and resumes at the second.
fn names_are_confused(readers: &[Reader]) -> Vec<Step> {
    let mut script = opening(readers);
    for reader in readers {
        let calls = [poll_named, acknowledge_named, rejoin_named, poll_named];
        script.extend(calls.map(|call| call(reader.clone())));
    }
    script
}

/// Returns a script that publishes and reads a message with each unusual ID.
fn ids_are_confused(semantics: Semantics) -> Vec<Step> {
    let reader = Reader {
        group: "g1".into(),
        consumer: "c1".into(),
        topic: "t1".into(),
    };

    let mut script = vec![subscribe_named(reader.clone(), semantics)];
    for id in texts(Alphabet::Any, SEVERAL) {
        script.extend([
            publish_named(reader.topic.clone(), id),
            poll_named(reader.clone()),
            acknowledge_named(reader.clone()),
        ]);
    }
    script
}

/// Helper: checks deliveries with unusual names, many of which resemble each other.
pub fn check_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [
        names_are_confused(&members_with_own_topics()),
        names_are_confused(&readers(|text| [text, "c1", "t1"])),
        ids_are_confused(Semantics::AtLeastOnce),
    ];
    property.corners(|property| property.every(scripts, matches_reference))
}

/// Helper: checks that `ExactlyOnce` takes no two different IDs for duplicates.
pub fn check_ids_with_exactly_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property.corners(|property| property.every([ids_are_confused(Semantics::ExactlyOnce)], matches_reference))
}

/// Helper: checks commits in topics with unusual names.
pub fn check_commits_with_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let readers = readers(|text| [text, "c1", text]);

    let mut commit_is_misfiled = opening(&readers);
    for reader in &readers {
        let calls = [poll_named, poll_named, commit_named];
        commit_is_misfiled.extend(calls.map(|call| call(reader.clone())));
    }
    property.corners(|property| property.every([commit_is_misfiled], matches_reference))
}

/// Helper: checks listings and deletions of topics with unusual names.
pub fn check_topics_with_names(property: &mut PropertyRunner<Script>) -> Verdict {
    let readers = readers(|text| [text, "c1", text]);

    let mut deletion_hits_another_topic = opening(&readers);
    deletion_hits_another_topic.extend([list_topics(), messages_per_topic()]);
    for reader in &readers {
        deletion_hits_another_topic.extend([poll_named(reader.clone()), acknowledge_named(reader.clone())]);
    }
    for reader in &readers {
        deletion_hits_another_topic.extend([poll_named(reader.clone()), delete_named(reader.topic.clone())]);
    }
    deletion_hits_another_topic.push(list_topics());

    property.corners(|property| property.every([deletion_hits_another_topic], matches_reference))
}
