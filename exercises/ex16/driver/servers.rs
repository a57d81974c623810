//! Starts servers.

use std::sync::Arc;
use std::sync::atomic::{AtomicU16, AtomicU32, Ordering};
use std::time::Duration;

use ex16::{Server, ServerBuilder, UserService, UserServiceServer};
use ex16_protocol::{Port, UserNumber};
use runner::{std_hooks, trace};

use super::calls::plain_request;
use super::users::new_service;
use super::{Driver, let_tasks_run};

/// Returns an unused loopback address, because servers may last as long as the process.
pub(super) fn new_address() -> String {
    // Even with a fifth digit, these ports are below the ports of outgoing connections.
    const FIRST_PORT: u32 = 1024;
    const PORTS: u32 = 2250;
    static NEXT: AtomicU32 = AtomicU32::new(0);

    let number = NEXT.fetch_add(1, Ordering::Relaxed);
    format!("127.0.0.{}:{}", 1 + number / PORTS, FIRST_PORT + number % PORTS)
}

/// Returns an unused port above the ports of outgoing connections.
pub(super) fn new_high_port() -> u16 {
    static NEXT: AtomicU16 = AtomicU16::new(u16::MAX);

    NEXT.fetch_sub(1, Ordering::Relaxed)
}

/// Returns a new service with the given `users`, and records their IDs.
fn service_with(driver: &mut Driver, users: &[UserNumber]) -> UserServiceServer {
    let service = new_service(&driver.runtime);
    for &user in users {
        let result = driver.runtime.block_on(service.create_user(plain_request(user)));
        // Only the ID matters here. The script checks the user with a later lookup.
        let _ = driver.ids.record(user, result);
    }
    service
}

/// Calls `serve` in a task, because `serve` may return at once or run for as long as the server.
/// Returns false if `serve` fails.
fn start(driver: &mut Driver, port: Port, build: impl FnOnce() -> ServerBuilder) -> bool {
    let address = driver.address(port);
    trace::local(format_args!(":{port}"), "serve");

    driver.runtime.block_on(async {
        let server = build();
        let serving = runner::task::spawn(async move { server.serve(&address).await.is_ok() });
        let_tasks_run().await;

        // A paused clock advances only once the server's tasks are idle, whatever the load. The
        // runner must know of the pause, so that a loop of `yield_now` in `serve` counts as idle.
        tokio::time::pause();
        let _paused = std_hooks::set_clock_paused(true);
        let result = tokio::time::timeout(Duration::from_secs(1), serving).await;
        tokio::time::resume();
        match result {
            Ok(finished) => finished.expect("`serve` panicked"),
            Err(_still_serving) => {
                driver.starting.push(port);
                true
            }
        }
    })
}

/// Starts a server whose service has the given `users`.
pub(super) fn serve(driver: &mut Driver, port: Port, users: &[UserNumber]) -> bool {
    let service = service_with(driver, users);
    start(driver, port, || Server::builder().add_service(service))
}

/// Starts a server with the service that the script has called directly.
pub(super) fn serve_service(driver: &mut Driver, port: Port) -> bool {
    let service = driver.service.take().and_then(Arc::into_inner);
    let service = service.unwrap_or_else(|| new_service(&driver.runtime));
    start(driver, port, || Server::builder().add_service(service))
}

/// Like [`serve`], but adds `others` other services before the user service, and as many after it.
pub(super) fn serve_among_others(driver: &mut Driver, port: Port, users: &[UserNumber], others: u16) -> bool {
    let service = service_with(driver, users);
    start(driver, port, || {
        let mut builder = Server::builder();
        for _ in 0..others {
            builder = builder.add_service(1_u8);
        }
        builder = builder.add_service(service);
        for _ in 0..others {
            builder = builder.add_service("text");
        }
        builder
    })
}

/// Starts a server without services.
pub(super) fn serve_nothing(driver: &mut Driver, port: Port) -> bool {
    start(driver, port, Server::builder)
}

/// Starts a server whose only service is no user service.
pub(super) fn serve_others(driver: &mut Driver, port: Port) -> bool {
    start(driver, port, || Server::builder().add_service(1_u8))
}
