#!/usr/bin/env bash
# Checks that the tests detect broken guarantees. For each patch in tests/system/src/test/guarantees, every test class in its header must
# pass without the patch and fail with it. Maven builds one copy of the tree; after that only the patched files are compiled, and each
# test class stops at its first failure.
#
#   scripts/break-guarantees.sh [--again] [NAME...]
#
# NAME is a prefix of patch names (G3, G3-gives-up); the default is all patches. Results are cached in target/broken until the patch or
# the sources change; --again ignores the cache. The table is also written to target/broken/results.md. mvn -Pbroken-guarantees runs
# this script.
#
# Exit codes: 0 every patch was caught, 1 one was missed or does not apply or compile, 2 invalid usage, 3 missing prerequisite.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$root/target/broken
patches=$root/tests/system/src/test/guarantees
control=$work/unbroken
# Per test class: a broken guarantee can make a test hang.
max_seconds=600

again=false
wanted=()
for argument in "$@"; do
  case $argument in
  --again) again=true ;;
  -*) echo "break-guarantees: unknown option $argument; usage: $0 [--again] [NAME...]" >&2; exit 2 ;;
  *) wanted+=("$argument") ;;
  esac
done

JAVA_HOME=$("$root/tools/cli/src/main/dist/bin/find-java")
export JAVA_HOME
# How this script was started, when that was by Maven, is of no concern to the builds it starts.
unset MAVEN_CMD_LINE_ARGS MAVEN_PROJECTBASEDIR

header() { # patch, key
  sed -n -e '/^diff /q' -e "s/^$2: //p" "$1"
}

pom_property() { # name
  sed -n "s|.*<$1>\(.*\)</$1>.*|\1|p" "$root/pom.xml"
}

# What the results depend on, apart from the patch itself.
sources_key() {
  cd "$root"
  list_files | grep -zE '\.(java|proto|xml|sql|properties)$|^scripts/(break-guarantees|compile-patch)\.sh$' | sort -z | xargs -0 sha256sum \
    | sha256sum | cut -c1-16
}

list_files() {
  git -c safe.directory='*' ls-files -z --cached --others --exclude-standard | while IFS= read -r -d '' file; do
    if [ -f "$file" ]; then printf '%s\0' "$file"; fi
  done
}

tests_of_all() {
  local name
  for name in "${names[@]}"; do header "$patches/$name.patch" Tests; done | tr ' ' '\n' | sort -u
}

class_path_of() { # module
  local built=$control/$1/target/quick
  printf '%s' "$built/test-classes:$built/classes:$(cat "$built/class-path")"
}

# Builds an unchanged copy of the tree, and records the test class path of each module.
build() {
  local modules
  local -a maven
  modules=$(tests_of_all | cut -d: -f1 | sort -u | paste -sd,)
  if [ "$again" = false ] && [ "$(cat "$control/key" 2>/dev/null)" = "$sources $modules" ]; then return; fi
  rm -rf "$control"
  mkdir -p "$control"
  (cd "$root" && list_files | tar --null -cf - -T -) | tar -xf - -C "$control"
  echo "break-guarantees: building an unchanged copy"
  read -ra maven <<<"mvn -B -ntp -q -Dquick ${HOLDFAST_MAVEN_ARGS:-}"
  if ! (cd "$control" &&
    "${maven[@]}" -T2 -Dmaven.test.skip=false -pl "$modules" -am test-compile dependency:build-classpath \
      -Dmdep.outputFile=target/quick/class-path &&
    "${maven[@]}" -N dependency:copy -DoutputDirectory=junit \
      "-Dartifact=org.junit.platform:junit-platform-console-standalone:$(pom_property junit.version)") >"$work/unbroken.log" 2>&1; then
    tail -40 "$work/unbroken.log" >&2
    echo "break-guarantees: the unchanged tree does not build; see $work/unbroken.log" >&2
    exit 1
  fi
  echo "$sources $modules" >"$control/key"
}

