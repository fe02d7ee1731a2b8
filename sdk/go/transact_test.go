package holdfast_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"holdfast.io/holdfast"
)

func TestTransact(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		caller, shop := newService(t, d), newService(t, pgxDriver)
		local, remote, ctx := caller.branch(stock{}), shop.branch(stock{}), t.Context()
		var id string
		expect := func(t *testing.T, outcome holdfast.Outcome) {
			t.Helper()
			caller.finish(id, outcome)
			equal(t, caller.orders()+", "+caller.stock()+", "+shop.stock(), "1, 4 0 1, 4 0 1")
		}

		t.Run("confirms with its commit, once for an ID", func(t *testing.T) {
			name := holdfast.WithID(unique("order"))
			is(t, caller.db.Transact(ctx, order(1, reserve(&id, local, remote)), name, holdfast.WithIsolation(sql.LevelSerializable)), nil)
			is(t, caller.db.Transact(ctx, order(2, reserve(nil, local, remote)), name), holdfast.ErrAlreadyDone)
			expect(t, holdfast.Confirmed)
		})
		t.Run("cancels with its rollback", func(t *testing.T) {
			name := holdfast.WithID(unique("order"))
			is(t, caller.db.Transact(ctx, order(2, thenFail(reserve(&id, local, remote))), name), errBody)
			is(t, caller.db.Transact(ctx, order(2, reserve(nil, local, remote)), name), holdfast.ErrCancelled)
			expect(t, holdfast.Cancelled)
		})
		t.Run("rolls back after an ignored rejection", func(t *testing.T) {
			for _, branch := range []holdfast.Branch[item, item]{local, remote} {
				is(t, caller.db.Transact(ctx, order(2, func(ctx context.Context) error {
					reserve(&id, local, remote)(ctx)
					branch.Try(ctx, item{9})
					return nil
				})), holdfast.ErrRejected)
				expect(t, holdfast.Cancelled)
			}
		})
		t.Run("rolls back if the transaction was cancelled meanwhile", func(t *testing.T) {
			mentions(t, caller.db.Transact(ctx, order(2, func(ctx context.Context) error {
				reserve(&id, local, remote)(ctx)
				_, err := caller.client.Cancel(ctx, id, "changed my mind")
				return err
			})), "changed my mind")
			expect(t, holdfast.Cancelled)
		})
		t.Run("cancels if the database has ended the transaction", func(t *testing.T) {
			err := caller.db.Transact(ctx, func(ctx context.Context, tx exec) error {
				is(t, order(2, reserve(&id, remote))(ctx, tx), nil)
				breakTransaction(d, tx)
				return nil
			})
			if err == nil || errors.Is(err, holdfast.ErrUnknownOutcome) {
				t.Fatal(err)
			}
			expect(t, holdfast.Cancelled)
		})
		t.Run("cancels if a savepoint has removed a Try", func(t *testing.T) {
			mentions(t, caller.db.Transact(ctx, func(ctx context.Context, tx exec) error {
				must(tx("savepoint s"))
				is(t, reserve(&id, local, remote)(ctx), nil)
				must(tx("rollback to savepoint s"))
				return nil
			}), "savepoint")
			expect(t, holdfast.Cancelled)
		})
		t.Run("includes a nested call", func(t *testing.T) {
			is(t, caller.db.Transact(ctx, order(2, func(ctx context.Context) error {
				caller.db.Transact(ctx, order(3, thenFail(reserve(&id, remote))))
				return nil
			})), errBody)
			expect(t, holdfast.Cancelled)
		})
		t.Run("refuses writes that another transaction would not revert", func(t *testing.T) {
			is(t, caller.client.Run(ctx, func(ctx context.Context) error {
				mentions(t, caller.db.Transact(ctx, order(2, reserve(nil))), "Detach")
				return caller.db.Transact(holdfast.Detach(ctx), order(2, reserve(nil)))
			}), nil)
			equal(t, caller.orders(), "2")
		})
	})
}

// breakTransaction has the effect of an error that the application ignores: any on PostgreSQL, and a deadlock on MySQL.
func breakTransaction(d driver, tx exec) {
	if d == mysqlDriver {
		tx("rollback")
	} else {
		tx("select 1/0")
	}
}

