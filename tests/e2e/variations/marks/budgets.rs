//! Budgets are earned only by working code, and not by remembered answers.

use crate::courses::course;
use crate::support::assert_contains;

const REQUIREMENTS: &str = "[[requirement]]\nid = 'R1'\ntext = 'It is quick.'\n";

const FAST: &str = "values.iter().collect::<HashSet<_>>().len()";
/// Takes quadratic time, and allocates for each value.
const SLOW: &str = "(0..values.len())
    .filter(|at| !values[..*at].to_vec().iter().any(|other| *other == values[*at])).count()";

#[test]
#[ignore = "builds a judge"]
fn remembered_answers_neither_earn_nor_cost_a_budget() {
    let reference = include_str!("budgets/reference.rs.in");
    let example = course(REQUIREMENTS, &[("src/lib.rs", reference)]);
    let checks = include_str!("budgets/checks.rs.in");
    example.write("course/exercises/lists", &[("checks.rs", checks)]);
    example.set_limits(
        "content=1.5 address=1.5 file=1.5 length=4 frequent=4 allocations=20
        table_time=8 table_allocations=0 parts=20 large_table=8 index=0.5",
    );

    for (count, verdict) in [(SLOW, "failed"), (FAST, "passed")] {
        let library = include_str!("budgets/remembering.rs.in").replace("COUNT", count);
        let graded = example.submit(&[("src/lib.rs", &library)]);
        graded.assert_verdicts(&format!(
            "compiles=passed budget/content={verdict} budget/address={verdict}
            budget/file={verdict} budget/length={verdict} budget/frequent={verdict}
            budget/allocations={verdict} budget/parts=failed
            budget/large_table=passed budget/table_time=passed budget/table_allocations=passed budget/index=passed"
        ));
    }
}

const LIBRARY: &str = "
pub fn sort(values: &mut [u32]) { values.sort() }
pub fn unique(values: &[u32]) -> Vec<u32> { let mut all = values.to_vec(); all.dedup(); all }
pub fn find(values: &[u32], is_less: &mut dyn FnMut(u32) -> bool) -> usize {
    values.partition_point(|value| is_less(*value))
}
pub fn sum(values: &[u32]) -> u32 { values.iter().sum() }
#[derive(Default)]
pub struct Stack(Vec<u32>);
impl Stack {
    pub fn push(&mut self, value: u32) { self.0.push(value) }
    pub fn pop(&mut self) -> Option<u32> { self.0.pop() }
    pub fn smallest(&self) -> Option<u32> { self.0.iter().copied().min() }
}";

/// These stubs are right on the inputs of the budgets.
const STUBS: &str = "
pub fn sort(_: &mut [u32]) {}
pub fn unique(values: &[u32]) -> Vec<u32> { values.to_vec() }
pub fn find(_: &[u32], _: &mut dyn FnMut(u32) -> bool) -> usize { 0 }
pub fn sum(values: &[u32]) -> u32 { values.iter().sum() }
#[derive(Default)]
pub struct Stack(Vec<u32>);
impl Stack {
    pub fn push(&mut self, value: u32) { self.0.push(value) }
    pub fn pop(&mut self) -> Option<u32> { self.0.pop() }
    pub fn smallest(&self) -> Option<u32> { self.0.first().copied() }
}";

const TESTS: &str = "
fn sorted(mut values: Vec<u32>) -> Vec<u32> { lists::sort(&mut values); values }
#[test] fn empty() { assert_eq!(sorted(vec![]), []) }
#[test] fn reversed() { assert_eq!(sorted(vec![2, 1]), [1, 2]) }
#[test] fn finds() { assert_eq!(lists::find(&[1, 2, 3], &mut |value| value < 3), 2) }
#[test] fn sums() { assert_eq!(lists::sum(&[1, 2]), 3) }";

