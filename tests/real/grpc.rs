//! ex08 against grpcurl 1.9.3. Sources: gRPC's reflection and health checking protocols.

use std::sync::Arc;

use ex08::{GrpcServerBuilder, GrpcServerConfig, MetricsCollector, MetricsInterceptor};
use tokio::sync::mpsc;
use tonic::Code;

use crate::servers::run;

/// Forwards the code of each recorded call.
struct Codes(mpsc::UnboundedSender<Code>);

impl MetricsCollector for Codes {
    fn record_request(&self, _method: &str, status: Code, _duration_ms: u64) {
        let _ = self.0.send(status);
    }

    fn increment_active_requests(&self) {}

    fn decrement_active_requests(&self) {}
}

#[tokio::test]
#[ignore = "use tests/real/run"]
async fn grpcurl_calls_every_method_and_sees_the_recorded_code() {
    let (sender, mut recorded) = mpsc::unbounded_channel();
    let config = GrpcServerConfig {
        listen_addr: "127.0.0.1:0".to_owned(),
        ..GrpcServerConfig::default()
    };
    let metrics = MetricsInterceptor::new(Arc::new(Codes(sender)));
    let server = GrpcServerBuilder::new(config)
        .with_interceptor(metrics)
        .build()
        .await
        .unwrap();
    let address = server.local_addr().to_string();
    tokio::spawn(server.serve());
    let call = async |method: &str, data: &str| {
        run("grpcurl", &["-plaintext", "-d", data, &address, method]).await
    };

    assert!(
        call("grpc.health.v1.Health/Check", "{}")
            .await
            .unwrap()
            .contains("\"SERVING\"")
    );
    for (method, data, code) in [
        ("CreateTask", r#"{"title":"a"}"#, Code::Ok),
        ("GetTask", r#"{"id":"unknown"}"#, Code::NotFound),
        ("ImportTasks", r#"{"title":"b"} {}"#, Code::InvalidArgument),
        ("ListTasks", "{}", Code::Ok),
        (
            "StreamUpdates",
            r#"{"id":"task-1"} {"id":"unknown"}"#,
            Code::NotFound,
        ),
        (
            "StreamUpdates",
            r#"{"id":"task-1","status":"COMPLETED"}"#,
            Code::Ok,
        ),
        ("WatchTask", r#"{"id":"task-1"}"#, Code::Ok),
    ] {
        match call(&format!("taskservice.TaskService/{method}"), data).await {
            Ok(_) => assert_eq!(code, Code::Ok, "{method}"),
            Err(output) => assert!(
                output.contains(&format!("Code: {code:?}")),
                "{method}: {output}"
            ),
        }
        assert_eq!(recorded.try_recv(), Ok(code), "{method}");
    }
}
