package history

import "slices"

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
