#!/usr/bin/env bash
# Applies a patch to copies of the Java files that it changes and compiles them into DIRECTORY/classes. Put that folder first on a class
# path to run the patched code. Constants that other classes have inlined keep their values there.
#
#   scripts/compile-patch.sh PATCH SOURCE_TREE CLASS_PATH DIRECTORY
#
# All paths are absolute, DIRECTORY must not exist, and JAVA_HOME names the JDK.
set -euo pipefail

if [ $# != 4 ]; then
    echo "usage: $0 PATCH SOURCE_TREE CLASS_PATH DIRECTORY" >&2
    exit 2
fi
patch=$1 tree=$2 class_path=$3 directory=$4

mkdir "$directory"
cd "$tree"
sed -n 's|^--- a/||p' "$patch" | xargs -r -d '\n' cp --parents -t "$directory"
cd "$directory"
# Otherwise git would find the enclosing work tree and skip the files.
GIT_CEILING_DIRECTORIES=${directory%/*} git apply "$patch"
mapfile -t changed < <(sed -n 's|^+++ b/||p' "$patch")
"$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -g -parameters -nowarn -proc:none -cp "$class_path" -d classes "${changed[@]}"
