package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
)

const (
	benchmarkRows = 10_000
	poolSize      = 16
	rounds        = 5
	roundTime     = 2 * time.Second
	// The coordinator's JIT compiler needs this many.
	warmUpOrders = 40_000
)

// An order reserves in the tables stock and money, which belong to two other services, and saves a row of its own. It ends when
// everything is confirmed.
var statements = map[string]string{
	"stock/try":      "update stock set free = free - 1, held = held + 1 where id = $1",
	"stock/confirm":  "update stock set held = held - 1, sold = sold + 1 where id = $1",
	"stock/cancel":   "update stock set held = held - 1, free = free + 1 where id = $1",
	"money/try":      "update money set free = free - 1, held = held + 1 where id = $1",
	"money/confirm":  "update money set held = held - 1, sold = sold + 1 where id = $1",
	"money/cancel":   "update money set held = held - 1, free = free + 1 where id = $1",
	"orders/try":     "insert into orders values ($1, 'pending')",
	"orders/confirm": "update orders set state = 'placed' where id = $1",
	"orders/cancel":  "delete from orders where id = $1",
}

// A contestant places one order. With an order ID of zero, it saves no row of its own.
type contestant struct {
	name  string
	place func(ctx context.Context, orderID, item, account int64) error
}

// runBenchmark compares the SDK with dtm. Its arguments are a database, and NAME,HTTP-URL,GRPC-ADDRESS for each dtm server.
func runBenchmark(ctx context.Context, arguments []string) {
	admin := must(pgxpool.New(ctx, arguments[0]))
	for _, table := range []string{"stock", "money"} {
		must(admin.Exec(ctx, fmt.Sprintf("create table %[1]s (id bigint primary key, free int, held int, sold int) with (fillfactor = 50);"+
			"insert into %[1]s select n, 1000000, 0, 0 from generate_series(0, %d) n; analyze %[1]s", table, benchmarkRows)))
	}
	must(admin.Exec(ctx, "create table orders (id bigint primary key, state text)"))
	contestants := append([]contestant{withHoldfast(ctx, arguments[0])}, withDtm(arguments[0], arguments[1:])...)

	var l load
	for round := 0; l.orders.Load() < warmUpOrders; round++ {
		l.measure(ctx, contestants[0], 32, round%2 == 0, roundTime)
	}
	for _, savesRow := range []bool{true, false} {
		for _, callers := range []int{32, 1} {
			rates := make([][]float64, len(contestants))
			for range rounds {
				for index, each := range contestants {
					rates[index] = append(rates[index], l.measure(ctx, each, callers, savesRow, roundTime))
				}
			}
			var cells []string
			for index, each := range contestants {
				ratios := make([]float64, rounds)
				for round := range ratios {
					ratios[round] = rates[0][round] / rates[index][round]
				}
				cells = append(cells, fmt.Sprintf("%s %.0f/s (%.2f)", each.name, median(rates[index]), median(ratios)))
			}
			fmt.Printf("own row %v, %d callers: %s\n", savesRow, callers, strings.Join(cells, "; "))
		}
	}

	var got [4]int64
	check(admin.QueryRow(ctx, "select (select sum(sold) from stock), (select sum(sold) from money), (select count(*) from orders where state = 'placed'),"+
		"(select sum(held) from stock) + (select sum(held) from money)").Scan(&got[0], &got[1], &got[2], &got[3]))
	if want := [4]int64{l.orders.Load(), l.orders.Load(), l.rows.Load(), 0}; got != want {
		panic(fmt.Sprint("the tables have ", got, " instead of ", want))
	}
}

type load struct {
	orders, rows atomic.Int64
}

// measure returns the orders per second.
func (l *load) measure(ctx context.Context, c contestant, callers int, savesRow bool, duration time.Duration) float64 {
	before, began := l.orders.Load(), time.Now()
	var running sync.WaitGroup
	for range callers {
		running.Go(func() {
			for time.Since(began) < duration {
				var orderID int64
				if savesRow {
					orderID = l.rows.Add(1)
				}
				check(c.place(ctx, orderID, rand.Int64N(benchmarkRows), rand.Int64N(benchmarkRows)))
				l.orders.Add(1)
			}
		})
	}
	running.Wait()
	return float64(l.orders.Load()-before) / time.Since(began).Seconds()
}

func median(values []float64) float64 {
	return slices.Sorted(slices.Values(values))[len(values)/2]
}

// withHoldfast gives each service its own client and pool, so that every Try passes through the coordinator.
func withHoldfast(ctx context.Context, database string) contestant {
	open := func(name string) (*holdfast.Client, *holdfast.DB[pgx.Tx]) {
		config := must(pgxpool.ParseConfig(database))
		config.MaxConns = poolSize
		client := connect(ctx, name)
		return client, must(holdfastpgx.Open(ctx, client, must(pgxpool.NewWithConfig(ctx, config)), holdfast.DBConfig{CreateTable: true}))
	}
	serve := func(name string) holdfast.Branch[int64, int64] {
		_, db := open(name)
		branch := holdfast.NewBranch[int64](name)
		branch.Serve(db, counters(name))
		return branch
	}
	stock, money := serve("stock"), serve("money")
	client, db := open("orders")
	wait := holdfast.WithWait(30 * time.Second)

	return contestant{"Holdfast", func(ctx context.Context, orderID, item, account int64) error {
		reserve := func(ctx context.Context) error {
			if _, err := stock.Try(ctx, item); err != nil {
				return err
			}
			_, err := money.Try(ctx, account)
			return err
		}
		if orderID == 0 {
			return client.Run(ctx, reserve, wait)
		}
		return db.Transact(ctx, func(ctx context.Context, tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, "insert into orders values ($1, 'placed')", orderID); err != nil {
				return err
			}
			return reserve(ctx)
		}, wait)
	}}
}

// counters is the participant for the table of this name.
type counters string

func (c counters) run(ctx context.Context, tx pgx.Tx, operation string, id int64) error {
	_, err := tx.Exec(ctx, statements[string(c)+"/"+operation], id)
	return err
}

func (c counters) Try(ctx context.Context, tx pgx.Tx, id int64) (int64, error) {
	return id, c.run(ctx, tx, "try", id)
}

func (c counters) Confirm(ctx context.Context, tx pgx.Tx, id int64) error {
	return c.run(ctx, tx, "confirm", id)
}

func (c counters) Cancel(ctx context.Context, tx pgx.Tx, id int64) error {
	return c.run(ctx, tx, "cancel", id)
}
