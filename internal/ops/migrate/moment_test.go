package migrate

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A moment describes a migration with brokers 1 and 2 and controllers 3001 to 3003, some time after
// its znodes were last written. For example, a copy that hasn't advanced for a minute is:
//
//	moment{owner: kraftLeader, migration: migrationCopying, age: time.Minute, modes: bothHybrid}
type moment struct {
	// What ZooKeeper shows.
	owner     int32         // of /controller: zkController or kraftLeader
	migration string        // the data of /migration, or "" if it doesn't exist
	age       time.Duration // the time since the znodes were written
	dualWrite bool          // kstate has seen the KRaft controller write to ZooKeeper

	// What the nodes respond.
	leader       *Leader      // nil if no node names one
	modes        [2]Mode      // of brokers 1 and 2
	metadataSync MetadataSync // of both brokers
	contact      Contact      // with each controller; empty if their addresses aren't known
}

// The owners of /controller.
const (
	zkController = 1
	kraftLeader  = 3001
)

// The data of /migration before, during and after the copy.
const (
	migrationInitial = `{"version":0,"kraft_controller_id":-1,"kraft_controller_epoch":-1,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`
	migrationCopying = `{"version":0,"kraft_controller_id":3001,"kraft_controller_epoch":4,"kraft_metadata_offset":-1,"kraft_metadata_epoch":-1}`
	migrationCopied  = `{"version":0,"kraft_controller_id":3001,"kraft_controller_epoch":4,"kraft_metadata_offset":100,"kraft_metadata_epoch":4}`
)

// When the znodes were written.
const (
	takeoverMillis = 1_700_000_000_000
	takeoverZxid   = 50
)

var bothHybrid = [2]Mode{HybridMode, HybridMode}

// healthyDualWrite returns a moment at which the copy is long done, and all is well. Controller 3001 is
// active, all controllers respond, and both brokers are in hybrid mode and receive metadata.
func healthyDualWrite() moment {
	return moment{
		owner:        kraftLeader,
		migration:    migrationCopied,
		age:          pastAllTimeouts,
		dualWrite:    true,
		leader:       &Leader{ID: 3001, Epoch: 4, Brokers: []int32{1, 2}},
		modes:        bothHybrid,
		metadataSync: SyncConfirmed,
		contact:      Answered,
	}
}

// afterLastWrite returns a moment long after the copy, at which no controller writes to ZooKeeper, and
// no node names an active one. Both brokers are in hybrid mode.
func afterLastWrite(controllers Contact) moment {
	return moment{owner: kraftLeader, migration: migrationCopied, age: pastAllTimeouts, modes: bothHybrid, contact: controllers}
}

// pastAllTimeouts is longer than kstate allows for any step of this small migration.
const pastAllTimeouts = 100 * time.Second

// These methods return a changed copy of a moment.

func (m moment) withAge(age time.Duration) moment {
	m.age = age
	return m
}

func (m moment) withBrokerModes(broker1, broker2 Mode) moment {
	m.modes = [2]Mode{broker1, broker2}
	return m
}

func (m moment) withMetadataSync(sync MetadataSync) moment {
	m.metadataSync = sync
	return m
}

// observation returns what kstate observes at this moment.
func (m moment) observation() Observation {
	seen := Observation{Cluster: m.cluster(), Nodes: map[int32]*Node{}, Quorum: Quorum{Leader: m.leader}}
	const brokerOffset = 200 // in the metadata log; past the offset in migrationCopied
	for i, mode := range m.modes {
		brokerID := int32(i + 1)
		seen.Nodes[brokerID] = &Node{Mode: mode, MetadataSync: m.metadataSync, Offset: brokerOffset}
	}

	if controllersUnknown := m.contact == ""; controllersUnknown {
		return seen
	}

	for _, id := range []int32{3001, 3002, 3003} {
		isLeader := m.leader != nil && m.leader.ID == id
		controller := Controller{ID: id, Contact: m.contact, Active: isLeader}
		if m.contact == Answered {
			controller.Flag = new(withFlag)
		}
		seen.Quorum.Controllers = append(seen.Quorum.Controllers, controller)
	}
	return seen
}

// cluster returns the state of ZooKeeper at this moment.
func (m moment) cluster() *state.Cluster {
	cluster := state.NewCluster(state.DefaultConfig())
	put := func(path, data string) {
		stat := model.Stat{Ctime: takeoverMillis, Mtime: takeoverMillis, Mzxid: takeoverZxid, EphemeralOwner: 1}
		cluster.Apply(model.Znode{Path: path, Data: []byte(data), Stat: stat})
	}

	kraftEpoch := -1 // none
	if m.owner == kraftLeader {
		kraftEpoch = 4 // as in migrationCopying and migrationCopied
	}
	put("/controller", fmt.Sprintf(`{"version":2,"brokerid":%d,"timestamp":"1","kraftControllerEpoch":%d}`, m.owner, kraftEpoch))
	put("/controller_epoch", "7")
	if m.migration != "" {
		put("/migration", m.migration)
	}

	cluster.SetDualWrite(m.dualWrite)
	const supervised = false
	cluster.Tick(takeoverMillis+m.age.Milliseconds(), state.DefaultTimeouts, supervised)
	return cluster
}
