package holdfast_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.io/holdfast"
)

func TestRun(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, mysqlDriver)
	branch := shop.branch(stock{})
	var id string

	t.Run("confirms", func(t *testing.T) {
		is(t, caller.client.Run(t.Context(), reserve(&id, branch, branch), holdfast.WithWait(time.Minute)), nil)
		equal(t, shop.stock(), "3 0 2")
	})
	t.Run("cancels after an error of the body", func(t *testing.T) {
		is(t, caller.client.Run(t.Context(), thenFail(reserve(&id, branch))), errBody)
		equal(t, caller.finish(id, holdfast.Cancelled).Reason, errBody.Error())
	})
	t.Run("cancels after a rejection that the body ignores", func(t *testing.T) {
		err := caller.client.Run(t.Context(), func(ctx context.Context) error {
			is(t, reserve(&id, branch)(ctx), nil)
			branch.Try(ctx, item{9})
			return nil
		})
		rejection, _ := errors.AsType[*holdfast.RejectedError](err)
		equal(t, *rejection, holdfast.RejectedError{Code: "sold-out", Message: "fewer than 9 pieces"})
		is(t, caller.finish(id, holdfast.Cancelled).Err(), holdfast.ErrRejected)
	})
	t.Run("cancels after a panic of the body", func(t *testing.T) {
		defer func() {
			equal(t, recover(), any("bug"))
			caller.finish(id, holdfast.Cancelled)
		}()
		caller.client.Run(t.Context(), func(ctx context.Context) error {
			reserve(&id, branch)(ctx)
			panic("bug")
		})
	})
	t.Run("cancels when the context has ended", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		err := caller.client.Run(ctx, func(ctx context.Context) error {
			defer cancel()
			return reserve(&id, branch)(ctx)
		})
		is(t, err, context.Canceled)
		caller.finish(id, holdfast.Cancelled)
	})
	t.Run("cannot confirm after its timeout", func(t *testing.T) {
		err := caller.client.Run(t.Context(), func(ctx context.Context) error {
			reserve(&id, branch)(ctx)
			caller.finish(id, holdfast.Cancelled)
			return nil
		}, holdfast.WithTimeout(300*time.Millisecond))
		is(t, err, holdfast.ErrCancelled)
	})
	t.Run("sends any reason", func(t *testing.T) {
		caller.client.Run(t.Context(), func(ctx context.Context) error {
			reserve(&id, branch)(ctx)
			return errors.New("[ERROR] \xff" + strings.Repeat("茶", 2000))
		}, holdfast.WithTimeout(time.Hour))
		if err := caller.finish(id, holdfast.Cancelled).Err(); errors.Is(err, holdfast.ErrRejected) {
			t.Fatal(err)
		}
	})
	t.Run("refuses a Try outside its body", func(t *testing.T) {
		var late context.Context
		is(t, caller.client.Run(t.Context(), func(ctx context.Context) error { late = ctx; return nil }), nil)
		is(t, reserve(nil, branch)(late), holdfast.ErrNoTransaction)
		is(t, reserve(nil, branch)(t.Context()), holdfast.ErrNoTransaction)
	})
	t.Run("lets only the outermost caller decide", func(t *testing.T) {
		err := caller.client.Run(t.Context(), thenFail(func(ctx context.Context) error { return caller.client.Run(ctx, reserve(&id, branch)) }))
		is(t, err, errBody)
		caller.finish(id, holdfast.Cancelled)
	})
	equal(t, shop.stock(), "3 0 2")
}

func TestConcurrentAttemptsWithOneIDRunOnce(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
	branch, id := shop.branch(stock{}), unique("订单 ~")
	var attempts sync.WaitGroup
	var ran, skipped atomic.Int32
	for range 6 {
		attempts.Go(func() {
			switch err := caller.client.Run(t.Context(), reserve(nil, branch), holdfast.WithID(id)); {
			case err == nil:
				ran.Add(1)
			case errors.Is(err, holdfast.ErrAlreadyDone):
				skipped.Add(1)
			default:
				t.Error(err)
			}
		})
	}
	attempts.Wait()
	equal(t, [2]int32{ran.Load(), skipped.Load()}, [2]int32{1, 5})
	shop.awaitStock("4 0 1")

	failed := unique("order")
	is(t, caller.client.Run(t.Context(), thenFail(reserve(nil, branch)), holdfast.WithID(failed)), errBody)
	is(t, caller.client.Run(t.Context(), reserve(nil, branch), holdfast.WithID(failed)), holdfast.ErrCancelled)
}

func TestTrysRunInParallel(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
	branch := shop.branch(stock{})
	is(t, caller.client.Run(t.Context(), func(ctx context.Context) error {
		var trys sync.WaitGroup
		for range 5 {
			trys.Go(func() { branch.Try(ctx, item{1}) })
		}
		trys.Wait()
		return nil
	}), nil)
	shop.awaitStock("0 0 5")
}

