//! The inputs that generators of many kinds lead to.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::panic::{AssertUnwindSafe, catch_unwind};

use serde::Serialize;

use super::prelude::*;
use super::*;

const PLACE: Place = Place {
    line: 7,
    copied_lines: 0,
};

fn generator<S: Strategy<Value: Serialize> + 'static>(strategy: S) -> Generator {
    Generator::new(PLACE, || strategy, |value| value)
}

fn function(generators: Vec<Generator>) -> Function {
    Function {
        name: "f",
        generators,
        make_step: |_| Box::new(()),
        is_observer: false,
        changes_arguments: false,
    }
}

/// Returns the first `count` scripts of a check with 1,000 cases.
fn draw_scripts(
    functions: &[Function],
    count: usize,
    mut reference: impl FnMut(&[Call]) -> Vec<Value>,
) -> Vec<Vec<Call>> {
    let signatures = Signatures::new(functions);
    let dice = Dice::new(&[1; 32]);
    let mut scripts = Scripts::new(&signatures, 1000, false, dice, &mut reference);
    let all = std::iter::from_fn(|| scripts.draw(&mut reference));
    all.take(count).collect()
}

fn return_nothing(script: &[Call]) -> Vec<Value> {
    vec![Value::of(&()); script.len()]
}

fn argument<T: Clone + 'static>(call: &Call, index: usize) -> T {
    call.arguments[index].input.get()
}

/// Returns the edge values of `strategy`.
fn edges<T: Serialize + Clone + 'static>(strategy: impl Strategy<Value = T> + 'static) -> Vec<T> {
    let generator = generator(strategy);
    let edges = domain::Domain::new(&generator).edges;
    let all = edges.ends.iter().chain(&edges.others);
    all.map(|draw| draw.input.get()).collect()
}

#[track_caller]
fn assert_has<T: PartialEq + Debug>(values: &[T], wanted: &[T]) {
    for value in wanted {
        assert!(values.contains(value), "no {value:?} in {values:?}");
    }
}

#[test]
fn ends_of_integer_ranges_are_edges() {
    assert_has(&edges(0..100_000), &[0, 1, 2, 9, 10, 99_998, 99_999]);
    assert_has(&edges(-70_000..=900_000_i64), &[-70_000, -1, 0, 900_000]);
    assert_has(&edges(-90_000..-10), &[-90_000, -11]);
    assert_has(&edges(-90_000..=0), &[-90_000, -1, 0]);
    assert_has(&edges(500..5_000_000_usize), &[500, 501, 4_999_999]);
    assert_has(&edges(any::<i16>()), &[i16::MIN, 0, i16::MAX]);
    assert_has(&edges(any::<i32>()), &[i32::MIN, -1, 0, i32::MAX]);
    assert_has(&edges(any::<i64>()), &[i64::MIN, 0, i64::MAX]);
    assert_has(&edges(any::<i128>()), &[i128::MIN, 0, i128::MAX]);
    assert_has(&edges(any::<u64>()), &[0, 1, u64::MAX]);
    assert_has(&edges(any::<u128>()), &[0, u128::MAX]);
}

#[test]
fn ends_of_float_ranges_are_edges_unless_they_are_excluded() {
    assert_has(&edges(-40.0..=100.0), &[-40.0, 0.0, 100.0]);
    assert_has(&edges(0.0..=1.0_f32), &[0.0, 1.0]);
    assert_has(&edges(0.5..2.5), &[0.5, 2.5_f64.next_down()]);
    assert_has(&edges(-9.0..=-1.0), &[-9.0, -1.0]);

    assert!(edges(-9.0..-1.0).iter().all(|edge| *edge < -1.0));
    assert!(edges((-1.0..0.0, 0..3)).iter().all(|edge| edge.0 < 0.0));
}

#[test]
fn edges_are_found_inside_other_generators() {
    let large = || 10..1_000_000_u32;
    let pairs = [(10, 10), (10, 999_999), (999_999, 10), (999_999, 999_999)];
    assert_has(&edges((large(), large())), &pairs);
    assert_has(
        &edges(option::of(large())),
        &[None, Some(10), Some(999_999)],
    );
    assert_has(
        &edges(option::of(any::<i64>())),
        &[Some(i64::MIN), Some(0), Some(i64::MAX)],
    );
    assert_has(
        &edges(prop_oneof![-90_000..-500, 0..10, 1000..=70_000]),
        &[-90_000, -501, 0, 9, 1000, 70_000],
    );
    assert_has(&edges(select(vec![5, 70, 3, 12])), &[5, 70, 3, 12]);

    let lists = edges(vec(-50_000..90_000, 0..40));
    assert_has(&lists, &[vec![], vec![0], vec![-50_000], vec![89_999]]);
    assert!(lists.iter().any(|list| list.len() == 39));

    let last_fields: Vec<u32> = edges([(); 7].map(|()| large()))
        .iter()
        .map(|all| all[6])
        .collect();
    assert_has(&last_fields, &[10, 999_999]);
}

