// Quickstart sells tea until none is left.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
)

var Stock = holdfast.NewBranch[string]("stock") // the contract: a name and a payload type
type stock struct{}                             // its participant, in this service or another one

func (stock) Try(ctx context.Context, tx pgx.Tx, item string) (string, error) {
	tag, err := tx.Exec(ctx, "update stock set free = free - 1 where item = $1 and free > 0", item)
	if err == nil && tag.RowsAffected() == 0 {
		err = holdfast.Reject("sold-out", "no %s is left", item)
	}
	return item, err
}
func (stock) Confirm(ctx context.Context, tx pgx.Tx, item string) error {
	_, err := tx.Exec(ctx, "update stock set sold = sold + 1 where item = $1", item)
	return err
}
func (stock) Cancel(ctx context.Context, tx pgx.Tx, item string) error {
	_, err := tx.Exec(ctx, "update stock set free = free + 1 where item = $1", item)
	return err
}
func main() {
	ctx := context.Background()
	pool := must(pgxpool.New(ctx, os.Getenv("DATABASE_URL")))
	client := must(holdfast.NewClient(holdfast.Config{Name: "shop"}))
	defer client.Close()
	db := must(holdfastpgx.Open(ctx, client, pool, holdfast.DBConfig{CreateTable: true}))
	Stock.Serve(db, stock{})

	for number := 1; number <= 3; number++ {
		err := db.Transact(ctx, func(ctx context.Context, tx pgx.Tx) error {
			if _, err := Stock.Try(ctx, "tea"); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, "insert into orders (item) values ('tea')")
			return err // the commit confirms the reservation
		})
		fmt.Println("order", number, "error:", err)
	}
}
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
