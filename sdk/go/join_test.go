package holdfast_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"go.opentelemetry.io/otel/attribute"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"

	"holdfast.io/holdfast"
)

// serve returns a body that calls the handler over HTTP.
func (s *service) serve(handler func(context.Context) error) func(context.Context) error {
	return s.serveHTTP(s.client.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := handler(r.Context()); err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
		}
	})))
}

func (s *service) serveHTTP(handler http.Handler) func(context.Context) error {
	server := httptest.NewServer(handler)
	s.t.Cleanup(server.Close)
	client := http.Client{Transport: holdfast.Transport(server.Client().Transport)}
	return func(ctx context.Context) error {
		response, err := client.Do(must(http.NewRequestWithContext(ctx, http.MethodPost, server.URL+"/pay", nil)))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("status %d: %s", response.StatusCode, body)
		}
		return err
	}
}

// ignoring returns a body that continues after errors.
func ignoring(id *string, bodies ...func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		*id = holdfast.ID(ctx)
		for _, body := range bodies {
			body(ctx)
		}
		return nil
	}
}

func TestHTTPRequestsJoin(t *testing.T) {
	caller, gateway, shop := newService(t, pgxDriver), newService(t, pgxDriver), newService(t, mysqlDriver)
	branch := shop.branch(stock{})
	pay := shop.serve(reserve(nil, branch))
	payThenFail, fail := shop.serve(thenFail(reserve(nil, branch))), shop.serve(thenFail(reserve(nil)))
	payer := shop.client.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { reserve(nil, branch)(r.Context()) }))
	loseResponse := shop.serveHTTP(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		payer.ServeHTTP(httptest.NewRecorder(), r)
		w.WriteHeader(http.StatusBadGateway)
	}))
	breakOff := shop.serveHTTP(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "100")
		payer.ServeHTTP(w, r)
	}))
	copyHeader := shop.serveHTTP(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		payer.ServeHTTP(httptest.NewRecorder(), r)
		payer.ServeHTTP(httptest.NewRecorder(), r)
	}))
	var inner string

	for name, c := range map[string]struct {
		requests []func(context.Context) error
		stock    string
	}{
		"two requests":                              {[]func(context.Context) error{pay, pay}, "3 0 2"},
		"through a second service":                  {[]func(context.Context) error{gateway.serve(pay), gateway.serve(reserve(nil, branch))}, "3 0 2"},
		"a retry after a failure without a Try":     {[]func(context.Context) error{fail, gateway.serve(fail), pay}, "4 0 1"},
		"a failure after a Try":                     {[]func(context.Context) error{payThenFail, pay}, "5 0 0"},
		"a failure after the Try of a next service": {[]func(context.Context) error{gateway.serve(thenFail(pay))}, "5 0 0"},
		"a failure that a second service ignores":   {[]func(context.Context) error{gateway.serve(ignoring(&inner, payThenFail))}, "5 0 0"},
		"a lost response":                           {[]func(context.Context) error{loseResponse, pay}, "5 0 0"},
		"a response that a second service loses":    {[]func(context.Context) error{gateway.serve(ignoring(&inner, loseResponse, pay))}, "5 0 0"},
		"a response that breaks off":                {[]func(context.Context) error{breakOff, pay}, "5 0 0"},
		"a copied header":                           {[]func(context.Context) error{copyHeader}, "5 0 0"},
	} {
		t.Run(name, func(t *testing.T) {
			shop.execute("update stock set free = 5, held = 0, sold = 0")
			var id string
			err := caller.client.Run(t.Context(), ignoring(&id, c.requests...))
			if c.stock == "5 0 0" {
				is(t, err, holdfast.ErrCancelled)
				caller.finish(id, holdfast.Cancelled)
			} else {
				is(t, err, nil)
				caller.finish(id, holdfast.Confirmed)
			}
			equal(t, shop.stock(), c.stock)
		})
	}

	t.Run("a request after the end reserves nothing", func(t *testing.T) {
		var late context.Context
		is(t, caller.client.Run(t.Context(), func(ctx context.Context) error { late = ctx; return nil }), nil)
		mentions(t, pay(late), "after its transaction had ended")
		mentions(t, pay(holdfast.Detach(late)), "no transaction")
	})
}

