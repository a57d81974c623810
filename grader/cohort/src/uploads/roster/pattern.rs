//! Gives each line of a roster the address that an assignment's `repository` makes of its cells.

use super::RosterError;
use super::columns::{Column, Columns};
use crate::disk::sheet::{Sheet, normalize};

/// One piece of a pattern.
enum Piece<'a> {
    Text(&'a str),
    /// The cell in the column with this index.
    Cell(usize),
}

/// Fills the column of repositories in `sheet` from `pattern`, which has headings in braces. A line
/// with an empty cell in one of those columns gets no address.
///
/// # Errors
///
/// Fails if `sheet` lacks one of the columns, or has an error value there. It is then unchanged.
pub(super) fn fill_in(sheet: &mut Sheet, pattern: &str) -> Result<(), RosterError> {
    let pieces = parse(pattern, sheet)?;
    let columns = Columns::of(sheet)?;
    let target = match columns.position(Column::Repository) {
        Some(index) => index,
        None => sheet.add_column("repository"),
    };
    for line in &mut sheet.lines {
        line[target] = make_address(&pieces, line).unwrap_or_default();
    }

    // A column that only the pattern reads needs no warning.
    let is_read = |index| {
        pieces
            .iter()
            .any(|it| matches!(it, Piece::Cell(own) if *own == index))
    };
    let mut kept = Vec::from_iter(0..sheet.header.len());
    kept.retain(|&index| !is_read(index) || !columns.list_unknown().contains(&index));
    sheet.select(&kept);
    Ok(())
}

fn parse<'a>(pattern: &'a str, sheet: &Sheet) -> Result<Vec<Piece<'a>>, RosterError> {
    let mut pieces = Vec::new();
    let mut rest = pattern;
    while let Some((text, after)) = rest.split_once('{')
        && let Some((heading, after)) = after.split_once('}')
    {
        let index = sheet.column(&[&normalize(heading)]).ok_or_else(|| {
            let heading = heading.to_owned();
            RosterError::ColumnOfPattern { heading }
        })?;
        sheet.require_values(index)?;
        pieces.extend([Piece::Text(text), Piece::Cell(index)]);
        rest = after;
    }
    pieces.push(Piece::Text(rest));
    Ok(pieces)
}

fn make_address(pieces: &[Piece<'_>], line: &[String]) -> Option<String> {
    let mut address = String::new();
    for piece in pieces {
        address += match *piece {
            Piece::Text(text) => text,
            Piece::Cell(index) => Some(line[index].trim()).filter(|cell| !cell.is_empty())?,
        };
    }
    Some(address)
}
