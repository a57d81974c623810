//! The auxiliary services of a server: health and reflection.

use super::{await_response, channel, config, start};
use ex08::GrpcServerBuilder;
use ex08_protocol::{Code, Enabled};
use tonic::transport::Channel;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;
use tonic_reflection::pb::v1::ServerReflectionRequest;
use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;
use tonic_reflection::pb::v1::server_reflection_response::MessageResponse;

/// The name of the task service on the wire.
const TASK_SERVICE: &str = "taskservice.TaskService";
/// The name of the health service on the wire.
const HEALTH_SERVICE: &str = "grpc.health.v1.Health";

/// Starts a server, and queries its health and reflection services. Returns each query with its
/// code.
pub(super) async fn extras(health: Enabled, reflection: Enabled) -> Vec<(String, Code)> {
    let channel = channel(start(builder(health, reflection)).await);

    let mut results = Vec::new();
    for service in ["", TASK_SERVICE] {
        results.push((format!("health of '{service}'"), check_health(&channel, service).await));
    }
    results.push(("list services".into(), list_services(&channel).await));

    let mut described = vec![TASK_SERVICE];
    if health != Enabled::No {
        described.push(HEALTH_SERVICE);
    }
    for symbol in described {
        results.push((format!("describe {symbol}"), describe(&channel, symbol).await));
    }
    results
}

/// Returns a builder in which the two services are enabled in the given ways.
fn builder(health: Enabled, reflection: Enabled) -> GrpcServerBuilder {
    let mut config = config();
    config.enable_health_check = matches!(health, Enabled::ByConfig | Enabled::ByBoth);
    config.enable_reflection = matches!(reflection, Enabled::ByConfig | Enabled::ByBoth);

    let mut builder = GrpcServerBuilder::new(config);
    if matches!(reflection, Enabled::ByBuilder | Enabled::ByBoth) {
        builder = builder.with_reflection();
    }
    if matches!(health, Enabled::ByBuilder | Enabled::ByBoth) {
        builder = builder.with_health_check();
    }
    builder
}

/// Returns `Ok` if the health service reports `service` as `SERVING`.
async fn check_health(channel: &Channel, service: &str) -> Code {
    let mut client = HealthClient::new(channel.clone());
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };

    match await_response(client.check(request)).await {
        Ok(response) if response.get_ref().status() == ServingStatus::Serving => Code::Ok,
        Ok(_) => Code::WrongResponse,
        Err(code) => code,
    }
}

/// Returns `Ok` if reflection lists the task service.
async fn list_services(channel: &Channel) -> Code {
    let services = match reflect(channel, MessageRequest::ListServices(String::new())).await {
        Ok(Some(MessageResponse::ListServicesResponse(list))) => list.service,
        Ok(_) => return Code::WrongResponse,
        Err(code) => return code,
    };

    let is_listed = services.iter().any(|service| service.name == TASK_SERVICE);
    if is_listed { Code::Ok } else { Code::WrongResponse }
}

/// Returns `Ok` if reflection finds the file that defines `symbol`.
async fn describe(channel: &Channel, symbol: &str) -> Code {
    match reflect(channel, MessageRequest::FileContainingSymbol(symbol.into())).await {
        Ok(Some(MessageResponse::FileDescriptorResponse(_))) => Code::Ok,
        Ok(_) => Code::WrongResponse,
        Err(code) => code,
    }
}

/// Sends one reflection request and returns its response.
async fn reflect(channel: &Channel, request: MessageRequest) -> Result<Option<MessageResponse>, Code> {
    let mut client = ServerReflectionClient::new(channel.clone());
    let request = ServerReflectionRequest {
        host: String::new(),
        message_request: Some(request),
    };

    let mut response = await_response(client.server_reflection_info(tokio_stream::iter([request]))).await?;
    let answer = await_response(response.get_mut().message()).await?;
    Ok(answer.and_then(|answer| answer.message_response))
}
