package holdfast

import (
	"database/sql"
	"fmt"
	"slices"
	"time"
)

const (
	defaultTimeout     = 30 * time.Second
	defaultCallTimeout = 3 * time.Second
	defaultWait        = time.Second
)

// An Option configures one transaction.
type Option func(*options)

type options struct {
	id        string
	resumes   bool
	timeout   time.Duration
	wait      time.Duration
	delay     time.Duration
	isolation sql.IsolationLevel
	labels    map[string]string
	headers   map[string]string
	given     []optionKind
}

// An optionKind names an option that only some functions take.
type optionKind string

const (
	idOption        optionKind = "WithID"
	resumeOption    optionKind = "Resume"
	delayOption     optionKind = "WithDelay"
	isolationOption optionKind = "WithIsolation"
)

// WithID names the transaction, so that a retry with the same ID runs nothing twice. The outcome of an ID is final, even if it is a
// cancellation. An ID has 1 to 128 characters, and is never reused for other work.
func WithID(id string) Option {
	return func(o *options) { o.id, o.resumes, o.given = id, false, append(o.given, idOption) }
}

// Resume continues the transaction that [Client.Hold] has left open. Its ID also makes a retry idempotent, so WithID is not allowed.
func Resume(id string) Option {
	return func(o *options) { o.id, o.resumes, o.given = id, true, append(o.given, resumeOption) }
}

// WithTimeout sets the time after which the coordinator cancels an undecided transaction. The default is 30 seconds. Messages and
// started Sagas have none by default.
func WithTimeout(timeout time.Duration) Option {
	return func(o *options) { o.timeout = max(timeout, time.Millisecond) }
}

// WithWait sets how long a confirmed TCC transaction waits for its Confirms before it returns. The default is one second.
func WithWait(wait time.Duration) Option {
	return func(o *options) { o.wait = wait }
}

// WithDelay postpones the actions of a message. Until then, [Client.Cancel] withdraws it.
func WithDelay(delay time.Duration) Option {
	return func(o *options) { o.delay, o.given = max(delay, 0), append(o.given, delayOption) }
}

// WithIsolation sets the isolation level of [DB.Transact]. The default is that of the database.
func WithIsolation(level sql.IsolationLevel) Option {
	return func(o *options) { o.isolation, o.given = level, append(o.given, isolationOption) }
}

// WithLabel adds a label, by which operators can search. A transaction has up to 15.
func WithLabel(name, value string) Option {
	return func(o *options) { o.label(name, value) }
}

// WithHeader adds a header to the calls of participants that are reached by URL; see [Branch.At]. The coordinator stores it with the
// transaction.
func WithHeader(name, value string) Option {
	return func(o *options) {
		if o.headers == nil {
			o.headers = map[string]string{}
		}
		o.headers[name] = value
	}
}

func (o *options) label(name, value string) {
	if o.labels == nil {
		o.labels = map[string]string{}
	}
	o.labels[name] = value
}

func (o *options) isNamed() bool {
	return o.id != ""
}

// collect refuses an option that the function would have to ignore.
func collect(function string, given []Option, allowed ...optionKind) (options, error) {
	o := options{wait: defaultWait}
	for _, apply := range given {
		apply(&o)
	}
	ids := 0
	for _, kind := range o.given {
		switch {
		case kind != idOption && !slices.Contains(allowed, kind):
			return o, fmt.Errorf("holdfast: %s does not take the option %s", function, kind)
		case kind == idOption || kind == resumeOption:
			if ids++; ids > 1 {
				return o, fmt.Errorf("holdfast: %s takes one WithID or Resume; the ID of a hold is also its idempotency key", function)
			}
			if err := validateID("the ID of "+string(kind), o.id); err != nil {
				return o, err
			}
		}
	}
	return o, nil
}
