package link

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

const (
	maxMessageBytes = 16 << 20
	windowBytes     = 4 << 20
	connectLimit    = 3 * time.Second
)

// A Node is one server of the coordinator.
type Node struct {
	URL  string
	Conn *grpc.ClientConn
}

func dial(address, token string, trust *tls.Config) (*Node, error) {
	const allowed = "allowed: http or https, host and port, for example http://127.0.0.1:36789"
	if strings.Contains(address, "@") {
		return nil, errors.New("a server URL contains credentials; " + allowed)
	}
	parsed, err := url.Parse(address)
	if err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Hostname() == "" || parsed.Port() == "" ||
		strings.TrimPrefix(parsed.Path, "/")+parsed.RawQuery != "" {
		return nil, fmt.Errorf("the server URL %q is invalid; %s", address, allowed)
	}
	transport := insecure.NewCredentials()
	if parsed.Scheme == "https" {
		transport = credentials.NewTLS(trust)
	}
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(transport),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessageBytes)),
		// A fixed window needs no pings to estimate the bandwidth.
		grpc.WithStaticStreamWindowSize(windowBytes),
		grpc.WithStaticConnWindowSize(windowBytes),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: 10 * time.Second}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 500 * time.Millisecond},
			MinConnectTimeout: connectLimit,
		}),
	}
	if token != "" {
		options = append(options, grpc.WithPerRPCCredentials(bearer(token)))
	}
	// The passthrough resolver looks the host up for each connection, so a restarted node may have another address.
	conn, err := grpc.NewClient("passthrough:///"+parsed.Host, options...)
	return &Node{URL: address, Conn: conn}, err
}

type bearer string

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(b)}, nil
}

// RequireTransportSecurity leaves the decision to the server, which needs TLS unless it runs on loopback or with --insecure.
func (bearer) RequireTransportSecurity() bool {
	return false
}