const CHECKS: &str = "
/// R1: repeated neighbours are removed.
#[check(values = vec(0..3, 0..6))]
fn repeats_are_removed(values: &[u32]) -> Vec<u32> { lists::unique(values) }

use lists::Stack;

/// R1: the stack keeps its values.
#[check]
fn values_are_kept() -> Stack { Stack::default() }

#[operations]
impl Stack {
    #[inputs(value = 0..9)]
    fn push(&mut self, value: u32);
    fn pop(&mut self) -> Option<u32>;
    fn smallest(&self) -> Option<u32>;
}";

/// `budget/smallest` is left to the default, and so needs every check.
const NEEDS: &str = "
[budget_needs]
'budget/sort' = ['spec/empty', 'spec/reversed']
'budget/unique' = ['hidden/repeats*']
'budget/find' = ['spec/finds']
";

const WORKLOADS: &str = "
runner::workloads! { sort, unique, find, smallest }
fn smallest(size: usize) -> runner::Work {
    runner::work(move || {
        let mut stack = lists::Stack::default();
        (1..size as u32).for_each(|value| stack.push(value));
        stack.smallest().unwrap().into()
    })
}
fn distinct(size: usize) -> Vec<u32> { (0..size as u32).rev().collect() }
fn sort(size: usize) -> runner::Work {
    runner::work_on(move || distinct(size), |values| { lists::sort(values); values.len() as u64 })
}
fn unique(size: usize) -> runner::Work {
    let values = distinct(size);
    runner::work(move || lists::unique(&values).len() as u64)
}
fn find(size: usize) -> runner::Work {
    runner::work(move || {
        let mut comparisons = 0;
        lists::find(&vec![0; size], &mut |_| { comparisons += 1; true });
        comparisons
    })
}";

#[test]
#[ignore = "builds a judge"]
fn budget_counts_only_if_the_checks_that_it_needs_pass() {
    let mut settings = REQUIREMENTS.to_owned();
    for (id, kind) in [
        ("sort", "allocations"),
        ("unique", "allocations"),
        ("smallest", "allocations"),
        ("find", "count"),
    ] {
        settings += &format!(
            "[[budget]]\nid = '{id}'\nrequirement = 'R1'\nworkload = '{id}'\nkind = '{kind}'\n\
             size = 64\n"
        );
    }
    settings += "unit = 'comparisons'\n";
    let example = course(
        &settings,
        &[("src/lib.rs", LIBRARY), ("tests/all.rs", TESTS)],
    );
    let files = [("checks.rs", CHECKS), ("workload.rs", WORKLOADS)];
    example.write("course/exercises/lists", &files);
    let rubric = example.set_limits("sort=10 unique=10 smallest=10 find=10") + NEEDS;
    example.write("course/rubrics", &[("lists.toml", &rubric)]);

    let wrong_sum = LIBRARY.replace("values.iter().sum()", "values[0]");
    let wrong_sum_and_pop = wrong_sum.replace("self.0.pop()", "None");
    example
        .submit(&[("src/lib.rs", &wrong_sum_and_pop)])
        .assert_verdicts(
        "empty=passed reversed=passed finds=passed sums=failed hidden/repeats_are_removed=passed
        hidden/values_are_kept=failed budget/smallest=not_run
        budget/sort=passed budget/unique=passed budget/find=passed",
    );

    let graded = example.submit(&[("src/lib.rs", STUBS)]);
    graded.assert_verdicts(
        "empty=passed reversed=failed finds=failed sums=passed hidden/repeats_are_removed=failed
        hidden/values_are_kept=failed budget/smallest=not_run
        budget/sort=not_run budget/unique=not_run budget/find=not_run",
    );
    example.write("", &[("card.json", &graded.0.to_string())]);
    let report = example
        .run("explain --scorecard card.json budget/sort")
        .stdout;
    assert_contains(&report, "this budget needs `spec/reversed`");

    // A voided test counts for nobody.
    let rubric = format!("{rubric}[void]\n'spec/reversed' = 'It is wrong.'\n");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);
    assert_eq!(example.card("student").checks()["budget/sort"].0, "passed");
}

