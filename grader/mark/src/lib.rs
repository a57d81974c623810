//! Serves the page on which markers read and mark the work of a class.
//!
//! The marks themselves are kept by [`moulinette_cohort::marking`]. A request passes through:
//!
//! | Step | Module |
//! |---|---|
//! | Accept it, and serve the page's own files | `http`, `assets` |
//! | Check its host, origin and token | `access` |
//! | Read or save marks | `session` |
//! | Name the students, and render their work | `roster`, `views` |
//!
//! The page is in `page/`, as JavaScript modules that need no build. Start at `main.js`.

mod access;
mod assets;
mod http;
mod marker;
mod roster;
mod session;
mod views;

pub use http::Server;
pub use session::{Options, Session};
