// Moves money between two databases by TCC and Saga, with the client for dtm from the Go module proxy and its barrier:
// bank DTM DRIVER PORT TRANSFERS
package main

import (
	"database/sql"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/go-resty/resty/v2"
	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
)

const callers = 8

// What an operation adds to the balance, to the money that is held, and to the journal.
func parts(op string, amount int) (balance, held, entry int) {
	out, in := min(amount, 0), max(amount, 0)
	switch op {
	case "try":
		return out, -out, 0
	case "confirm":
		return in, out, amount
	case "cancel":
		return -out, out, 0
	case "action":
		return amount, 0, amount
	default:
		return -amount, 0, -amount
	}
}

func change(driver, dsn string) http.HandlerFunc {
	db, err := sql.Open(driver, dsn)
	dtmimp.FatalIfError(err)
	db.SetMaxOpenConns(20)
	in := dtmimp.GetDBSpecial(driver).GetPlaceHoldSQL
	return func(answer http.ResponseWriter, request *http.Request) {
		barrier, err := dtmcli.BarrierFromQuery(request.URL.Query())
		if err == nil {
			amount, _ := strconv.Atoi(request.URL.Query().Get("amount"))
			balance, held, entry := parts(barrier.Op, amount)
			least := -1 << 40
			if barrier.Op == "try" || barrier.Op == "action" {
				least = 0
			}
			err = barrier.CallWithDB(db, func(tx *sql.Tx) error {
				done, err := tx.Exec(in("update account set balance = balance + ?, held = held + ? where id = ? and balance + ? >= ?"),
					balance, held, request.URL.Query().Get("account"), balance, least)
				if err != nil {
					return err
				}
				if rows, _ := done.RowsAffected(); rows == 0 && balance != 0 {
					return dtmcli.ErrFailure
				}
				_, err = tx.Exec(in("insert into entry (gid, amount) values (?, ?)"), barrier.Gid, entry)
				return err
			})
		}
		status, body := dtmcli.Result2HttpJSON(err)
		answer.WriteHeader(status)
		fmt.Fprintf(answer, "%v", body)
	}
}

// Without a server there is nothing to do but to wait for it. A submit may be repeated. After the end of the Saga the answer is a refusal.
func saga(dtm, gid, from, to string) {
	for {
		steps := dtmcli.NewSaga(dtm, gid).Add(from, from, nil).Add(to, to, nil)
		steps.RetryInterval = 1
		if err := steps.Submit(); err == nil || strings.Contains(err.Error(), dtmcli.ResultFailure) {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func tcc(dtm, gid, from, to string) {
	for begun := false; !begun; time.Sleep(time.Millisecond) {
		err := dtmcli.TccGlobalTransaction2(dtm, gid, func(tcc *dtmcli.Tcc) {
			tcc.TimeoutToFail = 5
			tcc.RetryInterval = 1
		}, func(tcc *dtmcli.Tcc) (*resty.Response, error) {
			begun = true
			answer, err := tcc.CallBranch(nil, from, from, from)
			if err != nil {
				return answer, err
			}
			return tcc.CallBranch(nil, to, to, to)
		})
		begun = begun || err != nil && strings.Contains(err.Error(), dtmcli.ResultFailure)
	}
}

func main() {
	dtm, driver, port := os.Args[1]+"/api/dtmsvr", os.Args[2], os.Args[3]
	transfers, err := strconv.Atoi(os.Args[4])
	dtmimp.FatalIfError(err)
	dtmcli.SetCurrentDBType(driver)
	for _, name := range []string{"a", "b"} {
		dsn := "root@tcp(127.0.0.1:" + port + ")/" + name
		if driver == "postgres" {
			dsn = "host=127.0.0.1 port=" + port + " user=postgres password=any sslmode=disable dbname=" + name
		}
		http.HandleFunc("/"+name, change(driver, dsn))
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	dtmimp.FatalIfError(err)
	go func() { panic(http.Serve(listener, nil)) }()
	shop := "http://" + listener.Addr().String()

	var all sync.WaitGroup
	for caller := 0; caller < callers; caller++ {
		all.Add(1)
		go func(caller int) {
			defer all.Done()
			for i := caller; i < transfers; i += callers {
				// Every eighth wants more than there is.
				amount := 1 + i/callers%8/7*100_000_000
				from := fmt.Sprintf("%s/a?account=%d&amount=%d", shop, i%callers, -amount)
				to := fmt.Sprintf("%s/b?account=%d&amount=%d", shop, i%callers, amount)
				if i/callers%2 == 0 {
					tcc(dtm, fmt.Sprintf("tcc-%d", i), from, to)
				} else {
					saga(dtm, fmt.Sprintf("saga-%d", i), from, to)
				}
				fmt.Println("called", i)
			}
		}(caller)
	}
	all.Wait()
	// Confirms, cancels and compensations go on coming.
	select {}
}
