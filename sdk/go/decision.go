package holdfast

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/fence"
	"holdfast.io/holdfast/internal/rpc"
)

// Transact runs the body in an SQL transaction, whose commit is also the decision of a TCC transaction: the Trys of the body are
// confirmed, and its messages are sent, if and only if its writes commit. That holds even if the process crashes.
//
// It commits if the body returns nil, and rolls back if the body returns an error or panics. The error of the body is returned
// unchanged. Do not commit or roll back tx yourself.
//
// Inside another SQL transaction of this database, including that of an operation, the body becomes a part of it. Inside any other
// transaction, such as that of a joined request, Transact fails, because a cancellation would not revert its writes.
//
// It takes the options WithID, Resume, WithTimeout, WithWait, WithIsolation, WithLabel and WithHeader.
func (db *DB[Tx]) Transact(ctx context.Context, body func(ctx context.Context, tx Tx) error, options ...Option) (err error) {
	o, err := collect("Transact", options, resumeOption, isolationOption)
	if err != nil {
		return err
	}
	withTx := func(ctx context.Context) error { return body(ctx, db.view(ctx, scopeOf(ctx).unit.tx)) }
	switch s := scopeOf(ctx); {
	case s.unit != nil && s.unit.db == db.core:
		if err := s.unit.requireOpen(); err != nil {
			return err
		}
		return db.core.client.run(ctx, withTx, o)
	case s.unit != nil || s.transaction != nil:
		return insideError("an SQL transaction", s)
	}
	w, err := db.core.client.newOwner(ctx, o, toConfirm)
	if err != nil {
		return err
	}
	err = errPanicked
	defer func() { endSpan(trace.SpanFromContext(w.ctx), err) }()

	u, marked, err := db.core.enter(w.ctx, o.isolation, fence.MarkerOf(w.id), fence.Mark)
	if err != nil {
		if o.isNamed() {
			// An earlier attempt may have committed.
			return &UnknownOutcomeError{ID: w.id, Err: err}
		}
		return fmt.Errorf("holdfast: the SQL transaction cannot begin: %w", err)
	}
	if marked != fence.Ran {
		u.rollBack(w.ctx, nil)
		return w.markedBefore(marked)
	}
	d := &commitDecision{owner: w, db: db.core, waits: true}
	_ = u.enlist(d)
	err = u.run(w.ctx, func() error { return d.runBody(u, withTx) })
	if d.isOverruled || d.how == inDoubt {
		return d.outcome
	}
	return err
}

// runWithin runs a further TCC that the commit of an open SQL transaction decides.
func (w *owner) runWithin(u *unit, body func(context.Context) error) (err error) {
	marked, err := u.mark(w.ctx, w.id, mustSurvive)
	if err != nil {
		return err
	}
	if marked != fence.Ran {
		return w.markedBefore(marked)
	}
	d := &commitDecision{owner: w, db: u.db}
	if err := u.enlist(d); err != nil {
		return err
	}
	err = errPanicked
	defer func() {
		// Its marker must not commit.
		u.doom(err)
	}()
	return d.runBody(u, body)
}

func (w *owner) markedBefore(marker fence.Result) error {
	if marker == fence.AlreadyDone {
		return &alreadyDoneError{w.id}
	}
	return &CancelledError{ID: w.id, Reason: "the SQL transaction of an earlier attempt was rolled back"}
}

// A commitDecision makes the commit of an SQL transaction the decision of a TCC. Its marker row is the only authority: it reports
// what it knows about that row, and leaves every doubt to the commit check.
type commitDecision struct {
	*owner
	db *database
	// waits is false if the caller of the TCC has returned before the commit.
	waits bool

	maybePrepared bool
	how           ending
	// outcome replaces the result of the SQL transaction if its commit was in doubt, or an operator has overruled it.
	outcome     error
	isOverruled bool
}

func (d *commitDecision) runBody(u *unit, body func(context.Context) error) error {
	err := d.owner.runBody(u, body)
	if d.state() != foreign {
		return err
	}
	// This attempt has the marker, so the other one can no longer commit.
	d.cancel(d.ctx, errors.New("an earlier attempt has not completed"))
	return d.outcomeOfOtherAttempt(0)
}

// prepare hands the decision to the marker. From then on, neither the deadline nor an operator can cancel.
func (d *commitDecision) prepare(ctx context.Context) error {
	if d.state() == notBegun {
		return nil
	}
	results, err := d.results(ctx)
	if err != nil {
		return err
	}
	headers := traceHeaders(d.ctx)
	d.db.committing.open(d.id)
	_, err = d.client.link.Prepare(ctx, &rpc.PrepareRequest{
		Gid: d.id, Callback: d.db.checkAddress(), TryResults: results, GivenUp: d.givenUp(),
		Traceparent: headers[traceparentHeader], Tracestate: headers[tracestateHeader],
	})
	d.maybePrepared = err == nil || mayHaveArrived(err)
	return d.cancelledAt("it cannot be prepared for the commit", err)
}

func (d *commitDecision) released() {
	d.db.committing.close(d.id)
}

func (d *commitDecision) ended(ctx context.Context, how ending, cause error) {
	if d.how = how; how == inDoubt {
		how = d.settleDoubt(ctx, cause)
	}
	switch {
	case d.state() != begun || how == inDoubt:
	case how == committed:
		request := &rpc.ResolveRequest{Decision: rpc.Decision_DECISION_CONFIRM}
		if d.waits {
			request.WaitMillis = d.waitMillis()
		}
		d.resolve(ctx, request)
	case !d.maybePrepared || !d.resolve(ctx, &rpc.ResolveRequest{Decision: rpc.Decision_DECISION_CANCEL, Reason: reasonOf(cause)}):
		d.abandon(cause)
	}
}

// settleDoubt performs the commit check itself, after a commit that has failed or was not acknowledged.
func (d *commitDecision) settleDoubt(ctx context.Context, cause error) ending {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	switch hasCommitted, err := d.db.hasCommitted(ctx, d.id); {
	case err != nil:
		d.outcome = &UnknownOutcomeError{ID: d.id, Err: cause}
		return inDoubt
	case hasCommitted:
		return committed
	default:
		d.outcome = cancelledBy(d.id, "the commit has failed", cause)
		return rolledBack
	}
}

// resolve reports whether the coordinator has acknowledged the decision. If not, it reads it from the marker.
func (d *commitDecision) resolve(ctx context.Context, request *rpc.ResolveRequest) bool {
	headers := traceHeaders(d.ctx)
	request.Gid, request.Traceparent, request.Tracestate = d.id, headers[traceparentHeader], headers[tracestateHeader]
	// The outcome is certain, so the caller does not wait out an outage.
	ctx, cancel := context.WithTimeout(ctx, time.Duration(request.GetWaitMillis())*time.Millisecond+grace)
	defer cancel()
	_, err := d.client.link.Resolve(ctx, request)
	if status := refusalOf(err).Transaction; status.GetPrepared() || !isDecided(status) || status.GetDecision() == request.GetDecision() {
		return err == nil
	}
	d.isOverruled = true
	d.outcome = &UnknownOutcomeError{ID: d.id, Err: fmt.Errorf("an operator has overruled the SQL transaction; reconcile the branches: %w", err)}
	return true
}
