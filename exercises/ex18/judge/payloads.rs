//! The critical check that all four systems deliver content unchanged.

use std::collections::{BTreeMap, VecDeque};

use ex18_protocol::{Delivery, Envelope, Received, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::collection::{btree_map, vec};
use proptest::sample::select;
use proptest::{option, prelude::*};

use crate::judge::Case;
use crate::judge::scripts::{QUEUE, STREAM, SUBJECT, TOPIC, lone_consumer, short_payload, unusual_payloads};

type Fields = BTreeMap<String, String>;

/// R5, R9, R11, R14: payloads, keys and fields arrive unchanged, also if they are empty, equal or
/// large.
pub fn payloads_arrive_unchanged(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .every(shrink::never([unusual_content_is_changed()]), keeps_content)
        .and_then(|| property.cases(24).forall(generated_content(), keeps_content));

    let script = [listen(0, SUBJECT), publish(SUBJECT, 1), receive(0)];
    let progress = Progress::new(&script, "no message is delivered", |response| {
        matches!(response, Response::receive(Some(Received::Message(_))))
    });
    property.require_progress(verdict, progress)
}

/// Returns a script that passes each of `envelopes` through Kafka, NATS and RabbitMQ, and then
/// `fields` through Redis. Only Kafka gets the key.
fn round_trips(envelopes: Vec<Envelope>, fields: Fields) -> Vec<Step> {
    let mut script = vec![
        lone_consumer(0, &[TOPIC]),
        listen(0, SUBJECT),
        declare(QUEUE),
        consume(0, QUEUE),
    ];
    for envelope in envelopes {
        let payload = envelope.payload.clone();
        script.extend([send_payload(TOPIC, envelope), poll_payload(0)]);
        script.extend([publish_payload(SUBJECT, payload.clone()), receive_payload(0)]);
        script.extend([put_payload(QUEUE, payload), take_payload(0)]);
    }
    script.extend([add_fields(STREAM, fields), read_fields(STREAM)]);
    script
}

/// Returns a script whose content is empty, repeated, binary or large.
fn unusual_content_is_changed() -> Vec<Step> {
    let mut envelopes = Vec::new();
    for (index, payload) in unusual_payloads().into_iter().enumerate() {
        let has_key = index % 2 == 1;
        let key = has_key.then(|| "Key é".to_owned());
        envelopes.push(Envelope { key, payload });
    }

    let fields = Fields::from([
        ("a".to_owned(), "x=y,\n".to_owned()),
        ("A".to_owned(), String::new()),
        ("long".to_owned(), "é".repeat(3000)),
    ]);
    round_trips(envelopes, fields)
}

/// Generates scripts with arbitrary content. Payloads and keys often repeat.
fn generated_content() -> impl Strategy<Value = Vec<Step>> {
    let payload = prop_oneof![short_payload(), select(vec![b"same".to_vec(), b" text\n".to_vec()])];
    let key = option::of(select(vec!["", "k", "K ", "é"]).prop_map(str::to_owned));
    let envelope = (key, payload).prop_map(|(key, payload)| Envelope { key, payload });
    let fields = btree_map("[a-cA-C]{1,3}", "[aAé :=,]{0,4}", 1..4);

    (vec(envelope, 1..6), fields).prop_map(|(envelopes, fields)| round_trips(envelopes, fields))
}

/// The content that one system has accepted, and has yet to deliver to its reader.
#[derive(Default)]
struct InTransit {
    has_reader: bool,
    envelopes: VecDeque<Envelope>,
    /// The refused messages, which may be delivered or not.
    refused: Vec<Envelope>,
}

impl InTransit {
    fn write(&mut self, envelope: Envelope, is_accepted: bool) {
        if !is_accepted {
            self.refused.push(envelope);
        } else if self.has_reader {
            self.envelopes.push_back(envelope);
        }
    }

    /// Returns whether a read may give `received`, and removes the message that was due.
    fn read(&mut self, received: Option<Envelope>) -> bool {
        let Some(expected) = self.envelopes.pop_front() else {
            return true;
        };
        received.is_some_and(|received| received == expected || self.refused.contains(&received))
    }
}

fn without_key(payload: &[u8]) -> Envelope {
    Envelope {
        key: None,
        payload: payload.to_vec(),
    }
}

/// Returns the payload of a NATS or RabbitMQ message as an envelope.
fn content_of(delivery: &Option<Delivery>) -> Option<Envelope> {
    delivery.as_ref().map(|delivery| without_key(&delivery.payload))
}

/// Returns whether `entry` has each of `fields`, with the same value.
fn has_fields(entry: &Fields, fields: &Fields) -> bool {
    fields.iter().all(|(name, value)| entry.get(name) == Some(value))
}

/// The property that each read returns the oldest content that its system has accepted.
fn keeps_content(case: &Case<'_>) -> Result<(), Violation> {
    let mut kafka = InTransit::default();
    let mut nats = InTransit::default();
    let mut rabbit = InTransit::default();
    let mut added_fields = None;

    for (at, step, response) in case.steps() {
        let changed = |rule| Violation::new(at, "the content that was just sent", "other content, or none").rule(rule);
        match (step, response) {
            (Step::join { topics, .. }, _) => kafka.has_reader = topics.contains(&TOPIC),
            (_, Response::listen(_)) => nats.has_reader = true,
            (_, Response::consume(is_accepted)) => rabbit.has_reader = *is_accepted,

            (Step::send_payload { envelope, .. }, Response::send_payload(is_ok)) => {
                kafka.write(envelope.clone(), *is_ok)
            }
            (Step::publish_payload { payload, .. }, Response::publish_payload(is_ok)) => {
                nats.write(without_key(payload), *is_ok)
            }
            (Step::put_payload { payload, .. }, Response::put_payload(is_ok)) => {
                rabbit.write(without_key(payload), *is_ok)
            }
            (Step::add_fields { fields, .. }, Response::add_fields(true)) => added_fields = Some(fields),

            (_, Response::poll_payload(envelope)) => {
                let is_intact = kafka.read(envelope.clone());
                ensure!(is_intact, changed("R5: `poll` returns a message as it was sent."));
            }
            (_, Response::receive_payload(delivery)) => {
                let is_intact = nats.read(content_of(delivery));
                ensure!(
                    is_intact,
                    changed("R9: a subscriber receives a message as it was published.")
                );
            }
            (_, Response::take_payload(delivery)) => {
                let is_intact = rabbit.read(content_of(delivery));
                ensure!(
                    is_intact,
                    changed("R11: a queue delivers a message as it was published.")
                );
            }
            (_, Response::read_fields(entries)) => {
                if let Some(fields) = added_fields {
                    let is_intact = entries.iter().any(|entry| has_fields(entry, fields));
                    ensure!(is_intact, changed("R14: an entry keeps its fields."));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
