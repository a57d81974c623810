//! Refuses the points and comments in `hand-marks.csv`, the sheet that moulinette 3.0 read.

use std::path::PathBuf;

use crate::CohortError;
use crate::class::ClassError;
use crate::disk::sheet::Sheet;
use crate::disk::storage;

const FILE: &str = "hand-marks.csv";

/// Fails if the class in `dir` has a sheet that is filled in.
pub(super) fn refuse_file(dir: PathBuf, is_of_version_3: bool) -> Result<(), CohortError> {
    let path = dir.join(FILE);
    if !path.is_file() {
        return Ok(());
    }

    let bytes = storage::read(&path)?.unwrap_or_default();
    if is_filled_in(&String::from_utf8_lossy(&bytes)) {
        return Err(ClassError::FilledSheet {
            dir,
            path,
            is_of_version_3,
        }
        .into());
    }
    Ok(())
}

/// Returns whether the sheet with this `text` may have points or comments. A sheet whose layout is
/// unclear counts as filled in.
pub(super) fn is_filled_in(text: &str) -> bool {
    if text.trim().is_empty() {
        return false;
    }
    let Ok(sheet) = Sheet::parse(text.as_bytes()) else {
        return true;
    };
    if sheet.column(&["id", "team"]).is_none() {
        return true;
    }

    let mut cells = sheet
        .lines
        .iter()
        .flat_map(|line| sheet.header.iter().zip(line));
    cells.any(|(heading, cell)| {
        let names_criterion = heading.contains('/');
        names_criterion && !cell.trim().is_empty()
    })
}

#[cfg(test)]
mod tests {
    use super::is_filled_in;

    #[test]
    fn only_the_cells_of_criteria_fill_a_sheet() {
        for (text, expected) in [
            ("", false),
            ("id,attempt,ex/design,notes\nada,2, ,Ask Kim\n", false),
            ("id,ex/design (max 20)\nada,\nbob,0\n", true),
            ("team;ex/design;ex/design comment\r\nred;;Tidy\r\n", true),
            ("id,ex/design\nada,,12\n", true),
            ("Week 1,\nid,ex/design\nada,12\n", true),
        ] {
            assert_eq!(is_filled_in(text), expected, "{text}");
        }
    }
}
