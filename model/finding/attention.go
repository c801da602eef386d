package finding

import (
	"slices"
	"time"

	"kstate/model"
)

// Attention summarizes a cluster's problems for the dashboard. It holds problem counts, the findings grouped
// by cause, and their remedies. It is immutable, so each update produces a new Attention.
type Attention struct {
	model.Health
	BrokersDown      int
	DeletionsWaiting int

	// OfflineDeleting is the number of offline partitions in topics that are being deleted. These
	// partitions are excluded from the counts in model.Health.
	OfflineDeleting int

	MinISR *model.MinISR // the known min.insync.replicas values; nil if no znodes are available

	// Unknown explains why the counts are unreliable. It is empty if they can be trusted.
	Unknown string

	Concerns  []Concern   // most severe first
	Migration *Migration  // nil if there is no KRaft migration
	View      *model.View // the analyzed state, built from the znodes; nil if none are available
	Trying    bool        // remedies are still being simulated

	// Brokers holds what each broker has reported since it last started. It is nil if the brokers
	// weren't queried.
	Brokers map[int32]BrokerReport

	// Flapping is the set of unstable replicas. A replica is unstable if it keeps dropping out of
	// the ISR or if its broker keeps re-registering. The set omits replicas of offline partitions,
	// because even an unstable leader is better than none.
	Flapping map[model.Replica]bool `json:"-"`

	// Sizes maps topic names to sizes, which may be lower bounds. It omits topics of unknown size
	// and is empty unless the brokers were queried.
	Sizes map[string]TopicSize `json:"-"`

	// Deletions holds the status of each topic that is marked for deletion.
	Deletions map[string]Deletion

	// Gaps describes the information that couldn't be obtained from the brokers, with the reasons.
	Gaps []string

	// Assumed describes the assumption under which some partitions are counted as writable (see
	// ServiceAssumed). It is empty if no partitions depend on it.
	Assumed string

	Services *Services           // how well each partition serves clients; nil if no znodes are available
	Departed map[int32]Departure // brokers that kstate has seen go down
	Drained  map[int32]Drain     // brokers whose leaderships kstate has moved away and not yet restored
}

// A Departure records a stopped broker's last registration and the time when kstate saw it disappear.
type Departure struct {
	Broker  model.Broker
	At      time.Time
	Running bool // its address still accepts connections
}

// A Drain describes a drained broker, one that kstate has moved leadership away from.
type Drain struct {
	Since time.Time
	Sole  int // number of partitions whose only in-sync replica is on this broker

	// Unelected counts the partitions that the broker still leads, although a preferred election would move
	// them. There are some if the drain has reordered the replicas, but has not elected the new leaders.
	Unelected int

	// Unreordered counts the partitions that the drain has not reached. An election can't move those.
	Unreordered int

	// Later describes a more recent change to the replica order, if there is one. That change must
	// be undone before this drain can be undone.
	Later string
}

// IsUnfinished reports whether the drain has yet to reorder some replicas or elect some leaders.
func (d Drain) IsUnfinished() bool { return d.Unreordered > 0 || d.Unelected > 0 }

// A Deletion summarizes the findings about a topic's pending deletion.
type Deletion struct {
	Since int64     // time of the request in Unix milliseconds; 0 if unknown
	Waits *Blockers // nil if nothing is known to be blocking the deletion

	// Awaited names the brokers whose responses kstate's own controller is waiting for, or is nil.
	// Unlike Waits, it is no sign of a problem.
	Awaited *Blockers

	// LeftBehind reports whether the topic has been deleted but still has an entry in
	// /admin/delete_topics that the controller won't remove.
	LeftBehind bool
}

// Blockers describes what a topic deletion is waiting for.
type Blockers struct {
	Brokers []int32 // brokers that are down or not responding
	Other   string  // any other blocker, as a phrase that can follow "waits for"
	Doubted bool    // kstate can't tell whether the observed controller is still waiting for these blockers
}

// A Concern is one line in the dashboard's "Needs attention" list. It represents a single finding
// or several of the same kind.
type Concern struct {
	Key      string // identifier that is stable for as long as the concern exists
	Kind     Kind   // the Kind of its findings
	Severity Severity

	Text     string // the whole line
	Headline string // the Text field without its details, e.g. "5 partitions are offline"
	Label    string // title for the list of affected partitions or topics, without a count, e.g. "offline"

	Count   int           // number of findings
	LeftOut int           // number of findings for which no remedy was simulated; see Finding.LeftOut
	First   string        // text of the first finding, if there are several
	About   model.Subject // the subject whose Explanation covers the concern

	// Since is the time when the problem began, in Unix milliseconds. If the Earlier field is set,
	// the problem already existed at that time and its actual start is unknown.
	Since   int64
	Earlier bool

	Partitions []model.TopicPartition // sorted; nil if the concern isn't about partitions
	Topics     []string               // sorted; nil if the concern isn't about topics
	Others     []string               // names of any subjects other than partitions and topics

	Remedies []ConcernRemedy // least harmful first
	Effects  []Concern       // concerns caused by this one
}

// A ConcernRemedy is a remedy for some of a Concern's findings.
type ConcernRemedy struct {
	Remedy
	Helps []model.Subject // subjects of the findings that the remedy helps with
}

// Has reports whether tp is one of the concern's partitions.
func (c *Concern) Has(tp model.TopicPartition) bool {
	_, ok := slices.BinarySearchFunc(c.Partitions, tp, model.TopicPartition.Compare)
	return ok
}

// All yields each concern, followed by the concerns that it caused. It yields nothing if the
// receiver is nil.
func (a *Attention) All(yield func(*Concern) bool) {
	if a == nil {
		return
	}

	for i := range a.Concerns {
		concern := &a.Concerns[i]
		if !yield(concern) {
			return
		}
		for j := range concern.Effects {
			if !yield(&concern.Effects[j]) {
				return
			}
		}
	}
}

// Find returns the concern with the given key, or nil.
func (a *Attention) Find(key string) *Concern {
	for c := range a.All {
		if c.Key == key {
			return c
		}
	}
	return nil
}
