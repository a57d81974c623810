//! ex09 against etcd 3.4.16. Source: etcd's v3 API (`rpc.proto`), through its JSON gateway.

use std::time::Duration;

use base64::{Engine, prelude::BASE64_STANDARD as BASE64};
use ex09::{
    Compare, CompareResult, CompareTarget, GetOptions, PutOptions, RegistryConfig, ServiceRegistry,
    Transaction, TxnOp, TxnOpResponse,
};
use rand::{Rng, SeedableRng, rngs::StdRng};
use serde_json::{Value, json};

use crate::servers::{Server, items};

/// Reads a 64-bit field, which the gateway writes as a string and omits if it is zero.
fn number(value: &Value) -> u64 {
    value
        .as_str()
        .map_or(0, |text| text.parse().expect("a number"))
}

/// Encodes an operation for etcd. The only prefix in use is `/`.
fn encode(operation: &TxnOp) -> Value {
    let end = |prefix: bool| BASE64.encode(if prefix { "0" } else { "" });
    match operation {
        TxnOp::Put { key, value, .. } => {
            json!({ "request_put": { "key": BASE64.encode(key), "value": BASE64.encode(value) } })
        }
        TxnOp::Delete { key, prefix } => {
            json!({ "request_delete_range": { "key": BASE64.encode(key), "range_end": end(*prefix) } })
        }
        TxnOp::Get { key, options } => json!({ "request_range": {
            "key": BASE64.encode(key), "range_end": end(options.prefix), "revision": options.revision.unwrap_or(0),
        } }),
    }
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn random_transactions_agree_with_etcd() {
    let etcd = Server::etcd().await;
    let registry = ServiceRegistry::new(RegistryConfig::default());
    // An empty etcd is at revision 1.
    registry
        .put("unread", Vec::new(), PutOptions::default())
        .await
        .unwrap();
    let mut random = StdRng::seed_from_u64(0);
    for round in 0..300 {
        let latest = registry.current_revision().await;
        let key = ["/a", "/ab", "/b"][random.gen_range(0..3)].to_owned();
        let version = random.gen_range(0..6);
        let write = match random.gen_range(0..10) {
            0 => TxnOp::Delete {
                key: "/".to_owned(),
                prefix: true,
            },
            1 | 2 => TxnOp::Delete {
                key: key.clone(),
                prefix: false,
            },
            _ => TxnOp::Put {
                key: key.clone(),
                value: round.to_string().into(),
                options: PutOptions::default(),
            },
        };
        let reads = [None, Some(latest), Some(random.gen_range(1..=latest))].map(|revision| {
            let prefix = random.gen_bool(0.5);
            TxnOp::Get {
                key: if prefix { "/" } else { &key }.to_owned(),
                options: GetOptions {
                    prefix,
                    revision,
                    ..GetOptions::default()
                },
            }
        });
        let (success, failure) = ([&[write][..], &reads].concat(), reads.to_vec());
        let request = json!({
            "compare": [{ "key": BASE64.encode(&key), "target": "VERSION", "result": "LESS", "version": version }],
            "success": Vec::from_iter(success.iter().map(encode)),
            "failure": Vec::from_iter(failure.iter().map(encode)),
        });
        let compare = vec![Compare {
            key,
            target: CompareTarget::Version(version),
            result: CompareResult::Less,
        }];
        let ours = registry
            .txn(Transaction {
                compare,
                success,
                failure,
            })
            .await
            .unwrap();
        let real = etcd.post("kv/txn", request.clone()).await.unwrap();
        assert_eq!(ours.succeeded, real["succeeded"] == true, "{request}");
        assert_eq!(
            ours.revision,
            number(&real["header"]["revision"]),
            "{request}"
        );
        assert_eq!(ours.responses.len(), items(&real["responses"]).len());
        for (ours, real) in ours.responses.iter().zip(items(&real["responses"])) {
            match ours {
                TxnOpResponse::Put(_) => assert!(real["response_put"].is_object()),
                TxnOpResponse::Delete(ours) => {
                    assert_eq!(
                        ours.deleted as u64,
                        number(&real["response_delete_range"]["deleted"])
                    )
                }
                TxnOpResponse::Get(ours) => {
                    let kvs = ours.kvs.iter().map(|kv| {
                        json!({
                            "key": BASE64.encode(&kv.key),
                            "value": BASE64.encode(&kv.value),
                            "version": kv.version.to_string(),
                            "create_revision": kv.create_revision.to_string(),
                            "mod_revision": kv.mod_revision.to_string(),
                        })
                    });
                    assert_eq!(
                        Vec::from_iter(kvs),
                        items(&real["response_range"]["kvs"]),
                        "{request}"
                    );
                }
            }
        }
    }
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn etcd_differs_as_the_statement_says() {
    let etcd = Server::etcd().await;
    let config = RegistryConfig::default();
    let registry = ServiceRegistry::new(config.clone());
    let (key, value) = (BASE64.encode("k"), BASE64.encode("v"));
    let put = |lease, ignore_value| {
        registry.put(
            "k",
            b"v".to_vec(),
            PutOptions {
                lease,
                ignore_value,
                ..PutOptions::default()
            },
        )
    };

    let first = etcd
        .post("kv/put", json!({ "key": key, "value": value, "lease": 0 }))
        .await
        .unwrap();
    assert!(put(Some(0), false).await.is_err());

    let second = etcd
        .post("kv/put", json!({ "key": key, "ignore_value": true }))
        .await
        .unwrap();
    assert!(number(&second["header"]["revision"]) > number(&first["header"]["revision"]));
    let with_value = json!({ "key": key, "value": value, "ignore_value": true });
    assert_eq!(etcd.post("kv/put", with_value).await, Err(400));
    assert_eq!(
        put(None, false).await.unwrap().revision,
        put(None, true).await.unwrap().revision
    );

    assert_eq!(
        etcd.post("lease/grant", json!({ "TTL": 1 })).await.unwrap()["TTL"],
        "2"
    );
    let lease = registry.lease_grant(Duration::from_secs(1)).await.unwrap();
    assert_eq!(
        registry
            .lease_info(lease)
            .await
            .unwrap()
            .granted_ttl
            .as_secs(),
        config.min_lease_ttl_secs
    );
}
