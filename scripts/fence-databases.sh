#!/usr/bin/env bash
# Runs the tests of the fences, XA included, on MySQL, and with the oldest and the newest drivers that docs/concepts/fence.md names.
#
#   scripts/fence-databases.sh [OPTION OF MAVEN...]      for example -Dtest=FenceRulesIT
#
# Needs what scripts/with-mysql.sh needs, and what scripts/components.sh installs.
# Ten minutes. Exit codes: 0 all passed, 1 a test failed, 3 missing prerequisite.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
cd "$root"
# MariaDB's driver and MySQL's.
drivers=("2.7.15 8.0.33" "4.0.0 26.10.0")

if [ "${1:-}" != --beside-mysql ]; then exec scripts/with-mysql.sh scripts/fence-databases.sh --beside-mysql "$@"; fi
shift

for pair in "${drivers[@]}"; do
  read -r mariadb mysql <<<"$pair"
  echo "fence-databases: MariaDB's driver $mariadb, MySQL's driver $mysql"
  # Each run begins with an empty database, because all use the same ids.
  url="jdbc:mysql://127.0.0.1:${MYSQL_PORT:?}/fence_${mysql//./_}?user=root&createDatabaseIfNotExist=true&sslMode=DISABLED&allowPublicKeyRetrieval=true"
  scripts/run-tests.sh sdk/fence 'Fence*IT,XaIT' -q -Dtests.without.tag=nightly \
    -Dmariadb.version="$mariadb" -Dmysql.version="$mysql" -Dholdfast.mysqlUrl="$url" "$@" || exit 1
done
echo "fence-databases: all passed"
