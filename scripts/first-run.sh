#!/usr/bin/env bash
# Runs the README's demo as a new user would: in a fresh clone, without root, and with an empty Maven repository.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
newcomer=holdfast-newcomer
place=
created_user=

clean_up() {
    [ -z "$created_user" ] || userdel "$newcomer" || true
    # Java keeps it there whatever the directory for temporary files is.
    [ -z "$created_user" ] || rm -rf "/tmp/hsperfdata_$newcomer"
    [ -z "$place" ] || rm -rf "$place"
}
trap clean_up EXIT

# Runs a command in the newcomer's clone: an ordinary user with an empty home and an empty local repository.
as_newcomer() {
    local home=$place/home
    local identity=()
    if [ "$(id -u)" = 0 ]; then
        identity=(setpriv --reuid "$newcomer" --regid "$newcomer" --clear-groups)
    fi
    # Java takes the home from the user database, not from HOME.
    (cd "$place/holdfast" && exec "${identity[@]}" env -u JAVA_HOME -u CI -u HOLDFAST_MAVEN_ARGS HOME="$home" TMPDIR="$place/tmp" \
        MAVEN_OPTS="-Duser.home=$home" HOLDFAST_JAVA_OPTS="-Duser.home=$home -Djava.io.tmpdir=$place/tmp" "$@")
}

clone_for_newcomer() {
    place=$(mktemp -d "${TMPDIR:-/tmp}/holdfast-newcomer.XXXXXX")
    mkdir "$place/home" "$place/tmp"
    # The checkout may belong to somebody else than who runs this.
    git -c safe.directory='*' clone --quiet "$root" "$place/holdfast"
    if [ "$(id -u)" = 0 ]; then
        if ! id "$newcomer" >/dev/null 2>&1; then
            useradd --user-group --no-create-home --home-dir "$place/home" --shell /bin/sh "$newcomer"
            created_user=yes
        fi
        chown -R "$newcomer:" "$place"
    fi
}

clone_for_newcomer
as_newcomer ./holdfast demo --help >/dev/null
# Each service must have something to undo. With 600 orders, one run in fifty has no cancellation in the coupon service.
as_newcomer timeout 300 ./holdfast demo --seconds 30 --rate 30 --kills 2
