package migrate

import (
	"fmt"
	"time"

	"kstate/internal/config"
	"kstate/model"
)

// This file lists the situations that kstate can tell apart, as a product of the tables below. Some
// combinations can't occur, and the planner must keep its rules there too.

var znodeCases = map[string]moment{
	"no migration":      {owner: zkController},
	"waiting":           {owner: zkController, migration: migrationInitial},
	"left behind":       {owner: zkController, migration: migrationCopied},
	"unreadable":        {owner: zkController, migration: "{"},
	"claimed":           {owner: kraftLeader, migration: migrationInitial},
	"copying":           {owner: kraftLeader, migration: migrationCopying},
	"copied":            {owner: kraftLeader, migration: migrationCopied},
	"dual-write":        {owner: kraftLeader, migration: migrationCopied, dualWrite: true},
	"/migration erased": {owner: kraftLeader},
}

// quorumCases change a quorum of three that respond and have the flag, and of which the first is active.
var quorumCases = map[string]func(q *Quorum){
	"healthy":      func(*Quorum) {},
	"no addresses": func(q *Quorum) { *q = Quorum{} },
	"one down":     func(q *Quorum) { stopController(q, 2) },
	"two down":     func(q *Quorum) { stopController(q, 0, 1); q.Leaderless = true },
	"all down":     func(q *Quorum) { stopController(q, 0, 1, 2) },
	"no leader":    func(q *Quorum) { depose(q); q.Leaderless = true },

	"standby lacks flag":           func(q *Quorum) { q.Controllers[1].Flag = new(false) },
	"standby lacks flag, one down": func(q *Quorum) { q.Controllers[1].Flag = new(false); stopController(q, 2) },
	"leader lacks flag":            func(q *Quorum) { q.Controllers[0].Flag = new(false) },
	"all lack flag": func(q *Quorum) {
		for i := range q.Controllers {
			q.Controllers[i].Flag = new(false)
		}
	},

	"standby refuses login": func(q *Quorum) { q.Controllers[1].Contact = Refused },
	"all refuse login": func(q *Quorum) {
		depose(q)
		for i := range q.Controllers {
			q.Controllers[i].Contact = Refused
		}
	},
	"another cluster":  func(q *Quorum) { q.Controllers[0].foreignClusterID = "theirs" },
	"another protocol": func(q *Quorum) { q.Controllers[0].metadataVersion = model.IBP_3_6_IV2 },
}

func depose(q *Quorum) {
	q.Leader = nil
	q.Controllers[0].Active = false
}

func stopController(q *Quorum, indexes ...int) {
	for _, i := range indexes {
		if q.Controllers[i].Active {
			depose(q)
		}
		q.Controllers[i].Contact = NoAnswer
		q.Controllers[i].Flag = nil
	}
}

// logCases are what the leader's metadata log shows.
var logCases = map[string]Leader{
	"unreadable":           {Epoch: 4, Brokers: []int32{1, 2}},
	"empty":                {Epoch: 1, Brokers: []int32{1, 2}, Copied: new(false)},
	"empty, not copied":    {Epoch: 4, Copied: new(false)},
	"created without flag": {Epoch: 1, Brokers: []int32{1, 2}, Copied: new(false), CreatedWithoutFlag: new(true)},
	"holds the cluster":    {Epoch: 5, Brokers: []int32{1, 2}, Copied: new(true), Finalized: new(false)},
	"finalized":            {Epoch: 5, Brokers: []int32{1, 2}, Copied: new(true), Finalized: new(true)},
}

var brokerCases = map[string]Node{
	"zookeeper":           {Mode: ZooKeeperMode, MetadataSync: SyncConfirmed},
	"hybrid":              {Mode: HybridMode, MetadataSync: SyncConfirmed},
	"hybrid, unconfirmed": {Mode: HybridMode, MetadataSync: SyncUnconfirmed},
	"hybrid, cut off":     {Mode: HybridMode, MetadataSync: SyncOutdated},
	"hybrid, 3.8":         {Mode: HybridMode, MetadataSync: SyncConfirmed, Settings: map[string]string{config.Protocol: "3.8"}},
	"kraft":               {Mode: KRaftMode, Offset: writtenOffset},
	"down":                {Mode: Down},
	"silent":              {Mode: Down, Silent: true},
}

// allSituations yields a name and an observation for each combination.
func allSituations(yield func(string, Observation) bool) {
	for znodes, m := range znodeCases {
		for _, age := range []time.Duration{time.Second, pastAllTimeouts} {
			cluster := m.withAge(age).cluster()
			for quorumName, quorum := range allQuorums {
				for brokers, nodes := range allBrokerPairs {
					seen := Observation{Cluster: cluster, Nodes: nodes, Quorum: quorum}
					if age == pastAllTimeouts {
						seen.suspectedEarlier = []Danger{Stalled, MetadataUndelivered}
					}
					if nodes == nil && len(quorum.Controllers) > 0 {
						continue // only the brokers' client can query controllers
					}
					if !yield(fmt.Sprintf("%s for %v; controllers: %s; brokers: %s", znodes, age, quorumName, brokers), seen) {
						return
					}
				}
			}
		}
	}
}

func allQuorums(yield func(string, Quorum) bool) {
	for name, change := range quorumCases {
		for log, leader := range logCases {
			leader.ID = firstControllerID
			q := Quorum{Leader: &leader}
			for id := int32(firstControllerID); id < firstControllerID+3; id++ {
				q.Controllers = append(q.Controllers, Controller{ID: id, Contact: Answered, Flag: new(true)})
			}
			q.Controllers[0].Active = true
			q.Controllers[0].metadataVersion = model.IBP_3_9_IV0
			change(&q)

			isDuplicate := q.Leader == nil && log != "unreadable"
			if !isDuplicate && !yield(name+", log "+log, q) {
				return
			}
		}
	}
}

func allBrokerPairs(yield func(string, map[int32]*Node) bool) {
	if !yield("not queried", nil) {
		return
	}
	withProtocol := func(n Node) *Node {
		if n.Settings == nil && n.Mode != Down {
			n.Settings = map[string]string{config.Protocol: "3.9"}
		}
		return &n
	}
	for firstName, first := range brokerCases {
		for secondName, second := range brokerCases {
			if firstName > secondName {
				continue // the same as with the brokers swapped
			}
			if !yield(firstName+" and "+secondName, map[int32]*Node{1: withProtocol(first), 2: withProtocol(second)}) {
				return
			}
		}
	}
}
