"""Read-only adapter that exposes Seata's transactions to `holdfast migrate` through dtm's protocol.

SEATA_DB=mysql://USER:PASSWORD@HOST:3306/seata python3 seata_reader.py [ADDRESS:]PORT

Serves /api/dtmsvr/query?gid= and /api/dtmsvr/all?limit=&position= from the tables global_table and branch_table.
ADDRESS defaults to 127.0.0.1. Requires PyMySQL (Debian: python3-pymysql).
"""
import datetime
import json
import os
import re
import sys
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pymysql

# Seata chooses the XID itself, so the router's id of a request is the name of its transaction.
ROUTED = re.compile(r"(?:[A-Za-z0-9_.-]+:)?[A-Za-z0-9_.-]+-[A-Za-z0-9_.-]+-[a-z2-7]{16}")
# What a status of Seata is at dtm. Where Seata has given up (10, 12, 14, 16, 17) calls are still owed, so it is not finished.
STATUS = {1: "prepared", 9: "succeed", 11: "failed", 13: "failed"}
STATUS.update(dict.fromkeys((2, 3, 8, 10, 16), "submitted"))
STATUS.update(dict.fromkeys((4, 5, 6, 7, 12, 14, 17), "aborting"))
MOST = 1000
COLUMNS = "select xid, status, transaction_name, begin_time from global_table "


def connect():
    url = urllib.parse.urlsplit(os.environ.get("SEATA_DB", ""))
    if url.scheme != "mysql" or not url.hostname or not url.path.strip("/"):
        sys.exit("SEATA_DB is missing or invalid; allowed: for example mysql://seata:secret@10.0.0.6:3306/seata")
    return pymysql.connect(host=url.hostname, port=url.port or 3306, user=urllib.parse.unquote(url.username or ""),
                           password=urllib.parse.unquote(url.password or ""), database=url.path.strip("/"),
                           connect_timeout=2, read_timeout=2)


def rows(sql, *values):
    db = connect()
    try:
        with db.cursor() as cursor:
            cursor.execute(sql, values)
            return cursor.fetchall()
    finally:
        db.close()


def transaction(row):
    xid, status, name, begun = row
    name = name or ""
    routed = ROUTED.fullmatch(name)
    status = STATUS.get(status, "prepared")
    begun = datetime.datetime.fromtimestamp((begun or 0) / 1000, datetime.timezone.utc)
    return {"gid": name if routed else xid, "trans_type": "tcc", "status": status, "create_time": begun.isoformat(),
            "rollback_reason": "rolled_back" if status == "failed" else "",
            # The name stands for the first step: old.flows in move.yaml has it with a slash.
            "steps": [] if routed else [{"action": "/" + urllib.parse.quote(name.lstrip("/"))}]}


def query(gid):
    by = "transaction_name" if ROUTED.fullmatch(gid) else "xid"
    found = rows(COLUMNS + f"where {by} = %s order by begin_time desc limit 1", gid)
    if not found:
        return {"transaction": None, "branches": []}
    branches = rows("select branch_id, resource_id from branch_table where xid = %s order by branch_id", found[0][0])
    return {"transaction": transaction(found[0]), "branches": [
        {"branch_id": str(branch), "op": "try", "status": "succeed",
         "url": "/" + urllib.parse.quote((resource or "").rsplit("/", 1)[-1])} for branch, resource in branches]}


def newest(position, limit):
    begun, _, xid = position.partition(" ")
    found = rows(COLUMNS + "where %s = '' or (begin_time, xid) < (%s, %s) order by begin_time desc, xid desc limit %s",
                 begun, begun or "0", xid, limit)
    return {"transactions": [transaction(row) for row in found],
            "next_position": f"{found[-1][3]} {found[-1][0]}" if len(found) == limit else ""}


class Reader(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1  # one packet for headers and body
    log_message = lambda *_: None

    def do_GET(self):
        address = urllib.parse.urlsplit(self.path)
        asked = dict(urllib.parse.parse_qsl(address.query))
        try:
            if address.path == "/api/dtmsvr/query" and asked.get("gid"):
                self.answer(200, query(asked["gid"]))
            elif address.path == "/api/dtmsvr/all":
                self.answer(200, newest(asked.get("position", ""), max(1, min(MOST, int(asked.get("limit", 100))))))
            else:
                self.answer(404, {"message": "allowed: /api/dtmsvr/query?gid=GID and /api/dtmsvr/all?limit=N&position="})
        except ValueError as error:
            self.answer(400, {"message": str(error)})
        except pymysql.Error as error:
            self.answer(503, {"message": f"Seata's database: {error}"})

    def answer(self, status, value):
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    if len(sys.argv) != 2 or not sys.argv[1].rpartition(":")[2].isdigit():
        sys.exit(__doc__)
    host, _, port = sys.argv[1].rpartition(":")
    try:
        rows(COLUMNS + "limit 1")
    except pymysql.Error as problem:
        sys.exit(f"Seata's database: {problem}")
    server = ThreadingHTTPServer((host or "127.0.0.1", int(port)), Reader)
    print(f"listening on http://{host or '127.0.0.1'}:{port}", flush=True)
    server.serve_forever()
