//! Builds the responses of the stand-in name server, which answers as dnsmasq 2.90 does.

use std::net::IpAddr;

use ex29_protocol::{Record, Records, ServerMode, Srv};
use runner::collections::VecMap;

use super::DOMAIN;
use super::dns_wire::{
    NO_ERROR, NO_SUCH_NAME, QUESTION_OFFSET, Query, RECORD_FIELD_BYTES, REFUSED, Response, SERVER_FAILURE, TYPE_A,
    TYPE_AAAA, TYPE_CNAME, TYPE_NS, TYPE_SRV, encode_labels, encode_name, encode_pointer, encode_record, encode_words,
    parse_query,
};

/// The maximum size of a UDP message, in bytes (RFC 1035, section 4.2.1).
const MAX_UDP_BYTES: usize = 512;
/// The prefix that turns an alias into its canonical name.
const CANONICAL: &str = "canonical.";

/// The address in a response to another query. No zone has this address.
const STRAY_ADDRESS: [u8; 4] = [192, 0, 2, 1];
/// The name and the address of the name server itself.
const SERVER_NAME: &str = "ns.test";
const SERVER_ADDRESS: [u8; 4] = [192, 0, 2, 53];

/// Returns the messages that a server with `records` sends in response to `message`, in order.
pub(super) fn responses(message: &[u8], records: &Records, mode: ServerMode) -> Vec<Vec<u8>> {
    let Some(query) = parse_query(message) else {
        return Vec::new();
    };
    let mut response = answer(&query, records, mode);

    let mut responses = Vec::new();
    match mode {
        ServerMode::Silent => return Vec::new(),
        ServerMode::Foreign => responses = responses_with_other_ids(&query),
        ServerMode::AdditionalRecords => add_own_address(&mut response),
        _ => {}
    }

    responses.push(response);
    responses.iter().map(|response| response.encode(&query)).collect()
}

/// Returns the response to `query`, with its code and its answer section.
fn answer(query: &Query<'_>, records: &Records, mode: ServerMode) -> Response {
    let name_in_zone = query.name.strip_prefix(CANONICAL).unwrap_or(&query.name);
    let mut records_of_name = Vec::new();
    for (name, record) in records {
        if name.eq_ignore_ascii_case(name_in_zone) {
            records_of_name.push(record);
        }
    }

    let mut section = AnswerSection::new(query, mode);
    // RFC 2782 forbids aliases as SRV targets.
    let may_be_alias = name_in_zone == query.name && !is_srv_target(&query.name, records);
    if mode == ServerMode::Cname && may_be_alias {
        section.add_alias();
    }

    let mut is_truncated = false;
    for record in &records_of_name {
        section.add_if_asked_for(record);
        if mode == ServerMode::Truncates && section.end_offset() > MAX_UDP_BYTES {
            section.records.pop();
            is_truncated = true;
            break;
        }
    }

    let is_unknown_name = records_of_name.is_empty();
    let code = match mode {
        ServerMode::Fails(code) => code,
        ServerMode::RefusesUnknownNames if is_unknown_name => REFUSED,
        _ if is_unknown_name => NO_SUCH_NAME,
        _ => NO_ERROR,
    };
    Response {
        id: query.id,
        code,
        is_truncated,
        answers: section.records,
        ..Response::default()
    }
}

/// Returns whether an SRV record among `records` points at `name`.
fn is_srv_target(name: &str, records: &Records) -> bool {
    records
        .iter()
        .any(|(_, record)| matches!(record, Record::Srv(srv) if srv.target == name))
}

/// The answer section of a response, while it is being encoded.
struct AnswerSection<'a> {
    query: &'a Query<'a>,
    is_compressed: bool,
    /// The encoded name to which the next records belong.
    owner: Vec<u8>,
    records: Vec<Vec<u8>>,
    /// The offset in the message at which each SRV target first occurs.
    target_offsets: VecMap<&'a str, usize>,
}