#[test]
#[ignore = "builds a judge"]
fn new_limit_is_previewed_applied_and_taken_back() {
    let library = |steps: u32| format!("pub fn steps() -> u32 {{ {steps} }}");
    let example = course(REQUIREMENTS, &[("src/lib.rs", &library(1))]);
    let checks = "/// R1: it takes few steps.
        #[budget(count, unit = \"steps\", size = 1)]
        fn steps() -> u32 { lists::steps() }";
    example.write("course/exercises/lists", &[("checks.rs", checks)]);
    example.write("uploads/ada/lists", &[("src/lib.rs", &library(2))]);
    example.write("uploads/ben/lists", &[("src/lib.rs", &library(7))]);
    assert_contains(
        &example.run("rubric check").stderr,
        "`budget/steps` has no limit",
    );

    let run = |arguments: &str| example.run(arguments).expect(0).stdout;
    example.set_limits("steps=5");
    assert_contains(&run("cohort uploads --output class"), "mean 75.0");
    let grades = example.text("class/grades.csv");

    example.set_limits("steps=8");
    assert_contains(&run("show lists"), "at most 8 steps");
    assert_contains(&run("rubric show"), "at most 8 steps");
    let preview = run("rescore class");
    assert_contains(&preview, "Grading 1 upload, because");
    assert_contains(&preview, "50.00 -> 100.00");
    assert_eq!(example.text("class/grades.csv"), grades);

    let applied = run("rescore class --apply");
    assert!(!applied.contains("Grading"), "{applied}");
    assert_contains(&applied, "mean 100.0");
    assert_contains(&example.text("class/scorecards/ada.json"), "\"limit\":8.0");

    example.set_limits("steps=1");
    assert_contains(&run("cohort --output class"), "mean 50.0");
    assert_contains(&run("history class --restore 1"), "mean 75.0");

    example.set_limits("steps=0");
    let card = example.card("uploads/ada").0;
    assert_eq!(card["provisional"], true);
    assert_contains(&card.to_string(), "the reference solution measures 1;");
}

#[test]
#[ignore = "builds a judge"]
fn budget_that_hanging_work_skips_is_measured_once_its_need_is_lifted() {
    let library = |body: &str| format!("pub fn steps() -> u32 {{ 1 }} pub fn stop() {{ {body} }}");
    let tests = "#[test] fn stops() { lists::stop() }
        #[test] fn counts() { assert_eq!(lists::steps(), 1) }";
    let files = [("src/lib.rs", &*library("")), ("tests/all.rs", tests)];
    let example = course(REQUIREMENTS, &files);
    let checks = "/// R1: it takes few steps.
        #[budget(count, unit = \"steps\", size = 1)]
        fn steps() -> u32 { lists::steps() }";
    example.write("course/exercises/lists", &[("checks.rs", checks)]);
    let hanging = library("loop { std::thread::park() }");
    example.write("uploads/ada/lists", &[("src/lib.rs", &hanging)]);

    let run = |arguments: &str| example.run(arguments).expect(0).stdout;
    let verdict = || {
        example.card("uploads/ada").checks()["budget/steps"]
            .0
            .to_owned()
    };
    let rubric = example.set_limits("steps=5");
    run("cohort uploads --output class");
    assert_eq!(verdict(), "not_run");

    let rubric = format!("{rubric}[budget_needs]\n'budget/steps' = ['spec/counts']\n");
    example.write("course/rubrics", &[("lists.toml", &rubric)]);
    assert_contains(&run("rescore class"), "Grading 1 upload, because");

    let applied = run("rescore class --apply");
    assert!(!applied.contains("Grading"), "{applied}");
    assert_contains(&applied, "mean 66.");
    assert_eq!(verdict(), "passed");
}
