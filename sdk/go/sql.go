package holdfast

import (
	"context"
	"database/sql"
)

// OpenSQL is [Open] for database/sql. For PostgreSQL, use the driver of pgx or lib/pq: both report a commit that the server has turned
// into a rollback.
func OpenSQL(ctx context.Context, client *Client, db *sql.DB, config DBConfig) (*DB[*sql.Tx], error) {
	return Open(ctx, client, func(ctx context.Context, isolation sql.IsolationLevel) (*sql.Tx, Session, error) {
		// database/sql rolls back when this context ends, even between the last statement and the commit.
		lifetime, abort := context.WithCancel(context.WithoutCancel(ctx))
		defer context.AfterFunc(ctx, abort)()
		tx, err := db.BeginTx(lifetime, &sql.TxOptions{Isolation: isolation})
		if err != nil {
			abort()
			if ctx.Err() != nil {
				err = ctx.Err()
			}
			return nil, nil, err
		}
		return tx, sqlSession{tx, abort}, nil
	}, config)
}

type sqlSession struct {
	tx    *sql.Tx
	abort context.CancelFunc
}

func (s sqlSession) Exec(ctx context.Context, query string, args ...any) (int64, error) {
	result, err := s.tx.ExecContext(ctx, query, args...)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (s sqlSession) Query(ctx context.Context, each func(Row) error, query string, args ...any) error {
	rows, err := s.tx.QueryContext(ctx, query, args...)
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

func (s sqlSession) Commit(ctx context.Context) error {
	defer s.abort()
	defer context.AfterFunc(ctx, s.abort)()
	return s.tx.Commit()
}

func (s sqlSession) Rollback(ctx context.Context) error {
	defer s.abort()
	defer context.AfterFunc(ctx, s.abort)()
	return s.tx.Rollback()
}
