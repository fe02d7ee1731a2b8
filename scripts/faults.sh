#!/usr/bin/env bash
# Injects every kind of fault into a three-node cluster under load, with each node in its own network namespace. Verifies the guarantees
# and the whole history after each seed. Requires root, nft and gcc.
#
#   scripts/faults.sh [STATE]      STATE records the seeds that passed (default: target/faults.state)
#
# An interrupted run resumes after the last seed that passed; delete STATE to start over. FAULT_SEEDS (1-10) selects the seeds and
# FAULT_SECONDS (75) the duration of fault injection per seed.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
seeds=${FAULT_SEEDS:-1-10}
seconds=${FAULT_SECONDS:-75}
state=${1:-$root/target/faults.state}
case $state in
/*) ;;
*) state=$PWD/$state ;;
esac

[[ $seeds =~ ^[0-9]+-[0-9]+$ && $seconds =~ ^[1-9][0-9]*$ && $# -le 1 ]] || {
    echo "faults: FAULT_SEEDS must be FIRST-LAST and FAULT_SECONDS a positive integer; got $seeds and $seconds" >&2
    exit 2
}
wanted=$((${seeds#*-} - ${seeds%-*} + 1))
[ "$(id -u)" = 0 ] || {
    echo "faults: network namespaces need root" >&2
    exit 3
}

mkdir -p "$(dirname "$state")" || exit 1
touch "$state" || exit 1

# Lines of the wanted seeds.
passed() {
    awk -v first="${seeds%-*}" -v last="${seeds#*-}" \
        '{ split($1, s, "=") } s[2] >= first && s[2] <= last && !seen[s[2]]++' "$state"
}

echo "faults: $(passed | wc -l) of $wanted seeds already passed"
# Whatever is missing fails, because a seed that was skipped has not passed.
HOLDFAST_REQUIRE_ALL=1 "$root/scripts/run-tests.sh" tests/system FaultsIT -q \
    "-Dholdfast.seeds=$seeds" "-Dholdfast.faultSeconds=$seconds" "-Dholdfast.faultState=$state"
code=$?

passed
count=$(passed | wc -l)
echo "faults: $count of $wanted seeds passed, state in $state"
[ "$code" = 0 ] && [ "$count" = "$wanted" ]
