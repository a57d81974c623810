//! Serveurs et clients : à chaque adresse, une tâche lit ce que les clients lui envoient, et leur répond.

use std::any::Any;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::{mpsc, oneshot};

use crate::{
    Code, CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, Request, Response, Status,
    UserService, UserServiceServer,
};

type Answer<T> = Result<Response<T>, Status>;

/// Un appel, et où répondre.
enum Call {
    Get(Request<GetUserRequest>, oneshot::Sender<Answer<GetUserResponse>>),
    Create(Request<CreateUserRequest>, oneshot::Sender<Answer<CreateUserResponse>>),
}

type Door = mpsc::UnboundedSender<Call>;

static DOORS: Mutex<BTreeMap<String, Door>> = Mutex::new(BTreeMap::new());

fn doors() -> MutexGuard<'static, BTreeMap<String, Door>> {
    DOORS.lock().unwrap_or_else(PoisonError::into_inner)
}

fn is_address(text: &str) -> bool {
    let parts: Vec<&str> = text.split(':').collect();
    matches!(parts[..], [host, port] if !host.is_empty() && port.parse::<u16>().is_ok())
}

/// Un serveur.
pub struct Server;

impl Server {
    /// Sans services.
    pub fn builder() -> ServerBuilder {
        ServerBuilder { users: None }
    }
}

/// Un serveur en préparation ; des services ajoutés, il ne retient que celui que des clients peuvent appeler.
pub struct ServerBuilder {
    users: Option<Arc<UserServiceServer>>,
}

impl ServerBuilder {
    /// Ajoute un service.
    pub fn add_service<S: Send + Sync + 'static>(mut self, s: S) -> Self {
        let service: Arc<dyn Any + Send + Sync> = Arc::new(s);
        self.users = service.downcast().ok().or(self.users);
        self
    }

    /// Ouvre la porte, et sert sans fin.
    pub async fn serve(self, addr: &str) -> Result<(), Status> {
        if !is_address(addr) {
            return Err(Status::invalid_argument(addr));
        }
        let (door, calls) = mpsc::unbounded_channel();
        doors().insert(addr.to_string(), door);
        answer(self.users, calls).await;
        Ok(())
    }
}

/// La tâche d'un serveur : chaque appel a la sienne, pour qu'aucun n'attende les autres.
async fn answer(users: Option<Arc<UserServiceServer>>, mut calls: mpsc::UnboundedReceiver<Call>) {
    while let Some(call) = calls.recv().await {
        let users = users.clone().ok_or(Status::new(Code::Unimplemented, "pas ici"));
        tokio::spawn(async move {
            match call {
                Call::Get(request, reply) => drop(reply.send(match users {
                    Ok(users) => users.get_user(request).await,
                    Err(status) => Err(status),
                })),
                Call::Create(request, reply) => drop(reply.send(match users {
                    Ok(users) => users.create_user(request).await,
                    Err(status) => Err(status),
                })),
            }
        });
    }
}

/// Un client.
pub struct UserServiceClient {
    endpoint: String,
}

impl UserServiceClient {
    /// N'écrit encore à personne.
    pub async fn connect(endpoint: &str) -> Result<Self, Status> {
        match endpoint.strip_prefix("http://") {
            Some(address) if is_address(address) => Ok(Self {
                endpoint: address.to_string(),
            }),
            _ => Err(Status::invalid_argument(endpoint)),
        }
    }

    async fn call<Q, A>(&self, call: fn(Q, oneshot::Sender<Answer<A>>) -> Call, request: Q) -> Answer<A> {
        let nobody = || Status::new(Code::Unavailable, "personne");
        let (reply, answer) = oneshot::channel();
        let door = doors().get(&self.endpoint).cloned().ok_or_else(nobody)?;
        door.send(call(request, reply)).map_err(|_| nobody())?;
        answer.await.map_err(|_| nobody())?
    }

    /// Cherche.
    pub async fn get_user(&self, req: Request<GetUserRequest>) -> Result<Response<GetUserResponse>, Status> {
        self.call(Call::Get, req).await
    }

    /// Crée.
    pub async fn create_user(&self, req: Request<CreateUserRequest>) -> Result<Response<CreateUserResponse>, Status> {
        self.call(Call::Create, req).await
    }
}
