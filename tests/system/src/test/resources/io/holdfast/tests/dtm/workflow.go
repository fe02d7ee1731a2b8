// Runs workflows of five steps, with the client for dtm from the Go module proxy: workflow PROTOCOL DTM PORT MARIADB_PORT WORKFLOWS
// It serves their resumption on PORT. With a gid instead of WORKFLOWS it runs that one again, and prints what comes back.
package main

import (
	"database/sql"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/dtm-labs/client/workflow"
	_ "github.com/go-sql-driver/mysql"
	"google.golang.org/grpc"
)

const (
	callers = 8
	steps   = 5
	name    = "order"
)

var (
	db    *sql.DB
	begun sync.Map
)

// Writes down one effect of a step, in the transaction of the client's barrier.
func effect(barrier *dtmcli.BranchBarrier, refuses bool) error {
	return barrier.CallWithDB(db, func(tx *sql.Tx) error {
		if refuses {
			return dtmcli.ErrFailure
		}
		_, err := tx.Exec("insert into effect (gid, branch, op) values (?, ?, ?)", barrier.Gid, barrier.BranchID, barrier.Op)
		return err
	})
}

// The last step of every fourth workflow refuses, so that the others are taken back.
func order(wf *workflow.Workflow, data []byte) ([]byte, error) {
	begun.Store(wf.Gid, true)
	number, err := strconv.Atoi(string(data))
	if err != nil {
		return nil, err
	}
	results := []string{}
	for step := 0; step < steps; step++ {
		refuses := number%4 == 3 && step == steps-1
		result, err := wf.NewBranch().OnRollback(func(barrier *dtmcli.BranchBarrier) error {
			return effect(barrier, false)
		}).Do(func(barrier *dtmcli.BranchBarrier) ([]byte, error) {
			return []byte(fmt.Sprintf("%d.%d", number, step)), effect(barrier, refuses)
		})
		if err != nil {
			return nil, err
		}
		results = append(results, string(result))
	}
	return []byte(strings.Join(results, " ")), nil
}

func resume(answer http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	if err == nil && request.Method != http.MethodPost {
		err = fmt.Errorf("resumed by %s", request.Method)
	}
	if err == nil {
		err = workflow.ExecuteByQS(request.URL.Query(), body)
	}
	status, said := dtmcli.Result2HttpJSON(err)
	answer.WriteHeader(status)
	fmt.Fprintf(answer, "%v", said)
}

// Runs those that have no effect yet. All others are known to the server, which has them resumed.
func run(workflows int) {
	var all sync.WaitGroup
	for caller := 0; caller < callers; caller++ {
		all.Add(1)
		go func(caller int) {
			defer all.Done()
			for i := caller; i < workflows; i += callers {
				gid := fmt.Sprintf("wf-%d", i)
				effects := 0
				dtmimp.FatalIfError(db.QueryRow("select count(*) from effect where gid = ?", gid).Scan(&effects))
				for effects == 0 {
					err := workflow.Execute(name, gid, []byte(strconv.Itoa(i)))
					if _, known := begun.Load(gid); err == nil || known {
						break
					}
					time.Sleep(50 * time.Millisecond)
				}
			}
		}(caller)
	}
	all.Wait()
}

func main() {
	protocol, dtm, address := os.Args[1], os.Args[2], "127.0.0.1:"+os.Args[3]
	var err error
	db, err = sql.Open("mysql", "root@tcp(127.0.0.1:"+os.Args[4]+")/a")
	dtmimp.FatalIfError(err)
	dtmimp.FatalIfError(workflow.Register2(name, order, func(wf *workflow.Workflow) { wf.RetryInterval = 1 }))
	server := grpc.NewServer()
	if protocol == "grpc" {
		workflow.InitGrpc(strings.TrimPrefix(dtm, "http://"), address, server)
	} else {
		workflow.InitHTTP(dtm+"/api/dtmsvr", "http://"+address+"/resume")
	}

	workflows, err := strconv.Atoi(os.Args[5])
	if err != nil {
		result, err := workflow.Execute2(name, os.Args[5], []byte("-1"))
		fmt.Printf("\n%s: %s, %v\n", os.Args[5], result, err)
		return
	}
	listener, err := net.Listen("tcp", address)
	dtmimp.FatalIfError(err)
	go run(workflows)
	if protocol == "grpc" {
		panic(server.Serve(listener))
	}
	panic(http.Serve(listener, http.HandlerFunc(resume)))
}
