//! Middleware that runs interceptors around a service.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Instant;

use tokio_stream::Stream;
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::metadata::MetadataMap;
use tonic::server::NamedService;
use tonic::{Code, Request, Response, Status};

use crate::ResponseStream;
use crate::interceptor::Interceptor;

/// Interceptors in the order in which they were added.
pub(crate) type Interceptors = Arc<[Box<dyn Interceptor>]>;

/// Wraps a service with interceptors. They run in order for requests and in reverse for responses.
#[derive(Clone)]
pub(crate) struct Chain<S> {
    inner: S,
    interceptors: Interceptors,
}

impl<S> Chain<S> {
    pub(crate) fn new(inner: S, interceptors: Interceptors) -> Self {
        Self { inner, interceptors }
    }
}

impl<S: NamedService> NamedService for Chain<S> {
    const NAME: &'static str = S::NAME;
}

/// A drop guard that calls `completed` on each interceptor that accepted the request, even if the
/// call is cancelled.
struct Running {
    interceptors: Interceptors,
    passed: usize,
    method: String,
    status: Code,
    since: Instant,
}

impl Drop for Running {
    fn drop(&mut self) {
        for interceptor in self.interceptors[..self.passed].iter().rev() {
            interceptor.completed(&self.method, self.status, self.since.elapsed());
        }
    }
}

impl<S> Service<http::Request<Body>> for Chain<S>
where
    S: Service<http::Request<Body>, Response = http::Response<Body>, Error = Infallible> + Clone + Send + 'static,
    S::Future: Send,
{
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Infallible>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        // Only the original service was polled for readiness, so call it and leave the clone in
        // `self`.
        let fresh = self.inner.clone();
        let ready = std::mem::replace(&mut self.inner, fresh);
        let interceptors = Arc::clone(&self.interceptors);
        Box::pin(async move {
            let mut running = Running {
                passed: 0,
                method: request.uri().path().to_owned(),
                status: Code::Cancelled,
                since: Instant::now(),
                interceptors,
            };
            let answer = pass(ready, request, &mut running).await;
            running.status = match &answer {
                Ok(response) => Status::from_header_map(response.headers()).map_or(Code::Ok, |status| status.code()),
                Err(status) => status.code(),
            };
            let mut response = answer.unwrap_or_else(|status| status.into_http());
            if let Some(call) = response.extensions_mut().remove::<StreamingCall>() {
                running.status = Code::Cancelled;
                call.replace(Some(running));
            }
            Ok(response)
        })
    }
}

/// Runs the request interceptors, then the service, then the response interceptors.
async fn pass<S>(
    mut service: S,
    request: http::Request<Body>,
    running: &mut Running,
) -> Result<http::Response<Body>, Status>
where
    S: Service<http::Request<Body>, Response = http::Response<Body>, Error = Infallible>,
{
    let (mut parts, body) = request.into_parts();
    let headers = std::mem::take(&mut parts.headers);
    let extensions = std::mem::take(&mut parts.extensions);
    let mut seen = Request::from_parts(MetadataMap::from_headers(headers), extensions, ());
    for interceptor in &*Arc::clone(&running.interceptors) {
        interceptor.intercept_request(&mut seen)?;
        running.passed += 1;
    }
    let (metadata, extensions, ()) = seen.into_parts();
    (parts.headers, parts.extensions) = (metadata.into_headers(), extensions);
    let Ok(mut response) = service.call(http::Request::from_parts(parts, body)).await;
    if Status::from_header_map(response.headers()).is_none() {
        let mut metadata = MetadataMap::from_headers(std::mem::take(response.headers_mut()));
        for interceptor in running.interceptors.iter().rev() {
            interceptor.intercept_metadata(&mut metadata)?;
        }
        *response.headers_mut() = metadata.into_headers();
    }
    Ok(response)
}

/// A response extension through which the chain hands a call over to its response stream.
#[derive(Clone, Default)]
struct StreamingCall(Arc<Mutex<Option<Running>>>);

impl StreamingCall {
    fn replace(&self, running: Option<Running>) -> Option<Running> {
        std::mem::replace(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner), running)
    }
}

/// Builds a streaming response. The call completes when `stream` ends, fails or is dropped, because
/// its status is not yet known when the headers are sent.
pub(crate) fn stream_response<T: 'static>(stream: ResponseStream<T>) -> Response<ResponseStream<T>> {
    let call = StreamingCall::default();
    let tracked = Tracked {
        stream,
        call: call.clone(),
    };
    let mut response = Response::<ResponseStream<T>>::new(Box::pin(tracked));
    response.extensions_mut().insert(call);
    response
}

/// A stream that completes its call with its final status.
struct Tracked<T> {
    stream: ResponseStream<T>,
    call: StreamingCall,
}

impl<T> Stream for Tracked<T> {
    type Item = Result<T, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let item = ready!(self.stream.as_mut().poll_next(context));
        let status = match &item {
            Some(Ok(_)) => return Poll::Ready(item),
            Some(Err(error)) => error.code(),
            None => Code::Ok,
        };
        if let Some(mut running) = self.call.replace(None) {
            running.status = status;
        }
        Poll::Ready(item)
    }
}
