package link

import (
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"holdfast.io/holdfast/internal/rpc"
)

// A Code is an error code of the coordinator, as listed in docs/reference/errors.md.
type Code string

// The codes that the SDK acts on.
const (
	BranchConflict  Code = "branch_conflict"
	Forbidden       Code = "forbidden"
	Invalid         Code = "invalid"
	NotFound        Code = "not_found"
	Overloaded      Code = "overloaded"
	TooLarge        Code = "too_large"
	TooLate         Code = "too_late"
	Unauthenticated Code = "unauthenticated"

	draining       Code = "draining"
	internalError  Code = "internal"
	noLeader       Code = "no_leader"
	starting       Code = "starting"
	unknownOutcome Code = "unknown_outcome"
)

// A Refusal means that the request had no effect.
type Refusal struct {
	Code    Code
	Message string
	// Transaction is the state that caused the refusal, or nil.
	Transaction *rpc.TransactionStatus
	Rule        string
	RetryAfter  time.Duration
}

func (r *Refusal) Error() string {
	return r.Message
}

// precedesAdmission reports whether the coordinator has not looked at the transaction, so that an earlier copy of the request
// may have taken effect.
func (r *Refusal) precedesAdmission() bool {
	return r.Transaction == nil && (r.Code == Overloaded || r.Code == Unauthenticated || r.Code == Forbidden)
}

// NoAnswer means that no node has answered the request.
type NoAnswer struct {
	MayHaveArrived bool
	Cause          error
}

func (n *NoAnswer) Error() string {
	return "the coordinator did not respond: " + n.Cause.Error()
}

func (n *NoAnswer) Unwrap() error {
	return n.Cause
}

// accessRefusal converts a gRPC status that denies access. It returns nil for any other error.
func accessRefusal(err error) *Refusal {
	switch failure := status.Convert(err); failure.Code() {
	case codes.Unauthenticated:
		return &Refusal{Code: Unauthenticated, Message: failure.Message() + "; check Config.Token"}
	case codes.PermissionDenied:
		return &Refusal{Code: Forbidden, Message: failure.Message()}
	default:
		return nil
	}
}
