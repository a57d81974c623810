### English messages, in Fluent syntax. All languages have the same messages in the same order.

## Shared

number = { $value }
points =
    { $count ->
        [one] { $count } point
       *[other] { $count } points
    }
part-of = { $part } of { $total }
labelled = { $label }: { $text }
joined = { $first }; { $second }
sentences = { $first } { $second }
and-more = { $names } and { $count } more
critical = { $text } (critical)
provisional = provisional
at-least = at least { $text }
column-exercise = Exercise
column-mark = Mark
column-checks = Checks passed
column-concept = Concept
concepts-to-review = Concepts to review

## The whole grading

no-mark = No mark: grading is incomplete
no-mark-preview = These points are a preview. For a mark, run `{ $command }`
mark = Mark { $mark } / { $scale }
mark-automatic = Automatic part { $mark } / { $scale } (rescaled; awaiting hand marks)
mark-letter = letter { $letter }
mark-passed = passed (pass mark { $threshold })
mark-not-passed = not passed (pass mark { $threshold })
mark-undecided = undecided (pass mark { $threshold })
range = { $first } to { $last }
card-written = wrote `{ $file }`
card-has-students-view = wrote `{ $file }` with the student's view, unlike the report; `--output` writes the instructor's view
card-is-earlier = `{ $file }` was not removed, and may have the mark of an earlier grading
card-not-written = did not write `{ $file }`: { $reason }; choose a file with `--output`
card-is-in-course = it would become a file of the course
card-is-link = it is a link
card-is-baseline = it is the baseline
card-is-other-file = it exists and is not a scorecard
card-is-read-only = it is read-only
submitted-mean = Mean of the submitted exercises ({ $submitted } of { $total }): { $mark } / { $scale }
not-submitted = Not submitted: { $names }
not-graded = Not graded: { $names }: { $reason }
warning = Warning: { $text }
note = Note: { $text }
ignored = Ignored (no graded exercise inside): { $names }
voided = Does not count: { $exercise } { $check }: { $reason }
without-hidden = without the withheld checks
withheld = The results of hidden checks and secret tests are withheld until { $time }. This mark rescales the other checks to the maximum, and is not final.
withheld-watch = hidden checks are left out until their due date
provisional-cause = Provisional: { $text }
provisional-notice = Provisional: the lower mark counts inconclusive checks as failed, the upper as passed; unless such a check gives other advice, grade again
own-error = error: { $text }
own-error-place = at { $place }
completion-missing = add these declarations, which the checks need
completion-cut = The command `explain` shows the rest.
completion-cause = Cause: { $cause }
completion-notice = Provisional: { $exercise } lacks declarations that its checks need; the lower mark counts those checks as failed, the upper as passed if their functions are written; add the declarations and grade again
lacks-crate = Provisional: the course does not offer { $names }
lacks-crate-student = Student: use the crates that the statement lists, or ask your instructor
lacks-crate-instructor = Instructor: grade again with `{ $allow }`; with `--refuse-crate` instead, the lower mark is final
lacks-folder = Provisional: the submission has no readable folder for { $names }
lacks-folder-student = Student: grade and hand in a parent folder that holds all your crates, each with a name of its own
lacks-source = Provisional: the grader has only crates.io and its own compiler, and so lacks { $names }
lacks-source-student = Student: change Cargo.toml to use what the statement lists
lacks-excluded = Provisional: a shared crate uses { $names }, which the exercise excludes
lacks-excluded-student = Student: move that code to a crate that this exercise does not use, or ask your instructor
lacks-excluded-instructor = Instructor: edit `excluded_crates` and grade again, or make the lower mark final with `{ $refuse }`
lacks-edition = Provisional: no test compiles, perhaps because the course is not written for the edition { $names }
lacks-edition-student = Student: use the `edition` of the starter's Cargo.toml
lacks-script = Provisional: the work may need its own build script, which the grader does not run: { $names }
lacks-script-student = Student: put the code or values that the script generates in `src/`, and remove the script
lacks-platform = Provisional: the work has code for another { $names } than the grader's Linux
lacks-platform-student = Student: remove the code or the import that is only for your system
lacks-rust = Provisional: the work uses a feature that is unstable in the grader's release of { $names }
lacks-rust-student = Student: write the code that the error names without that feature
lacks-upload-instructor = Instructor: ask for another upload, or make the lower mark final with `{ $refuse }`
extra-crates-notice = { $exercise } was compiled with crates that were allowed on request: { $names }
weight-zero = no points in the rubric
lint-criterion = Code style: { $name }
hand-marked = Marked by hand: { $exercise } { $title }: { $points }
hand-awaited = To be marked by hand: { $exercise } { $title } ({ $points })
hand-comment = { $place }: { $text }
hand-cost = { $title }: −{ $points }
hand-bonus = { $title }: +{ $points }
hand-assessment = The marker's overall assessment, besides the comments
hand-floor = A criterion never goes below 0
hand-ceiling = A criterion never goes above its maximum
hand-notice = Marks here count only the automatic part, rescaled to the maximum. The final mark includes the hand marks.
late-deduction = Submitted { $days } late: the overall mark goes from { $before } to { $after }
late-rule-end = The late period ends on { $date }
adjusted-mark = Adjusted the mark from { $before } to { $after }: { $reason }
adjusted-exercise = Adjusted { $exercise } from { $before } to { $after }: { $reason }
trust = Points reported by the submission's process (public tests, allocations): { $inside }. Verified by the judge: { $outside }.

## Gates

gates-failed =
    { $count ->
        [one] failed the gate { $gates }
       *[other] failed the gates { $gates }
    }
gates-undecided =
    { $count ->
        [one] could not decide the gate { $gates }
       *[other] could not decide the gates { $gates }
    }
gates-met = Gates met: { $gates }
gate = Gate { $gate }: { $text }
gate-mark-below = the mark is below { $threshold }
gate-grade-submitted = { $reason }; exercises that were not submitted count as 0, so to judge only the others, run `{ $command }`
gate-unrounded-mark-below = the mark is below { $threshold } before rounding
gate-critical = critical checks fail in { $names }
gate-regressions = checks no longer pass in { $names }
gate-undecided-mark = the outcome depends on inconclusive checks, which are not counted against you
gate-undecided = the outcome depends on inconclusive checks in { $names }
gate-nothing-compared = nothing was compared, because none of these checks passed in the baseline; use this grading's scorecard as the baseline
gate-no-checks = this report has no critical check, so only `--fail-under` can judge the work
gate-no-mark = there is no mark to judge while the results are withheld
gate-untested = this handout only checks that { $exercise } compiles, so its mark does not judge the work

## One exercise

state-missing = not submitted
state-unfinished = not graded
state-refused = refused
state-build-failed = does not compile
late = late
is-capped = capped
summary-graded = { $count } of { $total } checks passed
summary-refused = refused, so no check was run
summary-penalised = { $summary }, but { $points } lost for { $causes }
cap-scales = Capped: marked out of { $limit } ({ $uncapped } scaled to { $scaled })
before-cap = { $mark } before the cap
capped =
    { $count ->
        [one] { $effect } because { $count } critical check did not pass
       *[other] { $effect } because { $count } critical checks did not pass
    }
capped-unfinished = { $effect } because a core operation is unfinished
cap-unchecked = Marked out of { $limit } ({ $uncapped } scaled to { $scaled }) because the critical checks could not run: { $state }
cap-unchecked-summary = marked out of { $limit }
capped-undecided =
    { $count ->
        [one] { $effect } if an inconclusive critical check fails
       *[other] { $effect } if one of { $count } inconclusive critical checks fails
    }
file-problems =
    { $count ->
        [one] { $count } file problem
       *[other] { $count } file problems
    }
