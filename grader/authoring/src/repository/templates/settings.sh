# Settings of install.sh and grade.sh. `init` changes those that it is given as options.

# The address of the handout archive. {arch} stands for the output of `uname -m`.
HANDOUT_URL=''

# The accepted checksums, one per architecture. If empty, the one published at the address plus `.sha256`.
HANDOUT_SHA256=''

# The assignment that CI grades. If empty, CI grades all released exercises of the handout.
ASSIGNMENT=''

# More options for `moulinette grade`. To fail on a regression too, add
# `--baseline card.json --output card.json`. The workflow keeps that file between runs.
GRADE_OPTIONS=(--fail-under pass-mark --fail-on-critical --deadline 25m --lang @LANG@)
