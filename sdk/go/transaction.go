package holdfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

// A role is the way in which this process takes part in a TCC.
type role interface {
	// register adds branches, and makes sure that the coordinator knows the transaction, even without any.
	register(ctx context.Context, branches ...*rpc.Branch) error
	// remaining returns the time until the deadline, once the transaction has begun.
	remaining() time.Duration
	// failed is told of the first failure.
	failed(ctx context.Context, cause error)
	// lost is told of a request that may have made reservations although its sender has seen no response.
	lost(ctx context.Context, path join.Path)
}

// A transaction is the part of this process in a TCC: its Trys, and its requests to other services. A body may use it on several
// goroutines.
type transaction struct {
	client *Client
	id     string
	role   role
	// branchPrefix and pathPrefix keep branch ids unique across the processes of a transaction.
	branchPrefix, pathPrefix string
	// headers are sent with each Try over HTTP.
	headers map[string]string
	// isExpired marks a joined request that was sent too late to reserve anything.
	isExpired bool

	mu       sync.Mutex
	numbers  map[string]int
	running  int
	ended    bool
	failure  error
	reserved []reservation
	// lastRequest is the number of the last request, and unsuccessful contains those without a successful response.
	lastRequest  int
	unsuccessful map[join.Path]requestState
}

// A reservation is a Try that has succeeded.
type reservation struct {
	join.Reservation
	branchID string
	// result is nil if Confirm receives the payload.
	result []byte
}

type requestState int

const (
	inFlight requestState = iota
	// The service has answered with an error, so it has recorded no reservation.
	requestFailed
	requestLost
	requestSucceeded
)

var errPanicked = errors.New("the caller has panicked")

// within runs a part of the transaction. If it fails, the transaction cannot be confirmed, whatever the body does with the error.
// A part counts as running before it registers a branch, because a decision could otherwise confirm a branch that was never tried.
func (t *transaction) within(ctx context.Context, part func() error) error {
	t.mu.Lock()
	ended, failure := t.ended, t.failure
	if !ended && failure == nil {
		t.running++
	}
	t.mu.Unlock()
	if ended {
		return fmt.Errorf("%w: transaction %s has ended. Wait for its goroutines, or give them the context of Detach", ErrNoTransaction, t.id)
	}
	if failure != nil {
		return failure
	}
	err := errPanicked
	defer func() {
		if err != nil {
			t.fail(ctx, err)
		}
		t.mu.Lock()
		t.running--
		t.mu.Unlock()
	}()
	err = part()
	return err
}

func (t *transaction) fail(ctx context.Context, cause error) {
	t.mu.Lock()
	isFirst := t.failure == nil && !t.ended
	if isFirst {
		t.failure = cause
	}
	t.mu.Unlock()
	if isFirst {
		t.role.failed(ctx, cause)
	}
}

// end refuses further parts. It returns why the transaction cannot be confirmed, or nil.
func (t *transaction) end() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.ended && t.failure == nil && t.running > 0 {
		t.failure = &CancelledError{ID: t.id, Reason: "a Try was still running at the end; wait for all goroutines of the transaction"}
	}
	t.ended = true
	return t.failure
}

func (t *transaction) newBranchID(name string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.numbers == nil {
		t.numbers = map[string]int{}
	}
	t.numbers[name]++
	return t.branchPrefix + name + "." + strconv.Itoa(t.numbers[name])
}

// takeReservations returns the Trys that have succeeded since the last call.
func (t *transaction) takeReservations() []reservation {
	t.mu.Lock()
	defer t.mu.Unlock()
	reserved := t.reserved
	t.reserved = nil
	return reserved
}

func triedBranches(reserved []reservation) []*rpc.TriedBranch {
	tried := make([]*rpc.TriedBranch, len(reserved))
	for index, each := range reserved {
		tried[index] = &rpc.TriedBranch{BranchId: each.branchID, Result: each.result}
	}
	return tried
}

// givenUp returns the requests whose branches must not be confirmed.
func (t *transaction) givenUp() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var paths []string
	for path := range t.unsuccessful {
		paths = append(paths, string(path))
	}
	return paths
}

// hasUnansweredRequest reports whether another service may have recorded reservations that this process has not seen.
func (t *transaction) hasUnansweredRequest() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Values(t.unsuccessful)), func(state requestState) bool { return state != requestFailed })
}

// addBranches registers branches with a transaction that has begun. If another process may decide, they await the report of
// their Try.
func (t *transaction) addBranches(ctx context.Context, awaitReport bool, branches []*rpc.Branch) error {
	if len(branches) == 0 {
		return nil
	}
	_, err := t.client.link.Register(ctx, &rpc.RegisterRequest{Gid: t.id, Branches: branches, Joined: awaitReport})
	return t.cancelledAt("a branch cannot be registered", err)
}

// cancelledAt converts the failure of a request before the decision.
func (t *transaction) cancelledAt(what string, err error) error {
	if err == nil {
		return nil
	}
	if status := refusalOf(err).Transaction; status.GetDecision() == rpc.Decision_DECISION_CANCEL {
		return cancelledFor(t.id, cmp.Or(status.GetReason(), "its deadline has expired, or another service has cancelled it"))
	}
	return cancelledBy(t.id, what, err)
}

// cancel asks the coordinator to release the reservations, and keeps asking in the background if it does not respond. The deadline
// is the last resort, but that of a hold can be hours away.
func (t *transaction) cancel(ctx context.Context, cause error) {
	headers := traceHeaders(ctx)
	request := &rpc.DecideRequest{
		Gid: t.id, Decision: rpc.Decision_DECISION_CANCEL, Reason: reasonOf(cause),
		Traceparent: headers[traceparentHeader], Tracestate: headers[tracestateHeader],
	}
	isAnswered := func(ctx context.Context) bool {
		_, err := t.client.link.Decide(ctx, request)
		return err == nil || refusalOf(err).Code != "" && refusalOf(err).Code != link.Overloaded
	}
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), grace)
	defer stop()
	if !isAnswered(ctx) {
		t.client.tasks.Go(func(ctx context.Context) {
			for tasks.Sleep(ctx, time.Second) && !isAnswered(ctx) {
			}
		})
	}
}
