### The remarks on a class, for its instructor, in English. These messages continue `en.ftl`.

## Lists

remark-and = { $first } and { $second }
remark-or = { $first } or { $second }
remark-comma = { $first }, { $second }

## Statuses

remark-empty = the upload has none of the exercises; check that it is for this assignment
remark-unsteady = { $check } both failed and passed without a fault of the host, so the mark is a range; look for code that depends on timing or chance before you grade again
remark-check-of = `{ $check }` of { $id }
remark-inconclusive = a check was inconclusive, so the mark is a range; the next grading tries it again
remark-completion = { $id } lacks the declarations of its completion, so the mark is a range; ask for a new upload, or give `rescore` the option `--require-completions` to make the lower bound final
remark-excused = excused: { $text }
remark-pending = not graded yet
remark-added-exercise = the upload was stored before { $id } was added to the class; grade a download that has it
remark-attempt-option = `attempt = { $number }` for `{ $name }` (mark { $mark })
remark-add-choice = add a `[[choice]]` to adjustments.toml with { $options }
remark-unknown-latest = the latest upload is not known; { $choice }
remark-unknown-version = the last upload has several versions of the work; wait for the next upload, or { $choice }. These numbers count the versions of all uploads, and not Moodle's attempts
remark-other-attempt = another attempt may be the best: { $cause }
remark-absent = no upload
remark-not-accepted = no accepted upload
remark-panicked = moulinette failed on this upload; please report this as a bug
remark-place-of-attempt = { $place } of attempt { $number }
remark-late-zero = lateness has brought the mark to 0; give an extension if the delay was justified
remark-capped = fails only because of the cap in { $place }; read the failed critical checks, and add an adjustment if the work should pass

## Doubts

remark-answers = the mark is { $answers }. Then run `{ $command }`
remark-answer-stands = { $mark } if you change nothing
remark-answer-unmarked = that of an absentee if you change nothing
remark-answer-time = { $mark } if the work came on { $date }, with a `[[choice]]` in adjustments.toml that has `{ $target }`, `attempt = { $number }` and `submitted_at = { $time }`, or the true time
remark-answer-attempt = { $mark } for attempt { $number }, with a `[[choice]]` in adjustments.toml that has `{ $target }` and `attempt = { $number }`
remark-answer-no-work = 0 if the draft does not count, with an `[[adjustment]]` in adjustments.toml that has `{ $target }`, `mark = 0` and a `reason`
remark-answer-refused = 0 if the work does not count, with an `[[adjustment]]` in adjustments.toml that has `{ $target }`, `mark = 0` and a `reason`
remark-answer-unread = unknown if there is other work, which you must first grade
remark-answer-mistake = unknown if this is a mistake, which you must first mend
remark-answer-adjusted = { $mark } if you keep the adjustment
remark-answer-absent = 0 if nothing was handed in, with `{ $command }`
remark-unknown-mark = unknown
remark-accept-all = To change nothing for all of them, run `{ $command }`
remark-zero-for-all = To give all of them 0, run `{ $command }`
remark-missed-collection = no collection ran soon enough to confirm the dates of these commits, and students can set the date of a commit; look up the time of each push on the server
remark-absence-unknown = no upload, and no 0 yet. An absentee gets 0 from a download or a collection that is made after the late period, if nothing suggests missing work
remark-edit-waits = an edit waits, and these marks are without it; `{ $command }` applies it
remark-run-stopped = the last run has stopped, so these marks may be out of date; repeat that run to see why, or run `{ $command }`
remark-typed-mark = a mark that was typed into the gradebook waits; `{ $command }` shows the adjustment that keeps it
note-first-time = your graded code is unchanged since an earlier upload, so the time of that upload counts
remark-nothing-to-accept = `--accept` had no effect, because it found no remark of the kind `{ $kind }` that can be accepted; a student whose work cannot be graded needs a `mark` in adjustments.toml
remark-unread = { $problem }. The work may be in there: grade a new or a repaired upload
remark-read-earlier = an earlier version of moulinette could not read the work on { $id }; give `cohort` the latest download again, unless the class is synced: `sync` then fetches the upload
remark-passed-over = an earlier version of moulinette passed over `{ $name }`; give `cohort` the last download with that file again
remark-past-limit = { $id }: `{ $path }` was not read: { $reason }
remark-submodule = `{ $path }` is a git repository of its own, so the clone lacks its files; run `git submodule update --init`, or ask the student for the files
remark-branch = { $id } has newer work on the branch { $branch }; pull or check out that branch, and grade the clone again
remark-unread-branches = the branches of the git repository were not compared ({ $reason }); check that the right one is checked out
remark-dropped-work = { $problem }; ask for a complete upload, or choose the attempt that counts with a `[[choice]]` in adjustments.toml
note-dropped-exercise = the upload has no work on { $id }, although an earlier upload had
note-dropped-files = the upload lacks { $files } of { $id }, which an earlier upload had, so the starter's code was graded
note-upload-everything = { $problem }; upload all your files again, or you may get no grade until your teacher decides
remark-starter = { $id } is still the starter
remark-later-without-time = the upload has no submission time although others have, and was first seen after the due date
remark-no-hour = the roster gives { $date } without an hour, and the hour decides the late deduction; add the hour
remark-before-release = the submission time is earlier than the release on { $date }; check that the roster is this assignment's
remark-shared-number = { $ids } have the same number in the LMS, { $number }; if they are one person, give a roster with one line for that person, and name all uploads in its `upload` column
remark-unusual-team = the { $count } students with `{ $team }` as their team share their work and their mark; if they are no team, correct the roster
remark-possible-partner = no upload, but `{ $team }` in the column of teams may mean a team with { $id }; if so, write the same name of a team for both
remark-team-in-groups = team { $team } has members in the groups { $groups }; if each group has a team of that name, give the teams different names in the roster

