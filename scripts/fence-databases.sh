#!/usr/bin/env bash
# Runs the tests of the fences, XA included, on MySQL, and with the oldest and the newest drivers that docs/concepts/fence.md names.
#
#   scripts/fence-databases.sh [OPTION OF MAVEN...]      for example -Dtest=FenceRulesIT
#
# MySQL's server is the mysqld on the PATH, or comes from conda-forge by micromamba into target/mysql. Needs what scripts/components.sh
# installs. Ten minutes. Exit codes: 0 all passed, 1 a test failed, 3 missing prerequisite.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
# MariaDB's driver and MySQL's.
drivers=("2.7.15 8.0.33" "4.0.0 26.10.0")
port=${MYSQL_PORT:-23307}

# MariaDB installs its server under that name too.
if command -v mysqld >/dev/null && ! mysqld --version | grep -qi mariadb; then
  mysqld=$(command -v mysqld)
else
  mysqld=$root/target/mysql/bin/mysqld
  if [ ! -x "$mysqld" ]; then
    if ! command -v micromamba >/dev/null; then
      echo "fence-databases: install MySQL so that mysqld is on the PATH, or install micromamba to download it from conda-forge" >&2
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
"$mysqld" --no-defaults --user="$user" --datadir="$data/mysql" --bind-address=127.0.0.1 --port="$port" --mysqlx=OFF \
  --socket="$data/socket" --pid-file="$data/pid" --innodb-lock-wait-timeout=10 2>>"$data/log" &
server=$!
for _ in $(seq 60); do
  if (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; then break; fi
  if ! kill -0 "$server" 2>/dev/null; then cat "$data/log" >&2; exit 3; fi
  sleep 1
done

for pair in "${drivers[@]}"; do
  read -r mariadb mysql <<<"$pair"
  echo "fence-databases: MariaDB's driver $mariadb, MySQL's driver $mysql"
  # Each run begins with an empty database, because all use the same ids.
  url="jdbc:mysql://127.0.0.1:$port/fence_${mysql//./_}?user=root&createDatabaseIfNotExist=true&sslMode=DISABLED&allowPublicKeyRetrieval=true"
  mvn -B -ntp -q -Dtests.without.tag=nightly -pl :holdfast-fence -am verify -Dtest='Fence*IT,XaIT' -Dsurefire.failIfNoSpecifiedTests=false \
    -Dmariadb.version="$mariadb" -Dmysql.version="$mysql" -Dholdfast.mysqlUrl="$url" "$@" || exit 1
done
echo "fence-databases: all passed"
