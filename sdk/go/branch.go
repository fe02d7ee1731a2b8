package holdfast

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"

	"holdfast.io/holdfast/internal/fence"
)

const (
	maxPayloadBytes = 1 << 20
	maxResultBytes  = 64 << 10
)

// A Participant implements a [Branch] in a database. Each operation runs in the SQL transaction tx, which also contains its fence
// row, so it takes effect once. The transaction commits if the operation returns nil; do not commit or roll it back yourself.
type Participant[Tx, T, R any] interface {
	// Try checks everything that could prevent Confirm, and makes the reservation. It refuses with [Reject]. Its own Trys and
	// requests belong to the same transaction.
	Try(ctx context.Context, tx Tx, payload T) (R, error)
	// Confirm makes the reservation final. It receives the result of Try, and is retried until it succeeds.
	Confirm(ctx context.Context, tx Tx, result R) error
	// Cancel releases the reservation. It runs only after a Try that has committed, and is retried until it succeeds.
	Cancel(ctx context.Context, tx Tx, payload T) error
}

// An UnfencedParticipant implements a [Branch] outside an SQL database. Calls can be repeated or overlap, and Cancel can come
// without a Try or before it. The participant must handle all of that itself, for example with [Key].
type UnfencedParticipant[T, R any] interface {
	Try(ctx context.Context, payload T) (R, error)
	Confirm(ctx context.Context, result R) error
	Cancel(ctx context.Context, payload T) error
}

// A Branch is the contract of a TCC participant: its name, the payload T, and the result R of its Try. Both are sent as JSON.
// Declare it in a package that the participant and its callers share.
type Branch[T, R any] struct {
	target target
}

// NewBranch declares a branch whose Try returns its payload, which it may complete with a generated ID.
//
// The name is unique among all services. It has 1 to 64 characters of a-z 0-9 . - and starts with a letter; any other name panics.
func NewBranch[T any](name string) Branch[T, T] {
	return NewBranchWithResult[T, T](name)
}

// NewBranchWithResult is [NewBranch] with a separate result type.
func NewBranchWithResult[T, R any](name string) Branch[T, R] {
	return Branch[T, R]{newTarget(name)}
}

// At returns the branch of a participant that has HTTP endpoints instead of an SDK. Confirm receives the payload, unless R differs
// from T: the response to the Try is then the result.
func (b Branch[T, R]) At(tryURL, confirmURL, cancelURL string) Branch[T, R] {
	b.target.tryURL, b.target.forwardURL, b.target.backwardURL = tryURL, confirmURL, cancelURL
	return b
}

// Try adds the branch to the transaction of the context, and makes its reservation. After an error, that transaction is cancelled,
// even if the caller continues.
func (b Branch[T, R]) Try(ctx context.Context, payload T) (result R, err error) {
	t := scopeOf(ctx).transaction
	if t == nil {
		return result, fmt.Errorf("%w: call the Try of %s with the context of Run, Hold, Transact or a joined request", ErrNoTransaction, b.target.name)
	}
	err = t.within(ctx, func() error {
		encoded, err := encode("the payload of "+b.target.name, payload, maxPayloadBytes)
		if err != nil {
			return err
		}
		returnsPayload := reflect.TypeFor[T]() == reflect.TypeFor[R]()
		return t.try(ctx, b.target, encoded, func(returned []byte) ([]byte, error) {
			// A Java Try can be void, and the response of an HTTP endpoint can be any text.
			if returnsPayload && (len(returned) == 0 || b.target.isURL()) {
				returned = encoded
			}
			if len(returned) == 0 {
				return nil, fmt.Errorf("the Try of %s has returned no result", b.target.name)
			}
			result, err = decode[R]("the result of "+b.target.name, returned)
			return returned, err
		})
	})
	return result, err
}

// Serve makes this process an instance of the branch. It receives calls over its connection to the coordinator, so it needs no
// port. Serving a name twice panics.
//
// The returned handler is needed only for callers without an SDK; see docs/guides/participants.md. It authenticates nobody.
func (b Branch[T, R]) Serve[Tx any](db *DB[Tx], participant Participant[Tx, T, R]) http.Handler {
	return db.core.client.serve(b.target.name, db.core, participant, tccOperations(b.target.name, db.view, participant))
}

