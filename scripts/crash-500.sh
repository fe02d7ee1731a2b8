#!/usr/bin/env bash
# Kills the packaged server 500 times under load, 25 times for each of 20 seeds, and verifies the guarantees after each seed.
#
#   scripts/crash-500.sh [STATE]      STATE records the seeds that passed (default: target/crash-500-AIM.state)
#
# An interrupted run resumes after the last seed that passed; delete STATE to start over. CRASH_SEEDS (1-20) selects the seeds and
# CRASH_KILLS (25) the kills per seed. CRASH_AIM=SNAPSHOTS kills during snapshots, with a short retention period (default: ANYWHERE).
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
seeds=${CRASH_SEEDS:-1-20}
kills=${CRASH_KILLS:-25}
aim=${CRASH_AIM:-ANYWHERE}
state=${1:-$root/target/crash-500-$aim.state}
case $state in
/*) ;;
*) state=$PWD/$state ;;
esac

[[ $seeds =~ ^[0-9]+-[0-9]+$ && $kills =~ ^[1-9][0-9]*$ ]] || {
    echo "crash-500: CRASH_SEEDS must be FIRST-LAST and CRASH_KILLS a positive integer; got $seeds and $kills" >&2
    exit 2
}
[[ $aim = ANYWHERE || $aim = SNAPSHOTS ]] || {
    echo "crash-500: CRASH_AIM must be ANYWHERE or SNAPSHOTS; got $aim" >&2
    exit 2
}
wanted=$((${seeds#*-} - ${seeds%-*} + 1))

mkdir -p "$(dirname "$state")" || exit 1
touch "$state" || exit 1

# Lines of the wanted seeds with the wanted number of kills.
passed() {
    awk -v first="${seeds%-*}" -v last="${seeds#*-}" -v kills="$kills" \
        '{ split($1, s, "="); split($2, k, "=") } s[2] >= first && s[2] <= last && k[2] == kills && !seen[s[2]]++' "$state"
}

other=$(awk -v kills="kills=$kills" 'NF && $2 != kills' "$state" | wc -l)
[ "$other" = 0 ] || {
    echo "crash-500: $state was recorded with a kill count other than $kills; specify a different state file" >&2
    exit 2
}

echo "crash-500: $(passed | wc -l) of $wanted seeds already passed"
"$root/scripts/run-tests.sh" tests/system SigkillIT -q \
    "-Dholdfast.kills=$kills" "-Dholdfast.crash.aim=$aim" "-Dholdfast.seeds=$seeds" "-Dholdfast.crash.state=$state"
code=$?

passed
count=$(passed | wc -l)
echo "crash-500: $((count * kills)) of $((wanted * kills)) kills, $count of $wanted seeds passed, state in $state"
[ "$code" = 0 ] && [ "$count" = "$wanted" ]
