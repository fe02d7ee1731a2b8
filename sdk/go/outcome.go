package holdfast

import (
	"context"
	"errors"
	"time"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
)

// An Outcome is the decision of a transaction.
type Outcome int

const (
	// Pending means that there is no decision.
	Pending Outcome = iota
	// Confirmed means that all its branches take effect.
	Confirmed
	// Cancelled means that none does.
	Cancelled
)

func (o Outcome) String() string {
	return [...]string{"pending", "confirmed", "cancelled"}[o]
}

// A Status is the state of a transaction at the coordinator.
type Status struct {
	ID      string
	Outcome Outcome
	// Finished reports whether all calls after the decision have succeeded.
	Finished bool
	// Reason explains a cancellation.
	Reason string
}

// Err returns nil if the transaction is confirmed, a [CancelledError] if it is cancelled, and otherwise an [UnknownOutcomeError].
func (s Status) Err() error {
	switch {
	case s.Outcome == Confirmed:
		return nil
	case s.Outcome == Cancelled:
		return cancelledFor(s.ID, s.Reason)
	case s.Finished:
		return &UnknownOutcomeError{ID: s.ID, Err: errors.New("an operator has settled it without a decision: " + s.Reason)}
	default:
		return &UnknownOutcomeError{ID: s.ID, Err: errors.New("it is not decided yet")}
	}
}

// Status returns the current state of a transaction.
func (c *Client) Status(ctx context.Context, id string) (Status, error) {
	id, err := c.existingID(ctx, id)
	if err != nil {
		return Status{}, err
	}
	return statusOrError(c.link.Wait(ctx, &rpc.WaitRequest{Gid: id, TimeoutMillis: new(int32(0))}))
}

// Wait returns the state of a transaction when it has finished. It fails if the context ends first, or the coordinator is unavailable.
func (c *Client) Wait(ctx context.Context, id string) (Status, error) {
	id, err := c.existingID(ctx, id)
	if err != nil {
		return Status{}, err
	}
	for {
		status, err := c.link.Wait(ctx, &rpc.WaitRequest{Gid: id})
		if err != nil || status.GetFinished() {
			return statusOrError(status, err)
		}
	}
}

// Cancel cancels an undecided transaction, such as a hold or a delayed message. It takes effect at once, regardless of any transaction
// in the context. Check the returned state: the transaction may have been confirmed first.
func (c *Client) Cancel(ctx context.Context, id, reason string) (Status, error) {
	id, err := c.existingID(ctx, id)
	if err != nil {
		return Status{}, err
	}
	status, err := c.link.Decide(ctx, &rpc.DecideRequest{Gid: id, Decision: rpc.Decision_DECISION_CANCEL, Reason: reasonOf(errors.New(reason))})
	if refused := refusalOf(err).Transaction; isDecided(refused) || refused.GetPrepared() {
		status, err = refused, nil
	}
	if mayHaveArrived(err) {
		return Status{}, &UnknownOutcomeError{ID: id, Err: err}
	}
	return statusOrError(status, err)
}

// existingID completes an ID as WithID does.
func (c *Client) existingID(ctx context.Context, id string) (string, error) {
	if err := validateID("the ID", id); err != nil {
		return "", err
	}
	id, err := c.qualify(ctx, id)
	if err != nil {
		return "", coordinatorError(err)
	}
	return id, nil
}

// awaitDecision returns an undecided state at the given time.
func (c *Client) awaitDecision(ctx context.Context, id string, until time.Time) (*rpc.TransactionStatus, error) {
	for {
		status, err := c.link.Wait(ctx, &rpc.WaitRequest{Gid: id, TimeoutMillis: new(link.WaitMillis(time.Until(until))), UntilDecided: true})
		if err != nil || isDecided(status) || time.Until(until) < time.Millisecond {
			return status, err
		}
	}
}

func statusOrError(wire *rpc.TransactionStatus, err error) (Status, error) {
	if err != nil {
		return Status{}, coordinatorError(err)
	}
	return statusOf(wire), nil
}

func statusOf(wire *rpc.TransactionStatus) Status {
	status := Status{ID: wire.GetGid(), Finished: wire.GetFinished(), Reason: wire.GetReason()}
	switch state := wire.GetState(); {
	case wire.GetDecision() == rpc.Decision_DECISION_CONFIRM || state == rpc.State_STATE_CONFIRMED:
		status.Outcome = Confirmed
	case wire.GetDecision() == rpc.Decision_DECISION_CANCEL || state == rpc.State_STATE_COMPENSATING || state == rpc.State_STATE_CANCELLED:
		status.Outcome = Cancelled
	}
	return status
}

func outcomeOf(wire *rpc.TransactionStatus) error {
	return statusOf(wire).Err()
}

// isDecided is false for nil.
func isDecided(wire *rpc.TransactionStatus) bool {
	return statusOf(wire).Outcome != Pending || wire.GetFinished()
}
