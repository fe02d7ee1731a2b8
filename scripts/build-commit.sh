#!/usr/bin/env bash
# Builds modules of an earlier commit of this repository, without checks or tests, and prints the folder of that checkout.
#
#   scripts/build-commit.sh COMMIT ARTIFACT...
#
# The result is cached in target/earlier, or in the absolute path HOLDFAST_EARLIER_BUILDS. Exit codes: 0 built, 2 usage, 3 the build failed.
set -uo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
if [ $# -lt 2 ]; then
    echo "usage: scripts/build-commit.sh COMMIT ARTIFACT..." >&2
    exit 2
fi
if ! commit=$(git -C "$root" rev-parse --verify --quiet "$1^{commit}"); then
    echo "build-commit: commit $1 not found. In a shallow clone, run: git fetch --unshallow" >&2
    exit 2
fi
shift
JAVA_HOME=$("$root/tools/cli/src/main/dist/bin/find-java") || exit
export JAVA_HOME
read -ra maven_args <<<"${HOLDFAST_MAVEN_ARGS:-}"

checkout=${HOLDFAST_EARLIER_BUILDS:-$root/target/earlier}/$commit
built=$checkout/built
if [ ! -f "$built" ]; then
    rm -rf "$checkout"
    mkdir -p "$checkout" || exit 3
    git -C "$root" archive "$commit" | tar x -C "$checkout" || exit 3
    : >"$built"
fi
missing=
for artifact in "$@"; do
    grep -qxF "$artifact" "$built" || missing+=,:$artifact
done
if [ -n "$missing" ]; then
    (cd "$checkout" && mvn -B -q -ntp "${maven_args[@]}" -T2 -Dquick -pl "${missing#,}" -am package >&2) || exit 3
    printf '%s\n' "$@" >>"$built"
fi
echo "$checkout"