## Compilation and crates

remark-crate = { $id } needs a crate that the course lacks
remark-folder = { $id } needs a folder that the upload lacks
remark-source = { $id } needs something that is not from crates.io
remark-excluded-crate = { $id } has a shared crate that needs one of its `excluded_crates`
remark-edition = { $id } has another edition than the course, and no test compiles
remark-build-script = { $id } may need its own build script, which is not run
remark-other-platform = { $id } fails on Linux, and has code for another system or processor
remark-later-rust = { $id } uses a feature that is unstable in the grader's release of Rust
remark-allow-crate = give `cohort` the option `--allow-crate { $name }` or { $option }
remark-refuse-crate = wait for another upload, or give `cohort` the option { $option }
remark-refused = { $id } was not compiled: { $text }
remark-uncompiled = { $id } does not compile: { $text }
remark-partly-graded = { $id } was graded without the code that does not compile: { $text }
remark-partly-compiled = { $id } compiles in part: { $text }
remark-no-test = { $id } compiles with no test: { $text }
remark-later-release = { $problem }; if cargo builds the work, give `cohort` the option `--allow-crate { $name }`
remark-signature = { $id }: read the code before you accept the mark; the report says: { $text }

## The class

remark-withheld = the report leaves out hidden checks; run `{ $command }` after { $time }
remark-unlisted = missing from the latest roster, and kept; `--remove ID` takes a student out of the class
remark-not-uploads = these entries are not uploads: { $text }; to grade a loose file, move it to STUDENT/EXERCISE/src/lib.rs
remark-new-exercises = the course now also has { $ids }, which this class leaves out; when you next grade it, name the exercises that count with `--exercise`
remark-no-due-date = extensions have no effect, because course.toml sets no due date
remark-former-member = { $id } is missing from the latest roster, but still counts as a member of team { $text }
remark-kept = `{ $file }` had contents of yours, which are now in `{ $copy }`
remark-stale-export = `{ $file }` was out of date, and is now in `{ $copy }`; give `{ $option }` to write it again
remark-restored-adjustments = adjustments.toml was restored; your file is now `{ $copy }`
remark-unrestored-rubric = the next run reads `{ $file }`, which was not restored; the restored text is in `{ $copy }`
remark-unrestored-marks = the next run applies the files in marks/ again

