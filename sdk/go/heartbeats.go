package holdfast

import (
	"context"
	"slices"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	heartbeatInterval = 10 * time.Second
	maxHeartbeatIDs   = 1000
)

// heartbeats keep the coordinator from flagging the long undecided transactions of this process, which it does after two minutes.
type heartbeats struct {
	ids sync.Map
}

func (h *heartbeats) add(id string, timeout time.Duration) {
	if timeout > time.Minute {
		h.ids.Store(id, nil)
	}
}

func (h *heartbeats) run(ctx context.Context, coordinator *link.Link) {
	for tasks.Sleep(ctx, heartbeatInterval) {
		var ids []string
		for id := range h.ids.Range {
			ids = append(ids, id.(string))
		}
		for batch := range slices.Chunk(ids, maxHeartbeatIDs) {
			// After an error, the next heartbeat may arrive.
			reply, _ := coordinator.Heartbeat(ctx, batch)
			for _, decided := range reply.GetIgnored() {
				h.ids.Delete(decided)
			}
		}
	}
}
