//! Derives a [`Termination`] from the exit status and standard error.

use nix::libc;

use super::protocol::End;
use crate::{Clock, Resource, Termination};

/// The exit status of a Rust program that panics.
const PANIC_STATUS: i32 = 101;
/// The messages with which programs report a failed allocation. A message counts as running out of
/// memory only if the program then aborts.
const OUT_OF_MEMORY: &[&[u8]] = &[
    b"memory allocation of ",
    b"LLVM ERROR: out of memory",
    b"std::bad_alloc",
    b"out of memory",
];
/// The panic message of a Rust program that cannot start another thread.
const OUT_OF_TASKS: &[u8] = b"failed to spawn thread: Os { code: 11";
/// Messages of a new thread that finds no memory left for its signal stack. The program aborts.
const THREAD_WITHOUT_STACK: &[&[u8]] = &[
    b"failed to allocate an alternative stack",
    b"failed to set up alternative stack guard page",
];

/// Converts `end`, the way in which the supervisor saw a job end, to the termination that the
/// sandbox's caller receives.
///
/// A Rust program that runs out of threads or memory panics or aborts. Its message in `stderr`
/// tells these cases from other panics and aborts.
pub(super) fn termination(end: &End, stderr: &[u8]) -> Termination {
    match end {
        End::Exited(PANIC_STATUS) if contains(stderr, OUT_OF_TASKS) => {
            Termination::Exhausted(Resource::Processes)
        }
        End::Exited(status) => Termination::Exited(*status),
        End::Cpu => Termination::TimedOut(Clock::Cpu),
        End::Signalled(libc::SIGXFSZ) => Termination::Exhausted(Resource::Disk),
        // Where the task limit is approximate, too many threads can reach the memory limit first.
        End::Signalled(libc::SIGABRT) if contains_any(stderr, THREAD_WITHOUT_STACK) => {
            Termination::Exhausted(Resource::Processes)
        }
        End::Signalled(libc::SIGABRT) if contains_any(stderr, OUT_OF_MEMORY) => {
            Termination::Exhausted(Resource::Memory)
        }
        End::Signalled(signal) => Termination::Signalled(*signal),
        End::Memory => Termination::Exhausted(Resource::Memory),
        End::Wall => Termination::TimedOut(Clock::Wall),
        End::Suspended => Termination::Suspended,
        End::Processes => Termination::Exhausted(Resource::Processes),
        // The grader asked for the job to be killed. The caller handles cancellation and too much
        // output, so the remaining reason is that the job made no progress.
        End::Stopped => Termination::Stalled,
        // The sandbox itself failed. The caller reports that as an error before it gets here.
        End::Failed(_) => Termination::Signalled(libc::SIGKILL),
    }
}

fn contains_any(text: &[u8], messages: &[&[u8]]) -> bool {
    messages.iter().any(|message| contains(text, message))
}

fn contains(text: &[u8], message: &[u8]) -> bool {
    text.windows(message.len()).any(|window| window == message)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(end: End, stderr: &str) -> Termination {
        termination(&end, stderr.as_bytes())
    }

    #[test]
    fn an_exit_is_an_exit_whatever_was_printed() {
        assert_eq!(
            of(End::Exited(0), "memory allocation of 8 bytes failed"),
            Termination::Exited(0)
        );
        assert_eq!(of(End::Exited(101), "panicked"), Termination::Exited(101));
    }

    #[test]
    fn an_abort_means_out_of_memory_only_with_the_message() {
        assert_eq!(
            of(
                End::Signalled(libc::SIGABRT),
                "memory allocation of 8 bytes failed"
            ),
            Termination::Exhausted(Resource::Memory)
        );
        assert_eq!(
            of(End::Signalled(libc::SIGABRT), "stack overflow"),
            Termination::Signalled(libc::SIGABRT)
        );
        assert_eq!(
            of(End::Signalled(libc::SIGSEGV), "memory allocation of"),
            Termination::Signalled(libc::SIGSEGV)
        );
    }

    #[test]
    fn only_the_file_size_limit_shows_as_a_signal() {
        for signal in [libc::SIGKILL, libc::SIGXCPU] {
            assert_eq!(
                of(End::Signalled(signal), ""),
                Termination::Signalled(signal)
            );
        }
        assert_eq!(
            of(End::Signalled(libc::SIGXFSZ), ""),
            Termination::Exhausted(Resource::Disk)
        );
    }

    #[test]
    fn a_thread_that_gets_no_signal_stack_exhausts_the_task_limit() {
        let message =
            "failed to allocate an alternative stack: Cannot allocate memory (os error 12)";
        assert_eq!(
            of(End::Signalled(libc::SIGABRT), message),
            Termination::Exhausted(Resource::Processes)
        );
    }

    #[test]
    fn a_failed_thread_spawn_exhausts_the_task_limit() {
        let message = "failed to spawn thread: Os { code: 11, kind: WouldBlock, message: \"Resource temporarily unavailable\" }";
        assert_eq!(
            of(End::Exited(101), message),
            Termination::Exhausted(Resource::Processes)
        );
    }
}
