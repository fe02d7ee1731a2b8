package main

import (
	"context"
	"database/sql"
	"math/rand/v2"
	"net/http"

	"github.com/zeromicro/go-zero/core/conf"
	"github.com/zeromicro/go-zero/core/stores/sqlx"
	"github.com/zeromicro/go-zero/rest"
	"github.com/zeromicro/go-zero/rest/httpx"

	"holdfast.io/holdfast"
)

// runStock is a go-zero service on MariaDB. Its arguments are its port and its database.
func runStock(ctx context.Context, arguments []string) {
	var config rest.RestConf
	check(conf.LoadFromYamlBytes([]byte("{Name: stock, Host: 127.0.0.1, Timeout: 20000, CpuThreshold: 0, Port: "+arguments[0]+
		", Log: {Level: severe}, Telemetry: {Disabled: true}, Middlewares: {Breaker: false}}"), &config))
	server := rest.MustNewServer(config)
	conn := sqlx.NewMysql(arguments[1])
	client := connect(ctx, "stock")
	db := must(holdfast.OpenSQL(ctx, client, must(conn.RawDB()), holdfast.DBConfig{CreateTable: true})).
		Map(func(_ context.Context, tx *sql.Tx) sqlx.Session { return sqlx.NewSessionFromTx(tx) })
	participant := Stock.Serve(db, stock{})

	server.Use(rest.ToMiddleware(client.Middleware))
	server.AddRoutes([]rest.Route{
		{Method: http.MethodPost, Path: "/reservations", Handler: func(w http.ResponseWriter, r *http.Request) {
			var order Order
			err := httpx.Parse(r, &order)
			if err == nil {
				_, err = Stock.Try(r.Context(), order)
			}
			if err != nil {
				httpx.ErrorCtx(r.Context(), w, err)
				return
			}
			httpx.OkJsonCtx(r.Context(), w, order)
		}},
		{Method: http.MethodPost, Path: "/stock/:op", Handler: participant.ServeHTTP},
		{Method: http.MethodGet, Path: "/amounts", Handler: func(w http.ResponseWriter, r *http.Request) {
			var amounts struct {
				Free int `db:"free" json:"free"`
				Held int `db:"held" json:"held"`
				Sold int `db:"sold" json:"sold"`
			}
			check(conn.QueryRowCtx(r.Context(), &amounts, "select free, held, sold from stock where sku = 'sku0'"))
			httpx.OkJsonCtx(r.Context(), w, amounts)
		}},
		{Method: http.MethodGet, Path: "/goroutines", Handler: reportGoroutines},
	})
	server.Start()
}

type stock struct{}

func (stock) Try(ctx context.Context, tx sqlx.Session, order Order) (Order, error) {
	result, err := tx.ExecCtx(ctx, "update stock set free = free - 1, held = held + 1 where sku = ? and free > 0", order.Sku)
	if err == nil && must(result.RowsAffected()) == 0 {
		err = holdfast.Reject("sold-out", "%s is sold out", order.Sku)
	}
	if order.Fault == "try" {
		panic("a bug in Try")
	}
	return order, err
}

func (stock) Confirm(ctx context.Context, tx sqlx.Session, order Order) error {
	if _, err := tx.ExecCtx(ctx, "update stock set held = held - 1, sold = sold + 1 where sku = ?", order.Sku); err != nil {
		return err
	}
	if order.Fault == "confirm" && rand.N(3) == 0 {
		panic("a bug in Confirm")
	}
	_, err := tx.ExecCtx(ctx, "insert into sales values (?)", order.ID)
	return err
}

func (stock) Cancel(ctx context.Context, tx sqlx.Session, order Order) error {
	_, err := tx.ExecCtx(ctx, "update stock set held = held - 1, free = free + 1 where sku = ?", order.Sku)
	return err
}
