//! Tests of reading the items of one file.

use super::*;

#[test]
fn attributes_decide_which_items_are_tests() {
    for (attribute, is_function, is_test) in [
        ("tokio::test(flavor = \"a\")", true, true),
        ("test_case(1)", true, true),
        ("async_test", true, true),
        ("cfg(any(test, utilities))", false, true),
        ("cfg(all(not(miri), test))", false, true),
        ("cfg(not(test))", false, false),
        ("cfg_attr(test, inline)", false, false),
        ("rustfmt::test", false, false),
        ("latest", false, false),
    ] {
        let code = format!("#[{attribute}] fn f() {{}}");
        let item = &read(&code, Cfg::host())[0];

        let expected = (is_function, is_test);
        assert_eq!((item.is_test_function, item.is_test), expected, "{code}");
    }
}

#[test]
fn labels_ignore_bounds_and_paths() {
    let code = "impl<F: Fn() -> u8> a::From<u8> for &List<F> where F: Eq { fn from() {} }
        a::lazy!(static ref N: u8 = 1;);";

    let items = read(code, Cfg::host());

    let labels = Vec::from_iter(walk(&items).map(|(item, _)| &item.label));
    assert_eq!(
        labels,
        [
            "impl From<u8> for &List<F>",
            "fn from",
            "a::lazy!",
            "static N"
        ]
    );
}

#[test]
fn nested_imports_get_whole_paths() {
    let items = read("use ::a::{b::{self, *}, r#c as d};", Cfg::host());

    let paths = Vec::from_iter(items[0].imports.iter().map(Import::to_code));
    assert_eq!(paths, ["::a::b", "::a::b::*", "::a::r#c as d"]);
}
