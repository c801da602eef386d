package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// The tree is the tracker's private copy of the znodes. The engine (its copy of the controller) reads
// the tree in place of ZooKeeper, so changes to the tree fire the engine's watches.

// applyToTree applies c to the tracker's znode tree and fires the engine's watches.
func (tr *tracker) applyToTree(c Update) {
	path := c.Znode.Path
	delete(tr.run.hiddenPaths, path)
	delete(tr.guessedPaths, path)

	if c.Znode.Missing {
		removed := tr.tree.Remove(path)
		if removed != nil {
			tr.fireWatch(path, model.NodeDeleted)
			tr.fireWatch(znode.ParentPath(path), model.NodeChildrenChanged)
		}
		return
	}

	oldCzxid := tr.treeCzxid(path)
	existed := oldCzxid != 0
	if existed && oldCzxid == c.Znode.Stat.Czxid {
		tr.tree.Apply(&c.Znode)
		tr.fireWatch(path, model.NodeDataChanged)
		return
	}

	if existed { // the znode was deleted and created again
		tr.tree.Remove(path)
		tr.fireWatch(path, model.NodeDeleted)
	}
	tr.tree.Apply(&c.Znode)
	tr.fireWatch(path, model.NodeCreated)
	tr.fireWatch(znode.ParentPath(path), model.NodeChildrenChanged)
}

// fireWatch notifies the engine of a change to path if it has a watch there.
func (tr *tracker) fireWatch(path string, kind model.WatchKind) {
	if !tr.run.isRunning() {
		return
	}
	fired := tr.run.watches.Fire(tr.tree.Gen(), path, kind)
	if fired {
		tr.sendInput(&model.WatchFired{Path: path, Kind: kind})
	}
}

func (tr *tracker) watch(op *model.Op) { tr.run.watches.Add(tr.tree.Gen(), op.Path, op.Kind) }

// treeCzxid returns the creation zxid of the znode at path in the tracker's tree. It returns 0 if
// the znode isn't there, or if only its children have been seen so far.
func (tr *tracker) treeCzxid(path string) int64 {
	if node := tr.tree.Find(path); node != nil {
		return node.Czxid
	}
	return 0
}

// statOf returns a Stat for node containing only the fields that the controller uses.
func statOf(node *znodes.Node) model.Stat {
	return model.Stat{
		Czxid:          node.Czxid,
		Mzxid:          node.Mzxid,
		Version:        node.Version,
		EphemeralOwner: node.Owner,
		NumChildren:    int32(node.Len()),
	}
}

// znodeData returns the data of the znode at path in the tracker's tree, or nil if it doesn't exist.
func (tr *tracker) znodeData(path string) []byte {
	if node := tr.tree.Find(path); node != nil {
		return node.Data
	}
	return nil
}

// controller returns the controller's broker ID and epoch according to the tree. ok is false if
// there is no controller.
func (tr *tracker) controller() (id, epoch int32, ok bool) {
	controllerNode := tr.tree.Find(znode.ControllerPath)
	epochNode := tr.tree.Find(znode.ControllerEpochPath)
	if controllerNode == nil || epochNode == nil {
		return 0, 0, false
	}
	// A /controller that is not ephemeral is a leftover, or belongs to KRaft.
	if controllerNode.Owner == 0 {
		return 0, 0, false
	}

	id, present, err := znode.DecodeController(znode.ControllerPath, controllerNode.Data)
	if err != nil || !present || id < 0 {
		return 0, 0, false
	}
	epoch, err = znode.DecodeControllerEpoch(znode.ControllerEpochPath, epochNode.Data)
	return id, epoch, err == nil
}
