#!/usr/bin/env bash
# Runs the benchmarks and replaces the results table in docs/internals/performance.md. Also writes target/bench.json.
#
#   scripts/bench-record.sh [OPTION]...     options of "holdfast bench", for example --seconds 30 or --only commands
#
# Takes about 40 minutes and needs an idle machine. As root it also measures with a cold page cache. BENCH_DIR selects the disk (default: target).
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -eu

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
page=$root/docs/internals/performance.md
directory=${BENCH_DIR:-$root/target}

mkdir -p "$root/target"
table=$(mktemp "$root/target/bench-table.XXXXXX")
trap 'rm -f "$table" "$table.page"' EXIT

"$root/holdfast" bench --dir "$directory" --json "$root/target/bench.json" --markdown "$table" "$@"

awk -v table="$table" '
    /^<!-- figures: end -->$/ { inside = 0 }
    !inside { print }
    /^<!-- figures: begin -->$/ { inside = 1; while ((getline line < table) > 0) print line }
' "$page" >"$table.page"
cat "$table.page" >"$page"
echo "bench-record: updated docs/internals/performance.md; the full results are in target/bench.json"