func TestABodyThatDoesNotWaitForItsTryIsCancelled(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
	started, release := make(chan struct{}), make(chan struct{})
	branch := shop.branch(on("try", func(context.Context, exec) error { close(started); <-release; return nil }))
	var id string
	var try sync.WaitGroup
	err := caller.client.Run(t.Context(), func(ctx context.Context) error {
		id = holdfast.ID(ctx)
		try.Go(func() { branch.Try(ctx, item{1}) })
		<-started
		return nil
	})
	close(release)
	try.Wait()
	is(t, err, holdfast.ErrCancelled)
	caller.finish(id, holdfast.Cancelled)
	equal(t, shop.stock(), "5 0 0")
}

// tickets is a participant without a database, and with a result type of its own.
type tickets struct {
	confirmed chan ticket
}

type ticket struct {
	Seat, Key string
}

func (tickets) Try(ctx context.Context, row int) (ticket, error) {
	return ticket{strings.Repeat("A", row), holdfast.Key(ctx)}, nil
}

func (p tickets) Confirm(ctx context.Context, held ticket) error {
	if held.Key == holdfast.Key(ctx) {
		p.confirmed <- held
	}
	return holdfast.ErrAlreadyDone
}

func (tickets) Cancel(context.Context, int) error {
	return nil
}

func TestConfirmReceivesTheResultOfTry(t *testing.T) {
	caller, office := newService(t, pgxDriver), newService(t, pgxDriver)
	branch, participant := holdfast.NewBranchWithResult[int, ticket](unique("tickets")), tickets{make(chan ticket, 1)}
	server := httptest.NewServer(branch.ServeUnfenced(office.client, participant))
	defer server.Close()

	for name, c := range map[string]struct {
		client *holdfast.Client
		branch holdfast.Branch[int, ticket]
	}{"remote": {caller.client, branch}, "local": {office.client, branch}, "HTTP": {caller.client, branch.At(server.URL, server.URL, server.URL)}} {
		t.Run(name, func(t *testing.T) {
			var held ticket
			is(t, c.client.Run(t.Context(), func(ctx context.Context) (err error) {
				held, err = c.branch.Try(ctx, 2)
				return err
			}), nil)
			equal(t, held.Seat, "AA")
			equal(t, <-participant.confirmed, held)
		})
	}
	err := caller.client.Run(t.Context(), func(ctx context.Context) error {
		_, err := branch.Try(ctx, 70_000)
		return err
	})
	mentions(t, err, "allowed: at most 65536")
}

func TestHolds(t *testing.T) {
	carts, shop := newService(t, pgxDriver), newService(t, mysqlDriver)
	remote, local, ctx := shop.branch(stock{}), carts.branch(stock{}), t.Context()
	other := carts.instance()
	hold := func(options ...holdfast.Option) string {
		return must(carts.client.Hold(ctx, reserve(nil, remote), append(options, holdfast.WithTimeout(time.Hour))...))
	}

	t.Run("is extended and confirmed once by other requests", func(t *testing.T) {
		id := hold()
		equal(t, hold(holdfast.Resume(id)), id)
		equal(t, shop.stock(), "3 2 0")
		is(t, other.db.Transact(ctx, order(1, reserve(nil, remote)), holdfast.Resume(id)), nil)
		is(t, other.db.Transact(ctx, order(2, reserve(nil, remote)), holdfast.Resume(id)), holdfast.ErrAlreadyDone)
		is(t, other.client.Run(ctx, reserve(nil, remote), holdfast.Resume(id)), holdfast.ErrAlreadyDone)
		_, err := other.client.Hold(ctx, reserve(nil, remote), holdfast.Resume(id))
		mentions(t, err, "already confirmed")
		equal(t, must(other.client.Cancel(ctx, id, "too late")).Outcome, holdfast.Confirmed)
		carts.finish(id, holdfast.Confirmed)
		equal(t, carts.orders(), "1")
	})
	t.Run("is found by a retry, and released", func(t *testing.T) {
		name := holdfast.WithID(unique("cart"))
		id := hold(name)
		equal(t, hold(name), id)
		equal(t, shop.stock(), "1 1 3")
		equal(t, must(other.client.Cancel(ctx, id, "emptied")).Outcome, holdfast.Cancelled)
		mentions(t, other.client.Run(ctx, reserve(nil), holdfast.Resume(id)), "emptied")
		carts.finish(id, holdfast.Cancelled)
	})
	t.Run("cannot be confirmed before it is complete", func(t *testing.T) {
		var id string
		_, err := carts.client.Hold(ctx, func(inner context.Context) error {
			is(t, reserve(&id, remote)(inner), nil)
			is(t, other.client.Run(ctx, reserve(nil), holdfast.Resume(id)), holdfast.ErrCancelled)
			return nil
		})
		is(t, err, holdfast.ErrCancelled)
		carts.finish(id, holdfast.Cancelled)
	})
	t.Run("follows its SQL transaction", func(t *testing.T) {
		var id string
		holdBoth := func(ctx context.Context) (err error) {
			id, err = carts.client.Hold(ctx, reserve(nil, remote, local), holdfast.WithTimeout(time.Hour))
			return err
		}
		is(t, carts.db.Transact(ctx, order(3, thenFail(holdBoth))), errBody)
		carts.finish(id, holdfast.Cancelled)
		is(t, carts.db.Transact(ctx, order(3, holdBoth)), nil)
		second := must(carts.client.Hold(ctx, reserve(nil, local)))
		// The IDs are usually read from a table within the transaction.
		is(t, other.db.Transact(ctx, order(4, func(ctx context.Context) error {
			return errors.Join(other.client.Run(ctx, reserve(nil), holdfast.Resume(id)), other.client.Run(ctx, reserve(nil), holdfast.Resume(second)))
		})), nil)
		carts.finish(id, holdfast.Confirmed)
		carts.finish(second, holdfast.Confirmed)
		equal(t, carts.stock(), "3 0 2")
	})
	mentions(t, other.db.Transact(ctx, order(5, reserve(nil)), holdfast.Resume("cart"), holdfast.WithID("key")), "one WithID or Resume")
	is(t, other.client.Run(ctx, reserve(nil), holdfast.Resume("missing")), holdfast.ErrNotFound)
	equal(t, shop.stock(), "1 0 4")
}

