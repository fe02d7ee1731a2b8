"""The smallest complete participant: a stock of five pieces, with Python's standard library alone.

python3 stock_service.py PORT FILE keeps the amounts and the marks of the fence in one SQLite file. /stock/OPERATION takes the
calls of docs/guides/participants.md, /amounts tells what is free, held and sold.
"""
import json
import sqlite3
import sys
import urllib.parse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

# operation: the amounts it moves a piece between, the state that this needs, and the state after it
MOVES = {
    "try": ("free", "held", None, "tried"),
    "confirm": ("held", "sold", "tried", "confirmed"),
    "cancel": ("held", "free", "tried", "cancelled"),
    "action": ("free", "sold", None, "acted"),
    "compensate": ("sold", "free", "acted", "cancelled"),
}


def connect():
    return sqlite3.connect(FILE, timeout=3, isolation_level=None)


def deliver(gid, branch_id, op):
    """Moves a piece if this call has to, in one transaction with the mark of the branch. Returns the HTTP status."""
    source, target, needed, after = MOVES[op]
    db = connect()
    try:
        db.execute("begin immediate")  # the next call waits here until this one has committed
        row = db.execute("select state from fence where gid = ? and branch_id = ?", (gid, branch_id)).fetchone()
        state = row[0] if row else None
        if state == "cancelled":
            return {"try": 409, "action": 409, "confirm": 500}.get(op, 200)
        if state == after or op == "try" and state == "confirmed":
            return 200
        if state == needed:
            if db.execute(f"update stock set {source} = {source} - 1, {target} = {target} + 1 where {source} > 0").rowcount == 0:
                return 409  # sold out; without a mark
        elif state or op == "confirm":
            return 500  # no coordinator calls this
        db.execute("insert or replace into fence values (?, ?, ?)", (gid, branch_id, after))
        db.execute("commit")
        return 200
    finally:
        db.close()  # rolls back what is not committed


class Stock(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1  # one packet for headers and body
    log_message = lambda *_: None

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        address = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(address.query))
        known = address.path == "/stock/" + query.get("op", "") and query["op"] in MOVES
        self.answer(deliver(query["gid"], query["branch_id"], query["op"]) if known else 404)

    def do_GET(self):
        db = connect()
        row = db.execute("select free, held, sold from stock").fetchone()
        db.close()
        self.answer(200, json.dumps(dict(zip(("free", "held", "sold"), row))).encode())

    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    def handle_error(self, request, client_address):
        if not isinstance(sys.exc_info()[1], ConnectionError):  # callers that hang up are normal
            super().handle_error(request, client_address)


if __name__ == "__main__":
    port, FILE = int(sys.argv[1]), sys.argv[2]
    start = connect()
    start.executescript("""
        create table if not exists fence (gid text, branch_id text, state text, primary key (gid, branch_id));
        create table if not exists stock (free int, held int, sold int);
        insert into stock select 5, 0, 0 where not exists (select * from stock);
    """)
    start.close()
    Server(("127.0.0.1", port), Stock).serve_forever()
