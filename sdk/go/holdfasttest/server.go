// Package holdfasttest starts a real coordinator for tests.
//
// It runs the executable that the environment variable HOLDFAST_COMMAND names, or else holdfast from the PATH.
package holdfasttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"holdfast.io/holdfast"
)

// The launcher of a source checkout may have to build first.
const startLimit = 10 * time.Minute

var listening = regexp.MustCompile(` listening on (\S+:(\d+)) `)

// A Server is a coordinator on a free port, with its data in a temporary directory.
type Server struct {
	// URL is the value for [holdfast.Config.Server].
	URL string

	directory string
	port      string
	arguments []string
	process   *os.Process
	exited    chan struct{}
}

// Start starts a server that stops with the test. The arguments are options of "holdfast server", other than --port and --data.
func Start(t testing.TB, arguments ...string) *Server {
	t.Helper()
	server, err := Launch(t.Context(), arguments...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	return server
}

// Launch is [Start] for TestMain. A start takes a few seconds, so share one server between the tests of a package.
func Launch(ctx context.Context, arguments ...string) (*Server, error) {
	directory, err := os.MkdirTemp("", "holdfast-")
	if err != nil {
		return nil, err
	}
	server := &Server{directory: directory, port: "0", arguments: arguments}
	if err := server.Restart(ctx); err != nil {
		server.Close()
		return nil, err
	}
	return server, nil
}

// Client returns a client of this server that closes with the test.
func (s *Server) Client(t testing.TB, config holdfast.Config) *holdfast.Client {
	t.Helper()
	config.Server = s.URL
	client, err := holdfast.NewClient(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := client.Close(); err != nil {
			t.Errorf("closing the Holdfast client: %v", err)
		}
	})
	return client
}

// Kill ends the server as a crash would. It keeps the data.
func (s *Server) Kill() {
	if s.process != nil {
		_ = s.process.Kill()
		<-s.exited
		s.process = nil
	}
}

// Restart kills the server if it is running, and starts it with the same port and data.
func (s *Server) Restart(ctx context.Context) error {
	s.Kill()
	output, err := os.Create(filepath.Join(s.directory, "server.log"))
	if err != nil {
		return err
	}
	defer output.Close()
	arguments := append([]string{"server", "--port", s.port, "--data", filepath.Join(s.directory, "data")}, s.arguments...)
	command := exec.Command(cmp.Or(os.Getenv("HOLDFAST_COMMAND"), "holdfast"), arguments...)
	command.Stdout, command.Stderr = output, output
	endWithParent(command)
	if err := command.Start(); err != nil {
		return fmt.Errorf("holdfasttest: %w; put holdfast on the PATH, or set HOLDFAST_COMMAND to its absolute path", err)
	}
	exited := make(chan struct{})
	s.process, s.exited = command.Process, exited
	go func() {
		_ = command.Wait()
		close(exited)
	}()
	return s.awaitListening(ctx, output.Name())
}

func (s *Server) awaitListening(ctx context.Context, logFile string) error {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	for {
		var problem error
		select {
		case <-s.exited:
			problem = errors.New("it has exited")
		case <-ctx.Done():
			problem = ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
		output, _ := os.ReadFile(logFile)
		if problem != nil {
			return fmt.Errorf("holdfasttest: the server did not start: %w\n%s", problem, output)
		}
		if parts := listening.FindSubmatch(output); parts != nil {
			s.URL, s.port = string(parts[1]), string(parts[2])
			return nil
		}
	}
}

// Close kills the server and deletes its data.
func (s *Server) Close() {
	s.Kill()
	_ = os.RemoveAll(s.directory)
}
