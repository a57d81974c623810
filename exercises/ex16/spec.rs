//! The public tests of EX16.

use std::time::Duration;

use ex16::{
    Code, CreateUserRequest, GetUserRequest, Request, Server, Status, User, UserService, UserServiceClient,
    UserServiceServer,
};

fn creation(name: &str, email: &str) -> Request<CreateUserRequest> {
    Request::new(CreateUserRequest {
        name: name.to_string(),
        email: email.to_string(),
    })
}

fn get_request(user_id: &str) -> Request<GetUserRequest> {
    Request::new(GetUserRequest {
        user_id: user_id.to_string(),
    })
}

/// R4: `get_user` finds the user that `create_user` has returned.
#[tokio::test]
async fn test_create_and_get_user() {
    let server = UserServiceServer::new();
    let created = server.create_user(creation("Alice", "a@b.com")).await.unwrap();
    assert_eq!(created.get_ref().user.name, "Alice");

    let found = server.get_user(get_request(&created.get_ref().user.id)).await.unwrap();
    assert!(found.get_ref().user.is_some());
}

/// R5: `get_user` gives `NotFound` for an unknown ID.
#[tokio::test]
async fn test_user_not_found() {
    let server = UserServiceServer::new();
    let status = server.get_user(get_request("none")).await.unwrap_err();
    assert_eq!(status.code(), Code::NotFound);
}

/// R2: `Request::metadata` shows a value only once the value was inserted through `metadata_mut`.
#[test]
fn test_metadata() {
    let mut request = get_request("1");
    assert!(request.metadata().get("auth").is_none());

    request.metadata_mut().insert("auth", "Bearer token");
    assert_eq!(request.metadata().get("auth").unwrap(), "Bearer token");
}

/// R3: `Status::not_found` and `Status::invalid_argument` have the codes that they are named after.
#[test]
fn test_status_codes() {
    assert_eq!(Status::not_found("x").code(), Code::NotFound);
    assert_eq!(Status::invalid_argument("y").code(), Code::InvalidArgument);
}

/// R7: `connect` succeeds without a server, and keeps its `endpoint`.
#[tokio::test]
async fn test_client_connect() {
    let client = UserServiceClient::connect("http://localhost:50051").await.unwrap();
    assert!(!client.endpoint.is_empty());
}

/// R3: `Status::new` keeps its code and message.
#[test]
fn test_status_message() {
    let status = Status::new(Code::Unavailable, "try again");
    assert_eq!((status.code(), status.message()), (Code::Unavailable, "try again"));
}

/// R5: `create_user` gives `InvalidArgument` for an empty name.
#[tokio::test]
async fn test_nameless_user() {
    let server = UserServiceServer::new();
    let status = server.create_user(creation("", "a@b.com")).await.unwrap_err();
    assert_eq!(status.code(), Code::InvalidArgument);
}

/// R7: a client gets a user from the service of a server.
#[tokio::test]
async fn test_client_calls_the_server() {
    const RETRIES: usize = 100;
    const RETRY_INTERVAL: Duration = Duration::from_millis(20);

    let service = UserServiceServer::new();
    let created = service.create_user(creation("Alice", "a@b.com")).await.unwrap();
    let id = created.into_inner().user.id;
    tokio::spawn(Server::builder().add_service(service).serve("127.0.0.1:9016"));
    tokio::time::sleep(RETRY_INTERVAL).await;

    let mut found = get_remote_user("http://127.0.0.1:9016", &id).await;
    for _ in 0..RETRIES {
        if found.is_ok() {
            break;
        }

        // The server may not have started yet.
        tokio::time::sleep(RETRY_INTERVAL).await;
        found = get_remote_user("http://127.0.0.1:9016", &id).await;
    }
    assert_eq!(found.unwrap().expect("the response has no user").name, "Alice");
}

/// Gets the user with this `id` through a new client of `endpoint`.
async fn get_remote_user(endpoint: &str, id: &str) -> Result<Option<User>, Status> {
    let client = UserServiceClient::connect(endpoint).await?;
    let response = client.get_user(get_request(id)).await?;
    Ok(response.into_inner().user)
}
