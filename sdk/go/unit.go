package holdfast

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"holdfast.io/holdfast/internal/fence"
)

// An ending is what has become of an SQL transaction.
type ending int

const (
	rolledBack ending = iota
	committed
	// inDoubt means that the commit has returned an error, which does not prove that it has failed.
	inDoubt
)

// A member is work that follows the commit of an SQL transaction.
type member interface {
	// prepare runs when only the commit itself is left. An error causes a rollback.
	prepare(ctx context.Context) error
	// released runs as soon as the SQL transaction has ended, and must not block.
	released()
	// ended runs after that. The cause is nil after a commit.
	ended(ctx context.Context, how ending, cause error)
}

// A unit is an SQL transaction that has passed the fence: that of an operation, or of a caller with its marker.
type unit struct {
	*unitState
	// turn serializes the statements that the SDK and local Trys run on the connection. The unit that a local Try sees has its own,
	// because that Try already holds its caller's.
	turn *sync.Mutex
}

type unitState struct {
	db      *database
	tx      any
	session fence.Session
	entry   fence.Entry

	mu      sync.Mutex
	closed  bool
	failure error
	members []member
	// required are rows without which the transaction must not commit. A rollback to a savepoint can remove them.
	required []fence.Key
}

// A survival says whether the transaction may commit after a rollback to a savepoint has removed a row.
type survival bool

const (
	mustSurvive survival = true
	mayVanish   survival = false
)

var errUnitEnded = fmt.Errorf("%w: the SQL transaction has ended. Wait for its goroutines, or give them the context of Detach", ErrNoTransaction)

func (u *unit) requireOpen() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.closed {
		return errUnitEnded
	}
	return nil
}

func (u *unit) enlist(m member) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.closed {
		return errUnitEnded
	}
	u.members = append(u.members, m)
	return nil
}

// doom prevents the commit, even if the application ignores the error. A nil cause has no effect.
func (u *unit) doom(cause error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.failure == nil {
		u.failure = cause
	}
}

// pass takes a further call through the fence, within this transaction. It runs the work only after fence.Ran.
func (u *unit) pass(ctx context.Context, key fence.Key, operation fence.Operation, need survival, work func(*unit) error) (result fence.Result, err error) {
	u.turn.Lock()
	defer u.turn.Unlock()
	if err := u.requireOpen(); err != nil {
		return result, err
	}
	// The work may have written a part.
	defer func() { u.doom(err) }()
	entry, err := u.db.table.Enter(ctx, u.session, key, operation)
	if err != nil || entry.Result != fence.Ran {
		return entry.Result, err
	}
	if work != nil {
		if err := work(&unit{u.unitState, new(sync.Mutex)}); err != nil {
			return entry.Result, err
		}
	}
	if need == mustSurvive {
		u.mu.Lock()
		u.required = append(u.required, key)
		u.mu.Unlock()
	}
	return entry.Result, u.db.table.Complete(ctx, u.session, entry)
}

func (u *unit) mark(ctx context.Context, id string, need survival) (fence.Result, error) {
	return u.pass(ctx, fence.MarkerOf(id), fence.Mark, need, nil)
}

// hasRowOf reports whether a Try of the transaction with this ID has run in this unit.
func (u *unit) hasRowOf(id string) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.ContainsFunc(u.required, func(key fence.Key) bool { return key.Gid == id })
}

// run commits if the work succeeds, and rolls back otherwise. It returns nil only after a commit.
func (u *unit) run(ctx context.Context, work func() error) (err error) {
	how := rolledBack
	err = errPanicked
	defer func() {
		if how == rolledBack {
			u.rollBack(ctx, err)
		}
	}()
	if err = work(); err != nil {
		return err
	}
	lingering, stop := linger(ctx)
	defer stop()
	if err = u.prepare(lingering); err != nil {
		return err
	}
	how = committed
	if err = u.session.Commit(lingering); err != nil {
		how = inDoubt
	}
	u.notify(ctx, how, err)
	return err
}

// close waits for a local Try that a goroutine is still running.
func (u *unit) close() error {
	u.turn.Lock()
	defer u.turn.Unlock()
	u.mu.Lock()
	defer u.mu.Unlock()
	u.closed = true
	return u.failure
}

func (u *unit) prepare(ctx context.Context) error {
	if err := u.close(); err != nil {
		return err
	}
	if err := u.db.table.Complete(ctx, u.session, u.entry); err != nil {
		return fmt.Errorf("holdfast: the SQL transaction cannot commit: %w", err)
	}
	for _, key := range u.required {
		has, err := u.db.table.Has(ctx, u.session, key)
		if err == nil && !has {
			err = errors.New("a rollback to a savepoint has removed branch " + key.Branch + " of transaction " + key.Gid)
		}
		if err != nil {
			return fmt.Errorf("holdfast: the SQL transaction cannot commit: %w", err)
		}
	}
	for _, m := range u.members {
		if err := m.prepare(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (u *unit) rollBack(ctx context.Context, cause error) {
	_ = u.close()
	lingering, stop := linger(ctx)
	defer stop()
	// If this fails, the driver discards the connection, which has the same effect.
	_ = u.session.Rollback(lingering)
	u.notify(ctx, rolledBack, cause)
}

func (u *unit) notify(ctx context.Context, how ending, cause error) {
	if len(u.members) == 0 {
		return
	}
	for _, m := range u.members {
		m.released()
	}
	ctx, stop := linger(ctx)
	defer stop()
	// The caller's own transaction comes last, because it waits for its Confirms.
	for _, m := range slices.Backward(u.members) {
		m.ended(ctx, how, cause)
	}
}
