package holdfast

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"holdfast.io/holdfast/internal/join"
)

// A scope is what a context says about its transaction.
type scope struct {
	// transaction is the TCC that Trys and outgoing requests belong to, or nil.
	transaction *transaction
	// unit is the open SQL transaction, or nil.
	unit *unit
	// id is that of the innermost transaction. It remains after Detach, as the parent of new ones.
	id string
	// branchID is set in an operation.
	branchID string
	// tenant is set by WithTenant.
	tenant string
}

type scopeKey struct{}

func scopeOf(ctx context.Context) scope {
	s, _ := ctx.Value(scopeKey{}).(scope)
	return s
}

func (s scope) attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, scopeKey{}, s)
}

// ID returns the ID of the transaction that the context belongs to, or an empty string.
func ID(ctx context.Context) string {
	return scopeOf(ctx).id
}

// Key returns 32 hexadecimal digits that are the same in every call of an operation's branch, and differ between branches. Use them
// as the idempotency key for another system. It returns an empty string outside an operation, and in one that takes a batch.
func Key(ctx context.Context) string {
	if s := scopeOf(ctx); s.branchID != "" {
		return join.Hash(s.id, s.branchID)
	}
	return ""
}

// Detach returns a context for work that is independent of the current transaction. It keeps the deadline, tenant and trace.
func Detach(ctx context.Context) context.Context {
	s := scopeOf(ctx)
	s.transaction, s.unit = nil, nil
	return s.attach(ctx)
}

// WithTenant returns a context whose transactions belong to a tenant: their IDs start with its name and a colon. A service whose
// token has a tenant does not need it.
func WithTenant(ctx context.Context, tenant string) context.Context {
	s := scopeOf(ctx)
	s.tenant = tenant
	return s.attach(ctx)
}

var (
	tenantName     = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,32}$`)
	switchedTenant = regexp.MustCompile(`:tenant:(.*):`)
)

// Tenant returns the tenant of the context or of its transaction, or an empty string.
func Tenant(ctx context.Context) string {
	s := scopeOf(ctx)
	if s.tenant != "" {
		return s.tenant
	}
	// A Java caller can run one branch as another tenant.
	if parts := switchedTenant.FindStringSubmatch(s.branchID); parts != nil {
		return parts[1]
	}
	if name, _, ok := strings.Cut(s.id, ":"); ok && tenantName.MatchString(name) {
		return name
	}
	return ""
}

// qualify completes an ID with the tenant of the context or the token. If the ID is empty, it generates one, which also inherits
// the tenant of the enclosing transaction.
func (c *Client) qualify(ctx context.Context, id string) (string, error) {
	tenant := scopeOf(ctx).tenant
	// Only named tokens and JWTs can have a tenant.
	if token := c.config.Token; tenant == "" && (strings.HasPrefix(token, "hf_") || strings.HasPrefix(token, "eyJ")) {
		identity, err := c.link.Identity(ctx)
		if err != nil {
			return "", err
		}
		tenant = identity.GetTenant()
	}
	if id == "" {
		id, tenant = newID(), cmp.Or(tenant, Tenant(ctx))
	}
	if tenant == "" || strings.HasPrefix(id, tenant+":") {
		return id, nil
	}
	if !tenantName.MatchString(tenant) {
		return "", invalid("the tenant %q is invalid; allowed: 1 to 32 characters of A-Z a-z 0-9 _ . -", tenant)
	}
	return tenant + ":" + id, nil
}

// newID starts with the time, so that recent IDs are neighbours in an index. The 95 random bits keep them from being guessed.
func newID() string {
	return "g" + strconv.FormatInt(time.Now().UnixMilli()>>7, 32) + strings.ToLower(rand.Text()[:19])
}

func validateID(what, id string) error {
	if length := utf8.RuneCountInString(id); length < 1 || length > 128 || !utf8.ValidString(id) || strings.ContainsFunc(id, unicode.IsControl) {
		return fmt.Errorf("holdfast: %s is %.140q; allowed: 1 to 128 characters without control characters", what, id)
	}
	return nil
}

// A decision that has started may continue this long after its context has ended, because its outcome would otherwise be unknown.
const grace = 2 * time.Second

// linger returns a context that ends a little later than its parent.
func linger(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	stop := context.AfterFunc(parent, func() { time.AfterFunc(grace, cancel) })
	return ctx, func() {
		stop()
		cancel()
	}
}
