#!/usr/bin/env bash
# Upgrades from a release, and fails if an acknowledged write is lost or changed.
#
#   scripts/upgrade.sh [COMMIT]     the release to upgrade from: a7d6b17a (default), 810500f5 or 3af37e0
#
# The data of every release must open: that of a single server and of a stopped cluster, with open transactions. From the latest release, a
# cluster also upgrades node by node under load, and the Java client of that release keeps working.
#
# The release is built from the history of this repository, which takes a few minutes the first time.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

latest=a7d6b17a

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
if [ $# -gt 1 ]; then
    echo "usage: scripts/upgrade.sh [COMMIT]" >&2
    exit 2
fi
export HOLDFAST_REQUIRE_ALL=1

earlier=$("$root/scripts/build-commit.sh" "${1:-$latest}" holdfast-cli) || exit
lib=$earlier/tools/cli/target/quick/holdfast/lib
# Older commits have their modules at the root.
[ -d "$lib" ] || lib=$earlier/cli/target/quick/holdfast/lib

if [[ ${earlier##*/} != "$latest"* ]]; then
    exec "$root/scripts/run-tests.sh" tests/system UpgradeIT -q "-Dholdfast.earlier=$lib/*"
fi
# The Java client is in lib/tools.
exec "$root/scripts/run-tests.sh" tests/system,tests/clients/seata \
    UpgradeIT,RollingUpgradeIT,MessagesIT,WorkflowsIT,XaServicesIT,SeataUpgradeIT -q "-Dholdfast.earlier=$lib/*:$lib/tools/*" \
    -Dholdfast.kills=2 -Dholdfast.messages=300 -Dholdfast.workflows=50 -Dholdfast.transfers=50
