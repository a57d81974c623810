//! Messages between a runner and the judge or grader. A frame is a little-endian `u32` length
//! followed by a postcard body.

use std::io::{self, Read, Write};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::panics::Panic;
use crate::real_time;

/// The size limit of the body of a frame (one length-prefixed message), in bytes.
pub const MAX_FRAME_BYTES: u32 = 16 << 20;

/// With this environment variable, a runner writes all prints and panics to standard error.
pub const DEBUG_VARIABLE: &str = "MOULINETTE_REPLAY";

/// The start of the line that precedes each step's output if [`DEBUG_VARIABLE`] is set. The step's
/// index completes the line.
pub const STEP_DELIMITER: &str = "\u{1e}step ";

/// The judge's first message to a runner. The runner echoes the message before it calls the
/// submission, so that the judge can tell a startup failure from a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// A random token for this process, which every reply must carry.
    pub nonce: u64,
}

/// Scripts to run, each on a new driver.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Batch<S> {
    /// The sequence number of the first script.
    pub first: u64,
    /// Whether to reply after every step, so that a crash or hang can be located.
    pub stepwise: bool,
    /// The scripts.
    pub scripts: Vec<Vec<S>>,
}

/// The answers to one script, or to one step if the batch is `stepwise`. A reply that has no
/// answers and is not `done` is a [keep-alive](crate::polling::keep_alive).
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Reply<A> {
    /// The token from [`Hello`].
    pub nonce: u64,
    /// The script's sequence number.
    pub script: u64,
    /// The answers since the previous reply.
    pub answers: Vec<A>,
    /// Whether the last step has ended, and the driver is about to be dropped. Only a `stepwise`
    /// batch gets such a reply, which has no answers.
    pub starts_drop: bool,
    /// Whether the script has finished and its driver was dropped.
    pub done: bool,
    /// Whether the driver gave up polling for background work of the submission. The rest of the
    /// batch is then skipped.
    pub gave_up: bool,
    /// The way in which the real clock has affected the script so far.
    pub real_time: real_time::Outcome,
    /// The first `todo!()` that any thread or task has reached, once the script is `done`.
    pub todo: Option<Panic>,
}

/// The result of a step.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum Answer<V> {
    /// The step returned this value.
    Returned(V),
    /// The step panicked.
    Panicked(Panic),
    /// The step does not compile with the submission. Contains the compiler's message.
    Unavailable(String),
}

/// A request to a runner that runs workloads.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkRequest {
    /// Set a workload up, dropping the last one.
    Prepare {
        /// The workload's name.
        workload: String,
        /// The workload's size.
        size: u64,
    },
    /// Run the prepared operation repeatedly.
    Run {
        /// The number of calls.
        iterations: u64,
    },
    /// Make the inputs of the next `Run`, for a workload that [takes any](WorkOutcome::TakesInputs).
    MakeInputs {
        /// The number of inputs to make.
        count: u64,
    },
    /// Write to free heap memory, so that the next `Run` does not pay for page faults.
    TouchHeap {
        /// The number of bytes that the next `Run` will allocate.
        bytes: u64,
    },
}

/// A runner's reply to a request about a workload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkReply {
    /// The token from [`Hello`].
    pub nonce: u64,
    /// The result.
    pub outcome: WorkOutcome,
}

/// The result of a [`WorkRequest`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkOutcome {
    /// The workload is set up.
    Ready,
    /// All requested calls of the workload's operation have returned.
    Done {
        /// An order-sensitive checksum of the numbers that the iterations returned.
        checksum: u64,
        /// The value that the last iteration returned.
        last: u64,
        /// Allocations during the run.
        allocations: u64,
        /// Bytes allocated during the run.
        bytes: u64,
    },
    /// The workload panicked.
    Panicked(Panic),
    /// The workload is unknown or does not compile with the submission.
    Unavailable(String),
    /// The workload is set up, and each of its calls takes a new input.
    TakesInputs,
    /// The inputs are ready.
    InputsMade {
        /// The number of bytes that were allocated for the inputs.
        bytes: u64,
    },
}

/// Adds a value to an order-sensitive checksum.
pub fn fold(checksum: u64, value: u64) -> u64 {
    (checksum.rotate_left(5) ^ value).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// Writes `message` as one frame: its length as a little-endian `u32`, followed by its postcard
/// encoding.
pub fn send(writer: &mut (impl Write + ?Sized), message: &impl Serialize) -> io::Result<()> {
    let body = postcard::to_stdvec(message).map_err(io::Error::other)?;
    let length = u32::try_from(body.len()).map_err(io::Error::other)?;

    let mut frame = length.to_le_bytes().to_vec();
    frame.extend_from_slice(&body);
    writer.write_all(&frame)?;
    writer.flush()
}

/// Reads and decodes one frame: a little-endian `u32` length, followed by a message in postcard
/// encoding. Returns `None` at the end of the stream. A length over `max_bytes` is an error, which
/// is returned before anything is allocated.
pub fn receive<T: DeserializeOwned>(
    reader: &mut (impl Read + ?Sized),
    max_bytes: u32,
) -> io::Result<Option<T>> {
    let mut prefix = [0_u8; 4];
    match reader.read_exact(&mut prefix) {
        Ok(()) => {}
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error),
    }
    let length = u32::from_le_bytes(prefix);
    if length > max_bytes {
        return Err(invalid_data("a frame is too long"));
    }

    let mut body = Vec::new();
    reader.take(u64::from(length)).read_to_end(&mut body)?;
    if body.len() as u64 != u64::from(length) {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }

    let (message, surplus) = postcard::take_from_bytes(&body).map_err(io::Error::other)?;
    if !surplus.is_empty() {
        return Err(invalid_data("a frame has trailing bytes"));
    }
    Ok(Some(message))
}

fn invalid_data(message: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, message)
}
