//! The public checks: examples of the requirements.

use ex29::{ConsulClient, ConsulServiceConfig, DnsServiceDiscovery, EtcdClient, EtcdServiceRegistry, UnifiedDiscovery};

fn etcd() -> EtcdClient {
    EtcdClient::new(vec!["localhost:2379".into()])
}

/// Returns an instance of the service `name` at 10.0.0.2:81, without a check.
fn instance_of(name: &str) -> ConsulServiceConfig {
    ConsulServiceConfig {
        name: name.to_owned(),
        id: format!("{name}-1"),
        address: "10.0.0.2".to_owned(),
        port: 81,
        tags: Vec::new(),
        check: None,
    }
}

/// R1: `put` succeeds.
#[tokio::test]
async fn test_etcd_put() {
    let client = EtcdClient::new(vec!["localhost:2379".into()]);
    let result = client.put("key", "value").await;
    assert!(result.is_ok());
}

/// R1: `get` succeeds for a missing key.
#[tokio::test]
async fn test_etcd_get() {
    let client = EtcdClient::new(vec!["localhost:2379".into()]);
    let result = client.get("key").await;
    assert!(result.is_ok());
}

/// R4: `healthy_services` succeeds for an unknown service.
#[tokio::test]
async fn test_consul_rs() {
    let client = ConsulClient::new("localhost:8500");
    let services = client.healthy_services("my-service").await;
    assert!(services.is_ok());
}

/// R6: `discover_srv` succeeds without a name server.
#[tokio::test]
async fn test_dns_based() {
    let dns = DnsServiceDiscovery::new("service.local");
    let endpoints = dns.discover_srv("web").await;
    assert!(endpoints.is_ok());
}

/// R6: `kubernetes_dns` gives `service.namespace.svc.cluster.local`.
#[test]
fn test_kubernetes_dns() {
    let dns_name = DnsServiceDiscovery::kubernetes_dns("api", "production");
    assert_eq!(dns_name, "api.production.svc.cluster.local");
}

/// R7: `UnifiedDiscovery::discover` finds the host of the simulated DNS, even if Consul has none.
#[tokio::test]
async fn test_unified_discovery() {
    let discovery = UnifiedDiscovery::new()
        .with_consul("localhost:8500")
        .with_dns("cluster.local");

    let results = discovery.discover("my-service").await;
    assert!(!results.is_empty());
}

/// R1: `get` returns the value that `put` has written.
#[tokio::test]
async fn test_etcd_put_then_get() {
    let client = etcd();
    client.put("colour", "blue").await.unwrap();
    client.put("shape", "round").await.unwrap();
    assert_eq!(client.get("colour").await.unwrap().as_deref(), Some("blue"));
}

/// R1: `watch` succeeds.
#[tokio::test]
async fn test_etcd_watch() {
    let client = etcd();
    client.put("watched", "value").await.unwrap();
    assert!(client.watch("watched").await.is_ok());
}

/// R1: `put_with_lease` writes its value exactly if it returns `Ok`.
#[tokio::test]
async fn test_etcd_put_with_lease() {
    let client = etcd();
    client.put("leased", "old").await.unwrap();

    let is_accepted = client.put_with_lease("leased", "new", 3600).await.is_ok();
    let expected = if is_accepted { "new" } else { "old" };
    assert_eq!(client.get("leased").await.unwrap().as_deref(), Some(expected));
}

/// R2: `get_prefix` returns the keys under the prefix.
#[tokio::test]
async fn test_etcd_get_prefix() {
    let client = etcd();
    client.put("/colours/sky", "blue").await.unwrap();
    client.put("/shapes/sun", "round").await.unwrap();

    let found = client.get_prefix("/colours/").await.unwrap();
    assert_eq!(found, [("/colours/sky".to_owned(), "blue".to_owned())]);
}

/// R3: `discover` finds the addresses from `register`, and the keys that were already in etcd.
#[tokio::test]
async fn test_etcd_registry() {
    let client = etcd();
    client.put("/apps/db/10.0.0.1:80", "10.0.0.1:80").await.unwrap();
    let registry = EtcdServiceRegistry::new(client, "/apps");
    registry.register("db", "10.0.0.2:80").await.unwrap();

    let mut found = registry.discover("db").await.unwrap();
    found.sort();
    assert_eq!(found, ["10.0.0.1:80", "10.0.0.2:80"]);
}

