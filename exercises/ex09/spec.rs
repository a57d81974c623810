//! The public tests of EX09.

use ex09::{
    Compare, CompareResult, CompareTarget, GetOptions, HealthCheckDef, KeyValue, PutOptions, RegistryConfig,
    RegistryError, ServiceRegistration, ServiceRegistry, Transaction, TxnOp, WatchEvent, WatchOptions,
};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

/// How long a watch may take on a machine that is busy with other things.
const TIMEOUT: Duration = Duration::from_secs(4);

fn registry() -> ServiceRegistry {
    ServiceRegistry::new(RegistryConfig::default())
}

async fn put(registry: &ServiceRegistry, key: &str, value: &str) -> u64 {
    let written = registry
        .put(key, value.as_bytes().to_vec(), PutOptions::default())
        .await;
    written.unwrap().revision
}

async fn read(registry: &ServiceRegistry, key: &str) -> KeyValue {
    let found = registry.get(key, GetOptions::default()).await;
    let found = found.expect("the key should exist");
    assert_eq!(found.kvs.len(), 1);
    found.kvs[0].clone()
}

/// Returns the default options, changed by `set`.
fn with(set: impl FnOnce(&mut GetOptions)) -> GetOptions {
    let mut options = GetOptions::default();
    set(&mut options);
    options
}

/// The state after a commit.
fn at(revision: u64) -> GetOptions {
    with(|get| get.revision = Some(revision))
}

/// Returns a transaction without a failure branch.
fn when(compare: Vec<Compare>, success: Vec<TxnOp>) -> Transaction {
    Transaction {
        compare,
        success,
        failure: vec![],
    }
}

fn compare(key: &str, target: CompareTarget, result: CompareResult) -> Compare {
    Compare {
        key: key.to_owned(),
        target,
        result,
    }
}

fn write(key: &str, value: &str) -> TxnOp {
    TxnOp::Put {
        key: key.to_owned(),
        value: value.as_bytes().to_vec(),
        options: PutOptions::default(),
    }
}

/// R1: `get` returns the value that `put` has written.
#[tokio::test]
async fn test_basic_put_get() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    registry
        .put("/services/api", b"v1".to_vec(), PutOptions::default())
        .await
        .unwrap();

    let response = registry.get("/services/api", GetOptions::default()).await.unwrap();
    assert_eq!(response.kvs.len(), 1);
    assert_eq!(response.kvs[0].value, b"v1");
}

/// R6: a prefix selects the keys that start with it.
#[tokio::test]
async fn test_prefix_query() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    registry
        .put("/services/api/1", b"a".to_vec(), PutOptions::default())
        .await
        .unwrap();
    registry
        .put("/services/api/2", b"b".to_vec(), PutOptions::default())
        .await
        .unwrap();
    registry
        .put("/services/web/1", b"c".to_vec(), PutOptions::default())
        .await
        .unwrap();

    let response = registry
        .get(
            "/services/api/",
            GetOptions {
                prefix: true,
                ..Default::default()
            },
        )
        .await
        .unwrap();
    assert_eq!(response.kvs.len(), 2);
}

/// R1: `delete` counts the deleted key, for which `get` then gives `KeyNotFound`.
#[tokio::test]
async fn test_delete_key() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    registry
        .put("/key", b"value".to_vec(), PutOptions::default())
        .await
        .unwrap();

    let response = registry.delete("/key", false).await.unwrap();
    assert_eq!(response.deleted, 1);

    let get = registry.get("/key", GetOptions::default()).await;
    assert!(matches!(get, Err(RegistryError::KeyNotFound(_))));
}

/// R10: `lease_info` lists the key of a lease, and `lease_revoke` deletes that key.
#[tokio::test]
async fn test_lease_lifecycle() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    let lease_id = registry.lease_grant(Duration::from_secs(60)).await.unwrap();

    registry
        .put(
            "/ephemeral",
            b"data".to_vec(),
            PutOptions {
                lease: Some(lease_id),
                ..Default::default()
            },
        )
        .await
        .unwrap();

    let info = registry.lease_info(lease_id).await.unwrap();
    assert_eq!(info.keys.len(), 1);
    assert!(info.keys.contains(&"/ephemeral".to_string()));

    registry.lease_revoke(lease_id).await.unwrap();

    let get = registry.get("/ephemeral", GetOptions::default()).await;
    assert!(matches!(get, Err(RegistryError::KeyNotFound(_))));
}

