package holdfastpgx

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"
)

// The key of a connection's handle in its custom data.
const handleKey = "holdfast.io/holdfast"

var errManaged = errors.New("holdfast: Holdfast ends this transaction; return nil to commit, or an error to roll back")

// newHandle returns a pgx.Tx that neither begins nor ends a transaction.
func newHandle(ctx context.Context, conn *pgx.Conn) (pgx.Tx, error) {
	const nothing = "-- holdfast"
	return conn.BeginTx(ctx, pgx.TxOptions{BeginQuery: nothing, CommitQuery: nothing})
}

// A managedTx is the application's view of the transaction of a session. pgx needs a round trip to create a Tx, so the transactions of
// one connection use the same handle in turn.
type managedTx struct {
	pgx.Tx
	// hasLeaked is true if a value that the application may keep refers to the handle.
	hasLeaked bool
}

func newManagedTx(ctx context.Context, conn *pgx.Conn) (_ *managedTx, err error) {
	handle, ok := conn.PgConn().CustomData()[handleKey].(pgx.Tx)
	if !ok {
		if handle, err = newHandle(ctx, conn); err != nil {
			return nil, err
		}
		conn.PgConn().CustomData()[handleKey] = handle
	}
	return &managedTx{Tx: handle}, nil
}

// close keeps this transaction and its nested ones from the next user of the connection.
func (t *managedTx) close(ctx context.Context, closed pgx.Tx) {
	if t.hasLeaked {
		delete(t.Conn().PgConn().CustomData(), handleKey)
		_ = t.Tx.Commit(ctx)
	}
	t.Tx = closed
}

func (t *managedTx) Begin(ctx context.Context) (pgx.Tx, error) {
	t.hasLeaked = true
	return t.Tx.Begin(ctx)
}

func (t *managedTx) LargeObjects() pgx.LargeObjects {
	t.hasLeaked = true
	return t.Tx.LargeObjects()
}

func (t *managedTx) Commit(context.Context) error {
	return errManaged
}

func (t *managedTx) Rollback(context.Context) error {
	return errManaged
}
