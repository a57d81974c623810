"""Writes and grades the example class of the marking tests. Its students are invented."""

import os
import subprocess

SEED = "7350918264401"

MANIFEST = '[package]\nname = "stock"\nversion = "0.1.0"\nedition = "2021"\n'

STARTER = """\
//! The stock of a small shop.

use std::collections::HashMap;

/// The reason why an order cannot be served.
#[derive(Debug, PartialEq, Eq)]
pub enum OrderError {
    /// The shop has never had this item.
    Unknown(String),
    /// The order is short by this many units.
    Short(u32),
}

/// The number of units of each item.
#[derive(Debug, Default)]
pub struct Stock {
    units: HashMap<String, u32>,
}

impl Stock {
    /// Adds `count` units of `item`.
    pub fn add(&mut self, item: &str, count: u32) {
ADD
    }

    /// Removes `count` units of `item`, and returns how many are left.
    pub fn take(&mut self, item: &str, count: u32) -> Result<u32, OrderError> {
TAKE
    }

    /// Returns the items with fewer than `limit` units, in alphabetical order.
    pub fn low(&self, limit: u32) -> Vec<String> {
LOW
    }
}
"""

TIDY = {
    "ADD": "*self.units.entry(item.to_owned()).or_default() += count;",
    "TAKE": """\
let Some(units) = self.units.get_mut(item) else {
    return Err(OrderError::Unknown(item.to_owned()));
};
if *units < count {
    return Err(OrderError::Short(count - *units));
}
*units -= count;
Ok(*units)""",
    "LOW": """\
let low = self.units.iter().filter(|(_, units)| **units < limit);
let mut items: Vec<String> = low.map(|(item, _)| item.clone()).collect();
items.sort();
items""",
}

CLUMSY = {
    "ADD": """\
if self.units.contains_key(item) {
    let old = self.units.get(item).unwrap().clone();
    self.units.insert(item.to_string(), old + count);
} else {
    self.units.insert(item.to_string(), count);
}""",
    "TAKE": """\
// look the item up first
let x = *self.units.get(item).unwrap();
if x < count {
    return Err(OrderError::Short(count - x));
}
self.units.insert(item.to_string(), x - count);
Ok(x - count)""",
    "LOW": """\
let mut v = Vec::new();
for (k, n) in self.units.clone() {
    if n < limit {
        v.push(k);
    }
}
v.sort();
v""",
}

TESTS = """\
use stock::{OrderError, Stock};

fn with_tea(count: u32) -> Stock {
    let mut stock = Stock::default();
    stock.add("tea", count);
    stock
}

#[test]
fn take_leaves_the_rest() {
    assert_eq!(with_tea(5).take("tea", 2), Ok(3));
}

#[test]
fn unknown_item_is_refused() {
    assert_eq!(with_tea(5).take("jam", 1), Err(OrderError::Unknown("jam".into())));
}

#[test]
fn low_items_are_listed() {
    assert_eq!(with_tea(1).low(2), ["tea"]);
}
"""

OWN_TEST = """\
#[test]
fn empty_stock_has_no_low_items() {
    assert!(stock::Stock::default().low(10).is_empty());
}
"""

CRITERIA = """
[[criterion]]
id = "design"
title = "Design"
points = 20
manual = true

[[criterion]]
id = "style"
title = "Readability"
points = 10
manual = true
"""

PREPARED = """\
note = "Judge the names, not the formatting."

[[criterion.deduction]]
id = "names"
points = 3
text = "The names do not say what the values are."
note = "Not for `i` in a short loop."

[[criterion.deduction]]
id = "tests"
points = 2
bonus = true
text = "Good tests of your own."
"""

MARKUP = '</td></pre><i id="injected">slanted</i><script>document.title = "changed"</script>'


def moulinette(*args):
    done = subprocess.run([os.environ["MOULINETTE"], *args], capture_output=True, text=True)
    assert done.returncode == 0, done
    return done.stdout


def source(bodies):
    text = STARTER
    for name, body in bodies.items():
        text = text.replace(name, "\n".join("        " + line for line in body.splitlines()))
    return text


def write_crate(folder, bodies, others=(), exercise="stock"):
    files = {"Cargo.toml": MANIFEST.replace("stock", exercise), "src/lib.rs": source(bodies), **dict(others)}
    for name, text in files.items():
        path = folder / exercise / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text if isinstance(text, bytes) else text.encode())


def write_course(root, prepared=PREPARED):
    write_crate(root / "starters", dict.fromkeys(TIDY, "todo!()"))
    write_crate(root / "solutions", TIDY, {"tests/orders.rs": TESTS})
    moulinette("new", "course", root / "course", "--starters", root / "starters", "--solutions", root / "solutions")

    rubric = root / "course/rubrics/stock.toml"
    rubric.write_text(rubric.read_text().replace("points = 100", "points = 70") + CRITERIA + prepared)


def write_uploads(root):
    uploads = root / "uploads"
    notes = "# Notes\n\nI was not sure what `take` should do with an unknown item.\n"
    write_crate(uploads / "ada", CLUMSY, {"tests/mine.rs": OWN_TEST, "NOTES.md": notes, "plan.pdf": b"%PDF\0\xff"})
    write_crate(uploads / "bob", {**TIDY, "LOW": CLUMSY["LOW"]})
    write_crate(uploads / "cleo", {**TIDY, "ADD": "*self.units.entry(item).or_default() += count;"})
    write_crate(uploads / "dev", {**TIDY, "ADD": f"// {MARKUP}\n{TIDY['ADD']}"}, {"<b>notes.txt": MARKUP})

    rows = [f"{name.lower()},{name} Example\n" for name in ["Ada", "Bob", "Cleo", "Dev"]]
    (root / "roster.csv").write_text("id,name\n" + "".join(rows))


def write_two_exercises(root):
    for name in ["depot", "stock"]:
        write_crate(root / "starters", dict.fromkeys(TIDY, "todo!()"), exercise=name)
        tests = TESTS.replace("use stock", f"use {name}")
        write_crate(root / "solutions", TIDY, {"tests/orders.rs": tests}, name)
        write_crate(root / "uploads/red", TIDY, exercise=name)
    moulinette("new", "course", root / "course", "--starters", root / "starters", "--solutions", root / "solutions")

    depot, stock = root / "course/rubrics/depot.toml", root / "course/rubrics/stock.toml"
    depot.write_text(depot.read_text() + "\n" + CRITERIA.strip().split("\n\n")[0])
    stock.write_text(stock.read_text() + CRITERIA)

    write_crate(root / "uploads/ada", TIDY)
    (root / "uploads/red/ANSWERS.md").write_text("Because a map has no order.\n")
    (root / "uploads/red/rust-toolchain.toml").write_text('[toolchain]\nchannel = "stable"\n')
    rows = ["id,name,team,upload", "ada,Ada Example,,ada", "bob,Bob Example,red,red", "cleo,Cleo Example,red,red"]
    (root / "roster.csv").write_text("\n".join(rows) + "\n")


def grade(root, output):
    options = ["--course", root / "course", "--roster", root / "roster.csv", "--seed", SEED]
    moulinette("cohort", root / "uploads", "--output", output, *options)
