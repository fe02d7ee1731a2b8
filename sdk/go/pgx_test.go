package holdfast_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
)

func TestPgxTransactionsBehaveAsUsual(t *testing.T) {
	for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
		t.Run(mode, func(t *testing.T) {
			s, ctx := newService(t, pgxDriver), t.Context()
			config := must(pgxpool.ParseConfig(s.source))
			config.ConnConfig.DefaultQueryExecMode = must(pgx.ParseConfig("default_query_exec_mode=" + mode)).DefaultQueryExecMode
			pool := must(pgxpool.NewWithConfig(ctx, config))
			defer pool.Close()
			db := must(holdfastpgx.Open(ctx, s.client, pool, holdfast.DBConfig{Table: "public.second_fence", CreateTable: true}))

			var ended, nested pgx.Tx
			is(t, db.Transact(ctx, func(ctx context.Context, tx pgx.Tx) error {
				defer tx.Rollback(ctx)
				var level string
				is(t, tx.QueryRow(ctx, "show transaction_isolation").Scan(&level), nil)
				equal(t, level, "repeatable read")
				must(tx.CopyFrom(ctx, pgx.Identifier{"orders"}, []string{"id"}, pgx.CopyFromRows([][]any{{1}, {2}})))
				mentions(t, pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error {
					_, err := tx.Exec(ctx, "insert into orders values (3), (1)")
					return err
				}), "duplicate key")
				objects := tx.LargeObjects()
				must(objects.Create(ctx, 0))
				mentions(t, tx.Commit(ctx), "return nil to commit")
				ended, nested = tx, must(tx.Begin(ctx))
				return nil
			}, holdfast.WithIsolation(sql.LevelRepeatableRead)), nil)

			for _, tx := range []pgx.Tx{ended, nested} {
				_, err := tx.Exec(ctx, "delete from orders")
				is(t, err, pgx.ErrTxClosed)
				is(t, tx.QueryRow(ctx, "delete from orders").Scan(), pgx.ErrTxClosed)
			}
			equal(t, s.orders(), "2")
			equal(t, pool.Stat().NewConnsCount(), 1)
		})
	}
}