policy-violations =
    { $count ->
        [one] { $count } policy violation
       *[other] { $count } policy violations
    }
compiler-warnings =
    { $count ->
        [one] { $count } compiler warning
       *[other] { $count } compiler warnings
    }
undocumented-items =
    { $count ->
        [one] { $count } undocumented public item
       *[other] { $count } undocumented public items
    }
penalty = { $cause }: { $points } lost
penalty-capped = { $cause }: { $points } lost (the maximum)
compile-errors = code that does not compile
replaced-functions = Graded with `todo!()` in place of: { $names }
removed-items = Graded without: { $names }
compiler-version = The grader uses Rust { $rust }
compiler-and-release = The grader uses Rust { $rust } and `{ $release }`
compiler-later-release = { $text }. If cargo builds the work, the instructor can grade again with `--allow-crate { $name }`
days =
    { $count ->
        [one] { $count } day
       *[other] { $count } days
    }
days-of-24-hours = 24-hour days
calendar-days = calendar days in { $zone }
lateness = submitted { $days } late: { $points } lost, { $kept } % of the mark kept ({ $kind }, rounded up; due { $due })
lateness-without-penalty = submitted { $days } late ({ $kind }, rounded up; due { $due })
breakdown-awaited = not marked yet
breakdown-by-hand = marked by hand
breakdown-comments = Read the comments
breakdown-lower-bound = at least these points, since a check is inconclusive
breakdown-rescaled = Rescaled to the maximum while hand marks are awaited
breakdown-largest-penalty = the maximum for this penalty
breakdown-floor = A mark never goes below 0
breakdown-bonus-limit = Limited to { $scale }, bonus included
breakdown-rounding = Rounding
breakdown-late = submitted { $days } late
breakdown-kept = { $kept } % of the mark kept
breakdown-late-overall = the overall mark loses { $points }, from { $before } to { $after }
breakdown-due = due { $due } ({ $kind }, rounded up)
breakdown-adjusted = adjusted by the instructor
breakdown-provisional-mark = Provisional mark
breakdown-exercise-mark = Mark of the exercise
breakdown-provisional-exercise-mark = Provisional mark of the exercise
breakdown-mean = Mean of all exercises
breakdown-overall-mark = Overall mark
breakdown-automatic-part = Automatic part, until the hand marks are given
breakdown-failures =
    { $count ->
        [one] Failure
       *[other] Failures
    }

## One check

failure-title = { $checks } { $outcome }
outcome-passed = passed
outcome-todo = reached a todo!()
outcome-failed = failed
outcome-timed-out = timed out
outcome-crashed = crashed
outcome-memory = ran out of memory
outcome-output = printed too much
outcome-threads = started too many threads
outcome-disk = exceeded the disk limit
outcome-resource = exceeded a resource limit
outcome-not-compiled = did not compile against your code
outcome-unwritten = could not run, because a function is unwritten
outcome-not-run = did not run
outcome-inconclusive = gave an inconclusive result (neither passed nor failed)
label-rule = rule:
label-call = call:
label-expected = expected:
label-actual = actual:
label-left = left:
label-right = right:
label-measured = measured:
label-location = at:
label-code = code:
label-test = test:
label-warning = warning:
expected-working-code = working code, since only that earns a budget
actual-needed-check-fails = this budget needs `{ $check }`, which did not pass
actual-budget-unmeasured = this budget was not measured, because it needed a check that timed out; grade again
actual-needed-check-undecided = this budget needs `{ $check }`, which is inconclusive
actual-private-input = not shown before the final report, because the input may be private; grade your work with the handout to see a failing input
expected-no-panic = no panic
expected-panic = the panic that the test asks for
expected-equal = left and right are equal
expected-unequal = left and right differ
expected-test-passes = the test passes
expected-in-time = the code finishes in time
expected-no-crash = no crash
expected-within-limits = the code stays within the limits
expected-written = the needed functions are written, with the starter's signatures
expected-compiles = the check compiles with your code
actual-panic = panicked: { $text }
actual-error = the test returned an error: { $text }
case-status = exit status { $status }
case-error-status = the exit status of an error
case-output = the output
case-error-output = the standard error
case-line = line { $number } of { $output } is { $text }
case-no-line = { $output } has no line { $number }
case-some-line = { $output } has a line { $text }
case-line-count = copies of the line { $text } in { $output }: { $count }
case-pattern = a line of { $output } matches { $text }
case-no-match = from line { $number } on, no line matches
case-token = line { $number } of { $output } has { $text }
case-end = { $output } ends here
case-tolerance = { $expected }, with a tolerance of { $tolerance }
case-file = the program writes { $output }
case-no-file = { $output } is missing
case-right-output = an output that the statement allows
case-other-output = the output below
case-not-text = the output is not UTF-8
budget-growth-limit = { $input } times the input takes at most { $time } times as long
budget-growth = { $input } times the input took { $time } times as long
budget-growth-figures = growth exponent { $value } (between { $low } and { $high }); the limit is { $limit }
budget-time-limit = at most { $time } times as long as the reference solution
budget-time = it took { $time } times as long as the reference solution
budget-time-figures = time ratio { $value } (between { $low } and { $high }); the limit is { $limit }
budget-with-reference = { $figures }; the reference solution has { $reference }
budget-count-figures = { $count }; the limit is { $limit }
budgets-heading = Budgets, compared with the reference solution
budget-allocations-limit =
    { $count ->
        [0] no memory allocation
        [one] at most { $count } memory allocation per call
       *[other] at most { $count } memory allocations per call
    }
budget-allocations =
    { $count ->
        [one] { $count } memory allocation per call
       *[other] { $count } memory allocations per call
    }
budget-at-size = { $limit } (measured at size { $size })
budget-at-sizes = { $limit } (growth exponent { $exponent }, measured from size { $first } to { $last })
budget-limit-too-low = the limit of { $limit } is too low, since the reference solution measures { $value }; the instructor must raise `{ $check }` in the rubric of { $exercise }
budget-limit-too-close = the reference solution measures { $value }, which is not clearly below the limit of { $limit }; grade again on an idle machine, or have the instructor raise `{ $check }` in the rubric of { $exercise }
budget-count-limit = at most { $count } { $unit }
budget-count = { $count } { $unit }
diff-legend = expected -, actual +
test-printed = The test printed:
case-arguments = Arguments:
case-input = Input:
case-diff = Output (expected -, actual +):
case-stderr = Standard error:
returns-normally = returns normally
hint = Hint: { $text }
hint-for = Hint for { $requirement }: { $text }
requirement = { $id }: { $text }
invariant = Invariant { $id }: { $text }
several-requirements = Requirements tested together: { $ids }
likely-requirements = other failures point to { $ids }
hint-reread = Reread requirement { $requirement } in `{ $command }`.
hint-reread-statement = Reread requirement { $requirement } in the statement.
hint-race = Hint: this is a race. The calls are right one after the other, and wrong if one interrupts the other. Look for a value that is read under a lock, and used after that lock is released.
hint-concepts = Course concepts to review: { $concepts }.

