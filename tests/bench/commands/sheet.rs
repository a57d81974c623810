//! Collects the measurements of commands, and lays them out as a Markdown table.

use std::collections::BTreeMap;

use super::session::Size;
use crate::Result;
use crate::clock::Usage;

const HEADER: &str = "
| Command | Usual: CPU s | s | MiB | Large: CPU s | s | MiB | Growth | Of other builds |
|---|--:|--:|--:|--:|--:|--:|--:|---|
";

/// The index of the measured program.
const MEASURED: usize = 0;

/// The measurements, in the order of their first run.
#[derive(Default)]
pub struct Sheet {
    rows: Vec<Row>,
}

struct Row {
    name: String,
    /// The usage, by the program's index and the size.
    cells: BTreeMap<(usize, Size), Usage>,
}

impl Sheet {
    pub fn count_rows(&self) -> usize {
        self.rows.len()
    }

    /// Adds the measurements of the program with the index `program`.
    pub fn add(&mut self, program: usize, size: Size, measurements: Vec<(String, Usage)>) {
        for (name, usage) in measurements {
            match self.rows.iter_mut().find(|row| row.name == name) {
                Some(row) => row.cells.extend([((program, size), usage)]),
                None => self.rows.push(Row {
                    name,
                    cells: BTreeMap::from([((program, size), usage)]),
                }),
            }
        }
    }

    /// Returns the table of the rows from the index `first` on.
    pub fn render_from(&self, first: usize) -> String {
        match &self.rows[first..] {
            [] => String::new(),
            rows => HEADER.to_owned() + &String::from_iter(rows.iter().map(Row::render)),
        }
    }

    /// Fails if a command of the program's help has no row.
    pub fn require_every_command(&self) -> Result<()> {
        for command in moulinette_cli::ROLES.iter().flat_map(|role| role.1) {
            let is_of_command = |row: &Row| row.name.split([' ', ',']).next() == Some(command);
            if !self.rows.iter().any(is_of_command) {
                return Err(format!("no part times `{command}`").into());
            }
        }
        Ok(())
    }
}

impl Row {
    /// Returns the row's line. The growth and the comparisons with other builds are ratios of CPU time.
    fn render(&self) -> String {
        let usual = self.cells.get(&(MEASURED, Size::Usual));
        let large = self.cells.get(&(MEASURED, Size::Large));
        let growth = match usual.zip(large) {
            Some((usual, large)) => format!("{:.1}", large.cpu / usual.cpu),
            None => String::new(),
        };

        let mut ratios = Vec::new();
        for (&(program, size), other) in &self.cells {
            if program != MEASURED
                && let Some(ours) = self.cells.get(&(MEASURED, size))
            {
                ratios.push(format!("{:.2}", ours.cpu / other.cpu));
            }
        }

        let name = &self.name;
        let usual = render_usage(usual);
        let large = render_usage(large);
        let ratios = ratios.join(", ");
        format!("| {name} | {usual} | {large} | {growth} | {ratios} |\n")
    }
}

fn render_usage(usage: Option<&Usage>) -> String {
    let Some(usage) = usage else {
        return "| |".to_owned();
    };

    // The whole tree of processes is sampled less often than its first process.
    let memory = usage.memory.max(usage.own_memory);
    format!("{:.2} | {:.2} | {memory:.0}", usage.cpu, usage.wall)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(name: &str, cpu: f64) -> Vec<(String, Usage)> {
        let usage = Usage {
            cpu,
            wall: 1.0,
            own_memory: 30.0,
            memory: 0.0,
        };
        vec![(name.to_owned(), usage)]
    }

    #[test]
    fn a_row_has_its_growth_and_its_ratios_to_another_build() {
        let mut sheet = Sheet::default();
        sheet.add(0, Size::Usual, row("list", 0.5));
        sheet.add(1, Size::Usual, row("list", 2.0));
        sheet.add(0, Size::Large, row("list", 4.0));

        let line = "| list | 0.50 | 1.00 | 30 | 4.00 | 1.00 | 30 | 8.0 | 0.25 |\n";
        assert_eq!(sheet.render_from(0), format!("{HEADER}{line}"));
    }

    #[test]
    fn a_command_without_a_row_is_named() {
        let mut sheet = Sheet::default();
        sheet.add(0, Size::Usual, row("init, again", 0.5));

        let error = sheet.require_every_command().unwrap_err();
        assert_eq!(error.to_string(), "no part times `list`");
    }
}
