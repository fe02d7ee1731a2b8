package holdfast

import (
	"context"
	"errors"
	"io"
	"net/http"

	"go.opentelemetry.io/otel/propagation"
)

// Middleware lets requests join the transaction of their caller, in Go or Java: the Trys that a handler makes with the context of the
// request belong to that transaction. They can be confirmed only if the response has a status below 400. It also continues the
// caller's trace and X-Trace-ID.
//
// Wrap the whole router, so that it sees the final status.
func (c *Client) Middleware(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Java describes a request in the same way.
		target := r.Method + " " + r.URL.EscapedPath() + "?null"
		if r.URL.RawQuery != "" {
			target = r.Method + " " + r.URL.RequestURI()
		}
		ctx, g, err := c.receive(r.Context(), propagation.HeaderCarrier(r.Header), target)
		switch {
		case errors.Is(err, ErrUnavailable):
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadRequest)
		case g == nil:
			next.ServeHTTP(w, r.WithContext(ctx))
		default:
			response := &joinedResponse{ResponseWriter: w, ctx: ctx, guest: g}
			hasReturned := false
			defer func() { g.finishRequest(ctx, hasReturned && response.status < http.StatusBadRequest) }()
			next.ServeHTTP(response, r.WithContext(ctx))
			hasReturned = true
		}
	})
}

// A joinedResponse records the reservations of a request before the caller can see their success.
type joinedResponse struct {
	http.ResponseWriter
	ctx    context.Context
	guest  *guest
	status int
}

func (r *joinedResponse) WriteHeader(status int) {
	if status >= http.StatusOK {
		r.beforeSending(status)
	}
	r.ResponseWriter.WriteHeader(status)
}

func (r *joinedResponse) Write(data []byte) (int, error) {
	r.beforeSending(http.StatusOK)
	return r.ResponseWriter.Write(data)
}

func (r *joinedResponse) Flush() {
	r.beforeSending(http.StatusOK)
	_ = http.NewResponseController(r.ResponseWriter).Flush()
}

// Unwrap is for [http.ResponseController].
func (r *joinedResponse) Unwrap() http.ResponseWriter {
	return r.ResponseWriter
}

func (r *joinedResponse) beforeSending(status int) {
	if r.status == 0 {
		r.status = status
	}
	if r.status < http.StatusBadRequest {
		r.guest.respond(r.ctx)
	}
}

// Transport returns a transport whose requests carry the transaction, trace and X-Trace-ID of their context. A nil base means
// [http.DefaultTransport]. Use it for your own services only.
//
// If a request fails or gets no response after the other service has made a reservation, the transaction is cancelled.
func Transport(base http.RoundTripper) http.RoundTripper {
	if base == nil {
		base = http.DefaultTransport
	}
	return transport{base}
}

type transport struct {
	base http.RoundTripper
}

func (t transport) RoundTrip(original *http.Request) (*http.Response, error) {
	r := original.Clone(original.Context())
	if r.Header == nil {
		r.Header = http.Header{}
	}
	// A proxy may have copied them from its own request.
	for _, name := range joinHeaders {
		r.Header.Del(name)
	}
	request, err := prepareRequest(r.Context(), propagation.HeaderCarrier(r.Header), r.URL.EscapedPath())
	if err != nil {
		if r.Body != nil {
			_ = r.Body.Close()
		}
		return nil, err
	}
	response, err := t.base.RoundTrip(r)
	switch {
	case request == nil:
	// The statuses of gateways say nothing about the service behind them.
	case err != nil || response.StatusCode >= http.StatusBadGateway && response.StatusCode <= http.StatusGatewayTimeout:
		request.report(requestLost)
	case response.StatusCode >= http.StatusBadRequest:
		request.report(requestFailed)
	default:
		request.report(requestSucceeded)
		if response.StatusCode != http.StatusSwitchingProtocols {
			response.Body = watchedBody{response.Body, request}
		}
	}
	return response, err
}

type watchedBody struct {
	io.ReadCloser
	request *outgoingRequest
}

func (b watchedBody) Read(buffer []byte) (int, error) {
	count, err := b.ReadCloser.Read(buffer)
	if err != nil && err != io.EOF {
		b.request.report(requestLost)
	}
	return count, err
}
