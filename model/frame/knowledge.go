package frame

import (
	"kstate/model"
	"kstate/model/history"
)

// This file answers questions about a Frame: which time it shows, and what it knows of the cluster.

// emptyView stands in for a missing View. It is shared and must not be modified.
var emptyView = &model.View{}

// Cluster returns f.View, or an empty View if f.View is nil.
func (f *Frame) Cluster() *model.View {
	if f.View == nil {
		return emptyView
	}
	return f.View
}

// IsRegistered reports whether the given broker is currently registered in ZooKeeper. The result
// includes any changes that a paused controller has yet to notice.
func (f *Frame) IsRegistered(broker int32) bool {
	// f.Registered is set only if ZooKeeper's list of brokers is newer than the controller's.
	if f.Pause.Registered == nil {
		return f.Cluster().IsLiveOrShuttingDown(broker)
	}
	_, registered := f.Pause.Registered[broker]
	return registered
}

// Present returns the frame for the present. This is f itself unless f shows a past moment.
func (f *Frame) Present() *Frame {
	if f.Past != nil {
		return f.Past.Present
	}
	return f
}

// NextRecord returns the number of the first history record after the state shown in f.
func (f *Frame) NextRecord() int {
	if f.Past != nil {
		return f.Past.Record
	}
	return f.History.End()
}

// OnStandby reports whether kstate is in control mode but isn't the active controller. A standby
// has no cluster state, so callers must not present its empty view as an empty cluster.
func (f *Frame) OnStandby() bool { return f.Mode == ControlMode && !f.Controller.Self }

// HasNoControllerState reports whether the frame's controller has no in-memory state to show. This is the case
// if it is on standby, has resigned or hasn't started yet.
func (f *Frame) HasNoControllerState() bool {
	if f.OnStandby() {
		return true
	}
	showsOwnController := !f.Mode.Observes()
	return showsOwnController && !f.Controller.Self && f.Cluster().TopicCount == 0
}

// AsObserved returns a copy of f that shows the cluster as the znodes describe it, as observe mode
// would. The znodes' state comes from the background analysis in f.Attention. If f has controller
// state to show, or the analysis is missing or unreliable, AsObserved returns f itself.
func (f *Frame) AsObserved() *Frame {
	analysis := f.Attention
	isReliable := analysis != nil && analysis.View != nil && analysis.Unknown == ""
	if !f.HasNoControllerState() || !isReliable {
		return f
	}

	observed := *f
	observed.Mode = ObserveMode
	observed.View = analysis.View
	observed.Brokers = history.BrokerStatuses(analysis.View)
	return &observed
}
