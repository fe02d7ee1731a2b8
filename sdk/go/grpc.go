package holdfast

import (
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// UnaryServerInterceptor is [Client.Middleware] for unary gRPC methods. The reservations of a call can be confirmed only if it returns
// no error.
func (c *Client) UnaryServerInterceptor(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	var response any
	err := c.serveCall(ctx, info.FullMethod, func(ctx context.Context, _ *guest) (err error) {
		response, err = handler(ctx, request)
		return err
	})
	return response, err
}

// StreamServerInterceptor is [Client.UnaryServerInterceptor] for streaming methods.
func (c *Client) StreamServerInterceptor(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	return c.serveCall(stream.Context(), info.FullMethod, func(ctx context.Context, g *guest) error {
		return handler(server, joinedStream{stream, ctx, g})
	})
}

func (c *Client) serveCall(ctx context.Context, method string, handler func(context.Context, *guest) error) error {
	headers, _ := metadata.FromIncomingContext(ctx)
	ctx, g, err := c.receive(ctx, metadataCarrier(headers), strings.TrimPrefix(method, "/"))
	switch {
	case errors.Is(err, ErrUnavailable):
		return status.Error(codes.Unavailable, err.Error())
	case err != nil:
		return status.Error(codes.InvalidArgument, err.Error())
	case g != nil:
		err = errPanicked
		defer func() { g.finishRequest(ctx, err == nil) }()
	}
	err = handler(ctx, g)
	return err
}

type joinedStream struct {
	grpc.ServerStream
	ctx context.Context
	// guest is nil outside a transaction.
	guest *guest
}

func (s joinedStream) Context() context.Context {
	return s.ctx
}

func (s joinedStream) SendMsg(message any) error {
	if s.guest != nil {
		s.guest.respond(s.ctx)
	}
	return s.ServerStream.SendMsg(message)
}

// UnaryClientInterceptor is [Transport] for unary gRPC methods.
func UnaryClientInterceptor(ctx context.Context, method string, request, response any, conn *grpc.ClientConn, invoker grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	ctx, outgoing, err := prepareCall(ctx, method)
	if err != nil {
		return err
	}
	err = invoker(ctx, method, request, response, conn, options...)
	outgoing.report(stateOfCall(err))
	return err
}

// StreamClientInterceptor is [Transport] for streaming gRPC methods. A stream counts as successful when you have read it to its end.
func StreamClientInterceptor(ctx context.Context, description *grpc.StreamDesc, conn *grpc.ClientConn, method string, streamer grpc.Streamer,
	options ...grpc.CallOption,
) (grpc.ClientStream, error) {
	ctx, outgoing, err := prepareCall(ctx, method)
	if err != nil {
		return nil, err
	}
	stream, err := streamer(ctx, description, conn, method, options...)
	if err != nil {
		outgoing.report(stateOfCall(err))
		return nil, err
	}
	return watchedStream{stream, outgoing, description.ServerStreams}, nil
}

func prepareCall(ctx context.Context, method string) (context.Context, *outgoingRequest, error) {
	headers, ok := metadata.FromOutgoingContext(ctx)
	if !ok {
		headers = metadata.MD{}
	}
	for _, name := range joinHeaders {
		headers.Delete(name)
	}
	outgoing, err := prepareRequest(ctx, metadataCarrier(headers), method)
	return metadata.NewOutgoingContext(ctx, headers), outgoing, err
}

// stateOfCall treats the codes that gRPC itself generates as a missing response.
func stateOfCall(err error) requestState {
	switch status.Code(err) {
	case codes.OK:
		return requestSucceeded
	case codes.Canceled, codes.DeadlineExceeded, codes.Unavailable, codes.Internal, codes.ResourceExhausted:
		return requestLost
	default:
		return requestFailed
	}
}

type watchedStream struct {
	grpc.ClientStream
	request          *outgoingRequest
	hasManyResponses bool
}

func (s watchedStream) RecvMsg(message any) error {
	err := s.ClientStream.RecvMsg(message)
	switch {
	case err == io.EOF || err == nil && !s.hasManyResponses:
		s.request.report(requestSucceeded)
	case err != nil:
		s.request.report(stateOfCall(err))
	}
	return err
}

type metadataCarrier metadata.MD

func (m metadataCarrier) Get(name string) string {
	if values := m[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

func (m metadataCarrier) Set(name, value string) {
	m[name] = []string{value}
}

func (m metadataCarrier) Keys() []string {
	return slices.Collect(maps.Keys(m))
}
