//! The extension `Interceptor::intercept_metadata`.

use super::interceptors::{path, visit};
use super::tasks::{call, create_any};
use super::{client, config, start_built};
use ex08::{GrpcServerBuilder, Interceptor};
use ex08_protocol::{Code, Method};
use tonic::metadata::MetadataMap;
use tonic::{Request, Response, Status};

/// Adds its position to the `x-path` of each response, and may reject the response.
struct ResponseMarker {
    position: u8,
    rejecter: Option<u8>,
}

impl Interceptor for ResponseMarker {
    fn intercept_request(&self, _request: &mut Request<()>) -> Result<(), Status> {
        Ok(())
    }

    fn intercept_response<T>(&self, _response: &mut Response<T>) -> Result<(), Status> {
        Ok(())
    }

    fn name(&self) -> &str {
        "marker"
    }

    fn intercept_metadata(&self, metadata: &mut MetadataMap) -> Result<(), Status> {
        visit(metadata, self.position, self.rejecter)
    }
}

/// Calls `method` through three interceptors. Returns the `x-path` of the response.
pub(super) async fn response_path(method: Method, rejecter: Option<u8>) -> Result<String, Code> {
    let config = config();
    let mut builder = GrpcServerBuilder::new(config.clone());
    for position in 0..3 {
        builder = builder.with_interceptor(ResponseMarker { position, rejecter });
    }
    let mut client = client(start_built(builder, &config).await);

    let id = create_any(&client).await;
    let metadata = call(&mut client, method, &id, true).await?;
    Ok(path(&metadata))
}
