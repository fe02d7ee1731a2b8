// Package link sends requests to the coordinator. Every request is idempotent, so the link repeats it on any node until one
// answers. It prefers the leader, because the other nodes only forward.
package link

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

// MaxWait is the longest time for which the coordinator delays a reply.
const MaxWait = 40 * time.Second

const (
	answerLimit   = 10 * time.Second
	betweenRounds = 50 * time.Millisecond
	// After an outage of this length, requests try each node once. Their callers may hold database connections.
	patience = 5 * time.Second
)

var errClosed = errors.New("the client is closed")

// A Link is safe for concurrent use.
type Link struct {
	Nodes []*Node

	tasks     *tasks.Group
	identity  atomic.Pointer[rpc.HelloReply]
	downSince atomic.Pointer[time.Time]

	mu        sync.Mutex
	current   *stream
	preferred int
}

// New returns a link to the comma-separated servers. It does not wait for a connection.
func New(servers, token string, trust *tls.Config) (*Link, error) {
	l := &Link{tasks: tasks.NewGroup()}
	for address := range strings.SplitSeq(servers, ",") {
		node, err := dial(strings.TrimSpace(address), token, trust)
		if err != nil {
			l.Close()
			return nil, err
		}
		l.Nodes = append(l.Nodes, node)
	}
	l.tasks.Go(l.keepIdentityCurrent)
	return l, nil
}

// Close fails all pending requests.
func (l *Link) Close() {
	l.tasks.Stop()
	for _, node := range l.Nodes {
		_ = node.Conn.Close()
	}
}

// ask returns a *Refusal or a *NoAnswer if the request fails. The coordinator may delay its reply by wait.
func (l *Link) ask(ctx context.Context, request *rpc.StreamRequest, wait time.Duration) (*rpc.StreamReply, error) {
	if err := ctx.Err(); err != nil {
		return nil, &NoAnswer{Cause: err}
	}
	ctx, cancel := context.WithTimeout(ctx, wait+answerLimit)
	defer cancel()
	mayHaveArrived := false
	for failures := 0; ; {
		s := l.stream()
		if s == nil {
			return nil, &NoAnswer{MayHaveArrived: mayHaveArrived, Cause: errClosed}
		}
		if try := request.GetTryBranch(); try != nil {
			try.IsRetry = mayHaveArrived
		}
		reply, err := s.ask(ctx, request)
		if err == nil {
			if reply.GetError() == nil {
				l.downSince.Store(nil)
				return reply, nil
			}
			err = replyError(reply.GetError())
		}
		if errors.Is(err, errRetired) {
			l.replace(s, s.node)
			continue
		}
		if refusal, ok := errors.AsType[*Refusal](err); ok {
			if mayHaveArrived && refusal.precedesAdmission() {
				return nil, &NoAnswer{MayHaveArrived: true, Cause: errors.New(refusal.Message)}
			}
			return nil, refusal
		}
		silence, _ := errors.AsType[*NoAnswer](err)
		mayHaveArrived = mayHaveArrived || silence.MayHaveArrived
		if ctx.Err() != nil || Code(reply.GetError().GetCode()) == internalError {
			return nil, &NoAnswer{MayHaveArrived: mayHaveArrived, Cause: silence.Cause}
		}
		l.replace(s, s.node+1)
		failures++
		if failures%len(l.Nodes) == 0 && (l.outage() > patience || !tasks.Sleep(ctx, betweenRounds)) {
			return nil, &NoAnswer{MayHaveArrived: mayHaveArrived, Cause: errors.Join(silence.Cause, ctx.Err())}
		}
	}
}

func replyError(failure *rpc.Error) error {
	switch code := Code(failure.GetCode()); code {
	case starting, draining, noLeader:
		return &NoAnswer{Cause: errors.New(failure.GetMessage())}
	case unknownOutcome, internalError:
		return &NoAnswer{MayHaveArrived: true, Cause: errors.New(failure.GetMessage())}
	default:
		return &Refusal{
			Code: code, Message: failure.GetMessage(), Transaction: failure.GetTransaction(),
			Rule: failure.GetRule(), RetryAfter: time.Duration(failure.GetRetryAfterMillis()) * time.Millisecond,
		}
	}
}

// outage returns the time since a request first found no node.
func (l *Link) outage() time.Duration {
	now := time.Now()
	l.downSince.CompareAndSwap(nil, &now)
	if since := l.downSince.Load(); since != nil {
		return now.Sub(*since)
	}
	return 0
}

// stream returns nil if the link is closed.
func (l *Link) stream() *stream {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current == nil {
		s := newStream(l.preferred)
		started := l.tasks.Go(func(ctx context.Context) {
			s.run(ctx, l.Nodes[s.node])
			l.replace(s, s.node+1)
		})
		if started {
			l.current = s
		}
	}
	return l.current
}

// replace directs further requests to a new stream, unless another goroutine has done so.
func (l *Link) replace(old *stream, node int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current == old {
		l.moveTo(node)
	}
}

func (l *Link) follow(leader int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.preferred != leader {
		l.moveTo(leader)
	}
}

func (l *Link) moveTo(node int) {
	if l.current != nil {
		l.current.retire()
	}
	l.current, l.preferred = nil, node%len(l.Nodes)
}
