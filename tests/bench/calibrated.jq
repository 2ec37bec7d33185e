# Gives a scenario random durations, as `caucus calibrate` does: for each restart, and for the first update.
# With only fixed durations a study can skip most of its runs, and would look faster than it is.
.node_defaults.boot = {lognormal: {median: "90s", sigma: 0.25}} | del(.nodes[]?.boot) |
    .updates[0].install = {lognormal: {median: "3m", sigma: 0.3}}