## Times

remark-commit-dates = the submission times of Classroom 50 are commit dates, which students can set; `submitted_at` in a roster replaces them
remark-early-files = the submission was saved after the due date, but its files are older; if the work was on time, grant an extension in Moodle
remark-penalty-by-other-date = Moodle's late penalty would go by the date on which the latest attempt was opened or saved, and not by the work that counts
remark-penalty-on-time = the work is on time for the course, but Moodle would deduct its late penalty
remark-wrong-penalty = { $problem }; grant an extension until { $date }, or enter the grade in Moodle's gradebook
remark-later-files = Moodle's zip dates the files { $date }, which would cost more points; download the worksheet again, and give it as `--roster`
remark-late-in-lms = late according to the LMS, but nothing is deducted without `submitted_at`; give that column in a roster, or Moodle's worksheet as `--roster`
remark-no-time = no submission time, so the work counts as on time; give `submitted_at` in a roster
remark-same-time = the attempt that counts has the time of an earlier one, which is right only if you have repaired the upload; otherwise give a roster with its own time
remark-replaced-time = the same files had the time { $date } before, which counts unless the later time in the roster corrects it
remark-changed-setting = the course's { $setting } has changed since the roster or the worksheet was read; give it again
remark-time-zone = time zone
remark-due-date = due date
remark-unused-time = the roster gives the time { $time }, but the class has no upload from then; grade a download that has it
remark-unlisted-commit = scores.csv lacks the clone's commit, which may be later than the time that is used; collect the scores and download again, or give `submitted_at` in a roster
remark-check-zone = if the time zone of your Moodle profile is not { $zone }, give it with `--time-zone`; otherwise check the due date
remark-zone-of-course = the course's
remark-moodle-late = Moodle shows late work, but nothing is deducted: `rubrics/course.toml` sets no due date
remark-check-due-date = check the due date
remark-other-due-date = the worksheet implies that the work was due around { $moodle }, but the course says { $course }; { $remedy }
remark-late-for-course = on time according to Moodle, but late by the course's due date
remark-later-for-course = later by the course's due date than according to Moodle
remark-later-for-moodle = later according to Moodle than by the course's due date

## Attempts

remark-later-attempt = attempt { $chosen } counts by your choice, although attempt { $number } arrived later
remark-incomplete-attempt = the best attempt counts, but one was stored before { $id } was added, and earns nothing for it; grade a download that has it, or add a `[[choice]]` to adjustments.toml
remark-left-team = `{ $name }` counts, but its other authors have handed in `{ $other }` without this student; check the team
remark-earlier-attempt = a download has the earlier attempt { $earlier } in place of attempt { $counted }; give the newest download again, or add a `[[choice]]` to adjustments.toml if the student went back
remark-unseen-attempt = attempt { $number } has arrived since you chose attempt { $chosen }; change or delete the `[[choice]]`, or accept this remark to keep it
remark-team-uploads = team { $team } has several uploads, and the { $rule } counts: attempt { $number } (`{ $name }`)
remark-latest = latest
remark-best = best
remark-missing-later = the download lacks the files of a later attempt ({ $time })
remark-missing-earlier = the best attempt counts, but the download lacks the files of an earlier attempt
remark-activate-attempt = activate it in Gradescope and export again
remark-check-out-attempt = check out its commit in the clone and grade the download again
remark-missing-attempt = { $problem }; to grade that attempt, { $remedy }
remark-choose-attempt = choose `attempt = { $number }`
remark-give-zero = add an adjustment with `mark = 0`
remark-unaccepted = attempt { $last } came after the first final report, and does not count; to accept the upload, add a `[[choice]]` with `attempt = { $last }` to adjustments.toml, or grant an extension; to refuse the upload, { $refusal }
remark-several-versions = the upload has several versions of the work, and nothing says which is the latest: { $text }
remark-other-sources = the upload has other sources in { $text }, which were not graded; check that they are not the work
remark-rival-sources = { $id } has other work in { $text }, which was not graded; if that work should count, have the student keep only that folder, or set the mark in adjustments.toml
remark-several-attempts = the upload has several attempts, oldest first: { $text }

