// Services contains the Go programs of the system tests. The first argument selects one, and the others are its own.
package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime"
	"runtime/pprof"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"holdfast.io/holdfast"
)

// An Order is the payload of the Go branches. Fault names what goes wrong.
type Order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Sku      string `json:"sku"`
	Fault    string `json:"fault,optional"`
}

// A Payment has the parameters of the interface Payments in examples/checkout.
type Payment struct {
	OrderID  string `json:"orderId"`
	Customer string `json:"customer"`
	Cents    int64  `json:"cents"`
}

var (
	Stock    = holdfast.NewBranch[Order]("stock")
	Points   = holdfast.NewBranch[Order]("points")
	Payments = holdfast.NewBranch[Payment]("payments")
)

func main() {
	programs := map[string]func(context.Context, []string){"order": runOrder, "stock": runStock, "payment": runPayment, "benchmark": runBenchmark}
	programs[os.Args[1]](context.Background(), os.Args[2:])
}

// connect takes the coordinator, the token and the collector from the environment.
func connect(ctx context.Context, name string) *holdfast.Client {
	if os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT") != "" {
		otel.SetTracerProvider(sdktrace.NewTracerProvider(sdktrace.WithBatcher(must(otlptracehttp.New(ctx))),
			sdktrace.WithResource(resource.NewSchemaless(attribute.String("service.name", name)))))
	}
	return must(holdfast.NewClient(holdfast.Config{Name: name, CallTimeout: 10 * time.Second}))
}

// reportGoroutines responds with the number of all goroutines, and of those that can never run again.
func reportGoroutines(w http.ResponseWriter, _ *http.Request) {
	leaks := pprof.Lookup("goroutineleak")
	check(leaks.WriteTo(io.Discard, 0))
	fmt.Fprintf(w, `{"all": %d, "leaked": %d}`, runtime.NumGoroutine(), leaks.Count())
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
