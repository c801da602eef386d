package replay

import (
	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model/znode"
)

// A describer converts ZooKeeper transactions to the form that "kstate replay" prints, and works out
// which broker made each one. A transaction names only its session, so the describer looks for the
// session that created each broker's ephemeral znode under /brokers/ids.
//
// Its input is a datadir.Step, which is a transaction together with ZooKeeper's state before it.
type describer struct {
	chroot          string // empty if none was given
	brokerBySession map[int64]int32
}

func newDescriber(chroot string) *describer {
	return &describer{chroot: chroot, brokerBySession: map[int64]int32{}}
}

// describe returns a description of the step's transaction, or nil if a chroot was given and the
// transaction involves neither the brokers nor the znodes of that cluster.
func (d *describer) describe(step *datadir.Step) *Transaction {
	txn := step.Txn
	broker := d.resolveBroker(step)
	isRelevant := d.chroot == "" || broker != nil || d.touchesCluster(txn)
	if !isRelevant {
		return nil
	}

	description := &Transaction{
		Zxid:    source.Hex(txn.Zxid),
		At:      txn.Time,
		Session: source.Hex(txn.Session),
		Broker:  broker,
		Cxid:    txn.Cxid,
		Type:    txn.Type.String(),
		Deleted: txn.Ephemeral, // set only if the session ends
		Failed:  txn.Failed,
		What:    d.summarize(step),
		Doubt:   string(txn.Doubt),
	}
	if txn.Type == datadir.Multi {
		description.Ops = describeOps(txn.Ops)
	} else if len(txn.Ops) == 1 {
		description.Path = txn.Ops[0].Path
	}
	return description
}

func describeOps(ops []datadir.Op) []TransactionOp {
	var described []TransactionOp
	for _, op := range ops {
		description := TransactionOp{Type: op.Type.String(), Path: op.Path}
		if op.Type == datadir.Refused {
			description.Error = op.Code.String()
		}
		described = append(described, description)
	}
	return described
}

// learnBrokerSession records which broker owns txn's session if txn is a broker registration. Calling
// it in a first pass allows even the session's earlier transactions to be attributed to that broker.
func (d *describer) learnBrokerSession(txn *datadir.Txn) {
	if txn.Failed {
		return
	}
	for _, op := range txn.Ops {
		if !op.Ephemeral {
			continue
		}
		if id, ok := d.registeredBroker(op.Path); ok {
			d.brokerBySession[txn.Session] = id
		}
	}
}

// resolveBroker returns the ID of the broker that owns the step's session, or nil if it is unknown.
// It caches the owner in d.brokerBySession.
func (d *describer) resolveBroker(step *datadir.Step) *int32 {
	session := step.Txn.Session
	if id, ok := d.brokerBySession[session]; ok {
		return new(id)
	}

	// A broker that registered before the logs begin shows up only among the session's ephemeral znodes.
	for _, path := range step.Before.Owned(session) {
		if id, ok := d.registeredBroker(path); ok {
			d.brokerBySession[session] = id
			return new(id)
		}
	}
	return nil
}

// registeredBroker returns the broker's ID if fullPath is that of a broker registration.
func (d *describer) registeredBroker(fullPath string) (id int32, ok bool) {
	path, _ := d.clusterPath(fullPath)
	ref := znode.ParsePath(path)
	return ref.Broker, ref.Kind == znode.BrokerKind
}

// touchesCluster reports whether txn involves any of the Kafka cluster's znodes.
func (d *describer) touchesCluster(txn *datadir.Txn) bool {
	for i := range txn.Ops {
		if _, ok := d.clusterPath(txn.Ops[i].Path); ok {
			return true
		}
	}
	for _, path := range txn.Ephemeral {
		if _, ok := d.clusterPath(path); ok {
			return true
		}
	}
	return false
}

// clusterPath strips the chroot from fullPath and reports whether the znode belongs to the Kafka cluster.
func (d *describer) clusterPath(fullPath string) (string, bool) {
	if d.chroot == "" {
		return stripUnknownChroot(fullPath)
	}
	return znode.StripChroot(d.chroot, fullPath)
}

// stripUnknownChroot returns the longest suffix of path that looks like a Kafka znode's path, such
// as "/controller" for "/a/b/controller". If there is none, it returns path and false.
func stripUnknownChroot(path string) (string, bool) {
	if _, belongsToZooKeeper := znode.StripChroot("/zookeeper", path); belongsToZooKeeper {
		return path, false
	}

	for i := range len(path) {
		startsElement := i == 0 || path[i] == '/'
		if startsElement && isKafkaZnode(znode.ParsePath(path[i:]).Kind) {
			return path[i:], true
		}
	}
	return path, false
}

// isKafkaZnode reports whether Kafka uses znodes of the given kind. The root doesn't count.
func isKafkaZnode(kind znode.Kind) bool { return kind != znode.UnknownKind && kind != znode.RootKind }
