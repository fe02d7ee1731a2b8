package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/dtm-labs/client/dtmcli"
)

// This merchant's transfers cannot finish while the table outage has a row.
const stuckMerchant = "stuck"

// The method that tells the coordinator whether the local transaction of a message committed.
const queryPrepared = "query"

// A transfer is the payload of every step.
type transfer struct {
	Gid      string
	From, To int
	Amount   int
	Declined bool
	// How long the payee's bank takes to decide.
	Delay time.Duration
}

// A step changes the accounts by multiples of the amount.
type step struct {
	payer, payee int
	decides      bool
	canStick     bool
}

var steps = map[string]step{
	"debit":   {payer: -1},
	"refund":  {payer: +1, canStick: true},
	"settle":  {},
	"credit":  {payee: +1, decides: true, canStick: true},
	"revoke":  {payee: -1},
	"reserve": {decides: true},
	"deposit": {payee: +1, canStick: true},
	"release": {},
}

type executor interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
}

func merchantOf(gid string) string {
	merchant, _, _ := strings.Cut(gid, "-")
	return merchant
}

func checkOutage(gid string) error {
	if merchantOf(gid) != stuckMerchant {
		return nil
	}
	var outages int
	if err := db.QueryRow("select count(*) from outage").Scan(&outages); err != nil || outages == 0 {
		return err
	}
	return errors.New("planned outage")
}

// book is deliberately not idempotent: a step that passes the barrier twice leaves two entries.
func book(tx executor, name string, t transfer) error {
	s := steps[name]
	if s.decides {
		time.Sleep(t.Delay)
		if t.Declined {
			return dtmcli.ErrFailure
		}
	}
	account, change := t.From, s.payer*t.Amount
	if s.payee != 0 {
		account, change = t.To, s.payee*t.Amount
	}
	ctx := context.Background()
	if _, err := tx.ExecContext(ctx, "update account set balance = balance + ? where id = ?", change, account); err != nil {
		return err
	}
	_, err := tx.ExecContext(ctx, "insert into entry (gid, step, account, amount) values (?, ?, ?, ?)", t.Gid, name, account, change)
	return err
}

func bookOnce(barrier *dtmcli.BranchBarrier, name string, t transfer) error {
	return barrier.CallWithDB(db, func(tx *sql.Tx) error {
		if err := book(tx, name, t); err != nil || !steps[name].canStick {
			return err
		}
		return checkOutage(t.Gid)
	})
}

// bookXa runs either phase of an XA branch, and avoids two problems that the client has with any coordinator: it reconnects in
// auto-commit mode, and it ignores a commit that arrives before MariaDB has ended the session that prepared the branch.
func bookXa(barrier *dtmcli.BranchBarrier, name string, t transfer, localTransaction func(func(*sql.DB) error) error) error {
	if barrier.Op != "action" {
		if err := checkOutage(barrier.Gid); err != nil {
			return err
		}
	}
	var session int64
	err := localTransaction(func(branch *sql.DB) error {
		ctx := context.Background()
		connection, err := branch.Conn(ctx)
		if err != nil {
			return err
		}
		defer connection.Close()
		if err := connection.QueryRowContext(ctx, "select connection_id() from dual where @@in_transaction").Scan(&session); err != nil {
			return err
		}
		return book(connection, name, t)
	})
	for open := session != 0; open && err == nil; time.Sleep(5 * time.Millisecond) {
		err = db.QueryRow("select count(*) from information_schema.processlist where id = ?", session).Scan(&open)
	}
	return err
}

// serveStep handles a call to the bank, whatever its protocol.
func serveStep(barrier *dtmcli.BranchBarrier, name string, payload []byte, xa func(func(*sql.DB) error) error) error {
	if name == queryPrepared {
		return barrier.QueryPrepared(db)
	}
	var t transfer
	// The second phase of XA has no payload.
	if barrier.TransType != "xa" || barrier.Op == "action" {
		if err := json.Unmarshal(payload, &t); err != nil {
			return err
		}
	}
	if barrier.TransType == "xa" {
		return bookXa(barrier, name, t, xa)
	}
	return bookOnce(barrier, name, t)
}
