package holdfast

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

const defaultOngoingDelay = 2 * time.Second

// try registers a branch, and then calls its Try: only a registered branch is ever cancelled. The function accept turns the response
// into what Confirm receives.
func (t *transaction) try(ctx context.Context, to target, payload []byte, accept func(response []byte) ([]byte, error)) (err error) {
	branch := &rpc.Branch{BranchId: t.newBranchID(to.name), Payload: payload}
	branch.ForwardUrl, branch.BackwardUrl = to.addresses()
	var local *endpoint
	if !to.isURL() {
		local = t.client.endpoint(to.name)
	}
	if local != nil {
		// The later calls must reach the database of this instance.
		branch.ForwardUrl += "@" + local.fenceID()
		branch.BackwardUrl = branch.ForwardUrl
	}
	if err := t.role.register(ctx, branch); err != nil {
		return err
	}

	ctx, span := t.client.startSpan(ctx, spanInfo{
		kind: trace.SpanKindClient, of: tccSpan, phase: fence.Try.String(), id: t.id, branch: to.name, branchID: branch.GetBranchId(),
	})
	defer func() { endSpan(span, err) }()
	c := call{Key: fence.Key{Gid: t.id, Branch: branch.GetBranchId()}, operation: fence.Try, payload: payload}
	var response []byte
	for {
		if c.timeout = min(t.client.config.CallTimeout, t.role.remaining()); c.timeout < time.Millisecond {
			return &CancelledError{ID: t.id, Reason: "its deadline expired before the Try of " + c.Branch, Err: context.DeadlineExceeded}
		}
		if local != nil {
			response, err = t.tryHere(ctx, local, c)
		} else {
			response, err = t.tryElsewhere(ctx, to, c)
		}
		ongoing, ok := errors.AsType[*ongoingError](err)
		if !ok {
			break
		}
		if !tasks.Sleep(ctx, min(cmp.Or(ongoing.delay, defaultOngoingDelay), t.role.remaining())) {
			return cancelledBy(t.id, "the Try of "+c.Branch+" was in progress", ctx.Err())
		}
	}
	if err != nil {
		return err
	}
	result, err := accept(response)
	if err != nil {
		return cancelledBy(t.id, "the Try of "+c.Branch+" failed", err)
	}
	if bytes.Equal(result, payload) {
		result = nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.reserved = append(t.reserved, reservation{join.Reservation{Branch: to.name, Payload: payload}, c.Branch, result})
	return nil
}

// tryHere returns the error of the participant unchanged.
func (t *transaction) tryHere(ctx context.Context, e *endpoint, c call) ([]byte, error) {
	if u := scopeOf(ctx).unit; u != nil && u.db == e.db {
		return e.tryWithin(ctx, u, c)
	}
	done, err := e.call(ctx, t, c)
	if err == nil && done.result == nil {
		err = errResultLost
	}
	if errors.Is(err, errResultLost) || errors.Is(err, errCancelledFirst) {
		err = cancelledBy(t.id, "the Try of "+c.Branch+" failed", err)
	}
	return done.result, err
}

func (t *transaction) tryElsewhere(ctx context.Context, to target, c call) (response []byte, err error) {
	if to.isURL() {
		response, err = tryOverHTTP(ctx, to.tryURL, t.headers, c)
	} else {
		response, err = t.relay(ctx, to, c)
	}
	if _, isOngoing := errors.AsType[*ongoingError](err); isOngoing || errors.Is(err, ErrRejected) {
		return nil, err
	}
	return response, t.cancelledAt("the Try of "+c.Branch+" failed", err)
}

// relay lets the coordinator pass a Try to a connected service.
func (t *transaction) relay(ctx context.Context, to target, c call) ([]byte, error) {
	address, _ := to.addresses()
	headers := traceHeaders(ctx)
	if deadline, ok := ctx.Deadline(); ok {
		c.timeout = min(c.timeout, time.Until(deadline))
	}
	reply, err := t.client.link.Try(ctx, &rpc.TryRequest{
		Gid: c.Gid, BranchId: c.Branch, Address: address, Payload: c.payload, TimeoutMillis: max(1, link.WaitMillis(c.timeout)),
		Traceparent: headers[traceparentHeader], Tracestate: headers[tracestateHeader], Baggage: headers[baggageHeader], XTraceId: headers[traceIDHeader],
	})
	if err != nil {
		return nil, err
	}
	switch answer := reply.GetAnswer().(type) {
	case *rpc.TryReply_Done:
		return answer.Done.GetResult(), nil
	case *rpc.TryReply_Refused:
		return nil, rejectionFromWire(answer.Refused.GetCode(), answer.Refused.GetMessage())
	case *rpc.TryReply_Ongoing:
		return nil, Ongoing(time.Duration(answer.Ongoing.GetAskAgainMillis()) * time.Millisecond)
	default:
		if ctx.Err() != nil {
			return nil, fmt.Errorf("%s: %w", reply.GetUnknown(), ctx.Err())
		}
		return nil, errors.New(reply.GetUnknown())
	}
}
