package model

var noView = &View{}

// Cluster is the View of the frame, or an empty one if it has none.
func (f *Frame) Cluster() *View {
	if f.View == nil {
		return noView
	}
	return f.View
}

// IsRegistered reports whether a broker is registered in ZooKeeper, which a held controller may not know yet.
func (f *Frame) IsRegistered(broker int32) bool {
	if f.Registered == nil {
		return f.Cluster().IsLiveOrShuttingDown(broker)
	}
	_, registered := f.Registered[broker]
	return registered
}

// Moment is the number of the record before which the frame is.
func (f *Frame) Moment() int {
	if f.Past != nil {
		return f.Past.Record
	}
	return f.History.End()
}

// OnStandby tells that kstate wants to be the controller and is not. Then it knows nothing about the
// cluster, and an empty list would look like an empty cluster.
func (f *Frame) OnStandby() bool { return f.Mode == ControlMode && !f.Controller.Self }

// Unaware tells that the frame shows the memory of a controller that has none: it is on standby, has
// resigned, or has not started yet.
func (f *Frame) Unaware() bool {
	return f.OnStandby() || !f.Mode.Beside() && !f.Controller.Self && f.Cluster().TopicCount == 0
}

// Plans tells whether a change needs a plan and a confirmation first, because the cluster is a real one.
func (m Mode) Plans() bool { return m == AdminMode || m == ControlMode }
