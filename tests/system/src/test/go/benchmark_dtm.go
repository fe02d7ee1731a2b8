package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"strings"
	"uuid"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmgrpc"
	"github.com/dtm-labs/logger"
	"github.com/go-resty/resty/v2"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// withDtm returns two contestants for each server: dtm's HTTP client and its gRPC client, both with its barrier. A commit cannot decide
// a TCC there, so the order's own row is a third branch.
func withDtm(database string, servers []string) (contestants []contestant) {
	logger.InitLog("error")
	dtmcli.SetCurrentDBType("postgres")
	// The default would keep only a few connections open.
	dtmcli.GetRestyClient().SetTransport(&http.Transport{MaxIdleConnsPerHost: 256})
	pools := map[string]*sql.DB{}
	for _, name := range []string{"stock", "money", "orders"} {
		pools[name] = must(sql.Open("pgx", database))
		pools[name].SetMaxOpenConns(poolSize)
		pools[name].SetMaxIdleConns(poolSize)
	}
	must(pools["stock"].Exec(`create schema dtm_barrier; create table dtm_barrier.barrier (id bigserial primary key, trans_type text, gid text,
		branch_id text, op text, barrier_id text, reason text, create_time timestamptz default now(),
		constraint uniq_barrier unique (gid, branch_id, op, barrier_id))`))
	run := func(barrier *dtmcli.BranchBarrier, path string, id int64) error {
		path = strings.TrimPrefix(path, "/")
		service, _, _ := strings.Cut(path, "/")
		return barrier.CallWithDB(pools[service], func(tx *sql.Tx) error {
			_, err := tx.Exec(statements[path], id)
			return err
		})
	}

	httpListener, grpcListener := must(net.Listen("tcp", "127.0.0.1:0")), must(net.Listen("tcp", "127.0.0.1:0"))
	go http.Serve(httpListener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var id int64
		check(json.NewDecoder(r.Body).Decode(&id))
		check(run(must(dtmcli.BarrierFromQuery(r.URL.Query())), r.URL.Path, id))
		io.WriteString(w, `{"dtm_result":"SUCCESS"}`)
	}))
	go grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, stream grpc.ServerStream) error {
		var id wrapperspb.Int64Value
		check(stream.RecvMsg(&id))
		method, _ := grpc.MethodFromServerStream(stream)
		check(run(must(dtmgrpc.BarrierFromGrpc(stream.Context())), method, id.Value))
		return stream.SendMsg(&emptypb.Empty{})
	})).Serve(grpcListener)

	callAll := func(base string, orderID, item, account int64, call func(id int64, try, confirm, cancel string) error) error {
		for index, id := range []int64{orderID, item, account} {
			if url := base + []string{"/orders/", "/stock/", "/money/"}[index]; index > 0 || id != 0 {
				if err := call(id, url+"try", url+"confirm", url+"cancel"); err != nil {
					return err
				}
			}
		}
		return nil
	}
	for _, server := range servers {
		parts := strings.Split(server, ",")
		contestants = append(contestants, contestant{parts[0] + " HTTP", func(_ context.Context, orderID, item, account int64) error {
			return dtmcli.TccGlobalTransaction2(parts[1], uuid.NewV7().String(), func(tcc *dtmcli.Tcc) { tcc.WaitResult = true },
				func(tcc *dtmcli.Tcc) (*resty.Response, error) {
					return nil, callAll("http://"+httpListener.Addr().String(), orderID, item, account, func(id int64, try, confirm, cancel string) error {
						_, err := tcc.CallBranch(json.RawMessage(must(json.Marshal(id))), try, confirm, cancel)
						return err
					})
				})
		}}, contestant{parts[0] + " gRPC", func(_ context.Context, orderID, item, account int64) error {
			return dtmgrpc.TccGlobalTransaction2(parts[2], uuid.NewV7().String(), func(tcc *dtmgrpc.TccGrpc) { tcc.WaitResult = true },
				func(tcc *dtmgrpc.TccGrpc) error {
					return callAll(grpcListener.Addr().String(), orderID, item, account, func(id int64, try, confirm, cancel string) error {
						return tcc.CallBranch(wrapperspb.Int64(id), try, confirm, cancel, &emptypb.Empty{})
					})
				})
		}})
	}
	return contestants
}
