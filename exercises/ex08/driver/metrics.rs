//! Metrics and the `completed` hook.

use super::tasks::{call, create_any, update, update_message};
use super::watches::watch;
use super::{Client, client, config, from_tonic, lock, start_built, wait_for};
use ex08::{GrpcServerBuilder, Interceptor, MetricsCollector, MetricsInterceptor};
use ex08_protocol::{Code, Input, Method, Metrics, State};
use runner::sorting::sort;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tonic::{Request, Response, Status};

#[derive(Default)]
struct Collector {
    recorded: Mutex<Vec<(String, Code)>>,
    active: AtomicI64,
    /// Whether [`Completions`] rejects requests.
    rejects: AtomicBool,
}

impl Collector {
    /// Waits until at most `limit` requests are active, and returns their number. A call may end
    /// after the client has its response.
    async fn settle(&self, limit: i64) -> i64 {
        let few_enough = async {
            while self.active.load(SeqCst) > limit {
                tokio::time::sleep(Duration::from_millis(1)).await;
            }
        };
        wait_for(few_enough).await;
        self.active.load(SeqCst)
    }

    /// Waits until no request is active, and returns the sorted records.
    async fn final_metrics(&self) -> Metrics {
        let active = self.settle(0).await;
        let mut recorded = lock(&self.recorded).clone();
        sort(&mut recorded);
        Metrics { recorded, active }
    }
}

impl MetricsCollector for Collector {
    fn record_request(&self, method: &str, status: tonic::Code, _duration_ms: u64) {
        lock(&self.recorded).push((method.to_owned(), from_tonic(status)));
    }

    fn increment_active_requests(&self) {
        self.active.fetch_add(1, SeqCst);
    }

    fn decrement_active_requests(&self) {
        self.active.fetch_sub(1, SeqCst);
    }
}

/// Records each call of the `completed` hook next to the metrics.
struct Completions(Arc<Collector>);

impl Interceptor for Completions {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        if self.0.rejects.load(SeqCst) {
            return Err(Status::permission_denied("rejected"));
        }
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "completions"
    }

    fn completed(&self, method: &str, status: tonic::Code, _duration: Duration) {
        lock(&self.0.recorded).push((format!("completed {method}"), from_tonic(status)));
    }
}

/// Starts a server with a `MetricsInterceptor` and then [`Completions`]. Returns their collector,
/// and a client.
async fn measured_server() -> (Arc<Collector>, Client) {
    let collector = Arc::new(Collector::default());
    let config = config();
    let builder = GrpcServerBuilder::new(config.clone())
        .with_interceptor(MetricsInterceptor::new(Arc::<Collector>::clone(&collector)))
        .with_interceptor(Completions(Arc::clone(&collector)));
    (collector, client(start_built(builder, &config).await))
}

/// Creates a task on a server with metrics, makes the `calls`, and returns what was recorded.
pub(super) async fn metrics(calls: Vec<(Method, Input)>) -> Metrics {
    let (collector, mut client) = measured_server().await;
    let id = create_any(&client).await;

    for (method, input) in calls {
        collector.rejects.store(input == Input::Rejected, SeqCst);
        let is_valid = input != Input::Invalid;
        let _ = call(&mut client, method, &id, is_valid).await;
    }
    collector.final_metrics().await
}

/// Opens a watch and drops it. Returns the number of active requests before the drop, and the
/// metrics of `WatchTask` after it.
pub(super) async fn abandon_watch() -> (i64, Metrics) {
    let (collector, client) = measured_server().await;
    let id = create_any(&client).await;

    let stream = watch(client.clone(), id.clone()).await;
    let active_before = collector.settle(1).await;
    drop(stream);

    // A server may notice the drop only when it next sends an event.
    update(client.clone(), vec![update_message(id, State::InProgress); 4]).await;

    let mut metrics = collector.final_metrics().await;
    metrics.recorded.retain(|(method, _)| method.ends_with("WatchTask"));
    (active_before, metrics)
}
