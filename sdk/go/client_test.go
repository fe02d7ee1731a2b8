package holdfast_test

import (
	"context"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfasttest"
)

type transactionDetails struct {
	Signals []struct{ ID string }
}

func details(t *testing.T, server, id string) (found transactionDetails) {
	response := must(http.Get(server + "/api/v1/transactions/" + url.PathEscape(id)))
	defer http.DefaultClient.CloseIdleConnections()
	defer response.Body.Close()
	is(t, json.NewDecoder(response.Body).Decode(&found), nil)
	return found
}

func TestInvalidConfigurationsAreExplained(t *testing.T) {
	for want, config := range map[string]holdfast.Config{
		"allowed: http or https":  {Server: "localhost:36789"},
		"contains credentials":    {Server: "http://127.0.0.1:1,http://me:secret@127.0.0.1:2"},
		"the token is invalid":    {Token: "one\ntwo"},
		"allowed: 1 to 4096":      {Slots: -1},
		"allowed: 1ms to 1h":      {CallTimeout: 3},
		"no such file":            {CAFile: "missing.pem"},
		"contains no certificate": {CAFile: "go.mod"},
	} {
		_, err := holdfast.NewClient(config)
		mentions(t, err, want)
	}
}

func TestShutdownWaitsForRunningCalls(t *testing.T) {
	caller, shop := newService(t, pgxDriver), newService(t, pgxDriver)
	started, release := make(chan struct{}), make(chan struct{})
	branch := shop.branch(on("try", func(context.Context, exec) error { close(started); <-release; return nil }))
	ran, stopped := make(chan error), make(chan error)
	go func() { ran <- caller.client.Run(t.Context(), reserve(nil, branch), holdfast.WithWait(0)) }()
	<-started
	go func() { stopped <- shop.client.Close() }()
	select {
	case <-stopped:
		t.Fatal("the client has closed during a call")
	case <-time.After(200 * time.Millisecond):
	}
	close(release)
	is(t, <-stopped, nil)
	is(t, <-ran, nil)
	equal(t, shop.stock(), "4 1 0")

	branch.Serve(shop.instance().db, stock{})
	shop.awaitStock("4 0 1")
	is(t, shop.client.Run(t.Context(), reserve(nil, branch)), holdfast.ErrUnavailable)
}

func TestManyWaitingCallersDoNotBlockOthers(t *testing.T) {
	s := newService(t, pgxDriver)
	id := must(s.client.Hold(t.Context(), reserve(nil), holdfast.WithTimeout(time.Hour)))
	var started, waiters sync.WaitGroup
	for range 5000 {
		started.Add(1)
		waiters.Go(func() {
			started.Done()
			if status, err := s.client.Wait(t.Context(), id); status.Outcome != holdfast.Confirmed {
				t.Error(status, err)
			}
		})
	}
	started.Wait()
	is(t, s.client.Run(t.Context(), reserve(nil), holdfast.Resume(id)), nil)
	waiters.Wait()
}

// One server covers both subjects, because each start takes seconds.
func TestSecuredCoordinator(t *testing.T) {
	const root = "root-token-0123456789"
	orders, stranger, shared := "hf_"+strings.Repeat("a", 64), "hf_"+strings.Repeat("b", 64), "hf_"+strings.Repeat("c", 64)
	write := func(name string, content []byte) string {
		path := filepath.Join(t.TempDir(), name)
		is(t, os.WriteFile(path, content, 0o600), nil)
		return path
	}
	issuer := httptest.NewTLSServer(nil)
	issuer.Close()
	ca := write("ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw}))
	key := write("key.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(issuer.TLS.Certificates[0].PrivateKey))}))
	settings := write("settings.yaml", fmt.Appendf(nil, `
tenants: [acme, globex]
tokens:
  orders: {role: service, tenant: acme, sha256: "%x"}
  stranger: {role: service, tenant: globex, sha256: "%x"}
  shared: {role: service, sha256: "%x"}
version: 1
`, sha256.Sum256([]byte(orders)), sha256.Sum256([]byte(stranger)), sha256.Sum256([]byte(shared))))
	server := holdfasttest.Start(t, "--token-file", write("token", []byte(root)), "--tls-cert", ca, "--tls-key", key, "--settings", settings)
	with := func(token string) *service {
		return newServiceOn(t, pgxDriver, server, holdfast.Config{Token: token, CAFile: ca})
	}
	caller, shop, ctx := with(orders), with(shared), t.Context()
	// The first TLS requests of a new server can exceed the time limit on a busy machine.
	for _, s := range []*service{caller, shop} {
		eventually(t, func() error { return s.client.Run(ctx, reserve(nil)) })
	}
	branch := shop.branch(stock{})
	pay := shop.serve(reserve(nil, branch))

	t.Run("IDs get the tenant of the token", func(t *testing.T) {
		var id string
		is(t, caller.db.Transact(ctx, order(1, func(ctx context.Context) error { id = holdfast.ID(ctx); return pay(ctx) }), holdfast.WithID("order-1")), nil)
		equal(t, id, "acme:order-1")
		caller.finish("order-1", holdfast.Confirmed)
	})
	t.Run("signatures are verified", func(t *testing.T) {
		is(t, with(root).client.Run(ctx, pay), nil)
		mentions(t, caller.client.Run(ctx, with(stranger).serve(reserve(nil))), "status 400")
		unsigned := newService(t, pgxDriver)
		mentions(t, unsigned.client.Run(ctx, pay), "status 400")
	})
	t.Run("a wrong token or certificate is explained", func(t *testing.T) {
		for _, token := range []string{"", "wrong-token-0123456789", "hf_wrong"} {
			refusal, _ := errors.AsType[*holdfast.CoordinatorError](server.Client(t, holdfast.Config{Token: token, CAFile: ca}).Run(ctx, reserve(nil, branch)))
			equal(t, refusal.Code, "unauthenticated")
		}
		mentions(t, server.Client(t, holdfast.Config{Token: orders}).Run(ctx, reserve(nil, branch)), "certificate")
	})
	t.Run("an outage leaves outcomes that match the rows", func(t *testing.T) {
		shop.awaitStock("3 0 2")
		var id string
		err := caller.db.Transact(ctx, order(2, func(ctx context.Context) error {
			defer server.Kill()
			return reserve(&id, branch)(ctx)
		}), holdfast.WithTimeout(time.Hour))
		is(t, err, holdfast.ErrCancelled)
		is(t, caller.client.Run(ctx, reserve(nil, branch)), holdfast.ErrUnavailable)
		is(t, caller.client.Run(ctx, reserve(nil, branch), holdfast.WithID("order-1")), holdfast.ErrUnknownOutcome)

		is(t, server.Restart(ctx), nil)
		shop.awaitStock("3 0 2")
		is(t, caller.client.Run(ctx, reserve(nil, branch), holdfast.WithID("order-1")), holdfast.ErrAlreadyDone)
		equal(t, caller.orders(), "1")
	})
}
