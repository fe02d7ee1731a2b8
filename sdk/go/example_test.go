package holdfast_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"holdfast.io/holdfast"
)

// These participants only print, so they need no fence.

type Payment struct {
	Customer string `json:"customer"`
	Cents    int    `json:"cents"`
}

type bank struct{}

func (bank) Try(_ context.Context, payment Payment) (Payment, error) {
	if payment.Cents > 1000 {
		return payment, holdfast.Reject("insufficient-funds", "%s cannot pay", payment.Customer)
	}
	fmt.Println("reserved", payment.Cents)
	return payment, nil
}

func (bank) Confirm(_ context.Context, payment Payment) error {
	fmt.Println("captured", payment.Cents)
	return nil
}

func (bank) Cancel(context.Context, Payment) error {
	return nil
}

func ExampleClient_Run() {
	client := must(holdfast.NewClient(holdfast.Config{Name: "shop"}))
	defer client.Close()
	payments := holdfast.NewBranch[Payment]("payments")
	payments.ServeUnfenced(client, bank{})

	for _, cents := range []int{450, 5000} {
		err := client.Run(context.Background(), func(ctx context.Context) error {
			_, err := payments.Try(ctx, Payment{"alice", cents})
			return err
		}, holdfast.WithWait(10*time.Second))
		if rejection, ok := errors.AsType[*holdfast.RejectedError](err); ok {
			fmt.Println(rejection.Code)
		}
	}
	// Output:
	// reserved 450
	// captured 450
	// insufficient-funds
}

func ExampleClient_Hold() {
	client := must(holdfast.NewClient(holdfast.Config{Name: "shop"}))
	defer client.Close()
	deposits := holdfast.NewBranch[Payment]("deposits")
	deposits.ServeUnfenced(client, bank{})

	id := must(client.Hold(context.Background(), func(ctx context.Context) error {
		_, err := deposits.Try(ctx, Payment{"alice", 200})
		return err
	}, holdfast.WithTimeout(15*time.Minute)))

	// A later request, and its retry.
	for range 2 {
		err := client.Run(context.Background(), func(context.Context) error { return nil }, holdfast.Resume(id), holdfast.WithWait(10*time.Second))
		fmt.Println(err == nil, errors.Is(err, holdfast.ErrAlreadyDone))
	}
	// Output:
	// reserved 200
	// captured 200
	// true false
	// false true
}

func ExampleClient_Middleware() {
	client := must(holdfast.NewClient(holdfast.Config{Name: "shop"}))
	defer client.Close()
	fees := holdfast.NewBranch[Payment]("fees")
	fees.ServeUnfenced(client, bank{})

	// The called service.
	service := httptest.NewServer(client.Middleware(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, err := fees.Try(r.Context(), Payment{"alice", 30}); err != nil {
			http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		}
	})))
	defer service.Close()

	// Its caller.
	httpClient := &http.Client{Transport: holdfast.Transport(nil)}
	fmt.Println(client.Run(context.Background(), func(ctx context.Context) error {
		response, err := httpClient.Do(must(http.NewRequestWithContext(ctx, http.MethodPost, service.URL, nil)))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		return nil
	}, holdfast.WithWait(10*time.Second)))
	// Output:
	// reserved 30
	// captured 30
	// <nil>
}

type airline struct{}

func (airline) Do(_ context.Context, flight string) error {
	if flight == "LX 2" {
		return holdfast.Reject("full", "%s is full", flight)
	}
	fmt.Println("booked", flight)
	return nil
}

// Without a fence, it is also called for the step that was rejected.
func (airline) Compensate(_ context.Context, flight string) error {
	if flight != "LX 2" {
		fmt.Println("cancelled", flight)
	}
	return nil
}

func ExampleSaga_Start() {
	client := must(holdfast.NewClient(holdfast.Config{Name: "travel"}))
	defer client.Close()
	flights := holdfast.NewAction[string]("flights")
	flights.ServeUnfenced(client, airline{})

	ctx := context.Background()
	id := must(client.Saga(flights.Step("LX 1"), flights.Step("LX 2")).Start(ctx))
	status := must(client.Wait(ctx, id))
	fmt.Println(status.Outcome, status.Reason)
	// Output:
	// booked LX 1
	// cancelled LX 1
	// cancelled [full] LX 2 is full
}
