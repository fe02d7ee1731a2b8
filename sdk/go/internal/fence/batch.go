package fence

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An UnexpectedRowsError means that some calls of a batch are duplicates, or have no Try. The transaction must roll back.
type UnexpectedRowsError struct {
	// Expected are the other calls, which can form another batch.
	Expected []Key
}

func (e *UnexpectedRowsError) Error() string {
	return fmt.Sprintf("only %d calls of a batch are first deliveries", len(e.Expected))
}

// Compare defines the order in which batches lock their rows.
func (k Key) Compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Gid, other.Gid), cmp.Compare(k.Branch, other.Branch))
}

// EnterBatch is Enter with one statement for the first deliveries of a Confirm, Cancel or Action. The keys are distinct and sorted.
func (t *Table) EnterBatch(ctx context.Context, s Session, keys []Key, operation Operation) (Entry, error) {
	from := tried
	if operation == Action {
		from = noRow
	}
	rule := transitions[operation][from]
	written, err := t.writeAll(ctx, s, keys, from, t.first(rule))
	if err == nil && len(written) != len(keys) {
		slices.SortFunc(written, Key.Compare)
		err = &UnexpectedRowsError{written}
	}
	entry := t.entry(Key{}, rule)
	entry.batch = keys
	return entry, err
}

// writeAll returns the rows that had the state from. Unless those are all, the transaction must roll back.
func (t *Table) writeAll(ctx context.Context, s Session, keys []Key, from, to state) ([]Key, error) {
	if t.dialect == postgres {
		return t.upsertAll(ctx, s, keys, from, to)
	}
	var args []any
	for _, key := range keys {
		key = t.stored(key)
		args = append(args, key.Gid, key.Branch)
	}
	repeat := func(part, separator string) string {
		return strings.Join(slices.Repeat([]string{part}, len(keys)), separator)
	}
	now := time.Now().UnixMilli()
	if from == noRow {
		var values []any
		for key := range slices.Chunk(args, 2) {
			values = append(values, key[0], key[1], string(to), now)
		}
		_, err := s.Exec(ctx, "insert into "+t.name+" (gid, branch_id, state, met, changed_at_millis) values "+repeat("(?, ?, ?, 0, ?)", ", "), values...)
		return keys, err
	}
	// A scan of the index on the state would lock the rows of other branches.
	byKey, ofKeys := t.name+" force index (primary)", " and ("+repeat("gid = ? and branch_id = ?", " or ")+")"
	changed, err := s.Exec(ctx, "update "+byKey+" set state = '"+string(to)+"', changed_at_millis = ? where "+hasState("", from)+ofKeys,
		append([]any{now}, args...)...)
	if err != nil || changed == int64(len(keys)) {
		return keys, err
	}
	// This also finds rows that had the new state before, which are indistinguishable from the changed ones.
	found, err := queryKeys(ctx, s, "select gid, branch_id from "+byKey+" where state = '"+string(to)+"'"+ofKeys, args...)
	if int64(len(found)) != changed {
		found = nil
	}
	return found, err
}

// upsertAll uses the primary key whatever the statistics say, unlike a join. It inserts an unexpectedly missing row with a negative met.
func (t *Table) upsertAll(ctx context.Context, s Session, keys []Key, from, to state) (written []Key, err error) {
	met, onConflict := "0", "do nothing"
	if from != noRow {
		met, onConflict = "-1", "do update set state = excluded.state, changed_at_millis = excluded.changed_at_millis where "+hasState("f.", from)
	}
	// Not every driver can send an array. IDs contain no control characters.
	gids, branches := make([]string, len(keys)), make([]string, len(keys))
	for index, key := range keys {
		gids[index], branches[index] = key.Gid, key.Branch
	}
	err = s.Query(ctx, func(row Row) error {
		var key Key
		var isExpected bool
		err := row.Scan(&key.Gid, &key.Branch, &isExpected, new(string))
		if isExpected {
			written = append(written, key)
		}
		return err
	}, "insert into "+t.name+" as f (gid, branch_id, state, met, changed_at_millis) select g, b, '"+string(to)+"', "+met+", $1::bigint"+
		" from unnest(string_to_array($2, chr(10)), string_to_array($3, chr(10))) as k (g, b) on conflict (gid, branch_id) "+onConflict+
		" returning gid, branch_id, met >= 0, "+durableCommit,
		time.Now().UnixMilli(), strings.Join(gids, "\n"), strings.Join(branches, "\n"))
	return written, err
}

func hasState(prefix string, s state) string {
	return prefix + "state = '" + string(s) + "' and " + prefix + "met < " + strconv.Itoa(metOfIntent)
}
