//! Hand-written versions of the message types that prost would generate from a `.proto` file.

/// The request for `GetUser`.
#[derive(Clone, Debug)]
pub struct GetUserRequest {
    /// The ID of the user to look up.
    pub user_id: String,
}

/// The response from `GetUser`.
#[derive(Clone, Debug)]
pub struct GetUserResponse {
    /// The requested user. It is an `Option` because prost makes message-typed fields optional.
    pub user: Option<User>,
}

/// A user.
#[derive(Clone, Debug)]
pub struct User {
    /// The unique ID assigned by the server.
    pub id: String,
    /// The user's name, which need not be unique.
    pub name: String,
    /// The e-mail address.
    pub email: String,
}

/// The request for `CreateUser`.
#[derive(Clone, Debug)]
pub struct CreateUserRequest {
    /// The name.
    pub name: String,
    /// The e-mail.
    pub email: String,
}

/// The response from `CreateUser`.
#[derive(Clone, Debug)]
pub struct CreateUserResponse {
    /// The new user, including the assigned ID.
    pub user: User,
}
