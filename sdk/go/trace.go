package holdfast

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

const (
	traceparentHeader = "traceparent"
	tracestateHeader  = "tracestate"
	baggageHeader     = "baggage"
	traceIDHeader     = "x-trace-id"
	correlationID     = "txn.correlation_id"
)

// The coordinator understands only the W3C headers, whichever propagator the application has configured.
var w3c = propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{})

type traceIDKey struct{}

// WithTraceID returns a context whose transactions and requests carry this X-Trace-ID. The middleware calls it for incoming
// requests. It ignores a value with more than 128 characters, or with other than printable ASCII characters.
func WithTraceID(ctx context.Context, id string) context.Context {
	if id == "" || len(id) > 128 || strings.ContainsFunc(id, func(r rune) bool { return r < ' ' || r > '~' }) {
		return ctx
	}
	return context.WithValue(ctx, traceIDKey{}, id)
}

// TraceID returns the X-Trace-ID of the context, or an empty string.
func TraceID(ctx context.Context) string {
	id, _ := ctx.Value(traceIDKey{}).(string)
	return id
}

// traceHeaders returns the headers that continue the trace of a context.
func traceHeaders(ctx context.Context) propagation.MapCarrier {
	headers := propagation.MapCarrier{}
	w3c.Inject(ctx, headers)
	if id := TraceID(ctx); id != "" {
		headers[traceIDHeader] = id
	}
	return headers
}

// continueTrace keeps a span that the application's own instrumentation has started.
func continueTrace(ctx context.Context, headers propagation.TextMapCarrier) context.Context {
	if !trace.SpanContextFromContext(ctx).IsValid() {
		ctx = w3c.Extract(ctx, headers)
	}
	return WithTraceID(ctx, headers.Get(traceIDHeader))
}

// A spanType is a value of the attribute txn.type.
type spanType string

const (
	tccSpan     spanType = "tcc"
	sagaSpan    spanType = "saga"
	messageSpan spanType = "message"
)

// A spanInfo has the names and attributes of docs/guides/tracing.md.
type spanInfo struct {
	kind  trace.SpanKind
	of    spanType
	phase string
	// branch and branchID are empty for a whole transaction.
	id, branch, branchID string
}

func (c *Client) startTransactionSpan(ctx context.Context, of spanType, id string) (context.Context, trace.Span) {
	return c.startSpan(ctx, spanInfo{kind: trace.SpanKindInternal, of: of, phase: "transaction", id: id})
}

func (c *Client) startSpan(ctx context.Context, info spanInfo) (context.Context, trace.Span) {
	name := info.phase + " " + info.branch
	if info.branch == "" {
		name = string(info.of) + " " + info.phase
	}
	ctx, span := c.tracer.Start(ctx, name, trace.WithSpanKind(info.kind))
	if span.IsRecording() {
		span.SetAttributes(attribute.String("txn.type", string(info.of)), attribute.String("txn.phase", info.phase), attribute.String("txn.id", info.id),
			attribute.String(correlationID, cmp.Or(baggage.FromContext(ctx).Member(correlationID).Value(), info.id)))
		if info.branchID != "" {
			span.SetAttributes(attribute.String("txn.branch_id", info.branchID))
		}
	}
	return ctx, span
}

// endSpan marks the span as failed, unless the error is an ordinary outcome.
func endSpan(span trace.Span, err error) {
	if _, isOngoing := errors.AsType[*ongoingError](err); err != nil && !isOngoing && !errors.Is(err, ErrRejected) && !errors.Is(err, ErrAlreadyDone) {
		span.SetStatus(codes.Error, printable(err.Error()))
	}
	span.End()
}
