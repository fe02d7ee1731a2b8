package link

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	// The server stops reading a stream with 4,096 pending requests. Slow ones could then block the decisions that they wait for.
	maxPending = 2048
	// Below the server's default limit, which ends the whole stream.
	maxRequestBytes = 8<<20 - 64
	pingInterval    = time.Second
	silentPings     = 4
)

var errRetired = errors.New("the stream takes no more requests")

// A stream carries the requests of all goroutines to one node.
type stream struct {
	node   int
	outbox *Outbox
	lastID atomic.Uint64
	frames atomic.Uint64

	mu      sync.Mutex
	pending map[uint64]chan *rpc.StreamReply
	retired bool
	// end is the result of the requests without a reply. It is set before their channels are closed.
	end error
}

func newStream(node int) *stream {
	return &stream{node: node, outbox: NewOutbox(), pending: map[uint64]chan *rpc.StreamReply{}}
}

// ask returns a *Refusal, a *NoAnswer or errRetired if there is no reply.
func (s *stream) ask(ctx context.Context, request *rpc.StreamRequest) (*rpc.StreamReply, error) {
	id := s.lastID.Add(1)
	request.RequestId = id
	encoded, err := proto.Marshal(&rpc.ClientFrame{Requests: []*rpc.StreamRequest{request}})
	if err != nil {
		return nil, &Refusal{Code: Invalid, Message: "the request cannot be encoded: " + err.Error()}
	}
	if len(encoded) > maxRequestBytes {
		return nil, &Refusal{Code: TooLarge, Message: fmt.Sprintf("the request has %d bytes; allowed: 8 MiB", len(encoded))}
	}
	replies := make(chan *rpc.StreamReply, 1)
	if err := s.submit(id, encoded, replies); err != nil {
		return nil, err
	}
	select {
	case reply, ok := <-replies:
		if !ok {
			return nil, s.end
		}
		return reply, nil
	case <-ctx.Done():
		return nil, &NoAnswer{MayHaveArrived: true, Cause: ctx.Err()}
	}
}

func (s *stream) submit(id uint64, encoded []byte, replies chan *rpc.StreamReply) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.end != nil && !s.retired {
		if silence, ok := errors.AsType[*NoAnswer](s.end); ok {
			return &NoAnswer{Cause: silence.Cause}
		}
		return s.end
	}
	if s.retired || len(s.pending) >= maxPending {
		return errRetired
	}
	s.pending[id] = replies
	s.outbox.put(encoded)
	return nil
}

// retire lets the pending requests complete. The node then ends the stream.
func (s *stream) retire() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.retired = true
	s.outbox.close()
}

// run returns when the stream has ended.
func (s *stream) run(ctx context.Context, node *Node) {
	ctx, cancel := context.WithCancelCause(ctx)
	var helpers sync.WaitGroup
	helpers.Go(func() { s.watch(ctx, cancel) })
	// The wait of a decision ends when the Confirms have succeeded, before the coordinator has recorded that.
	connection, err := rpc.NewCoordinatorClient(node.Conn).Connect(metadata.AppendToOutgoingContext(ctx, "holdfast-wait", "delivered"))
	wasOpen := err == nil
	if wasOpen {
		helpers.Go(func() { s.outbox.Send(ctx, connection) })
		err = s.receive(connection)
	}
	var end error = &NoAnswer{MayHaveArrived: wasOpen, Cause: fmt.Errorf("%s: %s", node.URL, Describe(ctx, err))}
	// A node denies access only after it has answered every request that it has accepted.
	if refusal := accessRefusal(err); refusal != nil && s.frames.Load() == 0 {
		end = refusal
	}
	cancel(nil)
	helpers.Wait()

	s.mu.Lock()
	defer s.mu.Unlock()
	s.end = end
	for _, replies := range s.pending {
		close(replies)
	}
	s.pending = nil
}

// Describe explains why a gRPC stream with this context has ended.
func Describe(ctx context.Context, err error) string {
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx).Error()
	case errors.Is(err, io.EOF):
		return "the node closed the stream"
	default:
		return status.Convert(err).Message()
	}
}

func (s *stream) receive(connection rpc.Coordinator_ConnectClient) error {
	for {
		frame, err := connection.Recv()
		if err != nil {
			return err
		}
		s.frames.Add(1)
		s.mu.Lock()
		for _, reply := range frame.GetReplies() {
			if replies, ok := s.pending[reply.GetRequestId()]; ok {
				delete(s.pending, reply.GetRequestId())
				replies <- reply
			}
		}
		s.mu.Unlock()
	}
}

// watch pings a silent node while requests wait, and ends the stream if it stays silent. A retired stream cannot ping, so it
// gets the time of the longest wait.
func (s *stream) watch(ctx context.Context, cancel context.CancelCauseFunc) {
	var seen uint64
	for silent := 0; tasks.Sleep(ctx, pingInterval); {
		s.mu.Lock()
		waits, retired := len(s.pending) > 0, s.retired
		s.mu.Unlock()
		if frames := s.frames.Load(); frames != seen || !waits && !retired {
			seen, silent = frames, 0
			continue
		}
		silent++
		switch {
		case !retired && silent >= silentPings, time.Duration(silent)*pingInterval > MaxWait+answerLimit:
			cancel(errors.New("the node is silent"))
		case !retired:
			ping := &rpc.StreamRequest{RequestId: s.lastID.Add(1), Request: &rpc.StreamRequest_Ping{Ping: &rpc.Ping{}}}
			_ = s.outbox.Put(&rpc.ClientFrame{Requests: []*rpc.StreamRequest{ping}})
		}
	}
}
