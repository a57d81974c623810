//! Reads single keys from the terminal. Output, Ctrl-C and Ctrl-Z work as usual meanwhile.

use std::io;
use std::os::fd::AsFd;
use std::thread;
use std::time::Duration;

use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, poll};
use nix::sys::termios::{self, LocalFlags, SetArg, SpecialCharacterIndices, Termios};
use nix::unistd;

/// The longest wait for a key, in milliseconds.
const WAIT_MS: u8 = 50;

/// The byte of the key Escape, which also starts the sequences of keys such as the arrows.
const ESCAPE: u8 = 0x1b;

/// A key that was pressed.
pub(super) enum Key {
    Char(u8),
    Escape,
    Up,
    Down,
    PageUp,
    PageDown,
}

/// The terminal on standard input, which gets its settings back when this value is dropped.
#[derive(Default)]
pub(super) struct Keyboard {
    original: Option<Termios>,
}

impl Keyboard {
    /// Waits briefly for a key. Fails if the terminal is gone.
    pub(super) fn read(&mut self) -> nix::Result<Option<Key>> {
        let first = self.read_byte()?;
        if first != Some(ESCAPE) {
            return Ok(first.map(Key::Char));
        }
        if !matches!(self.read_byte()?, Some(b'[' | b'O')) {
            return Ok(Some(Key::Escape));
        }

        let mut sequence = Vec::new();
        while let Some(byte) = self.read_byte()? {
            sequence.push(byte);
            if !byte.is_ascii_digit() && byte != b';' {
                break;
            }
        }
        Ok(match sequence.as_slice() {
            b"A" => Some(Key::Up),
            b"B" => Some(Key::Down),
            b"5~" => Some(Key::PageUp),
            b"6~" => Some(Key::PageDown),
            _ => None,
        })
    }

    fn read_byte(&mut self) -> nix::Result<Option<u8>> {
        if is_in_background() {
            thread::sleep(Duration::from_millis(WAIT_MS.into()));
            return Ok(None);
        }
        // The shell restores its own settings after Ctrl-Z, so once is not enough.
        self.disable_line_editing()?;

        let input = io::stdin();
        match poll(
            &mut [PollFd::new(input.as_fd(), PollFlags::POLLIN)],
            WAIT_MS,
        ) {
            Ok(0) | Err(Errno::EINTR) => return Ok(None),
            Ok(_) if is_in_background() => return Ok(None),
            result => result?,
        };

        let mut key = [0];
        let length = unistd::read(&input, &mut key)?;
        Ok((length > 0).then_some(key[0]))
    }

    fn disable_line_editing(&mut self) -> nix::Result<()> {
        let line_editing = LocalFlags::ICANON | LocalFlags::ECHO;
        let mut settings = termios::tcgetattr(io::stdin())?;
        if !settings.local_flags.intersects(line_editing) {
            return Ok(());
        }
        self.original.get_or_insert_with(|| settings.clone());

        settings.local_flags.remove(line_editing);
        // A read must not block, since Ctrl-C discards a key that `poll` has announced.
        settings.control_chars[SpecialCharacterIndices::VMIN as usize] = 0;
        termios::tcsetattr(io::stdin(), SetArg::TCSANOW, &settings)
    }
}

impl Drop for Keyboard {
    fn drop(&mut self) {
        if let Some(original) = &self.original
            && !is_in_background()
        {
            let _ = termios::tcsetattr(io::stdin(), SetArg::TCSANOW, original);
        }
    }
}

/// Returns whether another job has the terminal, so that using it would suspend this process.
fn is_in_background() -> bool {
    unistd::tcgetpgrp(io::stdin()).is_ok_and(|group| group != unistd::getpgrp())
}
