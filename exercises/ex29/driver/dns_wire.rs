//! The format of DNS messages (RFC 1035, section 4.1), as far as the name server needs it.

/// The offset of the question in a message, which is the length of the header.
pub(super) const QUESTION_OFFSET: usize = 12;
/// The bytes of a record between its name and its data: type, class, TTL and length.
pub(super) const RECORD_FIELD_BYTES: usize = 10;

pub(super) const TYPE_A: u16 = 1;
pub(super) const TYPE_NS: u16 = 2;
pub(super) const TYPE_CNAME: u16 = 5;
pub(super) const TYPE_AAAA: u16 = 28;
pub(super) const TYPE_SRV: u16 = 33;

pub(super) const NO_ERROR: u8 = 0;
pub(super) const SERVER_FAILURE: u8 = 2;
pub(super) const NO_SUCH_NAME: u8 = 3;
pub(super) const REFUSED: u8 = 5;

const FLAG_RESPONSE: u16 = 0x8000;
const FLAG_AUTHORITATIVE: u16 = 0x0400;
const FLAG_TRUNCATED: u16 = 0x0200;
const FLAG_RECURSION_DESIRED: u16 = 0x0100;
const FLAG_RECURSION_AVAILABLE: u16 = 0x0080;

const CLASS_IN: u16 = 1;
const TTL_SECONDS: u32 = 60;
/// The two high bits, which tell a compression pointer from the length of a label.
const POINTER_TAG: u16 = 0xc000;

/// The parts of a query that its response needs.
pub(super) struct Query<'a> {
    pub(super) id: u16,
    /// The name that is asked for, in lower case and without a trailing dot.
    pub(super) name: String,
    pub(super) record_type: u16,
    /// The question section as it was sent.
    pub(super) question: &'a [u8],
}

/// Parses the ID and the first question of `message`. Returns `None` if the message ends early.
pub(super) fn parse_query(message: &[u8]) -> Option<Query<'_>> {
    let mut labels = Vec::new();
    let mut offset = QUESTION_OFFSET;
    loop {
        let length = usize::from(*message.get(offset)?);
        offset += 1;
        if length == 0 {
            break;
        }

        let label = message.get(offset..offset + length)?;
        labels.push(String::from_utf8_lossy(label).to_ascii_lowercase());
        offset += length;
    }

    // The name is followed by two words: the type and the class.
    let question_end = offset + 2 * size_of::<u16>();
    Some(Query {
        id: read_word(message, 0)?,
        name: labels.join("."),
        record_type: read_word(message, offset)?,
        question: message.get(QUESTION_OFFSET..question_end)?,
    })
}

/// Reads the big-endian 16-bit number at `offset`.
fn read_word(message: &[u8], offset: usize) -> Option<u16> {
    let bytes = message.get(offset..)?.first_chunk()?;
    Some(u16::from_be_bytes(*bytes))
}

/// A response. Each section holds encoded records.
#[derive(Default)]
pub(super) struct Response {
    pub(super) id: u16,
    pub(super) code: u8,
    pub(super) is_truncated: bool,
    /// Whether the server has the zone itself, and then offers no recursion.
    pub(super) is_authoritative: bool,
    pub(super) answers: Vec<Vec<u8>>,
    pub(super) authorities: Vec<Vec<u8>>,
    pub(super) additionals: Vec<Vec<u8>>,
}

impl Response {
    /// Encodes the response: the header, the question of `query`, and the three sections.
    pub(super) fn encode(&self, query: &Query<'_>) -> Vec<u8> {
        let mut flags = FLAG_RESPONSE | FLAG_RECURSION_DESIRED | u16::from(self.code);
        if self.is_truncated {
            flags |= FLAG_TRUNCATED;
        }
        if self.is_authoritative {
            flags |= FLAG_AUTHORITATIVE;
        } else {
            flags |= FLAG_RECURSION_AVAILABLE;
        }

        let question_count = 1;
        let sections = [&self.answers, &self.authorities, &self.additionals];
        let mut message = encode_words(&[self.id, flags, question_count]);
        for section in sections {
            message.extend((section.len() as u16).to_be_bytes());
        }

        message.extend(query.question);
        for section in sections {
            message.extend(section.concat());
        }
        message
    }
}

/// Encodes 16-bit numbers in big-endian order.
pub(super) fn encode_words(words: &[u16]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_be_bytes()).collect()
}

/// Encodes a record of class IN. `owner` is the encoded name to which the record belongs.
pub(super) fn encode_record(owner: &[u8], record_type: u16, data: &[u8]) -> Vec<u8> {
    let mut record = owner.to_vec();
    record.extend(encode_words(&[record_type, CLASS_IN]));
    record.extend(TTL_SECONDS.to_be_bytes());
    record.extend((data.len() as u16).to_be_bytes());
    record.extend(data);
    record
}

/// Encodes the labels of `name`, each after its length, without the zero that ends a name.
pub(super) fn encode_labels(name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    for label in name.split('.').filter(|label| !label.is_empty()) {
        bytes.push(label.len() as u8);
        bytes.extend(label.bytes());
    }
    bytes
}

/// Encodes `name` without compression.
pub(super) fn encode_name(name: &str) -> Vec<u8> {
    let mut bytes = encode_labels(name);
    bytes.push(0);
    bytes
}

/// Encodes a compression pointer to the name at `offset` in the message (section 4.1.4).
pub(super) fn encode_pointer(offset: usize) -> Vec<u8> {
    encode_words(&[POINTER_TAG | offset as u16])
}
