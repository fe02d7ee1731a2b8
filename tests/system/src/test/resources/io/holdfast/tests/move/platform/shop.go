package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/dtm-labs/client/workflow"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

const (
	workflowName = "transfer"
	// Between two transfers of one mode.
	pause = 800 * time.Millisecond
	// Participants dominate the tail latency, as in production. Otherwise the latency gate would measure the test machine's scheduler.
	maxDelay = 1500 * time.Millisecond
	// Regular transfers use the accounts below this number. Stuck ones use those above, because XA keeps them locked.
	regularAccounts = 100
)

// A client runs transfers over one protocol.
type client interface {
	serveWorkflows(net.Listener)
	saga(transfer) error
	tcc(transfer) error
	xa(transfer) error
	msg(transfer) error
}

func configure(transaction *dtmimp.TransBase) {
	transaction.BranchHeaders = map[string]string{"x-merchant": merchantOf(transaction.Gid)}
	transaction.WaitResult = transaction.TransType == "saga" && merchantOf(transaction.Gid) != stuckMerchant
	// Regular transfers keep the default, because dtm fails a request if its own retry overlaps with it.
	if merchantOf(transaction.Gid) == stuckMerchant {
		transaction.RetryInterval = 2
	}
	if transaction.TransType != "saga" && transaction.TransType != "workflow" {
		transaction.TimeoutToFail = 20
	}
}

func (t transfer) usesTopic() bool {
	return t.Amount%2 == 0
}

// debitLocally is the local transaction of a message.
func (t transfer) debitLocally(tx *sql.Tx) error {
	if t.Declined {
		return dtmcli.ErrFailure
	}
	return book(tx, "debit", t)
}

func transferWorkflow(wf *workflow.Workflow, data []byte) error {
	var t transfer
	if err := json.Unmarshal(data, &t); err != nil {
		return err
	}
	branch := func(action, compensation string) error {
		_, err := wf.NewBranch().OnRollback(func(barrier *dtmcli.BranchBarrier) error {
			return bookOnce(barrier, compensation, t)
		}).Do(func(barrier *dtmcli.BranchBarrier) ([]byte, error) {
			return nil, bookOnce(barrier, action, t)
		})
		return err
	}
	if err := branch("debit", "refund"); err != nil {
		return err
	}
	return branch("credit", "revoke")
}

func executeWorkflow(t transfer) error {
	return workflow.Execute(workflowName, t.Gid, dtmimp.MustMarshal(t))
}

// A caller begins the transfers of one mode.
type caller struct {
	protocol, mode string
	execute        func(transfer) error
}

// record repeats an idempotent statement until the database is available.
func record(statement string, arguments ...any) {
	for {
		_, err := db.Exec(statement, arguments...)
		if err == nil {
			return
		}
		log.Print(err)
		time.Sleep(pause)
	}
}

func outcomeOf(err error) string {
	switch {
	case err == nil:
		return "committed"
	case errors.Is(err, dtmcli.ErrFailure), status.Code(err) == codes.Aborted, strings.Contains(err.Error(), dtmcli.ResultFailure):
		return "rejected"
	default:
		return "failed"
	}
}

// attempt survives the panic with which the client's workflow API reacts to an error response of dtm.
func (c caller) attempt(t transfer) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	return c.execute(t)
}

// place never retries a transfer, so that every failed request is visible in the table.
func (c caller) place(merchant string, t transfer) {
	t.Gid = fmt.Sprintf("%s-%s-%s-%d", merchant, c.protocol, c.mode, time.Now().UnixMicro())
	record("insert ignore into transfer (gid, merchant, protocol, mode, declined) values (?, ?, ?, ?, ?)",
		t.Gid, merchant, c.protocol, c.mode, t.Declined)
	if merchant == stuckMerchant {
		must(db.QueryRow("select ? + 2 * id from transfer where gid = ?", regularAccounts, t.Gid).Scan(&t.From))
		t.To = t.From + 1
		record("insert ignore into account (id) values (?), (?)", t.From, t.To)
	}
	err := c.attempt(t)
	record("update transfer set outcome = ?, error = ? where gid = ?", outcomeOf(err), fmt.Sprint(err), t.Gid)
}

// placeStuck leaves one transfer stuck while it commits and, if the mode has compensations, one while it rolls back.
func (c caller) placeStuck() {
	c.place(stuckMerchant, transfer{Amount: 10})
	if c.mode != "msg" {
		c.place(stuckMerchant, transfer{Amount: 10, Declined: true})
	}
}

func (c caller) run(stop context.Context) {
	stuck := make(chan os.Signal, 1)
	signal.Notify(stuck, syscall.SIGUSR1)
	for n := 0; stop.Err() == nil; n++ {
		select {
		case <-stuck:
			c.placeStuck()
		default:
		}
		// Payers come before payees, so XA branches lock in one order.
		const half = regularAccounts / 2
		t := transfer{From: rand.Intn(half), To: half + rand.Intn(half), Amount: 1 + n/2, Declined: n%5 == 4}
		if n%3 == 2 {
			t.Delay = time.Duration(rand.Int63n(int64(maxDelay)))
		}
		c.place([]string{"regular", "canary"}[n%2], t)
		time.Sleep(pause)
	}
}

func runShop(protocol string, c client) {
	stop, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	must(workflow.Register(workflowName, transferWorkflow, func(wf *workflow.Workflow) {
		configure(wf.TransBase)
		// Longer than a workflow takes, so that it is not resumed while it runs.
		wf.RetryInterval = 10
	}))
	listener, err := net.Listen("tcp", *listen)
	must(err)
	c.serveWorkflows(listener)

	var callers sync.WaitGroup
	modes := map[string]func(transfer) error{"saga": c.saga, "tcc": c.tcc, "xa": c.xa, "msg": c.msg, "workflow": executeWorkflow}
	for mode, execute := range modes {
		callers.Add(1)
		go func(one caller) {
			defer callers.Done()
			one.run(stop)
		}(caller{protocol, mode, execute})
	}
	callers.Wait()
}
