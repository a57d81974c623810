//! A workbook of example students gives the result of a CSV file with the same values.

use jiff::civil::{DateTime, date};
use jiff::tz::TimeZone;
use proptest::prelude::*;
use proptest::sample::select;

use super::Roster;
use moulinette_model::testing::case_count;

mod files;

use files::{Cell, Table};

const HEADINGS: [&str; 7] = [
    "id",
    "name",
    "team",
    "submitted_at",
    "extension_days",
    "due",
    "notes",
];
const TEAM: usize = 2;

/// Returns the roster, or the reason for its refusal.
fn read(bytes: &[u8]) -> Result<Roster, String> {
    Roster::parse(bytes, &TimeZone::UTC).map_err(|error| error.to_string())
}

fn texts(texts: &'static [&'static str]) -> impl Strategy<Value = Cell> {
    select(texts).prop_map(Cell::Text)
}

fn times() -> impl Strategy<Value = Cell> {
    let clock = select(&[(0, 0, 0), (18, 0, 0), (18, 0, 1), (23, 59, 59), (7, 13, 29)]);
    (1..=12_i8, 1..=28_i8, clock, any::<bool>()).prop_map(|(month, day, clock, has_time)| {
        let day = date(2027, month, day);
        let (hour, minute, second) = clock;
        if has_time {
            Cell::Time(day.at(hour, minute, second, 0))
        } else {
            Cell::Date(DateTime::from(day))
        }
    })
}

/// Generates a cell of any kind.
fn any_cells() -> impl Strategy<Value = Cell> {
    prop_oneof![
        texts(&[" ", "a  b", "<&>", "12/30/2026 6:00 PM", "a\tb"]),
        select(&[0.0, 3.0, 1.5, -2.0, 220_000_000_001.0]).prop_map(Cell::Number),
        any::<bool>().prop_map(Cell::Bool),
        times(),
        (0..24_u32).prop_map(Cell::HourOfDay),
        (0..100_u32).prop_map(Cell::Hours),
        select(&files::ERRORS).prop_map(Cell::Error),
    ]
}

/// Generates a cell that is mostly `usual`.
fn mostly(usual: impl Strategy<Value = Cell> + 'static) -> BoxedStrategy<Cell> {
    prop_oneof![30 => usual, 1 => any_cells()].boxed()
}

fn lines() -> impl Strategy<Value = Vec<Cell>> {
    let blank = || Just(Cell::Text(""));
    let days = (0..9_u8).prop_map(|days| Cell::Number(days.into()));
    vec![
        mostly((1..9999_u32).prop_map(Cell::Padded)),
        mostly(texts(&["Léa Example", "Sam O'Example", "李 Example"])),
        mostly(prop_oneof![
            texts(&["", "red", "R&D", "no"]),
            (1..200_u32).prop_map(Cell::Lettered),
            (11..20_u32).prop_map(Cell::Tenths),
        ]),
        mostly(prop_oneof![blank(), times()]),
        mostly(prop_oneof![blank(), days]),
        mostly(prop_oneof![blank(), times()]),
        prop_oneof![blank(), any_cells()].boxed(),
    ]
}

fn tables() -> impl Strategy<Value = Table> {
    let lines = prop::collection::vec(lines(), 2..5);
    (lines, 0..3_usize, 0..3_usize, any::<[bool; 2]>()).prop_map(|(lines, top, left, flags)| {
        let [is_merged, has_stray_cell] = flags;
        let mut rows = vec![Vec::new(); top];
        for line in [HEADINGS.map(Cell::Text).into()].into_iter().chain(lines) {
            rows.push([vec![Cell::Text(""); left], line].concat());
        }
        Table {
            rows,
            merged: is_merged.then_some((top + 1, left + TEAM)),
            has_stray_cell,
        }
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(case_count(1000)))]

    #[test]
    fn every_format_gives_the_result_of_csv(table in tables()) {
        let expected = read(&table.to_csv());

        prop_assert_eq!(&read(&table.to_xlsx()), &expected, "xlsx");
        prop_assert_eq!(&read(&table.to_ods()), &expected, "ods");
        prop_assert_eq!(&read(&table.to_xls()), &expected, "xls");
    }
}

/// Returns a table in which Ada has `cell` below `heading`.
fn table_with(heading: &'static str, cell: Cell) -> Table {
    Table {
        rows: vec![
            vec![Cell::Text("id"), Cell::Text(heading)],
            vec![Cell::Text("ada"), cell],
        ],
        merged: None,
        has_stray_cell: false,
    }
}

#[test]
fn a_formula_without_a_value_is_refused_only_in_a_column_that_is_read() {
    for save in [Table::to_xlsx, Table::to_ods] {
        let error = read(&save(&table_with("extension_days", Cell::Uncomputed))).unwrap_err();
        assert!(error.starts_with("the cell B2 has a formula"), "{error}");

        let roster = read(&save(&table_with("notes", Cell::Uncomputed))).unwrap();
        assert_eq!(roster.lines.len(), 1);
    }
}

#[test]
fn a_number_has_the_digits_that_a_spreadsheet_keeps() {
    for save in [Table::to_xlsx, Table::to_ods, Table::to_xls] {
        let computed = table_with("extension_days", Cell::Number(0.3 / 0.1));
        let roster = read(&save(&computed)).unwrap();
        assert_eq!(roster.lines[0].student.extension_days, 3);

        let long = table_with("lms_id", Cell::Number(1.234_567_890_123_45e17));
        let error = read(&save(&long)).unwrap_err();
        assert!(error.contains("rounded the ID"), "{error}");
    }
}

#[test]
fn a_binary_workbook_is_refused_by_name() {
    let error = read(&files::zip(&[("xl/workbook.bin", "")])).unwrap_err();
    assert!(error.contains("`.xlsb` is not supported"), "{error}");
}
