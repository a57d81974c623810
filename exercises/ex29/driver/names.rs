//! A name server on the loopback.

use super::{
    dns_failure, memory,
    remote::{LONG, SHORT, soon},
};
use ex29::DnsServiceDiscovery;
use ex29_protocol::{Failure, Manner, Place, Record, Records, Wanted};
use runner::block_on;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use tokio::net::UdpSocket;

/// Where the question begins in a message, and so its name.
const QUESTION: usize = 12;

/// Asks a name server that has such records, and says what it was asked.
pub(super) fn ask(
    wanted: Wanted,
    service: &str,
    records: Records,
    manner: Manner,
) -> (Vec<Vec<u8>>, Result<Vec<Place>, Failure>) {
    block_on(async {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("the loopback is there");
        let address = socket.local_addr().expect("it is bound");
        let questions = Arc::new(Mutex::new(Vec::new()));
        tokio::spawn(serve(socket, records, manner, Arc::clone(&questions)));
        let time = if manner == Manner::Silent { SHORT } else { LONG };
        let found = soon(found(wanted, service, address, time)).await.flatten();
        let questions = questions.lock().unwrap_or_else(PoisonError::into_inner).clone();
        (questions, found)
    })
}

async fn found(wanted: Wanted, service: &str, server: SocketAddr, time: Duration) -> Result<Vec<Place>, Failure> {
    let dns = DnsServiceDiscovery::with_server("test", server, time);
    match wanted {
        Wanted::Srv => {
            let found = DnsServiceDiscovery::discover_srv(&dns, service).await;
            found.map(memory::places).map_err(dns_failure)
        }
        Wanted::A => {
            let found = DnsServiceDiscovery::discover_a(&dns, service).await;
            let place = |address: IpAddr| (address, 0, 0, 0);
            let places = |found: Vec<IpAddr>| found.into_iter().map(place).collect();
            found.map(places).map_err(dns_failure)
        }
    }
}

async fn serve(socket: UdpSocket, records: Records, manner: Manner, questions: Arc<Mutex<Vec<Vec<u8>>>>) {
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

/// A name whose last label is that of the question: a pointer to it takes its place.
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

/// What is answered to a question.
fn answers(question: &[u8], records: &Records, manner: Manner) -> Vec<Vec<u8>> {
    let Some((asked, kind, end)) = parsed(question) else {
        return Vec::new();
    };
    let Some(question) = question.get(..end) else {
        return Vec::new();
    };
    let of_name = records.iter().filter(|(name, _)| name.eq_ignore_ascii_case(&asked));
    let of_name: Vec<&Record> = of_name.map(|(_, record)| record).collect();
    let mut body = Vec::new();
    let mut count = 0_u16;
    for record in &of_name {
        let (of, data) = match record {
            Record::Address(IpAddr::V4(address)) => (1_u16, address.octets().to_vec()),
            Record::Address(IpAddr::V6(address)) => (28, address.octets().to_vec()),
            Record::Srv((priority, weight, port, target)) => {
                let mut data = [*priority, *weight, *port].map(u16::to_be_bytes).concat();
                data.extend(if manner == Manner::Compressed {
                    compressed(target, &asked)
                } else {
                    name(target)
                });
                (33, data)
            }
        };
        if of != kind {
            continue;
        }
        count += 1;
        body.extend(match manner {
            Manner::Compressed => (0xc000 | QUESTION as u16).to_be_bytes().to_vec(),
            _ => name(&asked),
        });
        body.extend(of.to_be_bytes());
        body.extend([0, 1, 0, 0, 0, 60]);
        body.extend((data.len() as u16).to_be_bytes());
        body.extend(data);
    }
    let code = match manner {
        Manner::Fails => 2,
        _ if of_name.is_empty() => 3,
        _ => 0,
    };
    let message = |id: [u8; 2], code: u8, count: u16, body: &[u8]| {
        let counts = [1, count, 0, 0].map(u16::to_be_bytes).concat();
        [&id[..], &[0x81, 0x80 | code], &counts, &question[QUESTION..], body].concat()
    };
    let id = [question[0], question[1]];
    match manner {
        Manner::Silent => Vec::new(),
        Manner::Foreign => {
            let other = [question[0] ^ 0x55, question[1]];
            vec![message(other, 3, 0, &[]), message(id, code, count, &body)]
        }
        _ => vec![message(id, code, count, &body)],
    }
}
