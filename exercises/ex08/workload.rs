//! The measured workload: unary calls over the loopback.

use ex08::proto::CreateTaskRequest;
use ex08::proto::GetTaskRequest;
use ex08::proto::task_service_client::TaskServiceClient;
use ex08::{GrpcServerBuilder, GrpcServerConfig};
use runner::aio::{Flavor, Runtime};
use runner::{Work, polling};
use std::net::TcpListener;
use tonic::transport::Channel;

runner::workloads! { unary }

/// Reads one of a few tasks, `size` times.
fn unary(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::CurrentThread);
    let (mut client, ids) = runtime.block_on(async {
        let mut client = start_server().await;
        let mut ids = Vec::new();
        for title in ["learn", "teach", "grade"] {
            let request = CreateTaskRequest {
                title: title.to_owned(),
                ..CreateTaskRequest::default()
            };
            let made = client.create_task(request).await.expect("a task");
            ids.push(made.into_inner().id);
        }
        (client, ids)
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut sum = 0;
            for at in 0..size {
                let id = ids[at % ids.len()].clone();
                let answer = client.get_task(GetTaskRequest { id }).await;
                sum += answer.map_or(0, |task| 1 + u64::from(task.get_ref().title.as_bytes()[0]));
            }
            sum
        })
    })
}

/// Starts a server on a free port, and returns a client.
async fn start_server() -> TaskServiceClient<Channel> {
    let listener = TcpListener::bind("127.0.0.1:0").expect("the loopback");
    let address = listener.local_addr().expect("an address");
    drop(listener);

    let config = GrpcServerConfig {
        listen_addr: address.to_string(),
        enable_reflection: false,
        enable_health_check: false,
        ..GrpcServerConfig::default()
    };
    let server = GrpcServerBuilder::new(config).build().await.expect("`build` failed");
    runner::task::spawn(server.serve());

    for _ in polling::polls() {
        if let Ok(client) = TaskServiceClient::connect(format!("http://{address}")).await {
            return client;
        }
        tokio::time::sleep(polling::INTERVAL).await;
    }
    panic!("no server listens at `listen_addr`");
}
