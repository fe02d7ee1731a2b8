package fence

import (
	"context"
	"crypto/md5"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

type dialect int

const (
	postgres dialect = iota
	mysql
)

// bind converts question marks to the placeholders of the database.
func (d dialect) bind(query string) string {
	if d == mysql {
		return query
	}
	var bound strings.Builder
	for index, part := range strings.Split(query, "?") {
		if index > 0 {
			bound.WriteString("$" + strconv.Itoa(index))
		}
		bound.WriteString(part)
	}
	return bound.String()
}

// Makes the commit durable on a PostgreSQL server with synchronous_commit=off.
const durableCommit = "case when current_setting('synchronous_commit') = 'off' then set_config('synchronous_commit', 'local', true) else '' end"

var tableName = regexp.MustCompile(`^([A-Za-z_]\w*\.)?[A-Za-z_]\w*$`)

// A Table has the statements for one fence table. It is immutable.
type Table struct {
	// Isolation is the level that operations need, or the default.
	Isolation sql.IsolationLevel

	dialect  dialect
	name     string
	database string

	upsertSQL, lockSQL, updateSQL, changeSQL, expiredSQL string
}

// NewTable asks the database for its kind and name.
func NewTable(ctx context.Context, s Session, name string) (*Table, error) {
	if !tableName.MatchString(name) {
		return nil, fmt.Errorf("the table name %q is invalid; allowed: TABLE or SCHEMA.TABLE, with letters, digits and underscores", name)
	}
	version, err := text(ctx, s, "select version()")
	if err != nil {
		return nil, err
	}
	t := &Table{name: name}
	const key = " where gid = ? and branch_id = ?"
	const values = " (gid, branch_id, state, met, changed_at_millis) values (?, ?, ?, 0, ?)"
	var upsert, durable, databaseSQL string
	switch {
	case strings.HasPrefix(version, "PostgreSQL"):
		t.dialect, databaseSQL, durable = postgres, "select current_database()", " and "+durableCommit+" <> 'off'"
		upsert = "insert into " + name + " as f" + values + " on conflict (gid, branch_id) do update set met = f.met + 1 returning state, met, " + durableCommit
	case strings.IndexAny(version, "123456789") == 0:
		t.dialect, databaseSQL = mysql, "select coalesce(database(), 'null')"
		upsert = "insert into " + name + values + " on duplicate key update met = met + 1"
	default:
		return nil, fmt.Errorf("the database %q is not supported; allowed: PostgreSQL, MySQL and MariaDB", version)
	}
	if strings.Contains(version, "TiDB") {
		// Its REPEATABLE READ would hide the writes of the operation that this one has waited for.
		t.Isolation = sql.LevelReadCommitted
	}
	update := "update " + name + " set state = ?, changed_at_millis = ?" + key
	finished := make([]string, len(finishedStates))
	for index, each := range finishedStates {
		finished[index] = "'" + string(each) + "'"
	}
	t.upsertSQL = t.dialect.bind(upsert)
	t.lockSQL = t.dialect.bind("select state, met from " + name + key + " for update")
	t.updateSQL = t.dialect.bind(update + durable)
	// The expression keeps the planner from the index by age, in which InnoDB would lock a gap.
	t.changeSQL = t.dialect.bind(update + " and concat(state, '') = ? and met < " + strconv.Itoa(metOfIntent) + durable)
	t.expiredSQL = t.dialect.bind("select gid, branch_id from " + name + " where state in (" + strings.Join(finished, ", ") +
		") and changed_at_millis < ? order by state, changed_at_millis limit ? offset ?")
	t.database, err = text(ctx, s, databaseSQL)
	return t, err
}

// CreateSQL returns the statement that creates the table. It is safe to run on several instances at once, and under load.
func (t *Table) CreateSQL() string {
	schema, table := "quote_ident(current_schema())", t.name
	if before, after, ok := strings.Cut(t.name, "."); ok {
		schema, table = "'"+before+"'", after
	}
	const columns = "gid varchar(128) not null, branch_id varchar(128) not null, state varchar(16) not null, met integer not null, " +
		"changed_at_millis bigint not null, primary key (gid, branch_id)"
	if t.dialect == mysql {
		return fmt.Sprintf("create table if not exists %s (%s, key %s_by_age (state, changed_at_millis)) "+
			"engine=InnoDB default character set utf8mb4 collate utf8mb4_bin", t.name, columns, table)
	}
	return fmt.Sprintf(`do $$ begin
  if to_regclass(%[1]s || '.%[2]s_by_age') is null and pg_advisory_xact_lock(hashtext('%[2]s')) is not null then
    create table if not exists %[3]s (%[4]s);
    create index if not exists %[2]s_by_age on %[3]s (state, changed_at_millis);
  end if;
end $$ language plpgsql`, schema, table, t.name, columns)
}

// An id that starts with named ends with a hash of the database name, so that a copy under another name has another id. An
// operator stores moved instead, so that a renamed database keeps its id.
const (
	named      = "n"
	moved      = "m"
	idLength   = 16
	hashLength = 5
)

// ID returns the id of the table, and creates it if it is missing. The coordinator sends all calls of a branch to instances with
// the same id.
func (t *Table) ID(ctx context.Context, s Session) (string, error) {
	id, err := text(ctx, s, "select state from "+t.name+" where gid = '' and branch_id = 'id'")
	if err == nil && id == "" {
		random := make([]byte, idLength/2)
		rand.Read(random)
		id = t.inDatabase(named + hex.EncodeToString(random)[1:])
		var found state
		if found, _, err = t.lock(ctx, s, Key{"", "id"}, state(id)); found != noRow {
			id = string(found)
		}
	}
	switch {
	case len(id) == idLength && strings.HasPrefix(id, moved):
		id = named + id[1:]
	case len(id) == idLength && strings.HasPrefix(id, named):
		id = t.inDatabase(id)
	}
	return id, err
}

func (t *Table) inDatabase(id string) string {
	hash := md5.Sum([]byte(t.database))
	return id[:idLength-hashLength] + hex.EncodeToString(hash[:])[:hashLength]
}

func text(ctx context.Context, s Session, query string) (value string, err error) {
	err = s.Query(ctx, func(row Row) error { return row.Scan(&value) }, query)
	return value, err
}
