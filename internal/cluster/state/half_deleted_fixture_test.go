package state

import (
	"kstate/model"
	"kstate/model/znode"
)

// A topic is half deleted if its deletion marker was removed after the brokers had been told to delete
// its logs. This file has a snapshot of that situation, and the changes that tests make to it:
//
//	snap := snapshotAfter(newHalfDeletedSnapshot(), forgetAnswers, stopBroker(2))

// newHalfDeletedSnapshot returns a cluster without a controller, in which the topic t is half deleted:
//
//   - t-0 is on brokers 1 to 3. It has no leader, and only broker 2 is in its ISR.
//   - t-1 is on broker 3 alone, and has no leader.
//   - Broker 3 is down. Brokers 1 and 2 report that they have no logs.
func newHalfDeletedSnapshot() *Snapshot {
	const assignment = `{"version":1,"partitions":{"0":[1,2,3],"1":[3]}}`
	snap := snapshotAfter(NewSnapshot(""), startBroker(1), startBroker(2))
	snap.Apply(model.Znode{Path: znode.DeleteTopicsPath, Data: []byte{}})
	snap.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(assignment)})
	snap.Apply(stateZnode{partition: 0, leader: model.NoLeader, isr: []int32{2}}.encode())
	snap.Apply(stateZnode{partition: 1, leader: model.NoLeader, isr: []int32{3}}.encode())

	snap.Brokers.Brokers = map[int32]*BrokerAnswer{}
	for _, broker := range ClusterOf(snap).View().Brokers() {
		snap.Brokers.Brokers[broker.ID] = &BrokerAnswer{Epoch: broker.Epoch, Contact: Answered, Logs: map[string][]Log{}}
	}
	return snap
}

// A snapshotChange is one change to a half-deleted snapshot.
type snapshotChange = func(*Snapshot)

// snapshotAfter returns a fork of snap with the changes applied.
func snapshotAfter(snap *Snapshot, changes ...snapshotChange) *Snapshot {
	snap = snap.Fork()
	for _, change := range changes {
		change(snap)
	}
	return snap
}

func addMarker(snap *Snapshot) { snap.Apply(model.Znode{Path: znode.DeleteTopicPath("t")}) }

func removeMarker(snap *Snapshot) { snap.Znodes.Remove(znode.DeleteTopicPath("t")) }

// forgetAnswers leaves only the znodes, as if the brokers had not been queried.
func forgetAnswers(snap *Snapshot) { snap.Brokers = BrokerAnswers{} }

func startBroker(id int32) snapshotChange {
	const registration = `{"version":1,"jmx_port":-1,"host":"h","port":1}`
	return func(snap *Snapshot) {
		snap.Apply(model.Znode{Path: znode.BrokerIDPath(id), Data: []byte(registration)})
	}
}

func stopBroker(id int32) snapshotChange {
	return func(snap *Snapshot) { snap.Znodes.Remove(znode.BrokerIDPath(id)) }
}

// electInEpoch makes broker 1 the controller. The epoch also serves as the time of the election.
func electInEpoch(epoch int32) snapshotChange { return electInEpochAt(epoch, int64(epoch)) }

func electInEpochAt(epoch int32, unixMillis int64) snapshotChange {
	return func(snap *Snapshot) {
		stat := model.Stat{EphemeralOwner: 1, Ctime: unixMillis}
		snap.Apply(model.Znode{Path: znode.ControllerPath, Data: encodeController(1, unixMillis), Stat: stat})
		snap.Apply(model.Znode{Path: znode.ControllerEpochPath, Data: znode.EncodeControllerEpoch(epoch)})
	}
}

// writeState writes a partition's state. Its timestamp is later than the brokers' registrations, so
// that they don't appear to have restarted since.
func writeState(state stateZnode) snapshotChange {
	z := state.encode()
	z.Stat.Mtime = 1000
	return func(snap *Snapshot) { snap.Apply(z) }
}
