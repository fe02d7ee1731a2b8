package holdfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/rpc"
)

// An operation decodes a payload, and calls a method of a participant. Only a Try has a result.
type operation func(ctx context.Context, tx any, payload []byte) (result []byte, err error)

type operations map[fence.Operation]operation

// An endpoint is a participant of this process, behind its fence.
type endpoint struct {
	client *Client
	name   string
	// db is nil if the participant has no fence.
	db         *database
	operations operations
	batchers   map[fence.Operation]*batcher
}

// A call is one delivery of an operation.
type call struct {
	fence.Key
	operation fence.Operation
	payload   []byte
	timeout   time.Duration
	isMessage bool
	// leaseEnd is the time before which the call must begin. It is zero unless the call has come over a stream.
	leaseEnd time.Time
}

// An answer is the success of a call.
type answer struct {
	wasDone bool
	// result is nil if the fence has skipped a Try, because it stores no results.
	result []byte
}

var errCancelledFirst = errors.New("the branch was cancelled before this call")

func (c *Client) serve(name string, db *database, participant any, operations operations) *endpoint {
	return c.serveBatches(name, db, participant, operations, nil)
}

func (c *Client) serveBatches(name string, db *database, participant any, operations operations, batched batchOperations) *endpoint {
	e := &endpoint{client: c, name: name, db: db, operations: operations, batchers: map[fence.Operation]*batcher{}}
	sizes := map[fence.Operation]int32{}
	for operation, method := range batched {
		operations[operation], e.batchers[operation], sizes[operation] = method.singly, newBatcher(e, operation, method), batchSize
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.endpoints[name] != nil {
		panic("holdfast: this client already serves the branch " + name)
	}
	c.endpoints[name] = e
	w := c.unfenced
	if db != nil {
		w = db.worker
	}
	implementation := fmt.Sprintf("%.256s", fmt.Sprintf("%T", participant))
	w.Offer(&rpc.OfferedBranch{
		Name: name, Fence: e.fenceID(), Implementation: implementation,
		ConfirmBatch: sizes[fence.Confirm], CancelBatch: sizes[fence.Cancel], ActionBatch: sizes[fence.Action],
	})
	return e
}

// endpoint returns nil if this process does not serve the branch.
func (c *Client) endpoint(name string) *endpoint {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.endpoints[name]
}

func (e *endpoint) fenceID() string {
	if e.db == nil {
		return "none"
	}
	return e.db.id
}

// deliver performs a call from another process, and logs a failure.
func (e *endpoint) deliver(ctx context.Context, c call) (answer, error) {
	info := spanInfo{kind: trace.SpanKindServer, of: tccSpan, phase: c.operation.String(), id: c.Gid, branch: e.name, branchID: c.Branch}
	if c.isMessage {
		info.of = messageSpan
	} else if e.operations[fence.Action] != nil {
		info.of = sagaSpan
	}
	ctx, span := e.client.startSpan(ctx, info)
	if !c.operation.IsFirstPhase() {
		// It has to succeed, even if the transaction began with a timeout that is too short for this service.
		c.timeout = max(c.timeout, e.client.config.CallTimeout)
	}
	var done answer
	var err error
	switch batcher := e.batchers[c.operation]; {
	case c.operation == fence.Try:
		// The Trys and requests of a Try belong to the same transaction.
		g := e.client.newGuest(c.Gid, join.PathOfBranch(c.Branch), c.timeout, "")
		done, err = e.call(ctx, g.transaction, c)
		g.finish(ctx, err)
	// The context of an HTTP request may have values that the other calls of a batch must not see.
	case batcher != nil && !c.leaseEnd.IsZero():
		done, err = batcher.deliver(ctx, c)
	default:
		done, err = e.call(ctx, nil, c)
	}
	if rejection, ok := errors.AsType[*RejectedError](err); ok && !c.operation.IsFirstPhase() {
		err = fmt.Errorf("%v cannot reject: %s", c.operation, rejection.Error())
	}
	if _, isOngoing := errors.AsType[*ongoingError](err); err != nil && !isOngoing && !errors.Is(err, ErrRejected) && !errors.Is(err, errCancelledFirst) &&
		!errors.Is(err, errLeaseEnded) {
		e.client.config.Logger.LogAttrs(ctx, slog.LevelWarn, "Participant call failed", slog.String("gid", c.Gid),
			slog.String("branch", c.Branch), slog.String("operation", c.operation.String()), slog.Any("error", err))
	}
	endSpan(span, err)
	return done, err
}

// call runs an operation in an SQL transaction of its own. Only a Try has a TCC to continue.
func (e *endpoint) call(ctx context.Context, t *transaction, c call) (answer, error) {
	if e.operations[c.operation] == nil {
		return answer{}, fmt.Errorf("branch %s has no operation %v: a TCC needs a Branch, and a Saga or message an Action", e.name, c.operation)
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	s := scope{transaction: t, id: c.Gid, branchID: c.Branch, tenant: scopeOf(ctx).tenant}
	if e.db == nil {
		result, err := e.invoke(s.attach(ctx), nil, c)
		if isDoneBefore(err) {
			return answer{true, result}, nil
		}
		return answer{result: result}, err
	}
	var result []byte
	passed, err := e.db.pass(ctx, c.Key, c.operation, func(u *unit) (err error) {
		s.unit = u
		result, err = e.invoke(s.attach(ctx), u.tx, c)
		return err
	})
	if isDoneBefore(err) {
		// The statement that has revealed it may have aborted the transaction, so the fence row needs a new one.
		if passed, err = e.db.pass(ctx, c.Key, c.operation, nil); err == nil && passed == fence.Ran {
			return answer{true, result}, nil
		}
		result = nil
	}
	if err != nil {
		return answer{}, err
	}
	return answer{passed != fence.Ran, result}, fenceError(passed)
}

// tryWithin runs a Try in the SQL transaction of its caller. With a transaction of its own, it could wait for the caller's locks, or
// for the connection that the caller holds.
func (e *endpoint) tryWithin(ctx context.Context, u *unit, c call) (result []byte, err error) {
	passed, err := u.pass(ctx, c.Key, fence.Try, mustSurvive, func(inner *unit) (err error) {
		s := scope{transaction: scopeOf(ctx).transaction, unit: inner, id: c.Gid, branchID: c.Branch, tenant: scopeOf(ctx).tenant}
		result, err = e.invoke(s.attach(ctx), u.tx, c)
		if _, isOngoing := errors.AsType[*ongoingError](err); isOngoing {
			return fmt.Errorf("the Try of branch %s cannot wait, because it runs in the SQL transaction of its caller", e.name)
		}
		if isDoneBefore(err) {
			return nil
		}
		return err
	})
	if err == nil && passed != fence.Ran {
		err = cancelledBy(c.Gid, "the Try of "+c.Branch+" failed", cmp.Or(fenceError(passed), errResultLost))
	}
	return result, err
}

// invoke confines a panic to its call.
func (e *endpoint) invoke(ctx context.Context, tx any, c call) (result []byte, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("%v of branch %s panicked: %v", c.operation, e.name, value)
			e.client.config.Logger.ErrorContext(ctx, "Participant panicked", "gid", c.Gid, "error", err, "stack", string(debug.Stack()))
		}
	}()
	return e.operations[c.operation](ctx, tx, c.payload)
}

// isDoneBefore reports whether an operation says that its own effect exists.
func isDoneBefore(err error) bool {
	_, isOfAnotherTransaction := errors.AsType[*alreadyDoneError](err)
	return errors.Is(err, ErrAlreadyDone) && !isOfAnotherTransaction
}

func fenceError(result fence.Result) error {
	switch result {
	case fence.Refused:
		return errCancelledFirst
	case fence.NotTried:
		return errors.New("the fence has no Try for this Confirm; check that all instances use the same database")
	case fence.Conflict:
		return errors.New("the call contradicts the state of the branch in the fence table")
	default:
		return nil
	}
}
