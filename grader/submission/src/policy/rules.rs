//! The policy rules. POLICY.md describes them for students.

use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{Finding, FindingKind};

/// A policy rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rule {
    /// The stable name of the rule, which the scorecard shows.
    pub id: &'static str,
    /// The ID of the message that gives the reason for the rule, and says what to use instead.
    advice: &'static str,
}

impl Rule {
    /// Returns the finding that this rule is violated in `file`, at a 1-based line and column.
    /// `subject` names the offending code, such as `std::fs`.
    pub fn finding(self, file: &str, (line, column): (u32, u32), subject: Message) -> Finding {
        Finding {
            kind: FindingKind::Policy,
            rule: self.id.to_owned(),
            file: file.to_owned(),
            line,
            column,
            message: msg!(self.advice, subject = subject),
            reached_from: Vec::new(),
        }
    }
}

/// Refuses unsafe code.
pub const UNSAFE: Rule = Rule {
    id: "unsafe-code",
    advice: "policy-unsafe",
};

/// Refuses a build that reads a file outside the exercise folder.
pub const INCLUSION: Rule = Rule {
    id: "file-inclusion",
    advice: "policy-inclusion",
};

pub(super) const PROC_MACRO: Rule = Rule {
    id: "procedural-macro",
    advice: "policy-macro",
};

const PROCESSES: Rule = Rule {
    id: "processes",
    advice: "policy-processes",
};

const FILES: Rule = Rule {
    id: "files",
    advice: "policy-files",
};

const NETWORK: Rule = Rule {
    id: "network",
    advice: "policy-network",
};

const PANIC_HOOK: Rule = Rule {
    id: "panic-hook",
    advice: "policy-panic-hook",
};

/// The items of one module of `std` or `tokio` whose use violates the policy.
pub(super) struct Restricted {
    pub(super) rule: Rule,
    /// The path of the module, which has two segments, such as `std::fs`.
    pub(super) module: &'static str,
    /// The restricted items of the module. Empty means the whole module.
    items: &'static [&'static str],
}

pub(super) const RESTRICTED: &[Restricted] = &[
    Restricted::new(PROCESSES, "std::process", &["exit", "abort", "Command"]),
    Restricted::new(PROCESSES, "tokio::process", &[]),
    Restricted::new(FILES, "std::fs", &[]),
    Restricted::new(FILES, "tokio::fs", &[]),
    Restricted::new(NETWORK, "std::net", SOCKETS),
    Restricted::new(NETWORK, "tokio::net", SOCKETS),
    Restricted::new(PANIC_HOOK, "std::panic", &["set_hook", "take_hook"]),
];

/// The types of `std::net` and `tokio::net` that open sockets.
pub(super) const SOCKETS: &[&str] = &["TcpListener", "TcpSocket", "TcpStream", "UdpSocket"];

/// Common crates that open sockets for their callers.
pub(super) const NETWORK_CRATES: &[&str] = &["hyper", "reqwest", "tonic"];

impl Restricted {
    const fn new(rule: Rule, module: &'static str, items: &'static [&'static str]) -> Self {
        Self {
            rule,
            module,
            items,
        }
    }

    /// Returns the name of the restricted item that `path` refers to, if any.
    pub(super) fn find(&self, path: &[&str]) -> Option<String> {
        let is_in_module = self.module.split("::").eq(path.iter().copied().take(2));
        if !is_in_module {
            return None;
        }
        if self.items.is_empty() {
            return Some(self.module.to_owned());
        }

        let item = path.get(2)?;
        if !self.items.contains(item) {
            return None;
        }
        Some(format!("{}::{item}", self.module))
    }

    /// Returns the names that `use path::*` imports and through which code can reach these
    /// restricted items. For example, if `std::process::exit` is restricted, the `path` `std` gives
    /// `process`, and the `path` `std::process` gives `exit`.
    pub(super) fn children(&self, path: &[&str]) -> Vec<&'static str> {
        match self.module.split_once("::") {
            Some((library, module)) if path == [library] => vec![module],
            Some((library, module)) if path == [library, module] => self.items.to_vec(),
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_guide_lists_every_rule_and_item() {
        let repository = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let mut names = vec![UNSAFE.id, INCLUSION.id, PROC_MACRO.id];

        for restricted in RESTRICTED {
            names.extend([restricted.rule.id, restricted.module]);
            names.extend(restricted.items);
        }

        for name in names {
            for path in ["POLICY.md", "docs/policy.fr.md"] {
                let guide = fs_err::read_to_string(repository.join(path)).unwrap();
                assert!(
                    guide.contains(&format!("`{name}`")),
                    "{path} lacks `{name}`"
                );
            }
        }
    }
}
