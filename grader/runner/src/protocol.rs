//! The macro that declares an exercise's protocol.

/// Declares a protocol: a trait whose methods take `&mut self` and exchange plain data.
///
/// The text after `=>` renders a step as Rust code. It is a format string over the arguments, or a
/// block that receives them by reference and returns a `String`. See the [crate
/// documentation](crate) for an example.
///
/// `setup = FUNCTION;` may follow the trait. The function takes a script and returns the lines that
/// a counterexample shows first: objects and settings that the driver provides by default. See
/// [`default_setup`](crate::default_setup).
///
/// `refusal = FUNCTION;` may come last. See [`Protocol::is_refusal`](crate::Protocol::is_refusal).
///
/// Generates the trait, the enums `Step` and `Response`, constructors in `steps`, the unit type
/// `Script`, the step names in `STEPS`, and the entry point `serve`.
#[macro_export]
macro_rules! protocol {
    (
        $(#[$about:meta])*
        pub trait $Trait:ident {
            $( $(#[$doc:meta])* fn $step:ident ( $($arg:ident : $ty:ty),* $(,)? ) $(-> $ret:ty)? => $text:tt ; )*
        }
        $(setup = $setup:expr;)?
        $(refusal = $refusal:expr;)?
    ) => {
        $(#[$about])*
        pub trait $Trait {
            $( $(#[$doc])* fn $step(&mut self, $($arg: $ty),*) $(-> $ret)?; )*
        }

        /// One step of a script.
        #[derive(Debug, Clone, PartialEq, $crate::macros::serde::Serialize, $crate::macros::serde::Deserialize)]
        #[serde(crate = "runner::macros::serde")]
        #[allow(non_camel_case_types, missing_docs, reason = "variants are named like the steps")]
        pub enum Step { $( $step { $($arg: $ty),* } ),* }

        /// The return value of a step.
        #[derive(Debug, Clone, PartialEq, $crate::macros::serde::Serialize, $crate::macros::serde::Deserialize)]
        #[serde(crate = "runner::macros::serde")]
        #[allow(non_camel_case_types, missing_docs, reason = "variants are named like the steps")]
        pub enum Response { $( $step($crate::protocol!(@returned $($ret)?)) ),* }

        /// Step constructors.
        pub mod steps {
            #[allow(unused_imports, reason = "a protocol may use no type of its own")]
            use super::*;
            $( $(#[$doc])* #[must_use] pub fn $step($($arg: $ty),*) -> Step { Step::$step { $($arg),* } } )*
        }

        impl ::std::fmt::Display for Step {
            #[allow(unused_variables, reason = "a text need not mention every argument")]
            fn fmt(&self, f: &mut ::std::fmt::Formatter<'_>) -> ::std::fmt::Result {
                match self { $( Self::$step { $($arg),* } => f.write_str(&$crate::protocol!(@text $text)) ),* }
            }
        }

        /// The unit type that stands for this protocol.
        #[derive(Debug, Clone, Copy)]
        pub struct Script;

        impl $crate::Protocol for Script {
            type Step = Step;
            type Response = Response;
            type Driver = dyn $Trait;

            const STEPS: &'static [&'static str] = STEPS;

            fn name(step: &Step) -> &'static str {
                match step { $( Step::$step { .. } => stringify!($step) ),* }
            }

            $(fn setup(script: &[Step]) -> Vec<String> {
                let setup: fn(&[Step]) -> Vec<String> = $setup;
                setup(script)
            })?

            $(fn is_refusal(script: &[Step], responses: &[Response]) -> Option<bool> {
                let is_refusal: fn(&[Step], &[Response]) -> Option<bool> = $refusal;
                is_refusal(script, responses)
            })?

            fn perform(driver: &mut Self::Driver, step: Step) -> Response {
                match step { $( Step::$step { $($arg),* } => Response::$step(driver.$step($($arg),*)) ),* }
            }

            fn show(response: &Response) -> String {
                let text = match response { $( Response::$step(value) => format!("{value:?}") ),* };
                if text == "()" { String::new() } else { text }
            }

            fn schedule(step: &mut Step) -> Option<&mut $crate::schedule::Schedule> {
                $crate::macros::find_schedule(match step {
                    $( Step::$step { $($arg),* } => vec![$($arg as &mut dyn ::std::any::Any),*] ),*
                })
            }

            fn race_log(response: &Response) -> Option<&$crate::schedule::Log> {
                #[allow(unused_imports, reason = "every step may be a race")]
                use $crate::macros::NotRaced as _;
                match response { $( Response::$step(value) => value.race_log() ),* }
            }
        }

        /// The names of all steps.
        pub const STEPS: &[&str] = &[$(stringify!($step)),*];

        /// Executes scripts until the judge closes the channel.
        pub fn serve(driver: fn() -> Box<dyn $Trait>) -> ::std::io::Result<()> {
            $crate::serve::<Script>(driver)
        }
    };
    (@returned) => { () };
    (@returned $ret:ty) => { $ret };
    (@text $text:literal) => { format!($text) };
    (@text $text:block) => { $text };
}

/// Returns the lines of set-up code, out of `lines`, that `script` relies on. A counterexample
/// shows these lines before its steps.
///
/// A line `let NAME = ...` or `let mut NAME = ...` is needed if the first step that mentions `NAME`
/// does not declare it. Other lines, such as comments, are always needed.
pub fn default_setup(script: &[impl ToString], lines: &[&str]) -> Vec<String> {
    let calls: Vec<String> = script.iter().map(ToString::to_string).collect();
    select_setup(&calls, lines)
}

/// The part of [`default_setup`] that is not generic.
fn select_setup(calls: &[String], lines: &[&str]) -> Vec<String> {
    let mut selected = Vec::new();
    for &line in lines {
        if is_needed(line, calls) {
            selected.push(line.to_owned());
        }
    }
    selected
}

/// Returns whether `line`, a line of set-up code, must be shown before the `calls` of a
/// counterexample. A line that declares a variable is not needed if no call mentions the variable,
/// or if the first such call declares it again. Any other line is needed.
fn is_needed(line: &str, calls: &[String]) -> bool {
    let Some(name) = declared_name(line) else {
        return true;
    };
    let Some(first_use) = calls.iter().find(|call| mentions(call, name)) else {
        return false;
    };
    declared_name(first_use) != Some(name)
}

/// Returns the variable that a line such as `let mut c0 = new();` declares.
fn declared_name(line: &str) -> Option<&str> {
    let pattern = line.strip_prefix("let ")?.trim_start_matches("mut ");
    let name = pattern.split(is_word_boundary).next()?;
    if name.is_empty() { None } else { Some(name) }
}

fn mentions(call: &str, name: &str) -> bool {
    call.split(is_word_boundary).any(|word| word == name)
}

fn is_word_boundary(character: char) -> bool {
    !character.is_alphanumeric() && character != '_'
}

#[cfg(test)]
mod tests {
    use serde::{Deserialize, Serialize};

    use crate::Protocol;

    #[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
    pub enum Refusal {
        Full,
    }

    runner::protocol! {
        /// Counters.
        pub trait Counters {
            /// Adds.
            fn add(c: u8, amount: u64, note: String) -> Result<u64, Refusal> => "c{c}.add({amount}, {note:?});";
            /// Resets the counter.
            fn reset(c: u8) => { format!("c{}.reset();", c + 1) };
            /// Returns the total.
            fn total() -> u64 => "total() // {{}}";
        }
        setup = |script| runner::default_setup(script, &["// limit: 10", "let mut c0 = new();", "let c1 = new();"]);
    }

    #[test]
    fn setup_has_only_the_defaults_that_a_script_uses() {
        assert_eq!(
            Script::setup(&[steps::reset(0)]),
            ["// limit: 10", "let c1 = new();"]
        );
        let calls = ["let mut c1 = other();", "c1.merge(&c10);"];
        assert!(runner::default_setup(&calls, &["let c1 = new();", "let c = new();"]).is_empty());
    }

    #[derive(Default)]
    struct Driver(u64);

    impl Counters for Driver {
        fn add(&mut self, _: u8, amount: u64, _: String) -> Result<u64, Refusal> {
            self.0 += amount;
            if self.0 > 10 {
                Err(Refusal::Full)
            } else {
                Ok(self.0)
            }
        }
        fn reset(&mut self, _: u8) {
            self.0 = 0;
        }
        fn total(&mut self) -> u64 {
            self.0
        }
    }

    #[test]
    fn steps_are_calls_and_lines_and_answers() {
        let mut driver = Driver::default();
        let mut played = Vec::new();
        for step in [
            steps::add(1, 7, "a".into()),
            steps::total(),
            steps::reset(1),
            steps::add(0, 11, String::new()),
        ] {
            let line = step.to_string();
            played.push(format!(
                "{line} -> {}",
                Script::show(&Script::perform(&mut driver, step))
            ));
        }
        let expected = [
            "c1.add(7, \"a\"); -> Ok(7)",
            "total() // {} -> 7",
            "c2.reset(); -> ",
            "c0.add(11, \"\"); -> Err(Full)",
        ];
        assert_eq!(played, expected);
        assert_eq!(STEPS, ["add", "reset", "total"]);
        // Calling `serve` needs a channel, so only its type is checked.
        let _: fn(_) -> _ = serve;
    }
}
