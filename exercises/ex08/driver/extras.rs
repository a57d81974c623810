//! The auxiliary services of a server: health and reflection.

use super::{await_response, channel, config, start_built};
use ex08::GrpcServerBuilder;
use ex08_protocol::{Code, Extra};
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

/// Starts a server, and returns whether the `asked` service answers. The configuration and the
/// builder agree, because the text does not say which of them wins.
pub(super) async fn extras(asked: Extra, enabled: Vec<Extra>) -> bool {
    let mut config = config();
    config.enable_health_check = enabled.contains(&Extra::Health);
    config.enable_reflection = enabled.contains(&Extra::Reflection);

    let mut builder = GrpcServerBuilder::new(config.clone());
    if config.enable_reflection {
        builder = enable_reflection(builder);
    }
    if config.enable_health_check {
        builder = enable_health_check(builder);
    }
    let channel = channel(start_built(builder, &config).await);

    match asked {
        Extra::Health => is_serving(&channel, "").await || is_serving(&channel, TASK_SERVICE).await,
        Extra::Reflection => lists_the_task_service(&channel).await,
    }
}

fn enable_reflection(builder: GrpcServerBuilder) -> GrpcServerBuilder {
    builder.with_reflection()
}

fn enable_health_check(builder: GrpcServerBuilder) -> GrpcServerBuilder {
    builder.with_health_check()
}

/// Returns whether the health service reports `service` as `SERVING`.
async fn is_serving(channel: &Channel, service: &str) -> bool {
    let mut client = HealthClient::new(channel.clone());
    let request = HealthCheckRequest {
        service: service.to_owned(),
    };

    let response = await_response(client.check(request)).await;
    response.is_ok_and(|response| response.get_ref().status() == ServingStatus::Serving)
}

async fn lists_the_task_service(channel: &Channel) -> bool {
    let response = reflect(channel, MessageRequest::ListServices(String::new())).await;
    let Ok(Some(MessageResponse::ListServicesResponse(list))) = response else {
        return false;
    };
    list.service.iter().any(|service| service.name == TASK_SERVICE)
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