func TestATryCanMakeFurtherReservations(t *testing.T) {
	caller, shop, supplier := newService(t, pgxDriver), newService(t, pgxDriver), newService(t, pgxDriver)
	parts := supplier.branch(stock{})
	request := supplier.serve(reserve(nil, parts))
	branch := holdfast.NewBranch[item](unique("stock"))
	server := httptest.NewServer(branch.Serve(shop.db, on("try", func(ctx context.Context, _ exec) error {
		return errors.Join(shop.client.Run(ctx, reserve(nil, parts)), request(ctx))
	})))
	defer server.Close()

	for name, run := range map[string]func(func(holdfast.Branch[item, item]) func(context.Context) error) error{
		"remote": func(body func(holdfast.Branch[item, item]) func(context.Context) error) error {
			return caller.client.Run(t.Context(), body(branch))
		},
		"HTTP": func(body func(holdfast.Branch[item, item]) func(context.Context) error) error {
			return caller.client.Run(t.Context(), body(branch.At(server.URL, server.URL, server.URL)))
		},
		"local": func(body func(holdfast.Branch[item, item]) func(context.Context) error) error {
			return shop.db.Transact(t.Context(), order(int(counter.Add(1)), body(branch)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			supplier.execute("update stock set free = 5, held = 0, sold = 0")
			shop.execute("update stock set free = 5, held = 0, sold = 0")
			var id string
			is(t, run(func(b holdfast.Branch[item, item]) func(context.Context) error { return thenFail(reserve(&id, b)) }), errBody)
			caller.finish(id, holdfast.Cancelled)
			equal(t, shop.stock()+", "+supplier.stock(), "5 0 0, 5 0 0")
			is(t, run(func(b holdfast.Branch[item, item]) func(context.Context) error { return reserve(&id, b, b) }), nil)
			caller.finish(id, holdfast.Confirmed)
			equal(t, shop.stock()+", "+supplier.stock(), "3 0 2, 1 0 4")
		})
	}
	t.Run("a retry gets the rejection", func(t *testing.T) {
		supplier.execute("update stock set free = 5, held = 0, sold = 0")
		rejecting := shop.branch(on("try", func(ctx context.Context, _ exec) error {
			return errors.Join(request(ctx), holdfast.Reject("sold-out", "none left"))
		}))
		id := unique("order")
		for range 2 {
			is(t, caller.client.Run(t.Context(), reserve(nil, rejecting), holdfast.WithID(id)), holdfast.ErrRejected)
		}
		caller.finish(id, holdfast.Cancelled)
		equal(t, supplier.stock(), "5 0 0")
	})
}

func TestATryMayReturnALargePayloadUnchanged(t *testing.T) {
	s := newService(t, pgxDriver)
	confirmed := make(chan string, 2)
	branch := holdfast.NewBranch[string](unique("echo"))
	branch.ServeUnfenced(s.client, echo{confirmed})
	large := strings.Repeat("x", 100_000)
	for _, caller := range []*holdfast.Client{s.client, newService(t, pgxDriver).client} {
		is(t, caller.Run(t.Context(), func(ctx context.Context) error {
			returned, err := branch.Try(ctx, large)
			if err == nil && returned != large {
				t.Errorf("the Try has returned %d bytes", len(returned))
			}
			return err
		}), nil)
		equal(t, <-confirmed == large, true)
	}
}

type echo struct {
	confirmed chan<- string
}

func (echo) Try(_ context.Context, text string) (string, error) { return text, nil }
func (echo) Cancel(context.Context, string) error               { return nil }

func (e echo) Confirm(_ context.Context, text string) error {
	e.confirmed <- text
	return nil
}
