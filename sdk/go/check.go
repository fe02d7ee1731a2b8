package holdfast

import (
	"context"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	// commitCheck is the branch that tells whether the SQL transaction of a caller has committed. It is the first step of each
	// message, and the callback of a prepared TCC. Any instance with that database can answer.
	commitCheck = "holdfast-commit"
	// A process that ends waits this long for the checks of its last messages, because it may be the only instance.
	uncheckedLimit = 2 * time.Second
)

func (d *database) checkAddress() string {
	return "branch:" + commitCheck + "@" + d.id
}

func (d *database) checkCommit(ctx context.Context, c call) error {
	if c.operation == fence.Compensate {
		// What has committed stays.
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	d.committing.await(ctx, c.Gid)
	hasCommitted, err := d.hasCommitted(ctx, c.Gid)
	switch {
	case err != nil && ctx.Err() != nil:
		// The transaction is still open.
		return Ongoing(time.Second)
	case err != nil:
		d.client.config.Logger.WarnContext(ctx, "Cannot determine whether an SQL transaction has committed", "gid", c.Gid, "error", err)
		return err
	}
	d.client.unchecked.remove(c.Gid)
	if !hasCommitted {
		return Reject("rolled_back", "its database transaction was rolled back")
	}
	return nil
}

// hasCommitted waits for the transaction that holds the marker. If there is none, it leaves a row that keeps a marker from ever
// committing.
func (d *database) hasCommitted(ctx context.Context, id string) (bool, error) {
	result, err := d.pass(ctx, fence.MarkerOf(id), fence.Check, nil)
	if err != nil {
		return false, err
	}
	return result == fence.AlreadyDone, fenceError(result)
}

// committing contains the markers whose transactions are about to end in this process. Their checks wait without a connection.
type committing struct {
	ids sync.Map
}

func (c *committing) open(id string) {
	c.ids.LoadOrStore(id, make(chan struct{}))
}

func (c *committing) close(id string) {
	if ended, ok := c.ids.LoadAndDelete(id); ok {
		close(ended.(chan struct{}))
	}
}

func (c *committing) await(ctx context.Context, id string) {
	if ended, ok := c.ids.Load(id); ok {
		select {
		case <-ended.(chan struct{}):
		case <-ctx.Done():
		}
	}
}

// uncheckedMessages contains the recent messages of this process for which it has not answered a check.
type uncheckedMessages struct {
	ids sync.Map
}

func (u *uncheckedMessages) add(id string) {
	u.ids.Store(id, nil)
	time.AfterFunc(uncheckedLimit, func() { u.remove(id) })
}

func (u *uncheckedMessages) remove(id string) {
	u.ids.Delete(id)
}

func (u *uncheckedMessages) await(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, uncheckedLimit)
	defer cancel()
	for !u.isEmpty() && tasks.Sleep(ctx, 10*time.Millisecond) {
	}
}

func (u *uncheckedMessages) isEmpty() bool {
	for range u.ids.Range {
		return false
	}
	return true
}
