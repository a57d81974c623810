### English messages of the marking page and its server.
###
### The page fills in the variables itself. So a message can select only by `$count`, and only
### between `one` and `other`.

## The frame of the page

marking-title = Marking
marking-title-of = Marking { $assignment }
marking-all-classes = ← All assignments
marking-class = Class
marking-marker = Marking as
marking-files = Files
marking-students-files = The student's files
marking-panel = Criteria and results
marking-close = Close
marking-cancel = Cancel
marking-preview = Preview
marking-edit = Edit
marking-labelled = { $label }: { $text }
marking-label = { $label }:
marking-nothing-changed = Nothing was changed: { $reason }.
marking-valid-points = Write a number from { $minimum } to { $maximum }, with at most two decimals

## The list of students

marking-criteria-to-mark = Criteria to mark
marking-all-criteria = All criteria
marking-only-criterion = Only { $title }
marking-find-student = Find a student
marking-hide-names = Hide names
marking-unfold-starter = Unfold the starter
marking-student-alias = Student { $code }
marking-team-alias = Team { $code }
marking-status-unmarked = Not marked
marking-status-started = Partly marked
marking-status-marked = Marked
marking-status-disputed = The points differ
marking-status-outdated = Changed since it was marked
marking-status-absent = Nothing to mark
marking-status-excused = Excused
marking-progress = { $count } of { $total } marked
marking-progress-disputed = { $progress }, { $count } disputed
marking-comments-only = Comments only
marking-open-for = Open for { $names }
marking-also-open-for = Also open for { $names }

## Moving between students

marking-previous = Previous student
marking-next = Next student
marking-next-unmarked = Next unmarked
marking-attempt = attempt { $number }
marking-new-upload = This student has a new upload.
marking-earlier-upload = You are still marking the earlier upload.
marking-open-upload = Open the new upload
marking-cannot-open = The student cannot be opened
marking-cannot-open-reason = The reason: { $reason }.
marking-nobody-left = No other student to mark
marking-skipped =
    { $count ->
        [one] Other markers have { $count } unmarked student open.
       *[other] Other markers have { $count } unmarked students open.
    }
marking-go-back = Press ← to go back, or choose a student from the list.

## The student's files and results

marking-no-readable-upload = This student has no upload that could be read.
marking-no-files = No files were handed in.
marking-unreadable-upload = The student has handed in an upload, but it cannot be read.
marking-outdated-decision = the work or the decisions have changed since the page was loaded; look at them again
marking-other-files = Other files
marking-left-out = Not shown
marking-left-out-tab = { $count } not shown
marking-line-count =
    { $count ->
        [one] { $count } line
       *[other] { $count } lines
    }
marking-own-lines = { $count } of { $total } by the student
marking-same-as-starter = same as the starter
marking-empty-file = empty
marking-not-graded-file = { $size }, not graded
marking-fold = { $count } lines of the starter
marking-note-error = Error
marking-note-warning = Warning
marking-note-lint = Lint
marking-note-panic = Panic
marking-results = Automatic results
marking-no-results = { $title } has no automatic results.
marking-statement = Statement
marking-exercise = Exercise
marking-loading = Loading…
marking-no-statement = No statement: { $reason }.

## Comments

marking-comment = Comment
marking-line = line { $line }
marking-lines = lines { $first }–{ $last }
marking-comment-on = Comment on { $subject }
marking-whole-work = the whole work
marking-add-to-deduction = Add to “{ $text }”
marking-in-markdown = { $label }, in Markdown
marking-keep-as-deduction = Keep as a deduction
marking-saved-as-typed = Saved as you type
marking-done = Done
marking-remove = Remove
marking-not-saved-yet = not saved yet
marking-carried-by = carried over by { $marker }
marking-lost-deduction = The deduction { $id } no longer exists.

## Criteria

marking-no-criteria = The rubrics have no criterion with `manual = true`. You can still comment.
marking-points = points
marking-before-deductions = before deductions
marking-full-marks = Full marks
marking-various = various
marking-worth-excused = Excused, so it needs no points.
marking-worth-missing = Not handed in, so it needs no points.
marking-worth =
    { $count ->
        [one] In the report, scaled to { $count } point.
       *[other] In the report, scaled to { $count } points.
    }
