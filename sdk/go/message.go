package holdfast

import (
	"context"
	"fmt"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/rpc"
)

// A Message is a sequence of steps that run if and only if an SQL transaction commits. It replaces an outbox table. If a step is
// rejected, the earlier ones are compensated, and the message is flagged for an operator.
type Message struct {
	saga Saga
}

// Message describes a message. Nothing happens before [Message.Send].
func (c *Client) Message(steps ...Step) Message {
	return Message{c.Saga(steps...)}
}

// Send ties the message to the SQL transaction of the context, and returns its ID. That transaction commits only if the coordinator
// has accepted the message.
//
// It takes the options WithID, WithDelay, WithTimeout, WithLabel and WithHeader.
func (m Message) Send(ctx context.Context, options ...Option) (id string, err error) {
	o, err := collect("Message.Send", options, delayOption)
	if err != nil {
		return "", err
	}
	u := scopeOf(ctx).unit
	if u == nil {
		return "", fmt.Errorf("%w: send a message with the context of Transact or of an operation on a DB, or start a Saga instead", ErrNoTransaction)
	}
	return m.saga.followCommit(ctx, u, messageSpan, o)
}

// followCommit writes a marker, and puts the check of that marker before the steps.
func (s Saga) followCommit(ctx context.Context, u *unit, of spanType, o options) (id string, err error) {
	if id, err = s.client.qualify(ctx, o.id); err != nil {
		return "", coordinatorError(err)
	}
	ctx, span := s.client.startTransactionSpan(ctx, of, id)
	defer func() { endSpan(span, err) }()
	check := &rpc.Branch{BranchId: fence.MarkerOf(id).Branch, ForwardUrl: u.db.checkAddress(), BackwardUrl: u.db.checkAddress(), Payload: []byte(`""`)}
	request, err := s.request(ctx, id, o, check)
	if err != nil {
		return "", err
	}
	// The enclosing transaction may never begin, and does not need this one.
	if scopeOf(ctx).branchID == "" {
		request.ParentGid = ""
	}
	marked, err := u.mark(ctx, id, mayVanish)
	switch {
	case err != nil:
		return "", err
	case marked != fence.Ran && marked != fence.AlreadyDone:
		return "", idUsedUp(id)
	}
	if err := u.enlist(&outgoingMessage{db: u.db, request: request, wasSent: marked == fence.AlreadyDone}); err != nil {
		return "", err
	}
	return id, nil
}

func idUsedUp(id string) error {
	return &CancelledError{ID: id, Reason: "an earlier message with this ID was rolled back or withdrawn; use another ID"}
}

// An outgoingMessage is submitted when only the commit is left. If that fails, the check finds no marker.
type outgoingMessage struct {
	db      *database
	request *rpc.BeginRequest
	// wasSent is true if the marker has committed before. The coordinator then only compares the steps.
	wasSent bool
}

func (m *outgoingMessage) prepare(ctx context.Context) error {
	id := m.request.GetGid()
	m.db.committing.open(id)
	status, err := m.db.client.link.Begin(ctx, m.request)
	if err != nil {
		return fmt.Errorf("the SQL transaction is rolled back, because message %s cannot be submitted: %w", id, coordinatorError(err))
	}
	if status.GetDecision() == rpc.Decision_DECISION_CANCEL && (!m.wasSent || m.request.GetDelayMillis() > 0) {
		return idUsedUp(id)
	}
	if status.GetChanged() {
		m.db.client.unchecked.add(id)
	}
	return nil
}

func (m *outgoingMessage) released() {
	m.db.committing.close(m.request.GetGid())
}

func (m *outgoingMessage) ended(context.Context, ending, error) {}
