package holdfast_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.io/holdfast"
)

// ledger records each payload of a batch once, and counts the batches with several that it has accepted.
type ledger struct {
	batches *atomic.Int32
	// poisoned is a payload that fails.
	poisoned *atomic.Int32
}

func (l ledger) record(ctx context.Context, tx exec, numbers []int, failure error) error {
	if holdfast.ID(ctx)+holdfast.Key(ctx) != "" {
		return errors.New("a batch has the identity of one call")
	}
	for _, number := range numbers {
		if _, err := tx("insert into effects values (%d)", number); err != nil {
			return err
		}
	}
	// The next calls arrive meanwhile.
	time.Sleep(10 * time.Millisecond)
	if slices.Contains(numbers, int(l.poisoned.Load())) {
		return failure
	}
	if len(numbers) > 1 {
		l.batches.Add(1)
	}
	return nil
}

func (l ledger) Try(_ context.Context, _ exec, number int) (int, error) {
	if number%5 == 0 {
		return 0, errBody
	}
	return number, nil
}

func (l ledger) Confirm(ctx context.Context, tx exec, numbers []int) error {
	return l.record(ctx, tx, numbers, errBody)
}

func (l ledger) Cancel(ctx context.Context, tx exec, numbers []int) error {
	return l.record(ctx, tx, numbers, errBody)
}

func (l ledger) Do(ctx context.Context, tx exec, numbers []int) error {
	return l.record(ctx, tx, numbers, holdfast.Reject("poisoned", "one of %v", numbers))
}

func (l ledger) Compensate(context.Context, exec, int) error {
	return errors.New("no action was followed by a rejection")
}

func TestBatchesTakeEffectOnceAndIsolateAPoisonedCall(t *testing.T) {
	const round = 20
	onEachDriver(t, func(t *testing.T, d driver) {
		s := newServiceOn(t, d, coordinator, holdfast.Config{Logger: slog.New(slog.DiscardHandler)})
		s.execute("create table effects (number int)")
		l := ledger{new(atomic.Int32), new(atomic.Int32)}
		branch, action := holdfast.NewBranch[int](unique("tcc")), holdfast.NewAction[int](unique("saga"))
		branch.ServeBatches(s.db, l)
		action.ServeBatches(s.db, l)
		tcc := func(result error) func(context.Context, int) error {
			return func(ctx context.Context, number int) error {
				return s.client.Run(ctx, func(ctx context.Context) error {
					_, err := branch.Try(ctx, number)
					return errors.Join(err, result)
				})
			}
		}
		saga := func(ctx context.Context, number int) error { return s.client.Saga(action.Step(number)).Run(ctx) }

		for name, start := range map[string]func(context.Context, int) error{"confirm": tcc(nil), "cancel": tcc(errBody), "action": saga} {
			s.execute("delete from effects")
			l.batches.Store(0)
			l.poisoned.Store(1)
			var callers sync.WaitGroup
			// Every fifth Try fails, so its Cancel is empty.
			perRound, started := round-round/5, 0
			if name == "action" {
				perRound = round
			}
			awaitEffects := func(want int) {
				eventually(t, func() error {
					if got := s.query("select concat(count(*), ' ', count(distinct number)) from effects"); got != fmt.Sprint(want, want) {
						return fmt.Errorf("%s has the effects %s, not %d", name, got, want)
					}
					return nil
				})
			}
			for l.batches.Load() == 0 {
				if started == 50*round {
					t.Fatalf("%s has formed no batch", name)
				}
				for range round {
					started++
					number := started
					callers.Go(func() {
						if err := start(t.Context(), number); name == "action" && errors.Is(err, holdfast.ErrRejected) != (number == 1) {
							t.Errorf("action %d: %v", number, err)
						}
					})
				}
				awaitEffects(started/round*perRound - 1)
			}
			if name != "action" {
				l.poisoned.Store(0)
				awaitEffects(started / round * perRound)
			}
			callers.Wait()
			equal(t, s.query("select count(*) from holdfast_fence where state in ('running', 'tried')"), "0")
		}
	})
}
