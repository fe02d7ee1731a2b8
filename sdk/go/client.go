package holdfast

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/trace"

	"holdfast.io/holdfast/internal/link"
	"holdfast.io/holdfast/internal/tasks"
	"holdfast.io/holdfast/internal/worker"
)

const (
	version    = "go/0.1.0-SNAPSHOT"
	drainLimit = 20 * time.Second
	maxSlots   = 4096
)

// Config configures a [Client]. Every field is optional.
type Config struct {
	// Server is the URL of the coordinator, or the comma-separated URLs of all nodes of a cluster. The default is the environment
	// variable HOLDFAST_SERVER, or else http://127.0.0.1:36789.
	Server string
	// Name identifies the service, and is the same in all its instances. The default is the name of the executable.
	Name string
	// Token authenticates the service, and signs the requests that join a transaction. The default is the environment variable
	// HOLDFAST_TOKEN.
	Token string
	// CAFile contains the PEM certificates to trust for https, instead of those of the system.
	CAFile string
	// TLS replaces CAFile, for other TLS settings.
	TLS *tls.Config
	// CallTimeout limits each call of a participant in the transactions that this client begins. The default is 3 seconds.
	CallTimeout time.Duration
	// Slots limits the concurrent calls that this process receives for each [DB]. The default is 256.
	Slots int
	// Logger defaults to [slog.Default].
	Logger *slog.Logger
	// TracerProvider defaults to the global one of OpenTelemetry.
	TracerProvider trace.TracerProvider
}

// A Client connects a process to a coordinator. Create one, and share it: it is safe for concurrent use.
type Client struct {
	config     Config
	link       *link.Link
	tracer     trace.Tracer
	tasks      *tasks.Group
	heartbeats heartbeats
	unchecked  uncheckedMessages

	mu        sync.RWMutex
	endpoints map[string]*endpoint
	workers   []*worker.Worker
	// unfenced receives the calls of participants without a database.
	unfenced *worker.Worker
}

// NewClient validates the configuration. It does not wait for the coordinator, which may start later.
func NewClient(config Config) (*Client, error) {
	config, err := config.complete()
	if err != nil {
		return nil, fmt.Errorf("holdfast: %w", err)
	}
	connection, err := link.New(config.Server, config.Token, config.TLS)
	if err != nil {
		return nil, fmt.Errorf("holdfast: %w", err)
	}
	c := &Client{
		config: config, link: connection, tasks: tasks.NewGroup(), endpoints: map[string]*endpoint{},
		tracer: config.TracerProvider.Tracer("holdfast.io/holdfast"),
	}
	c.unfenced = c.newWorker(nil)
	c.tasks.Go(func(ctx context.Context) { c.heartbeats.run(ctx, connection) })
	return c, nil
}

func (c Config) complete() (Config, error) {
	isInvisible := func(r rune) bool { return r <= ' ' || r > '~' }
	c.Server = cmp.Or(c.Server, os.Getenv("HOLDFAST_SERVER"), "http://127.0.0.1:36789")
	c.Token = strings.TrimSpace(cmp.Or(c.Token, os.Getenv("HOLDFAST_TOKEN")))
	c.Name = cmp.Or(strings.Join(strings.FieldsFunc(cmp.Or(c.Name, filepath.Base(os.Args[0])), isInvisible), "-"), "application")
	c.Name = c.Name[:min(len(c.Name), 64)]
	c.CallTimeout = cmp.Or(c.CallTimeout, defaultCallTimeout)
	c.Slots = cmp.Or(c.Slots, 256)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	if c.TracerProvider == nil {
		c.TracerProvider = otel.GetTracerProvider()
	}
	switch {
	case strings.ContainsFunc(c.Token, isInvisible):
		return c, errors.New("the token is invalid; allowed: one line of visible ASCII characters")
	case c.CallTimeout < time.Millisecond || c.CallTimeout > time.Hour:
		return c, fmt.Errorf("Config.CallTimeout is %v; allowed: 1ms to 1h", c.CallTimeout)
	case c.Slots < 1 || c.Slots > maxSlots:
		return c, fmt.Errorf("Config.Slots is %d; allowed: 1 to %d", c.Slots, maxSlots)
	case c.CAFile == "":
		return c, nil
	case c.TLS != nil:
		return c, errors.New("Config.CAFile and Config.TLS are both set; allowed: one of them")
	}
	certificates, err := os.ReadFile(c.CAFile)
	if err != nil {
		return c, fmt.Errorf("Config.CAFile: %w", err)
	}
	c.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
	if !c.TLS.RootCAs.AppendCertsFromPEM([]byte(strings.TrimPrefix(string(certificates), "\ufeff"))) {
		return c, fmt.Errorf("Config.CAFile %s contains no certificate; allowed: PEM", c.CAFile)
	}
	return c, nil
}

// newWorker returns a worker for the branches of one database, or for those without one.
func (c *Client) newWorker(db *database) *worker.Worker {
	w := worker.New(worker.Config{
		Nodes: c.link.Nodes, Service: c.config.Name, Version: version, Slots: int32(c.config.Slots), Logger: c.config.Logger,
		Handler: receiver{c, db}.handle,
	})
	c.mu.Lock()
	defer c.mu.Unlock()
	c.workers = append(c.workers, w)
	return w
}

// Shutdown stops receiving calls, waits for those that are running, and disconnects. If the context ends first, it cancels them,
// and the coordinator repeats them on another instance.
//
// Call it after your servers have stopped, and before you close the databases.
func (c *Client) Shutdown(ctx context.Context) error {
	c.unchecked.await(ctx)
	c.mu.RLock()
	workers := c.workers
	c.mu.RUnlock()
	for _, w := range workers {
		w.Leave()
	}
	var err error
	for _, w := range workers {
		err = cmp.Or(w.Wait(ctx), err)
	}
	c.tasks.Stop()
	c.link.Close()
	return err
}

// Close is [Client.Shutdown] with a limit of 20 seconds.
func (c *Client) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), drainLimit)
	defer cancel()
	return c.Shutdown(ctx)
}
