package link

import (
	"context"
	"errors"
	"fmt"
	"time"

	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	// Bounds how long the client stays with a follower, and how long it uses a key after its token was removed.
	identityInterval = 2 * time.Second
	queryLimit       = 3 * time.Second
)

// Identity returns the tenant and keys of the token. The last reply stays valid during an outage.
func (l *Link) Identity(ctx context.Context) (*rpc.HelloReply, error) {
	if known := l.identity.Load(); known != nil {
		return known, nil
	}
	return l.ReloadIdentity(ctx)
}

// ReloadIdentity asks all nodes, and moves to the one that leads.
func (l *Link) ReloadIdentity(ctx context.Context) (*rpc.HelloReply, error) {
	return askAll(ctx, l, func(ctx context.Context, node int, client rpc.CoordinatorClient) (*rpc.HelloReply, error) {
		reply, err := client.Hello(ctx, &rpc.HelloRequest{})
		if err == nil {
			l.identity.Store(reply)
			l.downSince.Store(nil)
			if reply.GetIsLeader() {
				l.follow(node)
			}
		}
		return reply, err
	})
}

func (l *Link) keepIdentityCurrent(ctx context.Context) {
	for ok := true; ok; ok = tasks.Sleep(ctx, identityInterval) {
		_, _ = l.ReloadIdentity(ctx)
	}
}

// VerifyContext reports whether a context header was signed with one of the coordinator's own tokens.
func (l *Link) VerifyContext(ctx context.Context, content, signature string) (bool, error) {
	return askAll(ctx, l, func(ctx context.Context, _ int, client rpc.CoordinatorClient) (bool, error) {
		reply, err := client.VerifyContext(ctx, &rpc.VerifyContextRequest{Content: content, Signature: signature})
		return reply.GetValid(), err
	})
}

// askAll returns the first reply, so that an unresponsive node causes no delay.
func askAll[T any](ctx context.Context, l *Link, query func(context.Context, int, rpc.CoordinatorClient) (T, error)) (T, error) {
	type result struct {
		reply T
		err   error
	}
	results := make(chan result, len(l.Nodes))
	for index, node := range l.Nodes {
		started := l.tasks.Go(func(ctx context.Context) {
			ctx, cancel := context.WithTimeout(ctx, queryLimit)
			defer cancel()
			reply, err := query(ctx, index, rpc.NewCoordinatorClient(node.Conn))
			if refusal := accessRefusal(err); refusal != nil {
				err = refusal
			} else if err != nil {
				err = &NoAnswer{Cause: fmt.Errorf("%s: %s", node.URL, Describe(ctx, err))}
			}
			results <- result{reply, err}
		})
		if !started {
			results <- result{err: &NoAnswer{Cause: errClosed}}
		}
	}
	var failed result
	for range l.Nodes {
		select {
		case <-ctx.Done():
			return failed.reply, &NoAnswer{Cause: ctx.Err()}
		case next := <-results:
			if next.err == nil {
				return next.reply, nil
			}
			if _, isRefused := errors.AsType[*Refusal](failed.err); !isRefused {
				failed = next
			}
		}
	}
	return failed.reply, failed.err
}