impl<'a> AnswerSection<'a> {
    /// Starts an empty section, whose records belong to the name that `query` asks for.
    fn new(query: &'a Query<'a>, mode: ServerMode) -> Self {
        let is_compressed = mode == ServerMode::Compressed;
        let owner = if is_compressed {
            encode_pointer(QUESTION_OFFSET)
        } else {
            encode_name(&query.name)
        };
        Self {
            query,
            is_compressed,
            owner,
            records: Vec::new(),
            target_offsets: VecMap::new(),
        }
    }

    /// Returns the offset in the message at which the next record starts.
    fn end_offset(&self) -> usize {
        let record_bytes: usize = self.records.iter().map(Vec::len).sum();
        QUESTION_OFFSET + self.query.question.len() + record_bytes
    }

    /// Adds a CNAME record. The next records belong to the canonical name.
    fn add_alias(&mut self) {
        let canonical_name = encode_name(&format!("{CANONICAL}{}", self.query.name));
        self.records
            .push(encode_record(&self.owner, TYPE_CNAME, &canonical_name));
        self.owner = canonical_name;
    }

    /// Adds `record` if it has the type that the query asks for.
    fn add_if_asked_for(&mut self, record: &'a Record) {
        let record_type = self.query.record_type;
        let data = match (record_type, record) {
            (TYPE_A, Record::Address(IpAddr::V4(address))) => address.octets().to_vec(),
            (TYPE_AAAA, Record::Address(IpAddr::V6(address))) => address.octets().to_vec(),
            (TYPE_SRV, Record::Srv(srv)) => self.encode_srv_data(srv),
            _ => return,
        };
        self.records.push(encode_record(&self.owner, record_type, &data));
    }

    /// Encodes the data of the next record, which is `srv`. With compression, a repeated target
    /// points at its first occurrence, which may end in a pointer too.
    fn encode_srv_data(&mut self, srv: &'a Srv) -> Vec<u8> {
        let mut data = encode_words(&[srv.priority, srv.weight, srv.port]);
        let offset = self.end_offset() + self.owner.len() + RECORD_FIELD_BYTES + data.len();
        let first_offset = *self.target_offsets.entry(&srv.target).or_insert(offset);

        if !self.is_compressed {
            data.extend(encode_name(&srv.target));
        } else if first_offset < offset {
            data.extend(encode_pointer(first_offset));
        } else {
            data.extend(compress_last_label(&srv.target, &self.query.name));
        }
        data
    }
}

/// Encodes `name`. If its last label is that of `asked_name`, a pointer into the question replaces
/// the label.
fn compress_last_label(name: &str, asked_name: &str) -> Vec<u8> {
    let asked_label = asked_name.rsplit('.').next().unwrap_or_default();
    match name.rsplit_once('.') {
        Some((first_labels, last_label)) if last_label == asked_label && !last_label.is_empty() => {
            let label_offset = QUESTION_OFFSET + asked_name.len() - last_label.len();
            [encode_labels(first_labels), encode_pointer(label_offset)].concat()
        }
        _ => encode_name(name),
    }
}

/// Returns responses that a client must ignore: an unknown name, a wrong address, a failure and a
/// truncated answer. Each ID differs from the query's in only one of its bytes.
fn responses_with_other_ids(query: &Query<'_>) -> Vec<Response> {
    let other_high_byte = query.id ^ 0x5500;
    let other_low_byte = query.id ^ 0x0055;
    let stray_record = encode_record(&encode_name(&query.name), TYPE_A, &STRAY_ADDRESS);

    vec![
        Response {
            id: other_high_byte,
            code: NO_SUCH_NAME,
            ..Response::default()
        },
        Response {
            id: other_low_byte,
            answers: vec![stray_record],
            ..Response::default()
        },
        Response {
            id: other_low_byte,
            code: SERVER_FAILURE,
            ..Response::default()
        },
        Response {
            id: other_high_byte,
            is_truncated: true,
            ..Response::default()
        },
    ]
}

/// Makes `response` authoritative, and adds the name and the address of the name server itself.
fn add_own_address(response: &mut Response) {
    let server_name = encode_name(SERVER_NAME);

    response.is_authoritative = true;
    response.authorities = vec![encode_record(&encode_name(DOMAIN), TYPE_NS, &server_name)];
    response.additionals = vec![encode_record(&server_name, TYPE_A, &SERVER_ADDRESS)];
}
