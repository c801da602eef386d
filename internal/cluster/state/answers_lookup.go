package state

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// Asked reports whether the brokers were queried.
func (a BrokerAnswers) Asked() bool { return a.Brokers != nil }

// IDs returns the sorted IDs of the brokers that were queried.
func (a BrokerAnswers) IDs() []int32 { return slices.Sorted(maps.Keys(a.Brokers)) }

// HasAnswered reports whether broker id was queried and responded.
func (a BrokerAnswers) HasAnswered(id int32) bool {
	b := a.Brokers[id]
	return b != nil && b.Contact == Answered
}

// Reached reports whether any broker or bootstrap server responded. If none did, the fault may be
// on kstate's side.
func (a BrokerAnswers) Reached() bool {
	return a.Bootstrapped || slices.ContainsFunc(a.IDs(), a.HasAnswered)
}

// Informative reports whether any broker has told kstate something. If none has, a diagnosis knows no
// more than it would without the queries.
func (a BrokerAnswers) Informative() bool {
	for _, b := range a.Brokers {
		if b.Contact == Answered && !b.DeniesAll() {
			return true
		}
	}
	return false
}

// Fruitless reports whether the queries have shown nothing at all, not even that some broker is at fault.
func (a BrokerAnswers) Fruitless() bool {
	return a.Asked() && len(a.unaskedIDs()) == len(a.Brokers) && !a.Symptoms.AnyRunsUnregistered()
}

// Fruitful reports whether the brokers were queried, in full or in a roll call, and that has shown something.
func (a BrokerAnswers) Fruitful() bool { return (a.Asked() && !a.Fruitless()) || a.RollCall.Reached() }

// unaskedIDs returns the brokers that kstate failed to query, possibly through no fault of theirs.
func (a BrokerAnswers) unaskedIDs() []int32 {
	return slices.DeleteFunc(a.IDs(), func(id int32) bool {
		b := a.Brokers[id]
		return !a.mayBeOwnFailure(b) && !b.ConnectTimedOut() && !b.DeniesAll()
	})
}

// Knows reports whether the broker gave a complete response to q.
func (a BrokerAnswers) Knows(broker int32, q Question) bool {
	isAboutQ := func(g Gap) bool { return g.About == q }
	return a.HasAnswered(broker) && !slices.ContainsFunc(a.Brokers[broker].Gaps, isAboutQ)
}

// Log returns the log that a broker reported for tp, if any. If none is found, the broker's
// response may have been incomplete. Use [BrokerAnswers.Knows] to check.
func (a BrokerAnswers) Log(broker int32, tp model.TopicPartition) (log Log, found bool) {
	b := a.Brokers[broker]
	if b == nil {
		return Log{}, false
	}
	return b.FindLog(tp)
}

// LogEnd returns the log end offset that a broker reported for tp.
func (a BrokerAnswers) LogEnd(broker int32, tp model.TopicPartition) (end int64, known bool) {
	log, found := a.Log(broker, tp)
	return log.End, found && log.End != Unknown
}

// FindLog returns the log that the broker reported for tp, if any.
func (b *BrokerAnswer) FindLog(tp model.TopicPartition) (log Log, found bool) {
	logs := b.Logs[tp.Topic]
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(l Log, partition int32) int {
		return cmp.Compare(l.Partition, partition)
	})
	if !found {
		return Log{}, false
	}
	return logs[i], true
}

// HasFailedDir reports whether the broker listed any of its log directories as failed.
func (b *BrokerAnswer) HasFailedDir() bool {
	return slices.ContainsFunc(b.Dirs, func(d LogDir) bool { return d.Failed })
}

// DeniesAll reports whether the broker responds, but its ACLs allow kstate nothing.
func (b *BrokerAnswer) DeniesAll() bool { return b.Contact == Answered && b.hasGapBecause(AllDenied) }

func (b *BrokerAnswer) hasGapBecause(why string) bool {
	return slices.ContainsFunc(b.Gaps, func(g Gap) bool { return g.Why == why })
}

// ConnectTimedOut reports whether kstate's attempt to connect to the broker timed out. Either a
// firewall is blocking a healthy broker, or the broker is hung and its listen backlog is full.
func (b *BrokerAnswer) ConnectTimedOut() bool { return b.Contact == Unreachable && b.Err == TimedOut }

// anyNamesOtherController reports whether any broker disagrees with ZooKeeper about which broker is
// the controller.
func (a BrokerAnswers) anyNamesOtherController() bool {
	return slices.ContainsFunc(a.IDs(), func(id int32) bool { return a.Brokers[id].OtherController != nil })
}
