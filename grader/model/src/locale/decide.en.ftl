# The page on which the instructor decides. The page gets the messages that start with `decide-`,
# whose only variants are the singular and the plural of `$count`.

## Answers, as their buttons name them

answer-stands = The mark stands
answer-on-time = It was on time
answer-late =
    { $count ->
        [one] It was { $count } day late
       *[other] It was { $count } days late
    }
answer-time = It came on { $date }
answer-time-of = Attempt { $number } came on { $date }
answer-attempt = Count attempt { $number }
answer-branch = Count `{ $branch }`
answer-draft = The draft counts
answer-no-work = The draft was not submitted, and does not count
answer-refused = The work came after the report, and does not count
answer-adjusted = Keep the adjustment
answer-absent = Nothing was handed in
answer-no-other-work = There is no work that counts
answer-upload = `{ $name }` is their work
answer-not-theirs = It is not their work
answer-nobody = It is the work of nobody in the class
answer-unread = If there is other work, grade a download that has it, or set the mark.
answer-mistake = If this is a mistake, fix its cause, or set the mark.

## Remarks without the remedy that a button has

cause-absent = no work has been found, but the last download or collection may date from a time when work could still come
cause-awaiting = hand marks are missing
cause-dropped-work = { $problem }
cause-earlier-attempt = a download has the earlier attempt { $earlier } in place of attempt { $counted }: the download is old, or the student went back
cause-excess-points = { $points } more points would lift the mark above the maximum; set the mark instead, if that is the new mark
cause-late-in-lms = the LMS calls the work late, and the class has no submission time
cause-no-owner = `{ $name }` fits nobody on the roster
cause-other-attempt = { $adjustment } is for attempt { $named } alone, but attempt { $counted } counts
cause-other-work = { $adjustment } was made for { $work }, and does not apply to the work that counts
cause-possible-owner = `{ $name }` may be the work of { $ids }, but { $reason }
cause-same-time = the attempt that counts has the time of an earlier one, which is right only if you have repaired the upload
cause-unaccepted = attempt { $last } came after the first final report, which shows the hidden checks
cause-unknown-latest = nothing says which attempt is the latest
cause-unseen-attempt = attempt { $number } has arrived since you chose attempt { $chosen }

## Texts of the server

deciding-title =
    { $kind ->
        [failed] Is there work that could not be read?
        [conflict] Which work counts?
        [unmatched] Whose upload is this?
        [unsubmitted] Does the draft count?
        [unread] Should other work count?
        [undated] When was the work handed in?
        [late] How late was the work?
        [early] Is the time this assignment's?
        [unverified] When was the commit pushed?
        [returned] Does work count that came after the report?
        [identity] Is the roster right?
        [absent] Was nothing handed in?
       *[other] Does the decision still hold?
    }
deciding-revealed = Reports would also show { $names }.
deciding-no-file = the class has no such file; a student whose mark is held has no report

## Links

decide-page = Decisions
decide-link-with-names = Decisions (shows names)
decide-link-marking = Marking
decide-link-class = Class page
decide-link-term = Gradebook
decide-link-code = Code
decide-link-report = Report
decide-link-start = Back to the first page
decide-cannot-show = The file cannot be shown: { $reason }.

## Questions

decide-questions =
    { $count ->
        [one] { $count } open question
       *[other] { $count } open questions
    }
decide-no-questions = No open question
decide-for-all = For all { $count }:
decide-due = Due on { $date }
decide-days-late =
    { $count ->
        [one] { $count } day late
       *[other] { $count } days late
    }
decide-attempt = Attempt { $number }:
decide-counted-attempt = Attempt { $number }, which counts so far:
decide-dated = dated { $date }
decide-undated = without a time
decide-first-seen = first seen on { $date }
decide-difference = From attempt { $from } to attempt { $to }
decide-files-of = The files of attempt { $number }
decide-same-texts = The text files are the same.
decide-automatic-marks = These marks are the automatic part, since hand marks are missing.
decide-other-time = It came at another time…
decide-give-upload = Give it to a student…
decide-other-decision = Another decision…

## Students and decisions

decide-waiting = Other marks that are not final
decide-count-students =
    { $count ->
        [one] { $count } student
       *[other] { $count } students
    }
decide-saved = Your decisions
decide-students = Marks
decide-decide = Decide…
decide-change = Change…
decide-take-back = Take back…
decide-take-back-title = Take back for { $name }: { $text }
decide-status-absent = absent, no mark yet
decide-status-zero = 0 (absent)
decide-status-held = held, no mark
decide-status-awaiting = awaits hand marks
decide-status-automatic = awaits hand marks (automatic part: { $mark })
decide-status-unlisted = not in the class
decide-is-excused = Excused
decide-has-days =
    { $count ->
        [one] Extension of { $count } day
       *[other] Extension of { $count } days
    }
decide-has-until = Extension until { $date }
decide-has-upload = The upload `{ $name }` is theirs
decide-has-attempt = Attempt { $number } counts
decide-has-time = Handed in on { $date }
decide-has-mark = Mark set to { $mark }
decide-has-points =
    { $count ->
        [one] { $sign }{ $count } point
       *[other] { $sign }{ $count } points
    }
decide-has-accepted = The mark stands despite the remark “{ $kind }”

## The dialog of a decision

decide-field-kind = Decision
decide-kind-extension = Give an extension
decide-kind-excuse = Excuse from the assignment
decide-kind-mark = Set the mark
decide-kind-points = Add or take off points
decide-kind-time = Give the true submission time
decide-field-student = The student whose work this is
decide-field-mark = Mark, out of { $scale }
decide-field-days = Days to add
decide-field-due = Or the new due date ({ $zone })
decide-field-attempt = Attempt
decide-field-time = Handed in on ({ $zone })
decide-field-team = For the whole team { $name }
decide-save = Save
decide-about-saving = The grades and reports change when you apply your decisions.
decide-working = Computing the marks…
decide-not-saved = The decision was not saved.
decide-not-saved-yet = The decision is not saved yet.
decide-keep-tab = Keep this tab open: it tries again. If the server has stopped, start it with `--port { $port }`, and open its new address in this tab.

## Applying

decide-current = The grades and reports are up to date.
decide-pending = The reports are older than the latest decisions, hand marks or rubrics.
decide-moves =
    { $count ->
        [one] { $count } mark would change.
       *[other] { $count } marks would change.
    }
decide-no-moves = No mark would change.
decide-review = Review and apply…
decide-write-again = Write them again…
decide-apply-title = Apply these marks
decide-check-first = Check this first
decide-changes =
    { $count ->
        [one] { $count } change since the reports were written
       *[other] { $count } changes since the reports were written
    }
decide-about-applying = This writes the grades and the reports. The page itself sends nothing to an LMS.
decide-apply = Apply
decide-apply-anyway = Apply anyway
decide-list-changed = Nothing was applied, because the list has changed. Here is the new one.
decide-applied = The grades and reports are written.
