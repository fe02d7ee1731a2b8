#!/usr/bin/env bash
# Repeatedly kills the leader of a three-node cluster under load, and prints the median and maximum failover time.
#
#   scripts/leader-kills.sh [MINUTES] [SECONDS]     duration and kill interval (default: 10 minutes, every 10 seconds)
#
# The run takes longer if a killed node needs more than SECONDS to recover; "seconds=" reports the actual duration. LEADER_KILLS_SEED
# seeds the clients. The run passes if no acknowledged write is lost or changed and every transaction finishes.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
minutes=${1:-10}
seconds=${2:-10}
seed=${LEADER_KILLS_SEED:-$RANDOM}
[[ $minutes =~ ^[1-9][0-9]*$ && $seconds =~ ^[1-9][0-9]*$ && $seed =~ ^[0-9]+$ && $# -le 2 ]] || {
    echo "leader-kills: MINUTES, SECONDS and LEADER_KILLS_SEED must be integers; got $minutes, $seconds and $seed" >&2
    exit 2
}

exec "$root/scripts/run-tests.sh" tests/system 'ClusterIT#whatWasAcknowledgedOutlivesItsLeader' -q \
    "-Dholdfast.leaderKills=$((minutes * 60 / seconds))" "-Dholdfast.leaderKillMillis=$((seconds * 1000))" \
    -Dholdfast.clusterClients=8 "-Dholdfast.seed=$seed"
