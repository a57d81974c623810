//! Active health checks.

use crate::*;
use tonic_health::pb::{
    HealthCheckRequest, health_check_response::ServingStatus, health_client::HealthClient,
};

async fn probe(check: &HealthCheckDef) -> Option<bool> {
    Some(match check {
        HealthCheckDef::Http {
            url,
            method,
            expected_status,
            ..
        } => {
            let client = reqwest::Client::builder().no_proxy().build().ok()?;
            let reply = client
                .request(method.parse().ok()?, url)
                .send()
                .await
                .ok()?;
            reply.status().as_u16() == *expected_status
        }
        HealthCheckDef::Tcp { address, .. } => {
            tokio::net::TcpStream::connect(address).await.is_ok()
        }
        HealthCheckDef::Grpc {
            address, service, ..
        } => {
            let uri = format!("http://{}", address.trim_start_matches("http://"));
            let channel = tonic::transport::Endpoint::from_shared(uri)
                .ok()?
                .connect()
                .await
                .ok()?;
            let request = HealthCheckRequest {
                service: service.clone().unwrap_or_default(),
            };
            let reply = HealthClient::new(channel).check(request).await.ok()?;
            reply.get_ref().status() == ServingStatus::Serving
        }
        HealthCheckDef::Ttl { .. } => true,
    })
}

/// Keeps a service's status current for as long as it is registered.
pub async fn monitor(
    store: Weak<Mutex<Store>>,
    lease: LeaseId,
    checks: Vec<HealthCheckDef>,
    period: Duration,
) {
    use HealthCheckDef::*;
    loop {
        let mut status = ServiceStatus::Passing;
        for check in &checks {
            let (Http { timeout, .. }
            | Tcp { timeout, .. }
            | Grpc { timeout, .. }
            | Ttl { timeout }) = check;
            if tokio::time::timeout(*timeout, probe(check)).await != Ok(Some(true)) {
                status = ServiceStatus::Critical;
            }
        }
        {
            let Some(store) = store.upgrade() else { return };
            let mut store = store.lock().unwrap();
            let Some(service) = store.services.get_mut(&lease) else {
                return;
            };
            service.status = status;
        }
        tokio::time::sleep(period).await;
    }
}