marking-worth-earned =
    { $count ->
        [one] In the report, scaled to { $earned } of { $count } point.
       *[other] In the report, scaled to { $earned } of { $count } points.
    }
marking-reported-cost = { $cost } in the report
marking-marker-note = A note for markers. Students do not see it.
marking-keeps-own-points = { $title } keeps the points that you gave.
marking-keeps-others-points = { $title } keeps the points from { $marker }.
marking-missing-exercise = { $exercise } was not handed in, so it needs no points.
marking-invalid-points = “{ $text }” for { $title }. { $advice }
marking-you = You
marking-by-you = you
marking-overruled = overruled by { $names }
marking-disputed = The points differ, so the student waits.
marking-keep-mine = Keep mine
marking-withdraw-mine = Withdraw mine

## Deductions

marking-new-deduction = New deduction
marking-change-deduction = Change a deduction
marking-delete-deduction = Delete a deduction
marking-criterion = Criterion
marking-deduction-points = Points
marking-deduction-text = Text for the student
marking-bonus = Bonus: add the points, up to the maximum
marking-delete = Delete…
marking-create-and-apply = Create and apply
marking-about-new-deduction = All markers can then apply it with one key. It counts once for a student, however many lines have it.
marking-about-change = This changes it for everyone who has it. You see the effect first.
marking-about-prepared = The rubric stays as it is for other classes.
marking-new-student = A new student
marking-unused-deduction = Nobody has this deduction.
marking-changes-for =
    { $count ->
        [one] This changes it for { $count } student:
       *[other] This changes it for { $count } students:
    }
marking-deletes-for =
    { $count ->
        [one] This deletes it for { $count } student:
       *[other] This deletes it for { $count } students:
    }
marking-change-for =
    { $count ->
        [one] Change for { $count } student
       *[other] Change for { $count } students
    }
marking-delete-for =
    { $count ->
        [one] Delete for { $count } student
       *[other] Delete for { $count } students
    }
marking-change-unused = Change
marking-delete-unused = Delete
marking-applied-by = Applied by { $names }
marking-disputed-deduction = This was changed in two places at once. Edit it to settle its points.
marking-no-such-deduction = There is no deduction { $number }.
marking-other-exercise = This deduction is for { $exercise }, and the selected lines are in { $other }.

## Resubmissions

marking-resubmitted = Resubmitted since it was marked
marking-earlier = Earlier: { $marks }
marking-comment-count =
    { $count ->
        [one] { $count } comment
       *[other] { $count } comments
    }
marking-earlier-comments = Earlier comments
marking-afresh = Mark afresh
marking-carry-over = Carry over

## Actions that can be undone

marking-undo = Undo
marking-undone = Undone: { $action }.
marking-nothing-to-undo = There is nothing to undo for this student.
marking-gave-full-marks = Gave full marks for { $title }
marking-changed-points = Changed the points for { $title }
marking-withdrew-points = Withdrew your points for { $title }
marking-applied-deduction = Applied a deduction
marking-removed-deduction = Removed a deduction
marking-deleted-deduction = Deleted a deduction
marking-removed-comment = Removed a comment
marking-set-aside = Set the earlier marks aside

## The mark so far

marking-mark = Mark
marking-mark-so-far = Mark so far
marking-range = { $lowest } to { $highest }
marking-about-range = From no points to full points for the criteria that are not marked yet
marking-unknown = unknown
marking-unknown-reason = The mark is unknown: { $reason }.
marking-unscored-absent = no upload
marking-unscored-excused = excused
marking-unscored-pending = not graded yet
marking-unscored-failed = could not be graded
marking-unscored-conflict = no attempt is chosen
marking-other-upload = there is a new upload
marking-other-checks = the checks have changed
marking-late-exercise =
    { $count ->
        [one] { $exercise } is { $count } day late.
       *[other] { $exercise } is { $count } days late.
    }
marking-late-mark =
    { $count ->
        [one] The work is { $count } day late, so the overall mark goes from { $before } to { $after }.
       *[other] The work is { $count } days late, so the overall mark goes from { $before } to { $after }.
    }
