package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A SyncStatus signals whether the caller's copy of the znodes is in sync with ZooKeeper.
type SyncStatus uint8

const (
	NoSyncStatus SyncStatus = iota // the Update describes a znode
	Synced                         // the copy is complete and current
	Lost                           // changes may be missed until the next Synced
)

// An Update is the shadow's input. The caller watches ZooKeeper and passes on each change as an
// Update, which carries either the current state of one znode or a SyncStatus.
type Update struct {
	SyncStatus SyncStatus
	Znode      model.Znode

	// Zxid is the zxid of the change. It is zero or negative if the znode was deleted and the
	// deletion's zxid is unknown.
	Zxid int64

	// Tree may accompany Synced. It holds all znodes, so that they need not be sent one by one.
	Tree *znodes.Tree

	// View holds the topics and brokers after this update, which saves decoding the znodes again.
	// It may be nil.
	View *model.View
}