# The sentences that judges, the sandbox and libtest report as English text; see phrases.rs. The
# phrase with the most fixed text wins. A variable whose name ends in `phrase` must be empty, or a
# phrase. `$count` is a number, and `$text` quotes the submission or the compiler. Any other variable
# may be a phrase.
runtime-phrases =
    .todo-message = panicked: not yet implemented: { $text }
    .todo = panicked: not yet implemented{ $text }
    .unwrap = panicked: called `Option::unwrap()` on a `None` value{ $place }
    .unwrap-error = panicked: called `Result::unwrap()` on an `Err` value: { $text }
    .index = panicked: index out of bounds: the len is { $length } but the index is { $index }
    .overflow = panicked: attempt to { $operation } with overflow{ $place }
    .division = panicked: attempt to divide by zero{ $place }
    .not-equal-because = assertion `left == right` failed: { $message }
    .equal-because = assertion `left != right` failed: { $message }
    .panic = panicked: { $text }
    .unwritten = `{ $function }` is not written yet
    .broken = `{ $function }` does not compile
    .unavailable = unavailable: { $text }
    .not-equal = assertion `left == right` failed{ $text }
    .equal = assertion `left != right` failed{ $text }
    .assertion = assertion failed: { $text }
    .no-panic = test did not panic as expected{ $place_phrase }
    .other-panic = panic did not contain expected string
    .placeholder = a placeholder is not the expected panic: { $text }
    .emulated = too slow in an emulator, which may be the cause: { $phrase }
    .repeated = it passed only when repeated, and no fault of the host was seen; at first: { $phrase }
    .no-return = `{ $call }` did not return: { $phrase }
    .unchecked = the code could not be checked: { $phrase }
    .unfinished-because = did not finish: { $phrase }
    .unfinished = did not finish
    .deadlock = deadlock: every thread is blocked (look for a lock taken twice, a lost wake-up or a very long sleep)
    .cpu = CPU time limit exceeded (look for an endless loop or very slow code)
    .idle = timed out while waiting (look for a deadlock or a condition that never becomes true)
    .running = still running at the CPU time limit of { $count } ms (look for an endless loop or very slow code)
    .sleeping = waits beyond the limit of { $count } ms, with a thread in `thread::sleep` (look for a long or repeated sleep, or for a `join` or a lock that waits meanwhile)
    .waiting = still waiting at the limit of { $count } ms (look for a long timer, an event that never comes or a lock taken twice)
    .printing = it prints, and reaches the CPU time limit of { $count } ms (printing is slow: remove the prints, then try again)
    .keeps-printing = keeps printing until the CPU time limit of { $count } ms (prints take no time in this check, so look for an endless loop)
    .keeps-sleeping = keeps sleeping on tokio's paused clock until the CPU time limit of { $count } ms (look for an endless loop that sleeps or yields, or for an event that never comes)
    .final-drop = the values created above
    .total-time = the test cases of this check exceeded their total time limit
    .own-timeout = exceeded its own `#[timeout]`
    .stack = stack overflow (look for endless or very deep recursion)
    .disk = too much was written to disk: the limit is { $size } MiB, or { $count } files and folders, nested at most { $depth } deep
    .statics = cannot start: its statics or thread-locals are larger than the memory it may use
    .reply = sent an invalid or oversized reply to the grader
    .early-exit = exited before the test finished
    .exit = exited with status { $status }
    .signal = was killed by signal { $signal }
    .stalled = stopped making progress
    .suspended = was suspended by a signal and not continued
    .cpu-used = used up its cpu time
    .slow = took too long
    .memory = ran out of memory
    .output = printed too much
    .threads = started too many processes or threads
    .written = wrote too much to disk
    .failed = the test failed
    .cargo = runs `cargo { $command }`, but tests can only build and run their own package
    .test = the test { $phrase }
    .judge = the process that ran this check { $phrase }
    .process = the process { $phrase }
    .program = the program { $phrase }
    .tool = the tool { $phrase }
    .refused = a thread could not be started
    .thread-limit = { $phrase }: this exercise allows { $count } threads at once, and { $size } MiB of memory including their stacks
    .secret = this test is secret, so its message is not shown
    .no-program = the submission has no program `{ $name }`
    .large-output = the output is too large: an answer has at most { $size } MiB
    .outside-tests = `cargo test` fails, because code outside the tests does not compile: { $text }
    .none-compiles = none of the other checks compiles with the submission
    .build = the submission does not compile
    .optimised-build = the submission does not compile without debug assertions
    .missing = the exercise was not submitted
    .rejected = the submission was refused; see its findings
    .unimplemented = panicked: not implemented{ $text }
    .test-unwrap = called `Option::unwrap()` on a `None` value
    .test-unwrap-error = called `Result::unwrap()` on an `Err` value: { $text }
    .test-error = the test returned an error: { $text }
    .test-absent = the test is not part of the compiled crate
    .test-module = the test belongs in the module `{ $module }`, which is missing or made by a macro
    .test-list = the test program cannot list its tests: it { $phrase }
    .program-build = the program `{ $name }` does not compile: { $text }
    .other-api = the checks do not compile with this API
    .compiler = the compiler did not finish: { $cause }
    .compiler-cause = it { $phrase }
    .manifest = Cargo.toml is invalid: { $text }
    .crate-cfg = a `#![cfg]` attribute in `{ $file }` removes the whole crate, with its tests; code for another target, or behind a feature that is off, cannot be graded
    .proto = the grader generates code from the course's version of this file, which your work lacks; use the starter's file
    .crate-version = `{ $package }` { $wanted } is requested, but the grader has { $version }; if cargo builds your code, write the version "={ $version }" and adapt the code
    .no-edition = no edition is set, which means Rust 2015; add `edition = "{ $edition }"`
    .not-loaded = this file was not loaded: { $cause }
    .outside-file = the rule `{ $rule }` forbids a file outside the crate's folder; move the file, or share it as a crate
    .build-script = build scripts are not run; remove this line and put the generated code in `src/`
    .no-workspace = the workspace manifest was not found, so the course's edition was used; write the edition here
    .crate-source = the grader uses `{ $package }` from crates.io; replace this source with `version = "={ $version }"`
    .crate-features = the grader's `{ $package }` { $version } is built without { $phrase }
    .default-features = its default features; write `default-features = false`
    .named-features = the features { $names }; remove them
    .crate-cycle = `{ $package }` depends on this crate in turn; remove the cycle
    .crate-folder = `{ $package }` could not be read from a folder inside the submission
    .crate-excluded = the rule `excluded_crates` of this exercise forbids `{ $package }`; use the crates that the statement lists
    .crate-unavailable = `{ $package }` is not available in this exercise
    .tolerance = { $value }, with a tolerance of { $tolerance }
    .no-verdict = the check gave no verdict
    .accepted = an answer that meets the requirement
    .model-panic = the check could not judge these answers, which is a fault of the check: { $text }
    .progress = progress, because no fault occurs
    .no-progress = An implementation that makes no progress fails this property.
    .one-leader = at most one leader per term
    .two-leaders = { $first } and { $second } both lead term { $term }
    .equal-logs = equal logs up to index { $index }, where both have term { $term }
    .first-replica = { $value }, as on the replica that was read first
    .elements = a result that matches the elements { $values }
    .winner = the write that won in an earlier read
    .received = a value that was written here and has reached this replica
    .latest = the latest write that this replica has received
    .replaced = { $value }, which a later write replaced
    .present = a value, because this replica has received a write that no removal overrides
    .any-order = { $value }, whichever thread runs first
    .either = { $one } if thread 1 runs first, or { $other } if thread 2 runs first
    .order = { $value } if thread { $thread } runs first
    .preempted = thread { $thread }: runs until it is preempted{ $place_phrase }
    .waits = thread { $thread }: runs until it has to wait{ $place_phrase }
    .ends = thread { $thread }: runs to its end
    .place = {" "}at { $place }
    .uncontrolled = the order of the threads cannot be controlled, because an operation keeps blocking in a system call or computing for a long time
    .any-workload = the workload `{ $name }`
    .workload = the workload `{ $name }` with size { $size }
    .same-result = the same result as the reference in every repetition
    .later-result = the first result is right, but a later one differs
    .wrong-result = Code that returns wrong results is not measured.
    .coarse-clock = not measured: this host's CPU clock is too coarse; grade on another host
    .slow-setup = not measured: the calls that prepare the input reached the CPU time limit
    .still-clock = not measured: the CPU clock did not advance
    .too-quick = not measured: the operation is too quick to time, compared with making its input; the budget should do more work on each input
    .illegal-instruction = { $count } (illegal instruction)
    .abort = { $count } (abort)
    .killed = { $count } (killed)
    .segmentation-fault = { $count } (segmentation fault)
    .forbidden-call = { $count } (a forbidden system call)
    .payload = (the panic payload is not a string)
    .missed-deadline = a test case missed a deadline on the real clock in every repetition, because the host is busy or the code is very slow
    .no-races = races cannot be checked, because this Rust toolchain failed to find a known race when the kit was built; run `moulinette kit clean`, then grade again with a toolchain that docs/checks.md lists
    .stale = the stored counterexample does not apply to this check any more; grade again
    .omitted-lines = { $count } lines omitted
    .omitted-variant = { $count } characters, variant { $variant }
    .omitted-characters = { $count } characters
    .times = { $count } times
    .must-return = Every call must return. In the counterexample: { $text }
    .several-results = Several results are correct here, so the test rejects only the faulty ones below.
    .client-call = client { $client }, from time { $start } to { $end }
    .many-orders = a history of { $count } operations has too many possible orders to check
    .some-order = an order of the { $count } operations that explains every result
    .no-order = { $call } of client { $client } cannot return { $result }: the longest valid order ends in { $state }
    .linearizable = Each operation takes effect at one instant between its call and its return (linearizability).
    .different-entries = { $left } has { $left_entry }, but { $right } has { $right_entry }
    .commutative = Merging is commutative: merging b into a gives the same state as merging a into b.
    .delivery-order = The order of delivery does not matter: merging b and then c equals merging c and then b.
    .associative = Merging is associative: merge(merge(a, b), c) equals merge(a, merge(b, c)).
    .idempotent = Merging is idempotent: merging a state with itself changes nothing.
    .delivered-twice = A state that is delivered twice changes nothing the second time.
    .old-state = Merging an old state into a state that already includes it changes nothing.
    .same-answers = Replicas that have received the same writes give the same answers.
    .same-winner = Replicas that have received the same concurrent writes choose the same winner.
    .observed-remove = A set contains a value exactly if it has received an insertion that no removal has seen.
    .no-value = no value
    .last-read = last read: { $value }
    .read = read: { $value }
    .replica = replica { $count }
    .copy = copy { $count }

