#!/usr/bin/env bash
# Runs a command beside an empty MySQL server on 127.0.0.1, whose user root has no password. The command finds its port in MYSQL_PORT.
#
#   scripts/with-mysql.sh COMMAND [ARGUMENT...]
#
# The server is the mysqld on the PATH, or comes from conda-forge by micromamba into target/mysql. It takes a free port unless MYSQL_PORT is set.
# Exit codes: that of the command, or 3 if the server does not start.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
MYSQL_PORT=${MYSQL_PORT:-$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')}
export MYSQL_PORT

# MariaDB installs its server under that name too.
if command -v mysqld >/dev/null && [[ $(mysqld --version) != *MariaDB* ]]; then
  mysqld=$(command -v mysqld)
else
  mysqld=$root/target/mysql/bin/mysqld
  if [ ! -x "$mysqld" ]; then
    if ! command -v micromamba >/dev/null; then
      echo "with-mysql: install MySQL so that mysqld is on the PATH, or install micromamba to download it from conda-forge" >&2
      exit 3
    fi
    micromamba create -y -q -p "$root/target/mysql" -c conda-forge mysql-server
  fi
fi

data=$(mktemp -d)
user=$(id -un)
server=
stop() {
  if [ -n "$server" ]; then kill "$server" 2>/dev/null && wait "$server" || true; fi
  rm -rf "$data"
}
trap stop EXIT

"$mysqld" --no-defaults --initialize-insecure --user="$user" --datadir="$data/mysql" 2>"$data/log" || { cat "$data/log" >&2; exit 3; }
"$mysqld" --no-defaults --user="$user" --datadir="$data/mysql" --bind-address=127.0.0.1 --port="$MYSQL_PORT" --mysqlx=OFF \
  --socket="$data/socket" --pid-file="$data/pid" --innodb-lock-wait-timeout=10 --max-connections=300 2>>"$data/log" &
server=$!
for _ in $(seq 60); do
  if (exec 3<>"/dev/tcp/127.0.0.1/$MYSQL_PORT") 2>/dev/null; then break; fi
  if ! kill -0 "$server" 2>/dev/null; then cat "$data/log" >&2; exit 3; fi
  sleep 1
done

"$@"
