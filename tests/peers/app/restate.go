package main

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	restate "github.com/restatedev/sdk-go"
	"github.com/restatedev/sdk-go/ingress"
	"github.com/restatedev/sdk-go/server"
)

func connectRestate(ctx context.Context, pool *pgxpool.Pool, service, port string, body flow) (placer, error) {
	if _, err := pool.Exec(ctx, "create table if not exists applied_steps (key uuid primary key)"); err != nil {
		return nil, err
	}
	handler := restate.NewServiceHandler(func(ctx restate.Context, o order) (bool, error) {
		return accepted(body(o, func(sql string, id int) error {
			key := restate.UUID(ctx) // The same in each replay.
			return refusedUnless(restate.Run(ctx, func(ctx restate.RunContext) (bool, error) {
				return accepted(applyOnce(ctx, pool, key, sql, id))
			}))
		}))
	})
	warnings := slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn})
	endpoint := server.NewRestate().WithLogger(warnings, true).Bind(restate.NewService(service).Handler("place", handler))
	go func() { log.Fatal(endpoint.Start(ctx, "127.0.0.1:"+port)) }()
	// Without idle connections for all callers, most requests would open a new one.
	web := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	requester := ingress.Service[order, bool](ingress.NewClient("http://127.0.0.1:43230", ingress.WithHttpClient(web)), service, "place")
	return func(ctx context.Context, o order) error { return refusedUnless(requester.Request(ctx, o)) }, register(web, port)
}

// applyOnce stores the key of a step with its update, because Restate repeats a step whose result has not reached its journal.
func applyOnce(ctx context.Context, pool *pgxpool.Pool, key [16]byte, sql string, id int) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, "insert into applied_steps values ($1) on conflict do nothing", key)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		return changed(tx.Exec(ctx, sql, id))
	})
}

func register(web *http.Client, port string) (err error) {
	for range 300 {
		var response *http.Response
		response, err = web.Post("http://127.0.0.1:43231/deployments", "application/json",
			strings.NewReader(`{"uri": "http://127.0.0.1:`+port+`"}`))
		if err == nil {
			response.Body.Close()
			if response.StatusCode < http.StatusMultipleChoices {
				return nil
			}
			err = fmt.Errorf("the registration with Restate has failed: %s", response.Status)
		}
		time.Sleep(200 * time.Millisecond)
	}
	return err
}
