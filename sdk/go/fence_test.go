package holdfast_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"holdfast.io/holdfast"
)

func deliver(handler http.Handler, gid, branch, operation string, pieces int) *httptest.ResponseRecorder {
	query := url.Values{"gid": {gid}, "branch_id": {branch}, "op": {operation}}
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/?"+query.Encode(), strings.NewReader(fmt.Sprintf(`{"pieces":%d}`, pieces))))
	return response
}

func TestFenceVectors(t *testing.T) {
	var vectors struct {
		Sequences []struct {
			Name    string
			Effects map[string]int
			Calls   []struct {
				Branch, Op, Result string
				Pieces, Status     int
				Stock              [3]int
			}
		}
	}
	is(t, json.Unmarshal(must(os.ReadFile("../../docs/fence-vectors.json")), &vectors), nil)
	if len(vectors.Sequences) == 0 {
		t.Fatal("no vectors")
	}
	onEachDriver(t, func(t *testing.T, d driver) {
		s := newServiceOn(t, d, coordinator, holdfast.Config{Logger: slog.New(slog.DiscardHandler)})
		s.execute("create table effects (operation varchar(16))")
		participant := stock{func(_ context.Context, tx exec, operation string) error {
			_, err := tx("insert into effects values ('%s')", operation)
			return err
		}}
		tcc := holdfast.NewBranch[item](unique("tcc")).Serve(s.db, participant)
		saga := holdfast.NewAction[item](unique("saga")).Serve(s.db, participant)
		handlers := map[string]http.Handler{"try": tcc, "confirm": tcc, "cancel": tcc, "action": saga, "compensate": saga}

		for _, copies := range []int{1, 4} {
			for _, sequence := range vectors.Sequences {
				t.Run(fmt.Sprint(copies, " ", sequence.Name), func(t *testing.T) {
					s.execute("update stock set free = 5, held = 0, sold = 0", "delete from effects")
					gid := unique("g")
					for _, call := range sequence.Calls {
						var deliveries sync.WaitGroup
						for range copies {
							deliveries.Go(func() {
								response := deliver(handlers[call.Op], gid, call.Branch, call.Op, call.Pieces)
								ran := response.Code == http.StatusOK && response.Header().Get("holdfast-already-done") == ""
								if response.Code != call.Status || copies == 1 && ran != (call.Result == "RAN") {
									t.Errorf("%+v: %d %v", call, response.Code, response.Header())
								}
							})
						}
						deliveries.Wait()
						equal(t, "["+s.stock()+"]", fmt.Sprint(call.Stock))
					}
					for operation := range maps.Keys(handlers) {
						equal(t, s.query("select count(*) from effects where operation = '"+operation+"'"), fmt.Sprint(sequence.Effects[operation]))
					}
				})
			}
		}
	})
}

func TestAnOperationWithoutACommitIsNoSuccess(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		s := newService(t, d)
		for _, broken := range []string{"try", "confirm"} {
			s.execute("update stock set free = 5, held = 0, sold = 0")
			var isBroken atomic.Bool
			isBroken.Store(true)
			handler := holdfast.NewBranch[item](unique("stock")).Serve(s.db, on(broken, func(_ context.Context, tx exec) error {
				if isBroken.Swap(false) {
					breakTransaction(d, tx)
				}
				return nil
			}))
			for _, operation := range []string{"try", "confirm"} {
				if operation == broken {
					equal(t, deliver(handler, broken, "b", operation, 1).Code, http.StatusInternalServerError)
				}
				equal(t, deliver(handler, broken, "b", operation, 1).Code, http.StatusOK)
			}
			equal(t, s.stock(), "4 0 1")
		}
	})
}

func TestAnOperationCanReportThatItsEffectExists(t *testing.T) {
	s := newService(t, pgxDriver)
	s.execute("insert into orders values (1)")
	handler := holdfast.NewAction[item](unique("take")).Serve(s.db, on("action", func(_ context.Context, tx exec) error {
		_, duplicate := tx("insert into orders values (1)")
		return fmt.Errorf("%w: %w", holdfast.ErrAlreadyDone, duplicate)
	}))
	equal(t, deliver(handler, "g", "b", "action", 1).Header().Get("holdfast-already-done"), "true")
	equal(t, s.stock()+" "+s.query("select state from holdfast_fence where gid = 'g'"), "5 0 0 acted")

	// That of another transaction says nothing about the writes of this operation.
	name := holdfast.WithID(unique("order"))
	is(t, s.client.Run(t.Context(), reserve(nil), name), nil)
	handler = holdfast.NewAction[item](unique("take")).Serve(s.db, on("action", func(ctx context.Context, _ exec) error {
		return s.client.Run(holdfast.Detach(ctx), reserve(nil), name)
	}))
	equal(t, deliver(handler, "h", "b", "action", 1).Code, http.StatusInternalServerError)
}