// ServeUnfenced is [Branch.Serve] for a participant without a database.
func (b Branch[T, R]) ServeUnfenced(client *Client, participant UnfencedParticipant[T, R]) http.Handler {
	return client.serve(b.target.name, nil, participant, tccOperations(b.target.name, noTx, withoutTx[T, R]{participant}))
}

func tccOperations[Tx, T, R any](name string, view txView[Tx], participant Participant[Tx, T, R]) operations {
	return operations{
		fence.Try:     tryOperation(name, view, participant.Try),
		fence.Confirm: withoutResult(name, view, participant.Confirm),
		fence.Cancel:  withoutResult(name, view, participant.Cancel),
	}
}

func tryOperation[Tx, T, R any](name string, view txView[Tx], method func(context.Context, Tx, T) (R, error)) operation {
	return func(ctx context.Context, tx any, body []byte) ([]byte, error) {
		payload, err := decode[T]("the payload of "+name, body)
		if err != nil {
			return nil, err
		}
		result, err := method(ctx, view(ctx, tx), payload)
		if err != nil && !isDoneBefore(err) {
			return nil, err
		}
		encoded, encodeErr := encode("the result of "+name, result, maxResultBytes)
		if encodeErr != nil && reflect.TypeFor[T]() == reflect.TypeFor[R]() {
			// Without a result, the caller and Confirm use the payload, whose limit is higher.
			if whole, _ := json.Marshal(result); bytes.Equal(whole, body) {
				return []byte{}, err
			}
		}
		if encodeErr != nil {
			return nil, encodeErr
		}
		return encoded, err
	}
}

func withoutResult[Tx, T any](name string, view txView[Tx], method func(context.Context, Tx, T) error) operation {
	return func(ctx context.Context, tx any, body []byte) ([]byte, error) {
		payload, err := decode[T]("the payload of "+name, body)
		if err != nil {
			return nil, err
		}
		return nil, method(ctx, view(ctx, tx), payload)
	}
}

func noTx(context.Context, any) struct{} {
	return struct{}{}
}

type withoutTx[T, R any] struct {
	participant UnfencedParticipant[T, R]
}

func (w withoutTx[T, R]) Try(ctx context.Context, _ struct{}, payload T) (R, error) {
	return w.participant.Try(ctx, payload)
}

func (w withoutTx[T, R]) Confirm(ctx context.Context, _ struct{}, result R) error {
	return w.participant.Confirm(ctx, result)
}

func (w withoutTx[T, R]) Cancel(ctx context.Context, _ struct{}, payload T) error {
	return w.participant.Cancel(ctx, payload)
}

// A target says where the calls of a branch go.
type target struct {
	name string
	// The URLs are empty for a connected service.
	tryURL, forwardURL, backwardURL string
}

var branchName = regexp.MustCompile(`^[a-z][a-z0-9.-]{0,63}$`)

func newTarget(name string) target {
	if !branchName.MatchString(name) || name == commitCheck {
		panic(fmt.Sprintf("holdfast: the branch name %q is invalid; allowed: 1 to 64 characters of a-z 0-9 . - that start with a letter, except %s",
			name, commitCheck))
	}
	return target{name: name}
}

func (t target) isURL() bool {
	return t.tryURL+t.forwardURL+t.backwardURL != ""
}

// addresses returns those of Confirm and Cancel, or of the action and Compensate.
func (t target) addresses() (forward, backward string) {
	if t.isURL() {
		return t.forwardURL, t.backwardURL
	}
	return "branch:" + t.name, "branch:" + t.name
}

func encode(what string, value any, limit int) ([]byte, error) {
	encoded, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("holdfast: %s cannot be encoded: %w", what, err)
	}
	if len(encoded) > limit {
		return nil, fmt.Errorf("holdfast: %s has %d bytes of JSON; allowed: at most %d", what, len(encoded), limit)
	}
	return encoded, nil
}

func decode[T any](what string, encoded []byte) (value T, err error) {
	// Other callers send no body for an operation without arguments.
	if len(encoded) > 0 {
		if err = json.Unmarshal(encoded, &value); err != nil {
			err = fmt.Errorf("holdfast: %s cannot be decoded: %w", what, err)
		}
	}
	return value, err
}
