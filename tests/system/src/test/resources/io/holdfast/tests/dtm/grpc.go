// Brings TCC, Saga and messages to their ends over gRPC, and TCC and Saga over JSON-RPC, with the client for dtm from the Go module
// proxy: grpc HOST:PORT. The participants are in this process. Each line is a transaction, its end, and the calls that they got.
package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/dtm-labs/client/dtmgrpc"
	"github.com/go-resty/resty/v2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const amount = 30

var (
	lock  sync.Mutex
	calls = map[string][]string{}
)

// Records a call under the ids that the client's barrier reads, and refuses the one branch that is to fail.
func called(barrier *dtmcli.BranchBarrier, err error, method string) error {
	if err != nil {
		return err
	}
	lock.Lock()
	defer lock.Unlock()
	calls[barrier.Gid] = append(calls[barrier.Gid], barrier.TransType+barrier.BranchID+"/"+barrier.Op+"/"+method)
	if method == "Refused" && (barrier.Op == "try" || barrier.Op == "action") {
		return dtmcli.ErrFailure
	}
	return nil
}

func callsOf(gid string) []string {
	lock.Lock()
	defer lock.Unlock()
	return append([]string{}, calls[gid]...)
}

func method(name string) grpc.MethodDesc {
	return grpc.MethodDesc{MethodName: name, Handler: func(_ interface{}, ctx context.Context, decode func(interface{}) error,
		_ grpc.UnaryServerInterceptor) (interface{}, error) {
		payload := &wrapperspb.Int64Value{}
		if err := decode(payload); err != nil {
			return nil, err
		}
		if name != "Asked" && payload.Value != amount {
			return nil, status.Errorf(codes.InvalidArgument, "the payload is %d", payload.Value)
		}
		barrier, err := dtmgrpc.BarrierFromGrpc(ctx)
		return &emptypb.Empty{}, dtmgrpc.DtmError2GrpcError(called(barrier, err, name))
	}}
}

func serveHTTP(answer http.ResponseWriter, request *http.Request) {
	barrier, err := dtmcli.BarrierFromQuery(request.URL.Query())
	code, body := dtmcli.Result2HttpJSON(called(barrier, err, request.URL.Path[1:]))
	answer.WriteHeader(code)
	fmt.Fprintf(answer, "%v", body)
}

func listen() net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	dtmimp.FatalIfError(err)
	return listener
}

func said(kind string, gid string, err error) {
	end := "done"
	if err != nil {
		end = "refused"
		fmt.Fprintln(os.Stderr, kind, gid, err)
	}
	fmt.Println(kind, gid, end, strings.Join(callsOf(gid), " "))
}

func overGrpc(dtm string, shop string, second string) {
	payload := wrapperspb.Int64(amount)
	gid := dtmgrpc.MustGenGid(dtm)
	said("tcc", gid, dtmgrpc.TccGlobalTransaction2(dtm, gid, func(tcc *dtmgrpc.TccGrpc) {
		tcc.WaitResult = true
	}, func(tcc *dtmgrpc.TccGrpc) error {
		for _, name := range []string{"First", second} {
			url := shop + name
			if err := tcc.CallBranch(payload, url, url, url, &emptypb.Empty{}); err != nil {
				return err
			}
		}
		return nil
	}))

	gid = dtmgrpc.MustGenGid(dtm)
	saga := dtmgrpc.NewSagaGrpc(dtm, gid).Add(shop+"First", shop+"First", payload).Add(shop+second, shop+second, payload)
	saga.WaitResult = true
	said("saga", gid, saga.Submit())
}

func overJSONRPC(dtm string, gids string, shop string, second string) {
	payload := map[string]int{"amount": amount}
	gid := dtmgrpc.MustGenGid(gids)
	said("tcc", gid, dtmcli.TccGlobalTransaction2(dtm, gid, func(tcc *dtmcli.Tcc) {
		tcc.Protocol = dtmimp.Jrpc
		tcc.WaitResult = true
	}, func(tcc *dtmcli.Tcc) (*resty.Response, error) {
		answer, err := tcc.CallBranch(payload, shop+"First", shop+"First", shop+"First")
		if err != nil {
			return answer, err
		}
		return tcc.CallBranch(payload, shop+second, shop+second, shop+second)
	}))

	gid = dtmgrpc.MustGenGid(gids)
	saga := dtmcli.NewSaga(dtm, gid).Add(shop+"First", shop+"First", payload).Add(shop+second, shop+second, payload)
	saga.Protocol = dtmimp.Jrpc
	saga.WaitResult = true
	said("saga", gid, saga.Submit())
}

func messages(dtm string, shop string) {
	payload := wrapperspb.Int64(amount)
	gid := dtmgrpc.MustGenGid(dtm)
	msg := dtmgrpc.NewMsgGrpc(dtm, gid).Add(shop+"First", payload).Add(shop+"Second", payload)
	msg.WaitResult = true
	said("msg", gid, msg.DoAndSubmit(shop+"Asked", func(*dtmcli.BranchBarrier) error { return nil }))

	// Its sender commits, but never submits. So the server asks.
	gid = dtmgrpc.MustGenGid(dtm)
	msg = dtmgrpc.NewMsgGrpc(dtm, gid).Add(shop+"First", payload)
	msg.TimeoutToFail = 1
	err := msg.Prepare(shop + "Asked")
	for end := time.Now().Add(30 * time.Second); err == nil && len(callsOf(gid)) < 2 && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
	said("msg", gid, err)
}

func main() {
	dtm := os.Args[1]
	participants := listen()
	server := grpc.NewServer()
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "shop.Shop", HandlerType: (*interface{})(nil),
		Methods: []grpc.MethodDesc{method("First"), method("Second"), method("Refused"), method("Asked")}}, struct{}{})
	go func() { panic(server.Serve(participants)) }()
	pages := listen()
	go func() { panic(http.Serve(pages, http.HandlerFunc(serveHTTP))) }()

	for _, second := range []string{"Second", "Refused"} {
		overGrpc(dtm, participants.Addr().String()+"/shop.Shop/", second)
		overJSONRPC("http://"+dtm+"/api/json-rpc", dtm, "http://"+pages.Addr().String()+"/", second)
	}
	messages(dtm, participants.Addr().String()+"/shop.Shop/")
}
