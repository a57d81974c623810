//! The starters as students get them: their manifests, translations and published versions.

pub mod portable_manifest;
pub mod published_starters;
pub mod translation;