## Terminal summary and explain

details-and-hints = Details and hints: { $command }
also = Also: { $text }
other-errors =
    { $count ->
        [one] { $count } other error
       *[other] { $count } other errors
    }
other-failures =
    { $count ->
        [one] { $count } other failure
       *[other] { $count } other failures
    }
other-findings =
    { $count ->
        [one] { $count } other finding
       *[other] { $count } other findings
    }
other-undocumented = and { $count } more without documentation; `#![warn(missing_docs)]` lists them all
earlier-steps = earlier steps: see `explain`
earlier-steps-omitted = earlier steps left out
unwritten-heading = functions left to write
stage-current = Stage { $number } of { $total }. { $text }
stage-functions = Functions: { $names }
stage-tests = Tests: { $names }
stage-unfinished-functions = Functions left to write: { $names }
weights-notice = Weights other than 1 in the mean: { $weights }
bonus-limit = The mean of the exercises is { $mean }, and the overall mark is limited to { $scale }
rounding-nearest = The overall mark is rounded to the nearest multiple of { $step }
rounding-up = The overall mark is rounded up to a multiple of { $step }
rounding-down = The overall mark is rounded down to a multiple of { $step }
same-cause = Same cause: { $names }
one-check-in-full = One check in full: { $command }
run-public-test = Run it in your crate: { $command }
finding-note = note: { $text }

## HTML

html-students = { $count ->
        [one] Student
       *[other] Students
    }
html-assignment = Assignment
html-upload = Upload
html-submitted = Submitted
html-time-unknown = time unknown, counted as on time
html-hand-marks = Marked by hand
html-hand-awaited = not marked yet ({ $points })
html-comments = Comments on { $exercise }
note-panic = { $count ->
        [0] `{ $check }`
        [one] `{ $check }` and 1 other check
       *[other] `{ $check }` and { $count } other checks
    }: { $text }
html-code = Your code
html-more-lines = Lines that are not shown: { $count }
html-result = Result
html-fix-first = Fix first
html-calls = Calls and results
diagram-title = Space-time diagram
diagram-event = Event
diagram-previous = Previous
diagram-next = Next
diagram-start = Start
diagram-truncated = Earlier events are omitted
diagram-violation = Fails here
diagram-crashed = crashed
diagram-restarted = restarted
diagram-lost = lost: { $message }
diagram-sends = { $from } sends { $label } to { $to }
diagram-partition = partition: { $groups }
diagram-healed = the partition ends
diagram-legend = Time runs down. Arrows are messages: × if lost, dotted if still in flight. A box is a node's new state. ■ is a crash, amber a partition into lettered groups, and red the failing step.
diagram-keys = Select a row, or step with ↑ and ↓.
timeline-title = Timeline of concurrent operations
timeline-client = client { $number }
timeline-impossible = impossible after the numbered operations
timeline-unknown = no answer; may take effect at any later time
timeline-legend = Time runs down, and each box lasts from a call to its return. Numbers give the longest order that explains the results, with the state after each operation. An operation marked × would have to come next, but its result is impossible there.
plot-submission = Your code
plot-limit = Limit
plot-reference = Reference
plot-size = Input size
plot-time = CPU time
plot-one-size = Cost of one operation ({ $unit }) at input size { $size }.
plot-growth = CPU time of one operation, on logarithmic axes. Only the slope counts: the dashed line is the steepest growth allowed.

## Class page

class-title = Class results
class-private = For the course staff only: this page shows every student's results.
class-no-due-date = The course sets no due date for this work.
class-open-marking = To answer questions and to mark by hand, run `{ $command }`, and open the address that it prints.
class-criteria = Criteria
class-criteria-help = The means are those of the submitted work, before any cap, penalty or adjustment. They leave out held students, and hand marks that are awaited.
class-capped-share = Capped by a critical check: { $share } of the students who submitted work ({ $counts }).
class-criterion = Criterion
class-share-of-points = Share of the points
class-marks = Marks
class-attention = Needs attention ({ $count })
class-suspects = Checks to review
class-failures = Common failures
class-uncounted = Checks that do not count
class-concepts = Concept mastery
class-uploads = Uploads
class-mean = Mean
class-median = Median
class-of-automatic-part = { $label } (automatic part)
class-students = Students
class-passed = Passed
class-not-passed = Not passed
class-undecided = Undecided
class-awaiting = Awaiting hand marks
class-excused = Excused
class-no-mark = No mark
class-absent-with-zero = Absent, with 0
class-unmatched = Unmatched uploads
class-histogram = Students by mark. The dashed line is the pass mark, { $mark }.
class-awaiting-note = Students who await hand marks count with their automatic part, rescaled to the maximum, here and in each exercise.
class-student = Student
class-days-late = Days late
class-submitted-mean = Mean of submitted work
class-capped-row = Share capped
class-cell-awaiting = awaiting hand marks
class-cell-held = held ({ $mark })
class-cell-held-unmarked = held
class-cell-held-awaiting = held, awaiting hand marks
class-cell-absent = absent
class-cell-ungraded = not graded
class-row-zero = absent, gets 0
class-cell-excused = excused
class-row-adjusted = adjusted
class-row-unmatched = unmatched upload
class-table-help = Select a heading to sort, or a cell to open the report.
class-key = Key: { $entries }.
class-key-capped = capped by a critical check
class-filter = Filter
class-long-table = This table has { $count } rows. Scroll inside it to see them all.
class-percent = { $value }%
class-kind = Kind
class-details = Details
class-everybody = The class
class-student-count = { $count } students
class-group =
    { $count ->
        [one] { $count } student:
       *[other] { $count } students:
    }
