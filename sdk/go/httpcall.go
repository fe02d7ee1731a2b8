package holdfast

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"go.opentelemetry.io/otel/propagation"

	"holdfast.io/holdfast/internal/fence"
)

// This file implements both sides of the protocol in docs/guides/participants.md.

const alreadyDoneHeader = "holdfast-already-done"

// dtm's clients take these words anywhere in a response for its result. In JSON, they can occur only within strings.
var hideDtmResults = strings.NewReplacer("FAILURE", `\u0046AILURE`, "ONGOING", `\u004fNGOING`)

// ServeHTTP receives a call. The constant bodies are those that dtm's clients expect.
func (e *endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, err := e.parse(w, r)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	done, err := e.deliver(continueTrace(r.Context(), propagation.HeaderCarrier(r.Header)), c)
	status, body := http.StatusInternalServerError, `{"message":"the call failed; see the log of the participant"}`
	_, isOngoing := errors.AsType[*ongoingError](err)
	switch {
	case err == nil:
		if status, body = http.StatusOK, hideDtmResults.Replace(string(done.result)); c.operation != fence.Try {
			body = `{"dtm_result":"SUCCESS"}`
		}
		if done.wasDone {
			w.Header().Set(alreadyDoneHeader, "true")
		}
	case isOngoing:
		status, body = http.StatusTooEarly, `{"dtm_result":"ONGOING"}`
	case errors.Is(err, ErrRejected) || errors.Is(err, errCancelledFirst):
		message, _ := json.Marshal(printable(err.Error()))
		status, body = http.StatusConflict, `{"dtm_result":"FAILURE","message":`+hideDtmResults.Replace(string(message))+"}"
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, body)
}

func (e *endpoint) parse(w http.ResponseWriter, r *http.Request) (call, error) {
	query := r.URL.Query()
	c := call{Key: fence.Key{Gid: query.Get("gid"), Branch: query.Get("branch_id")}, timeout: e.client.config.CallTimeout}
	if err := errors.Join(validateID("the parameter gid", c.Gid), validateID("the parameter branch_id", c.Branch)); err != nil {
		return c, err
	}
	for operation := range e.operations {
		if operation.String() == query.Get("op") {
			c.operation = operation
		}
	}
	if c.operation == 0 {
		return c, fmt.Errorf("holdfast: the parameter op is %.20q; allowed: try, confirm and cancel for a Branch, or action and compensate for an Action",
			query.Get("op"))
	}
	var err error
	c.payload, err = io.ReadAll(http.MaxBytesReader(w, r.Body, maxPayloadBytes))
	return c, err
}

// A redirect would turn the Try into a GET.
var tryClient = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// tryOverHTTP calls the Try of a participant without an SDK, and returns the body of the response.
func tryOverHTTP(ctx context.Context, address string, headers map[string]string, c call) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(c.payload))
	if err != nil {
		return nil, err
	}
	if request.URL.RawQuery != "" {
		request.URL.RawQuery += "&"
	}
	request.URL.RawQuery += url.Values{"gid": {c.Gid}, "branch_id": {c.Branch}, "trans_type": {"tcc"}, "op": {"try"}}.Encode()
	request.Header.Set("Content-Type", "application/json")
	for name, value := range traceHeaders(ctx) {
		request.Header.Set(name, value)
	}
	for name, value := range headers {
		request.Header.Set(name, value)
	}
	response, err := tryClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(http.MaxBytesReader(nil, response.Body, maxResultBytes))
	switch {
	case err != nil:
		return nil, err
	case response.StatusCode == http.StatusOK:
		return body, nil
	case response.StatusCode == http.StatusConflict:
		return nil, &RejectedError{Message: printable(string(body))}
	case response.StatusCode == http.StatusTooEarly:
		return nil, Ongoing(0)
	default:
		return nil, fmt.Errorf("status %d: %s", response.StatusCode, printable(string(body)))
	}
}
