// Package worker receives participant calls over streams that it opens to every node. See docs/operations/workers.md.
package worker

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
)

const (
	// Branches that are offered within this time share one new stream.
	settleTime = 10 * time.Millisecond
	firstRetry = 100 * time.Millisecond
	lastRetry  = time.Second
)

// A Handler performs one call. It must not panic. If it cannot begin before leaseEnd, it returns HandedBack.
type Handler func(ctx context.Context, call *rpc.WorkerCall, leaseEnd time.Time) *rpc.WorkerResult

// HandedBack is the result of a call that has not begun, so that another instance may receive it.
func HandedBack() *rpc.WorkerResult {
	return &rpc.WorkerResult{Result: &rpc.WorkerResult_HandedBack{HandedBack: &rpc.WorkerHandedBack{}}}
}

// Config describes an instance of a service.
type Config struct {
	Nodes   []*link.Node
	Service string
	Version string
	Slots   int32
	Logger  *slog.Logger
	Handler Handler
}

// A Worker offers a set of branches with distinct names. It is safe for concurrent use.
type Worker struct {
	config  Config
	ctx     context.Context
	abort   context.CancelFunc
	leaving chan struct{}
	streams sync.WaitGroup
	calls   sync.WaitGroup

	mu       sync.Mutex
	branches []*rpc.OfferedBranch
	changed  chan struct{}
}

// New returns a worker that connects when it has a branch.
func New(config Config) *Worker {
	ctx, abort := context.WithCancel(context.Background())
	return &Worker{config: config, ctx: ctx, abort: abort, leaving: make(chan struct{}), changed: make(chan struct{})}
}

// Offer adds a branch. It has no effect after Leave.
func (w *Worker) Offer(branch *rpc.OfferedBranch) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isLeaving() {
		return
	}
	if len(w.branches) == 0 {
		for _, node := range w.config.Nodes {
			w.streams.Go(func() { w.stayConnected(node) })
		}
	}
	w.branches = append(slices.Clip(w.branches), branch)
	close(w.changed)
	w.changed = make(chan struct{})
}

// Leave hands new calls back, so that other instances receive them.
func (w *Worker) Leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isLeaving() {
		close(w.leaving)
	}
}

func (w *Worker) isLeaving() bool {
	select {
	case <-w.leaving:
		return true
	default:
		return false
	}
}

// Wait waits after Leave until the running calls are answered. If the context ends first, it cancels them.
func (w *Worker) Wait(ctx context.Context) error {
	defer w.abort()
	done := make(chan struct{})
	go func() {
		w.streams.Wait()
		w.calls.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *Worker) hello() (*rpc.WorkerHello, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &rpc.WorkerHello{
		Name: w.config.Service, Service: w.config.Service, ClientVersion: w.config.Version, Slots: w.config.Slots, Branches: w.branches,
	}, w.changed
}

// stayConnected keeps a stream open to one node. A stream names its branches once, so a new branch needs a new stream. The old
// one takes calls until the node has welcomed its successor.
func (w *Worker) stayConnected(node *link.Node) {
	var outdated []*session
	retire := func() {
		for _, s := range outdated {
			s.leave()
		}
		outdated = nil
	}
	defer retire()
	pause, problem := settleTime, ""
	for {
		select {
		case <-w.leaving:
			return
		case <-time.After(pause):
		}
		hello, changed := w.hello()
		s := newSession(w)
		w.streams.Go(func() { s.run(node, hello) })
		for welcomed, isCurrent := s.welcomed, true; isCurrent; {
			select {
			case <-welcomed:
				retire()
				if problem != "" {
					w.config.Logger.Info("Participants receive calls again", "node", node.URL)
				}
				welcomed, pause, problem = nil, settleTime, ""
			case <-changed:
				outdated, isCurrent, pause = append(outdated, s), false, settleTime
			case <-w.leaving:
				outdated = append(outdated, s)
				return
			case <-s.ended:
				if s.problem != problem {
					problem = s.problem
					w.config.Logger.Warn("Participants cannot receive calls; reconnecting", "node", node.URL, "cause", problem)
				}
				isCurrent, pause = false, min(max(2*pause, firstRetry), lastRetry)
			}
		}
	}
}
