package holdfast_test

import (
	"context"
	"errors"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.io/holdfast"
)

func TestSaga(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, mysqlDriver)
	take, ctx := holdfast.NewAction[item](unique("take")), t.Context()
	server := httptest.NewServer(take.Serve(shop.db, stock{}))
	defer server.Close()
	one, overHTTP := take.Step(item{1}), take.At(server.URL, server.URL).Step(item{1})

	t.Run("runs once for an ID", func(t *testing.T) {
		name := holdfast.WithID(unique("trip"))
		for range 2 {
			is(t, caller.client.Saga(one, overHTTP).Run(ctx, name), nil)
		}
		mentions(t, caller.client.Saga(one).Run(ctx, name), "already exists")
		equal(t, shop.stock(), "3 0 2")
	})
	t.Run("compensates after a rejection", func(t *testing.T) {
		err := caller.client.Saga(holdfast.Parallel(one, overHTTP), take.Step(item{2})).Run(ctx)
		cancelled, _ := errors.AsType[*holdfast.CancelledError](err)
		rejection, _ := errors.AsType[*holdfast.RejectedError](err)
		equal(t, rejection.Code, "sold-out")
		caller.finish(cancelled.ID, holdfast.Cancelled)
		equal(t, shop.stock(), "3 0 2")
	})
	t.Run("continues after its caller has given up", func(t *testing.T) {
		waiting, giveUp := context.WithCancel(ctx)
		var calls atomic.Int32
		slow := shop.action(on("action", func(context.Context, exec) error {
			if giveUp(); calls.Add(1) < 3 {
				return holdfast.Ongoing(100 * time.Millisecond)
			}
			return nil
		}))
		unknown, _ := errors.AsType[*holdfast.UnknownOutcomeError](caller.client.Saga(slow.Step(item{1})).Run(waiting))
		caller.finish(unknown.ID, holdfast.Confirmed)
		equal(t, shop.stock(), "2 0 3")
	})
	t.Run("starts with a commit", func(t *testing.T) {
		var id string
		start := func(ctx context.Context) (err error) {
			mentions(t, caller.client.Saga(one).Run(ctx), "Saga.Start")
			id, err = caller.client.Saga(one).Start(ctx)
			return err
		}
		is(t, caller.db.Transact(ctx, order(1, thenFail(start))), errBody)
		_, err := caller.client.Status(ctx, id)
		is(t, err, holdfast.ErrNotFound)
		is(t, caller.db.Transact(ctx, order(1, start)), nil)
		caller.finish(id, holdfast.Confirmed)
		equal(t, shop.stock(), "1 0 4")
	})
	t.Run("reports bad input", func(t *testing.T) {
		mentions(t, caller.client.Saga().Run(ctx), "no steps")
		mentions(t, caller.client.Saga(holdfast.NewAction[chan int]("c").Step(nil)).Run(ctx), "the payload of c cannot be encoded")
		mentions(t, caller.client.Saga(one).Run(ctx, holdfast.WithDelay(time.Hour)), "does not take the option WithDelay")
		mentions(t, caller.client.Saga(one).Run(ctx, holdfast.WithID("")), "allowed: 1 to 128")
		mentions(t, caller.client.Saga(one).Run(ctx, holdfast.WithLabel("a", "\xff")), "cannot be encoded")
	})
}

func TestMessage(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		sender, shop := newService(t, d), newService(t, pgxDriver)
		message, ctx := sender.client.Message(shop.action(stock{}).Step(item{1})), t.Context()
		var id string
		send := func(options ...holdfast.Option) func(context.Context) error {
			return func(ctx context.Context) (err error) {
				id, err = message.Send(ctx, options...)
				return err
			}
		}
		is(t, send()(ctx), holdfast.ErrNoTransaction)

		t.Run("is delivered once for an ID", func(t *testing.T) {
			name := holdfast.WithID(unique("mail"))
			is(t, sender.db.Transact(ctx, order(1, thenFail(send(name)))), errBody)
			is(t, sender.db.Transact(ctx, order(1, send(name))), nil)
			is(t, sender.db.Transact(ctx, order(2, send(name))), nil)
			sender.finish(id, holdfast.Confirmed)
		})
		t.Run("is dropped with its savepoint", func(t *testing.T) {
			name := holdfast.WithID(unique("mail"))
			is(t, sender.db.Transact(ctx, func(ctx context.Context, tx exec) error {
				must(tx("savepoint s"))
				is(t, send(name)(ctx), nil)
				must(tx("rollback to savepoint s"))
				return nil
			}), nil)
			sender.finish(id, holdfast.Cancelled)
			mentions(t, sender.db.Transact(ctx, order(3, send(name))), "use another ID")
		})
		t.Run("can be withdrawn during its delay", func(t *testing.T) {
			delayed := send(holdfast.WithID(unique("mail")), holdfast.WithDelay(time.Hour))
			is(t, sender.db.Transact(ctx, order(3, delayed)), nil)
			equal(t, must(sender.client.Cancel(ctx, id, "paid")).Outcome, holdfast.Cancelled)
			sender.finish(id, holdfast.Cancelled)
			mentions(t, sender.db.Transact(ctx, order(4, delayed)), "use another ID")
		})
		equal(t, sender.orders()+", "+shop.stock(), "3, 4 0 1")
	})
}

func TestAnOperationThatIsRetriedStartsItsWorkOnce(t *testing.T) {
	shop, supplier := newService(t, mysqlDriver), newService(t, pgxDriver)
	mail, parts := supplier.action(stock{}), supplier.branch(stock{})
	var calls atomic.Int32
	take := shop.action(on("action", func(ctx context.Context, _ exec) error {
		must(shop.client.Message(mail.Step(item{2})).Send(ctx))
		if err := shop.client.Run(ctx, reserve(nil, parts)); err != nil || calls.Add(1) > 2 {
			return err
		}
		return holdfast.Ongoing(time.Millisecond)
	}))
	is(t, shop.client.Saga(take.Step(item{1})).Run(t.Context()), nil)
	supplier.awaitStock("2 0 3")
	equal(t, shop.stock(), "4 0 1")
}

func TestSignal(t *testing.T) {
	s, ctx := newService(t, pgxDriver), t.Context()
	waiting := s.action(on("action", func(context.Context, exec) error { return holdfast.Ongoing(time.Minute) }))
	id := must(s.client.Saga(waiting.Step(item{1})).Start(ctx, holdfast.WithID(unique("invoice ~&"))))
	signal := holdfast.Signal{Name: "payment", ID: "p-1", Value: item{7}}
	sendWithCommit := func(number int, signal holdfast.Signal) (message string) {
		is(t, s.db.Transact(ctx, order(number, func(ctx context.Context) (err error) {
			message, err = s.client.Message(holdfast.SignalStep(id, signal)).Send(ctx)
			return err
		})), nil)
		return message
	}

	is(t, s.client.Signal(ctx, id, signal), nil)
	s.finish(sendWithCommit(1, holdfast.Signal{Name: "payment", ID: "p 2"}), holdfast.Confirmed)
	equal(t, len(details(t, coordinator.URL, id).Signals), 2)

	must(s.client.Cancel(ctx, id, ""))
	s.finish(id, holdfast.Cancelled)
	rejection, _ := errors.AsType[*holdfast.RejectedError](s.client.Signal(ctx, id, holdfast.Signal{Name: "payment"}))
	equal(t, rejection.Code, "too_late")
	is(t, s.client.Signal(ctx, "missing", signal), holdfast.ErrNotFound)
}