/// R8: a watch delivers a later write to its key.
#[tokio::test]
async fn test_watch_events() {
    let registry = Arc::new(ServiceRegistry::new(RegistryConfig::default()));
    let registry_clone = registry.clone();

    let mut watch = registry
        .watch(
            "/watched",
            WatchOptions {
                start_revision: None,
                prefix: false,
                prev_kv: false,
                filters: vec![],
            },
        )
        .await
        .unwrap();

    tokio::spawn(async move {
        tokio::time::sleep(Duration::from_millis(10)).await;
        registry_clone
            .put("/watched", b"new".to_vec(), PutOptions::default())
            .await
            .unwrap();
    });

    let response = tokio::time::timeout(TIMEOUT, watch.next())
        .await
        .expect("timeout")
        .expect("no event");

    assert_eq!(response.events.len(), 1);
    assert!(matches!(response.events[0], WatchEvent::Put(_)));
}

/// R7: `txn` runs `success` if its comparison holds.
#[tokio::test]
async fn test_transaction_success() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    registry
        .put("/counter", b"0".to_vec(), PutOptions::default())
        .await
        .unwrap();

    let txn = Transaction {
        compare: vec![Compare {
            key: "/counter".to_string(),
            target: CompareTarget::Value(b"0".to_vec()),
            result: CompareResult::Equal,
        }],
        success: vec![TxnOp::Put {
            key: "/counter".to_string(),
            value: b"1".to_vec(),
            options: PutOptions::default(),
        }],
        failure: vec![],
    };

    let response = registry.txn(txn).await.unwrap();
    assert!(response.succeeded);

    let get = registry.get("/counter", GetOptions::default()).await.unwrap();
    assert_eq!(get.kvs[0].value, b"1");
}

/// R11: `register_service` returns a lease above 0, and `discover` then finds the service.
#[tokio::test]
async fn test_service_registration() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    let registration = ServiceRegistration {
        id: "api-1".to_string(),
        name: "api".to_string(),
        namespace: "default".to_string(),
        address: "10.0.0.1".to_string(),
        port: 8080,
        tags: vec!["v1".to_string(), "primary".to_string()],
        metadata: HashMap::new(),
        health_checks: vec![HealthCheckDef::Ttl {
            timeout: Duration::from_secs(30),
        }],
        weight: 100,
    };

    let lease = registry.register_service(registration).await.unwrap();
    assert!(lease > 0);

    let services = registry.discover("api", "default").await.unwrap();
    assert_eq!(services.len(), 1);
    assert_eq!(services[0].id, "api-1");
}

/// R11: `discover_with_filters` keeps exactly the services that have the requested tag.
#[tokio::test]
async fn test_service_discovery_with_tags() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    for i in 0..3 {
        let tags = if i % 2 == 0 {
            vec!["v1".to_string()]
        } else {
            vec!["v2".to_string()]
        };
        let registration = ServiceRegistration {
            id: format!("api-{i}"),
            name: "api".to_string(),
            namespace: "default".to_string(),
            address: format!("10.0.0.{i}"),
            port: 8080,
            tags,
            metadata: HashMap::new(),
            health_checks: vec![],
            weight: 100,
        };
        registry.register_service(registration).await.unwrap();
    }

    let v1_services = registry
        .discover_with_filters("api", "default", &["v1".to_string()], None)
        .await
        .unwrap();

    assert_eq!(v1_services.len(), 2);
}

/// R4: revisions rise, and an earlier revision can still be read.
#[tokio::test]
async fn test_revision_ordering() {
    let registry = ServiceRegistry::new(RegistryConfig::default());

    let r1 = registry
        .put("/a", b"1".to_vec(), PutOptions::default())
        .await
        .unwrap()
        .revision;
    let r2 = registry
        .put("/b", b"2".to_vec(), PutOptions::default())
        .await
        .unwrap()
        .revision;
    let r3 = registry
        .put("/a", b"3".to_vec(), PutOptions::default())
        .await
        .unwrap()
        .revision;

    assert!(r1 < r2);
    assert!(r2 < r3);

    let old = registry
        .get(
            "/a",
            GetOptions {
                revision: Some(r1),
                ..Default::default()
            },
        )
        .await
        .unwrap();
    assert_eq!(old.kvs[0].value, b"1");
}

/// R7: `CompareTarget` has its five variants.
#[test]
fn test_compare_target_variants() {
    let targets = vec![
        CompareTarget::Version(1),
        CompareTarget::CreateRevision(10),
        CompareTarget::ModRevision(20),
        CompareTarget::Value(vec![1, 2, 3]),
        CompareTarget::Lease(12345),
    ];

    for target in targets {
        match target {
            CompareTarget::Version(v) => assert!(v > 0),
            CompareTarget::CreateRevision(r) => assert!(r > 0),
            CompareTarget::ModRevision(r) => assert!(r > 0),
            CompareTarget::Value(v) => assert!(!v.is_empty()),
            CompareTarget::Lease(l) => assert!(l > 0),
        }
    }
}

