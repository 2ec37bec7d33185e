"""The true figures of a policy, as far as many plain runs show them, and the choice that follows from them.

The thresholds and the rule are written down here a second time on purpose: see core/manual/METHOD.md.
"""
import math
import random
from collections import Counter, namedtuple

Z_TWO_SIDED, Z_ONE_SIDED = 1.960, 1.645  # 95 %
RESAMPLES = 400

Estimate = namedtuple("Estimate", "value low high")

# In the order in which they decide: the sum that plain_runs prints, the runs that it covers, and the two thresholds.
# The clusters have no windows, so FitsWindow is missing.
Measure = namedtuple("Measure", "name runs amount share")
MEASURES = (
    Measure("writes_lost", "runs", 0.0005, 0.1),
    Measure("quorum_lost", "runs", 0.0005, 0.1),
    Measure("left_down", "runs", 0.0005, 0.1),
    Measure("lost", "runs", 0.25, 0.25),
    Measure("harmed", "runs", 0.005, 0.1),
    Measure("unpatched", "runs", 0.1, 0.1),
    Measure("aborted_runs", "runs", 0.02, 0.1),
    Measure("no_spare_vote", "runs", 60, 0.2),
    Measure("no_spare_copy", "runs", 60, 0.2),
    Measure("downtime", "recovered_runs", 5, 0.1),
    Measure("total_downtime", "recovered_runs", 5, 0.1),
    Measure("days_unpatched", "runs", 0.1, 0.1),
    Measure("duration", "finished_runs", 60, 0.02),
)
# The harm that each additional abort must prevent.
HARM_PER_ABORT = {"writes_lost": 0.5, "quorum_lost": 0.5, "left_down": 0.5, "lost": 1, "harmed": 1}


def total(batches, name):
    return sum(batch[name] for batch in batches)


def wilson_interval(share, runs, z):
    center = (share + z * z / (2 * runs)) / (1 + z * z / runs)
    half = z * math.sqrt(share * (1 - share) / runs + (z / (2 * runs)) ** 2) / (1 + z * z / runs)
    return Estimate(share, max(0, center - half), min(1, center + half))


def estimate_share(batches, name, z=Z_TWO_SIDED):
    runs = total(batches, "runs")
    return wilson_interval(total(batches, name) / runs, runs, z)


def estimate_mean(batches, name, per):
    """Returns the ratio of two sums, with an interval from the spread between the batches."""
    count = total(batches, per)
    mean = total(batches, name) / count
    squares = sum((batch[name] - mean * batch[per]) ** 2 for batch in batches)
    half = Z_TWO_SIDED * math.sqrt(squares * len(batches) / (len(batches) - 1)) / count
    return Estimate(mean, mean - half, mean + half)


def average(batches):
    """Returns the mean of each measure, which is NaN if no run has it."""
    return {measure.name: total(batches, measure.name) / (total(batches, measure.runs) or math.nan)
            for measure in MEASURES}


def is_owed_to_aborts(name, row, other):
    """Returns whether `row` does less harm than `other` merely because it aborts more runs."""
    more_aborts = row["aborted_runs"] - other["aborted_runs"]
    if name not in HARM_PER_ABORT or other[name] - row[name] >= HARM_PER_ABORT[name] * more_aborts:
        return False
    safer_if_finished = row[name] * (1 - other["aborted_runs"]) < other[name] * (1 - row["aborted_runs"])
    return name == "harmed" or more_aborts >= 0.5 or not safer_if_finished


def beats(measure, row, other):
    gain = other[measure.name] - row[measure.name]
    return (gain > measure.amount and gain > measure.share * row[measure.name] and
            not is_owed_to_aborts(measure.name, row, other))


def rule_out(rows):
    """Applies the rule of choice to {value: means}. Returns {value: the measure in which it lost}."""
    losers = {}
    for measure in MEASURES:
        remaining = {value: row for value, row in rows.items() if value not in losers}
        losers.update({value: measure.name for value, row in remaining.items()
                       if any(beats(measure, rival, row) for rival in remaining.values())})
    return losers


def find_acceptable(rows):
    """Returns the values of {value: batches} that the reference cannot rule out.

    A difference may lie within the reference's own error of a threshold. The rule is therefore also applied to
    resamples of the batches, which are paired across the rows. A value that survives in 5 % of them is acceptable.
    """
    source, survivals = random.Random(0), Counter()
    count = len(next(iter(rows.values())))
    for _ in range(RESAMPLES):
        picks = [int(source.random() * count) for _ in range(count)]
        losers = rule_out({value: average([batches[i] for i in picks]) for value, batches in rows.items()})
        survivals.update(value for value in rows if value not in losers)
    return {value for value in rows if survivals[value] >= 0.05 * RESAMPLES}