// A payer makes a reservation in each method.
type payer struct {
	health.UnimplementedHealthServer
	reserve func(context.Context) error
}

func (p payer) pay(ctx context.Context, request *health.HealthCheckRequest) error {
	if err := p.reserve(ctx); err != nil || request.Service == "" {
		return err
	}
	return errors.New(request.Service)
}

func (p payer) Check(ctx context.Context, request *health.HealthCheckRequest) (*health.HealthCheckResponse, error) {
	return &health.HealthCheckResponse{}, p.pay(ctx, request)
}

func (p payer) Watch(request *health.HealthCheckRequest, stream health.Health_WatchServer) error {
	err := p.pay(stream.Context(), request)
	return errors.Join(stream.Send(&health.HealthCheckResponse{}), err)
}

func TestGRPCCallsJoin(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
	server := grpc.NewServer(grpc.UnaryInterceptor(shop.client.UnaryServerInterceptor), grpc.StreamInterceptor(shop.client.StreamServerInterceptor))
	health.RegisterHealthServer(server, payer{reserve: reserve(nil, shop.branch(stock{}))})
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go server.Serve(listener)
	defer server.Stop()
	conn := must(grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithUnaryInterceptor(holdfast.UnaryClientInterceptor), grpc.WithStreamInterceptor(holdfast.StreamClientInterceptor)))
	defer conn.Close()
	client := health.NewHealthClient(conn)

	unary := func(ctx context.Context, request *health.HealthCheckRequest) { client.Check(ctx, request) }
	streaming := func(ctx context.Context, request *health.HealthCheckRequest) {
		stream, err := client.Watch(ctx, request)
		for err == nil {
			_, err = stream.Recv()
		}
	}
	for _, call := range []func(context.Context, *health.HealthCheckRequest){unary, streaming} {
		for failure, want := range map[string]error{"": nil, "broken": holdfast.ErrCancelled} {
			is(t, caller.client.Run(t.Context(), func(ctx context.Context) error {
				call(ctx, &health.HealthCheckRequest{Service: failure})
				return nil
			}), want)
		}
	}
	shop.awaitStock("3 0 2")
}

func TestTheContextReachesEveryOperation(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	config := holdfast.Config{TracerProvider: sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans))}
	caller, gateway, shop := newServiceOn(t, pgxDriver, coordinator, config), newServiceOn(t, pgxDriver, coordinator, config),
		newServiceOn(t, pgxDriver, coordinator, config)
	seen := make(chan string, 10)
	participant := stock{func(ctx context.Context, _ exec, _ string) error {
		_, hasDeadline := ctx.Deadline()
		seen <- fmt.Sprint(trace.SpanContextFromContext(ctx).TraceID(), " ", holdfast.TraceID(ctx), " ", holdfast.Tenant(ctx), " ", hasDeadline)
		return nil
	}}
	pay, mail := gateway.serve(reserve(nil, shop.branch(participant))), shop.action(participant)

	ctx, root := config.TracerProvider.Tracer("test").Start(holdfast.WithTenant(holdfast.WithTraceID(t.Context(), "x-17"), "acme"), "request")
	var id string
	is(t, caller.db.Transact(ctx, order(1, func(ctx context.Context) error {
		id = holdfast.ID(ctx)
		must(caller.client.Message(mail.Step(item{1})).Send(ctx))
		return pay(ctx)
	})), nil)
	for range 3 {
		equal(t, <-seen, root.SpanContext().TraceID().String()+" x-17 acme true")
	}
	caller.finish(id, holdfast.Confirmed)
	phases := map[string]int{}
	for _, span := range spans.Ended() {
		equal(t, span.SpanContext().TraceID(), root.SpanContext().TraceID())
		attributes := attribute.NewSet(span.Attributes()...)
		if gid, _ := attributes.Value("txn.id"); gid.AsString() == id {
			phase, _ := attributes.Value("txn.phase")
			phases[phase.AsString()]++
		}
	}
	equal(t, fmt.Sprint(phases), "map[confirm:1 transaction:1 try:2]")
}
