package holdfast

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	"holdfast.io/holdfast/internal/link"
)

// Test for these errors with [errors.Is].
var (
	// ErrAlreadyDone means that an earlier attempt with the same ID was confirmed, so this one has changed nothing.
	//
	// An operation can return it to report that its effect already exists. Its own SQL writes are then rolled back.
	ErrAlreadyDone = errors.New("holdfast: already done")
	// ErrRejected matches a [RejectedError].
	ErrRejected = errors.New("holdfast: rejected")
	// ErrCancelled matches a [CancelledError].
	ErrCancelled = errors.New("holdfast: cancelled")
	// ErrUnknownOutcome matches an [UnknownOutcomeError].
	ErrUnknownOutcome = errors.New("holdfast: unknown outcome")
	// ErrUnavailable matches a [CoordinatorError] after which the same request may succeed later.
	ErrUnavailable = errors.New("holdfast: coordinator unavailable")
	// ErrNotFound matches a [CoordinatorError] for an ID that the coordinator does not know.
	ErrNotFound = errors.New("holdfast: transaction not found")
	// ErrNoTransaction means that the context does not carry the transaction that the call needs.
	ErrNoTransaction = errors.New("holdfast: no transaction")
)

// A RejectedError is a participant's definite refusal, such as "sold out". It reaches callers in other services with its code and
// message. Any other error of a participant reaches them as a [CancelledError].
type RejectedError struct {
	// Code is empty, or has up to 64 characters of A-Z a-z 0-9 . _ -
	Code    string
	Message string
}

// Reject returns the error with which a Try or an action refuses.
func Reject(code, format string, args ...any) error {
	return &RejectedError{Code: code, Message: fmt.Sprintf(format, args...)}
}

func (e *RejectedError) Error() string {
	return strings.TrimPrefix(e.Code+": "+e.Message, ": ")
}

// Is matches [ErrRejected].
func (e *RejectedError) Is(target error) bool {
	return target == ErrRejected
}

// The code of a rejection that has none.
const noCode = "rejected"

var (
	rejectionCode   = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
	rejectionReason = regexp.MustCompile(`(?s)^\[([A-Za-z0-9._-]{1,64})] (.*)$`)
)

func (e *RejectedError) toWire() (code, message string) {
	if rejectionCode.MatchString(e.Code) {
		return e.Code, printable(e.Message)
	}
	return noCode, printable(e.Error())
}

func rejectionFromWire(code, message string) *RejectedError {
	if code == noCode {
		code = ""
	}
	return &RejectedError{Code: code, Message: message}
}

// reasonOf returns the reason that the coordinator stores. That of a rejection starts with its code, so that every service can
// restore it.
func reasonOf(cause error) string {
	if rejection, ok := errors.AsType[*RejectedError](cause); ok {
		code, message := rejection.toWire()
		return printable("[" + code + "] " + message)
	}
	reason := cause.Error()
	if cancelled, ok := cause.(*CancelledError); ok {
		reason = cancelled.Reason
	}
	if rejectionReason.MatchString(reason) {
		reason = "error: " + reason
	}
	return printable(reason)
}

// printable fits a text into the coordinator's limit of 1,024 characters. Protobuf cannot encode invalid UTF-8.
func printable(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), 1024)], "?")
}

// A CancelledError reports a transaction that is cancelled. Its reservations are released, and its actions are compensated.
type CancelledError struct {
	ID     string
	Reason string
	// Err is the cause, if known. It is a [RejectedError] if a participant has refused.
	Err error
}

func cancelledBy(id, what string, cause error) *CancelledError {
	return &CancelledError{ID: id, Reason: what + ": " + cause.Error(), Err: cause}
}

func cancelledFor(id, reason string) *CancelledError {
	cancelled := &CancelledError{ID: id, Reason: reason}
	if parts := rejectionReason.FindStringSubmatch(reason); parts != nil {
		cancelled.Err = rejectionFromWire(parts[1], parts[2])
	}
	return cancelled
}

