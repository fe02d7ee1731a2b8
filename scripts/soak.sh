#!/usr/bin/env bash
# Runs the packaged server under sustained load and checks that its disk usage stays bounded.
#
#   scripts/soak.sh [MINUTES] [RATE] [CSV]     default: 30 minutes, 2000 transactions/s, target/soak.csv
#
# The load is an open loop over dtm's HTTP API: 89% two-step Sagas without calls, 10% aborted TCCs and 1% manually settled TCCs. Finished
# transactions are retained for a minute. Disk usage, heap, RSS and latency are written to CSV every 10 s. The run passes if:
#   - log and store are at most 10% larger in the last sixth of the run than in the third sixth, when the store has filled;
#   - no request fails;
#   - 100 transactions whose participant is down survive the run, a SIGKILL and a restart, which must take less than 5 s.
#
# SOAK_DIR selects the disk (default: target).
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
minutes=${1:-30}
rate=${2:-2000}
csv=${3:-$root/target/soak.csv}
directory=${SOAK_DIR:-$root/target}

mkdir -p "$root/target" || exit 1
exec "$root/holdfast" bench soak --minutes "$minutes" --rate "$rate" --dir "$directory" --csv "$csv"