class-suspects-help = Students who pass most other checks fail these unusually often. Such a check may be hard, or it may demand something that the statement does not say.
class-check = Check
class-strong-failing = Strong students failing
class-others-failing = Others failing
class-examples = Examples
class-concepts-help = A student has mastered a concept if all its checks pass in the exercises that they submitted.
class-code = Code
class-mastered-by = Mastered by
class-failures-help = Students are grouped when they fail exactly the same checks, which often means the same mistake.
class-with-failures = ({ $count } with failures)
class-failed-checks = Not passed:
class-no-group = In no group:
class-all-checks = all { $count } checks
class-example = Example from
class-uncounted-help = These checks ran, but affect no mark. Compare the failures with the statement before you let a check count.
class-reason = Reason: { $text }
class-failed-by =
    { $count ->
        [one] failed by { $failed } of { $count } student
       *[other] failed by { $failed } of { $count } students
    }
class-no-verdict = no verdict for { $count } more
class-other-failures = With other failures:
class-uploads-help = Of several attempts, the attempt that counts is in bold.
class-id = ID
class-team = Team
class-attempts = Attempts
class-adjustments = Adjustments
similarity-title = Similarity
similarity-placeholder = The submissions have not been compared. Run `{ $command }` in the class directory.
similarity-help = Similar code is a reason to read both submissions, not proof of copying, and changes no mark. Starter code, public tests, comments, layout and names are ignored.
similarity-compared = Compared { $exercises } on { $time }. Later uploads are not included. For the course staff only: these pages show solutions.
similarity-not-graded = Not compared, because they have not been graded:
similarity-too-expensive = Too expensive to compare, read by hand: { $exercise } of
similarity-identical = Identical sources
similarity-no-identical = None, apart from starter code.
similarity-copies = Copies
similarity-authors = Authors
similarity-pairs = Most similar pairs
similarity-pairs-help = Up to { $count } per exercise, however low they score. Look for pairs that stand out. If an exercise's last pair still stands out, further similar pairs may be missing here.
similarity-first = First
similarity-second = Second
similarity-passages = Passages
similarity-all-pairs = All pairs
similarity-pair-title = Matching passages in { $exercise }
similarity-shared = { $percent }% of this code also appears on the other side.
similarity-reference = Reference solution
# The kind of a remark. English uses the words of `grades.csv`.
class-concern = { $kind }
# The headings and cells of `grades.ods`. English uses the words of `grades.csv`.
grades-heading = { $name }
grades-value = { $value }

## Platform reports

details-too-long = Some details are too long to show here.
github-result = result
github-missing = missing exercises
github-notes = notes
github-summary = summary
github-omitted = { $count } more { $level }s do not fit here.
gradescope-not-final = The score counts only the points that are certain, and is not final.
gradescope-regrade = Grading is incomplete: regrade before publishing

## Replay

replay-offer = Run it again on your current code:
replay-advice = Run it again, with your prints: { $command }
replay-nothing = the last report shows no wrong result, so there is nothing to replay
replay-own-test = the failure is in your own tests; `{ $command }` shows it, and `cargo test` runs them again
replay-name-a-check = { replay-nothing }; name any other check with `--check`
replay-offer-test = Run it again on your current code (add `--write-test` to get it as a Rust test):
replay-whole-check = No counterexample is stored for this check, so the whole check was run.
replay-without-seed = a student's scorecard has no seed, so the check runs on other inputs than it was graded on
replay-omitted = (earlier lines omitted: { $count })
replay-case-passes = ✓ This case now passes. Run `{ $command }` for the other cases of the check.
replay-passes = ✓ The check passes.
replay-inconclusive = ? The result is inconclusive.
replay-now-fails = ✗ The check now fails.
replay-still-fails = ✗ The check still fails.
replay-rejected = ✗ The current sources cannot be run.
replay-did-not-recur = the failure did not recur, but the code has not changed: look for a result that depends on chance, on time or on a `static`, then grade again
replay-other-sources = These sources differ from the graded ones.
replay-written =
    Wrote { $path }
    Run it in your crate: cargo test --test { $name }

## Progress

kit-started = compiling the checks and their libraries ({ $count } packages, once per course version)
kit-adding-crates = compiling further crates that submissions may use
kit-damaged = `{ $file }` was changed since it was built; building it again
kit-queued = waiting for its checks to be compiled
kit-progress = compiling the checks, package { $done } of { $total }
kit-ready = compiled
progress-count = { $done } of { $total }
progress-seconds = { $whole }.{ $tenths } s
waiting-slots = waiting for other graders, which are using all CPUs of this host
waiting-lock = waiting for another grader, which holds `{ $path }`
waiting-lock-process = waiting for another grader (process { $pid }), which holds `{ $path }`
waiting-lock-suspended = waiting for a suspended grader (process { $pid }), which holds `{ $path }`; resume it with `fg`, end it, or use another --cache-dir
graded = graded
graded-from-cache = unchanged, from the cache
phase-load = load
phase-policy = policy
phase-kit = preparing the checks
phase-build = build
phase-checks = checks
phase-budgets = budgets

## Watch

watch-started = Checking { $exercise }
watch-progress = { $done ->
    [0] Compiling
   *[other] { $done } of { $total } checks run
}
watch-fixed = fixed
watch-broke = broke
watch-failing = fails
watch-stopped = Stopped early after several timeouts. Checks not run: { $count }. The command `grade` runs them all.
watch-skipped = not run, because `watch` stops after several timeouts
watch-public = Public tests: { $passed } of { $total } pass.
watch-replayed = Earlier counterexamples: { $passed } of { $total } pass.
watch-own-tests-running = Running your own tests
watch-own-tests = Your own tests, for no points: { $passed } of { $total } pass.
watch-own-tests-first = First failure: { $name }
watch-own-tests-broken = Your own tests, for no points: { $file } does not compile.
watch-own-test-fails = Your test fails: { $name }
watch-extension-fails = An extension is not right yet. It costs no points.
watch-extensions-running = Checking the extensions
watch-extensions = Extensions, for no points: { $passed } of { $total } checks pass.
watch-extensions-unwritten = Some of their code is not written yet; see the statement.
watch-extensions-invitation = To go further, try the extensions in the statement, for no points.
watch-extensions-key = Press r to see a case that they cover.
watch-extensions-command = To see a case that they cover: { $command }
watch-all-fixed = Fixed: { $count }.
watch-all-broke = Broke: { $count }.
watch-cancelled = Cancelled, because a file changed.
watch-waiting = Waiting for you to save an exercise. Press Ctrl-C to stop.
watch-keys = Waiting for a save.
watch-key-hint = hint
watch-key-replay = replay
watch-key-diagram = diagram
watch-replaying = Running the failure again
watch-diagram = Diagram of { $check }: { $address }
watch-no-diagram = No wrong result has a diagram.
watch-stage-finished = ✓ The tests of stage { $number } pass.
watch-key-statement = statement
watch-key-next = next
watch-key-quit = quit
watch-overview = Exercises finished: { $done } of { $total }
watch-pager = Line { $last } of { $total }   ↑ ↓ scroll   Space next page   Esc back   q quit
watch-finished = { $exercise } is finished. Go on to the next exercise.
watch-all-finished = All finished. For your mark, run: { $command }
watch-hint-pending = The hint will follow when the checks have run.
watch-hint-errors = Fix the errors above first, starting with the first one.
watch-hint-solved = All checks pass, so there is no hint.
watch-hint-own-test = This test is your own, so the course has no hint. The code or the test may be wrong.
watch-hint-none = The course has no hint for this failure. Press s for the statement.

