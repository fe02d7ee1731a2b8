#!/usr/bin/env bash
# Checks with japicmp that every library in the BOM of the baseline is still binary and source compatible.
#
#   scripts/api-compatibility.sh [--after-tests]
#
# --after-tests checks the jars that ./holdfast test has just built, instead of building them again.
#
# Exclusions are in scripts/config/api-exclusions.txt. Exit codes: 0 compatible, 1 incompatible, 2 usage, 3 a build or download failed.
set -uo pipefail

baseline=a7d6b17a
japicmp_version=0.26.2

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
output=target/quick
if [ "$*" = --after-tests ]; then
    output=target
elif [ $# -ne 0 ]; then
    echo "usage: scripts/api-compatibility.sh [--after-tests]" >&2
    exit 2
fi
cd "$root" || exit 3
JAVA_HOME=$(tools/cli/src/main/dist/bin/find-java) || exit
export JAVA_HOME
read -ra maven_args <<<"${HOLDFAST_MAVEN_ARGS:-}"

# Prints the libraries of the BOM on standard input.
bom_libraries() {
    sed -n 's|.*<dependency>.*<artifactId>\(.*\)</artifactId>.*|\1|p'
}

# Prints the most recently built of the given jars: an earlier version may have left one behind.
newest() {
    local jar result=$1
    for jar in "$@"; do
        if [ "$jar" -nt "$result" ]; then result=$jar; fi
    done
    echo "$result"
}

mapfile -t libraries < <(git show "$baseline:sdk/bom/pom.xml" | bom_libraries)
if [ ${#libraries[@]} -eq 0 ]; then
    echo "api-compatibility: cannot read the BOM of $baseline. In a shallow clone, run: git fetch --unshallow" >&2
    exit 3
fi
if removed=$(printf '%s\n' "${libraries[@]}" | grep -vxFf <(bom_libraries <sdk/bom/pom.xml)); then
    echo "api-compatibility: removed from sdk/bom/pom.xml: $removed" >&2
    exit 1
fi

earlier=$(scripts/build-commit.sh "$baseline" "${libraries[@]}") || exit
modules=$(printf ',:%s' "${libraries[@]}")
[ "$output" = target ] || mvn -B -q -ntp "${maven_args[@]}" -Dquick -pl "${modules#,}" -am package || exit 3
japicmp=target/japicmp/japicmp-$japicmp_version-jar-with-dependencies.jar
if [ ! -f "$japicmp" ]; then
    mvn -B -q -ntp "${maven_args[@]}" -N dependency:copy -DoutputDirectory=target/japicmp \
        "-Dartifact=com.github.siom79.japicmp:japicmp:$japicmp_version:jar:jar-with-dependencies" || exit 3
fi

exclusions=$(grep -vE '^(#|$)' scripts/config/api-exclusions.txt | paste -sd ';')
old_classpath=$(printf ':%s' "$earlier"/*/*/target/quick/*.jar)
new_classpath=$(printf ':%s' ./*/*/"$output"/*.jar)
status=0
for library in "${libraries[@]}"; do
    # Do not use --only-incompatible: it discards source incompatibilities before they are counted.
    # Third-party supertypes are not on the class path; those of Holdfast must be. That option goes last, or japicmp hangs.
    if report=$("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar "$japicmp" \
        --old "$(newest "$earlier"/*/*/target/quick/"$library"-[0-9]*.jar)" --old-classpath "${old_classpath#:}" \
        --new "$(newest ./*/*/"$output"/"$library"-[0-9]*.jar)" --new-classpath "${new_classpath#:}" \
        --exclude "$exclusions" --only-modified --error-on-binary-incompatibility --error-on-source-incompatibility \
        --ignore-missing-classes-by-regex '(?!io\.holdfast\.).*' 2>&1); then
        echo "$library: compatible with $baseline"
    else
        echo "$library: FAILED"
        grep '^E: ' <<<"$report" || echo "$report"
        status=1
    fi
done
exit $status
