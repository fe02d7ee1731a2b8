package holdfast

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	mathrand "math/rand/v2"
	"slices"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
)

const (
	// attemptLabel tells the attempts with one explicit ID apart.
	attemptLabel = "attempt"
	// heldMarker is the branch without calls which shows that every Try of a hold has succeeded.
	heldMarker = "held"
	// A request that resumes a hold numbers its own requests from a random point in this range.
	firstResumedRequest, resumedRequests = 200_000, 290_000
)

// errOtherAttempt ends an attempt that has found the transaction in the hands of another one.
var errOtherAttempt = errors.New("holdfast: another attempt has this transaction")

// An intent is what a caller does after its last Try.
type intent int

const (
	toConfirm intent = iota
	toHold
)

// A standing is the relation of an attempt to the transaction at the coordinator.
type standing int

const (
	notBegun standing = iota
	// begun means that this attempt has to decide, or to hold.
	begun
	// foreign means that it must not.
	foreign
)

// An owner is the role of a caller that begins or resumes a TCC.
type owner struct {
	*transaction
	options options
	// ctx is that of the caller, with the span of the transaction.
	ctx    context.Context
	intent intent
	// marker is set for a resumed hold. It is a branch without calls that is reported as tried last, so nobody can confirm a part of
	// this request.
	marker *rpc.Branch

	beginning sync.Mutex
	standing  standing
	deadline  time.Time
}

func (c *Client) newOwner(ctx context.Context, o options, intent intent) (*owner, error) {
	id, err := c.qualify(ctx, o.id)
	if err != nil {
		return nil, beginError(o.id, o.isNamed(), err)
	}
	w := &owner{transaction: &transaction{client: c, id: id, headers: o.headers}, options: o, intent: intent}
	w.role = w
	w.ctx, _ = c.startTransactionSpan(ctx, tccSpan, id)
	if o.resumes {
		// Only one request can confirm: a second one conflicts with this marker. Any number can add reservations.
		w.branchPrefix = "held-commit."
		if intent == toHold {
			w.branchPrefix = "held-" + newID() + "."
		}
		w.marker = &rpc.Branch{BranchId: w.branchPrefix + "by-request", Payload: []byte(`"` + rand.Text() + `"`)}
		w.lastRequest = firstResumedRequest + mathrand.IntN(resumedRequests)
	}
	return w, nil
}

// runBody returns why the transaction cannot be confirmed, or nil. A named transaction begins first, because the body must not run
// if another attempt has it. Any other begins with its first branch.
func (w *owner) runBody(u *unit, body func(context.Context) error) (err error) {
	s := scopeOf(w.ctx)
	s.transaction, s.unit, s.id, s.branchID = w.transaction, u, w.id, ""
	defer func() {
		if failure := w.end(); err == nil {
			err = failure
		}
		if cause := w.ctx.Err(); err == nil && cause != nil {
			err = cancelledBy(w.id, "its context has ended", cause)
		}
	}()
	if w.options.isNamed() || w.intent == toHold {
		if err := w.register(w.ctx); err != nil {
			return err
		}
	}
	return body(s.attach(w.ctx))
}

func (w *owner) register(ctx context.Context, branches ...*rpc.Branch) error {
	w.beginning.Lock()
	if w.standing == begun {
		w.beginning.Unlock()
		return w.addBranches(ctx, w.options.resumes, branches)
	}
	defer w.beginning.Unlock()
	timeout := cmp.Or(w.options.timeout, defaultTimeout)
	if deadline, ok := w.ctx.Deadline(); ok && w.intent == toConfirm {
		timeout = max(time.Millisecond, min(timeout, time.Until(deadline)+grace))
	}
	w.deadline = time.Now().Add(timeout)
	if w.options.resumes {
		return w.resume(ctx)
	}
	return w.begin(ctx, timeout, branches)
}

