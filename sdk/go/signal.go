package holdfast

import (
	"cmp"
	"context"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
)

// A Signal is an event for a Java workflow that waits; see docs/guides/workflows.md#signals.
type Signal struct {
	// Name has 1 to 100 characters.
	Name string
	// ID identifies the event, so that a repetition has no effect. The default is a new one.
	ID string
	// Value is sent as JSON of at most 64 KiB.
	Value any
}

func (s Signal) payload() ([]byte, error) {
	return encode("the value of signal "+s.Name, s.Value, maxResultBytes)
}

// Signal sends a signal at once, regardless of any transaction in the context; see [SignalStep] for one that follows a commit. If the
// workflow will not receive it, the error is a [RejectedError] with the code too_late.
func (c *Client) Signal(ctx context.Context, workflowID string, signal Signal) error {
	payload, err := signal.payload()
	if err != nil {
		return err
	}
	id, err := c.existingID(ctx, workflowID)
	if err != nil {
		return err
	}
	_, err = c.link.Signal(ctx, &rpc.SignalRequest{Gid: id, Name: signal.Name, Id: cmp.Or(signal.ID, newID()), Payload: payload})
	switch {
	case err == nil:
		return nil
	case refusalOf(err).Code == link.TooLate:
		return &RejectedError{Code: string(link.TooLate), Message: err.Error()}
	case mayHaveArrived(err):
		return &UnknownOutcomeError{ID: id, Err: err}
	default:
		return coordinatorError(err)
	}
}
