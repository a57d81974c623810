//! Validation of the `tracestate` header, which carries vendor data.
//!
//! The header is a comma-separated list of `key=value` members, with optional whitespace and empty
//! members (W3C Trace Context, section 3.3 "Tracestate Header"). One invalid member invalidates the
//! whole list, but does not affect `traceparent`.

/// The maximum number of list members.
const MEMBERS: usize = 32;
/// The maximum length of a key or value.
const MAX_LEN: usize = 256;

/// Returns the list without padding or empty members (`a=1,b=2`), or `None` if it is malformed.
///
/// Duplicate keys are accepted, because only services that modify the list must keep keys unique.
pub(crate) fn normalized(header: &str) -> Option<String> {
    let blank = [' ', '\t'];
    let members: Vec<&str> = header
        .split(',')
        .map(|member| member.trim_matches(blank))
        .filter(|member| !member.is_empty())
        .collect();
    let is_good = members.len() <= MEMBERS && members.iter().all(|member| is_member(member));
    is_good.then(|| members.join(","))
}

fn is_member(member: &str) -> bool {
    member
        .split_once('=')
        .is_some_and(|(key, value)| is_key(key) && is_value(value))
}

/// Validates a key against level 2 of the standard: a lowercase letter or digit, followed by
/// lowercase letters, digits or `_ - * / @`. This includes all level 1 keys.
fn is_key(key: &str) -> bool {
    let starts_well = key.starts_with(|c: char| c.is_ascii_lowercase() || c.is_ascii_digit());
    let is_key_byte = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-' | b'*' | b'/' | b'@');
    starts_well && key.len() <= MAX_LEN && key.bytes().all(is_key_byte)
}

/// Validates a value: printable ASCII except `,` and `=`. Trailing whitespace is already trimmed.
fn is_value(value: &str) -> bool {
    let is_value_byte = |byte: u8| matches!(byte, b' '..=b'~') && !matches!(byte, b',' | b'=');
    !value.is_empty() && value.len() <= MAX_LEN && value.bytes().all(is_value_byte)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_good(header: &str) -> bool {
        normalized(header).is_some()
    }

    #[test]
    fn blanks_and_empty_members_are_left_out() {
        assert_eq!(normalized("foo=1 \t , \t bar=2, ,").as_deref(), Some("foo=1,bar=2"));
        assert_eq!(normalized("").as_deref(), Some(""));
    }

    #[test]
    fn keys_and_values_are_those_of_the_standard() {
        for good in [
            "foo=1",
            "t3n@vendor=a b",
            "0-_*/=~!",
            "foo=1,foo=2",
            "foo@=1",
            "foo@bar@baz=1",
        ] {
            assert!(is_good(good), "{good}");
        }
        for bad in [
            "foo",
            "foo =1",
            "FOO=1",
            "foo.bar=1",
            "@foo=1",
            "=1",
            "foo=",
            "foo=bar=baz",
            "foo=é",
            "foo=a\tb",
        ] {
            assert!(!is_good(bad), "{bad}");
        }
    }

    #[test]
    fn long_members_and_long_lists_are_refused() {
        assert!(is_good(&format!("{}=1", "k".repeat(256))));
        assert!(!is_good(&format!("{}=1", "k".repeat(257))));
        assert!(is_good(&format!("k={}", "v".repeat(256))));
        assert!(!is_good(&format!("k={}", "v".repeat(257))));
        let list = |members: usize| vec!["k=1"; members].join(",");
        assert!(is_good(&list(32)));
        assert!(!is_good(&list(33)));
    }
}
