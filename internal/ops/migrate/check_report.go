package migrate

import (
	"cmp"
	"slices"
)

// A Report predicts the result of starting a migration now with a new KRaft quorum.
type Report struct {
	Outcome Outcome  `json:"outcome"`
	OnlyIf  []string `json:"only_if,omitempty"` // what the outcome GoesThrough depends on, but kstate can't verify

	// How far an existing migration has come.
	Begun     bool `json:"begun,omitempty"`      // a KRaft controller has taken over; it is running or finished
	DualWrite bool `json:"dual_write,omitempty"` // it is in dual-write mode, so only the settings were checked
	Finalized bool `json:"finalized,omitempty"`  // the KRaft controllers report it finalized, so nothing was checked

	Findings    []Finding `json:"findings"`       // worst first
	Controllers []int32   `json:"controller_ids"` // unused IDs for the KRaft controllers
	NotChecked  []string  `json:"not_checked"`    // what kstate couldn't check, and how to enable those checks

	Next Steps `json:"-"` // what to do with the servers, if a live cluster shows a need

	uncheckedLogins string // the NotChecked entry shown next to the verdict, if any
}

// notCheckedOtherSettings is the NotChecked entry for the many rules of KafkaConfig that kstate doesn't repeat.
const notCheckedOtherSettings = "whether Kafka accepts all other settings. To have Kafka check a file, run kafka-storage.sh info --config FILE"

// report returns the results of all checks.
func (c *checker) report(inputs Inputs) *Report {
	hasFiles := slices.ContainsFunc(inputs.Processes, func(p Process) bool { return p.FromFile })

	sortCheckFindings(c.findings)
	outcome := predictOutcome(c.findings)
	var onlyIf []string
	if outcome == GoesThrough {
		onlyIf = unverifiedConditions(c.findings, hasFiles)
	}

	notChecked := c.notChecked
	logins := c.describeUncheckedLogins()
	if logins != "" {
		notChecked = append(notChecked, logins)
	}
	if hasFiles {
		notChecked = append(notChecked, notCheckedOtherSettings)
	}

	return &Report{
		Outcome:         outcome,
		OnlyIf:          onlyIf,
		Begun:           c.migrationBegun,
		DualWrite:       c.isInDualWrite(),
		Findings:        c.findings,
		Controllers:     c.freeControllerIDs(),
		NotChecked:      notChecked,
		uncheckedLogins: logins,
	}
}

// sortCheckFindings puts findings into the order of the table kinds, which lists the worst first.
// Findings of one kind follow the order of their settings in the table carriedSettings.
func sortCheckFindings(findings []Finding) {
	kindIndex := map[string]int{}
	for i := range kinds {
		kindIndex[kinds[i].kind] = i
	}
	settingIndex := func(setting string) int {
		return slices.IndexFunc(carriedSettings, func(s carriedSetting) bool { return s.name == setting })
	}

	slices.SortStableFunc(findings, func(a, b Finding) int {
		return cmp.Or(
			cmp.Compare(kindIndex[a.Kind], kindIndex[b.Kind]),
			cmp.Compare(settingIndex(a.Setting), settingIndex(b.Setting)),
		)
	})
}

// describeUncheckedLogins returns the NotChecked entry for the logins that can't be verified until
// the nodes connect, or "" if they need none.
func (c *checker) describeUncheckedLogins() string {
	const (
		betweenNodes = "the KRaft controllers and the brokers accept each other's logins and certificates"
		toZooKeeper  = "the controllers have the brokers' ZooKeeper login"
	)
	switch {
	case c.needsNodeCredentials && c.needsZooKeeperLogin:
		return "whether " + betweenNodes + ", and " + toZooKeeper
	case c.needsNodeCredentials:
		return "whether " + betweenNodes
	case c.needsZooKeeperLogin:
		return "whether " + toZooKeeper
	}
	return ""
}

// freeControllerIDs suggests IDs for the KRaft controllers, which must not use those of brokers.
func (c *checker) freeControllerIDs() []int32 {
	const firstID, quorumSize = 3000, 3
	var free []int32
	for id := int32(firstID); len(free) < quorumSize; id++ {
		if !c.takenIDs[id] {
			free = append(free, id)
		}
	}
	return free
}
