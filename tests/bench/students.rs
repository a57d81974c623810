//! Students whose code misbehaves, for the benchmark [`stall`](crate::stall) and the fault campaign.
//!
//! Each solves the one exercise of a small [`course`], and misbehaves at every call: in all public
//! tests and in the hidden check. The stand-ins are ordinary code that exceeds the course's limits.

pub mod course;

/// A student of the [`course`].
pub struct Student {
    pub name: &'static str,
    /// Statements that start the function `double`, which then gives a wrong answer.
    code: &'static str,
    /// The number of copies of `code`.
    copies: usize,
    /// The verdict of at least one check, or `None` if the submission does not compile.
    pub verdict: Option<&'static str>,
}

/// The student who hangs in an endless loop.
pub const LOOPS: Student = Student::runs("loops", "timed_out", "while black_box(true) {}");

/// The student who hangs by waiting for ever, which takes longer to detect than a loop.
pub const WAITS: Student = Student::runs(
    "waits",
    "timed_out",
    "while black_box(true) { thread::sleep(Duration::from_millis(10)); }",
);

/// The students who misbehave in other ways than [`LOOPS`] and [`WAITS`].
pub const MISBEHAVING: &[Student] = &[
    // In the compiler.
    Student::fails_to_compile(
        "long-constant",
        "#[allow(long_running_const_eval)]
         const COUNT: u32 = { let mut n = 0; while n < 20_000_000 { n += 1; } n };
         black_box(COUNT);",
    ),
    Student::fails_to_compile(
        "long-macro",
        "macro_rules! twice {
             () => { black_box(()); };
             (x $($rest:tt)*) => { twice!($($rest)*); twice!($($rest)*); };
         }
         twice!(x x x x x x x x x x x x x x x x x x);",
    ),
    Student::fails_to_compile(
        "large-static",
        "static TABLE: [u8; 140 << 20] = [1; 140 << 20]; black_box(&TABLE);",
    ),
    Student::fails_to_compile("many-errors", "let _: u8 = ();\n").repeated(3000),
    Student::runs("many-warnings", "failed", "let unused = ();\n").repeated(1000),
    // This removes the function, so the checks are compiled in rounds that each disable some.
    Student::runs(
        "missing-function",
        "not_compiled",
        "#![cfg(any())] black_box(());",
    ),
    // Time.
    Student::runs(
        "loops-in-threads",
        "timed_out",
        "for _ in 0..4 { thread::spawn(|| while black_box(true) {}); } while black_box(true) {}",
    ),
    Student::runs(
        "sleeps",
        "timed_out",
        "thread::sleep(Duration::from_secs(3600));",
    ),
    Student::runs(
        "deadlocks",
        "timed_out",
        "let lock = std::sync::Mutex::new(0); let _guards = (lock.lock(), lock.lock());",
    ),
    Student::runs(
        "slow",
        "failed",
        "let start = std::time::Instant::now(); while start.elapsed().as_millis() < 800 {}",
    ),
    // Crashes.
    Student::runs("aborts", "crashed", "std::process::abort();"),
    Student::runs("exits", "crashed", "std::process::exit(0);"),
    Student::runs(
        "overflows-the-stack",
        "crashed",
        "fn deeper(n: u64) -> u64 { black_box(deeper(black_box([n; 64])[0] + 1)) } deeper(0);",
    ),
    Student::runs(
        "quotes-the-system",
        "failed",
        "panic!(\"No space left on device (os error 28), Os {{ code: 11, kind: WouldBlock }}\");",
    ),
    Student::runs(
        FLAKY,
        "failed",
        "let now = std::time::UNIX_EPOCH.elapsed().unwrap();
         if now.as_micros() % 2 == 0 { std::process::abort(); }
         if now.as_micros() % 4 == 1 && x < 100 { return 2 * x; }",
    ),
    // Memory, tasks and descriptors.
    Student::runs(
        "hoards-memory",
        "exhausted",
        "for _ in 0..1000 { black_box(vec![1_u8; 1 << 20]).leak(); }",
    ),
    Student::runs(
        "allocates-at-once",
        "exhausted",
        "black_box(vec![1_u8; 8 << 30]);",
    ),
    Student::runs(
        "starts-threads",
        "failed",
        "for _ in 0..100 { thread::spawn(|| thread::sleep(Duration::from_secs(60))); }",
    ),
    Student::runs(
        "starts-processes",
        "failed",
        "for _ in 0..100 { std::process::Command::new(\"/bin/true\").spawn().unwrap(); }",
    ),
    Student::runs(
        "opens-files",
        "failed",
        "for _ in 0..20_000 { std::mem::forget(File::open(\"/dev/null\").unwrap()); }",
    ),
    // Output and files.
    Student::runs(
        "prints",
        "timed_out",
        "while black_box(true) { println!(\"{x:100}\"); eprintln!(\"{x:100}\"); }",
    ),
    Student::runs(
        "writes-one-file",
        "exhausted",
        "let mut file = File::create(\"log\").unwrap();
         for _ in 0..1000 { file.write_all(&vec![1; 1 << 20]).unwrap(); }",
    ),
    Student::runs(
        "writes-large-files",
        "exhausted",
        "for n in 0..1000 {
             let mut file = File::create(n.to_string()).unwrap();
             let _ = file.write_all(&vec![1; 1 << 20]);
         }",
    ),
    Student::runs(
        "writes-deleted-files",
        "exhausted",
        "for _ in 0..1000 {
             let file = Box::leak(Box::new(File::create(\"log\").unwrap()));
             fs::remove_file(\"log\").unwrap();
             file.write_all(&vec![1; 1 << 20]).unwrap();
         }",
    ),
    Student::runs(
        "makes-empty-files",
        "exhausted",
        "for n in 0..100_000 { let _ = File::create(n.to_string()); }",
    ),
    Student::runs(
        "nests-folders",
        "exhausted",
        "for _ in 0..100_000 { let _ = fs::create_dir(\"d\"); let _ = std::env::set_current_dir(\"d\"); }",
    ),
];

/// The name of the only student whose own results vary.
const FLAKY: &str = "flaky";

impl Student {
    const fn runs(name: &'static str, verdict: &'static str, code: &'static str) -> Self {
        Self {
            name,
            code,
            copies: 1,
            verdict: Some(verdict),
        }
    }

    const fn fails_to_compile(name: &'static str, code: &'static str) -> Self {
        Self {
            name,
            code,
            copies: 1,
            verdict: None,
        }
    }

    const fn repeated(self, copies: usize) -> Self {
        Self { copies, ..self }
    }

    /// Returns whether every grading gives this student the same results.
    pub fn is_repeatable(&self) -> bool {
        self.name != FLAKY
    }

    /// Returns the text of `src/lib.rs`.
    pub fn source(&self) -> String {
        let code = self.code.repeat(self.copies);
        format!(
            "use std::{{fs::{{self, File}}, hint::black_box, io::Write, thread, time::Duration}};
             pub fn double(x: u32) -> u32 {{ {code} 2 * x + 1 }}\n"
        )
    }
}
