//! The timed workload: lookups in a service with many users.

use ex16::{CreateUserRequest, GetUserRequest, Request, UserService, UserServiceServer};
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { get_user }

/// The number of users that one measurement gets.
const LOOKUPS: usize = 4;

/// Gets evenly spaced users out of `size`, and sums the lengths of their e-mails.
fn get_user(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let service = runtime.block_on(async { UserServiceServer::new() });
    let ids = runtime.block_on(create_users(&service, size));

    runner::work(move || {
        runtime.block_on(async {
            let mut sum = 0;
            for lookup in 0..LOOKUPS {
                let user_id = ids[lookup * size / LOOKUPS].clone();
                let result = service.get_user(Request::new(GetUserRequest { user_id })).await;
                let user = result.expect("get_user failed").into_inner().user;
                sum += user.map_or(0, |user| user.email.len() as u64);
            }
            sum
        })
    })
}

/// Creates `count` users, and returns their IDs.
async fn create_users(service: &UserServiceServer, count: usize) -> Vec<String> {
    let mut ids = Vec::new();
    for number in 0..count {
        let request = Request::new(CreateUserRequest {
            name: "Alice".to_owned(),
            email: format!("{number}@example.com"),
        });
        let response = service.create_user(request).await.expect("create_user failed");
        ids.push(response.into_inner().user.id);
    }
    ids
}
