package holdfast

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/fence"
)

const (
	batchSize = 64
	// After this time a batch no longer delays the next one: it may wait for a lock that the next one does not need.
	slowBatch = 250 * time.Millisecond
	// Batches that fail waste about a tenth of the time at most.
	pauseFactor    = 10
	maxPause       = time.Minute
	reportInterval = 10 * time.Minute
)

var errLeaseEnded = errors.New("the lease of the call ended while it waited")

// A batcher forms the batches of one operation. A call never waits for a batch to fill, only for the one before it. The first call
// of a batch runs it.
type batcher struct {
	endpoint  *endpoint
	operation fence.Operation
	method    batchOperation
	// singles limits the calls that run alone, because the coordinator does not count them against the slots.
	singles chan struct{}

	mu sync.Mutex
	// latest has the newest unfinished batch of each tenant.
	latest      map[string]*batch
	pausedUntil time.Time
	nextReport  time.Time
}

type batch struct {
	// calls may grow until isSealed is set.
	calls    []call
	isSealed bool
	// committed is set before done is closed.
	committed []fence.Key
	done      chan struct{}
}

func newBatcher(e *endpoint, operation fence.Operation, method batchOperation) *batcher {
	return &batcher{
		endpoint: e, operation: operation, method: method,
		singles: make(chan struct{}, max(1, e.client.config.Slots/2)), latest: map[string]*batch{},
	}
}

func (b *batcher) deliver(ctx context.Context, c call) (answer, error) {
	tenant := Tenant(scope{id: c.Gid, branchID: c.Branch}.attach(ctx))
	b.mu.Lock()
	last := b.latest[tenant]
	own := last
	switch {
	case time.Now().Before(b.pausedUntil):
		b.mu.Unlock()
		return b.runSingly(ctx, c)
	case last != nil && !last.isSealed && len(last.calls) < batchSize:
		own.calls = append(own.calls, c)
		b.mu.Unlock()
		<-own.done
	default:
		own = &batch{calls: []call{c}, done: make(chan struct{})}
		b.latest[tenant] = own
		b.mu.Unlock()
		calls := b.seal(own, last)
		if len(calls) < 2 {
			defer b.end(tenant, own)
			return b.runSingly(ctx, c)
		}
		own.committed = b.run(WithTenant(ctx, tenant), calls)
		b.end(tenant, own)
	}
	if slices.Contains(own.committed, c.Key) {
		return answer{}, nil
	}
	return b.runSingly(ctx, c)
}

// seal waits for the previous batch, and returns the calls that may still begin.
func (b *batcher) seal(own, previous *batch) map[fence.Key]call {
	if previous != nil {
		select {
		case <-previous.done:
		case <-time.After(slowBatch):
		}
	}
	// The other calls of the same frame join meanwhile.
	runtime.Gosched()
	b.mu.Lock()
	defer b.mu.Unlock()
	own.isSealed = true
	calls := make(map[fence.Key]call, len(own.calls))
	for _, c := range own.calls {
		if time.Now().Before(c.leaseEnd) {
			calls[c.Key] = c
		}
	}
	return calls
}

func (b *batcher) end(tenant string, own *batch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.latest[tenant] == own {
		delete(b.latest, tenant)
	}
	close(own.done)
}

func (b *batcher) runSingly(ctx context.Context, c call) (answer, error) {
	select {
	case b.singles <- struct{}{}:
		defer func() { <-b.singles }()
	case <-time.After(time.Until(c.leaseEnd)):
	}
	if !time.Now().Before(c.leaseEnd) {
		return answer{}, errLeaseEnded
	}
	return b.endpoint.call(ctx, nil, c)
}

// run returns the calls that have committed.
func (b *batcher) run(ctx context.Context, calls map[fence.Key]call) []fence.Key {
	began := time.Now()
	keys := slices.SortedFunc(maps.Keys(calls), fence.Key.Compare)
	err := b.commit(ctx, keys, calls)
	if unexpected, ok := errors.AsType[*fence.UnexpectedRowsError](err); ok {
		if keys = unexpected.Expected; len(keys) < 2 {
			return nil
		}
		err = b.commit(ctx, keys, calls)
	}
	if err == nil {
		return keys
	}
	b.endpoint.client.config.Logger.Log(ctx, b.pause(time.Since(began)), "A batch failed, so its calls run singly",
		"branch", b.endpoint.name, "operation", b.operation.String(), "error", err)
	return nil
}

// pause returns the level at which to log it.
func (b *batcher) pause(wasted time.Duration) slog.Level {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	b.pausedUntil = now.Add(min(maxPause, pauseFactor*wasted))
	if now.Before(b.nextReport) {
		return slog.LevelDebug
	}
	b.nextReport = now.Add(reportInterval)
	return slog.LevelInfo
}

func (b *batcher) commit(ctx context.Context, keys []fence.Key, calls map[fence.Key]call) error {
	payloads := make([][]byte, len(keys))
	timeout := calls[keys[0]].timeout
	for index, key := range keys {
		payloads[index], timeout = calls[key].payload, min(timeout, calls[key].timeout)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	u, err := b.endpoint.db.enterBatch(ctx, keys, b.operation)
	if err != nil {
		return err
	}
	return u.run(ctx, func() (err error) {
		// The single deliveries report the panic, with the ID of its transaction.
		defer func() {
			if recover() != nil {
				err = errPanicked
			}
		}()
		return b.method(scope{unit: u, tenant: scopeOf(ctx).tenant}.attach(ctx), u.tx, payloads)
	})
}
