package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"go.opentelemetry.io/otel"

	"holdfast.io/holdfast"
	"holdfast.io/holdfast/holdfastpgx"
)

// runOrder is a Gin service on pgx. Its arguments are its address, its database, and the URLs of the stock service and a Java service.
func runOrder(ctx context.Context, arguments []string) {
	pool := must(pgxpool.New(ctx, arguments[1]))
	must(pool.Exec(ctx, "create table if not exists orders (id text primary key); create table if not exists points (id text primary key, state text)"))
	client := connect(ctx, "order")
	s := orderService{
		db:       must(holdfastpgx.Open(ctx, client, pool, holdfast.DBConfig{CreateTable: true})),
		http:     &http.Client{Transport: holdfast.Transport(nil)},
		stockURL: arguments[2], javaURL: arguments[3],
	}
	Points.Serve(s.db, points{})

	gin.SetMode(gin.ReleaseMode)
	router := gin.New()
	router.Use(gin.RecoveryWithWriter(io.Discard))
	router.POST("/orders", s.place)
	router.POST("/reservations", s.reserveForCaller)
	router.GET("/goroutines", gin.WrapF(reportGoroutines))
	check(http.ListenAndServe(arguments[0], client.Middleware(router)))
}

type orderService struct {
	db                *holdfast.DB[pgx.Tx]
	http              *http.Client
	stockURL, javaURL string
}

func (s orderService) place(c *gin.Context) {
	var order Order
	if c.BindJSON(&order) != nil {
		return
	}
	ctx, span := otel.Tracer("order").Start(c.Request.Context(), "POST /orders")
	defer span.End()
	if order.Fault == "context" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, rand.N(300*time.Millisecond))
		defer cancel()
	}
	var id string
	err := s.db.Transact(ctx, func(ctx context.Context, tx pgx.Tx) error {
		id = holdfast.ID(ctx)
		if _, err := tx.Exec(ctx, "insert into orders values ($1)", order.ID); err != nil {
			return err
		}
		if err := errors.Join(s.reserve(ctx, order), s.pay(ctx, order)); err != nil {
			return err
		}
		if order.Fault == "caller" {
			panic("a bug in the caller")
		}
		return nil
	})
	response := gin.H{"outcome": "CONFIRMED", "gid": id, "trace": span.SpanContext().TraceID().String()}
	if errors.Is(err, holdfast.ErrUnknownOutcome) {
		response["outcome"] = "UNKNOWN"
	} else if err != nil {
		response["outcome"], response["error"] = "CANCELLED", err.Error()
	}
	c.JSON(http.StatusOK, response)
}

// reserveForCaller joins the transaction of a Java service.
func (s orderService) reserveForCaller(c *gin.Context) {
	var order Order
	if c.BindJSON(&order) != nil {
		return
	}
	if err := s.reserve(c.Request.Context(), order); err != nil {
		c.String(http.StatusUnprocessableEntity, "%v", err)
	}
}

func (s orderService) reserve(ctx context.Context, order Order) error {
	if _, err := Points.Try(ctx, order); err != nil {
		return err
	}
	return s.post(ctx, s.stockURL+"/reservations", order)
}

func (s orderService) pay(ctx context.Context, order Order) error {
	if s.javaURL != "" {
		return s.post(ctx, s.javaURL+"/payments", order)
	}
	_, err := Payments.Try(ctx, Payment{order.ID, order.Customer, 450})
	return err
}

func (s orderService) post(ctx context.Context, url string, order Order) error {
	request := must(http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(must(json.Marshal(order)))))
	request.Header.Set("Content-Type", "application/json")
	response, err := s.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status + " " + string(body))
	}
	return err
}

type points struct{}

func (points) Try(ctx context.Context, tx pgx.Tx, order Order) (Order, error) {
	_, err := tx.Exec(ctx, "insert into points values ($1, 'held')", order.ID)
	return order, err
}

func (points) Confirm(ctx context.Context, tx pgx.Tx, order Order) error {
	_, err := tx.Exec(ctx, "update points set state = state || ', granted' where id = $1", order.ID)
	return err
}

func (points) Cancel(ctx context.Context, tx pgx.Tx, order Order) error {
	_, err := tx.Exec(ctx, "delete from points where id = $1", order.ID)
	return err
}
