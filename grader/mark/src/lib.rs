//! Serves the pages on which markers mark the work of a class, and the instructor settles it.
//!
//! The marks themselves are kept by [`moulinette_cohort::decisions::marking`]. A request passes
//! through:
//!
//! | Step | Module |
//! |---|---|
//! | Accept it, and serve the page's own files | `http`, `connections`, `assets` |
//! | Check its host and origin, and find its marker | `access`, `public_url`, `token`, `links` |
//! | Limit each marker's calls | `rate_limit` |
//! | Find its class, or sum up all classes of a folder | `classes`, `overview` |
//! | Read or save marks | `session` |
//! | Preview, save and apply the instructor's decisions | `session`, `commands` |
//! | Show the instructor a report, or the page of a class or a term | `outputs` |
//! | Choose the next student to mark | `next` |
//! | Name the students, and render their work | `roster`, `views`, `summary` |
//!
//! The page is in `page/`, as JavaScript modules that need no build. Start at `main.js`, or
//! for the instructor's page at `decide.js`. The wording is in the model's `locale/mark.LANG.ftl` and
//! `locale/decide.LANG.ftl`, which reach the pages through `locale.js`.
//!
//! A key must reach the work for which it was typed, whatever the network does: see `outbox.js`,
//! `navigation.js`, `typeahead.js` and `refresh.js`.

mod access;
mod assets;
mod classes;
mod commands;
mod connections;
mod http;
mod links;
mod marker;
mod next;
mod outputs;
mod overview;
mod public_url;
mod rate_limit;
mod roster;
mod session;
mod summary;
mod token;
mod views;

pub use classes::Classes;
pub use commands::{CommandError, Commands, Request};
pub use http::Server;
pub use links::invite;
pub use public_url::{InvalidUrl, PublicUrl};
pub use session::Options;
