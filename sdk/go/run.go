package holdfast

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/rpc"
)

// How long a retry waits for the attempt before it.
const otherAttemptWait = 10 * time.Second

// Run runs a TCC transaction. It confirms the Trys of the body if the body returns nil, and cancels them if it returns an error or
// panics. The error of the body is returned unchanged. A cancellation does not revert the body's own writes; use [DB.Transact] for
// those.
//
// Inside another TCC transaction, a joined request or a Try, the body becomes a part of that transaction, which only the outermost
// caller decides. Inside any other operation on a [DB], the commit of the operation decides.
//
// It takes the options WithID, Resume, WithTimeout, WithWait, WithLabel and WithHeader.
func (c *Client) Run(ctx context.Context, body func(ctx context.Context) error, options ...Option) error {
	o, err := collect("Run", options, resumeOption)
	if err != nil {
		return err
	}
	return c.run(ctx, body, o)
}

func (c *Client) run(ctx context.Context, body func(context.Context) error, o options) (err error) {
	s := scopeOf(ctx)
	switch {
	case s.transaction != nil && !o.isNamed():
		return s.transaction.within(ctx, func() error { return body(ctx) })
	case s.transaction != nil && s.unit == nil:
		return insideError("a transaction with WithID or Resume", s)
	}
	w, err := c.newOwner(ctx, o, toConfirm)
	if err != nil {
		return err
	}
	err = errPanicked
	defer func() { endSpan(trace.SpanFromContext(w.ctx), err) }()
	if s.unit != nil {
		return w.runWithin(s.unit, body)
	}
	if err := w.runOrAbandon(nil, body); errors.Is(err, errOtherAttempt) && w.state() == foreign {
		return w.outcomeOfOtherAttempt(otherAttemptWait)
	} else if err != nil || w.state() == notBegun {
		return err
	}
	return w.confirm()
}

func insideError(what string, s scope) error {
	return fmt.Errorf("holdfast: %s cannot start inside transaction %s, because a cancellation would not revert it. "+
		"Call a branch instead, or use the context of Detach for independent work", what, s.id)
}

// runOrAbandon cancels the transaction unless the body succeeds.
func (w *owner) runOrAbandon(u *unit, body func(context.Context) error) (err error) {
	err = errPanicked
	defer func() {
		if err != nil {
			w.abandon(err)
		}
	}()
	return w.runBody(u, body)
}

func (w *owner) confirm() error {
	ctx, stop := linger(w.ctx)
	defer stop()
	results, err := w.results(ctx)
	if err != nil {
		w.abandon(err)
		return err
	}
	headers := traceHeaders(ctx)
	status, err := w.client.link.Decide(ctx, &rpc.DecideRequest{
		Gid: w.id, Decision: rpc.Decision_DECISION_CONFIRM, TryResults: results, GivenUp: w.givenUp(), WaitMillis: w.waitMillis(),
		Traceparent: headers[traceparentHeader], Tracestate: headers[tracestateHeader],
	})
	if refused := refusalOf(err).Transaction; isDecided(refused) {
		status, err = refused, nil
	}
	switch {
	case err == nil:
		return outcomeOf(status)
	case mayHaveArrived(err):
		// Either request can win. Without this one, the reservations could stay until the deadline.
		w.client.tasks.Go(func(context.Context) { w.abandon(err) })
		return &UnknownOutcomeError{ID: w.id, Err: err}
	default:
		w.abandon(err)
		return cancelledBy(w.id, "it cannot be confirmed", err)
	}
}

// outcomeOfOtherAttempt waits for the decision of the attempt that has the transaction.
func (w *owner) outcomeOfOtherAttempt(limit time.Duration) error {
	status, err := w.client.awaitDecision(w.ctx, w.id, time.Now().Add(limit))
	if err != nil {
		return &UnknownOutcomeError{ID: w.id, Err: err}
	}
	if err := outcomeOf(status); err != nil {
		return err
	}
	return &alreadyDoneError{w.id}
}