#[test]
fn edges_are_found_through_combinators() {
    assert_has(&edges((0..90_000).prop_map(|n| 7 - n)), &[7, -89_992]);

    let texts = edges((0..100_000_u32).prop_map(|n| n.to_string()));
    assert_has(&texts, &["0".to_owned(), "99999".to_owned()]);

    let even = edges((1..100_000).prop_filter("even", |n| n % 2 == 0));
    assert_has(&even, &[2, 99_998]);
    assert!(even.iter().all(|n| n % 2 == 0));

    let ordered = edges((1..50_000).prop_flat_map(|high| (0..high, Just(high))));
    assert_has(&ordered, &[(0, 1)]);
    assert!(ordered.iter().any(|(_, high)| *high == 49_999));
    assert!(ordered.iter().all(|(low, high)| low < high));
}

#[test]
fn edges_of_a_regular_expression_have_each_end() {
    let texts = edges("[0-9a-zA-Z]{0,40}");
    let lengths: Vec<usize> = texts.iter().map(String::len).collect();
    assert_has(&lengths, &[0, 1, 40]);

    let letters: Vec<char> = texts.concat().chars().collect();
    assert_has(&letters, &['0', '9', 'A', 'Z', 'a', 'z']);
    assert_has(&edges(proptest::char::range('b', 'y')), &['b', 'y']);
}

#[test]
fn arguments_are_combined_and_related() {
    let functions = [function(vec![generator(0..90_000), generator(5..=70_000)])];
    let scripts = draw_scripts(&functions, 60, return_nothing);
    let pair = |script: &Vec<Call>| (argument(&script[0], 0), argument(&script[0], 1));
    let pairs: Vec<(i32, i32)> = scripts.iter().map(pair).collect();

    assert_has(
        &pairs,
        &[(0, 5), (0, 70_000), (89_999, 5), (89_999, 70_000)],
    );
    let distances: Vec<u32> = pairs.iter().map(|(a, b)| a.abs_diff(*b)).collect();
    assert_has(&distances, &[0, 1]);
}

#[test]
fn both_sides_of_a_threshold_are_tried() {
    let bracket = |script: &[Call]| {
        let income: i32 = argument(&script[0], 0);
        let passed = [12_345, 12_400, 777_777].map(|limit| income >= limit);
        vec![Value::of(&passed)]
    };
    let scripts = draw_scripts(&[function(vec![generator(0..1_000_000)])], 40, bracket);
    let incomes: Vec<i32> = scripts.iter().map(|calls| argument(&calls[0], 0)).collect();

    assert_has(
        &incomes,
        &[12_344, 12_345, 12_399, 12_400, 777_776, 777_777],
    );
}

#[test]
fn a_small_domain_is_tried_once() {
    let scripts = draw_scripts(&[function(vec![generator(0..=100)])], 1000, return_nothing);
    assert_eq!(scripts.len(), 101);
}

#[test]
fn operations_repeat_keys_and_results_that_their_generators_allow() {
    let functions = [
        function(Vec::new()),
        function(vec![generator(("[a-z]{6,8}", 0..9))]),
        function(vec![generator("[a-z]{6,8}")]),
        function(vec![generator("[A-Z]{2}"), generator(5003..900_000_u64)]),
    ];
    let number_calls = |script: &[Call]| (5000..).take(script.len()).map(Value::Integer).collect();

    let mut lookups = 0;
    let mut found_keys = 0;
    let mut found_ids = 0;
    for script in draw_scripts(&functions, 150, number_calls) {
        let mut keys = BTreeSet::new();
        for call in &script {
            match call.function {
                1 => drop(keys.insert(argument::<(String, i32)>(call, 0).0)),
                2 if !keys.is_empty() => {
                    lookups += 1;
                    found_keys += usize::from(keys.contains(&argument::<String>(call, 0)));
                }
                3 => {
                    let id: u64 = argument(call, 1);
                    assert!(id >= 5003 && argument::<String>(call, 0).len() == 2);
                    found_ids += usize::from((5006..5030).contains(&id));
                }
                _ => {}
            }
        }
    }
    assert!(found_keys * 5 > lookups, "{found_keys} of {lookups}");
    assert!(found_ids > 50, "{found_ids}");
}

#[test]
fn lists_of_equal_floats_are_left_out_unless_they_are_asked_for() {
    let functions = [function(vec![generator(vec(0.0..1000.0, 1..10))])];
    for script in draw_scripts(&functions, 1000, return_nothing) {
        let values: Vec<f64> = argument(&script[0], 0);
        let count = values.len() as f64;
        let mean = values.iter().sum::<f64>() / count;
        let mean_square = values.iter().map(|value| value * value).sum::<f64>() / count;
        assert!(mean_square - mean * mean >= 0.0, "{values:?}");
    }

    let generators = vec![generator(Just(vec![0.1; 3])), generator(0..1000)];
    let scripts = draw_scripts(&[function(generators)], 50, return_nothing);
    assert_eq!(scripts.len(), 50);
}

#[test]
fn a_panic_of_a_generator_is_an_error_of_the_author() {
    let search = || edges((0..100_000).prop_map(|n| 1 / n));
    let payload = catch_unwind(AssertUnwindSafe(search)).unwrap_err();
    let message = payload.downcast::<AuthorError>().unwrap().to_string();

    assert!(message.starts_with("a generator panics in line 7: attempt to divide"));
}
