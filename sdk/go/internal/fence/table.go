package fence

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

// From this value on, the column met says that Java's intent fence has begun a method outside a transaction.
const metOfIntent = 1_000_000_000

// A Session is an open SQL transaction. The context of a method applies only to that call.
type Session interface {
	// Exec returns the number of changed rows.
	Exec(ctx context.Context, query string, args ...any) (int64, error)
	// Query calls each for every row of the result.
	Query(ctx context.Context, each func(Row) error, query string, args ...any) error
	// Commit must fail if the database has rolled the transaction back.
	Commit(ctx context.Context) error
	Rollback(ctx context.Context) error
}

// A Row is the current row of a result.
type Row interface {
	Scan(targets ...any) error
}

// A Key identifies the row of a branch.
type Key struct {
	Gid, Branch string
}

// MarkerOf returns the key of the row whose commit decides a transaction.
func MarkerOf(gid string) Key {
	return Key{gid, "commit"}
}

// An Entry is a call that has locked its row.
type Entry struct {
	Result Result
	key    Key
	// batch replaces the key after EnterBatch.
	batch []Key
	// final is the state that Complete has to write, if any.
	final state
}

// Enter locks the row of a branch, and decides the call. Run the business logic only after Ran, and then call Complete.
//
// Every decision is based on a write or a lock of the row, so it is correct at every isolation level.
func (t *Table) Enter(ctx context.Context, s Session, key Key, operation Operation) (Entry, error) {
	key = t.stored(key)
	rules := transitions[operation]
	if operation == Confirm {
		// The usual case takes one statement.
		changed, err := t.change(ctx, s, key, tried, t.first(rules[tried]))
		if err != nil || changed {
			return t.entry(key, rules[tried]), err
		}
	}
	found, met, err := t.lock(ctx, s, key, t.first(rules[noRow]))
	rule := rules[found]
	switch {
	case err != nil:
		return Entry{}, err
	case found == running:
		return Entry{}, errors.New("an earlier call has committed a part of its work, so the branch needs manual review; " +
			"see docs/concepts/fence.md#partial-commits")
	case rule.result == Ran && met >= metOfIntent:
		return Entry{}, errors.New("the branch was started under the intent fence, so only a Java instance with that fence can continue it")
	case found != noRow && rule.next != noRow:
		_, err = s.Exec(ctx, t.updateSQL, string(t.first(rule)), time.Now().UnixMilli(), key.Gid, key.Branch)
	}
	return t.entry(key, rule), err
}

// first returns the state that is written before the business logic. PostgreSQL's drivers report a failed transaction at its
// commit. MySQL continues silently after a deadlock has rolled it back, so only a last write can prove that it is intact.
func (t *Table) first(rule transition) state {
	if rule.result == Ran && t.dialect == mysql {
		return running
	}
	return rule.next
}

func (t *Table) entry(key Key, rule transition) Entry {
	entry := Entry{Result: rule.result, key: key}
	if t.first(rule) == running {
		entry.final = rule.next
	}
	return entry
}

// lock returns the earlier state of a row. It inserts a missing row, unless opening is noRow.
func (t *Table) lock(ctx context.Context, s Session, key Key, opening state) (found state, met int64, err error) {
	var column string
	scan := func(row Row) error { return row.Scan(&column, &met) }
	if opening == noRow {
		err = s.Query(ctx, scan, t.lockSQL, key.Gid, key.Branch)
		return state(column), met, err
	}
	values := []any{key.Gid, key.Branch, string(opening), time.Now().UnixMilli()}
	if t.dialect == postgres {
		var durability string
		err = s.Query(ctx, func(row Row) error { return row.Scan(&column, &met, &durability) }, t.upsertSQL, values...)
	} else if _, err = s.Exec(ctx, t.upsertSQL, values...); err == nil {
		err = s.Query(ctx, scan, t.lockSQL, key.Gid, key.Branch)
	}
	if met == 0 {
		return noRow, 0, err
	}
	return state(column), met, err
}

func (t *Table) change(ctx context.Context, s Session, key Key, from, to state) (bool, error) {
	rows, err := s.Exec(ctx, t.changeSQL, string(to), time.Now().UnixMilli(), key.Gid, key.Branch, string(from))
	return rows != 0, err
}

// ErrRolledBack means that the row of an entry is gone.
var ErrRolledBack = errors.New("the database has rolled the transaction back; do not continue one after a deadlock")

// Complete follows the business logic.
func (t *Table) Complete(ctx context.Context, s Session, entry Entry) error {
	if entry.final == noRow {
		return nil
	}
	var changed bool
	var err error
	if entry.batch == nil {
		changed, err = t.change(ctx, s, entry.key, running, entry.final)
	} else {
		var written []Key
		written, err = t.writeAll(ctx, s, entry.batch, running, entry.final)
		changed = len(written) == len(entry.batch)
	}
	if err == nil && !changed {
		return ErrRolledBack
	}
	return err
}

// Has reports whether a row that this transaction has written has survived its rollbacks to savepoints.
func (t *Table) Has(ctx context.Context, s Session, key Key) (bool, error) {
	found, _, err := t.lock(ctx, s, t.stored(key), noRow)
	return found == tried || found == confirmed, err
}

// stored replaces a trailing space, which MySQL ignores in comparisons. Ids contain no control characters.
func (t *Table) stored(key Key) Key {
	column := func(id string) string {
		if trimmed, ok := strings.CutSuffix(id, " "); ok && t.dialect == mysql {
			return trimmed + "\x01"
		}
		return id
	}
	return Key{column(key.Gid), column(key.Branch)}
}

// Expired returns keys of finished branches that were last changed before a time, oldest first within each state.
func (t *Table) Expired(ctx context.Context, s Session, before time.Time, offset, limit int) ([]Key, error) {
	return queryKeys(ctx, s, t.expiredSQL, before.UnixMilli(), limit, offset)
}

func queryKeys(ctx context.Context, s Session, query string, args ...any) ([]Key, error) {
	var keys []Key
	err := s.Query(ctx, func(row Row) error {
		var key Key
		err := row.Scan(&key.Gid, &key.Branch)
		keys = append(keys, Key{strings.ReplaceAll(key.Gid, "\x01", " "), strings.ReplaceAll(key.Branch, "\x01", " ")})
		return err
	}, query, args...)
	return keys, err
}

// Delete deletes rows that are still expired. It names each by its key, because a range would lock other rows.
func (t *Table) Delete(ctx context.Context, s Session, before time.Time, keys []Key) (int64, error) {
	args := []any{before.UnixMilli()}
	for _, key := range keys {
		key = t.stored(key)
		args = append(args, key.Gid, key.Branch)
	}
	query := fmt.Sprintf("delete from %s where changed_at_millis + 0 < ? and (%s)", t.name,
		strings.TrimPrefix(strings.Repeat(" or gid = ? and branch_id = ?", len(keys)), " or "))
	return s.Exec(ctx, t.dialect.bind(query), args...)
}
