//! Runs `sync` against the stand-in, on real class directories. Only the grading is stubbed out.

mod attempts;
mod doubts;
mod fixture;
mod folder;
mod histories;
mod holds;
mod last_minute;
mod penalty;
mod release;
mod safety;
mod scenarios;
mod teachers;
mod unattended;
