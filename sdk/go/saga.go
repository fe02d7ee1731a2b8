package holdfast

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"holdfast.io/holdfast/internal/rpc"
)

// A Saga is a sequence of steps. The coordinator runs them in order. If one is rejected, or the timeout expires, it compensates them
// in reverse order.
type Saga struct {
	client *Client
	steps  []Step
}

// Saga describes a Saga. Nothing happens before [Saga.Run] or [Saga.Start].
func (c *Client) Saga(steps ...Step) Saga {
	return Saga{c, steps}
}

// Run starts the Saga and waits for its outcome. It returns nil when all actions have succeeded, and a [CancelledError] when their
// compensation has begun. If the context ends first, the Saga continues, and the outcome is unknown. A retry with the same ID and
// steps waits for the same Saga.
//
// It takes the options WithID, WithTimeout, WithLabel and WithHeader.
func (s Saga) Run(ctx context.Context, options ...Option) (err error) {
	o, err := collect("Saga.Run", options)
	if err != nil {
		return err
	}
	if enclosing := scopeOf(ctx); enclosing.transaction != nil || enclosing.unit != nil {
		return insideError("Saga.Run, unlike Saga.Start,", enclosing)
	}
	o.timeout = cmp.Or(o.timeout, defaultTimeout)
	id, err := s.client.qualify(ctx, o.id)
	if err != nil {
		return beginError(o.id, o.isNamed(), err)
	}
	ctx, span := s.client.startTransactionSpan(ctx, sagaSpan, id)
	defer func() { endSpan(span, err) }()
	status, err := s.begin(ctx, id, o)
	if err != nil {
		return err
	}
	if !isDecided(status) {
		// Downtime of the coordinator postpones the timeout.
		if status, err = s.client.awaitDecision(ctx, id, time.Now().Add(o.timeout+otherAttemptWait)); err != nil {
			return &UnknownOutcomeError{ID: id, Err: err}
		}
	}
	return outcomeOf(status)
}

// Start returns the ID as soon as the Saga is durable. [Client.Wait] reports its outcome.
//
// Inside an SQL transaction of a [DB], the Saga starts if and only if that transaction commits.
//
// It takes the options WithID, WithTimeout, WithLabel and WithHeader.
func (s Saga) Start(ctx context.Context, options ...Option) (id string, err error) {
	o, err := collect("Saga.Start", options)
	if err != nil {
		return "", err
	}
	switch enclosing := scopeOf(ctx); {
	case enclosing.unit != nil:
		// A rejection is an ordinary outcome, unlike that of a message.
		o.label("holdfast.saga", "true")
		return s.followCommit(ctx, enclosing.unit, sagaSpan, o)
	case enclosing.transaction != nil:
		return "", insideError("a Saga", enclosing)
	}
	if id, err = s.client.qualify(ctx, o.id); err != nil {
		return "", beginError(o.id, o.isNamed(), err)
	}
	ctx, span := s.client.startTransactionSpan(ctx, sagaSpan, id)
	defer func() { endSpan(span, err) }()
	if _, err = s.begin(ctx, id, o); err != nil {
		return "", err
	}
	return id, nil
}

func (s Saga) begin(ctx context.Context, id string, o options) (*rpc.TransactionStatus, error) {
	request, err := s.request(ctx, id, o)
	if err != nil {
		return nil, err
	}
	if err := ctx.Err(); err != nil {
		return nil, beginError(id, o.isNamed(), err)
	}
	ctx, stop := linger(ctx)
	defer stop()
	status, err := s.client.link.Begin(ctx, request)
	switch {
	case mayHaveArrived(err):
		return nil, &UnknownOutcomeError{ID: id, Err: err}
	case err != nil:
		return nil, beginError(id, o.isNamed(), err)
	}
	return status, nil
}

// request makes each step wait for the one before it.
func (s Saga) request(ctx context.Context, id string, o options, branches ...*rpc.Branch) (*rpc.BeginRequest, error) {
	numbers := map[string]int{}
	var previous []string
	for _, branch := range branches {
		previous = append(previous, branch.GetBranchId())
	}
	for _, step := range s.steps {
		var current []string
		for _, call := range step.calls {
			if call.err != nil {
				return nil, call.err
			}
			numbers[call.target.name]++
			branch := &rpc.Branch{BranchId: call.target.name + "." + strconv.Itoa(numbers[call.target.name]), Payload: call.payload, After: previous}
			branch.ForwardUrl, branch.BackwardUrl = call.target.addresses()
			branches, current = append(branches, branch), append(current, branch.GetBranchId())
		}
		if current != nil {
			previous = current
		}
	}
	if len(numbers) == 0 {
		return nil, errors.New("holdfast: a Saga or message has no steps; allowed: at least one")
	}
	request := s.client.beginRequest(ctx, id, o, o.timeout, branches)
	request.Mode, request.Graph, request.DelayMillis = rpc.Mode_MODE_SAGA, true, o.delay.Milliseconds()
	return request, nil
}
