package holdfast

import (
	"context"
	"net/http"
	"slices"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/join"
)

// A SagaParticipant implements an [Action] in a database. Its operations run like those of a [Participant].
type SagaParticipant[Tx, T any] interface {
	// Do applies the change. It is retried until it succeeds or refuses with [Reject], or until the Saga is cancelled.
	Do(ctx context.Context, tx Tx, payload T) error
	// Compensate reverts a Do that has committed. It is retried until it succeeds.
	Compensate(ctx context.Context, tx Tx, payload T) error
}

// An UnfencedSagaParticipant implements an [Action] with the duties of an [UnfencedParticipant].
type UnfencedSagaParticipant[T any] interface {
	Do(ctx context.Context, payload T) error
	Compensate(ctx context.Context, payload T) error
}

// An Action is the contract of a participant in Sagas and messages: its name and the payload T, which is sent as JSON.
type Action[T any] struct {
	target target
}

// NewAction declares an action. Names follow the rules of [NewBranch].
func NewAction[T any](name string) Action[T] {
	return Action[T]{newTarget(name)}
}

// At returns the action of a participant that has HTTP endpoints instead of an SDK. The second URL may be empty.
func (a Action[T]) At(actionURL, compensateURL string) Action[T] {
	a.target.forwardURL, a.target.backwardURL = actionURL, compensateURL
	return a
}

// Serve is [Branch.Serve] for an action.
func (a Action[T]) Serve[Tx any](db *DB[Tx], participant SagaParticipant[Tx, T]) http.Handler {
	return db.core.client.serve(a.target.name, db.core, participant, operations{
		fence.Action:     withoutResult(a.target.name, db.view, participant.Do),
		fence.Compensate: withoutResult(a.target.name, db.view, participant.Compensate),
	})
}

// ServeUnfenced is [Branch.ServeUnfenced] for an action.
func (a Action[T]) ServeUnfenced(client *Client, participant UnfencedSagaParticipant[T]) http.Handler {
	adapt := func(method func(context.Context, T) error) operation {
		return withoutResult(a.target.name, noTx, func(ctx context.Context, _ struct{}, payload T) error { return method(ctx, payload) })
	}
	return client.serve(a.target.name, nil, participant, operations{
		fence.Action: adapt(participant.Do), fence.Compensate: adapt(participant.Compensate),
	})
}

// A Step is a part of a Saga or message.
type Step struct {
	calls []stepCall
}

type stepCall struct {
	target  target
	payload []byte
	// err is reported when the Saga starts.
	err error
}

// Step returns a call of the action. It encodes the payload at once, so later changes have no effect.
func (a Action[T]) Step(payload T) Step {
	encoded, err := encode("the payload of "+a.target.name, payload, maxPayloadBytes)
	return Step{[]stepCall{{a.target, encoded, err}}}
}

// Parallel returns a step that runs the given ones concurrently.
func Parallel(steps ...Step) Step {
	var calls []stepCall
	for _, step := range steps {
		calls = slices.Concat(calls, step.calls)
	}
	return Step{calls}
}

// SignalStep returns a step that sends a signal, like [Client.Signal]. In a message, the signal follows your commit. The workflow's
// ID must include its tenant.
func SignalStep(workflowID string, signal Signal) Step {
	address := "signal:?to=" + join.Escape(workflowID) + "&name=" + join.Escape(signal.Name)
	if signal.ID != "" {
		address += "&id=" + join.Escape(signal.ID)
	}
	encoded, err := signal.payload()
	return Step{[]stepCall{{target{name: "signal", forwardURL: address}, encoded, err}}}
}
