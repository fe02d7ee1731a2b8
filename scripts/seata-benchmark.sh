#!/usr/bin/env bash
# Measures Holdfast beside Seata's server with the same Seata client, and prints a table. It takes about 11 minutes.
#
#   scripts/seata-benchmark.sh
#
# Needs MariaDB, and root for a network namespace, because Seata's server listens on all addresses.
# Exit codes: 0 success, 1 failure, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
cd "$root" || exit 3
export HOLDFAST_REQUIRE_ALL=1
unshare --net ip link set lo up || {
    echo "seata-benchmark: cannot create a network namespace; run as root, with unshare and ip" >&2
    exit 3
}

options=(-q -Dholdfast.seata=2.6.0 '-Dholdfast.jvmOptions=-Xmx1g -XX:+UseParallelGC')
scripts/run-tests.sh tests/clients/seata 'SeataBenchmark#downloadLibraries' "${options[@]}" >&2 || exit 1
unshare --net bash -c 'ip link set lo up && exec "$@"' - \
    scripts/run-tests.sh tests/clients/seata 'SeataBenchmark#compare' "${options[@]}" --offline >&2 || exit 1
cat tests/clients/seata/target/nightly-build/seata-benchmark.md
