package link

import (
	"context"
	"time"

	"holdfast.io/holdfast/internal/rpc"
)

// The methods in this file send the requests of the same name in coordinator.proto. Each error is a *Refusal or a *NoAnswer.

func (l *Link) Begin(ctx context.Context, request *rpc.BeginRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Begin{Begin: request}}, 0)
}

func (l *Link) Register(ctx context.Context, request *rpc.RegisterRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Register{Register: request}}, 0)
}

func (l *Link) Decide(ctx context.Context, request *rpc.DecideRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Decide{Decide: request}}, request.GetWaitMillis())
}

func (l *Link) Prepare(ctx context.Context, request *rpc.PrepareRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Prepare{Prepare: request}}, 0)
}

func (l *Link) Resolve(ctx context.Context, request *rpc.ResolveRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Resolve{Resolve: request}}, request.GetWaitMillis())
}

func (l *Link) Signal(ctx context.Context, request *rpc.SignalRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Signal{Signal: request}}, 0)
}

func (l *Link) Wait(ctx context.Context, request *rpc.WaitRequest) (*rpc.TransactionStatus, error) {
	return l.status(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Wait{Wait: request}}, request.GetTimeoutMillis())
}

func (l *Link) Try(ctx context.Context, request *rpc.TryRequest) (*rpc.TryReply, error) {
	wait := time.Duration(request.GetTimeoutMillis()) * time.Millisecond
	reply, err := l.ask(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_TryBranch{TryBranch: request}}, wait)
	return reply.GetTried(), err
}

func (l *Link) Get(ctx context.Context, gid string) (*rpc.Transaction, error) {
	reply, err := l.ask(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Get{Get: &rpc.GetRequest{Gid: gid}}}, 0)
	return reply.GetTransaction(), err
}

func (l *Link) Heartbeat(ctx context.Context, gids []string) (*rpc.HeartbeatReply, error) {
	reply, err := l.ask(ctx, &rpc.StreamRequest{Request: &rpc.StreamRequest_Heartbeat{Heartbeat: &rpc.HeartbeatRequest{Gids: gids}}}, 0)
	return reply.GetHeartbeat(), err
}

func (l *Link) status(ctx context.Context, request *rpc.StreamRequest, waitMillis int32) (*rpc.TransactionStatus, error) {
	reply, err := l.ask(ctx, request, time.Duration(waitMillis)*time.Millisecond)
	return reply.GetStatus(), err
}

// WaitMillis converts a duration to the range of the fields that delay a reply.
func WaitMillis(duration time.Duration) int32 {
	return int32(max(0, min(duration, MaxWait)).Milliseconds())
}
