//! Request and response wrappers, which pair a message with its metadata.

use crate::metadata::MetadataMap;

/// A request message and its metadata.
#[derive(Debug)]
pub struct Request<T> {
    pub(crate) message: T,
    pub(crate) metadata: MetadataMap,
}

impl<T> Request<T> {
    /// Creates a request with empty metadata.
    pub fn new(message: T) -> Self {
        Self {
            message,
            metadata: MetadataMap::default(),
        }
    }

    /// Consumes the request and returns the message.
    pub fn into_inner(self) -> T {
        self.message
    }

    /// Returns a reference to the message.
    pub fn get_ref(&self) -> &T {
        &self.message
    }

    /// Returns the metadata.
    pub fn metadata(&self) -> &MetadataMap {
        &self.metadata
    }

    /// Returns a mutable reference to the metadata.
    pub fn metadata_mut(&mut self) -> &mut MetadataMap {
        &mut self.metadata
    }
}

/// A response message and its metadata.
#[derive(Debug)]
pub struct Response<T> {
    pub(crate) message: T,
    pub(crate) metadata: MetadataMap,
}

impl<T> Response<T> {
    /// Creates a response with empty metadata.
    pub fn new(message: T) -> Self {
        Self {
            message,
            metadata: MetadataMap::default(),
        }
    }

    /// Consumes the response and returns the message.
    pub fn into_inner(self) -> T {
        self.message
    }

    /// Returns a reference to the message.
    pub fn get_ref(&self) -> &T {
        &self.message
    }

    /// Returns the metadata.
    pub fn metadata(&self) -> &MetadataMap {
        &self.metadata
    }
}
