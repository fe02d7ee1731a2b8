package holdfast

import (
	"context"
	"net/http"

	"holdfast.io/holdfast/internal/fence"
)

// A BatchParticipant is a [Participant] whose concurrent Confirms, and whose concurrent Cancels, share one call and one SQL
// transaction. If that fails, each payload is delivered again in a slice of its own.
//
// A batch belongs to no single transaction, so [ID] and [Key] are empty in Confirm and Cancel. Lock rows in a fixed order, because
// the batches of several instances run concurrently.
type BatchParticipant[Tx, T, R any] interface {
	Try(ctx context.Context, tx Tx, payload T) (R, error)
	Confirm(ctx context.Context, tx Tx, results []R) error
	Cancel(ctx context.Context, tx Tx, payloads []T) error
}

// A BatchSagaParticipant is a [SagaParticipant] whose Do runs in batches, like the Confirm of a [BatchParticipant]. Only the
// rejection of a single payload counts.
type BatchSagaParticipant[Tx, T any] interface {
	Do(ctx context.Context, tx Tx, payloads []T) error
	Compensate(ctx context.Context, tx Tx, payload T) error
}

// ServeBatches is [Branch.Serve] for a [BatchParticipant]. Callers use the same branch.
func (b Branch[T, R]) ServeBatches[Tx any](db *DB[Tx], participant BatchParticipant[Tx, T, R]) http.Handler {
	name := b.target.name
	return db.core.client.serveBatches(name, db.core, participant, operations{fence.Try: tryOperation(name, db.view, participant.Try)},
		batchOperations{fence.Confirm: forSlice(name, db.view, participant.Confirm), fence.Cancel: forSlice(name, db.view, participant.Cancel)})
}

// ServeBatches is [Action.Serve] for a [BatchSagaParticipant]. Callers use the same action.
func (a Action[T]) ServeBatches[Tx any](db *DB[Tx], participant BatchSagaParticipant[Tx, T]) http.Handler {
	name := a.target.name
	return db.core.client.serveBatches(name, db.core, participant, operations{fence.Compensate: withoutResult(name, db.view, participant.Compensate)},
		batchOperations{fence.Action: forSlice(name, db.view, participant.Do)})
}

// A batchOperation decodes several payloads, and calls a method of a participant once.
type batchOperation func(ctx context.Context, tx any, payloads [][]byte) error

type batchOperations map[fence.Operation]batchOperation

func forSlice[Tx, T any](name string, view txView[Tx], method func(context.Context, Tx, []T) error) batchOperation {
	return func(ctx context.Context, tx any, bodies [][]byte) (err error) {
		payloads := make([]T, len(bodies))
		for index, body := range bodies {
			if payloads[index], err = decode[T]("the payload of "+name, body); err != nil {
				return err
			}
		}
		// Also for a single call, so that the method behaves the same in tests and under load.
		ctx = scope{unit: scopeOf(ctx).unit, tenant: Tenant(ctx)}.attach(ctx)
		return method(ctx, view(ctx, tx), payloads)
	}
}

func (b batchOperation) singly(ctx context.Context, tx any, payload []byte) ([]byte, error) {
	return nil, b(ctx, tx, [][]byte{payload})
}
