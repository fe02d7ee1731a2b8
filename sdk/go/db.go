package holdfast

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/worker"
)

// Concurrent calls for one branch can deadlock or fail to serialize before their business logic starts.
const enterAttempts = 10

// A DB is a PostgreSQL, MySQL or MariaDB database with a fence table. Tx is the type in which your code receives its transactions.
// Open each database once: it is safe for concurrent use.
type DB[Tx any] struct {
	core *database
	view txView[Tx]
}

// A txView converts the transaction of the driver.
type txView[Tx any] func(ctx context.Context, tx any) Tx

// DBConfig configures a [DB]. Every field is optional.
type DBConfig struct {
	// Table is the name of the fence table. The default is holdfast_fence.
	Table string
	// CreateTable creates the table if it is missing. Otherwise the error contains the statement for your migrations.
	CreateTable bool
	// Keep is how long the rows of finished branches remain. It must exceed the time for which a call can be delayed or a request
	// retried. The default is 30 days.
	Keep time.Duration
}

// A Driver begins an SQL transaction. The context applies only until it returns.
type Driver[Tx any] func(ctx context.Context, isolation sql.IsolationLevel) (Tx, Session, error)

type (
	// A Session is the SDK's access to the transaction of a [Driver].
	Session = fence.Session
	// A Row is the current row of a [Session]'s query.
	Row = fence.Row
)

// Open connects a database through any driver; use [OpenSQL] or the package holdfastpgx. From then on, this process answers the
// coordinator's commit checks for that database, and deletes its expired fence rows.
func Open[Tx any](ctx context.Context, client *Client, driver Driver[Tx], config DBConfig) (*DB[Tx], error) {
	d := &database{client: client, keep: cmp.Or(config.Keep, 30*24*time.Hour)}
	if d.keep < time.Minute {
		return nil, fmt.Errorf("holdfast: DBConfig.Keep is %v; allowed: at least 1m", d.keep)
	}
	d.begin = func(ctx context.Context, isolation sql.IsolationLevel) (any, Session, error) {
		return driver(ctx, isolation)
	}
	if err := d.findTable(ctx, config); err != nil {
		return nil, fmt.Errorf("holdfast: %w", err)
	}
	d.worker = client.newWorker(d)
	d.worker.Offer(&rpc.OfferedBranch{Name: commitCheck, Fence: d.id})
	client.tasks.Go(d.cleanRegularly)
	return &DB[Tx]{d, func(_ context.Context, tx any) Tx { return tx.(Tx) }}, nil
}

// Map returns the same database with another type for its transactions, such as that of an ORM or of sqlc.
func (db *DB[Tx]) Map[U any](convert func(ctx context.Context, tx Tx) U) *DB[U] {
	return &DB[U]{db.core, func(ctx context.Context, tx any) U { return convert(ctx, db.view(ctx, tx)) }}
}

// A database is a DB without the type of its transactions.
type database struct {
	client *Client
	begin  Driver[any]
	table  *fence.Table
	// id identifies the fence table.
	id         string
	keep       time.Duration
	worker     *worker.Worker
	committing committing
}

func (d *database) findTable(ctx context.Context, config DBConfig) error {
	err := d.inSession(ctx, func(s Session) (err error) {
		d.table, err = fence.NewTable(ctx, s, cmp.Or(config.Table, "holdfast_fence"))
		if err == nil && config.CreateTable {
			_, err = s.Exec(ctx, d.table.CreateSQL())
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("the database cannot be opened: %w", err)
	}
	err = d.inSession(ctx, func(s Session) (err error) {
		d.id, err = d.table.ID(ctx, s)
		return err
	})
	if err != nil {
		return fmt.Errorf("the fence table cannot be used: %w\nIf it is missing, set DBConfig.CreateTable, or run:\n%s", err, d.table.CreateSQL())
	}
	return nil
}

// inSession runs statements of the SDK alone.
func (d *database) inSession(ctx context.Context, work func(Session) error) error {
	_, s, err := d.begin(ctx, sql.LevelDefault)
	if err != nil {
		return err
	}
	if err := work(s); err != nil {
		_ = s.Rollback(ctx)
		return err
	}
	return s.Commit(ctx)
}

// enter begins an SQL transaction with the fence row of a call. Unless it fails, the caller must end the unit.
func (d *database) enter(ctx context.Context, isolation sql.IsolationLevel, key fence.Key, operation fence.Operation) (*unit, fence.Result, error) {
	for attempt := 1; ; attempt++ {
		tx, session, err := d.begin(ctx, cmp.Or(isolation, d.table.Isolation))
		if err != nil {
			return nil, 0, err
		}
		u := &unit{&unitState{db: d, tx: tx, session: session}, new(sync.Mutex)}
		if u.entry, err = d.table.Enter(ctx, session, key, operation); err == nil {
			return u, u.entry.Result, nil
		}
		u.rollBack(ctx, err)
		if attempt == enterAttempts || ctx.Err() != nil {
			return nil, 0, err
		}
	}
}

// enterBatch is enter for several calls. It makes one attempt, because they can be delivered singly.
func (d *database) enterBatch(ctx context.Context, keys []fence.Key, operation fence.Operation) (*unit, error) {
	tx, session, err := d.begin(ctx, d.table.Isolation)
	if err != nil {
		return nil, err
	}
	u := &unit{&unitState{db: d, tx: tx, session: session}, new(sync.Mutex)}
	if u.entry, err = d.table.EnterBatch(ctx, session, keys, operation); err != nil {
		u.rollBack(ctx, err)
		return nil, err
	}
	return u, nil
}

// pass takes a call through the fence in a transaction of its own. It runs the work only after fence.Ran.
func (d *database) pass(ctx context.Context, key fence.Key, operation fence.Operation, work func(*unit) error) (fence.Result, error) {
	u, result, err := d.enter(ctx, sql.LevelDefault, key, operation)
	if err != nil {
		return result, err
	}
	return result, u.run(ctx, func() error {
		if result != fence.Ran || work == nil {
			return nil
		}
		return work(u)
	})
}