func (w *owner) begin(ctx context.Context, timeout time.Duration, branches []*rpc.Branch) error {
	if w.options.isNamed() {
		w.options.label(attemptLabel, rand.Text())
	}
	request := w.client.beginRequest(w.ctx, w.id, w.options, timeout, branches)
	request.Mode = rpc.Mode_MODE_TCC
	status, err := w.client.link.Begin(ctx, request)
	if err != nil {
		// If it has begun after all, it has no reservation, and its deadline cancels it.
		return beginError(w.id, w.options.isNamed(), err)
	}
	if w.options.isNamed() && !status.GetChanged() {
		// The first response to this attempt may have been lost.
		existing, err := w.client.link.Get(ctx, w.id)
		if err != nil {
			return &UnknownOutcomeError{ID: w.id, Err: err}
		}
		if existing.GetSummary().GetLabels()[attemptLabel] != w.options.labels[attemptLabel] {
			w.standing = foreign
			return errOtherAttempt
		}
	}
	w.standing = begun
	w.client.heartbeats.add(w.id, timeout)
	return nil
}

func (w *owner) resume(ctx context.Context) error {
	_, err := w.client.link.Register(ctx, &rpc.RegisterRequest{Gid: w.id, Branches: []*rpc.Branch{w.marker}, Joined: true})
	refusal := refusalOf(err)
	switch {
	case err == nil:
		w.standing = begun
		return nil
	case refusal.Transaction.GetMode() == rpc.Mode_MODE_SAGA:
		return coordinatorError(err)
	case refusal.Transaction != nil || refusal.Code == link.BranchConflict:
		w.standing = foreign
		return errOtherAttempt
	case mayHaveArrived(err):
		// With a marker that nobody reports, the hold could only expire.
		w.cancel(ctx, err)
	}
	return beginError(w.id, true, err)
}

func (w *owner) state() standing {
	w.beginning.Lock()
	defer w.beginning.Unlock()
	return w.standing
}

func (w *owner) remaining() time.Duration {
	w.beginning.Lock()
	defer w.beginning.Unlock()
	return time.Until(w.deadline)
}

// The owner cancels when its body has returned.
func (w *owner) failed(context.Context, error) {}

// The decision names the requests that were lost.
func (w *owner) lost(context.Context, join.Path) {}

// abandon cancels the transaction if it belongs to this attempt.
func (w *owner) abandon(cause error) {
	if w.state() == begun {
		w.cancel(w.ctx, cause)
	}
}

// results returns the results for the request that confirms. Those of a resumed hold are reported before it, with the marker.
func (w *owner) results(ctx context.Context) ([]*rpc.TryResult, error) {
	if w.options.resumes {
		return nil, w.cancelledAt("the reservations cannot be recorded", w.report(ctx))
	}
	var results []*rpc.TryResult
	for _, each := range w.takeReservations() {
		if each.result != nil {
			results = append(results, &rpc.TryResult{BranchId: each.branchID, Result: each.result})
		}
	}
	return results, nil
}

// report tells the coordinator that every Try of this request has succeeded. If the request resumes a hold that was never completed,
// it registers heldMarker as a branch that nobody tries, so a confirmation becomes a cancellation.
func (w *owner) report(ctx context.Context) error {
	tried := triedBranches(w.takeReservations())
	if w.options.resumes {
		tried = append(tried, &rpc.TriedBranch{BranchId: w.marker.GetBranchId()})
	} else {
		tried = slices.DeleteFunc(tried, func(each *rpc.TriedBranch) bool { return each.Result == nil })
	}
	_, err := w.client.link.Register(ctx, &rpc.RegisterRequest{
		Gid: w.id, Branches: []*rpc.Branch{{BranchId: heldMarker}}, Joined: w.options.resumes, Tried: tried,
	})
	return err
}

// waitMillis returns how long the decision waits for the Confirms.
func (w *owner) waitMillis() int32 {
	wait := w.options.wait
	if deadline, ok := w.ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline))
	}
	if w.ctx.Err() != nil {
		return 0
	}
	return link.WaitMillis(wait)
}

func (c *Client) beginRequest(ctx context.Context, id string, o options, timeout time.Duration, branches []*rpc.Branch) *rpc.BeginRequest {
	headers := traceHeaders(ctx)
	request := &rpc.BeginRequest{
		Gid: id, DeadlineMillis: new(timeout.Milliseconds()), Labels: o.labels, Headers: o.headers, Branches: branches, ParentGid: ID(ctx),
		Traceparent: headers[traceparentHeader], Tracestate: headers[tracestateHeader], Baggage: headers[baggageHeader], XTraceId: headers[traceIDHeader],
	}
	if c.config.CallTimeout != defaultCallTimeout {
		request.Policy = &rpc.CallPolicy{CallTimeoutMillis: new(int32(c.config.CallTimeout.Milliseconds()))}
	}
	return request
}
