"""A model of what a marker means by each key. The model has no server and no network."""

import itertools
from collections import defaultdict
from dataclasses import dataclass, field

MAXIMA = {"design": 20, "style": 10}


@dataclass(frozen=True)
class Deduction:
    criterion: str
    points: int
    text: str


@dataclass
class Marks:
    """The marks on one upload. A comment is a text or a `Deduction`, and is stored by its ID."""

    points: dict = field(default_factory=dict)
    comments: dict = field(default_factory=dict)

    def find_deductions(self, criterion):
        comments = self.comments.items()
        return {key: it for key, it in comments if isinstance(it, Deduction) and it.criterion == criterion}

    def has_points(self, criterion):
        return self.points.get(criterion) is not None or bool(self.find_deductions(criterion))

    def summarize(self):
        points = {criterion: points for criterion, points in self.points.items() if points is not None}
        return points, sorted(self.comments.values(), key=repr)


@dataclass
class Tab:
    # The student who is open or was open last, and whether the student is still open.
    student: str = None
    is_open: bool = False
    attempt: int = 0
    criterion: str = None
    seen_attempts: dict = field(default_factory=dict)
    # For each student and attempt, the actions to undo. An action lists (dictionary, key, old value).
    history: dict = field(default_factory=lambda: defaultdict(list))


class Model:
    def __init__(self, students):
        self.students = students
        self.attempts = dict.fromkeys(students, 0)
        self.marks = defaultdict(Marks)
        self.carried_over = set()
        self.deductions = []
        self.ids = itertools.count()
        self.tab = Tab()
        # Whether the last move has shown an upload that replaces the upload that the tab showed before.
        self.shows_new_upload = False
        self.open(students[0])

    @property
    def work(self):
        return self.marks[self.tab.student, self.tab.attempt]

    def summarize(self):
        summaries = {work: marks.summarize() for work, marks in self.marks.items()}
        return {work: summary for work, summary in summaries.items() if any(summary)}

    def find_unmarked_criteria(self, student):
        marks = self.marks[student, self.attempts[student]]
        return [criterion for criterion in MAXIMA if not marks.has_points(criterion)]

    def has_waiting_marks(self, student):
        if self.attempts[student] == 0 or student in self.carried_over:
            return False
        old = self.marks[student, 0]
        return bool(old.comments) or any(map(old.has_points, self.find_unmarked_criteria(student)))

    def open(self, student):
        tab = self.tab
        tab.student = student
        tab.is_open = True
        tab.attempt = self.attempts[student]
        tab.criterion = [*self.find_unmarked_criteria(student), "design"][0]

        self.shows_new_upload = tab.seen_attempts.get(student, tab.attempt) != tab.attempt
        tab.seen_attempts[student] = tab.attempt

    def open_neighbour(self, direction):
        returns_from_end = direction < 0 and not self.tab.is_open
        index = self.students.index(self.tab.student) + (0 if returns_from_end else direction)
        self.open(self.students[index % len(self.students)])

    def open_next_unmarked(self):
        index = self.students.index(self.tab.student)
        for student in self.students[index + 1 :] + self.students[:index]:
            if self.find_unmarked_criteria(student) or self.has_waiting_marks(student):
                return self.open(student)
        self.tab.is_open = False

    def reload(self):
        if not self.tab.is_open:
            return self.open_next_unmarked()
        criterion = self.tab.criterion
        self.open(self.tab.student)
        self.tab.criterion = criterion

    def change(self, dictionary, values):
        """Changes the open work in a way that can be undone. A value of None removes its key."""
        action = [(dictionary, key, dictionary.get(key)) for key in values]
        self.tab.history[self.tab.student, self.tab.attempt].append(action)
        for key, value in values.items():
            assign(dictionary, key, value)

    def undo(self):
        if actions := self.tab.history[self.tab.student, self.tab.attempt]:
            for dictionary, key, value in actions.pop():
                assign(dictionary, key, value)

    def activate_next_criterion(self):
        self.tab.criterion = "style" if self.tab.criterion == "design" else "design"

    def give_points(self, points):
        if self.work.points.get(self.tab.criterion) != points:
            self.change(self.work.points, {self.tab.criterion: points})

    def give_full_marks(self):
        if not self.work.has_points(self.tab.criterion):
            self.give_points(MAXIMA[self.tab.criterion])
        self.activate_next_criterion()

    def comment(self, text):
        self.work.comments[next(self.ids)] = text

    def create_deduction(self, points, text):
        self.deductions.append(Deduction(self.tab.criterion, points, text))
        self.change(self.work.comments, {next(self.ids): self.deductions[-1]})

    def toggle_deduction(self, number):
        deductions = [it for it in self.deductions if it.criterion == self.tab.criterion]
        if number > len(deductions):
            return
        deduction = deductions[number - 1]
        uses = [key for key, comment in self.work.comments.items() if comment == deduction]
        self.change(self.work.comments, dict.fromkeys(uses) or {next(self.ids): deduction})

    def carry_over(self):
        student = self.tab.student
        if self.tab.attempt == 0 or not self.has_waiting_marks(student):
            return
        self.carried_over.add(student)

        old = self.marks[student, 0]
        unmarked = self.find_unmarked_criteria(student)
        for criterion in unmarked:
            assign(self.work.points, criterion, old.points.get(criterion))
        for comment in old.comments.values():
            is_free = isinstance(comment, Deduction) and comment.criterion not in unmarked
            self.work.comments[next(self.ids)] = comment.text if is_free else comment


def assign(dictionary, key, value):
    if value is None:
        dictionary.pop(key, None)
    else:
        dictionary[key] = value
