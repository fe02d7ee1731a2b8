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

var beginStatements = map[sql.IsolationLevel]string{
	sql.LevelDefault:         "begin",
	sql.LevelReadUncommitted: "begin isolation level read uncommitted",
	sql.LevelReadCommitted:   "begin isolation level read committed",
	sql.LevelRepeatableRead:  "begin isolation level repeatable read",
	sql.LevelSerializable:    "begin isolation level serializable",
}

// Open is [holdfast.Open] for pgx. The Commit and Rollback methods of its transactions only return an error. Those of nested
// transactions work as usual.
func Open(ctx context.Context, client *holdfast.Client, pool *pgxpool.Pool, config holdfast.DBConfig) (*holdfast.DB[pgx.Tx], error) {
	closed, err := pool.Begin(ctx)
	if err != nil {
		return nil, fmt.Errorf("holdfast: the database cannot be opened: %w", err)
	}
	_ = closed.Rollback(ctx)
	return holdfast.Open(ctx, client, func(ctx context.Context, isolation sql.IsolationLevel) (pgx.Tx, holdfast.Session, error) {
		begin, ok := beginStatements[isolation]
		if !ok {
			return nil, nil, fmt.Errorf("PostgreSQL has no isolation level %v", isolation)
		}
		conn, err := pool.Acquire(ctx)
		if err != nil {
			return nil, nil, err
		}
		tx, err := newManagedTx(ctx, conn.Conn())
		if err != nil {
			conn.Release()
			return nil, nil, err
		}
		return tx, &session{conn: conn, tx: tx, closed: closed, begin: begin}, nil
	}, config)
}

// A session sends its BEGIN together with its first statement, which is always the SDK's. That saves one of the four round trips of
// a typical operation.
type session struct {
	conn *pgxpool.Conn
	tx   *managedTx
	// closed replaces the handle of tx at the end.
	closed pgx.Tx
	// begin is empty once it is sent.
	begin string
}

func (s *session) Exec(ctx context.Context, query string, args ...any) (changed int64, err error) {
	err = s.run(ctx, query, args, func(rows pgx.Rows) error {
		rows.Close()
		changed = rows.CommandTag().RowsAffected()
		return nil
	})
	return changed, err
}

func (s *session) Query(ctx context.Context, each func(holdfast.Row) error, query string, args ...any) error {
	return s.run(ctx, query, args, func(rows pgx.Rows) (err error) {
		for err == nil && rows.Next() {
			err = each(rows)
		}
		return err
	})
}

func (s *session) run(ctx context.Context, query string, args []any, read func(pgx.Rows) error) error {
	var batch pgx.Batch
	if s.begin != "" {
		batch.Queue(s.begin)
		s.begin = ""
	}
	batch.Queue(query, args...).Query(read)
	return s.conn.SendBatch(ctx, &batch).Close()
}

func (s *session) Commit(ctx context.Context) error {
	defer s.release(ctx)
	// PostgreSQL would acknowledge the commit with a warning.
	if !s.isInTransaction() {
		return errors.New("a statement has ended the transaction")
	}
	tag, err := s.conn.Exec(ctx, "commit")
	if err == nil && tag.String() == "ROLLBACK" {
		return pgx.ErrTxCommitRollback
	}
	return err
}

func (s *session) Rollback(ctx context.Context) (err error) {
	defer s.release(ctx)
	if s.isInTransaction() {
		_, err = s.conn.Exec(ctx, "rollback")
	}
	return err
}

func (s *session) isInTransaction() bool {
	return s.conn.Conn().PgConn().TxStatus() != 'I'
}

// release relies on the pool to close a connection that is still in a transaction.
func (s *session) release(ctx context.Context) {
	s.tx.close(ctx, s.closed)
	s.conn.Release()
}
