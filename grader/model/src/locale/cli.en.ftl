
## The frame of the help. The doc comments in grader/cli describe the commands and their options.

help-usage = Usage:
help-commands = Commands:
help-commands-for-students = Commands for students:
help-commands-for-instructors = Commands for instructors:
help-commands-for-authors = Commands for course authors:
help-see-examples = Add `--help` to a command to see examples of it.
help-options = Options:
help-examples =
    { $count ->
        [one] Example:
       *[other] Examples:
    }
help-global-options = Global options:
help-see-global-options = See `moulinette --help` for their meaning.
version-with-course = { $version } (instructor build: contains solutions, do not give it to students)
version-of-handout = { $version } (student handout)
version-without-course = { $version } (no built-in course)

## Messages on standard error

stderr-error = error: { $text }
stderr-warning = warning: { $text }
stderr-note = note: { $text }
usage-nothing-graded = nothing has been graded yet; run `{ $command }` in the submission's folder
usage-no-scorecard = `{ $path }` is not a valid scorecard: { $reason }; give one that the `--output` of `grade` wrote
usage-surplus-subject = unexpected argument `{ $subject }`; give at most one exercise, one check and one scorecard
usage-replay-of-lint = `{ $check }` runs no code, so there is nothing to replay; `explain` shows its findings
usage-ambiguous-check = several checks have that name; give { $choices }
usage-or = or
usage-unknown-check = the scorecard has no check `{ $name }`; { $advice }
usage-similar-check = did you mean `{ $check }`?
usage-omit-check = leave out the name to see the failures
usage-no-file = the file `{ $path }` does not exist
usage-forbidden-file = you may not read the file `{ $path }`
usage-folder-as-file = `{ $path }` is a folder, not a file

## The reasons for which the value of an option is refused

value-threshold = give a percentage such as `60%` or `12/20`, or `pass-mark`
value-duration = give a positive duration, such as `540`, `90s` or `9m`
value-time = give a date, a time and an offset from UTC, as in `2027-01-31T23:59:00+01:00`
value-report = expected a format and a file, as in `junit=report.xml`
value-format = unknown format `{ $name }`; expected one of { $known }
value-points = expected a positive number with at most two decimals
value-url = expected an https:// or http:// address without spaces
value-checksum = expected the 64 hexadecimal digits of the .sha256 file
baseline-unreadable = { $reason }; give a scorecard that `--output` wrote
baseline-malformed = not a scorecard ({ $reason }); give one that `--output` wrote
baseline-no-mark = that grading gave no mark; write a new baseline with `--output`

## Faults of the host

host-damaged-handout = the handout is damaged or incomplete: `{ $path }` is missing, unreadable or changed; download and unpack it again, and keep `bin/moulinette` inside it (a symbolic link to it works)
host-other-rust = this handout needs { $required }, but found { $found }; run `rustup toolchain install { $release }` and unset RUSTC, or set RUSTC to that compiler
host-no-working-rustc = no working rustc
host-other-build = { $compiler }, which cannot read its libraries ({ $reason })
host-no-rustc = cannot run `{ $rustc }`: { $reason }; install Rust with rustup, or set RUSTC to the compiler to use
host-no-linker = this host has no C linker; install one (on Debian: apt-get install gcc libc6-dev)
host-no-c-library = the linker needs `{ $file }`; install the development files of the C library (on Debian: apt-get install gcc libc6-dev)
host-open-files = raise the limit on open files, for example with `ulimit -n 1024`
host-full-disk = a disk is full; free some space, or choose other directories with TMPDIR and --cache-dir
host-full-cache = the disk of the cache `{ $path }` is full; free some space, or choose another directory with --cache-dir
host-noexec-cache = the cache `{ $path }` is mounted `noexec`, so the checks cannot run there; choose another directory with --cache-dir
host-noexec-scratch = the temporary directory `{ $path }` is mounted `noexec`, so compiled programs cannot run there; set TMPDIR to another directory
host-read-only-cache = the cache `{ $path }` is read-only and holds no kit; choose another directory with --cache-dir

## The command `doctor`. A label has at most 11 characters, or as many as the linker's.

doctor-label-toolchain = toolchain
doctor-label-linker = linker
doctor-label-scratch = scratch
doctor-label-cores = cores
doctor-label-course = course
doctor-label-program = program
doctor-label-handout = handout
doctor-label-sandbox = sandbox
doctor-label-self-test = self-test
doctor-toolchain = { $release } at { $path }
doctor-old-rust = too old: the course needs { $needed }; run `rustup update`
doctor-rustc-for-jobs = for jobs: { $path }
doctor-no-hooks = warning: with this Rust, printing and sleeping use up the time of hidden checks, which can lower marks; set RUSTC to the compiler of { $rust }
doctor-unreadable-std = cannot read its standard library: { $reason }
doctor-no-cargo-needed = not needed for grading
doctor-missing = missing: { $reason }
doctor-git-needed = classes from git need { $needed } or later
doctor-old-git = { $version }, which is too old: { $text }
doctor-no-git = missing: { $text }
doctor-no-linker = missing: install a C compiler (on Debian: apt-get install gcc libc6-dev)
doctor-course =
    { $count ->
        [0] none; pass `--course DIR`
        [one] 1 exercise, { $kit }
       *[other] { $count } exercises, { $kit }
    }
doctor-handout = intact at { $path }
doctor-old-glibc = { $installed } is too old: this handout needs { $required }; use a newer system or a container
doctor-layer-active = active
doctor-layer-untested = available, but the test build failed
doctor-layer-off = off
doctor-layer-unavailable = unavailable: { $reason }
doctor-weak-isolation = other people's code is refused without `--sandbox auto`: { $reasons }
doctor-no-network = network exercises cannot be graded: { $reason }
doctor-coarse-clock = time budgets cannot be measured with this CPU clock, so marks that depend on them are provisional
doctor-self-test-passed = compiled, linked and ran a program in the sandbox
doctor-self-test-failed = failed: { $reason }
doctor-verdicts-right = right for tests, `should_panic` and doctests
doctor-verdicts-wrong = cannot grade with { $toolchain }: { $reason }
doctor-other-rust = set RUSTC to the compiler of another Rust release

# The common reasons for which the crate `sandbox` finds a layer unavailable.
sandbox-phrases =
    .not-root = separate users for jobs require root
    .capability = root lacks { $capability } here
    .fixed-groups = this container may not change groups
    .shared-proc = a new `/proc` cannot be mounted, so compilers see the host's
    .emulator = programs run in an emulator
    .landlock = needs Landlock ABI { $needed }, but the kernel has { $found }
