"""Compares the sources of one exercise with copydetect.

Usage: compare.py FOLDER COUNT LIMIT. FOLDER holds `starter.json` and the documents `0.json`,
`1.json` ..., each a map from path to text. Prints a `Comparison` (see copydetect.rs) as JSON.
Without arguments, only checks that copydetect can be imported.
"""

import functools
import heapq
import io
import itertools
import json
import re
import signal
import sys
from pathlib import Path

from copydetect import CodeFingerprint, compare_files
from copydetect.utils import get_token_coverage
from numpy import maximum

# Lengths are in characters of normalised code, in which a name counts as one.
MATCH_LENGTH = 25
MIN_OWN_CODE = 150
CPU_SECONDS_PER_DOCUMENT = 30


def fingerprint(path, starter=frozenset()):
    # The lexer drops leading newlines and carriage returns, which would shift the offsets.
    code = " " + "\n".join(json.loads(path.read_bytes()).values()).replace("\r", " ") + "\n"
    # copydetect counts doc comments as code, so turn them into ordinary comments.
    code = re.sub(r"(//|/\*)((?<=/)[/!]+|(?<=\*)(!|\*(?!/)))", lambda m: m[1].ljust(len(m[0])), code)
    # The lexer misreads some character literals, so give them all the same value.
    code = re.sub(r"'(\\.[\w{}]*|[^'\\\n])'", lambda m: "'c'".ljust(len(m[0])), code)
    result = CodeFingerprint(path.name, MATCH_LENGTH, 1, language="rust", fp=io.StringIO(code))
    # Its `boilerplate` option also drops code that a document repeats.
    result.hashes -= starter
    result.hash_idx = {key: result.hash_idx[key] for key in result.hashes}
    result.token_coverage = get_token_coverage(result.hash_idx, MATCH_LENGTH, len(result.filtered_code))
    # Its offsets restart at the name of a type, but must be cumulative.
    result.offsets[:, 1] = maximum.accumulate(result.offsets[:, 1])
    return result


def lines(code, slices):
    """Converts ranges of characters into ranges of lines, counted from 0."""
    for start, end in slices.T:
        passage = code[start:end]
        first = code.count("\n", 0, start + len(passage) - len(passage.lstrip()))
        yield {"start": first, "end": first + passage.strip().count("\n") + 1}


def time_out(*_):
    raise TimeoutError


def compare(folder, count, limit):
    starter = fingerprint(folder / "starter.json").hashes

    @functools.lru_cache(maxsize=64)
    def document(number):
        return fingerprint(folder / f"{number}.json", starter)

    samples, trivial, skipped = {}, [], []
    signal.signal(signal.SIGVTALRM, time_out)
    for number in range(count):
        signal.setitimer(signal.ITIMER_VIRTUAL, CPU_SECONDS_PER_DOCUMENT)
        try:
            if document(number).token_coverage < MIN_OWN_CODE:
                trivial.append(number)
            else:
                samples[number] = {int(key) for key in document(number).hashes if key % 8 == 0}
        except (TimeoutError, MemoryError, RecursionError):
            skipped.append(number)
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)

    # A full comparison of every pair is too slow, so shortlist by a sample of the fingerprints.
    def estimate(pair):
        a, b = samples[pair[0]], samples[pair[1]]
        return len(a & b) * (1 / max(len(a), 1) + 1 / max(len(b), 1))

    pairs = []
    for pair in sorted(heapq.nlargest(4 * limit, itertools.combinations(samples, 2), key=estimate)):
        overlap, shares, slices = compare_files(*map(document, pair))
        if overlap > 0:
            pairs.append([
                {"document": number, "share": float(share), "passages": list(lines(document(number).raw_code, part))}
                for number, share, part in zip(pair, shares, slices)
            ])
    pairs.sort(key=lambda pair: -pair[0]["share"] - pair[1]["share"])
    return {"pairs": pairs[:limit], "trivial": trivial, "skipped": skipped}


if len(sys.argv) > 1:
    json.dump(compare(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3])), sys.stdout)
