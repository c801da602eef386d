package migrate

import (
	"slices"
	"strconv"
)

// A Status describes a migration's progress and the actions that are currently possible.
//
// Its exported fields are the output of `kstate migrate status --json`. Scripts rely on that format,
// including the names in the tags, and broker IDs that are decimal strings.
type Status struct {
	Phases      []Phase         `json:"phases"`      // every phase that is consistent with the observation
	Modes       map[string]Mode `json:"modes"`       // by broker ID
	Controllers Controllers     `json:"controllers"` // the known KRaft controllers

	Finalize Verdict  `json:"finalize"` // whether it is safe to finalize the migration
	Back     Verdict  `json:"back"`     // whether it is safe to roll it back
	Dangers  []Danger `json:"dangers"`  // what will cause harm unless the operator acts

	Next Steps `json:"next"` // what to do now; never empty

	// WaitsFor names the nodes that the new controllers are waiting for, with the reasons.
	WaitsFor []string `json:"waits_for"`
	// UnsyncedBrokers run in ZooKeeper mode, and lack metadata that the KRaft controller should have sent.
	// It may still be on its way.
	UnsyncedBrokers []string `json:"not_told,omitempty"`
	// UnconfirmedBrokers lack no metadata, but nothing shows that the active controller reaches them.
	UnconfirmedBrokers []string `json:"unproven,omitempty"`

	// Since is when the phase began, in Unix milliseconds, or 0 if that is unknown.
	Since int64 `json:"since,omitempty"`
	// DeletesInSeconds is how long the operator has, at least, before the danger CopySkipped deletes
	// the topics. It is nil if there is no such danger, or if the time is unknown.
	DeletesInSeconds *int64 `json:"deletes_in,omitempty"`
	// Unknowns says what couldn't be determined, and why.
	Unknowns []string `json:"not_known"`

	// The rest serves the texts and the next check, and isn't encoded.
	znodes       znodeFacts
	nodes        nodeFacts
	stall        stall    // why the migration doesn't advance, or noStall
	suspectedNow []Danger // dangers that count only once a later check finds them too
}

// Is reports whether the migration is known to be in phase p. It returns false if more than one
// phase is possible.
func (st *Status) Is(p Phase) bool { return len(st.Phases) == 1 && st.Phases[0] == p }

// Known reports whether the migration's phase is clear and no information is missing.
func (st *Status) Known() bool { return st.phaseIsClear() && len(st.Unknowns) == 0 }

// phaseIsClear reports whether only one phase is possible. NotBegun and RolledBack count as one, because
// a complete rollback leaves no trace.
func (st *Status) phaseIsClear() bool {
	return len(st.Phases) == 1 || slices.Equal(st.Phases, []Phase{NotBegun, RolledBack})
}

// unknownMode is the mode of every broker if the brokers weren't queried.
const unknownMode Mode = "unknown"

// Brokers returns the sorted IDs of the brokers that are in any of the given modes.
func (st *Status) Brokers(modes ...Mode) []string {
	var ids []string
	for id, m := range st.Modes {
		if slices.Contains(modes, m) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, compareBrokerIDs)
	return ids
}

// zooKeeperBrokers returns the sorted IDs of the brokers that run in ZooKeeper mode, with or without
// the migration flag (zookeeper.metadata.migration.enable).
func (st *Status) zooKeeperBrokers() []string { return st.Brokers(ZooKeeperMode, HybridMode) }

// compareBrokerIDs orders two keys of Status.Modes as numbers, so that "9" comes before "10".
func compareBrokerIDs(a, b string) int {
	x, _ := strconv.Atoi(a)
	y, _ := strconv.Atoi(b)
	return x - y
}
