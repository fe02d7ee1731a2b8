package holdfast

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/rpc"
	"holdfast.io/holdfast/internal/worker"
)

var wireOperations = map[rpc.Operation]fence.Operation{
	rpc.Operation_OPERATION_TRY:        fence.Try,
	rpc.Operation_OPERATION_CONFIRM:    fence.Confirm,
	rpc.Operation_OPERATION_CANCEL:     fence.Cancel,
	rpc.Operation_OPERATION_ACTION:     fence.Action,
	rpc.Operation_OPERATION_COMPENSATE: fence.Compensate,
}

var errResultLost = errors.New("the Try has already run, but its result was lost")

// A receiver passes the calls from the coordinator to the participants of one database.
type receiver struct {
	client *Client
	// db is nil for participants without a fence.
	db *database
}

func (r receiver) handle(ctx context.Context, wire *rpc.WorkerCall, leaseEnd time.Time) *rpc.WorkerResult {
	headers := propagation.MapCarrier{traceparentHeader: wire.GetTraceparent()}
	for _, header := range wire.GetHeaders() {
		headers[strings.ToLower(header.GetName())] = header.GetValue()
	}
	c := call{
		Key: fence.Key{Gid: wire.GetGid(), Branch: wire.GetBranchId()}, operation: wireOperations[wire.GetOperation()], payload: wire.GetBody(),
		timeout: time.Duration(wire.GetTimeoutMillis()) * time.Millisecond, isMessage: headers["holdfast-kind"] == "message", leaseEnd: leaseEnd,
	}
	done, err := r.dispatch(continueTrace(ctx, headers), wire.GetUrl(), c)
	switch {
	case err == nil && c.operation == fence.Try && done.result == nil:
		err = errResultLost
	case errors.Is(err, errCancelledFirst) && c.operation == fence.Action:
		err = &RejectedError{Message: err.Error()}
	}
	return workerResult(done, err)
}

func (r receiver) dispatch(ctx context.Context, address string, c call) (answer, error) {
	name := strings.TrimPrefix(address, "branch:")
	if end := strings.IndexAny(name, "@~/"); end >= 0 {
		name = name[:end]
	}
	if name == commitCheck && r.db != nil {
		return answer{}, r.db.checkCommit(ctx, c)
	}
	if e := r.client.endpoint(name); e != nil {
		return e.deliver(ctx, c)
	}
	return answer{}, fmt.Errorf("this service does not implement %s", address)
}

func workerResult(done answer, err error) *rpc.WorkerResult {
	if err == nil {
		if len(done.result) == 0 {
			// A Java caller would read an empty result as null.
			done.result = nil
		}
		return &rpc.WorkerResult{Result: &rpc.WorkerResult_Success{Success: &rpc.WorkerSuccess{AlreadyDone: done.wasDone, Result: done.result}}}
	}
	if errors.Is(err, errLeaseEnded) {
		return worker.HandedBack()
	}
	if ongoing, ok := errors.AsType[*ongoingError](err); ok {
		return &rpc.WorkerResult{Result: &rpc.WorkerResult_Ongoing{Ongoing: &rpc.WorkerDetail{AskAgainMillis: max(0, ongoing.delay.Milliseconds())}}}
	}
	if rejection, ok := errors.AsType[*RejectedError](err); ok {
		code, message := rejection.toWire()
		return &rpc.WorkerResult{Result: &rpc.WorkerResult_Failure{Failure: &rpc.WorkerDetail{Code: code, Detail: message}}}
	}
	return &rpc.WorkerResult{Result: &rpc.WorkerResult_Unknown{Unknown: &rpc.WorkerUnknown{
		Trouble: rpc.WorkerTrouble_WORKER_TROUBLE_UNEXPECTED_ANSWER, Detail: printable(err.Error()),
	}}}
}
