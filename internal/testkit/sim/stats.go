package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Stats holds event counts for one or more seeds.
type Stats struct {
	Seeds            int
	Steps            int
	VirtualMillis    int64
	Faults           map[string]int
	Actions          int // of operators
	Failovers        int
	Elections        map[string]int
	UncleanElections int
	Deletions        int
	ReplicasDeleted  int
	Reassignments    int
	Uncontrolled     int
	Requests         int // from controllers to brokers
	Refused          int
	Resent           int
	Unanswered       int
	Transactions     int64
	Excluded         map[string]int // Kafka's own dead ends, which are not failures
}

// NewStats returns an empty Stats with its maps initialized.
func NewStats() Stats {
	return Stats{Faults: map[string]int{}, Elections: map[string]int{}, Excluded: map[string]int{}}
}

func (s Stats) String() string {
	var out strings.Builder
	virtualTime := (time.Duration(s.VirtualMillis) * time.Millisecond).Round(time.Second)
	fmt.Fprintf(&out, "%d seeds: %d steps in %s of virtual time\n", s.Seeds, s.Steps, virtualTime)
	fmt.Fprintf(&out, "%d transactions; %d requests to brokers, %d refused, %d sent again, %d unanswered\n",
		s.Transactions, s.Requests, s.Refused, s.Resent, s.Unanswered)
	fmt.Fprintf(&out, "%d failovers; %d actions of operators, among them %d deletions, %d reassignments; %d replicas deleted\n",
		s.Failovers, s.Actions, s.Deletions, s.Reassignments, s.ReplicasDeleted)

	writeCounts(&out, fmt.Sprintf("elections with a leader (%d unclean), by strategy", s.UncleanElections), s.Elections)
	writeCounts(&out, "faults", s.Faults)
	writeCounts(&out, "left out, being Kafka's own dead ends", s.Excluded)
	return out.String()
}

func writeCounts(out *strings.Builder, title string, counts map[string]int) {
	fmt.Fprintf(out, "%s:\n", title)
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(out, "  %7d  %s\n", counts[name], name)
	}
}

func (s *Stats) countFault(f Fault) { s.Faults[string(f)]++ }

// Add adds the counts in o to s.
func (s *Stats) Add(o Stats) {
	s.Seeds += o.Seeds
	s.Steps += o.Steps
	s.VirtualMillis += o.VirtualMillis
	s.Actions += o.Actions
	s.Failovers += o.Failovers
	s.UncleanElections += o.UncleanElections
	s.Deletions += o.Deletions
	s.ReplicasDeleted += o.ReplicasDeleted
	s.Reassignments += o.Reassignments
	s.Uncontrolled += o.Uncontrolled
	s.Requests += o.Requests
	s.Refused += o.Refused
	s.Resent += o.Resent
	s.Unanswered += o.Unanswered
	s.Transactions += o.Transactions

	addCounts(s.Faults, o.Faults)
	addCounts(s.Elections, o.Elections)
	addCounts(s.Excluded, o.Excluded)
}

func addCounts(total, counts map[string]int) {
	for name, n := range counts {
		total[name] += n
	}
}

// Stats returns the simulation's statistics so far.
func (s *Sim) Stats() Stats {
	stats := NewStats()
	stats.Add(s.stats) // copies the maps
	stats.Seeds = 1
	stats.Steps = s.steps
	stats.VirtualMillis = s.now.Milliseconds()
	stats.Transactions = s.monitor.zk.zxid
	return stats
}
