package main

import (
	"context"
	"database/sql"
	"net"

	"github.com/dtm-labs/client/dtmcli/dtmimp"
	"github.com/dtm-labs/client/dtmgrpc"
	"github.com/dtm-labs/client/workflow"
	"github.com/zeromicro/go-zero/core/conf"
	"github.com/zeromicro/go-zero/zrpc"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const bankService = "bank.Bank"

func bankMethod(name string) grpc.MethodDesc {
	handle := func(ctx context.Context, request any) (any, error) {
		barrier, err := dtmgrpc.BarrierFromGrpc(ctx)
		if err != nil {
			return nil, err
		}
		err = serveStep(barrier, name, request.(*wrapperspb.BytesValue).Value, func(work func(*sql.DB) error) error {
			return dtmgrpc.XaLocalTransaction(ctx, database, func(db *sql.DB, _ *dtmgrpc.XaGrpc) error { return work(db) })
		})
		return &emptypb.Empty{}, dtmgrpc.DtmError2GrpcError(err)
	}
	return grpc.MethodDesc{MethodName: name,
		Handler: func(_ any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor) (any, error) {
			request := &wrapperspb.BytesValue{}
			if err := decode(request); err != nil {
				return nil, err
			}
			return intercept(ctx, request, &grpc.UnaryServerInfo{FullMethod: "/" + bankService + "/" + name}, handle)
		}}
}

// serveGrpcBank runs a go-zero service, which registers itself in etcd. Load shedding is off because the test machine is busy.
func serveGrpcBank() {
	var config zrpc.RpcServerConf
	must(conf.LoadFromJsonBytes(dtmimp.MustMarshal(map[string]any{
		"Name": "bank", "ListenOn": *listen, "Timeout": 0, "CpuThreshold": 0, "Log": map[string]any{"Level": "error"},
		"Etcd": map[string]any{"Hosts": []string{*etcd}, "Key": "bank.rpc", "User": database.User, "Pass": database.Password},
	}), &config))
	service := grpc.ServiceDesc{ServiceName: bankService, Methods: []grpc.MethodDesc{bankMethod(queryPrepared)}}
	for name := range steps {
		service.Methods = append(service.Methods, bankMethod(name))
	}
	zrpc.MustNewServer(config, func(server *grpc.Server) { server.RegisterService(&service, nil) }).Start()
}

func (t transfer) message() *wrapperspb.BytesValue {
	return wrapperspb.Bytes(dtmimp.MustMarshal(t))
}

type grpcClient struct{}

func (grpcClient) serveWorkflows(listener net.Listener) {
	server := grpc.NewServer()
	workflow.InitGrpc(*coordinator, *listen, server)
	go func() { must(server.Serve(listener)) }()
}

func (grpcClient) saga(t transfer) error {
	saga := dtmgrpc.NewSagaGrpc(*coordinator, t.Gid).
		Add(*bank+"debit", *bank+"refund", t.message()).Add(*bank+"credit", *bank+"revoke", t.message())
	configure(&saga.TransBase)
	return saga.Submit()
}

func (grpcClient) tcc(t transfer) error {
	return dtmgrpc.TccGlobalTransaction2(*coordinator, t.Gid, func(tcc *dtmgrpc.TccGrpc) { configure(&tcc.TransBase) },
		func(tcc *dtmgrpc.TccGrpc) error {
			if err := tcc.CallBranch(t.message(), *bank+"debit", *bank+"settle", *bank+"refund", &emptypb.Empty{}); err != nil {
				return err
			}
			return tcc.CallBranch(t.message(), *bank+"reserve", *bank+"deposit", *bank+"release", &emptypb.Empty{})
		})
}

func (grpcClient) xa(t transfer) error {
	return dtmgrpc.XaGlobalTransaction2(*coordinator, t.Gid, func(xa *dtmgrpc.XaGrpc) { configure(&xa.TransBase) },
		func(xa *dtmgrpc.XaGrpc) error {
			if err := xa.CallBranch(t.message(), *bank+"debit", &emptypb.Empty{}); err != nil {
				return err
			}
			return xa.CallBranch(t.message(), *bank+"credit", &emptypb.Empty{})
		})
}

func (grpcClient) msg(t transfer) error {
	msg := dtmgrpc.NewMsgGrpc(*coordinator, t.Gid)
	if t.usesTopic() {
		msg.AddTopic("deposits-grpc", t.message())
	} else {
		msg.Add(*bank+"deposit", t.message())
	}
	configure(&msg.TransBase)
	return msg.DoAndSubmitDB(*bank+queryPrepared, db, t.debitLocally)
}