## Statements, list and show

statement-requirements = Requirements
statement-stages = Order of work
statement-extensions-counted = The extensions count towards your mark.
statement-extensions-uncounted = The extensions do not count towards your mark. You may leave them unwritten.
statement-uncounted = does not count
statement-cap = Unless all critical checks pass, the exercise is capped: its points are scaled from { $scale } to { $cap }.
statement-by-hand = marked by hand
cap-row = Factor on the points if a critical check does not pass
warning-row = Each compiler warning (at most { $cap } in all)
missing-docs-row = Each missing doc comment (at most { $cap } in all)
policy-row = Each policy violation (at most { $cap } in all)
compile-error-row = Compile errors (once; a broken function counts as `todo!()`)
cap-invariants = If one of these invariants is broken, the work is capped, and its points are scaled from { $scale } to { $cap }:
uncapped-invariants = These invariants must hold, but do not cap the mark:
cap-core = The core operations must be there and make progress, or the work is capped too: { $operations }.
cap-side = Any other function may be absent or unfinished. Such a function costs only the checks that need it, as long as your other code does not call it. The function caps the work only if its effects break an invariant.
exercise-candidates = `{ $name }` does not name one exercise; give the ID of one of these:
exercise-is-no-folder = there is no folder `{ $name }`; give the folder of the work first, as in `{ $command }`
exercise-before-work = give the work before the exercise, as in `{ $command }`
exercise-not-named = name one of the exercises of `{ $command }`, or pass `--assignment`
exercise-not-in-handout = this handout has no exercise { $names }; it has { $known }
exercise-not-in-course = the course has no exercise { $names }; it has { $known }
exercise-not-built-in = { exercise-not-in-course }. For a course of your own, give `--course`
exercise-not-in-card = the scorecard does not include { $name }; grade it first, or give another scorecard
exercise-not-assigned = { $id } is not part of assignment `{ $name }`; see `{ $command }`
exercise-has-other-folder =
    `{ $path }` is the folder of { $own }, not of { $id }
    Give the student's folder first, as in `{ $command }`. If the folder does hold { $id }, use `-e { $id }`.
assignment-unknown = unknown assignment `{ $name }`; the course has { $known }
assignment-undefined = unknown assignment `{ $name }`; `{ $file }` defines none
assignment-not-in-handout = this handout lacks { $id } of assignment `{ $name }`; download that assignment's handout
submission-not-found = there is no file or folder `{ $path }`; give the folder, archive or Rust file that has the work
submission-is-one-file = `{ $path }` is one file, so it holds one exercise; name only that exercise, as in `{ $command }`, or give a folder
submission-is-no-folder = `{ $path }` is not a folder; give the folder in which you edit the exercises
submission-is-empty = cannot grade `{ $path }`: { $reason }
submission-needs-name = To grade a single crate, name its exercise with `--exercise`.
submission-lacks-selection = it has none of the selected exercises
list-title = Title
list-checks = Checks
list-summary = Summary
assignment = assignment { $name }: { $exercises }
assignment-release = release { $date }
assignment-due = due { $date }
deadline = The work is due on { $date }
deadline-of-assignment = `{ $name }` is due on { $date }
deadline-in-moodle = `{ $name }` is due on the date that Moodle shows
deadline-grace =
    Work is still on time for { $minutes ->
        [one] { $minutes } minute
       *[other] { $minutes } minutes
    }
late-rule-none = Late work loses nothing
late-rule-refused = Late work scores 0
late-rule-percent = Late work loses { $percent }% of its own mark per day
late-rule-points = Late work loses { $points } of { $scale } points per day { $place }
late-rule-floor = { $loss }, and keeps at least { $floor }% of its own mark
late-rule-exercise = in each exercise
late-rule-mark = from the overall mark
late-rule-then-zero = { $loss }, but scores 0 from day { $day }
late-rule-zero = Late work scores 0 from day { $day }
needs-another-handout = needs another handout
none = none
allowed-crates = Allowed crates: { $crates }.
permissions = Exemptions from `moulinette show --policy`: { $modules }.
checks-heading = Checks
checks-on-request = List the checks: { $command }
checks-without-requirement = Other checks
hidden-corners = Hidden checks also try unusual inputs that this statement allows, such as boundary values, large sizes and repeated calls.
ignored-tests = Tests with `#[ignore]` are graded too. Run them with `cargo test -- --include-ignored`.
public-cases = Your program is run on the inputs in `cases/`. It must print the expected output, and exit with the expected status.
cases-tolerance = Unless a case says otherwise, a number in the output may differ from the expected number by { $tolerance }.
assigned-tests = The assignment { $name } counts only these tests: { $tests }.
skipped-tests = `cargo test` runs these tests, but they are not graded:
secret-tests =
    { $count ->
        [one] The official mark also counts { $count } secret test, which you cannot read or run.
       *[other] The official mark also counts { $count } secret tests, which you cannot read or run.
    }
lint-rule-clippy = `cargo clippy` must find nothing with these lints: { $names }.
lint-rule-rustfmt = The code must be formatted as by `cargo fmt`.
lint-rule-forbid = Do not use { $names }.
lint-rule-except = Exceptions: { $names }.
lint-rule-functions = This applies only to { $names }, including the helpers that you add.
lint-rule-starter = As an exception, this rule also applies to the starter's code.
lint-rule-suppress = You may switch it off with an attribute.
lint-rules = These rules apply to the code that you write, even where an attribute switches them off. Findings in the starter's code cost nothing, and an untouched starter earns nothing.
lint-deduction = { $points } off per finding
lint-help = help: { $text }
lint-findings =
    { $count ->
        [one] { $count } finding
       *[other] { $count } findings
    }
checks-by-requirement = Checks by requirement

## Init

init-wrote =
    { $count ->
        [one] wrote { $count } file for { $exercises } into `{ $dir }`
       *[other] wrote { $count } files for { $exercises } into `{ $dir }`
    }
init-kept =
    { $count ->
        [one] kept { $count } existing file
       *[other] kept { $count } existing files
    }
init-updated = updated `{ $path }`
init-assignment = CI now grades the assignment `{ $name }`; commit `{ $path }` with your work
ci-later-assignment = the repository has exercises of `{ $name }`, so that assignment is graded in place of `{ $stored }`
init-ci-needs-url = `--ci` needs `--handout-url URL`, the address where the instructor publishes the handout archive
init-failed = cannot write the repository: { $reason }
init-unseen-workflows = the workflows will not run, because GitHub and GitLab look only at the root of the repository, `{ $root }`; make the new folder a repository of its own, or move the workflows to that root and adapt their paths
init-renamed = { $exercise } is already in `{ $folder }`, so no starter was written
init-add-to-list = add { $entry } to the `{ $list }` of `Cargo.toml`
init-add-lines = cannot change `{ $path }`; add the lines `{ $lines }`
init-lacks = kept `{ $path }`, which lacks `{ $text }`; edit it, or move it away and run the same command again
init-extended = added the course's new tests to `{ $path }`
init-doctests = Graded examples, which `cargo test` runs. The grader uses its own copy.
init-removed = removed `{ $path }`, which the course no longer has
init-edited = the course has changed `{ $path }`, which you have edited; yours was kept, and the new one is `{ $copy }`
init-differs = kept `{ $path }`, which differs from the course's `{ $copy }`; if you never edited it, delete it and run the same command again
init-obsolete = the course no longer has `{ $path }`; delete it unless your work needs it
init-later = { $exercise } already has the tests of `{ $assignment }`, so it was left as it is; to update it, give this command the latest `--assignment`
init-separate =
    { $count ->
        [one] `{ $first }` is a cargo workspace of its own; run `cargo test` in its folder
       *[other] { $count } crates, such as `{ $first }`, are cargo workspaces of their own; run `cargo test` in their folders
    }
