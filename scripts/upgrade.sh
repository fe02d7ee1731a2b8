#!/usr/bin/env bash
# Upgrades a single server and a three-node cluster with open transactions, and runs the earlier Java client against the new server.
# Fails if an acknowledged write is lost or changed.
#
#   scripts/upgrade.sh [COMMIT]     the version to upgrade from (default: 3af37e0)
#
# The earlier version is built from the history of this repository, which takes a few minutes the first time.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
if [ $# -gt 1 ]; then
    echo "usage: scripts/upgrade.sh [COMMIT]" >&2
    exit 2
fi
JAVA_HOME=$("$root/tools/cli/src/main/dist/bin/find-java") || exit
export JAVA_HOME

earlier=$("$root/scripts/build-commit.sh" "${1:-3af37e0}" holdfast-cli) || exit
lib=$earlier/tools/cli/target/quick/holdfast/lib
# Older commits have their modules at the root.
[ -d "$lib" ] || lib=$earlier/cli/target/quick/holdfast/lib
tests=UpgradeIT
# The first baseline has no Java client.
! compgen -G "$lib/holdfast-client-*.jar" >/dev/null || tests+=,MessagesIT,WorkflowsIT,XaServicesIT
modules=:holdfast-tests
# The guards of this release stored locks and incidents that later versions no longer create.
if [ "$(git -C "$root" rev-parse --short=8 "${1:-3af37e0}")" = a7d6b17a ]; then
    modules+=,:holdfast-conformance-seata
    tests+=,SeataUpgradeIT
fi
# shellcheck disable=SC2086 # several arguments in one variable
(cd "$root" && mvn -B -q -ntp ${HOLDFAST_MAVEN_ARGS:-} -pl "$modules" -am verify -Pnightly "-Dtest=$tests" \
    -Dholdfast.kills=2 -Dholdfast.messages=300 -Dholdfast.workflows=50 -Dholdfast.transfers=50 \
    -Dsurefire.failIfNoSpecifiedTests=false "-Dholdfast.earlier=$lib/*") || exit 1
