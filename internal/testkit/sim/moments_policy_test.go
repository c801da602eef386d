package sim_test

import "kstate/model/history"

// A largeClusterPolicy decides which records of a small cluster's history get a stored moment
// (see moments_test.go), as if the cluster were large.
//
// History.NeedsMoment omits moments only in a run of more than 32 similar steps, such as one for each
// partition, or of more than 256 znode changes. A small cluster has no such runs, and the limits are not
// configurable. So the policy asks a history of its own, in which it repeats every record.
type largeClusterPolicy struct{ inflated *history.History }

// recordRepeats must exceed 32, so that one record makes a long run.
//
// It must also be odd. Every 256th record of a history always needs a moment, and with an odd number
// those are the same records in the real history and in the inflated one.
const recordRepeats = 33

func newLargeClusterPolicy() *largeClusterPolicy {
	const defaultLimit = 0
	return &largeClusterPolicy{inflated: history.New(defaultLimit)}
}

// needsMoment reports whether the next record must be stored with its moment.
func (p *largeClusterPolicy) needsMoment(next history.Record) bool {
	return p.inflated.NeedsMoment(&next)
}

func (p *largeClusterPolicy) append(record history.Record) {
	for range recordRepeats {
		p.inflated.Append(record)
	}
}
