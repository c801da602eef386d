package replay

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/internal/zk/datadir"
	"kstate/model"
	"kstate/model/znode"
)

// This file summarizes a ZooKeeper transaction in one line. It splits the transaction into one
// znodeChange for each znode, and joins their descriptions. A datadir.Step holds the transaction
// together with ZooKeeper's state before it.

// maxChanges is how many changes of one transaction are described. A session can own thousands of
// znodes, and a topic can have thousands of partitions. The JSON output still lists all paths.
const maxChanges = 20

// summarize returns a human-readable description of the step's transaction, such as
// "session has expired; broker 2 is gone".
func (d *describer) summarize(step *datadir.Step) string {
	txn := step.Txn
	switch {
	case txn.Type == datadir.CreateSession:
		return fmt.Sprintf("session begins, timeout %d ms", txn.Timeout)
	case txn.Failed:
		return "refused, nothing changed: " + describeFailure(txn)
	}

	var clauses []string
	if txn.Type == datadir.CloseSession {
		clauses = append(clauses, describeSessionEnd(txn))
	}
	clauses = appendChangeClauses(clauses, d.changes(step))

	if len(clauses) == 0 {
		return "nothing changed"
	}
	return text.FirstOf(clauses, maxChanges, "; ")
}

// appendChangeClauses appends a description of each change to clauses. The changes that mean something
// to Kafka come first. Otherwise, the loss of a broker could be cut off behind the other znodes of
// its session.
func appendChangeClauses(clauses []string, changes []*znodeChange) []string {
	var generic []string
	for _, c := range changes {
		if clause := c.inKafkaTerms(); clause != "" {
			clauses = append(clauses, clause)
		} else {
			generic = append(generic, c.inZooKeeperTerms())
		}
	}
	return append(clauses, generic...)
}

func describeSessionEnd(txn *datadir.Txn) string {
	madeByServer := txn.Cxid == 0 // only a client numbers its requests
	if madeByServer {
		return "session has expired"
	}
	return "session is closed"
}

// describeFailure returns the error code of a failed transaction. For a multi transaction, it also
// says which operation failed.
func describeFailure(txn *datadir.Txn) string {
	if txn.Type != datadir.Multi {
		return txn.Code.String()
	}

	// ZooKeeper logs the operations before the failed one as refused too, but with the code OK.
	for i, op := range txn.Ops {
		if op.Type == datadir.Refused && op.Code != model.CodeOK {
			return fmt.Sprintf("%s in part %d of %d", op.Code, i+1, len(txn.Ops))
		}
	}
	return "one of its parts failed"
}

// changes returns the transaction's effect on each znode. Operations on the same znode are merged
// into one change, because Kafka often creates a znode and sets its data in a single transaction.
func (d *describer) changes(step *datadir.Step) []*znodeChange {
	var list []*znodeChange

	// changeFor returns the change to the znode at path, and adds it to list if it is new.
	changeFor := func(path string) *znodeChange {
		if i := slices.IndexFunc(list, func(c *znodeChange) bool { return c.fullPath == path }); i >= 0 {
			return list[i]
		}
		c := d.newChange(step, path)
		list = append(list, c)
		return c
	}

	for _, op := range step.Txn.Ops {
		switch op.Type {
		case datadir.Check:
			// A version check changes nothing.
		case datadir.Delete, datadir.DeleteContainer:
			changeFor(op.Path).deleted = true
		case datadir.SetACL:
			changeFor(op.Path).aclChanged = true
		case datadir.SetData, datadir.Reconfig:
			changeFor(op.Path).newData = op.Data
		default: // the various kinds of create
			c := changeFor(op.Path)
			c.created = true
			c.newData = op.Data
		}
	}

	// The end of a session deletes its ephemeral znodes.
	for _, path := range step.Txn.Ephemeral {
		changeFor(path).deleted = true
	}
	return list
}

// newChange returns a change to the znode at fullPath, with just the znode's old state filled in.
func (d *describer) newChange(step *datadir.Step, fullPath string) *znodeChange {
	path, _ := d.clusterPath(fullPath)
	c := &znodeChange{fullPath: fullPath, path: path, ref: znode.ParsePath(path)}

	// ZooKeeper's snapshots are fuzzy, so the tree may already contain this transaction's result.
	if node := step.Before.Tree.Find(fullPath); node != nil && node.Mzxid < step.Txn.Zxid {
		c.oldData = node.Data
	}
	return c
}