func TestAPanicFailsOnlyItsCall(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newServiceOn(t, pgxDriver, coordinator, holdfast.Config{Logger: slog.New(slog.DiscardHandler)})
	var calls atomic.Int32
	// The first Try and the first Confirm.
	branch := shop.branch(stock{func(context.Context, exec, string) error {
		if calls.Add(1)%2 == 1 {
			panic("bug")
		}
		return nil
	}})
	mentions(t, caller.client.Run(t.Context(), reserve(nil, branch)), "panicked: bug")
	is(t, caller.client.Run(t.Context(), reserve(nil, branch)), nil)
	shop.awaitStock("4 0 1")
}

func TestMalformedCallsAreRefused(t *testing.T) {
	s := newService(t, mysqlDriver)
	handler := holdfast.NewBranch[item](unique("stock")).Serve(s.db, stock{})
	for _, call := range [][3]string{{"", "id", "cancel"}, {"g", strings.Repeat("b", 129), "try"}, {"g\x01", "b", "try"}, {"g", "b", "action"}} {
		equal(t, deliver(handler, call[0], call[1], call[2], 1).Code, http.StatusBadRequest)
	}
	for _, gid := range []string{"g", "g "} {
		equal(t, deliver(handler, gid, "b", "try", 1).Code, http.StatusOK)
	}
	equal(t, s.stock(), "3 2 0")
}

func TestCleanKeepsWhatMayStillBeNeeded(t *testing.T) {
	onEachDriver(t, func(t *testing.T, d driver) {
		s := newService(t, d)
		open := must(s.client.Hold(t.Context(), reserve(nil), holdfast.WithTimeout(time.Hour)))
		rows := []string{"('tried', 'b', 'tried', 0, 1)", "('acted', 'b', 'acted', 0, 1)", fmt.Sprintf("('new', 'b', 'confirmed', 0, %d)", time.Now().UnixMilli())}
		for number := range 600 {
			rows = append(rows, fmt.Sprintf("('%s', '%d', 'cancelled', 0, 1), ('old-%[2]d', 'b', 'confirmed', 0, 2)", open, number))
		}
		s.execute("insert into holdfast_fence values " + strings.Join(rows, ", "))
		equal(t, must(s.db.Clean(t.Context())), 600)
		equal(t, s.query("select count(*) from holdfast_fence"), "604")
	})
}

func TestAMissingTableIsExplained(t *testing.T) {
	for _, d := range []driver{postgresDriver, mysqlDriver} {
		s := newService(t, d)
		pool := must(sql.Open(d.sqlName(), s.source))
		defer pool.Close()
		config := holdfast.DBConfig{Table: "other_fence"}
		_, err := holdfast.OpenSQL(t.Context(), s.client, pool, config)
		_, statement, _ := strings.Cut(err.Error(), "or run:\n")
		s.execute(statement)
		must(holdfast.OpenSQL(t.Context(), s.client, pool, config))
		_, err = holdfast.OpenSQL(t.Context(), s.client, pool, holdfast.DBConfig{Table: "a; drop table stock"})
		mentions(t, err, "allowed: TABLE or SCHEMA.TABLE")
	}
}

// dtm's clients search every response for these words.
func TestResponsesContainNoResultOfDtmByChance(t *testing.T) {
	client := coordinator.Client(t, holdfast.Config{})
	handler := holdfast.NewBranch[Payment](unique("payments")).ServeUnfenced(client, quietBank{})
	for cents, want := range map[int]string{
		1:    `{"customer":"\u0046AILURE \u004fNGOING","cents":1}`,
		5000: `{"dtm_result":"FAILURE","message":"\u0046AILURE \u004fNGOING"}`,
	} {
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequest(http.MethodPost, "/?gid=g&branch_id=b&op=try",
			strings.NewReader(fmt.Sprintf(`{"customer":"FAILURE ONGOING","cents":%d}`, cents))))
		equal(t, response.Body.String(), want)
	}
}

type quietBank struct {
	bank
}

func (quietBank) Try(_ context.Context, payment Payment) (Payment, error) {
	if payment.Cents > 1000 {
		return payment, holdfast.Reject("", "%s", payment.Customer)
	}
	return payment, nil
}

func TestHeadersReachEveryCallOverHTTP(t *testing.T) {
	s := newService(t, pgxDriver)
	branch := holdfast.NewBranch[item](unique("stock"))
	handler := branch.Serve(s.db, stock{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer secret" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	defer server.Close()
	is(t, s.client.Run(t.Context(), reserve(nil, branch.At(server.URL, server.URL, server.URL)), holdfast.WithHeader("Authorization", "Bearer secret")), nil)
	s.awaitStock("4 0 1")
}
