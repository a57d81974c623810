//! ex29's resolver and stand-in name server against dnsmasq 2.90. Sources: RFC 1035 and RFC 2782.

use std::net::SocketAddr;
use std::sync::Arc;

use ex29::{DnsError, DnsServiceDiscovery};
use ex29_protocol::{Record, ServerMode};
use tokio::net::UdpSocket;

use crate::name_server;
use crate::servers::{Server, TIMEOUT};

/// Sends a UDP query. Returns the TC bit, the response code and the type of the first answer.
async fn query(server: SocketAddr, name: &str, kind: u8) -> (bool, u8, Option<u8>) {
    let mut question = vec![0, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
    for label in name.split('.') {
        question.push(label.len() as u8);
        question.extend(label.bytes());
    }
    question.extend([0, 0, kind, 0, 1]);
    let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
    socket
        .send_to(&question, server)
        .await
        .expect("the query is sent");
    let mut bytes = [0; 512];
    let received = tokio::time::timeout(TIMEOUT, socket.recv(&mut bytes)).await;
    received.expect("the server answers").expect("a datagram");
    let answer = &bytes[question.len()..];
    let owner_length = if answer[0] >= 0xc0 { 2 } else { name.len() + 2 };
    (
        bytes[2] & 2 != 0,
        bytes[3] & 15,
        (bytes[7] > 0).then(|| answer[owner_length + 1]),
    )
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn the_resolver_and_the_stand_in_agree_with_dnsmasq() {
    let mut script =
        "exec dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --bind-interfaces \
        --listen-address=127.0.0.1 --port=$PORT --local=/test/ --host-record=host.test,10.0.0.1 \
        --cname=alias.test,host.test"
            .to_owned();
    let host = [10, 0, 0, 1].into();
    let mut records = ["host.test", "alias.test"]
        .map(|name| (name.to_owned(), Record::Address(host)))
        .to_vec();
    for (service, targets) in [
        ("many", &["host.test"; 20][..]),
        ("mixed", &["host.test", "host.example", "gone.test"]),
    ] {
        for (port, target) in (1..).zip(targets) {
            let name = format!("_{service}._tcp.test");
            script += &format!(" --srv-host={name},{target},{port},{port},5");
            records.push((name, Record::Srv((port, 5, port, (*target).to_owned()))));
        }
    }
    let dnsmasq = Server::start(&script).await;
    let stand_in = |manner| name_server::start(records.clone(), manner, Arc::default());
    for (manner, name, kind) in [
        (ServerMode::Plain, "host.test", 1),
        (ServerMode::Plain, "host.test", 33),
        (ServerMode::Plain, "gone.test", 1),
        (ServerMode::Compressed, "_mixed._tcp.test", 33),
        (ServerMode::Cname, "alias.test", 1),
        (ServerMode::Truncates, "_many._tcp.test", 33),
        (ServerMode::RefusesUnknownNames, "host.example", 1),
    ] {
        let real = query(dnsmasq.address, name, kind).await;
        assert_eq!(
            query(stand_in(manner).await, name, kind).await,
            real,
            "{manner:?} {name}"
        );
    }
    let client = |address| DnsServiceDiscovery::with_server("test", address, TIMEOUT);
    let real = client(dnsmasq.address);
    assert_eq!(real.discover_a("alias").await, Ok(vec![host]));
    assert_eq!(real.discover_a("gone").await, Err(DnsError::NotFound));
    for (manner, service, count) in [
        (ServerMode::Truncates, "many", 20),
        (ServerMode::RefusesUnknownNames, "mixed", 1),
    ] {
        let endpoints = real.discover_srv(service).await.unwrap();
        assert_eq!(endpoints.len(), count);
        assert_eq!(
            client(stand_in(manner).await).discover_srv(service).await,
            Ok(endpoints)
        );
    }
}
