// Brings TCC, Saga and messages to their ends, with the client for dtm from the Go module proxy: go run . DTM SHOP
package main

import (
	"fmt"
	"os"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/go-resty/resty/v2"
)

func main() {
	dtm, shop := os.Args[1]+"/api/dtmsvr", os.Args[2]
	amount := map[string]int{"amount": 30}
	for _, second := range []string{"second", "refused"} {
		gid := dtmcli.MustGenGid(dtm)
		err := dtmcli.TccGlobalTransaction(dtm, gid, func(tcc *dtmcli.Tcc) (*resty.Response, error) {
			answer, err := tcc.CallBranch(amount, shop+"/first", shop+"/first", shop+"/first")
			if err != nil {
				return answer, err
			}
			return tcc.CallBranch(amount, shop+"/"+second, shop+"/"+second, shop+"/"+second)
		})
		fmt.Println("tcc", gid, outcome(err, "confirmed", "aborted"))

		gid = dtmcli.MustGenGid(dtm)
		saga := dtmcli.NewSaga(dtm, gid).Add(shop+"/first", shop+"/first", amount).
			Add(shop+"/"+second, shop+"/"+second, amount)
		saga.WaitResult = true
		saga.RequestTimeout = 10
		fmt.Println("saga", gid, outcome(saga.Submit(), "succeeded", "failed"))
	}

	gid := dtmcli.MustGenGid(dtm)
	msg := dtmcli.NewMsg(dtm, gid).Add(shop+"/first", amount).Add(shop+"/second", amount)
	fmt.Println("msg", gid, outcome(msg.Submit(), "succeeded", "failed"))
	gid = dtmcli.MustGenGid(dtm)
	msg = dtmcli.NewMsg(dtm, gid).Add(shop+"/first", amount)
	err := msg.DoAndSubmit(shop+"/asked", func(bb *dtmcli.BranchBarrier) error { return nil })
	fmt.Println("msg", gid, outcome(err, "sent", "failed"))
}

func outcome(err error, good string, bad string) string {
	if err == nil {
		return good
	}
	fmt.Fprintln(os.Stderr, err)
	return bad
}
