package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/tasks"
)

const (
	cleanInterval = 10 * time.Minute
	cleanBatch    = 500
)

// Clean deletes the fence rows of finished branches that are older than [DBConfig.Keep], and returns their number. It runs by itself
// about every ten minutes.
func (db *DB[Tx]) Clean(ctx context.Context) (int64, error) {
	return db.core.clean(ctx)
}

func (d *database) cleanRegularly(ctx context.Context) {
	// The random part keeps instances that have started together from cleaning together.
	for tasks.Sleep(ctx, cleanInterval/2+rand.N(cleanInterval)) {
		if _, err := d.clean(ctx); err != nil && ctx.Err() == nil {
			d.client.config.Logger.WarnContext(ctx, "Expired fence rows were not deleted", "error", err)
		}
	}
}

// clean holds no connection while it queries the coordinator.
func (d *database) clean(ctx context.Context) (deleted int64, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("holdfast: the fence table cannot be cleaned: %w", err)
		}
	}()
	before := time.Now().Add(-d.keep)
	for kept := 0; ; {
		var expired []fence.Key
		if err := d.inSession(ctx, func(s Session) (err error) {
			expired, err = d.table.Expired(ctx, s, before, kept, cleanBatch)
			return err
		}); err != nil || len(expired) == 0 {
			return deleted, err
		}
		finished, err := d.ofFinishedTransactions(ctx, expired)
		if err != nil {
			return deleted, err
		}
		kept += len(expired) - len(finished)
		if len(finished) == 0 {
			continue
		}
		var rows int64
		if err := d.inSession(ctx, func(s Session) (err error) {
			rows, err = d.table.Delete(ctx, s, before, finished)
			return err
		}); err != nil || rows == 0 {
			// Another instance is deleting the same rows.
			return deleted, err
		}
		deleted += rows
	}
}

// ofFinishedTransactions omits the rows that an open transaction may still need. The coordinator never forgets an unfinished one.
func (d *database) ofFinishedTransactions(ctx context.Context, keys []fence.Key) ([]fence.Key, error) {
	identity, err := d.client.link.Identity(ctx)
	if err != nil {
		return nil, err
	}
	var (
		queries  sync.WaitGroup
		mu       sync.Mutex
		finished []fence.Key
		failures []error
	)
	for _, key := range keys {
		// The transactions of other tenants look unknown to this token.
		if tenant := identity.GetTenant(); tenant != "" && !strings.HasPrefix(key.Gid, tenant+":") {
			continue
		}
		queries.Go(func() {
			status, err := d.client.link.Wait(ctx, &rpc.WaitRequest{Gid: key.Gid, TimeoutMillis: new(int32(0))})
			mu.Lock()
			defer mu.Unlock()
			if code := refusalOf(err).Code; status.GetFinished() || code == link.NotFound || code == link.Invalid {
				finished = append(finished, key)
			} else if err != nil && failures == nil {
				failures = append(failures, err)
			}
		})
	}
	queries.Wait()
	return finished, errors.Join(failures...)
}
