package holdfast

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/rpc"
)

var joinHeaders = []string{join.ContextHeader, join.SignatureHeader, join.DestinationHeader}

// An outgoingRequest is a request to another service, whose branches join the transaction. Unless it succeeds, the transaction can be
// confirmed only if the request has registered no branch.
type outgoingRequest struct {
	transaction *transaction
	ctx         context.Context
	path        join.Path
	lostOnce    sync.Once
}

// prepareRequest adds the trace and the transaction of the context to headers that contain no joinHeaders. It returns nil if the
// response does not matter.
func prepareRequest(ctx context.Context, headers propagation.TextMapCarrier, destination string) (*outgoingRequest, error) {
	hasTrace := headers.Get(traceparentHeader) != ""
	for name, value := range traceHeaders(ctx) {
		if headers.Get(name) == "" && (name != tracestateHeader || !hasTrace) {
			headers.Set(name, value)
		}
	}
	t := scopeOf(ctx).transaction
	if t == nil {
		return nil, nil
	}
	var request *outgoingRequest
	var remaining time.Duration
	path := t.nextPath()
	if t.isOpen() {
		err := t.within(ctx, func() error {
			// The other service can join only what exists.
			if err := t.role.register(ctx); err != nil {
				return err
			}
			request, remaining = &outgoingRequest{transaction: t, ctx: ctx, path: path}, max(time.Millisecond, t.role.remaining())
			request.report(inFlight)
			return nil
		})
		if err != nil && !errors.Is(err, ErrNoTransaction) {
			return nil, err
		}
	}
	// After the end or a failure, the request is still sent. Without remaining time, it can reserve nothing.
	header := join.NewHeader(t.id, path, remaining, t.client.config.Token)
	headers.Set(join.ContextHeader, header.String())
	headers.Set(join.DestinationHeader, join.Destination(destination))
	if signatures := header.KeySignatures(t.client.knownIdentity(ctx)); signatures != "" {
		headers.Set(join.SignatureHeader, signatures)
	}
	return request, nil
}

// knownIdentity returns nil without keys. The receiver may still accept the signature of the token.
func (c *Client) knownIdentity(ctx context.Context) *rpc.HelloReply {
	if c.config.Token == "" {
		return nil
	}
	identity, _ := c.link.Identity(ctx)
	return identity
}

func (t *transaction) isOpen() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !t.ended && t.failure == nil && !t.isExpired
}

func (t *transaction) nextPath() join.Path {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastRequest++
	return join.Path(t.pathPrefix + strconv.Itoa(t.lastRequest))
}

// report does nothing for a nil request. A response that breaks off is lost, even after a successful start.
func (r *outgoingRequest) report(state requestState) {
	if r == nil {
		return
	}
	t := r.transaction
	t.mu.Lock()
	if t.unsuccessful == nil {
		t.unsuccessful = map[join.Path]requestState{}
	}
	if state == requestSucceeded {
		delete(t.unsuccessful, r.path)
	} else {
		t.unsuccessful[r.path] = state
	}
	t.mu.Unlock()
	if state == requestLost {
		r.lostOnce.Do(func() { t.role.lost(r.ctx, r.path) })
	}
}