marking-adjusted-exercise = { $exercise } is adjusted from { $before } to { $after }
marking-adjusted-mark = The mark is adjusted from { $before } to { $after }
marking-held = A question holds this mark. The student has none until the instructor answers it under “Decisions”.
marking-lapsed-mark = mark
marking-lapsed = The adjustment ({ $change }) was for earlier work.
marking-lapsed-instructor = The student has no mark until you keep or drop the adjustment under “Decisions”.
marking-lapsed-assistant = The student has no mark until the instructor decides.

## Adjustments

marking-give-points-back = Give points back…
marking-adjust = Adjust the mark of { $name }
marking-adjusted-subject = Mark to adjust
marking-overall-mark = Overall mark
marking-points-to-add = Points to add, of { $scale }
marking-reason = Reason, which the student reads
marking-counts-last = The points count last, after lateness and rounding.
marking-counts-after-lateness = The points count after caps, penalties and lateness.
marking-counts-before-lateness = The points count after caps and penalties. Late points are then deducted from the overall mark.
marking-about-adjustment = A negative number lowers the mark. You see the effect first.
marking-adjustment-file = You can change or remove this under “Decisions”, where you also apply it.
marking-give-back = Give back
marking-take-off = Take off

## Keys

marking-keys = Keys
marking-escape = Esc
marking-enter = Enter
marking-click = click
marking-keys-students = Students
marking-key-next-unmarked = Next unmarked student
marking-key-names = Hide or show names
marking-key-list = This list
marking-keys-code = Code
marking-key-down = Line down; with Shift, select a range
marking-key-up = Line up
marking-key-remark = Next finding or comment
marking-key-file = Next file
marking-key-statement = Show the statement
marking-key-starter = Unfold or fold the starter
marking-keys-comments = Comments
marking-key-comment = Comment on the selection, or on the whole work
marking-key-close = Close the comment, or drop the selection
marking-key-undo = Undo points, a deduction or a removal
marking-key-carry-over = Carry marks over to a resubmission
marking-keys-criteria = Criteria
marking-key-deduction = Apply a deduction, or take it back
marking-key-full-marks = Full marks if unmarked, then the next criterion
marking-key-points = Type the points
marking-key-criterion = Next criterion

## Keys that did nothing

marking-waiting-keys = These keys wait for the student to open:
marking-unused-keys = { $reason }, so these keys did nothing.
marking-keys-stopped = Further keys do nothing until you continue.
marking-continue = Continue
marking-stop-nobody = No student is open
marking-stop-no-criterion = No criterion is marked by hand
marking-stop-no-work = The student has no work to comment on
marking-stop-new-upload = The student has a new upload
marking-stop-other-owner = The tab now shows another class or marker
marking-stop-other-page = The keys were typed before this page was opened
marking-stop-rejected = The text in the field was not accepted
marking-stop-unplayable = The text cannot be edited with this key before the student is shown

## Saving

marking-saved = All saved
marking-saving = Saving…
marking-not-saved = Not saved
marking-not-saved-for = Not saved for { $name }
marking-unsaved-changes =
    { $count ->
        [one] { $count } change not saved
       *[other] { $count } changes not saved
    }
marking-cannot-update = The page cannot be updated
marking-keep-tab = Keep this tab open: it holds your changes, and keeps trying.
marking-tell-instructor = If this lasts, tell the instructor.
marking-restart = If the server has stopped, start it again and paste its new address into this tab.
marking-restart-on-port = If the server has stopped, start it again with `--port { $port }` and paste its new address into this tab.
marking-dismiss = Dismiss
marking-unused-address = The new address is not used.
marking-revoked-address = It is out of date or revoked.
marking-foreign-address = It is for another class or marker, and this tab has unsaved work. Open the address in a new tab.

## The first page of a folder of classes

marking-column-assignment = Assignment
marking-column-uploads = Uploads
marking-column-unmarked = Left to mark
marking-column-decisions = Needs a decision
marking-uploads = { $count } of { $total }
marking-nobody = Nobody
marking-open-to-save = Open to save your changes
marking-cannot-load = The list cannot be loaded
marking-decision-absent = Absent, without a 0 yet
marking-decision-lms = The grade in the LMS differs or was cleared
marking-decision-disputed = Markers disagree
marking-decision-failed = Could not be graded
marking-decision-held = A doubt holds the mark
marking-decision-conflict = Held back by a conflict
marking-decision-unmatched = Unknown author
marking-decision-draft = Draft not submitted
marking-decision-provisional = The mark is provisional
marking-decision-waiting = A late upload, a mark or an adjustment waits

