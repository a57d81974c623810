//! The hidden checks of EX04: the rules of SWIM on a single member, and bounds for clusters.
//!
//! An ordinary check plays `scenario`s, which are fixed scripts with expectations, and may also
//! generate scripts. The critical checks of a single member, in `safety` and `detection`, run
//! generated `histories`, and `model` knows which records are safe.
//! `notes.md` lists the designs that must pass.

mod bounds;
mod cluster;
mod corners;
mod detection;
mod failures;
mod gossip;
mod gossip_corners;
mod histories;
mod joining;
mod member_corners;
mod messages;
mod metadata;
mod model;
mod notifications;
mod own_updates;
mod probe_corners;
mod probes;
mod progress;
mod record_corners;
mod relays;
mod retention;
mod safety;
mod scenario;
mod suspicion;
mod timers;
mod views;

use ex04_protocol::{Peer, Script};

judge::main!(crate::driver::Driver);

// The peers of fixed scripts, named as in reports. Most updates come from p1 and are about p2.
const P1: Peer = 1;
const P2: Peer = 2;
const P3: Peer = 3;
const P4: Peer = 4;
const P5: Peer = 5;
const P6: Peer = 6;
const P7: Peer = 7;
