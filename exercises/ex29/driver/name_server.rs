//! A stand-in name server on the loopback. It answers as dnsmasq 2.90 does.

use ex29_protocol::{Record, Records, ServerMode};
use runner::collections::VecMap;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};

/// The offset of the question in a message.
const QUESTION: usize = 12;
/// The maximum size of a UDP message, in bytes (RFC 1035, section 4.2.1).
const MAX_UDP_BYTES: usize = 512;
/// The prefix that turns an alias into its canonical name.
const CANONICAL: &str = "canonical.";

/// Starts a server that appends each UDP query to `questions`, and returns its address.
pub(super) async fn start(records: Records, manner: ServerMode, questions: Arc<Mutex<Vec<Vec<u8>>>>) -> SocketAddr {
    loop {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("the loopback is there");
        let address = socket.local_addr().expect("it is bound");
        if manner == ServerMode::Truncates {
            let listener = match TcpListener::bind(address).await {
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => continue,
                bound => bound.expect("the loopback is there"),
            };
            let records = records.clone();
            runner::task::spawn(async move {
                while let Ok((stream, _)) = listener.accept().await {
                    runner::task::spawn(serve_tcp(stream, records.clone()));
                }
            });
        }
        runner::task::spawn(serve(socket, records, manner, questions));
        return address;
    }
}

/// Answers length-prefixed queries until the client closes the connection.
async fn serve_tcp(mut stream: TcpStream, records: Records) -> io::Result<()> {
    loop {
        let mut question = vec![0; usize::from(stream.read_u16().await?)];
        stream.read_exact(&mut question).await?;
        for answer in answers(&question, &records, ServerMode::Plain) {
            let length = (answer.len() as u16).to_be_bytes();
            stream.write_all(&[&length[..], &answer].concat()).await?;
        }
    }
}

/// Encodes a record of class IN with a TTL of 60 seconds.
fn encode_record(owner: &[u8], kind: u16, data: &[u8]) -> Vec<u8> {
    let length = (data.len() as u16).to_be_bytes();
    [owner, &kind.to_be_bytes(), &[0, 1, 0, 0, 0, 60], &length, data].concat()
}

async fn serve(socket: UdpSocket, records: Records, manner: ServerMode, questions: Arc<Mutex<Vec<Vec<u8>>>>) {
    let mut buffer = [0; 2048];
    while let Ok((length, from)) = socket.recv_from(&mut buffer).await {
        let question = &buffer[..length];
        questions
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(question.to_vec());
        for answer in answers(question, &records, manner) {
            let _ = socket.send_to(&answer, from).await;
        }
    }
}

/// The name, the type and the end of a question.
fn parsed(question: &[u8]) -> Option<(String, u16, usize)> {
    let (mut labels, mut at) = (Vec::new(), QUESTION);
    loop {
        let length = usize::from(*question.get(at)?);
        at += 1;
        if length == 0 {
            break;
        }
        labels.push(String::from_utf8_lossy(question.get(at..at + length)?).to_ascii_lowercase());
        at += length;
    }
    let kind = u16::from_be_bytes([*question.get(at)?, *question.get(at + 1)?]);
    Some((labels.join("."), kind, at + 4))
}

fn name(name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    for label in name.split('.').filter(|label| !label.is_empty()) {
        bytes.push(label.len() as u8);
        bytes.extend(label.bytes());
    }
    bytes.push(0);
    bytes
}

/// Encodes a name, with a pointer for a last label that it shares with the question.
fn compressed(text: &str, asked: &str) -> Vec<u8> {
    let last = asked.rsplit('.').next().unwrap_or_default();
    match text.strip_suffix(last) {
        Some(first) if first.ends_with('.') && !last.is_empty() => {
            let at = QUESTION + asked.len() - last.len();
            let mut bytes = name(first);
            bytes.pop();
            bytes.extend((0xc000 | at as u16).to_be_bytes());
            bytes
        }
        _ => name(text),
    }
}