init-next =
    next: `{ $watch }` grades each save and shows the next step
    `cargo test` in a crate runs its public tests, and `{ $command }` gives the mark
work-in-handout = you have edited `{ $file }`, which the next handout would overwrite; move the folder `{ $folder }` out of the handout, and work there
handout-all-checks = public tests, hidden checks and budgets
handout-public-checks = public tests, with a mark
extension-not-graded = Extension, not graded. Delete this line to run the test.

# The prose in repository/templates/. `init` replaces each English phrase by its translation, so a
# translation must be valid at that place in the script.
template-phrases =
    .workflow = Grades every push. The assignment and the threshold are set in
    .feedback = A classroom's pull request for feedback stays open, and would grade each push twice.
    .namespaces = Enable namespaces for the sandbox
    .no-namespaces = Continuing without namespaces.
    .look-up = Look up the handout
    .install = Install the handout
    .save = Saved here, because actions/cache saves nothing when a low mark fails the job.
    .loopback = Remove --allow-host-loopback on a runner that is not disposable.
    .grade = name: Grade
    .publish = Publish the summary
    .quota = The upload fails once the storage quota is used up, which says nothing about the work.
    .failed = Grading failed, so there is no mark. See the log.
    .grade-script = Grades this repository with the handout from install.sh, and writes reports to
    .arguments = Arguments are passed to
    .first-run = The first run has no baseline to compare with, and only writes one.
    .no-baseline = note: there is no baseline yet, so this run writes
    .useless-baseline = A scorecard without a mark or without a passed check is no baseline.
    .baseline-file = The file of `--baseline`, if settings.sh has that gate.
    .new-handout = A new handout starts a new baseline.
    .regression = A run with a regression leaves the file as it was.
    .regression-option = To fail on a regression too, add
    .kept-file = The workflow keeps that file between runs.
    .later = A later assignment takes over once you copy one of its new exercises into this repository.
    .install-script = Downloads, verifies and unpacks the handout, and installs the compiler that it needs.
    .beside = Without an address, copies the handout that is beside this repository.
    .shared-folder = A folder that is shared with Windows or macOS is slow, and may lose the modes of files.
    .checksum-option = only print the expected checksum, for use as a cache key
    .configured-option = succeed even if there is no handout
    .error = error: $1; check .moulinette/settings.sh or ask your instructor
    .download = cannot download
    .no-url = HANDOUT_URL is not set, and $beside is missing
    .set-url = To install moulinette, unpack the handout beside this repository and rebuild the container.
    .invalid-checksum = invalid checksum (does the address need a login?)
    .wrong-checksum = the downloaded handout does not match the checksum
    .unpinned = the published checksum is not in
    .architecture = this handout does not run on
    .emulation = To emulate x86-64 in the dev container, add --platform=linux/amd64 after FROM in its Dockerfile.
    .installed = installed $handout
    .settings = Settings of install.sh and grade.sh. `init` changes those that it is given as options.
    .url = The address of the handout archive. {"{arch}"} stands for the output of
    .checksum = The accepted checksums, one per architecture. If empty, the one published at the address plus
    .assignment = The assignment that CI grades. If empty, CI grades all released exercises of the handout.
    .options = More options for

## Stored messages

# `msg!` stores these IDs and variables in scorecards. Variables are text, and select no plurals.
note-advisory = This mark is advisory. The official mark uses the instructor's seed and weights for hidden checks.
note-advisory-public = This mark is advisory. The official mark is your instructor's.
note-unpublished = this handout lacks { $exercises }; to grade that work, download the handout of its assignment
note-public-only = This mark covers the public tests only. The official mark also counts hidden checks and budgets.
note-secret-tests = This mark leaves out the secret tests of { $exercises }. The official mark counts them too.
note-practice = this report is about extensions; its points do not count
note-unreleased = not released yet, so left out: { $exercises }
note-unreleased-tests = not released yet, so left out: the tests of { $assignments }
note-completed = { $exercise }: the upload was laid over the starter. From the upload: { $uploaded }. From the starter: { $starter }
note-single-exercise = only { $exercise } counts in this mark, because its folder was given; grade the parent folder for all exercises
note-no-exercise = no exercise was found in the submission: put each exercise in a folder named after it, as in `{ $example }/src/`
note-other-exercises = the submission holds { $found }, but none of the exercises to grade, such as { $example }; check that it is for this assignment
note-unassigned-code = this code was not graded, because no folder names its exercise: { $files }; put each exercise in a folder named after it, as in `{ $example }/src/`
note-other-package = { $exercise }: graded `{ $folder }`, but its Cargo.toml names { $other }; if it holds that exercise, rename the folder
note-other-crate = { $id }: the code in `{ $folder }` was not graded, because its package or file is named after { $other }; if it is the work on { $id }, put it in a folder named `{ $id }`
note-set-aside = { $id }: the code in { $folders } was not graded, because it is named like a published solution or an example; if it is the work, move it to `{ $folder }`
note-published-copy = { $id }: ignored the code in { $folders }, which is named like a published solution or an example
note-work-beside-starter = { $id }: the chosen folder is the untouched starter, but { $folders } has other code; if that code is the work, put it in place of the starter
note-chosen-folder = { $exercise }: graded `{ $folder }` and ignored { $others }
note-renamed-folder = { $exercise }: graded the folder `{ $folder }`
note-unreadable = cannot read `{ $folder }`: { $reason }
archive-unsupported = its contents are not a .zip, .7z, .tar, .tar.gz or .tar.xz archive, whatever its name says; submit one of these, or a folder
archive-other-format = the format { $format } is not supported; submit a .zip, .7z, .tar, .tar.gz or .tar.xz archive, or a folder
archive-other-method = it is packed with a method that is not supported; create a .zip with the default method, Deflate
archive-memory = unpacking it needs more than the limit of { $mib } MiB of memory; create it again, with the default compression
archive-damaged = it is damaged or encrypted; create it again, without a password
archive-over-limit = with `{ $file }`, the upload exceeds the limit of { $limit }; leave out the files that are not source code
archive-limit-files = { $count } files
archive-limit-entries = { $count } entries
archive-limit-read = { $gib } GiB to read
archive-limit-bytes = { $mib } MiB
note-bad-archive = cannot extract `{ $archive }`: { $reason }
note-search-limit = `{ $folder }` was not searched, because the search stops at a depth of { $depth } folders or archives, and after { $folders } folders
note-many-archives = only the first { $limit } archives were opened
note-skipped-entries = links, special files and invalid paths in `{ $archive }` were skipped ({ $count } in total)
note-interim = this is an interim report, and its mark is not your grade: secret tests, hand marks and adjustments are left out, and so are the lints of an exercise with secret tests
note-several-versions = the upload has several versions of the work, and nothing says which is the latest; this report is on `{ $version }`, but you may get no grade until you upload only one version or your teacher chooses one
note-not-accepted = your last upload came after the first final reports were sent, so it counts only if your teacher accepts it
note-moodle-penalty = if Moodle counts your work as late, it deducts its own penalty from this mark; only Moodle's gradebook shows your grade after that penalty
note-no-files = the submission has no files
note-upload-too-large = the files were not read, because they are larger than { $limit } MiB
note-invalid-file-name = the files were not read, because one has a name that cannot be stored
upload-not-graded = Your upload of { $time } was not graded
upload-unreadable = Its files could not be read: { $reason }. Upload your work again.
upload-grader-failed = The grader failed, which is not your fault. It will try again, and your teacher can see the cause.
upload-without-group = You are in no group, or in several, so Moodle does not say whose work this is. Ask your teacher to put you in one group, then upload your work again.
reason-teachers-grade = A teacher entered this grade in Moodle.
reason-withheld = only hidden checks carry points, and their results are withheld
reason-set-aside = the work may be in code that was not graded ({ $problem })
reason-deadline = the time limit for grading was reached; raise `--deadline` or grade fewer exercises
reason-deadline-after-test = the time limit for grading was reached, and the code hangs: `{ $check }` did not finish; mend the endless loop or deadlock, or raise `--deadline`
reason-deadline-after-call = the time limit for grading was reached, and the code hangs: `{ $call }` did not return in `{ $check }`; mend the endless loop or deadlock, or raise `--deadline`
reason-no-loopback = this host cannot create a private loopback network; enable user namespaces, or pass `--allow-host-loopback` inside a disposable container
reason-strict-memory = this host cannot limit the total memory of child processes or many threads, as `--sandbox strict` requires; provide a writable control group, or use `--sandbox auto`
reason-strict-signals = this host cannot confine the signals of child processes, as `--sandbox strict` requires; grade as root or on Linux 6.12, or use `--sandbox auto`
reason-no-tool = { $tool } is not installed for the compiler at `{ $rustc }`; run `{ $command }`, or install your distribution's package
lint-forbidden = `{ $name }` is forbidden here
lint-unformatted = this is not formatted as `cargo fmt` would
lint-unformattable = rustfmt cannot format this: { $reason }
lint-unread-crate = lints cannot read your crate `{ $name }`; move its code into the exercise
lint-no-progress = this counts once your code passes a test that the starter fails
lint-untouched = there is no code of your own to check yet
lint-replaced-function = this counts once `{ $name }` compiles
docs-of-crate = missing documentation for the crate: start the file with a `//!` comment that says what the crate is for
docs-of-item = { $text }: write a `///` comment above it that says what it is for
remedy-dead-code = use it, make it public if the statement asks for it, or remove it if no test needs it
remedy-deprecated = use the suggested replacement
remedy-unreachable-code = remove it, or fix the control flow before it
remedy-unreachable-pattern = remove the arm, or move it before the one that covers it
remedy-unused-assignment = remove the assignment, or read the value
remedy-unused-import = remove the import
remedy-unused-mut = remove `mut`
remedy-unused-variable = check whether your code should use its value
remedy-warning = fix this warning
remedy-lint = see the documentation of the lint `{ $name }`
unused-future = { $text }; add `.await`
unused-result = { $text }; handle the error, or pass it on with `?`
unused-value = { $text }; use the value
sandbox-off = graded without a sandbox: the submission had the same access as the grader
sandbox-host-loopback = graded with `--allow-host-loopback`: network exercises could reach the host's network; { $incomplete }
sandbox-emulated = graded in an emulator, which is slow and has little isolation; a check that is too slow there is inconclusive
sandbox-incomplete = the sandbox was not complete: { $layers }
files-ambiguous = several folders could be { $exercise }: { $folders }; submit only one, or put the right one at the top level as `{ $exercise }`
files-linked-folder = the exercise folder is a symbolic link; submit the folder itself
files-linked-file = it links to a file outside the exercise; submit the file itself
files-special-file = it is not a regular file
files-large-file = it is larger than { $kib } KiB
files-large-exercise = the exercise exceeds { $files } files or { $kib } KiB; remove the files that it does not need
files-lfs-pointer = it is only a pointer to a file in Git LFS, which the grader does not fetch; commit or submit the file itself
files-encoding = line { $line } is not valid UTF-8; save the file as UTF-8
# The reasons that a build error or a class can quote as plain text.
file-phrases =
    .linked-file = { files-linked-file }
    .special-file = { files-special-file }
    .large-file = { files-large-file }
    .large-exercise = { files-large-exercise }
    .lfs-pointer = { files-lfs-pointer }
    .encoding = { files-encoding }
    .no-exercise = { note-no-exercise }
