package link

import (
	"context"
	"runtime"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
)

const (
	maxFrameItems = 1000
	maxFrameBytes = 1 << 20
)

// An Outbox merges the frames that wait at the same time into one. It is safe for concurrent use.
//
// Each sender encodes its own frame, so one that cannot be encoded does not end the stream. Concatenating encoded protobuf
// messages merges them.
type Outbox struct {
	mu     sync.Mutex
	queue  [][]byte
	closed bool
	wake   chan struct{}
}

// NewOutbox returns an empty outbox.
func NewOutbox() *Outbox {
	return &Outbox{wake: make(chan struct{}, 1)}
}

// Put queues a frame with one item.
func (o *Outbox) Put(frame proto.Message) error {
	encoded, err := proto.Marshal(frame)
	if err == nil {
		o.put(encoded)
	}
	return err
}

func (o *Outbox) put(encoded []byte) {
	o.mu.Lock()
	o.queue = append(o.queue, encoded)
	o.mu.Unlock()
	o.signal()
}

// close ends the sending side of the stream after the queued frames.
func (o *Outbox) close() {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	o.signal()
}

func (o *Outbox) signal() {
	select {
	case o.wake <- struct{}{}:
	default:
	}
}

// Send writes frames until the stream or the context ends. The reader of the stream learns the reason.
func (o *Outbox) Send(ctx context.Context, stream grpc.ClientStream) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-o.wake:
		}
		// On busy processors, this lets the other senders join the frame. On idle ones, it returns at once.
		runtime.Gosched()
		o.mu.Lock()
		queue, closed := o.queue, o.closed
		o.queue = nil
		o.mu.Unlock()
		for len(queue) > 0 {
			merged, count := queue[0], 1
			for count < min(len(queue), maxFrameItems) && len(merged)+len(queue[count]) <= maxFrameBytes {
				merged = append(merged, queue[count]...)
				count++
			}
			queue = queue[count:]
			frame := new(emptypb.Empty)
			frame.ProtoReflect().SetUnknown(merged)
			if stream.SendMsg(frame) != nil {
				return
			}
		}
		if closed {
			_ = stream.CloseSend()
			return
		}
	}
}
