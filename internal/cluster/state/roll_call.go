package state

import (
	"maps"
	"slices"
)

// A RollCall records which brokers responded while a KRaft controller was in charge. The znodes are then
// only a copy, so kstate asks the brokers nothing that it would compare with them. Each BrokerAnswer holds
// only an address and the outcome of the contact. A nil RollCall means that none took place.
type RollCall map[int32]*BrokerAnswer

// Absent returns the sorted IDs of the brokers that didn't respond, unless the fault may be kstate's.
func (r RollCall) Absent() []int32 {
	all := BrokerAnswers{Brokers: r}
	return slices.DeleteFunc(all.IDs(), func(id int32) bool { return all.HasAnswered(id) || all.mayBeOwnFailure(r[id]) })
}

// WithoutAbsent returns the answers of the brokers that responded, or that kstate failed to query.
func (r RollCall) WithoutAbsent() BrokerAnswers {
	rest := maps.Clone(r)
	for _, id := range r.Absent() {
		delete(rest, id)
	}
	return BrokerAnswers{Brokers: rest}
}

// Reached reports whether any broker responded.
func (r RollCall) Reached() bool { return BrokerAnswers{Brokers: r}.Reached() }