# Runs a test class up to its first failure, with DIRECTORY/classes first on the class path. The report goes to DIRECTORY/CLASS.
run_test() ( # module:class, directory
  module=${1%:*} class=${1#*:}
  cd "$control/$module" || exit
  qualified=$(find target/quick/test-classes -name "$class.class" -printf '%P' -quit | tr / .)
  [ -n "$qualified" ] || { echo "$module has no test class $class"; exit 2; }
  read -ra flags <<<"$(pom_property test.jvm.flags)"
  # 300 normal seeds and all quiet ones are enough to expose each patch.
  timeout --kill-after=10 "$max_seconds" "$JAVA_HOME/bin/java" -ea "${flags[@]}" "-Dholdfast.root=$control" -Dholdfast.seeds=300 \
    -cp "$2/classes:$(class_path_of "$module"):$control/junit/*" org.junit.platform.console.ConsoleLauncher execute \
    --select-class "${qualified%.class}" --exclude-tag nightly --fail-fast --fail-if-no-tests --reports-dir "$2/$class" \
    --disable-banner --disable-ansi-colors --details summary </dev/null
)

first_failure() { # report directory
  awk '/<testcase / { name = $0; sub(/.* name="/, "", name); sub(/["(].*/, "", name) }
       /^<(failure|error)[ >]/ { print name; exit }' "$1"/TEST-*.xml
}

# A test that fails without a patch proves nothing.
require_passing_tests() {
  local test
  for test in $(tests_of_all); do
    if grep -Fxqs "$test" "$control/passed"; then continue; fi
    echo "break-guarantees: running $test without a patch"
    if ! max_seconds=3600 run_test "$test" "$control/reports" >"$work/unbroken.log" 2>&1; then
      echo "break-guarantees: $test does not pass on the unchanged tree; see $work/unbroken.log" >&2
      exit 1
    fi
    echo "$test" >>"$control/passed"
  done
}

# Writes NAME.result: the key, the verdict, the seconds, the first failed test of each class.
break_one() { # name, key
  local patch=$patches/$1.patch copy=$work/$1 log=$work/$1.log verdict=caught started=$SECONDS
  local failed='' class_path='' module test class code method
  while read -r module; do
    class_path+=$(class_path_of "$module"):
  done < <(sed -n 's|^+++ b/\(.*\)/src/main/.*|\1|p' "$patch" | sort -u)
  rm -rf "$copy"
  if "$root/scripts/compile-patch.sh" "$patch" "$control" "${class_path%:}" "$copy" >"$log" 2>&1; then
    for test in $(header "$patch" Tests); do
      class=${test#*:} code=0
      run_test "$test" "$copy" >>"$log" 2>&1 || code=$?
      if [ "$code" = 0 ]; then
        verdict="not caught by $class"
      elif [ "$code" = 1 ] && method=$(first_failure "$copy/$class") && [ -n "$method" ]; then
        failed+="${failed:+<br>}$class.$method"
      else
        verdict="$class crashed or timed out"
      fi
    done
    if [ "$verdict" = caught ] && [ -z "$failed" ]; then verdict="names no test"; fi
  else
    verdict="does not apply or compile"
  fi
  printf '%s\n' "$2" "$verdict" "$((SECONDS - started))" "$failed" >"$work/$1.result"
  rm -rf "$copy"
}

is_wanted() { # name
  local prefix
  if [ ${#wanted[@]} = 0 ]; then return 0; fi
  for prefix in "${wanted[@]}"; do
    if [[ $1 == "$prefix"* ]]; then return 0; fi
  done
  return 1
}

row() { # name
  local -a lines
  mapfile -t lines <"$work/$1.result"
  printf '| %s | %s | %s | %s | %s |\n' "${1%%-*}" "${1#*-}" "${lines[1]}" "${lines[3]}" "${lines[2]}"
}

names=()
for patch in "$patches"/*.patch; do
  name=$(basename "$patch" .patch)
  if is_wanted "$name"; then names+=("$name"); fi
done
if [ ${#names[@]} = 0 ]; then
  echo "break-guarantees: no patch name starts with ${wanted[*]}" >&2
  exit 1
fi
mkdir -p "$work"
sources=$(sources_key)
build
require_passing_tests
broken=0
for name in "${names[@]}"; do
  key=$sources-$(sha256sum "$patches/$name.patch" | cut -c1-16)
  if [ "$again" = true ] || [ "$(head -1 "$work/$name.result" 2>/dev/null)" != "$key" ]; then
    break_one "$name" "$key"
  fi
  verdict=$(sed -n 2p "$work/$name.result")
  printf 'break-guarantees: %-45s %s\n' "$name" "$verdict"
  [ "$verdict" = caught ] || broken=$((broken + 1))
done
{
  echo "| guarantee | patch | verdict | first failures | seconds |"
  echo "|---|---|---|---|---|"
  for name in "${names[@]}"; do row "$name"; done
} >"$work/results.md"
cat "$work/results.md"
if [ "$broken" -gt 0 ]; then
  echo "break-guarantees: $broken of ${#names[@]} patches were not caught by all of their tests; logs are in $work" >&2
  exit 1
fi