files-build-script = build scripts are not run; put the code or values that this one generates in `src/`
files-unreadable-manifest = cannot read the manifest: { $reason }
files-unreadable-entry = cannot read the entry file: { $reason }
files-no-entry = the entry file `{ $entry }` is missing (found { $found }); put the exercise's public items there
files-no-source = no Rust file in the exercise's folder or its `src/`
files-misplaced-crate = `{ $entry }` was graded, and `{ $path }` was not; if the work is in `{ $folder }`, move the contents of that folder to `src`
files-misplaced-entry = `{ $entry }` was graded, and `{ $path }` was not; if the work is in `{ $path }`, move it to `{ $entry }`
files-broken-program = the program `{ $program }` does not compile: { $error }
files-renamed-entry = this file was used as the crate root in place of `{ $entry }`
files-no-earlier-crate = this exercise builds on your crate `{ $name }`, which is missing, unreadable or there several times, so its starter was used; hand in both crates
files-undeclared-entry = this file is the crate root, in place of `{ $entry }`; if your work is in that other file, add `pub mod { $module };` here
files-ambiguous-program = `{ $name }` may be your version of `{ $path }`, or another program; submit the whole crate with its `Cargo.toml`
files-ambiguous-file = `{ $name }` could be any of { $paths }; submit it inside its folders
files-repeated-file = `{ $name }` and `{ $other }` differ, and both would be `{ $path }`; submit only one
files-no-known-file = the starter has no file named like { $names }; give each file the name and the folder of the one that it replaces: { $paths }
files-extra-crate = the course does not offer the crate `{ $name }`; code that needs the crate earns points only if your instructor allows it
files-repeated-crate = several of your crates are named `{ $name }`, so none of them was read; give each package a name of its own
files-invalid-lockfile = this file is invalid or unreadable, so its versions were ignored; delete the file, and run `cargo check` to write a new one
files-missing-folder = `{ $package }` comes from a folder that is outside the submission or unreadable
files-other-source = the grader cannot get `{ $package }` from where you ask
files-excluded-crate = this exercise excludes `{ $package }`, also from a shared crate
files-other-edition = the course is not written for the edition { $package }
files-other-platform = this code depends on the system or the processor, and the grader runs on Linux
files-later-rust = this feature is unstable in the grader's release of Rust
files-unchanged-starter = this is still the starter's code
compile-replaced-function = `{ $name }` does not compile, and was graded as `todo!()`
compile-removed-item = `{ $name }` does not compile, and was left out
compile-removed-import = this import does not compile, and was left out
compile-remaining-error = no check ran, because the grader could not leave out the code with this error
signature-differs = you wrote `{ $actual }`, but the course declares `{ $required }`
files-unknown-file = `{ $name }` was not graded: the starter has no such file, and no module declares it
signature-own-type = `{ $item }` gives the tests `{ $found }` instead of `{ $expected }`, so your own type decides their comparisons; keep the signature that the course gives
policy-other-line = { $finding } (also on line { $lines })
policy-other-lines = { $finding } (also on lines { $lines })
policy-unsafe = { $subject }: unsafe code is not allowed in this course; use safe tools such as indices, `Arc`, `Cell` or atomics
policy-unsafe-attribute = an `unsafe` attribute
policy-unsafe-macro = `{ $word }` in an exported macro
policy-inclusion = { $subject }: only the exercise's own files can be included; move the file into the exercise folder
policy-outside-file = the crate includes a file from outside its folder
policy-macro = { $subject }: the checks need an ordinary library; remove this line, and use `macro_rules!` for macros
policy-processes = { $subject }: this exercise does not allow ending the process or starting another one; return an error
policy-files = { $subject }: this exercise does not use files; keep the state in memory
policy-network = { $subject }: the checks run without a network; pass messages as values or over channels
policy-panic-hook = { $subject }: the checks need the panic hook to report failures; return an error or use `catch_unwind`