## Requests that fail

marking-error-no-answer = the server does not answer
marking-error-host = this server answers only as 127.0.0.1, as localhost, or at its `--url`; a proxy must pass on the header `Host`
marking-error-origin = this server answers only its own page; a proxy must pass on the header `Host`
marking-error-token = this tab's link is incomplete, out of date or revoked; ask the instructor for a new link, or use the address that your own server printed, and paste it into this tab
marking-error-instructors-name = the instructor marks under the name of this link; ask for a link with another name
marking-error-too-many = there are too many requests; wait a moment
marking-error-links = the server cannot read its `links.json`; tell the instructor
marking-error-no-page = there is no such page
marking-error-too-long = the text is too long
marking-error-incomplete = the request is incomplete
marking-error-bug = moulinette has a bug; the server's terminal has the details
marking-error-no-class = the server has no such class; open your link again
marking-error-malformed = the request is invalid: { $reason }
marking-error-other-class = this tab was opened for another class or marker; open your link in a new tab
marking-error-other-owner = this tab was opened for another class or marker; to save its changes, start the server as before and paste its address here; to mark this class, open your link in a new tab
marking-error-not-instructor = only the instructor can do this
marking-error-out-of-order = the request arrived twice, or after a later request
marking-error-file = the server cannot use a file of the class; tell the instructor

## Edits that are refused

marking-unknown-student = the class has no student `{ $id }`
marking-unknown-student-key = the class has no such student
marking-unknown-exercise = the class has no such exercise
marking-unknown-criterion = `{ $name }` is not marked by hand
marking-unknown-deduction = there is no such deduction
marking-unknown-lines = the upload has no such lines
marking-foreign-upload = this upload is no longer the student's; open them again
marking-criterion-of-other-exercise = the criterion is of another exercise
marking-moved-deduction = a deduction cannot move to another criterion
marking-outdated-preview = another student has got the deduction since the preview; edit the deduction again
marking-edit-of-foreign-comment = another marker wrote this comment
marking-removal-of-foreign-comment = only its author can remove a comment
marking-no-own-points = give points of your own first
marking-no-earlier-marks = there are no marks on earlier work
marking-nothing-to-take-back = there is nothing to take back
marking-invalid-id = an ID has 1 to { $max_bytes } letters, digits, `-` and `_`
marking-empty-text = the text is empty
marking-long-text = the text is longer than { $max_bytes } bytes; split it
marking-too-many-points = give points from 0 to { $maximum }
marking-invalid-adjustment-points = give points from −{ $maximum } to { $maximum }, other than 0
marking-invalid-reason = give a reason on one line, of at most { $max_bytes } bytes
marking-no-upload = the student has no upload; write the adjustment in `adjustments.toml`
marking-ineffective-adjustment = an earlier adjustment with these points was made for other work; give other points
marking-repeated-adjustment = the student has this adjustment already
marking-no-mark-to-adjust = the student has no mark now
marking-lost-to-lateness = the mark would stay at { $mark }, because late points are deducted from the overall mark, after the exercises; give an extension, or adjust the overall mark
marking-lost-to-rounding = the mark would stay at { $mark }, because it is rounded to a multiple of { $step }; enter more points, or adjust the overall mark
marking-exercise-at-limit = { $exercise } already has { $mark }, and can go no further; choose another exercise, or the overall mark
marking-mark-at-limit = the mark is already { $mark }, and can go no further; write a comment instead
marking-mark-is-set = the mark would stay at { $mark }, because another decision sets it; change that adjustment in `adjustments.toml`, or the grade in Moodle

## The reasons why a class does not keep a file, which it stores as plain text

left-out-phrases =
    .listed = only { $count } files are listed
    .unreadable = it cannot be read
    .generated = it is hidden, or made by a tool
    .binary = it is not text in UTF-8
    .kept = only { $size } MiB of text are kept
    .graded = only the graded files were stored; grade its download again
