//! The DNS wire format (RFC 1035, section 4; SRV: RFC 2782).

use super::SrvRecord;
use std::net::Ipv4Addr;

/// The record type for IPv4 addresses.
pub(crate) const A: u16 = 1;
/// The record type for service locations.
pub(crate) const SRV: u16 = 33;
/// The Internet record class.
const IN: u16 = 1;

/// The limit on compression pointers per name, which guards against loops.
const JUMPS: usize = 64;

/// A parsed DNS message.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Message {
    /// The ID that matches a response to its query.
    pub id: u16,
    /// Whether the message is a response (the QR bit).
    pub response: bool,
    /// Whether records were left out for lack of space (the TC bit). If so, none are parsed.
    pub truncated: bool,
    /// The response code: 0 for success, 3 for an unknown name.
    pub code: u8,
    /// The SRV records in the answer section.
    pub services: Vec<SrvRecord>,
    /// The A records in the answer section.
    pub addresses: Vec<Ipv4Addr>,
}

/// Encodes a query for records of type `kind`. Returns `None` if a label of `name` is empty or
/// longer than 63 bytes.
pub(crate) fn question(id: u16, name: &str, kind: u16) -> Option<Vec<u8>> {
    let mut bytes = id.to_be_bytes().to_vec();
    // Rest of the header: recursion desired, one question, no records.
    bytes.extend([0x01, 0x00, 0, 1, 0, 0, 0, 0, 0, 0]);
    for label in name.trim_end_matches('.').split('.') {
        let length = u8::try_from(label.len())
            .ok()
            .filter(|length| (1..64).contains(length))?;
        bytes.push(length);
        bytes.extend(label.bytes());
    }
    bytes.push(0);
    bytes.extend(kind.to_be_bytes());
    bytes.extend(IN.to_be_bytes());
    Some(bytes)
}

/// A bounds-checked cursor over a message.
struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl Reader<'_> {
    fn byte(&mut self) -> Option<u8> {
        let byte = *self.bytes.get(self.at)?;
        self.at += 1;
        Some(byte)
    }

    fn word(&mut self) -> Option<u16> {
        Some(u16::from_be_bytes([self.byte()?, self.byte()?]))
    }

    fn skip(&mut self, count: usize) -> Option<()> {
        self.at = self.at.checked_add(count).filter(|at| *at <= self.bytes.len())?;
        Some(())
    }

    /// Reads a domain name, following compression pointers.
    fn name(&mut self) -> Option<String> {
        let mut labels = Vec::new();
        let mut elsewhere = None;
        for _ in 0..JUMPS {
            loop {
                match self.byte()? {
                    0 => {
                        self.at = elsewhere.unwrap_or(self.at);
                        return Some(labels.join("."));
                    }
                    high @ 0xc0.. => {
                        let low = self.byte()?;
                        elsewhere.get_or_insert(self.at);
                        self.at = usize::from(u16::from_be_bytes([high & 0x3f, low]));
                        break;
                    }
                    length => {
                        let label = self.bytes.get(self.at..self.at + usize::from(length))?;
                        labels.push(String::from_utf8_lossy(label).into_owned());
                        self.skip(label.len())?;
                    }
                }
            }
        }
        None
    }
}

/// Parses a message. Returns `None` if it is malformed.
pub(crate) fn message(bytes: &[u8]) -> Option<Message> {
    let mut reader = Reader { bytes, at: 0 };
    let (id, flags) = (reader.word()?, reader.word()?);
    let (questions, answers) = (reader.word()?, reader.word()?);
    reader.skip(4)?;
    for _ in 0..questions {
        reader.name()?;
        reader.skip(4)?;
    }
    let mut message = Message {
        id,
        response: flags & 0x8000 != 0,
        truncated: flags & 0x0200 != 0,
        code: (flags & 0xf) as u8,
        services: Vec::new(),
        addresses: Vec::new(),
    };
    if message.truncated {
        // The message may end in the middle of a record.
        return Some(message);
    }
    for _ in 0..answers {
        reader.name()?;
        let (kind, class) = (reader.word()?, reader.word()?);
        reader.skip(4)?;
        let length = usize::from(reader.word()?);
        let end = reader.at + length;
        match (kind, class) {
            (A, IN) if length == 4 => {
                let address = [reader.byte()?, reader.byte()?, reader.byte()?, reader.byte()?];
                message.addresses.push(Ipv4Addr::from(address));
            }
            (SRV, IN) => message.services.push(SrvRecord {
                priority: reader.word()?,
                weight: reader.word()?,
                port: reader.word()?,
                target: reader.name()?,
            }),
            _ => {}
        }
        reader.at = end;
    }
    Some(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_a_header_and_a_name() {
        let bytes = question(0x1234, "web.local.", A).unwrap();
        let header = [0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        assert_eq!(bytes, [&header[..], b"\x03web\x05local\0", &[0, 1, 0, 1]].concat());
        assert_eq!(question(1, "a..b", A), None);
    }

    #[test]
    fn a_name_that_points_at_itself_ends() {
        let mut bytes = vec![0, 1, 0x80, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        bytes.extend([0xc0, 12, 0, 1, 0, 1]);
        assert_eq!(message(&bytes), None);
    }
}
