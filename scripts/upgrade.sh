#!/usr/bin/env bash
# Upgrades a group of three under load, one node after the other, from an earlier release to what is in this checkout.
#
#   scripts/upgrade.sh [COMMIT]     the release that was there first: 3af37e0 if none is given
#
# The earlier release is built from the history of this repository, which takes some minutes the first time. Exit codes: 0 nothing that
# was acknowledged is lost or changed, 1 something is, 2 usage, 3 something the machine lacks.
set -u

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
commit=${1:-3af37e0}
[[ $# -le 1 ]] && full=$(git -C "$root" rev-parse --verify --quiet "$commit^{commit}") || {
    echo "upgrade: $commit is no commit of this repository: it needs the whole history" >&2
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
