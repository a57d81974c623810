//! Reads the async runtime settings from a test attribute.

use syn::meta::ParseNestedMeta;
use syn::{Attribute, Error, LitBool, LitInt, LitStr, Meta};

/// The runtime that a public check needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Flavor {
    /// `#[test]`: no runtime.
    Sync,
    /// `#[tokio::test]`: one thread, real time.
    CurrentThread,
    /// `#[tokio::test(start_paused = true)]`: one thread, virtual time.
    Paused,
    /// `#[tokio::test(flavor = "multi_thread", worker_threads = 4)]`.
    MultiThread {
        /// The number of worker threads.
        workers: usize,
    },
}

/// Default number of worker threads. It is fixed so that verdicts do not depend on the host.
const WORKERS: usize = 2;

/// Maximum number of worker threads.
const MAX_WORKERS: usize = 16;

impl Flavor {
    /// Parses a test attribute.
    pub(super) fn of(attribute: &Attribute) -> Result<Self, Error> {
        let path = attribute.path();
        let wrong = |message: &str| Err(Error::new_spanned(path, message));
        let segments: Vec<_> = path.segments.iter().map(|segment| segment.ident.to_string()).collect();
        match (
            segments.iter().map(String::as_str).collect::<Vec<_>>().as_slice(),
            &attribute.meta,
        ) {
            (["test"], Meta::Path(_)) => Ok(Self::Sync),
            (["tokio", "test"], Meta::Path(_)) => Ok(Self::CurrentThread),
            (["tokio", "test"], Meta::List(_)) => Self::of_tokio(attribute),
            _ => wrong("the grader supports only `#[test]` and `#[tokio::test]`; write one of them"),
        }
    }

    fn of_tokio(attribute: &Attribute) -> Result<Self, Error> {
        let (mut multi_thread, mut workers, mut paused) = (false, None, false);
        attribute.parse_nested_meta(|meta| {
            if meta.path.is_ident("flavor") {
                multi_thread = is_multi_thread(&meta)?;
            } else if meta.path.is_ident("worker_threads") {
                workers = Some(meta.value()?.parse::<LitInt>()?.base10_parse()?);
            } else if meta.path.is_ident("start_paused") {
                paused = meta.value()?.parse::<LitBool>()?.value;
            } else {
                return Err(
                    meta.error("the grader supports only `flavor`, `worker_threads` and `start_paused`; use these")
                );
            }
            Ok(())
        })?;
        let wrong = |message: &str| Err(Error::new_spanned(attribute.path(), message));
        match (multi_thread, workers, paused) {
            (true, _, true) => wrong("`start_paused` needs one thread; remove `flavor`"),
            (true, workers, false) => match workers.unwrap_or(WORKERS) {
                workers @ 1..=MAX_WORKERS => Ok(Self::MultiThread { workers }),
                _ => wrong("`worker_threads` must be from 1 to 16"),
            },
            (false, Some(_), _) => wrong("`worker_threads` needs `flavor = \"multi_thread\"`"),
            (false, None, true) => Ok(Self::Paused),
            (false, None, false) => Ok(Self::CurrentThread),
        }
    }

    /// Returns whether the check is an `async fn`.
    pub fn is_async(self) -> bool {
        self != Self::Sync
    }

    /// Returns a `fn()` expression that runs the function at `path`.
    pub(super) fn entry(self, path: &str) -> String {
        match self {
            Self::Sync => path.to_owned(),
            Self::CurrentThread => format!("|| runner::aio::current_thread({path}())"),
            Self::Paused => format!("|| runner::aio::paused({path}())"),
            Self::MultiThread { workers } => format!("|| runner::aio::multi_thread({workers}, {path}())"),
        }
    }
}

fn is_multi_thread(meta: &ParseNestedMeta<'_>) -> Result<bool, Error> {
    let flavor: LitStr = meta.value()?.parse()?;
    match flavor.value().as_str() {
        "multi_thread" => Ok(true),
        "current_thread" => Ok(false),
        _ => Err(Error::new(
            flavor.span(),
            "`flavor` must be \"current_thread\" or \"multi_thread\"",
        )),
    }
}
