package lab

import (
	"time"

	"kstate/internal/lab/broker"
	"kstate/internal/util/clock"
	"kstate/internal/zk/server"
	"kstate/model/command"
)

// Options configures a Lab. The zero value starts a ZooKeeper server with no brokers.
type Options struct {
	// Brokers is the number of brokers to start, with IDs from 1. If it is 0, only ZooKeeper runs.
	// With Znodes, any positive number starts the registered brokers instead.
	Brokers   int
	NoTopics  bool    // start without Topics or the default topics
	Spare     []int32 // additional brokers, which are created but not started
	NoBrokers []int32 // IDs that get no broker even if replicas are assigned to them

	// Znodes, if not nil, are loaded instead of creating topics. Simulated brokers replace the
	// registered ones and keep their IDs. If Brokers is 0, the znodes are served unchanged.
	Znodes []server.Znode
	// ClusterID applies unless the znodes contain one. The default is the constant ClusterID.
	ClusterID string
	// Listener is the name of the controller's listener when Znodes is set. The default is a name
	// that all the brokers have.
	Listener string

	Port     int           // the ZooKeeper server's port, or 0 for any free one
	TickTime time.Duration // the ZooKeeper server's tick; the default is 2 s
	DataDir  string        // where the ZooKeeper server keeps its log, or "" to use only memory

	// RiskyTopic names the default topic that allows unclean elections. The default is "unclean".
	RiskyTopic string
	// Wipe deletes what the data directory or the host already holds.
	Wipe bool

	// OnBrokerEvent, if not nil, is called for each event of a simulated broker.
	OnBrokerEvent func(broker.Event)
	// Log, if not nil, is called when the ZooKeeper server can't save its data or has lost some. It
	// must not block.
	Log func(string)

	// Topics are created at the start. If it is nil, the default topics are created.
	Topics []command.CreateTopic
	// Records is how many records each partition of those topics starts with.
	Records int64

	// Setup, if not nil, may change a broker's settings before the broker is created.
	Setup func(id int32, s *broker.Settings)
	// SessionTimeout is the brokers' ZooKeeper session timeout. The default is two ticks.
	SessionTimeout time.Duration
	// BuryAfter is how long a killed broker's session stays alive, or 0 to let it time out.
	BuryAfter time.Duration

	// Clock measures all of the lab's times, and must be shared with its controller. If it is nil,
	// the lab creates one.
	Clock *clock.Clock
	// Seed makes the lab's random choices repeatable: topic IDs, and how long followers take to
	// catch up. If it is 0, the choices differ each time.
	Seed uint64

	// Host, if not nil, replaces the embedded server, so Znodes, Port and DataDir must not be set.
	// The caller closes it.
	Host *Host
}

// brokerSessionTicks is the default session timeout of simulated brokers. It is the shortest that the
// server allows, so that a killed broker is noticed soon.
const brokerSessionTicks = 2

// ClusterID is the default of Options.ClusterID.
const ClusterID = "a3N0YXRlLWxhYi1jbHVzdA"
