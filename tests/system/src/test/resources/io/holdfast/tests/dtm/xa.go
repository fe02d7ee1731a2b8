// Moves money between two databases by XA, with the client for dtm from the Go module proxy: xa DTM DRIVER PORT TRANSFERS
package main

import (
	"database/sql"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/go-resty/resty/v2"
	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
)

const callers = 8

// The account changes in the branch's own transaction; the client prepares it, and commits or rolls it back when it is told to.
func change(driver, database string, port int64) http.HandlerFunc {
	conf := dtmcli.DBConf{Driver: driver, Host: "127.0.0.1", Port: port, User: "root", Db: database}
	if driver == "postgres" {
		conf.User, conf.Password, conf.Schema = "postgres", "any", "public"
	}
	in := dtmimp.GetDBSpecial(driver).GetPlaceHoldSQL
	return func(answer http.ResponseWriter, request *http.Request) {
		err := dtmcli.XaLocalTransaction(request.URL.Query(), conf, func(db *sql.DB, xa *dtmcli.Xa) error {
			amount := request.URL.Query().Get("amount")
			done, err := db.Exec(in("update account set balance = balance + ? where id = ? and balance + ? >= 0"),
				amount, request.URL.Query().Get("account"), amount)
			if err != nil {
				return err
			}
			if rows, _ := done.RowsAffected(); rows == 0 {
				return dtmcli.ErrFailure
			}
			_, err = db.Exec(in("insert into entry (gid, amount) values (?, ?)"), xa.Gid, amount)
			return err
		})
		status, body := dtmcli.Result2HttpJSON(err)
		answer.WriteHeader(status)
		fmt.Fprintf(answer, "%v", body)
	}
}

func transfer(dtm, gid, shop string, account, amount int, begun *bool) error {
	return dtmcli.XaGlobalTransaction2(dtm, gid, func(xa *dtmcli.Xa) {
		xa.TimeoutToFail = 3
		xa.RetryInterval = 1
	}, func(xa *dtmcli.Xa) (*resty.Response, error) {
		*begun = true
		answer, err := xa.CallBranch(nil, fmt.Sprintf("%s/a?account=%d&amount=%d", shop, account, amount))
		if err != nil {
			return answer, err
		}
		return xa.CallBranch(nil, fmt.Sprintf("%s/b?account=%d&amount=%d", shop, account, -amount))
	})
}

func main() {
	dtm := os.Args[1] + "/api/dtmsvr"
	port, _ := strconv.ParseInt(os.Args[3], 10, 64)
	transfers, _ := strconv.Atoi(os.Args[4])
	http.HandleFunc("/a", change(os.Args[2], "a", port))
	http.HandleFunc("/b", change(os.Args[2], "b", port))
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
				gid := fmt.Sprintf("xa-%d", i)
				// Every fourth wants more than there is.
				amount := 1 + i%4/3*1_000_000
				begun := false
				var err error
				// Without a server there is nothing to do but to wait for it.
				for err = transfer(dtm, gid, shop, i%callers, amount, &begun); err != nil && !begun; {
					time.Sleep(50 * time.Millisecond)
					err = transfer(dtm, gid, shop, i%callers, amount, &begun)
				}
				fmt.Println("xa", gid, err == nil)
				if err != nil {
					fmt.Fprintln(os.Stderr, gid, err)
				}
			}
		}(caller)
	}
	all.Wait()
	fmt.Println("all called")
	// Commits and rollbacks go on coming.
	select {}
}