/// R4: `healthy_services` returns an instance that `register_service` added without a check.
#[tokio::test]
async fn test_consul_register() {
    let client = ConsulClient::new("localhost:8500");
    client.register_service(instance_of("cache")).await.unwrap();

    let healthy = client.healthy_services("cache").await.unwrap();
    assert_eq!(healthy.len(), 1);
    assert_eq!((healthy[0].address.as_str(), healthy[0].port), ("10.0.0.2", 81));
}

/// R5: `kv_put` returns `true`, and `kv_get` then returns the bytes.
#[tokio::test]
async fn test_consul_kv() {
    let client = ConsulClient::new("localhost:8500");
    assert!(client.kv_put("mode", b"blue").await.unwrap());
    assert_eq!(client.kv_get("mode").await.unwrap(), Some(b"blue".to_vec()));
}

/// R6: `discover_srv` finds a simulated host for any service.
#[tokio::test]
async fn test_discover_srv_finds_a_host() {
    let dns = DnsServiceDiscovery::new("service.local");
    assert!(!dns.discover_srv("web").await.unwrap().is_empty());
}

/// R6: `discover_a` finds a simulated address for any service.
#[tokio::test]
async fn test_discover_a_finds_an_address() {
    let dns = DnsServiceDiscovery::new("service.local");
    assert!(!dns.discover_a("web").await.unwrap().is_empty());
}

/// R6: `kubernetes_dns` uses both of its arguments.
#[test]
fn test_kubernetes_dns_of_another_service() {
    let dns_name = DnsServiceDiscovery::kubernetes_dns("mail", "staging");
    assert_eq!(dns_name, "mail.staging.svc.cluster.local");
}

/// R7: without a backend, `UnifiedDiscovery::discover` finds nothing.
#[tokio::test]
async fn test_unified_discovery_without_backends() {
    assert!(UnifiedDiscovery::new().discover("my-service").await.is_empty());
}

/// R7: `UnifiedDiscovery::discover` reports each DNS endpoint as `host:port`.
#[tokio::test]
async fn test_unified_discovery_reports_dns_endpoints() {
    let discovery = UnifiedDiscovery::new().with_dns("cluster.local");
    let found = discovery.discover("my-service").await;
    assert!(!found.is_empty());

    let dns = DnsServiceDiscovery::new("cluster.local");
    for endpoint in dns.discover_srv("my-service").await.unwrap_or_default() {
        let address = format!("{}:{}", endpoint.address, endpoint.port);
        // An IPv6 address may be in brackets.
        let bracketed = std::net::SocketAddr::new(endpoint.address, endpoint.port).to_string();
        let is_found = found.contains(&address) || found.contains(&bracketed);
        assert!(is_found, "{address} is not in {found:?}");
    }
}

/// R7: `UnifiedDiscovery::discover` finds the host of the simulated DNS, even if etcd has none.
#[tokio::test]
async fn test_unified_discovery_with_etcd() {
    let discovery = UnifiedDiscovery::new()
        .with_etcd(vec!["localhost:2379".into()])
        .with_dns("cluster.local");
    assert!(!discovery.discover("my-service").await.is_empty());
}

/// R11: `UnifiedDiscovery::discover` joins the service's addresses from the given clients.
#[tokio::test]
async fn test_unified_discovery_joins_given_clients() {
    let etcd = etcd();
    etcd.put("/apps/mail/10.0.0.1:80", "10.0.0.1:80").await.unwrap();
    etcd.put("/apps/mailer/10.0.0.3:80", "10.0.0.3:80").await.unwrap();
    let consul = ConsulClient::new("localhost:8500");
    consul.register_service(instance_of("mail")).await.unwrap();

    let discovery = UnifiedDiscovery::new()
        .with_etcd_client(etcd, "/apps")
        .with_consul_client(consul);
    let mut found = discovery.discover("mail").await;
    found.sort();
    assert_eq!(found, ["10.0.0.1:80", "10.0.0.2:81"]);
}

/// R1: the errors are declared as in the statement.
#[test]
fn test_errors_are_declared() {
    use ex29::{ConsulError, DnsError, EtcdError};

    let _ = [EtcdError::ConnectionFailed, EtcdError::KeyNotFound, EtcdError::Timeout];
    let _ = [ConsulError::ConnectionFailed, ConsulError::NotFound];
    let _ = [DnsError::NotFound, DnsError::Timeout];
}