## Repositories

remark-fetch-failed = cannot fetch `{ $name }` ({ $reason }); check the address and your access, and collect again
remark-not-collected = `{ $name }` was not collected yet; `cohort` does that when it is given no download
remark-no-default-branch = `{ $name }` has several branches, and none is its default branch; set one on the server
remark-no-repository = the roster has no `repository` for the student
remark-shared-repository = { $ids } have the same repository; correct the address, or give them one `team`
remark-git-time = git took more than the limit of { $count } s
remark-git-size = git wrote more than the limit of { $mib } MiB, which includes the files of earlier commits; ask the student for a repository without large files
remark-git-long-message = git said more than the limit of { $count } characters, and ended with: { $text }
remark-git-link = `{ $path }` is a link or a submodule, which is not followed; ask the student to commit the files
remark-unreadable-commit = cannot read the commit { $name }: { $reason }
remark-unmerged-branch = { $id } has newer work on the branch { $branch }, which is not the default branch; if that work should count, have the student push it there, and collect again
remark-better-branch = the work on `{ $branch }` would earn more, but it is not the work that counts
remark-unmarked-branch = the work on `{ $branch }` may earn more once it is marked by hand, but it is not the work that counts
remark-unmarked-attempt = attempt { $number } has no hand marks, and may be the best with them
remark-partly-better-branch = the work on `{ $branch }` may add points, but it is not the work that counts; have the student merge it, or set the mark with an adjustment
remark-common-branch = most students have better work on `{ $name }`; if it should count for all, give the assignment in course.toml that name as its `branch` or `tag`
remark-answer-times = { $mark } if the commits came at these times, with { $text }, or the true times
remark-choice-of-time = a `[[choice]]` that has `{ $target }`, `attempt = { $number }` and `submitted_at = { $time }`
remark-collected-early = last collected before the due time, so the work may still change; collect again after that time
remark-unverified = the commit { $name } counts as made on { $time }, but was first seen on { $date }

## Uploads that cannot be read

remark-no-attempt = `{ $name }` is not an attempt, and the mark is for other work: { $text }
remark-no-files = the download has no files for this upload; look at it in the LMS
remark-damaged-download = this part of the download is damaged; download it again
remark-closed-archive = cannot extract the upload: { $reason }
remark-unreadable-upload = cannot read the upload: { $reason }
remark-unreadable-file = cannot read `{ $path }`: { $reason }; no mark is given, so check the disk and the permissions, and try again

## The roster and the owners of uploads

