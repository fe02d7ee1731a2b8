// Command driver starts the servers and applications, and measures them. The script ../run prepares its directory and environment.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

const database = "127.0.0.1:43200/"

type contender struct {
	name     string
	server   string // Empty without a coordinator.
	baseline string
	class    string // Empty for Go.
}

var contenders = []contender{
	{"baseline-go", "", "baseline-go", ""},
	{"autocommit-go", "", "baseline-go", ""},
	{"holdfast-go", "holdfast", "baseline-go", ""},
	{"holdfast-batches", "holdfast", "baseline-go", ""},
	{"restate", "restate", "baseline-go", ""},
	{"dbos", "", "baseline-go", ""},
	{"holdfast-saga", "holdfast", "baseline-go", ""},
	{"restate-saga", "restate", "baseline-go", ""},
	{"dbos-saga", "", "baseline-go", ""},
	{"baseline-java", "", "baseline-java", "Orders"},
	{"holdfast-java", "holdfast", "baseline-java", "HoldfastOrders"},
	{"seata", "seata", "baseline-java", "SeataOrders"},
}

// A side is a contender with its own database and its running processes.
type side struct {
	contender
	port        int
	db          *pgx.Conn
	app         *application
	coordinator *process
}

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: driver speed|kills CONTENDER...")
	}
	var sides []*side
	for _, name := range os.Args[2:] {
		index := slices.IndexFunc(contenders, func(c contender) bool { return c.name == name })
		if index < 0 {
			log.Fatalf("unknown contender %q", name)
		}
		sides = append(sides, &side{contender: contenders[index], port: 43300 + index})
	}
	if os.Args[1] == "speed" {
		measureSpeed(sides)
		return
	}
	correct := true
	for _, s := range sides {
		correct = measureKills(s) && correct
	}
	if !correct {
		os.Exit(1)
	}
}

// must ends the run after a failure of the harness. The kernel then kills all processes of its PID namespace.
func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func await(what string, condition func() bool) {
	for start := time.Now(); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Since(start) > 3*time.Minute {
			log.Fatalf("no %s within three minutes", what)
		}
	}
}

func (s *side) createDatabase(rows int) {
	ctx := context.Background()
	admin := must(pgx.Connect(ctx, "postgres://orders@"+database+"postgres"))
	defer admin.Close(ctx)
	must(admin.Exec(ctx, "create database "+pgx.Identifier{s.name}.Sanitize()))
	s.db = must(pgx.Connect(ctx, "postgres://orders@"+database+s.name))
	for _, table := range []string{"stock", "money"} {
		s.exec(fmt.Sprintf(`create table %[1]s (id int primary key, free int, held int, used int) with (fillfactor = 50);
			insert into %[1]s select i, 1000000, 0, 0 from generate_series(1, %d) i; analyze %[1]s`, table, rows))
	}
}

func (s *side) exec(sql string, args ...any) { must(s.db.Exec(context.Background(), sql, args...)) }

func (s *side) query[T any](sql string, args ...any) T {
	return must(pgx.CollectExactlyOneRow(must(s.db.Query(context.Background(), sql, args...)), pgx.RowToStructByPos[T]))
}