func TestMoreCallersThanConnectionsUseALocalBranch(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		shop := newService(t, d)
		branch := shop.branch(stock{})
		var callers sync.WaitGroup
		for number := range 5 {
			callers.Go(func() {
				if err := shop.db.Transact(t.Context(), order(number, reserve(nil, branch))); err != nil {
					t.Error(err)
				}
			})
		}
		callers.Wait()
		shop.awaitStock("0 0 5")
	})
}

// A faultySession replaces the commit of a real transaction.
type faultySession struct {
	pgx.Tx
	commit func(context.Context, pgx.Tx) error
}

func (s faultySession) Exec(ctx context.Context, query string, args ...any) (int64, error) {
	tag, err := s.Tx.Exec(ctx, query, args...)
	return tag.RowsAffected(), err
}

func (s faultySession) Query(ctx context.Context, each func(holdfast.Row) error, query string, args ...any) error {
	rows, _ := s.Tx.Query(ctx, query, args...)
	_, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (any, error) { return nil, each(row) })
	return err
}

func (s faultySession) Commit(ctx context.Context) error {
	return s.commit(ctx, s.Tx)
}

func TestALostCommitFollowsTheDatabase(t *testing.T) {
	errLost := errors.New("the connection was lost")
	for _, commits := range []bool{true, false} {
		for _, staysDown := range []bool{true, false} {
			t.Run(fmt.Sprintf("commits=%v,staysDown=%v", commits, staysDown), func(t *testing.T) {
				t.Parallel()
				// The instance of this service answers the check if the faulty one cannot.
				caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
				branch, mail := shop.branch(stock{}), shop.action(stock{})
				pool := must(pgxpool.New(t.Context(), caller.source))
				defer pool.Close()
				client := coordinator.Client(t, holdfast.Config{})
				var isArmed, isDown atomic.Bool
				commit := func(ctx context.Context, tx pgx.Tx) error {
					if !isArmed.Swap(false) {
						return tx.Commit(ctx)
					}
					if commits {
						tx.Commit(ctx)
					}
					tx.Rollback(ctx)
					isDown.Store(staysDown)
					return errLost
				}
				db := must(holdfast.Open(t.Context(), client, func(ctx context.Context, _ sql.IsolationLevel) (pgx.Tx, holdfast.Session, error) {
					if isDown.Load() {
						return nil, nil, errLost
					}
					tx, err := pool.Begin(ctx)
					return tx, faultySession{tx, commit}, err
				}, holdfast.DBConfig{}))

				var id, message string
				err := db.Transact(t.Context(), func(ctx context.Context, tx pgx.Tx) error {
					must(tx.Exec(ctx, "insert into orders values (1)"))
					message = must(client.Message(mail.Step(item{2})).Send(ctx))
					isArmed.Store(true)
					return reserve(&id, branch)(ctx)
				})
				client.Close()

				wantError, wantOutcome, wantRows := holdfast.ErrCancelled, holdfast.Cancelled, "0, 5 0 0"
				if commits {
					wantError, wantOutcome, wantRows = nil, holdfast.Confirmed, "1, 2 0 3"
				}
				if staysDown {
					wantError = holdfast.ErrUnknownOutcome
				}
				is(t, err, wantError)
				caller.finish(id, wantOutcome)
				caller.finish(message, wantOutcome)
				equal(t, caller.orders()+", "+shop.stock(), wantRows)
			})
		}
	}
}

func TestCancelledContextsLeaveOutcomesThatMatchTheRows(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		caller, shop := newService(t, d), newService(t, d)
		shop.execute("update stock set free = 1000")
		branch := shop.branch(stock{})
		is(t, caller.db.Transact(t.Context(), order(-1, reserve(nil, branch))), nil)
		began := time.Now()
		is(t, caller.db.Transact(t.Context(), order(-2, reserve(nil, branch))), nil)
		usual, confirmed := time.Since(began), 2
		for number := range 60 {
			ctx, cancel := context.WithTimeout(t.Context(), usual*time.Duration(number)/40)
			// A Begin that the context interrupts leaves a transaction without a Try, which only its timeout ends.
			err := caller.db.Transact(ctx, order(number, reserve(nil, branch)))
			cancel()
			if errors.Is(err, holdfast.ErrUnknownOutcome) {
				t.Fatal(err)
			}
			if err == nil {
				confirmed++
			}
		}
		equal(t, caller.orders(), fmt.Sprint(confirmed))
		shop.awaitStock(fmt.Sprint(1000-confirmed, 0, confirmed))
	})
}
