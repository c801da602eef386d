package model

import "slices"

// Absence describes a broker that isn't registered. One that is running must not be called down, because that
// invites the operator to start it.
func Absence(isRunning bool) string {
	if isRunning {
		return "not registered"
	}
	return "down"
}

// RunsUnregistered reports whether a broker is known to be running although it isn't registered. It is cut off
// from ZooKeeper, hangs, or has joined another cluster.
func (v *View) RunsUnregistered(id int32) bool {
	return slices.Contains(v.SeenRunning, id) && !v.IsLiveOrShuttingDown(id)
}

// Absence returns a description that is true of all the given brokers, none of which is registered.
func (v *View) Absence(ids ...int32) string {
	return Absence(slices.ContainsFunc(ids, v.RunsUnregistered))
}

// AbsenceOfAll returns a description that is true of every broker that isn't registered.
func (v *View) AbsenceOfAll() string { return v.Absence(v.SeenRunning...) }
