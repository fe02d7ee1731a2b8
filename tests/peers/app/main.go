// Command app places orders with one contender, as the driver tells it. README.md describes the protocol.
//
//	app CONTENDER DATABASE_URL PORT
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	rows     = 10_000
	poolSize = 16
)

type order struct{ Item, Buyer int }

// A placer returns nil only if the order is confirmed.
type placer func(context.Context, order) error

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: app CONTENDER DATABASE_URL PORT")
	}
	ctx := context.Background()
	place, err := connect(ctx, os.Args[1], os.Args[2], os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var callers, first int
		if _, err := fmt.Sscanf(input.Text(), "start %d %d", &callers, &first); err != nil {
			log.Fatal(err)
		}
		load(ctx, place, callers, first, func() { input.Scan() })
	}
}

func connect(ctx context.Context, name, url, port string) (placer, error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	config.MaxConns = poolSize
	if name == "dbos" || name == "dbos-saga" {
		config.MaxConns++ // DBOS keeps one connection for notifications.
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	switch name {
	case "baseline-go":
		return baseline(pool), nil
	case "autocommit-go":
		return autocommit(pool), nil
	case "holdfast-go", "holdfast-batches", "holdfast-saga":
		return connectHoldfast(ctx, pool, name)
	case "restate":
		return connectRestate(ctx, pool, "Orders", port, reserveAndConfirm)
	case "restate-saga":
		return connectRestate(ctx, pool, "Sagas", port, takeAtOnce)
	case "dbos":
		return connectDBOS(ctx, pool, reserveAndConfirm)
	case "dbos-saga":
		return connectDBOS(ctx, pool, takeAtOnce)
	}
	return nil, fmt.Errorf("unknown contender %q", name)
}

// load places orders until awaitStop returns. If first is positive, each order has its own rows and is reported.
func load(ctx context.Context, place placer, callers, first int, awaitStop func()) {
	var (
		stopped       atomic.Bool
		begun, failed atomic.Int64
		group         sync.WaitGroup
	)
	latencies := make([][]time.Duration, callers)
	for caller := range callers {
		group.Go(func() {
			for !stopped.Load() {
				next := order{1 + rand.IntN(rows), 1 + rand.IntN(rows)}
				if first > 0 {
					id := first + int(begun.Add(1)) - 1
					next = order{id, id}
					fmt.Println("begun", id)
				}
				start := time.Now()
				switch err := place(ctx, next); {
				case err == nil:
					latencies[caller] = append(latencies[caller], time.Since(start))
					if first > 0 {
						fmt.Println("acknowledged", next.Item)
					}
				case !errors.Is(err, errRefused):
					failed.Add(1)
					log.Print(err)
					time.Sleep(100 * time.Millisecond)
				}
			}
		})
	}
	awaitStop()
	stopped.Store(true)
	group.Wait()
	var median time.Duration
	if all := slices.Concat(latencies...); len(all) > 0 {
		slices.Sort(all)
		median = all[len(all)/2]
	}
	fmt.Println("stopped", median.Microseconds(), failed.Load())
}
