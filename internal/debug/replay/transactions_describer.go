package replay

import (
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/zk/datadir"
	"kstate/model/znode"
)

// A describer describes ZooKeeper transactions and attributes them to brokers. A transaction names
// only its session, so a session is attributed to the broker that registered with it.
type describer struct {
	chroot          string // empty if none was given
	brokerBySession map[int64]int32
}

func newDescriber(chroot string) *describer {
	return &describer{chroot: chroot, brokerBySession: map[int64]int32{}}
}

// describe returns a description of the step's transaction, or nil if it is unrelated to the
// cluster under d.chroot.
func (d *describer) describe(step *datadir.Step) *Replayed {
	txn := step.Txn
	broker := d.findBroker(step)
	if d.chroot != "" && broker == nil && !d.touchesCluster(txn) {
		return nil
	}

	description := &Replayed{
		Zxid:    source.Hex(txn.Zxid),
		At:      txn.Time,
		Session: source.Hex(txn.Session),
		Broker:  broker,
		Cxid:    txn.Cxid,
		Type:    txn.Type.String(),
		Deleted: txn.Ephemeral,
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

func describeOps(ops []datadir.Op) []ReplayedOp {
	var described []ReplayedOp
	for i := range ops {
		op := ReplayedOp{Type: ops[i].Type.String(), Path: ops[i].Path}
		if ops[i].Type == datadir.Refused {
			op.Error = ops[i].Code.String()
		}
		described = append(described, op)
	}
	return described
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

// clusterPath strips the chroot from path and reports whether the znode belongs to the Kafka cluster.
// If no chroot was given, it returns the longest suffix that looks like a Kafka znode's path.
func (d *describer) clusterPath(path string) (string, bool) {
	if d.chroot != "" {
		return znode.StripChroot(d.chroot, path)
	}
	if _, belongsToZooKeeper := znode.StripChroot("/zookeeper", path); belongsToZooKeeper {
		return path, false
	}

	// Drop one leading element at a time: /a/b/controller, /b/controller, /controller.
	for suffix := path; suffix != ""; {
		if isKafkaZnode(znode.ParsePath(suffix).Kind) {
			return suffix, true
		}
		nextSlash := strings.IndexByte(suffix[1:], '/')
		if nextSlash < 0 {
			break
		}
		suffix = suffix[1+nextSlash:]
	}
	return path, false
}

// isKafkaZnode reports whether Kafka uses znodes of the given kind. The root doesn't count.
func isKafkaZnode(kind znode.Kind) bool { return kind > znode.RootKind }

// noteBrokerSession records which broker owns txn's session if txn is a broker registration. Calling
// it in a first pass allows even the session's earlier transactions to be attributed to that broker.
func (d *describer) noteBrokerSession(txn *datadir.Txn) {
	for i := range txn.Ops {
		op := &txn.Ops[i]
		if !op.Ephemeral || txn.Failed {
			continue
		}
		if id, ok := d.registeredBroker(op.Path); ok {
			d.brokerBySession[txn.Session] = id
		}
	}
}

// findBroker returns the ID of the broker that owns the step's session, or nil if it is unknown. It
// remembers any new owner that it finds.
func (d *describer) findBroker(step *datadir.Step) *int32 {
	session := step.Txn.Session
	if id, ok := d.brokerBySession[session]; ok {
		return new(id)
	}

	// A broker that registered before the logs begin shows up only in the tree.
	for _, path := range step.Before.Owned(session) {
		if id, ok := d.registeredBroker(path); ok {
			d.brokerBySession[session] = id
			return new(id)
		}
	}
	return nil
}

// registeredBroker returns the broker's ID if path is that of a broker registration.
func (d *describer) registeredBroker(path string) (id int32, ok bool) {
	path, _ = d.clusterPath(path)
	ref := znode.ParsePath(path)
	return ref.Broker, ref.Kind == znode.BrokerKind
}
