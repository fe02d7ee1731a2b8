// Package holdfastpgx connects a pgx pool to Holdfast.
package holdfastpgx

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"holdfast.io/holdfast"
)

var levels = map[sql.IsolationLevel]pgx.TxIsoLevel{
	sql.LevelDefault:         "",
	sql.LevelReadUncommitted: pgx.ReadUncommitted,
	sql.LevelReadCommitted:   pgx.ReadCommitted,
	sql.LevelRepeatableRead:  pgx.RepeatableRead,
	sql.LevelSerializable:    pgx.Serializable,
}

var errManaged = errors.New("holdfast: Holdfast ends this transaction; return nil to commit, or an error to roll back")

// Open is [holdfast.Open] for pgx. The Commit and Rollback methods of its transactions only return an error. Those of nested
// transactions work as usual.
func Open(ctx context.Context, client *holdfast.Client, pool *pgxpool.Pool, config holdfast.DBConfig) (*holdfast.DB[pgx.Tx], error) {
	return holdfast.Open(ctx, client, func(ctx context.Context, isolation sql.IsolationLevel) (pgx.Tx, holdfast.Session, error) {
		level, ok := levels[isolation]
		if !ok {
			return nil, nil, fmt.Errorf("PostgreSQL has no isolation level %v", isolation)
		}
		tx, err := pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: level})
		return managedTx{tx}, session{tx}, err
	}, config)
}

type managedTx struct {
	pgx.Tx
}

func (managedTx) Commit(context.Context) error {
	return errManaged
}

func (managedTx) Rollback(context.Context) error {
	return errManaged
}

type session struct {
	pgx.Tx
}

func (s session) Exec(ctx context.Context, query string, args ...any) (int64, error) {
	tag, err := s.Tx.Exec(ctx, query, args...)
	return tag.RowsAffected(), err
}

func (s session) Query(ctx context.Context, each func(holdfast.Row) error, query string, args ...any) error {
	rows, err := s.Tx.Query(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := each(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

// Commit also detects a transaction that a statement has ended. PostgreSQL would acknowledge its commit with a warning.
func (s session) Commit(ctx context.Context) error {
	if s.Conn().PgConn().TxStatus() == 'I' {
		_ = s.Tx.Rollback(ctx)
		return errors.New("a statement has ended the transaction")
	}
	return s.Tx.Commit(ctx)
}
