package worker

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	defaultPingInterval = 500 * time.Millisecond
	silenceLimit        = 8 * time.Second
)

// A session is one stream. A call starts only within the lease that began when the last acknowledged ping was sent, because
// afterwards the node may have given it to another instance.
type session struct {
	worker   *Worker
	outbox   *link.Outbox
	welcomed chan struct{}
	ended    chan struct{}
	// problem is set before ended is closed.
	problem string

	// origin is the start of the times below. The number of a ping is the time at which it was sent.
	origin       time.Time
	heard        atomic.Int64
	pingInterval atomic.Int64
	leaving      atomic.Bool
}

func newSession(worker *Worker) *session {
	s := &session{worker: worker, outbox: link.NewOutbox(), welcomed: make(chan struct{}), ended: make(chan struct{}), origin: time.Now()}
	s.pingInterval.Store(int64(defaultPingInterval))
	return s
}

// leave asks for no more calls. The node ends the stream when it has all results.
func (s *session) leave() {
	s.leaving.Store(true)
	_ = s.outbox.Put(&rpc.WorkerFrame{Leaving: true})
}

func (s *session) run(node *link.Node, hello *rpc.WorkerHello) {
	ctx, cancel := context.WithCancelCause(s.worker.ctx)
	var helpers sync.WaitGroup
	helpers.Go(func() { s.ping(ctx, cancel) })
	stream, err := rpc.NewWorkersClient(node.Conn).Work(ctx)
	if err == nil {
		// If this fails, receive gets the reason.
		_ = stream.Send(&rpc.WorkerFrame{Hello: hello})
		helpers.Go(func() { s.outbox.Send(ctx, stream) })
		err = s.receive(stream)
	}
	s.problem = link.Describe(ctx, err)
	cancel(nil)
	helpers.Wait()
	close(s.ended)
}

func (s *session) ping(ctx context.Context, cancel context.CancelCauseFunc) {
	for ok := true; ok; ok = tasks.Sleep(ctx, time.Duration(s.pingInterval.Load())) {
		now := time.Since(s.origin)
		if now-time.Duration(s.heard.Load()) > silenceLimit {
			cancel(errors.New("the node is silent"))
		}
		_ = s.outbox.Put(&rpc.WorkerFrame{Ping: &rpc.WorkerPing{Number: uint64(max(1, now)), CpuLoad: -1}})
	}
}

func (s *session) receive(stream rpc.Workers_WorkClient) error {
	var lease, leaseEnd time.Duration
	for {
		frame, err := stream.Recv()
		if err != nil {
			return err
		}
		now := time.Since(s.origin)
		s.heard.Store(int64(now))
		if welcome := frame.GetWelcome(); welcome != nil && lease == 0 {
			lease = time.Duration(max(1, welcome.GetLeaseMillis())) * time.Millisecond
			s.pingInterval.Store(int64(time.Duration(max(1, welcome.GetPingMillis())) * time.Millisecond))
			close(s.welcomed)
		}
		if sent := frame.GetHeardPing(); sent != 0 {
			leaseEnd = time.Duration(sent) + lease
		}
		for _, call := range frame.GetCalls() {
			if s.leaving.Load() || now >= leaseEnd {
				s.respond(call, HandedBack())
			} else {
				until := s.origin.Add(leaseEnd)
				s.worker.calls.Go(func() { s.respond(call, s.worker.config.Handler(s.worker.ctx, call, until)) })
			}
		}
	}
}

func (s *session) respond(call *rpc.WorkerCall, result *rpc.WorkerResult) {
	result.CallId = call.GetCallId()
	if err := s.outbox.Put(&rpc.WorkerFrame{Results: []*rpc.WorkerResult{result}}); err != nil {
		s.worker.config.Logger.Error("A result cannot be encoded", "gid", call.GetGid(), "error", err)
	}
}
