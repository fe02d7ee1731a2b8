#!/usr/bin/env bash
# Flips a bit or truncates a file 1,000 times, in copies of data left by clean shutdowns, kills and torn writes. Fails if the engine misses
# any corruption. Prints a table by file type and takes a few minutes.
#
#   scripts/damage-1000.sh [SEED]     DAMAGES sets the number of corruptions (default: 1000)
#
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
seed=${1:-$RANDOM}
damages=${DAMAGES:-1000}
[[ $seed =~ ^[0-9]+$ && $damages =~ ^[1-9][0-9]*$ && $# -le 1 ]] || {
    echo "damage-1000: SEED and DAMAGES must be integers; got $seed and $damages" >&2
    exit 2
}

exec "$root/scripts/run-tests.sh" tests/system DamageIT -q "-Dholdfast.damages=$damages" "-Dholdfast.seed=$seed"