func (e *CancelledError) Error() string {
	return strings.TrimSuffix("holdfast: transaction "+e.ID+" is cancelled: "+e.Reason, ": ")
}

// Is matches [ErrCancelled].
func (e *CancelledError) Is(target error) bool {
	return target == ErrCancelled
}

func (e *CancelledError) Unwrap() error {
	return e.Err
}

// An UnknownOutcomeError reports a transaction that may still be confirmed. Ask [Client.Wait] for its outcome, or retry with the
// same ID.
type UnknownOutcomeError struct {
	ID  string
	Err error
}

func (e *UnknownOutcomeError) Error() string {
	return "holdfast: the outcome of transaction " + e.ID + " is unknown: " + e.Err.Error()
}

// Is matches [ErrUnknownOutcome].
func (e *UnknownOutcomeError) Is(target error) bool {
	return target == ErrUnknownOutcome
}

func (e *UnknownOutcomeError) Unwrap() error {
	return e.Err
}

// An alreadyDoneError is the ErrAlreadyDone that callers get. An operation that passes it on has not done its own work.
type alreadyDoneError struct {
	id string
}

func (e *alreadyDoneError) Error() string {
	return "holdfast: an earlier attempt has already confirmed transaction " + e.id
}

func (e *alreadyDoneError) Unwrap() error {
	return ErrAlreadyDone
}

// A CoordinatorError reports a request that the coordinator has refused or has not answered.
type CoordinatorError struct {
	// Code is one of those in docs/reference/errors.md, or empty if there was no answer.
	Code string
	// Rule names the flow rule that has refused a new transaction, if any.
	Rule string
	// RetryAfter is the delay that this rule suggests.
	RetryAfter time.Duration
	Err        error
}

func coordinatorError(err error) *CoordinatorError {
	if refusal, ok := errors.AsType[*link.Refusal](err); ok {
		return &CoordinatorError{Code: string(refusal.Code), Rule: refusal.Rule, RetryAfter: refusal.RetryAfter, Err: err}
	}
	return &CoordinatorError{Err: err}
}

func (e *CoordinatorError) Error() string {
	return "holdfast: " + e.Err.Error()
}

// Is matches [ErrUnavailable] or [ErrNotFound], depending on the code.
func (e *CoordinatorError) Is(target error) bool {
	switch link.Code(e.Code) {
	case "", link.Overloaded:
		return target == ErrUnavailable
	case link.NotFound:
		return target == ErrNotFound
	default:
		return false
	}
}

func (e *CoordinatorError) Unwrap() error {
	return e.Err
}

// mayHaveArrived reports whether a failed request may have taken effect.
func mayHaveArrived(err error) bool {
	silence, ok := errors.AsType[*link.NoAnswer](err)
	return ok && silence.MayHaveArrived
}

// refusalOf returns an empty refusal if the coordinator has not refused the request.
func refusalOf(err error) *link.Refusal {
	if refusal, ok := errors.AsType[*link.Refusal](err); ok {
		return refusal
	}
	return &link.Refusal{}
}

// beginError converts the failure of a request that begins a transaction. With an explicit ID, an unavailable coordinator leaves
// the outcome of an earlier attempt open. A flow rule refuses only IDs that the coordinator does not know.
func beginError(id string, isNamed bool, err error) error {
	failure := coordinatorError(err)
	if isNamed && failure.Is(ErrUnavailable) && failure.Rule == "" {
		return &UnknownOutcomeError{ID: id, Err: err}
	}
	return failure
}

// An ongoingError asks for another call.
type ongoingError struct {
	delay time.Duration
}

// Ongoing returns the error with which an operation asks to be called again after a delay. Its SQL writes are rolled back.
func Ongoing(delay time.Duration) error {
	return &ongoingError{delay}
}

func (e *ongoingError) Error() string {
	return "holdfast: the operation is still in progress"
}

// invalid returns the refusal that the coordinator would give.
func invalid(format string, args ...any) error {
	return &link.Refusal{Code: link.Invalid, Message: fmt.Sprintf(format, args...)}
}
