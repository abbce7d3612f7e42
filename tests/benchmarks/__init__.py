"""The benchmark suites of `make bench`.

A suite is a module listed in `__main__.SUITES`. It defines `measure(bench)`, which yields `Figure` objects, and
`MEMBERS`, the names of the `Effort` fields with the directory sizes that it needs. A suite that needs more
records also defines `prepare(bench)`. What that returns is in `bench.prepared`, under the suite's module name.

Each figure and its reference are measured in alternating rounds of the same run. Ratios are therefore comparable
between machines, but absolute times are not.

`make bench` marks missed goals but still exits with status 0. Any other status means that it could not measure.
"""