remark-no-owner = `{ $name }` fits nobody on the roster; to assign it, name it in the roster's `upload` column
remark-possible-owner = `{ $name }` may be the work of { $ids }, but { $reason }; to confirm, name it in the roster's `upload` column
remark-other-uploads = the roster names other uploads
remark-more-ids = { $ids }, { $count } more
remark-no-fit = no identifier or name fits
remark-inexact = the fit is not exact, or a number, name or email address differs
remark-several-fit = several students or teams fit
remark-team-and-student = the name is that of a team and of a student
remark-no-team = that team name stands for having no team
remark-namesakes = the same name appears with different numbers or addresses
remark-suggested = to confirm the suggested owners, check `{ $path }` and give it as `--roster`
remark-more-work = `{ $name }` may be more work of { $id }; if so, name both uploads in a roster's `upload` column
remark-placeholder-team = `{ $team }` is not taken as a team, so its uploads are not shared; if it is one, rename it or fill in the roster's `upload` column
remark-unknown-upload = there is no upload `{ $name }`; correct the roster's `upload` column
remark-number-alone = matched by the number alone, which could be a Moodle group's; add `name` to the roster to confirm
remark-other-repository = Classroom 50 has scores from `{ $other }`, but `{ $name }` is graded; to change that, fill in the roster's `upload` column
remark-overridden-score = the score is overridden in Classroom 50, which has no effect here; use adjustments.toml
remark-unknown-columns = ignoring unknown roster columns: { $text }; the known ones are { $names }
remark-nameless-column = column { $number } (no heading)
remark-unknown-status = the status `{ $text }` is unknown, so unsubmitted uploads and extensions may go unnoticed; check them in Moodle
remark-no-worksheet-line = no line of the Moodle worksheet is certainly that of { $ids }, so its times and extensions do not apply to them; give their `email` or `lms_id` in the roster
remark-other-group = the team in the roster is not the group in the latest Moodle worksheet; give the roster again along with the worksheet

## Hand marks

remark-given-mark = no upload, so the mark is the one that you gave
remark-unused-comments = there is no upload and no mark, so the markers' comments are in no report
remark-disputed = awaiting hand marks: some points disagree, have a mistake, or must be given again
remark-awaiting = awaiting hand marks: { $tasks }, then run `{ $command }`
remark-fill-in = fill in { $names } with `{ $command }`
remark-waiting-points = check the points that wait for { $names }
remark-unusable-points = the points of { $marker } for { $criterion } wait: { $problem }
remark-serve-page = { $text }; `{ $command }` serves that page
remark-points-from = { $points } from { $marker }
remark-disagreement = { $criterion } has { $opinions }; settle it with `{ $command }`
remark-changed-work = { $id } has changed since it was marked, so its { $marks } wait; with `{ $command }`, carry the marks over or mark it afresh
remark-points-and-comments = points and comments
remark-points = points
remark-comments = comments
remark-unknown-criterion = { $criterion } is no criterion with `manual = true`, so the markers' points and comments for it are not used
remark-other-maximum = they are out of { $marked }, but the rubric now gives { $current }; give them again
remark-deduction-maximum = the deduction { $name } is out of { $marked }, but the rubric now gives { $current }; save it again
remark-disputed-deduction = two markers gave the deduction { $name } different points; save it again
remark-changed-deduction = the rubric and a marker have both changed the deduction { $name }; save it again
remark-removed-deduction = the rubric no longer has the deduction `{ $id }`; put it back, and then delete it on the marking page if nobody should have it
remark-unknown-deduction = a deduction is in no marker's file; copy the folder of the marker who made it
remark-line-of = line { $number } of { $path }
remark-other-marker = { $place } is by { $author }; keep it only in marks/{ $author }
remark-damaged-line = { $place } is damaged; get the file from its marker again, or delete the line
remark-marks-of-nobody = { $path } is for nobody in the class; if an ID or a team's name has changed, rename the file
remark-cut-entry = { $path } ends in the middle of an entry, which is left out; if it is a copy, copy it again
remark-misplaced-marks = marks/{ $path } is not read; a marker's folder belongs directly in marks/

## Adjustments

