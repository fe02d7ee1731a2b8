// Package fence implements the table that makes each operation of a branch take effect once. Its rows and states are those of the
// Java SDK; see docs/guides/implementing-a-fence.md.
package fence

// An Operation is a call that passes the fence.
type Operation int

const (
	Try Operation = iota + 1
	Confirm
	Cancel
	Action
	Compensate
	// Mark writes the marker of a caller, which commits with its data.
	Mark
	// Check finds a committed marker, or else keeps it from ever committing.
	Check
)

func (o Operation) String() string {
	return [...]string{"unknown", "try", "confirm", "cancel", "action", "compensate", "mark", "check"}[o]
}

// IsFirstPhase reports whether a participant may reject the operation.
func (o Operation) IsFirstPhase() bool {
	return o == Try || o == Action
}

// A Result is the decision of the fence about one call.
type Result int

const (
	// Conflict means that the operation contradicts the state of the branch.
	Conflict Result = iota
	// Ran means that the business logic runs in this call.
	Ran
	// AlreadyDone means that it ran in an earlier call.
	AlreadyDone
	// Empty means that there is nothing to revert.
	Empty
	// Refused means that the branch was cancelled first.
	Refused
	// NotTried means that a Confirm has found no reservation.
	NotTried
)

// A state is the stored value of a row.
type state string

const (
	noRow       state = ""
	tried       state = "tried"
	confirmed   state = "confirmed"
	cancelled   state = "cancelled"
	neverTried  state = "never_tried"
	acted       state = "acted"
	compensated state = "compensated"
	neverActed  state = "never_acted"
	// running is committed only if the business logic commits a part of its work.
	running state = "running"
	// Only Java instances write these two, for an operation that has to run again.
	trying     state = "trying"
	cancelling state = "cancelling"
)

var finishedStates = []state{confirmed, cancelled, neverTried, compensated, neverActed}

type transition struct {
	result Result
	// next is noRow if the row stays as it is.
	next state
}

// Missing combinations are a Conflict.
var transitions = map[Operation]map[state]transition{
	Try: {
		noRow: {Ran, tried}, trying: {Ran, tried},
		tried: {result: AlreadyDone}, confirmed: {result: AlreadyDone},
		cancelled: {result: Refused}, neverTried: {result: Refused}, cancelling: {result: Refused},
	},
	Confirm: {
		tried: {Ran, confirmed},
		// The row is written again, so that the commit waits for a standby that may lack the first one.
		confirmed: {AlreadyDone, confirmed},
		noRow:     {result: NotTried}, trying: {result: NotTried},
	},
	Cancel: {
		tried: {Ran, cancelled}, trying: {Ran, cancelled}, cancelling: {Ran, cancelled},
		cancelled: {result: AlreadyDone},
		noRow:     {Empty, neverTried}, neverTried: {result: Empty},
	},
	Action: {
		noRow: {Ran, acted}, trying: {Ran, acted},
		acted:       {result: AlreadyDone},
		compensated: {result: Refused}, neverActed: {result: Refused}, cancelling: {result: Refused},
	},
	Compensate: {
		acted: {Ran, compensated}, trying: {Ran, compensated}, cancelling: {Ran, compensated},
		compensated: {result: AlreadyDone},
		noRow:       {Empty, neverActed}, neverActed: {result: Empty},
	},
	Mark: {
		noRow: {Ran, confirmed},
		tried: {result: AlreadyDone}, confirmed: {result: AlreadyDone},
		neverTried: {result: Refused},
	},
	Check: {
		// Java writes the marker of a message as tried. Only a confirmed one expires.
		tried: {AlreadyDone, confirmed}, confirmed: {result: AlreadyDone},
		noRow: {Empty, neverTried}, neverTried: {result: Empty},
	},
}
