#!/usr/bin/env bash
# Runs test classes of any tier, one at a time. Builds without checks, in target/nightly-build of each module.
#
#   scripts/run-tests.sh MODULES TESTS [OPTION OF MAVEN...]      for example: tests/system TwoGroupsIT -Dholdfast.seed=7
#
# MODULES and TESTS are the comma-separated values of Maven's -pl and -Dtest.
# Exit codes: 0 success, 1 failure, 2 invalid usage, 3 missing prerequisite.
set -u

if [ $# -lt 2 ]; then
    echo "usage: scripts/run-tests.sh MODULES TESTS [OPTION OF MAVEN...]" >&2
    exit 2
fi
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit 3
JAVA_HOME=$(tools/cli/src/main/dist/bin/find-java) || exit
export JAVA_HOME
read -ra maven_args <<<"${HOLDFAST_MAVEN_ARGS:-}"

# Of two values for a property, Maven takes the last.
mvn -B -ntp -P 'nightly,!checked' -Dspotless.check.skip -Dholdfast.target=target/nightly-build -Dtests.forks=1 \
    -pl "$1" -am verify "-Dtest=$2" -Dsurefire.failIfNoSpecifiedTests=false "${@:3}" "${maven_args[@]}" || exit 1