remark-repeated-adjustment = adjustments.toml has the adjustment “{ $text }” twice, so it would count twice; delete one
remark-adjustment-of-other-assignment = the adjustment “{ $text }” seems to be for `{ $name }`; delete it if adjustments.toml was copied from that class
remark-excess-points = `points = { $points }` in adjustments.toml would lift the mark above the maximum; write `mark = { $points }` if that is the new mark
remark-early-extension = the `due` of the extension in adjustments.toml is not after the course's due date; correct it, or delete the extension
note-extension = you have an extension until { $date }: { $text }
remark-choice = the `[[choice]]`
remark-adjustment = the manual adjustment ({ $change })
remark-keep-adjustment = add `attempt = { $number }` to the adjustment in adjustments.toml to keep the adjustment, or else delete the adjustment
remark-delete-adjustment = delete the adjustment from adjustments.toml, or give it an `attempt`
remark-adjustment-of-other-work = { $adjustment } was made for { $work }, and does not apply to the work that counts; { $remedy }
remark-adjustment-of-other-attempt = { $adjustment } is for attempt { $named } alone, but attempt { $counted } counts; repeat the adjustment with `attempt = { $counted }` in adjustments.toml to keep it, or else delete it
remark-renumbered = { $decision } does not apply, because its `attempt` did not stand for this work when you wrote it; take it out of adjustments.toml, apply that, and write it again if you mean that work
remark-attempt-before-change = attempt { $number } before the exercises changed
remark-attempt = attempt { $number }
remark-absentee = an absentee
remark-another-upload = another upload

## Grades in the LMS

remark-teachers-grade = a teacher's grade in Moodle, { $grade }, { $effect }
remark-grade-is-older = was given before the last upload
remark-grade-is-adjusted = counts only if you delete the adjustment ({ $adjustment })
remark-grade-counts = is the mark
remark-saved-grade = the LMS has the grade { $grade } of { $maximum }, which somebody saved there
remark-earlier-grade = the LMS shows an earlier grade from here, which a teacher may have put back
remark-locked-grade = Moodle's gradebook has the locked or overridden grade { $grade } of { $maximum }
remark-unknown-locked-grade = the grade is locked or overridden in Moodle's gradebook, and may differ from the mark
remark-cleared-grade = the grade has been cleared in the LMS
remark-excused-in-canvas = excused in Canvas
remark-keep-grade = to keep that grade, add an adjustment with `mark = { $mark }`
remark-set-mark = set the mark with an adjustment
remark-keep-or-correct = { $keep }; otherwise enter the right grade in the LMS, or clear the grade there and add `--export-anyway overwrite`
remark-keep-or-overwrite = { $keep }; otherwise add `--export-anyway overwrite`
remark-keep-or-unlock = { $keep }; otherwise undo that in Moodle, and send the grades again
remark-send-or-excuse = to send a grade all the same, add `--export-anyway overwrite`; otherwise enter a grade in the LMS, or excuse the student
remark-excuse-or-keep = excuse the student here too, or { $keep }
remark-foreign-grade = the LMS has the grade { $old }, which is not the last export, so { $new } is not sent; add `--export-anyway overwrite` to replace it; { $advice }
remark-later-submission = Moodle shows a later submission than the graded one, at { $time }; grade a new download with this worksheet
remark-leftover-grade = the student has no mark now, but the LMS still has the { $grade } of an earlier export; clear that grade there
remark-outdated-sheet = an earlier run was given a newer worksheet; download it again, or add `--export-anyway overwrite`
remark-group-reopened = the attempt of another member of the group was reopened, and a grade could use it up; export again once the group has handed in

## Submissions in Moodle

