//! ex29's clients and stand-in HTTP server against etcd 3.4.16 and Consul 1.7.3.
//!
//! Sources: etcd's gRPC gateway, Consul's HTTP API and RFC 9112.

use ex29::{
    ConsulClient, ConsulError, ConsulServiceConfig, EtcdClient, EtcdError, HealthCheck,
    HealthStatus,
};
use ex29_protocol::Answer;
use rand::{Rng, SeedableRng, rngs::StdRng};
use serde_json::json;

use crate::http_server;
use crate::servers::{Server, TIMEOUT, http};

/// Runs a fixed pseudo-random sequence of calls and returns their results.
async fn etcd_history(client: &EtcdClient) -> Vec<String> {
    let mut random = StdRng::seed_from_u64(0);
    let (mut lease, mut history) = (12345, Vec::new());
    for _ in 0..300 {
        let key = ["/a", "/a/b", "/a0", "/é ?"][random.gen_range(0..4)];
        let value = ["", "1", "é"][random.gen_range(0..3)];
        history.push(match random.gen_range(0..10) {
            0 => format!("put {key}: {:?}", client.put(key, value).await),
            1 | 2 => format!(
                "leased put {key}: {:?}",
                client.put_with_lease(key, value, lease).await
            ),
            3 => format!("get {key}: {:?}", client.get(key).await),
            4 => format!("prefix {key}: {:?}", client.get_prefix(key).await),
            5 => format!("all: {:?}", client.get_prefix("").await),
            6 => format!("delete {key}: {:?}", client.delete(key).await),
            7 => format!("renew: {:?}", client.keep_alive(lease).await),
            8 => format!("revoke: {:?}", client.revoke_lease(lease).await),
            _ => {
                lease = client.grant_lease(3600).await.expect("a lease");
                continue;
            }
        });
    }
    history
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn the_in_memory_store_agrees_with_etcd() {
    let etcd = Server::etcd().await;
    let (ours, real) = (
        EtcdClient::new(Vec::new()),
        EtcdClient::http(vec![etcd.address.to_string()], TIMEOUT),
    );
    for (ours, real) in etcd_history(&ours)
        .await
        .into_iter()
        .zip(etcd_history(&real).await)
    {
        assert_eq!(ours, real);
    }
    assert_eq!(
        etcd.post("kv/range", json!({ "key": "", "range_end": "AA==" }))
            .await,
        Err(400)
    );
    // The statement lists this difference.
    assert_eq!(real.put_with_lease("k", "v", 0).await, Ok(()));
    assert_eq!(
        ours.put_with_lease("k", "v", 0).await,
        Err(EtcdError::LeaseNotFound)
    );
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn the_in_memory_catalog_agrees_with_consul() {
    let consul = Server::consul().await;
    let (ours, real) = (
        ConsulClient::new(""),
        ConsulClient::http(&consul.address.to_string(), None, TIMEOUT),
    );
    for client in [&ours, &real] {
        for (key, value) in [
            ("a/b", &[0, 159, 255][..]),
            ("é ?", b"x"),
            ("empty", b""),
            ("large", &[7; 9000]),
        ] {
            assert_eq!(client.kv_get(key).await, Ok(None));
            assert_eq!(client.kv_put(key, value).await, Ok(true));
            assert_eq!(client.kv_get(key).await, Ok(Some(value.to_vec())));
        }
        let failing = HealthCheck {
            http: None,
            tcp: Some("127.0.0.1:1".to_owned()),
            interval: TIMEOUT,
            timeout: TIMEOUT,
        };
        for (id, port, check) in [
            ("a", 1, None),
            ("a", 2, None),
            ("b /é", 3, None),
            ("c", 4, Some(failing)),
        ] {
            let config = ConsulServiceConfig {
                name: "web".to_owned(),
                id: id.to_owned(),
                address: "127.0.0.1".to_owned(),
                port,
                tags: vec!["v1".to_owned()],
                check,
            };
            client.register_service(config).await.unwrap();
        }
        let ports = async |name| {
            Vec::from_iter(
                client
                    .healthy_services(name)
                    .await
                    .unwrap()
                    .iter()
                    .map(|service| service.port),
            )
        };
        assert_eq!(ports("web").await, [2, 3]);
        client.deregister_service("b /é").await.unwrap();
        assert_eq!(ports("web").await, [2]);
        assert!(ports("we").await.is_empty());
    }
    // The statement lists these two differences.
    assert_eq!(
        ours.deregister_service("unknown").await,
        Err(ConsulError::NotFound)
    );
    assert_eq!(real.deregister_service("unknown").await, Ok(()));
    assert_eq!(ours.update_check("c", HealthStatus::Passing).await, Ok(()));
    assert_eq!(
        real.update_check("c", HealthStatus::Passing).await,
        Err(ConsulError::Refused(500))
    );
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn the_stand_in_frames_responses_like_etcd_and_consul() {
    let (etcd, consul) = (Server::etcd().await, Server::consul().await);
    // The real servers use chunks only for large bodies.
    for (size, chunked) in [(4, false), (8000, true)] {
        let body = "A".repeat(size);
        etcd.post("kv/put", json!({ "key": "aw==", "value": body }))
            .await
            .unwrap();
        http(consul.address, "PUT /v1/kv/k HTTP/1.0", &body, false).await;
        let stand_in = http_server::Server::start(Some(Answer {
            status: 200,
            body,
            chunked,
        }))
        .await;
        for (real, request, body) in [
            (&etcd, "POST /v3/kv/range", r#"{"key":"aw=="}"#),
            (&consul, "GET /v1/kv/k", ""),
        ] {
            for version in ["HTTP/1.0", "HTTP/1.1", "HTTP/1.1\r\nHost: localhost"] {
                let head = format!("{request} {version}");
                let framing = async |address| {
                    let head = http(address, &head, body, false).await.head;
                    (
                        head[..12].to_owned(),
                        head.contains("transfer-encoding: chunked"),
                    )
                };
                assert_eq!(
                    framing(stand_in.address).await,
                    framing(real.address).await,
                    "{head}, {size} bytes"
                );
            }
        }
    }
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn half_closing_cancels_a_request_to_etcd() {
    let (etcd, stand_in) = (Server::etcd().await, http_server::Server::start(None).await);
    for address in [etcd.address, stand_in.address] {
        // etcd sometimes finishes before it notices the close.
        let mut statuses = Vec::new();
        for _ in 0..20 {
            statuses.push(
                http(
                    address,
                    "POST /v3/kv/put HTTP/1.0",
                    r#"{"key":"aw=="}"#,
                    true,
                )
                .await
                .status,
            );
        }
        assert!(statuses.contains(&408), "{statuses:?}");
    }
}
