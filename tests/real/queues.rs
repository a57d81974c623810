//! ex18 against Redis 8.8.0 and RabbitMQ 4.2.5. Sources: Redis's stream commands and AMQP 0-9-1.

use std::collections::HashMap;

use ex18::{RabbitConnection, RedisStreams, StreamEntry};
use rand::{Rng, SeedableRng, rngs::StdRng};
use serde_json::{Value, json};

use crate::servers::{Server, items, run};

/// Runs a Redis command. Returns `None` for an error reply.
async fn command(redis: &Server, command: &str) -> Option<Value> {
    let arguments = format!("-e -2 --json -p {} {command}", redis.address.port());
    let reply = run("redis-cli", &Vec::from_iter(arguments.split(' ')))
        .await
        .ok()?;
    Some(serde_json::from_str(&reply).expect("redis-cli prints JSON"))
}

/// Formats entries as Redis does.
fn entries(entries: &[StreamEntry]) -> Value {
    entries
        .iter()
        .map(|entry| json!([entry.id, ["n", entry.fields["n"]]]))
        .collect()
}

/// Formats the reply to a read of the stream `s`.
fn read_reply(read: &[StreamEntry]) -> Value {
    if read.is_empty() {
        Value::Null
    } else {
        json!([["s", entries(read)]])
    }
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn random_stream_commands_agree_with_redis() {
    let redis = Server::start("exec redis-server --bind 127.0.0.1 --port $PORT --save ''").await;
    let streams = RedisStreams::new();
    let mut random = StdRng::seed_from_u64(0);
    let mut known = Vec::new();
    for round in 0..400 {
        let mut pick = || match random.gen_range(0..5) {
            0 => "abc".to_owned(),
            age => known
                .iter()
                .nth_back(age - 1)
                .map_or("0".to_owned(), String::clone),
        };
        let (a, b) = (pick(), pick());
        let group = ["g", "h"][random.gen_range(0..2)];
        let consumer = ["x", "y"][random.gen_range(0..2)];
        let (text, ours) = match random.gen_range(0..7) {
            0 => {
                let id = streams
                    .xadd("s", [("n".to_owned(), round.to_string())].into())
                    .await
                    .unwrap();
                known.push(id.clone());
                (format!("XADD s {id} n {round}"), Ok(json!(id)))
            }
            1 => (
                format!("XGROUP CREATE s {group} {a}"),
                streams
                    .xgroup_create("s", group, &a)
                    .await
                    .map(|()| json!("OK")),
            ),
            2 => (
                format!("XACK s {group} {a} {b}"),
                streams.xack("s", group, &[&a, &b]).await.map(Value::from),
            ),
            3 => (
                format!("XCLAIM s {group} {consumer} 0 {a} {b}"),
                streams
                    .xclaim("s", group, consumer, &[&a, &b])
                    .await
                    .map(|claimed| entries(&claimed)),
            ),
            4 => (
                format!("XREAD COUNT 2 STREAMS s {a}"),
                streams
                    .xread(&["s"], &[&a], Some(2))
                    .await
                    .map(|mut read| read_reply(&read.pop().unwrap_or_default().1)),
            ),
            _ => (
                format!("XREADGROUP GROUP {group} {consumer} COUNT 2 STREAMS s >"),
                streams
                    .xreadgroup(group, consumer, "s", Some(2))
                    .await
                    .map(|read| read_reply(&read)),
            ),
        };
        assert_eq!(ours.ok(), command(&redis, &text).await, "{text}");
        let pending = command(&redis, &format!("XPENDING s {group} - + 1000"))
            .await
            .map(|rows| {
                let mut pending = HashMap::<String, Vec<String>>::new();
                for row in items(&rows) {
                    let [id, owner] = [0, 1].map(|column| row[column].as_str().unwrap().to_owned());
                    pending.entry(owner).or_default().push(id);
                }
                pending
            });
        assert_eq!(
            streams
                .xinfo_group("s", group)
                .await
                .ok()
                .map(|info| info.pending),
            pending,
            "after {text}"
        );
    }
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn queues_agree_with_rabbitmq_except_as_stated() {
    // Erlang would otherwise leave a port mapper of its own running.
    let epmd = Server::start("exec epmd -address 127.0.0.1 -port $PORT").await;
    let script = format!(
        "export ERL_EPMD_PORT={} RABBITMQ_NODENAME=example@localhost RABBITMQ_NODE_IP_ADDRESS=127.0.0.1 \
         RABBITMQ_NODE_PORT=$PORT RABBITMQ_DIST_PORT=$PORT2 RABBITMQ_MNESIA_BASE=$HOME/data \
         RABBITMQ_LOG_BASE=$HOME RABBITMQ_ENABLED_PLUGINS_FILE=$HOME/plugins \
         ERL_FLAGS='-kernel inet_dist_use_interface {{127,0,0,1}}'; exec rabbitmq-server",
        epmd.address.port()
    );
    let rabbit = Server::start(&script).await;
    let real = run(
        "python",
        &[
            "-c",
            include_str!("rabbit.py"),
            &rabbit.address.port().to_string(),
        ],
    )
    .await;
    let real: Value = serde_json::from_str(&real.unwrap()).unwrap();

    let channel = RabbitConnection::connect("")
        .await
        .unwrap()
        .create_channel();
    for number in 0..5 {
        channel.queue_declare("q").await.unwrap();
        channel.basic_publish("", "q", &[number]).await.unwrap();
    }
    let first = channel.basic_consume("q", "first").await.unwrap();
    let second = channel.basic_consume("q", "second").await.unwrap();
    let mut held = Vec::new();
    for _ in 0..3 {
        held.extend(first.next().await);
    }
    first.basic_ack(&held[1]).await.unwrap();
    drop(first);
    for _ in 0..3 {
        held.extend(second.next().await);
    }
    assert_eq!(
        Value::from_iter(held.iter().map(|message| message.payload[0])),
        real["order"]
    );
    assert_eq!(real["unknown exchange"], 404);
    assert!(channel.basic_publish("none", "q", b"").await.is_err());
    assert_eq!(real["consume undeclared"], 404);
    assert!(channel.basic_consume("none", "third").await.is_err());

    // The statement lists these two differences.
    assert_eq!(real["publish undeclared"], 200);
    assert_eq!(real["kept"], 0);
    assert!(channel.basic_publish("", "none", b"").await.is_err());
    assert_eq!(real["double ack"], 406);
    second.basic_ack(&held[3]).await.unwrap();
    assert!(second.basic_ack(&held[3]).await.is_err());
    assert!(second.basic_ack(&held[4]).await.is_ok());
}
