//! Runs `sync` against the stand-in, on real class directories. Only the grading is stubbed out.

mod closing;
mod fixture;
mod histories;
mod holds;
mod safety;
mod scenarios;
mod unattended;
