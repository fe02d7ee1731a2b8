#!/usr/bin/env bash
# Performs a rolling upgrade of a three-node cluster under load. Fails if an acknowledged write is lost or changed.
#
#   scripts/upgrade.sh [COMMIT]     the version to upgrade from (default: 3af37e0)
#
# The earlier version is built from the history of this repository, which takes a few minutes the first time.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
commit=${1:-3af37e0}
[[ $# -le 1 ]] && full=$(git -C "$root" rev-parse --verify --quiet "$commit^{commit}") || {
    echo "upgrade: $commit is not a commit in this repository; in a shallow clone, run git fetch --unshallow" >&2
    exit 2
}
JAVA_HOME=$("$root/tools/cli/src/main/dist/bin/find-java") || exit
export JAVA_HOME

earlier=$root/target/earlier/$full
if [ ! -f "$earlier/built" ]; then
    rm -rf "$earlier"
    mkdir -p "$earlier" && git -C "$root" archive "$full" | tar x -C "$earlier" || exit 3
    # shellcheck disable=SC2086 # several arguments in one variable
    (cd "$earlier" && mvn -B -q -ntp ${HOLDFAST_MAVEN_ARGS:-} -Dquick -pl :holdfast-cli -am package) || exit 3
    : >"$earlier/built"
fi
lib=$earlier/tools/cli/target/quick/holdfast/lib
# Older commits have their modules at the root.
[ -d "$lib" ] || lib=$earlier/cli/target/quick/holdfast/lib
# shellcheck disable=SC2086 # several arguments in one variable
(cd "$root" && mvn -B -q -ntp ${HOLDFAST_MAVEN_ARGS:-} -pl :holdfast-tests -am verify -Dtest=UpgradeIT \
    -Dsurefire.failIfNoSpecifiedTests=false "-Dholdfast.earlier=$lib/*") || exit 1
