package main

import (
	"database/sql"
	"encoding/json"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"path"

	"github.com/dtm-labs/client/dtmcli"
	"github.com/dtm-labs/client/workflow"
	"github.com/go-resty/resty/v2"
)

type httpHandler func(address *url.URL, body []byte) error

func (handle httpHandler) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	body, err := io.ReadAll(request.Body)
	if err == nil {
		err = handle(request.URL, body)
	}
	code, result := dtmcli.Result2HttpJSON(err)
	response.WriteHeader(code)
	if err := json.NewEncoder(response).Encode(result); err != nil {
		log.Print(err)
	}
}

func serveHTTPBank() {
	must(http.ListenAndServe(*listen, httpHandler(func(address *url.URL, body []byte) error {
		if path.Base(address.Path) == "health" {
			return db.Ping()
		}
		barrier, err := dtmcli.BarrierFromQuery(address.Query())
		if err != nil {
			return err
		}
		return serveStep(barrier, path.Base(address.Path), body, func(work func(*sql.DB) error) error {
			return dtmcli.XaLocalTransaction(address.Query(), database, func(db *sql.DB, _ *dtmcli.Xa) error { return work(db) })
		})
	})))
}

type httpClient struct{}

func (httpClient) serveWorkflows(listener net.Listener) {
	workflow.InitHTTP(*coordinator, "http://"+*listen+"/resume")
	resume := func(address *url.URL, body []byte) error { return workflow.ExecuteByQS(address.Query(), body) }
	go func() { must(http.Serve(listener, httpHandler(resume))) }()
}

func (httpClient) saga(t transfer) error {
	saga := dtmcli.NewSaga(*coordinator, t.Gid).Add(*bank+"debit", *bank+"refund", t).Add(*bank+"credit", *bank+"revoke", t)
	configure(&saga.TransBase)
	return saga.Submit()
}

func (httpClient) tcc(t transfer) error {
	return dtmcli.TccGlobalTransaction2(*coordinator, t.Gid, func(tcc *dtmcli.Tcc) { configure(&tcc.TransBase) },
		func(tcc *dtmcli.Tcc) (*resty.Response, error) {
			if response, err := tcc.CallBranch(t, *bank+"debit", *bank+"settle", *bank+"refund"); err != nil {
				return response, err
			}
			return tcc.CallBranch(t, *bank+"reserve", *bank+"deposit", *bank+"release")
		})
}

func (httpClient) xa(t transfer) error {
	return dtmcli.XaGlobalTransaction2(*coordinator, t.Gid, func(xa *dtmcli.Xa) { configure(&xa.TransBase) },
		func(xa *dtmcli.Xa) (*resty.Response, error) {
			if response, err := xa.CallBranch(t, *bank+"debit"); err != nil {
				return response, err
			}
			return xa.CallBranch(t, *bank+"credit")
		})
}

func (httpClient) msg(t transfer) error {
	msg := dtmcli.NewMsg(*coordinator, t.Gid)
	if t.usesTopic() {
		msg.AddTopic("deposits-http", t)
	} else {
		msg.Add(*bank+"deposit", t)
	}
	configure(&msg.TransBase)
	return msg.DoAndSubmitDB(*bank+queryPrepared, db, t.debitLocally)
}
