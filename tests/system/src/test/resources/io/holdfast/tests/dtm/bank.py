"""Moves money between two databases by TCC and Saga, with the client for dtm from PyPI and its barrier: python bank.py DTM PORT TRANSFERS"""
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import pymysql
from dtmcli import barrier, saga, tcc, utils

CALLERS = 4
dtm, port, transfers = sys.argv[1] + "/api/dtmsvr", int(sys.argv[2]), int(sys.argv[3])
# The client prints each of its statements.
told, sys.stdout = sys.stdout.fileno(), open(os.devnull, "w", encoding="utf-8")


def parts(op, amount):
    """What an operation adds to the balance, to the money that is held, and to the journal."""
    out, into = min(amount, 0), max(amount, 0)
    return {"try": (out, -out, 0), "confirm": (into, out, amount), "cancel": (-out, out, 0),
            "action": (amount, 0, amount), "compensate": (-amount, 0, -amount)}[op]


class Shop(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        self.rfile.read(int(self.headers.get("content-length", 0)))
        place = urlsplit(self.path)
        query = {name: values[0] for name, values in parse_qs(place.query).items()}
        status = 200
        try:
            self.change(place.path[1:], query)
        except utils.DTMFailureError:
            status = 409
        except Exception as error:
            print(error, file=sys.stderr)
            status = 500
        self.send_response(status)
        self.send_header("content-length", "0")
        self.end_headers()

    @staticmethod
    def change(database, query):
        branch = barrier.BranchBarrier(query["trans_type"], query["gid"], query["branch_id"], query["op"])
        balance, held, entry = parts(branch.op, int(query["amount"]))
        least = 0 if branch.op in ("try", "action") else -1 << 40

        def business(cursor):
            found = cursor.execute("update account set balance = balance + %s, held = held + %s"
                                   " where id = %s and balance + %s >= %s",
                                   (balance, held, query["account"], balance, least))
            if found == 0 and balance != 0:
                raise utils.DTMFailureError("not enough money")
            cursor.execute("insert into entry (gid, amount) values (%s, %s)", (branch.gid, entry))

        connection = pymysql.connect(host="127.0.0.1", port=port, user="root", database=database)
        with barrier.AutoCursor(connection.cursor()) as cursor:
            branch.call(cursor, business)

    def log_message(self, *_):
        pass


def by_saga(gid, steps):
    """Without a server there is nothing to do but to wait for it. A submit may be repeated. After the end the answer is a refusal."""
    while True:
        transfer = saga.Saga(dtm, gid)
        for step in steps:
            transfer.add(None, step, step)
        try:
            return transfer.submit()
        except utils.DTMFailureError:
            return None
        except Exception:
            time.sleep(0.05)


def by_tcc(gid, steps):
    begun = []

    def branches(transaction):
        begun.append(True)
        for step in steps:
            transaction.call_branch(None, step, step, step)

    while not begun:
        try:
            tcc.tcc_global_transaction(dtm, gid, branches)
        except Exception:
            time.sleep(0.05)


def call(shop, caller):
    for i in range(caller, transfers, CALLERS):
        # Every eighth wants more than there is.
        amount = 100_000_000 if i // CALLERS % 8 == 7 else 1
        steps = [f"{shop}/a?account={caller}&amount={-amount}", f"{shop}/b?account={caller}&amount={amount}"]
        if i // CALLERS % 2 == 0:
            by_tcc(f"tcc-{i}", steps)
        else:
            by_saga(f"saga-{i}", steps)
        os.write(told, f"called {i}\n".encode())


server = ThreadingHTTPServer(("127.0.0.1", 0), Shop)
for number in range(CALLERS):
    threading.Thread(target=call, args=(f"http://127.0.0.1:{server.server_port}", number)).start()
server.serve_forever()
