# Settings of run_autograder. Keep this file private: it contains the seed.
ASSIGNMENT=''
EXERCISES=''
SEED=''
REPORT_LANGUAGE=''

# Points for full marks. Empty means the assignment's total, including manually graded points.
MAX_SCORE=''

# These suit Gradescope's defaults: half a CPU, 768 MB and a timeout of 10 minutes.
GRADE_OPTIONS=(--jobs 1 --deadline 9m)
