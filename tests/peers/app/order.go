package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A statement changes one row of the table whose name replaces %s.
type statement string

const (
	reserve statement = "update %s set free = free - 1, held = held + 1 where id = $1 and free > 0"
	confirm statement = "update %s set held = held - 1, used = used + 1 where id = $1"
	cancel  statement = "update %s set held = held - 1, free = free + 1 where id = $1"
	take    statement = "update %s set free = free - 1, used = used + 1 where id = $1 and free > 0"
	refund  statement = "update %s set used = used - 1, free = free + 1 where id = $1"

	// These take an array of ids, which may repeat.
	confirmAll statement = "update %s set held = held - n, used = used + n" + fromCounts
	cancelAll  statement = "update %s set held = held - n, free = free + n" + fromCounts
	fromCounts           = " from (select i, count(*) n from unnest($1::int[]) i group by i order by i) counts where id = i"
)

var errRefused = errors.New("nothing is free")

func (s statement) on(table string) string { return fmt.Sprintf(string(s), table) }

// A step commits one statement, and returns errRefused if it has changed no row.
type step func(sql string, id int) error

// A flow is an order as the body of a workflow.
type flow func(order, step) error

func reserveAndConfirm(o order, run step) error {
	if err := both(o, run, reserve, cancel); err != nil {
		return err
	}
	if err := run(confirm.on("stock"), o.Item); err != nil {
		return err
	}
	return run(confirm.on("money"), o.Buyer)
}

func takeAtOnce(o order, run step) error { return both(o, run, take, refund) }

// both applies a statement to the stock and the money, and reverts the first if the second is refused.
func both(o order, run step, apply, revert statement) error {
	if err := run(apply.on("stock"), o.Item); err != nil {
		return err
	}
	err := run(apply.on("money"), o.Buyer)
	if errors.Is(err, errRefused) {
		if err := run(revert.on("stock"), o.Item); err != nil {
			return err
		}
	}
	return err
}

func changed(tag pgconn.CommandTag, err error) error {
	if err == nil && tag.RowsAffected() == 0 {
		return errRefused
	}
	return err
}

// refusedUnless and accepted convert a refusal to a result and back, because a journal does not keep the identity of an error.
func refusedUnless(ok bool, err error) error {
	if err == nil && !ok {
		return errRefused
	}
	return err
}

func accepted(err error) (bool, error) {
	if errors.Is(err, errRefused) {
		return false, nil
	}
	return err == nil, err
}

func baseline(pool *pgxpool.Pool) placer {
	return func(ctx context.Context, o order) error {
		return reserveAndConfirm(o, func(sql string, id int) error {
			return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return changed(tx.Exec(ctx, sql, id)) })
		})
	}
}

func autocommit(pool *pgxpool.Pool) placer {
	return func(ctx context.Context, o order) error {
		return reserveAndConfirm(o, func(sql string, id int) error { return changed(pool.Exec(ctx, sql, id)) })
	}
}
