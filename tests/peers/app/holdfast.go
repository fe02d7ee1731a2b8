package main

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
)

// A table is a participant of TCC and of Sagas.
type table string

func (t table) Try(ctx context.Context, tx pgx.Tx, id int) (int, error) {
	return id, t.run(ctx, tx, reserve, id)
}
func (t table) Confirm(ctx context.Context, tx pgx.Tx, id int) error {
	return t.run(ctx, tx, confirm, id)
}
func (t table) Cancel(ctx context.Context, tx pgx.Tx, id int) error {
	return t.run(ctx, tx, cancel, id)
}
func (t table) Do(ctx context.Context, tx pgx.Tx, id int) error { return t.run(ctx, tx, take, id) }
func (t table) Compensate(ctx context.Context, tx pgx.Tx, id int) error {
	return t.run(ctx, tx, refund, id)
}

func (t table) run(ctx context.Context, tx pgx.Tx, s statement, ids any) error {
	err := changed(tx.Exec(ctx, s.on(string(t)), ids))
	if errors.Is(err, errRefused) {
		return holdfast.Reject("refused", "nothing is free")
	}
	return err
}

type batchTable struct{ table }

func (t batchTable) Confirm(ctx context.Context, tx pgx.Tx, ids []int) error {
	return t.run(ctx, tx, confirmAll, ids)
}

func (t batchTable) Cancel(ctx context.Context, tx pgx.Tx, ids []int) error {
	return t.run(ctx, tx, cancelAll, ids)
}

func connectHoldfast(ctx context.Context, pool *pgxpool.Pool, name string) (placer, error) {
	client, err := holdfast.NewClient(holdfast.Config{Name: name, Server: "http://127.0.0.1:43210"})
	if err != nil {
		return nil, err
	}
	db, err := holdfastpgx.Open(ctx, client, pool, holdfast.DBConfig{CreateTable: true})
	if err != nil {
		return nil, err
	}
	if name == "holdfast-saga" {
		stock, money := holdfast.NewAction[int](name+"-stock"), holdfast.NewAction[int](name+"-money")
		stock.Serve(db, table("stock"))
		money.Serve(db, table("money"))
		return func(ctx context.Context, o order) error {
			return refusal(client.Saga(stock.Step(o.Item), money.Step(o.Buyer)).Run(ctx))
		}, nil
	}
	stock, money := holdfast.NewBranch[int](name+"-stock"), holdfast.NewBranch[int](name+"-money")
	if name == "holdfast-batches" {
		stock.ServeBatches(db, batchTable{"stock"})
		money.ServeBatches(db, batchTable{"money"})
	} else {
		stock.Serve(db, table("stock"))
		money.Serve(db, table("money"))
	}
	return func(ctx context.Context, o order) error {
		return refusal(client.Run(ctx, func(ctx context.Context) error {
			if _, err := stock.Try(ctx, o.Item); err != nil {
				return err
			}
			_, err := money.Try(ctx, o.Buyer)
			return err
		}))
	}, nil
}

func refusal(err error) error {
	if errors.Is(err, holdfast.ErrRejected) {
		return errRefused
	}
	return err
}
