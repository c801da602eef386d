package model

import (
	"slices"

	"kstate/internal/util/cow"
)

// A History stores a Moment, which is a snapshot of the cluster, for many of its records. Little
// changes from one to the next, so it saves memory by letting them share their unchanged parts.

// reuseUnchanged replaces each part of m that hasn't changed with the previous Moment's copy.
func (m *Moment) reuseUnchanged(previous *Moment) {
	if m.View.IsUnchangedFrom(previous.View) {
		m.View = previous.View
	}
	if slices.EqualFunc(m.Brokers, previous.Brokers, BrokerStatus.isUnchangedFrom) {
		m.Brokers = previous.Brokers
	}
	if slices.Equal(m.Channels, previous.Channels) {
		m.Channels = previous.Channels
	}
	if slices.Equal(m.Settings, previous.Settings) {
		m.Settings = previous.Settings
	}
}

// isUnchangedFrom reports whether b equals old. It compares Lost and BrokenBy only by length.
func (b BrokerStatus) isUnchangedFrom(old BrokerStatus) bool {
	return b.ID == old.ID &&
		b.Epoch == old.Epoch &&
		b.State == old.State &&
		b.Leads == old.Leads &&
		b.Replicas == old.Replicas &&
		b.Behavior == old.Behavior &&
		slices.Equal(b.Endpoints, old.Endpoints) &&
		len(b.Lost) == len(old.Lost) &&
		len(b.BrokenBy) == len(old.BrokenBy)
}

// IsUnchangedFrom reports whether nothing was modified between the frozen views old and v. It mostly
// checks that the two share their storage. It skips the counts, which follow from the topics.
func (v *View) IsUnchangedFrom(old *View) bool {
	sameController := v.Epoch == old.Epoch && v.EpochZkVersion == old.EpochZkVersion && v.KRaft == old.KRaft
	sameTopics := cow.Shares(&v.topics, &old.topics) && v.editCount == old.editCount
	sameDeletions := cow.Shares(&v.TopicsToBeDeleted.names, &old.TopicsToBeDeleted.names) &&
		cow.Shares(&v.TopicsWithDeletionStarted.names, &old.TopicsWithDeletionStarted.names) &&
		cow.Shares(&v.ineligibleReasons, &old.ineligibleReasons)
	sameBrokers := cow.SharesSlice(v.brokers, old.brokers) && slices.Equal(v.shuttingDown, old.shuttingDown)

	return sameController && sameTopics && sameDeletions && sameBrokers
}

// CopiedBytes returns the approximate number of bytes that all the edits up to v have copied.
func (v *View) CopiedBytes() int64 { return v.copiedBytes }
