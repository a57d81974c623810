//! Calls through `LoggingInterceptor` and `MetricsInterceptor`, without the hooks of the extension.

use super::tasks::{call, create_any, titled};
use super::{Client, await_response, client, config, start, start_built, wait_for};
use ex08::{GrpcServerBuilder, LoggingInterceptor, MetricsCollector, MetricsInterceptor};
use ex08_protocol::{Input, Method};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;
use tonic::Request;
use tonic::metadata::MetadataValue;

/// Counts reports. The statement does not say which method of the collector reports a call.
#[derive(Default)]
struct Reports(AtomicUsize);

impl Reports {
    /// Waits for a report, and starts the count again. Returns whether a report has come.
    async fn take(&self) -> bool {
        let has_report = async {
            while self.0.swap(0, SeqCst) == 0 {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        wait_for(has_report).await.is_some()
    }
}

impl MetricsCollector for Reports {
    fn record_request(&self, _method: &str, _status: tonic::Code, _duration_ms: u64) {
        self.0.fetch_add(1, SeqCst);
    }

    fn increment_active_requests(&self) {
        self.0.fetch_add(1, SeqCst);
    }

    fn decrement_active_requests(&self) {}
}

/// Starts a server with both interceptors. Returns its collector, and a client.
async fn observed_server() -> (Arc<Reports>, Client) {
    let reports = Arc::new(Reports::default());
    let config = config();
    let builder = GrpcServerBuilder::new(config.clone())
        .with_interceptor(LoggingInterceptor::new())
        .with_interceptor(MetricsInterceptor::new(Arc::<Reports>::clone(&reports)));
    (reports, client(start_built(builder, &config).await))
}

/// Returns for each of the `calls` whether it is reported, and ends as it does without
/// interceptors.
pub(super) async fn observe(calls: Vec<(Method, Input)>) -> Vec<bool> {
    let mut plain_client = client(start(config()).await);
    let plain_id = create_any(&plain_client).await;
    let (reports, mut client) = observed_server().await;
    let id = create_any(&client).await;
    reports.take().await;

    let mut results = Vec::new();
    for (method, input) in calls {
        let is_valid = input == Input::Valid;
        let expected = call(&mut plain_client, method, &plain_id, is_valid).await.err();
        let actual = call(&mut client, method, &id, is_valid).await.err();
        results.push(reports.take().await && actual == expected);
    }
    results
}

/// Returns for each of the `values` whether a creation that has the value in its metadata succeeds,
/// and is reported.
pub(super) async fn observe_headers(values: Vec<String>) -> Vec<bool> {
    let (reports, mut client) = observed_server().await;

    let mut results = Vec::new();
    for value in values {
        let mut request = Request::new(titled("learn".into()));
        let metadata = request.metadata_mut();
        metadata.insert_bin("x-trace-bin", MetadataValue::from_bytes(value.as_bytes()));
        for key in ["authorization", "x-request-id"] {
            metadata.insert(key, value.parse().expect("a header value"));
        }

        let has_passed = await_response(client.create_task(request)).await.is_ok();
        results.push(reports.take().await && has_passed);
    }
    results
}
