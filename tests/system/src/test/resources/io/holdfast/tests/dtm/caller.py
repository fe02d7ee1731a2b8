"""Brings TCC, Saga and messages to their ends, with the client for dtm from PyPI: python caller.py DTM SHOP"""
import sys

from dtmcli import msg, saga, tcc, utils

dtm, shop = sys.argv[1] + "/api/dtmsvr", sys.argv[2]


def trying(second):
    def branches(transaction):
        for branch in ("first", second):
            transaction.call_branch({"amount": 30}, f"{shop}/{branch}", f"{shop}/{branch}", f"{shop}/{branch}")
    return branches


def submitted(gid, second):
    steps = saga.Saga(dtm, gid)
    for step in ("first", second):
        steps.add({"amount": 30}, f"{shop}/{step}", f"{shop}/{step}")
    steps.trans_base.wait_result = True
    try:
        steps.submit()
        return "succeeded"
    except utils.DTMFailureError:
        return "failed"


for second in ("second", "refused"):
    gid = utils.gen_gid(dtm)
    print("tcc", gid, "confirmed" if tcc.tcc_global_transaction(dtm, gid, trying(second)) else "aborted")
    gid = utils.gen_gid(dtm)
    print("saga", gid, submitted(gid, second))

gid = utils.gen_gid(dtm)
msg.Msg(dtm, gid).add({"amount": 30}, f"{shop}/first").add({"amount": 30}, f"{shop}/second").submit()
print("msg", gid, "succeeded")
gid = utils.gen_gid(dtm)
msg.Msg(dtm, gid).add({"amount": 30}, f"{shop}/first").do_and_submit(f"{shop}/asked", lambda barrier: None)
print("msg", gid, "sent")
