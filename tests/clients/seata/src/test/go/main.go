// The counterpart of the Java driver, with an unmodified seata-go. It runs one JSON command per input line, and prints its outcome.
//
// Arguments: the configuration file, the name of the SQL driver, and the data source name of the database "orders".
package main

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"regexp"
	"time"

	"github.com/seata/seata-go/pkg/client"
	"github.com/seata/seata-go/pkg/rm/tcc"
	"github.com/seata/seata-go/pkg/tm"
)

var literal = regexp.MustCompile(`'([^']*)'`)

type request struct {
	ID      int               `json:"id"`
	Command []json.RawMessage `json:"command"`
}

// A step has a kind, a target and an argument.
type step [3]string

type order struct {
	ID string `tccParam:"order"`
}

// stock is a TCC action that records its effects in the journal.
type stock struct {
	journal *sql.DB
}

func (s *stock) GetActionName() string {
	return "stock"
}

func (s *stock) Prepare(_ context.Context, parameters any) (bool, error) {
	return s.record(parameters.(order).ID, "try stock")
}

func (s *stock) Commit(_ context.Context, action *tm.BusinessActionContext) (bool, error) {
	return s.record(action.ActionContext["order"], "confirm stock")
}

func (s *stock) Rollback(_ context.Context, action *tm.BusinessActionContext) (bool, error) {
	return s.record(action.ActionContext["order"], "cancel stock")
}

func (s *stock) record(order any, effect string) (bool, error) {
	_, err := s.journal.Exec("insert into journal (order_id, effect) values (?, ?)", order, effect)
	return err == nil, err
}

type application struct {
	sqlDriver      string
	dataSourceName string
	orders         *sql.DB
	stock          *tcc.TCCServiceProxy
}

func (a *application) openResources() (err error) {
	if a.orders, err = sql.Open(a.sqlDriver, a.dataSourceName); err != nil {
		return err
	}
	// The client leaves the local transaction of a refused branch open.
	a.orders.SetMaxIdleConns(0)
	journal, err := sql.Open("mysql", a.dataSourceName)
	if err != nil {
		return err
	}
	a.stock, err = tcc.NewTCCServiceProxy(&stock{journal})
	return err
}

// The client cannot parse string literals, so they become parameters.
func (a *application) update(ctx context.Context, statement string) error {
	var parameters []any
	for _, match := range literal.FindAllStringSubmatch(statement, -1) {
		parameters = append(parameters, match[1])
	}
	_, err := a.orders.ExecContext(ctx, literal.ReplaceAllString(statement, "?"), parameters...)
	return err
}

func (a *application) runSteps(ctx context.Context, encoded json.RawMessage) error {
	var steps []step
	err := json.Unmarshal(encoded, &steps)
	for i := 0; err == nil && i < len(steps); i++ {
		switch kind, argument := steps[i][0], steps[i][2]; kind {
		case "at", "xa":
			err = a.update(ctx, argument)
		case "action":
			_, err = a.stock.Prepare(ctx, order{argument})
		case "throw":
			err = errors.New("the business logic has failed")
		default:
			err = fmt.Errorf("unknown step %s", kind)
		}
	}
	return err
}

func (a *application) run(command []json.RawMessage) (xid string, err error) {
	switch string(command[0]) {
	case `"ready"`:
		return "", nil
	case `"transactional"`:
		configuration := &tm.GtxConfig{Name: "conformance", Timeout: 5 * time.Minute}
		err = tm.WithGlobalTx(context.Background(), configuration, func(ctx context.Context) error {
			xid = tm.GetXID(ctx)
			return a.runSteps(ctx, command[1])
		})
		return xid, err
	case `"join"`:
		if err = json.Unmarshal(command[1], &xid); err != nil {
			return "", err
		}
		ctx := tm.InitSeataContext(context.Background())
		tm.SetXID(ctx, xid)
		return xid, a.runSteps(ctx, command[2])
	default:
		return "", fmt.Errorf("unknown command %s", command[0])
	}
}

func main() {
	outcomes := json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr
	client.InitPath(os.Args[1])
	app := &application{sqlDriver: os.Args[2], dataSourceName: os.Args[3]}
	if err := app.openResources(); err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var next request
		if err := json.Unmarshal(lines.Bytes(), &next); err != nil {
			log.Fatal(err)
		}
		outcome := map[string]any{"id": next.ID}
		if result, err := app.run(next.Command); err != nil {
			outcome["error"] = err.Error()
		} else {
			outcome["result"] = result
		}
		if err := outcomes.Encode(outcome); err != nil {
			log.Fatal(err)
		}
	}
}
