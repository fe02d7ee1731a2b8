package holdfast_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"go.uber.org/goleak"

	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
	"holdfast.io/holdfast/holdfasttest"
)

// The tests need a coordinator and both databases. GoSdkIT provides them; see CONTRIBUTING.md to run them directly.
var (
	coordinator *holdfasttest.Server
	postgresURL = os.Getenv("HOLDFAST_TEST_POSTGRES")
	mysqlDSN    = os.Getenv("HOLDFAST_TEST_MYSQL")
)

func TestMain(m *testing.M) {
	if postgresURL == "" || mysqlDSN == "" {
		log.Fatal("set HOLDFAST_TEST_POSTGRES and HOLDFAST_TEST_MYSQL")
	}
	var err error
	if coordinator, err = holdfasttest.Launch(context.Background()); err != nil {
		log.Fatal(err)
	}
	// The examples use the default configuration.
	os.Setenv("HOLDFAST_SERVER", coordinator.URL)
	code := m.Run()
	coordinator.Close()
	if err := goleak.Find(); code == 0 && err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

type driver string

const (
	pgxDriver      driver = "pgx"
	postgresDriver driver = "sql-postgres"
	mysqlDriver    driver = "sql-mysql"
)

func onEachDriver(t *testing.T, test func(*testing.T, driver)) {
	for _, d := range []driver{pgxDriver, postgresDriver, mysqlDriver} {
		t.Run(string(d), func(t *testing.T) { test(t, d) })
	}
}

// exec runs a statement in a transaction of any driver, and returns the number of changed rows.
type exec func(format string, args ...any) (int64, error)

var counter atomic.Int64

func unique(prefix string) string {
	return fmt.Sprintf("%s%dx%d", prefix, os.Getpid(), counter.Add(1))
}

// A service has its own client and database, with five pieces in stock.
type service struct {
	t      *testing.T
	driver driver
	source string
	client *holdfast.Client
	db     *holdfast.DB[exec]
	// admin is for the assertions.
	admin *sql.DB
}

func newService(t *testing.T, d driver) *service {
	return newServiceOn(t, d, coordinator, holdfast.Config{})
}

func newServiceOn(t *testing.T, d driver, server *holdfasttest.Server, config holdfast.Config) *service {
	s := &service{t: t, driver: d}
	name := unique("test")
	root := postgresURL
	if d == mysqlDriver {
		root = mysqlDSN
		parsed := must(mysql.ParseDSN(root))
		parsed.DBName = name
		s.source = parsed.FormatDSN()
	} else {
		parsed := must(url.Parse(root))
		parsed.Path = name
		s.source = parsed.String()
	}
	owner := must(sql.Open(d.sqlName(), root))
	must(owner.Exec("create database " + name))
	s.admin = must(sql.Open(d.sqlName(), s.source))
	t.Cleanup(func() {
		s.admin.Close()
		owner.Exec("drop database " + name)
		owner.Close()
	})
	s.execute("create table stock (free int, held int, sold int)", "insert into stock values (5, 0, 0)", "create table orders (id int primary key)")
	s.connect(server, config)
	return s
}

func (d driver) sqlName() string {
	if d == mysqlDriver {
		return "mysql"
	}
	return "pgx"
}

// Small, so that a call which needs a second connection blocks.
const poolSize = 2

func (s *service) connect(server *holdfasttest.Server, config holdfast.Config) {
	ctx := s.t.Context()
	if config.Logger == nil {
		config.Logger = slog.New(slog.NewTextHandler(s.t.Output(), nil))
	}
	if config.CallTimeout == 0 {
		config.CallTimeout = 20 * time.Second
	}
	if s.driver == pgxDriver {
		settings := must(pgxpool.ParseConfig(s.source))
		settings.MaxConns = poolSize
		pool := must(pgxpool.NewWithConfig(ctx, settings))
		s.t.Cleanup(pool.Close)
		s.client = server.Client(s.t, config)
		s.db = must(holdfastpgx.Open(ctx, s.client, pool, holdfast.DBConfig{CreateTable: true})).Map(func(ctx context.Context, tx pgx.Tx) exec {
			return func(format string, args ...any) (int64, error) {
				tag, err := tx.Exec(ctx, fmt.Sprintf(format, args...))
				return tag.RowsAffected(), err
			}
		})
		return
	}
	pool := must(sql.Open(s.driver.sqlName(), s.source))
	pool.SetMaxOpenConns(poolSize)
	s.t.Cleanup(func() { pool.Close() })
	s.client = server.Client(s.t, config)
	s.db = must(holdfast.OpenSQL(ctx, s.client, pool, holdfast.DBConfig{CreateTable: true})).Map(func(ctx context.Context, tx *sql.Tx) exec {
		return func(format string, args ...any) (int64, error) {
			result, err := tx.ExecContext(ctx, fmt.Sprintf(format, args...))
			if err != nil {
				return 0, err
			}
			return result.RowsAffected()
		}
	})
}

// instance returns another process of the service.
func (s *service) instance() *service {
	other := *s
	other.connect(coordinator, holdfast.Config{})
	return &other
}

func (s *service) execute(statements ...string) {
	for _, statement := range statements {
		must(s.admin.Exec(statement))
	}
}

func (s *service) query(statement string) (value string) {
	if err := s.admin.QueryRow(statement).Scan(&value); err != nil {
		s.t.Fatal(err)
	}
	return value
}

// stock returns the pieces that are free, held and sold.
func (s *service) stock() string {
	return s.query("select concat(free, ' ', held, ' ', sold) from stock")
}

func (s *service) orders() string {
	return s.query("select count(*) from orders")
}

func (s *service) awaitStock(want string) {
	s.t.Helper()
	eventually(s.t, func() error {
		if got := s.stock(); got != want {
			return fmt.Errorf("the stock is %s, not %s", got, want)
		}
		return nil
	})
}

// finish waits until a transaction has finished with this outcome.
func (s *service) finish(id string, want holdfast.Outcome) holdfast.Status {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	status, err := s.client.Wait(ctx, id)
	if err != nil || status.Outcome != want {
		s.t.Fatalf("transaction %s: %+v, %v; want %v", id, status, err, want)
	}
	return status
}

type item struct {
	Pieces int `json:"pieces"`
}

// stock is a participant in both modes. The hook runs after the write of each operation.
type stock struct {
	hook func(ctx context.Context, tx exec, operation string) error
}

func (s stock) move(ctx context.Context, tx exec, operation, from, to string, it item) error {
	rows, err := tx("update stock set %[1]s = %[1]s - %[3]d, %[2]s = %[2]s + %[3]d where %[1]s >= %[3]d", from, to, it.Pieces)
	switch {
	case err != nil:
		return err
	case rows == 0:
		return holdfast.Reject("sold-out", "fewer than %d pieces", it.Pieces)
	case s.hook != nil:
		return s.hook(ctx, tx, operation)
	}
	return nil
}

func (s stock) Try(ctx context.Context, tx exec, it item) (item, error) {
	return it, s.move(ctx, tx, "try", "free", "held", it)
}

func (s stock) Confirm(ctx context.Context, tx exec, it item) error {
	return s.move(ctx, tx, "confirm", "held", "sold", it)
}

func (s stock) Cancel(ctx context.Context, tx exec, it item) error {
	return s.move(ctx, tx, "cancel", "held", "free", it)
}

func (s stock) Do(ctx context.Context, tx exec, it item) error {
	return s.move(ctx, tx, "action", "free", "sold", it)
}

func (s stock) Compensate(ctx context.Context, tx exec, it item) error {
	return s.move(ctx, tx, "compensate", "sold", "free", it)
}

// on returns a participant whose hook runs in one operation.
func on(operation string, hook func(ctx context.Context, tx exec) error) stock {
	return stock{func(ctx context.Context, tx exec, current string) error {
		if current != operation {
			return nil
		}
		return hook(ctx, tx)
	}}
}

func (s *service) branch(participant stock) holdfast.Branch[item, item] {
	branch := holdfast.NewBranch[item](unique("stock"))
	branch.Serve(s.db, participant)
	return branch
}

func (s *service) action(participant stock) holdfast.Action[item] {
	action := holdfast.NewAction[item](unique("take"))
	action.Serve(s.db, participant)
	return action
}

// reserve returns a body that calls each branch for one piece, and stores the ID of its transaction.
func reserve(id *string, branches ...holdfast.Branch[item, item]) func(context.Context) error {
	return func(ctx context.Context) error {
		if id != nil {
			*id = holdfast.ID(ctx)
		}
		for _, branch := range branches {
			if _, err := branch.Try(ctx, item{1}); err != nil {
				return err
			}
		}
		return nil
	}
}

// order returns a body that inserts an order, and continues with another one.
func order(number int, then func(context.Context) error) func(context.Context, exec) error {
	return func(ctx context.Context, tx exec) error {
		if _, err := tx("insert into orders values (%d)", number); err != nil {
			return err
		}
		return then(ctx)
	}
}

var errBody = errors.New("the body has failed")

func thenFail(body func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error { return errors.Join(body(ctx), errBody) }
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func equal[T comparable](t *testing.T, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("got %v, want %v", got, want)
	}
}

// is also accepts nil for both.
func is(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got the error %v, want %v", got, want)
	}
}

func mentions(t *testing.T, got error, want string) {
	t.Helper()
	if got == nil || !strings.Contains(got.Error(), want) {
		t.Fatalf("got the error %v, want one with %q", got, want)
	}
}

func eventually(t *testing.T, condition func() error) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}
