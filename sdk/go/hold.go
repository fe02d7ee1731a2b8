package holdfast

import (
	"context"
	"errors"
	"slices"

	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/rpc"
)

// Hold makes the reservations of the body, and leaves the transaction undecided until its timeout. It returns the ID. With the option
// [Resume], any request on any instance can then confirm the transaction through [Client.Run] or [DB.Transact], or add reservations
// through Hold. [Client.Cancel] releases them early.
//
// Inside an SQL transaction of a [DB], the hold is cancelled unless that transaction commits.
//
// It takes the options WithID, Resume, WithTimeout, WithLabel and WithHeader.
func (c *Client) Hold(ctx context.Context, body func(ctx context.Context) error, options ...Option) (id string, err error) {
	o, err := collect("Hold", options, resumeOption)
	if err != nil {
		return "", err
	}
	s := scopeOf(ctx)
	if s.transaction != nil && s.unit == nil {
		return "", insideError("a hold", s)
	}
	w, err := c.newOwner(ctx, o, toHold)
	if err != nil {
		return "", err
	}
	err = errPanicked
	defer func() { endSpan(trace.SpanFromContext(w.ctx), err) }()
	err = w.runOrAbandon(s.unit, body)
	switch {
	case w.state() == foreign:
		err = w.findEarlierHold()
	case err != nil:
	case w.hasUnansweredRequest():
		// The request that confirms could not give it up.
		err = &CancelledError{ID: w.id, Reason: "a request to another service got no response"}
		w.abandon(err)
	case s.unit != nil:
		if err = s.unit.enlist(&heldByCommit{owner: w, hasLocalTry: s.unit.hasRowOf(w.id)}); err != nil {
			w.abandon(err)
		}
	default:
		lingering, stop := linger(w.ctx)
		defer stop()
		if err = w.hold(lingering); err != nil {
			w.abandon(err)
		}
	}
	if err != nil {
		return "", err
	}
	return w.id, nil
}

func (w *owner) hold(ctx context.Context) error {
	err := w.report(ctx)
	if mayHaveArrived(err) && w.options.isNamed() {
		// Another request knows the ID, and may confirm first.
		return &UnknownOutcomeError{ID: w.id, Err: err}
	}
	return w.cancelledAt("the reservations cannot be recorded", err)
}

// findEarlierHold returns nil if an earlier attempt has made all reservations.
func (w *owner) findEarlierHold() error {
	existing, err := w.client.link.Get(w.ctx, w.id)
	if err != nil {
		return &UnknownOutcomeError{ID: w.id, Err: err}
	}
	isHeld := slices.ContainsFunc(existing.GetBranches(), func(branch *rpc.BranchView) bool { return branch.GetBranchId() == heldMarker })
	if isHeld && !w.options.resumes && existing.GetSummary().GetState() == rpc.State_STATE_TRYING {
		return nil
	}
	err = w.outcomeOfOtherAttempt(0)
	if w.options.resumes && errors.Is(err, ErrAlreadyDone) {
		return errors.New("holdfast: transaction " + w.id + " is already confirmed, so no reservation can be added")
	}
	return err
}

// A heldByCommit makes a hold follow the SQL transaction in which it was made.
type heldByCommit struct {
	*owner
	// A Try in that SQL transaction exists only after the commit, so nobody may confirm it earlier.
	hasLocalTry bool
}

func (h *heldByCommit) prepare(ctx context.Context) error {
	if h.hasLocalTry {
		return nil
	}
	return h.cancelledAt("the reservations cannot be recorded", h.report(ctx))
}

func (h *heldByCommit) released() {}

func (h *heldByCommit) ended(ctx context.Context, how ending, cause error) {
	switch {
	case how == rolledBack:
		h.abandon(cause)
	case how == committed && h.hasLocalTry:
		if err := h.report(ctx); err != nil {
			h.client.config.Logger.WarnContext(ctx, "A hold was not recorded after its commit, so it cannot be confirmed", "gid", h.id, "error", err)
		}
	}
}
