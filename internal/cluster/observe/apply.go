package observe

import (
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// This file handles the znode changes that ZooKeeper reports. The Observer stores them in two forms:
// as raw znodes (o.tree) and decoded (o.cluster). It also passes them to the shadow, a read-only
// controller that infers the real controller's steps from them.
//
// What happens to a change depends on the state of the connection:
//
//   - During the initial read, it is stored without being reported (loadZnode).
//   - While the znodes are up to date, it is stored, added to the history and reported (applyZnode).
//   - After the status zkwatch.Lost, it is set aside. Such an outage is also called a gap.
//
// The status zkwatch.Synced means that all znodes have been read. It ends the initial read or the
// gap, and the changes that were set aside are then applied together (handleSynced).

// apply processes a batch of znode changes and sync statuses, oldest first.
func (o *Observer) apply(changes []zkwatch.Change) {
	now := time.Now().UnixMilli()
	o.out.markDirty()
	o.brokers = nil // drop the cached list, so that the next frame rebuilds it

	var forShadow []shadow.Update
	for i := range changes {
		switch c := &changes[i]; c.SyncStatus {
		case zkwatch.Synced:
			o.handleSynced(now)
			forShadow = append(forShadow, shadow.Update{SyncStatus: shadow.Synced, Tree: new(o.tree.Fork())})
		case zkwatch.Lost:
			o.beginGap(now, c.Err)
			forShadow = append(forShadow, shadow.Update{SyncStatus: shadow.Lost})
		default:
			if sendToShadow := o.handleChange(c, now); sendToShadow {
				forShadow = append(forShadow, shadow.Update{Znode: c.Znode(), Zxid: c.Zxid})
			}
		}
	}

	// The decoded view saves the shadow from decoding the same znodes again.
	if len(forShadow) > 0 && !o.conn.isLost() {
		forShadow[len(forShadow)-1].View = o.cluster.Freeze()
	}
	o.shadowLink.shadow.Feed(forShadow)
}

// handleChange processes one znode change and reports whether the shadow needs it. The shadow doesn't
// need those from the initial read or a gap, because it gets the whole tree with the Synced update.
func (o *Observer) handleChange(c *zkwatch.Change, now int64) (sendToShadow bool) {
	o.out.sawZxid(max(c.Zxid, c.Stat.Mzxid))

	// A new KRaft controller may be about to replace a deleted /controller, so that deletion is held
	// back for a while. The next change to the znode supersedes it.
	if o.mustDelay(c) {
		o.delayedControllerDeletion = &delayedChange{change: *c, since: time.Now()}
		return false
	}
	if c.Path == znode.ControllerPath {
		o.delayedControllerDeletion = nil
	}

	switch {
	case !o.conn.isLoaded():
		o.loadZnode(c, now)
		return false
	case o.conn.isLost():
		o.conn.outage.missed = append(o.conn.outage.missed, *c)
		return false
	default:
		o.applyZnode(c, now)
		return true
	}
}

// handleSynced is called once all znodes have been read, either at startup or after a reconnect.
func (o *Observer) handleSynced(now int64) {
	o.loadProgress.Store(nil)

	atStartup := !o.conn.isLoaded()
	if atStartup {
		o.reportInitialZnodeErrors(now)
	}
	if o.conn.isLost() {
		o.endGap(now)
	}
	o.conn.noteSynced(&o.out, now)

	// Reset the warning about missing or unreadable znodes, so that it reappears at once if it still applies.
	o.alarm = alarm{}

	if atStartup {
		o.deletions.followExisting(now)
	}

	// Restart the timing of the controller's pending work, which kstate could not watch.
	o.cluster.Interrupt()
	o.controller.reportChange(&o.out, o.cluster, now)

	// Stop marking events as having happened at some point during the gap (see endGap).
	o.out.gapSince = 0
}

// loadZnode stores a znode from the initial read without reporting it as a change.
func (o *Observer) loadZnode(c *zkwatch.Change, now int64) {
	z := c.Znode()
	ref := znode.ParsePath(c.Path)
	if ref.Kind == znode.TopicKind && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	if ref.Kind == znode.MigrationKind {
		o.trackMigrationZnode(&z, time.UnixMilli(now))
	}

	o.cluster.Apply(z)
	o.tree.ApplyWatched(&z, o.conn.isCurrent())
}

// applyZnode records, stores and reports a znode change that occurs after the initial read.
func (o *Observer) applyZnode(c *zkwatch.Change, now int64) {
	z := c.Znode()
	ref := znode.ParsePath(c.Path)

	// A KRaft controller writes /migration twice a second. Such a heartbeat stays out of the history,
	// which it would flood, and out of the tree, where each change causes a new diagnosis.
	if ref.Kind == znode.MigrationKind {
		heartbeat := o.trackMigrationZnode(&z, time.UnixMilli(now))
		if heartbeat {
			o.cluster.Apply(z)
			return
		}
	}

	// Compare the new znode with the cluster before storing it, while the old state is still there.
	if ref.Kind == znode.TopicKind && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	o.recordChange(c, now)
	o.emitUncleanElection(&z, now)
	o.updateChangeTrackers(&z, now)

	// A different czxid, the transaction that created the znode, means a new topic.
	topicCreated := ref.Kind == znode.TopicKind && !z.Missing && z.Stat.Czxid != o.cluster.TopicCzxid(ref.Topic)
	oldError, hadError := o.cluster.ZnodeError(c.Path)
	wasInvalid := hadError && !oldError.ReadFailed

	o.cluster.Apply(z)
	o.tree.ApplyWatched(&z, o.conn.isCurrent())
	o.recorder.noteClusterChanged()

	// Report the change and its consequences.
	o.emitZnode(&z, ref, now)
	if ref.Kind == znode.ControllerKind || ref.Kind == znode.ControllerEpochKind {
		o.controller.checkCrashLoop(&o.out, o.cluster, now)
		o.controller.reportChange(&o.out, o.cluster, now)
	}
	o.deletions.noteChange(ref, z.Missing, now)
	if topicCreated {
		o.emitRecreatedTopic(ref.Topic, now)
	}
	o.reportReadability(&z, wasInvalid, now)
}

// updateChangeTrackers passes a changed znode to the trackers whose results the diagnosis uses. It
// must be called before z is stored in the cluster.
func (o *Observer) updateChangeTrackers(z *model.Znode, now int64) {
	o.flaps.NoteZnode(o.cluster, z, now) // counts broker registrations and exits from the ISR
	if o.conn.isCurrent() {
		o.changeRecorder.NoteZnode(o.cluster, z, now)
		o.cluster.SetObservedChanges(o.changeRecorder.ObservedChanges)
	}
}

// recordChange adds a znode change to the history, including the old and new data so that the
// operator can compare them.
func (o *Observer) recordChange(c *zkwatch.Change, now int64) {
	z := c.Znode()
	old := o.tree.Znode(c.Path)

	// Moving the leaders off a broker reorders many replica lists. A note before the first such change
	// lets the log show them as one event. If this kstate is moving the leaders itself, it has written
	// that note already.
	isMovingLeaders := o.admin.leaderMove != nil
	if !isMovingLeaders && !o.conn.isLost() {
		note := o.reorders.Note(c.Path, old.Data, z.Data, now)
		o.remark(note)
	}

	r := history.Record{At: now, Input: &model.ZnodeSeen{
		Path:    c.Path,
		Version: c.Stat.Version,
		Gone:    c.Deleted,
		Zxid:    c.Zxid,
		Missed:  o.conn.isLost(),
	}}
	r.Keep(old, z)
	o.record(r)
}
