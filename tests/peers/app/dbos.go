package main

import (
	"context"
	"log/slog"

	"github.com/dbos-inc/dbos-transact-golang/dbos"
	"github.com/jackc/pgx/v5/pgxpool"
)

// connectDBOS uses one pool for the system tables and the business tables. A step and its checkpoint then share a commit.
func connectDBOS(ctx context.Context, pool *pgxpool.Pool, body flow) (placer, error) {
	runtime, err := dbos.NewContext(ctx, dbos.Config{AppName: "orders", ApplicationVersion: "1", SystemDBPool: pool, Logger: slog.Default()})
	if err != nil {
		return nil, err
	}
	source, err := dbos.NewDataSource(runtime, pool)
	if err != nil {
		return nil, err
	}
	workflow := func(ctx dbos.Context, o order) (bool, error) {
		return accepted(body(o, func(sql string, id int) error {
			return refusedUnless(dbos.RunAsTransaction(ctx, source, func(ctx context.Context, tx dbos.Tx) (bool, error) {
				result, err := tx.Exec(ctx, sql, id)
				if err != nil {
					return false, err
				}
				count, err := result.RowsAffected()
				return count > 0, err
			}, dbos.WithStepName("update"), dbos.WithStepMaxRetries(10)))
		}))
	}
	dbos.RegisterWorkflow(runtime, workflow)
	return func(_ context.Context, o order) error {
		handle, err := dbos.RunWorkflow(runtime, workflow, o)
		if err != nil {
			return err
		}
		return refusedUnless(handle.GetResult())
	}, dbos.Launch(runtime)
}