/// R7: `txn` compares the field that `CompareTarget` names.
#[tokio::test]
async fn test_comparisons() {
    let registry = registry();
    let created = put(&registry, "/k", "a").await;
    put(&registry, "/else", "x").await;
    let modified = put(&registry, "/k", "b").await;

    use CompareTarget::{CreateRevision, ModRevision, Value, Version};
    let version = read(&registry, "/k").await.version;
    let holds = [
        (Version(version), Version(version + 1)),
        (CreateRevision(created), CreateRevision(modified)),
        (ModRevision(modified), ModRevision(created)),
        (Value(b"b".to_vec()), Value(b"a".to_vec())),
    ];
    for (right, wrong) in holds {
        for (target, result, expected) in [
            (right.clone(), CompareResult::Equal, true),
            (right, CompareResult::NotEqual, false),
            (wrong.clone(), CompareResult::Equal, false),
            (wrong, CompareResult::NotEqual, true),
        ] {
            let question = compare("/k", target, result);
            let answer = registry
                .txn(when(vec![question.clone()], vec![]))
                .await
                .is_ok_and(|response| response.succeeded);
            assert_eq!(answer, expected, "{question:?}");
        }
    }
}

/// R3: `version` counts the writes of its own key.
#[tokio::test]
async fn test_versions() {
    let registry = registry();
    put(&registry, "/k", "1").await;
    let first = read(&registry, "/k").await.version;

    put(&registry, "/other", "1").await;
    put(&registry, "/k", "2").await;
    put(&registry, "/k", "3").await;
    assert_eq!(read(&registry, "/k").await.version, first + 2);
}

/// R10: `lease_keepalive` renews a lease and reports its ID.
#[tokio::test]
async fn test_lease_keepalive() {
    let registry = registry();
    let lease = registry.lease_grant(Duration::from_secs(3600)).await.unwrap();
    assert_eq!(registry.lease_keepalive(lease).await.unwrap().id, lease);
}

/// R5: after `compact`, `get` refuses older revisions and still reads later revisions.
#[tokio::test]
async fn test_compaction() {
    let registry = registry();
    let first = put(&registry, "/a", "1").await;
    let second = put(&registry, "/b", "1").await;
    let third = put(&registry, "/a", "2").await;
    registry.compact(second).await.unwrap();

    match registry.get("/a", at(first)).await {
        Err(RegistryError::RevisionCompacted { requested, compact }) => {
            assert_eq!((requested, compact), (first, second))
        }
        other => panic!("expected `RevisionCompacted`, got {other:?}"),
    }
    assert_eq!(registry.get("/a", at(third)).await.unwrap().kvs[0].value, b"2");
    assert_eq!(registry.get("/b", at(third)).await.unwrap().kvs[0].value, b"1");
}

/// R12: `txn` is atomic, so tasks that increment a counter lose no increment.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn test_concurrent_increments() {
    let registry = Arc::new(registry());
    put(&registry, "/counter", "0").await;
    let tasks: Vec<_> = (0..8)
        .map(|_| tokio::spawn(increment(Arc::clone(&registry), 25)))
        .collect();
    for task in tasks {
        task.await.expect("a task panicked");
    }
    let kv = read(&registry, "/counter").await;
    assert_eq!(kv.value, b"200");
}

/// Increments the counter `times` times by compare-and-swap.
async fn increment(registry: Arc<ServiceRegistry>, times: u32) {
    for _ in 0..times {
        loop {
            let kv = read(&registry, "/counter").await;
            let count: u32 = String::from_utf8(kv.value).unwrap().parse().unwrap();
            let last = CompareTarget::ModRevision(kv.mod_revision);
            let unchanged = compare("/counter", last, CompareResult::Equal);
            let more = write("/counter", &(count + 1).to_string());
            let answer = registry.txn(when(vec![unchanged], vec![more])).await;
            if !matches!(answer, Err(RegistryError::TxnFailed)) && answer.unwrap().succeeded {
                break;
            }
            tokio::task::yield_now().await;
        }
    }
}

/// R1: `Internal`, `Grpc`, `compact_revision` and `ignore_lease` are declared as in the API.
#[test]
fn test_remaining_items_are_declared() {
    let _ = RegistryError::Internal(String::new());
    let _ = HealthCheckDef::Grpc {
        address: String::new(),
        service: None,
        timeout: TIMEOUT,
    };
    let _: fn(ex09::WatchResponse) -> u64 = |response| response.compact_revision;
    assert!(!PutOptions::default().ignore_lease);
}
