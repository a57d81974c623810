//! Reads a download and a roster, and decides whose uploads are whose.
//!
//! An upload is recognised by the files of its authors ([`work`]), however the upload was read.

pub(crate) mod attempts;
pub(crate) mod found;
pub(crate) mod git;
pub(crate) mod input;
pub(crate) mod matching;
pub(crate) mod roster;
pub(crate) mod roster_files;
pub(crate) mod student;
pub(crate) mod work;
pub(crate) mod worksheet_wording;
