#!/usr/bin/env bash
# Checks that the working tree is not slower than an earlier commit, by measuring both on this machine.
#
#   scripts/bench-compare.sh COMMIT [BENCHMARK]...     default: commands saga dtm-saga tcc restart
#
# Recorded ratios do not transfer well enough between machines, and one run on a shared machine can be off by a factor of two. So the two
# versions run alternately, and a row fails only if its ratio is more than 20% worse in three consecutive pairs of runs.
#
# BENCH_DIR selects the disk (default: target), and BENCH_OPTIONS adds options of "holdfast bench". The logs go to target/bench-compare.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
if [ $# -lt 1 ]; then
    echo "usage: scripts/bench-compare.sh COMMIT [BENCHMARK]..." >&2
    exit 2
fi
commit=$1
shift
[ $# -gt 0 ] || set -- commands saga dtm-saga tcc restart
read -ra options <<<"${BENCH_OPTIONS:-}"
options+=(--dir "${BENCH_DIR:-$root/target}")
logs=$root/target/bench-compare

mkdir -p "$logs" || exit 1
earlier=$("$root/scripts/build-commit.sh" "$commit" holdfast-cli) || exit

# Prints the names of the rows that are worse in one pair of runs. Fails if a run does.
regressions() {
    local benchmark=$1 log=$2 status=0
    "$earlier/holdfast" bench --only "$benchmark" "${options[@]}" --markdown "$log.md" >"$log" 2>&1 || return
    "$root/holdfast" bench --only "$benchmark" "${options[@]}" --compare "$log.md" >>"$log" 2>&1 || status=$?
    grep '^regression: ' "$log" >&2 || return "$status"
    awk '/^regression: / { print $2 }' "$log"
}

failed=0
for benchmark in "$@"; do
    suspects=
    for pair in 1 2 3; do
        log=$logs/$benchmark-$pair.log
        worse=$(regressions "$benchmark" "$log") || {
            status=$?
            tail -n 20 "$log" >&2
            exit "$status"
        }
        [ "$pair" = 1 ] || worse=$(grep -Fx "$suspects" <<<"$worse")
        suspects=$worse
        [ -n "$suspects" ] || break
    done
    if [ -n "$suspects" ]; then
        echo "bench-compare: worse than $commit in three pairs of runs: ${suspects//$'\n'/, }"
        failed=1
    else
        echo "bench-compare: $benchmark ok"
    fi
done
exit "$failed"