/// Returns the messages sent in response to a query.
fn answers(question: &[u8], records: &Records, manner: ServerMode) -> Vec<Vec<u8>> {
    let Some((asked, kind, end)) = parsed(question) else {
        return Vec::new();
    };
    let Some(question) = question.get(..end) else {
        return Vec::new();
    };
    let listed = asked.strip_prefix(CANONICAL).unwrap_or(&asked);
    let of_name = records.iter().filter(|(name, _)| name.eq_ignore_ascii_case(listed));
    let of_name: Vec<&Record> = of_name.map(|(_, record)| record).collect();
    let mut body = Vec::new();
    let mut count = 0_u16;
    let mut truncated = false;
    let mut owner = match manner {
        ServerMode::Compressed => (0xc000 | QUESTION as u16).to_be_bytes().to_vec(),
        _ => name(&asked),
    };
    // RFC 2782 forbids aliases as SRV targets.
    let is_target = records
        .iter()
        .any(|(_, record)| matches!(record, Record::Srv((.., target)) if *target == asked));
    if manner == ServerMode::Cname && listed == asked && !is_target {
        let canonical = name(&format!("{CANONICAL}{asked}"));
        body = encode_record(&owner, 5, &canonical);
        (owner, count) = (canonical, 1);
    }
    let mut offsets = VecMap::new();
    for record in &of_name {
        let (of, data) = match record {
            Record::Address(IpAddr::V4(address)) => (1_u16, address.octets().to_vec()),
            Record::Address(IpAddr::V6(address)) => (28, address.octets().to_vec()),
            Record::Srv((priority, weight, port, target)) => {
                let mut data = [*priority, *weight, *port].map(u16::to_be_bytes).concat();
                data.extend(if manner == ServerMode::Compressed {
                    // A repeated target points at its first occurrence, which may end in a pointer
                    // too.
                    let here = end + body.len() + owner.len() + 10 + data.len();
                    match *offsets.entry(target).or_insert(here) {
                        first if first < here => (0xc000 | first as u16).to_be_bytes().to_vec(),
                        _ => compressed(target, &asked),
                    }
                } else {
                    name(target)
                });
                (33, data)
            }
        };
        if of != kind {
            continue;
        }
        let record = encode_record(&owner, of, &data);
        if manner == ServerMode::Truncates && end + body.len() + record.len() > MAX_UDP_BYTES {
            truncated = true;
            break;
        }
        count += 1;
        body.extend(record);
    }
    let code = match manner {
        ServerMode::Fails(code) => code,
        ServerMode::RefusesUnknownNames if of_name.is_empty() => 5,
        _ if of_name.is_empty() => 3,
        _ => 0,
    };
    let message = |id: [u8; 2], code: u8, count: u16, body: &[u8]| {
        let counts = [1, count, 0, 0].map(u16::to_be_bytes).concat();
        let flags = [if truncated { 0x83 } else { 0x81 }, 0x80 | code];
        [&id[..], &flags, &counts, &question[QUESTION..], body].concat()
    };
    let id = [question[0], question[1]];
    match manner {
        ServerMode::Silent => Vec::new(),
        ServerMode::Foreign => {
            let (high, low) = ([id[0] ^ 0x55, id[1]], [id[0], id[1] ^ 0x55]);
            let stray = encode_record(&owner, 1, &[192, 0, 2, 1]);
            let mut cut = message(high, 0, 0, &[]);
            cut[2] |= 0x02; // TC
            vec![
                message(high, 3, 0, &[]),
                message(low, 0, 1, &stray),
                message(low, 2, 0, &[]),
                cut,
                message(id, code, count, &body),
            ]
        }
        ServerMode::AdditionalRecords => {
            body.extend(encode_record(&name("test"), 2, &name("ns.test")));
            body.extend(encode_record(&name("ns.test"), 1, &[192, 0, 2, 53]));
            let mut response = message(id, code, count, &body);
            response[2] |= 0x04; // AA
            response[3] &= 0x7f; // no RA
            (response[9], response[11]) = (1, 1); // NSCOUNT, ARCOUNT
            vec![response]
        }
        _ => vec![message(id, code, count, &body)],
    }
}
