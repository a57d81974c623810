//! File names, durable writes, and the formats of tables and times.

pub(crate) mod layout;
pub(crate) mod ledger;
pub(crate) mod memo;
pub(crate) mod sheet;
pub(crate) mod staging;
pub(crate) mod storage;
pub(crate) mod time;