remark-draft = uploaded to Moodle, but not submitted; ask the student, or submit the draft for the student (it then has the present time)
remark-reopened = reopened in Moodle, whose download lacks earlier attempts; grade again after the new one is submitted
remark-time-without-upload = the roster has a submission time, but no upload matches; add the upload, or remove the time
remark-mixed-lines = the roster gives { $other } an email address that seems to be { $id }'s; check that no column was sorted alone
remark-lost-upload = submitted according to Moodle, but no upload matches; download the submissions again
remark-unsubmitted = there is an upload, but no submission according to Moodle; download the worksheet again
remark-later-draft = the latest attempt is a draft, and the mark is for the last submitted upload; ask the student, or submit the draft for the student (it then has the present time)
remark-changed-group = the student's group has changed since the work was uploaded; move the student back, wait for the new group's next upload, or set the mark with an adjustment
remark-needed-group = the student's group has changed in Moodle, but an adjustment or a choice needs an earlier group or its attempts; take that decision out, and apply the change
remark-unused-attempt = the new attempt is unused, and a grade could use it up; wait for an upload, or set "Grant attempts" to "Manually"
remark-no-group = in no group or in several, and Moodle shares one upload among all such students; put the student in one group, or set the mark with an adjustment
remark-unfetched-attempts = Moodle has earlier attempts that are not fetched yet
remark-unfetched-upload = Moodle has an upload that is not fetched yet
remark-never-submitted = uploaded to Moodle, but never submitted; submit the draft for the student (it then has the present time), or set the mark with an adjustment
remark-removed-upload = the upload was removed in Moodle; wait for the next, or set the mark with an adjustment
remark-no-own-due-date = an override removes the student's due date; give it a date
remark-unread-dates = the student's dates are not read yet
remark-not-on-worksheet = not on the latest Moodle worksheet, so the group and the times of an earlier one apply

## The gradebook of a term

term-title = Gradebook
term-summary = Students with a total: { $count } of { $total }, as of { $date }.
term-marks = Marks out of { $scale }
term-total = Total
term-class-mean = Mean of the class
term-weight = weight { $count }
term-help = The total is the weighted mean of the marks. An assignment is left out if the student is excused, or if it is not due yet. A mark links to its report.
term-automatic-part = automatic part
term-mean-help = The mean of an assignment is the one on its class page, which leaves out an absentee's 0.
term-without-total = Students without a total
term-nothing-counts = no assignment counts yet
term-absent = no work, and no 0 yet: the class has no download or collection from after the late period, or its page has a remark; that page has the command that gives the 0 now
term-disputed = the LMS has another grade; the class page gives the remedy
term-not-in-class = the class does not have the student; add them to its roster, and excuse them if they joined later
term-no-class = the assignment is due, but has no class yet; grade it with `cohort`
term-no-materials = the class lacks `materials.json`; `rescore` with `--apply` writes it again
term-unreadable = the class cannot be read: { $reason }
term-orphan = the course no longer has this assignment; if it was renamed, run `{ $command }` with the new name, and if it is not to count, move its class out of the term
term-repeated = `{ $name }` is a second class of this assignment; move one of the two out of the term

## Returned reports

remark-after-report = the commit { $name } was pushed after the report of { $date }, which shows hidden counterexamples
note-team-report = this is the team's report; a member's own mark can differ
return-subject = Report on { $name }
return-heading = Reports, as { $name }.md and { $name }.html on the branch { $branch }:
return-preview = Nothing was pushed. Whoever can read a repository will read its report. Add `--apply` to push the reports.
return-pushed = pushed, { $text }
return-would-push = to push, { $text }
return-unchanged = unchanged, { $text }
return-waits = left out: { $reason }
return-failed = failed: { $reason }
return-mark = mark { $mark }
return-other-mark = { $id } has another mark, so send `{ $path }` yourself
return-not-due = the due date is { $date }, plus any grace period
return-not-final = the mark of { $id } is not final ({ $text })
return-collected-early = last collected before the due time; run `{ $command }` first
return-no-report = an absent or excused student has no report
return-empty-repository = the repository has no branch, so ours would become its default branch
return-hook = the repository has the hook `{ $name }`, which would run as you; remove it, or give the address of a server
return-public = anybody can read `{ $name }`, so the mark would be public; ask the student to make the repository private
return-maybe-public = cannot tell whether the repository is public ({ $reason })
return-failures = { $count ->
        [one] 1 repository has not got its report
       *[other] { $count } repositories have not got their reports
    }, as listed above; fix the cause, and run the same command again
return-no-repositories = `{ $path }` collects no repositories, so its reports cannot be pushed
return-edit-waits = no report was pushed, since an edit waits; undo the edit or apply it with `{ $command }`, and return the reports then
