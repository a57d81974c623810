//! The queries that the resolver sends over UDP (RFC 1035, section 4.1).

use ex29_protocol::{Lookup, Response, Script, ServerMode, Step};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::dns_udp::{LOOKUP_CASES, lookups};

/// Offsets in a message, in bytes.
const FLAGS_OFFSET: usize = 2;
const QUESTION_COUNT_OFFSET: usize = 4;
const QUESTION_OFFSET: usize = 12;

/// The QR bit and the opcode, which are all zero in a standard query.
const KIND_OF_MESSAGE_MASK: u16 = 0xf800;
const FLAG_RECURSION_DESIRED: u16 = 0x0100;

const TYPE_A: u16 = 1;
const TYPE_SRV: u16 = 33;
const CLASS_IN: u16 = 1;

const ENDS_EARLY: &str = "the question ends too early";

/// The question of a query.
#[derive(PartialEq)]
struct Question {
    /// The name, in lower case and without a trailing dot.
    name: String,
    record_type: u16,
}

impl Question {
    /// Returns the question with which a lookup of `service` must start.
    fn first_of(lookup: Lookup, service: &str) -> Self {
        match lookup {
            Lookup::Srv => Self {
                name: format!("_{service}._tcp.test"),
                record_type: TYPE_SRV,
            },
            Lookup::A => Self {
                name: format!("{service}.test"),
                record_type: TYPE_A,
            },
        }
    }

    fn describe(&self) -> String {
        format!("a query for {} of type {}", self.name, self.record_type)
    }
}

/// R13: a lookup sends a standard recursive query with one question of type SRV or A, class IN.
pub fn dns_queries_are_well_formed(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(LOOKUP_CASES)
        .forall(lookups(ServerMode::Plain), sends_valid_queries)
}

/// The property that all queries of a lookup are valid, and that the first has the right question.
fn sends_valid_queries(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::name_server { lookup, service, .. }, Response::name_server((queries, _))) = (step, response) else {
            continue;
        };

        let mut questions = Vec::new();
        for query in queries {
            let expected = "a standard query with RD and one question of class IN";
            let question = parse_query(query).map_err(|defect| Violation::new(at, expected, defect))?;
            questions.push(question);
        }

        let Some(actual) = questions.first() else {
            return Err(Violation::new(at, "a UDP query", "no query"));
        };
        let expected = Question::first_of(*lookup, service);
        ensure!(
            *actual == expected,
            Violation::new(at, expected.describe(), actual.describe())
        );
    }
    Ok(())
}

/// Returns the question of a standard recursive query, or describes the defect of `query`.
fn parse_query(query: &[u8]) -> Result<Question, String> {
    let flags = read_word(query, FLAGS_OFFSET)?;
    ensure!(flags & KIND_OF_MESSAGE_MASK == 0, format!("the flags are {flags:#06x}"));
    ensure!(flags & FLAG_RECURSION_DESIRED != 0, "RD is not set".to_owned());

    let question_count = read_word(query, QUESTION_COUNT_OFFSET)?;
    ensure!(question_count == 1, format!("{question_count} questions"));

    // Each label follows its length, and a length of zero ends the name.
    let mut labels = Vec::new();
    let mut offset = QUESTION_OFFSET;
    loop {
        let length = usize::from(*query.get(offset).ok_or(ENDS_EARLY)?);
        offset += 1;
        if length == 0 {
            break;
        }

        let label = query.get(offset..offset + length).ok_or(ENDS_EARLY)?;
        labels.push(String::from_utf8_lossy(label).to_ascii_lowercase());
        offset += length;
    }

    let record_type = read_word(query, offset)?;
    let class = read_word(query, offset + size_of::<u16>())?;
    ensure!(class == CLASS_IN, format!("class {class}"));
    Ok(Question {
        name: labels.join("."),
        record_type,
    })
}

/// Reads the big-endian 16-bit number at `offset`.
fn read_word(query: &[u8], offset: usize) -> Result<u16, String> {
    let rest = query.get(offset..).ok_or(ENDS_EARLY)?;
    let bytes = rest.first_chunk().ok_or(ENDS_EARLY)?;
    Ok(u16::from_be_bytes(*bytes))
}
