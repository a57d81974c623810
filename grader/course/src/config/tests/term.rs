//! The keys of `course.toml` that concern late work and the term.

use super::{COURSE, read_course};

#[test]
fn late_policy_needs_only_the_keys_that_matter() {
    let with_policy = |keys: &str| {
        let all_keys = "grace_minutes = 30, percent_per_day = 10, max_days = 7, floor = 30";
        read_course(&COURSE.replace(all_keys, keys)).unwrap().late
    };
    let late = with_policy("percent_per_day = 5");
    assert_eq!(
        (late.grace_minutes, late.max_days, late.floor),
        (0, u32::MAX, 0.0)
    );
    assert_eq!(with_policy("max_days = 0").percent_per_day, 0.0);
}

#[test]
fn contradictory_term_is_rejected() {
    let text = format!(
        "{COURSE}category = 'labs'\n[term]\nmax_free_late_days = 2
        category = [{{ name = 'labs', weight = 3 }}, {{ name = 'exams', weight = 7 }}]
        external = [{{ name = 'final', out_of = 60, category = 'exams' }}]"
    );
    assert!(read_course(&text).is_ok());
    for (from, to, expected) in [
        ("category = 'labs'", "category = 'lab'", "no category `lab`"),
        ("name = 'exams'", "name = 'labs'", "duplicate"),
        ("max_free_late_days", "drop_lowest", "only within"),
        (", category = 'exams'", "", "none of the term's categories"),
        ("'final'", "'resit'", "the same name"),
        ("out_of = 60, ", "", "missing field `out_of`"),
        (", weight = 3", "", "missing field `weight`"),
    ] {
        let problems = read_course(&text.replace(from, to)).unwrap_err();
        assert!(
            problems.iter().any(|it| it.message.contains(expected)),
            "{problems:#?}"
        );
    }
}
