//! Shows a long text on the terminal's alternate screen, where the reader can scroll the text.

use std::io::{self, Write};

use moulinette_model::locale::tr;

use super::keyboard::{Key, Keyboard};

const ENTER_ALTERNATE_SCREEN: &str = "\x1b[?1049h";
const LEAVE_ALTERNATE_SCREEN: &str = "\x1b[?1049l";
const CLEAR_SCREEN: &str = "\x1b[H\x1b[J";
const REVERSE_VIDEO: &str = "\x1b[0;7m";
const RESET_STYLE: &str = "\x1b[0m";

/// Returns the columns and rows of the terminal.
pub(super) fn screen_size() -> (usize, usize) {
    let size = terminal_size::terminal_size_of(io::stdout());
    size.map_or((80, 24), |(width, height)| {
        (width.0.into(), height.0.into())
    })
}

/// Shows `text` until the reader leaves or `is_cancelled` holds, and then restores the screen.
/// The key `q` calls `quit`, since that key ends `watch` on every screen.
pub(super) fn show(
    text: &str,
    keyboard: &mut Keyboard,
    is_cancelled: impl Fn() -> bool,
    quit: impl Fn(),
) -> io::Result<()> {
    print(ENTER_ALTERNATE_SCREEN)?;
    let result = follow_keys(text, keyboard, is_cancelled, quit);
    print(LEAVE_ALTERNATE_SCREEN)?;
    result
}

fn follow_keys(
    text: &str,
    keyboard: &mut Keyboard,
    is_cancelled: impl Fn() -> bool,
    quit: impl Fn(),
) -> io::Result<()> {
    let mut top = 0;
    let mut drawn = None;

    while !is_cancelled() {
        let size @ (_, rows) = screen_size();
        if drawn != Some((top, size)) {
            print(&draw(text, &mut top, size))?;
            drawn = Some((top, size));
        }

        let page = rows.saturating_sub(1);
        top = match keyboard.read()? {
            Some(Key::Escape | Key::Char(b'h' | b'r' | b's')) => break,
            Some(Key::Char(b'q')) => {
                quit();
                break;
            }
            Some(Key::Down | Key::Char(b'j' | b'\n')) => top + 1,
            Some(Key::Up | Key::Char(b'k')) => top.saturating_sub(1),
            Some(Key::PageDown | Key::Char(b' ')) => top + page,
            Some(Key::PageUp | Key::Char(b'b')) => top.saturating_sub(page),
            Some(Key::Char(b'g')) => 0,
            Some(Key::Char(b'G')) => usize::MAX,
            _ => top,
        };
    }
    Ok(())
}

/// Returns a screen with the lines of `text` from the index `top` on, above a row with the keys.
/// `top` is moved back if the screen would go past the end of the text.
fn draw(text: &str, top: &mut usize, (columns, rows): (usize, usize)) -> String {
    let lines = textwrap::wrap(text.trim_end(), columns);
    let shown = rows.saturating_sub(1).min(lines.len());
    *top = (*top).min(lines.len() - shown);
    let end = *top + shown;

    let body = lines[*top..end].join("\n");
    let keys = tr!("watch-pager", last = end, total = lines.len());
    let keys: String = keys.chars().take(columns).collect();
    format!("{CLEAR_SCREEN}{body}\n{REVERSE_VIDEO}{keys}{RESET_STYLE}")
}

fn print(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(text.as_bytes())?;
    out.flush()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_screen_starts_at_the_top_and_stops_at_the_end() {
        for (mut top, lines) in [(0, "a\nb\n"), (1, "b\nc\n"), (usize::MAX, "c\nd\n")] {
            let screen = draw("a\nb\nc\nd\n", &mut top, (80, 3));

            assert!(
                screen.starts_with(&format!("{CLEAR_SCREEN}{lines}")),
                "{screen}"
            );
            assert_eq!(screen.lines().count(), 3);
        }
    }
}
