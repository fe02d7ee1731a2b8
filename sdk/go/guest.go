package holdfast

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"holdfast.io/holdfast/internal/join"
	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
)

// A guest is the role of a request or a Try that has joined the TCC of another service. Its Trys are recorded together when it succeeds. Until
// then, the coordinator turns a confirmation into a cancellation.
type guest struct {
	*transaction
	request  join.Request
	deadline time.Time

	recording sync.Mutex
	batches   int
	// checkedRequests is the number of own requests that the last record has covered.
	checkedRequests int
}

func (c *Client) newGuest(id string, path join.Path, remaining time.Duration, target string) *guest {
	prefix := string(path) + "."
	g := &guest{
		transaction: &transaction{client: c, id: id, branchPrefix: prefix, pathPrefix: prefix, isExpired: remaining == 0},
		request:     join.Request{Path: path, Target: target, Nonce: rand.Text()},
		deadline:    time.Now().Add(remaining),
	}
	g.role = g
	return g
}

// receive returns the context for the handler of a request, and a guest if the request joins a transaction. The error matches
// ErrUnavailable if the signature cannot be verified now.
func (c *Client) receive(ctx context.Context, headers propagation.TextMapCarrier, target string) (context.Context, *guest, error) {
	ctx = continueTrace(ctx, headers)
	text := headers.Get(join.ContextHeader)
	s := scopeOf(ctx)
	// The middleware may be installed twice.
	if text == "" || s.transaction != nil {
		return ctx, nil, nil
	}
	header, err := join.ParseHeader(text)
	if err == nil {
		err = c.verify(ctx, header, headers.Get(join.SignatureHeader))
	}
	if err != nil {
		return ctx, nil, err
	}
	g := c.newGuest(header.Gid, header.Path, header.Remaining, target)
	s.transaction, s.id = g.transaction, g.id
	return s.attach(ctx), g, nil
}

// verify accepts a signature made with the token of this service, with a context key, or with one of the coordinator's own tokens.
func (c *Client) verify(ctx context.Context, header join.Header, keySignatures string) error {
	if c.config.Token == "" || header.IsSignedWith(c.config.Token) {
		return nil
	}
	if keySignatures != "" {
		// The sender may have received a new key first.
		for _, load := range []func(context.Context) (*rpc.HelloReply, error){c.link.Identity, c.link.ReloadIdentity} {
			identity, err := load(ctx)
			if err != nil {
				return unverifiable(err)
			}
			if header.HasKeySignature(keySignatures, identity) {
				return nil
			}
		}
	}
	if header.Signature != "" {
		isValid, err := c.link.VerifyContext(ctx, header.Content, header.Signature)
		if err != nil {
			return unverifiable(err)
		}
		if isValid {
			return nil
		}
	}
	return errors.New("the header " + join.ContextHeader + " has no valid signature; check the token and its tenant in both services")
}

func unverifiable(cause error) error {
	return fmt.Errorf("%w: the signature of the header %s cannot be verified: %v", ErrUnavailable, join.ContextHeader, cause)
}

func (g *guest) register(ctx context.Context, branches ...*rpc.Branch) error {
	if g.isExpired {
		return &CancelledError{ID: g.id, Reason: "this request was sent after its transaction had ended or failed"}
	}
	return g.addBranches(ctx, true, branches)
}

func (g *guest) remaining() time.Duration {
	return time.Until(g.deadline)
}

// failed cancels at once, because the caller may ignore the response. A late request is not a part of the outcome.
func (g *guest) failed(ctx context.Context, cause error) {
	if !g.isExpired {
		g.cancel(ctx, cause)
	}
}

// lost leaves a branch that is never tried, because only the caller that decides can give a request up.
func (g *guest) lost(ctx context.Context, path join.Path) {
	lingering, stop := linger(ctx)
	defer stop()
	if err := g.register(lingering, path.LostMarker()); err != nil {
		g.fail(ctx, err)
	}
}

// respond records the Trys so far, before the caller can see a successful response or a part of one.
func (g *guest) respond(ctx context.Context) {
	g.recording.Lock()
	defer g.recording.Unlock()
	g.mu.Lock()
	isSound, requests := g.failure == nil && !g.isExpired, g.lastRequest
	g.mu.Unlock()
	// If the context has ended, the caller may never see this response.
	if !isSound || ctx.Err() != nil {
		return
	}
	record := &rpc.RegisterRequest{Gid: g.id}
	if requests > g.checkedRequests && g.hasNestedReservations(ctx) {
		record.Branches = append(record.Branches, g.request.NestedMarker())
	}
	g.checkedRequests = requests
	if reserved := g.takeReservations(); len(reserved) > 0 {
		made := make([]join.Reservation, len(reserved))
		for index, each := range reserved {
			made[index] = each.Reservation
		}
		record.Branches, record.Tried = append(record.Branches, g.request.Markers(g.batches, made)...), triedBranches(reserved)
		g.batches++
	}
	if len(record.GetBranches()) == 0 {
		return
	}
	_, err := g.client.link.Register(ctx, record)
	switch {
	case refusalOf(err).Code == link.BranchConflict:
		g.cancel(ctx, fmt.Errorf("request %s was received twice, and has made reservations", g.request.Path))
	case err != nil:
		g.cancel(ctx, fmt.Errorf("the reservations of request %s cannot be recorded: %w", g.request.Path, err))
	}
}

// finishRequest ends a request whose error, if any, is known only to its handler.
func (g *guest) finishRequest(ctx context.Context, isSuccess bool) {
	var cause error
	if !isSuccess {
		cause = fmt.Errorf("request %s to another service has failed after a reservation", g.request.Path)
	}
	g.finish(ctx, cause)
}

// finish ends the request or Try. After an error, the caller may retry it as a new one, so whatever can already be confirmed is cancelled.
func (g *guest) finish(ctx context.Context, cause error) {
	failure := g.end()
	switch {
	case g.isExpired:
	case failure != nil:
		g.cancel(ctx, failure)
	case cause == nil:
		g.respond(ctx)
	case g.hasUnansweredRequest() || g.hasRecorded(ctx):
		g.cancel(ctx, cause)
	}
}

func (g *guest) hasRecorded(ctx context.Context) bool {
	g.recording.Lock()
	defer g.recording.Unlock()
	g.mu.Lock()
	requests := g.lastRequest
	g.mu.Unlock()
	return g.batches > 0 || requests > 0 && g.hasNestedReservations(ctx)
}

// hasNestedReservations may be wrong only towards true. The coordinator refuses to report a marker that is not registered.
func (g *guest) hasNestedReservations(ctx context.Context) bool {
	ctx, stop := linger(ctx)
	defer stop()
	_, err := g.client.link.Register(ctx, &rpc.RegisterRequest{Gid: g.id, Tried: []*rpc.TriedBranch{{BranchId: g.request.Path.ReservedMarker()}}})
	return refusalOf(err).Code != link.Invalid
}
