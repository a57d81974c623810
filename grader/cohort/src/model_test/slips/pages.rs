//! Tests of what the pages of a class and of its term say. All people here are invented examples.

use jiff::Timestamp;

use super::decisions::{graded, without_ada, world};
use super::runs::{Directory, Run, SOLVED, STARTER};
use crate::model_test::fixture::read_catalog;
use crate::term::{self, Term};
use moulinette_model::language::Language;

/// Returns the row of the student `id` in the table of marks of `page`.
fn find_row<'p>(page: &'p str, id: &str) -> &'p str {
    let (_, rest) = page.split_once(&format!("<tr data-id=\"{id}\"")).unwrap();
    rest.split_once("</tr>").unwrap().0
}

#[test]
fn the_class_page_has_the_due_date_the_late_rule_and_the_way_to_mark() {
    let class = graded(&world().run(0));

    let page = class.fixture.read("class/index.html");

    let dir = class.fixture.path("class").canonicalize().unwrap();
    for part in [
        "<code>week-2</code> is due on 2024-01-14 18:00 CET",
        "Late work loses 10% of its own mark per day, but scores 0 from day 6",
        &format!("<code>moulinette mark {}</code>", dir.display()),
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
    assert!(!page.contains("href=\"../index.html\""));
}

#[test]
fn a_class_links_to_its_term_whose_page_has_the_same_mean() {
    let mut world = world();
    world.works[0].files = [SOLVED, STARTER];
    let mut class = Directory::new();
    let dir = class.fixture.path("");
    let rules = &read_catalog(&class.course).rules;
    Term::new(rules, Language::English).write(&dir).unwrap();

    class.cohort(&world.run(0)).unwrap();
    term::write_gradebook(&dir, Timestamp::now()).unwrap();

    let page = class.fixture.read("class/index.html");
    assert!(page.contains("href=\"../index.html\""), "{page}");
    let (_, rest) = page.split_once("Mean</dt><dd>").unwrap();
    let (mean, _) = rest.split_once('<').unwrap();

    let gradebook = class.fixture.read("index.html");
    let (_, footer) = gradebook.split_once("<tfoot>").unwrap();
    let cell = format!("<a href=\"class/index.html\">{mean}</a>");
    assert!(footer.contains(&cell), "{mean}: {footer}");
}

#[test]
fn an_accepted_absence_shows_its_zero() {
    let class = graded(&Run {
        made_at: "2024-01-15T11:00:00Z".parse().ok(),
        ..without_ada(&world())
    });
    let page = class.fixture.read("class/index.html");
    assert!(find_row(&page, "ada").contains(">absent</td>"), "{page}");

    class.accept("absent:ada");

    let page = class.fixture.read("class/index.html");
    let row = find_row(&page, "ada");
    assert!(row.contains("absent, gets 0") && row.contains(">0.00</td>"));
    assert!(page.contains("Absent, with 0</dt><dd>1<"), "{page}");
}
