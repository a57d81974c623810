//! The hidden checks of EX08, with real servers and clients on the loopback interface.
//!
//! Results that the statement determines are compared with the reference. Load balancing, backoff
//! and health watches allow several results and are checked by properties.

mod clients;
mod integrity;
mod interceptors;
mod servers;
mod tasks;

use ex08_protocol::{Script, Slot};

judge::main!(crate::driver::Driver);

// The tasks and watches of fixed scripts, named as in reports. Tasks are numbered by creation.
const T0: Slot = 0;
const T1: Slot = 1;
const T2: Slot = 2;
const T3: Slot = 3;
const UNKNOWN_TASK: Slot = 9;
const W0: u8 = 0;
const W1: u8 = 1;
