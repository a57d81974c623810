//! What could be timed: questions to a service with many users. No budget uses it: the exercise is about what a call means, not
//! about what it costs.

use ex16::{CreateUserRequest, GetUserRequest, Request, UserService, UserServiceServer};
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { ask }

/// Asks for the last of `size` users.
fn ask(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::CurrentThread);
    let service = runtime.block_on(async { UserServiceServer::new() });
    let mut last = String::new();
    for number in 0..size.max(1) {
        let creation = CreateUserRequest {
            name: "somebody".to_owned(),
            email: format!("{number}@example.com"),
        };
        let answer = runtime.block_on(service.create_user(Request::new(creation)));
        last = answer.map_or(last, |answer| answer.into_inner().user.id);
    }
    runner::work(move || {
        let question = GetUserRequest { user_id: last.clone() };
        let answer = runtime.block_on(service.get_user(Request::new(question)));
        answer.map_or(0, |answer| u64::from(answer.into_inner().user.is_some()))
    })
}
