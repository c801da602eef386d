package observe

// This file handles the znode changes that ZooKeeper reports. Each goes into the raw tree (o.tree)
// and the decoded cluster (o.cluster), and on to the shadow, a read-only controller that infers the
// real controller's steps from them.

import (
	"time"

	"kstate/internal/cluster/shadow"
	"kstate/model"
	"kstate/zkwatch"
)

// apply processes a batch of znode changes, oldest first. The batch may also contain markers. A
// zkwatch.Lost marker means that the connection broke, and zkwatch.Synced means that all znodes
// have been read.
func (o *Observer) apply(changes []zkwatch.Change) {
	now := time.Now().UnixMilli()
	o.out.markDirty()
	o.brokers = nil // the next frame lists them anew

	var forShadow []shadow.Update
	for i := range changes {
		c := &changes[i]
		switch c.Mark {
		case zkwatch.Synced:
			o.handleSynced(now)
			forShadow = append(forShadow, shadow.Update{Mark: shadow.Synced, Tree: new(o.tree.Fork())})
			continue
		case zkwatch.Lost:
			forShadow = append(forShadow, shadow.Update{Mark: shadow.Lost})
			o.beginGap(now, c.Err)
			continue
		}
		o.out.sawZxid(max(c.Zxid, c.Stat.Mzxid))

		// A deletion of /controller may have to wait for the next change to that znode.
		if o.mustDelay(c) {
			o.delayedControllerDeletion = &delayedChange{change: *c, since: time.Now()}
			continue
		}
		if c.Path == model.ControllerPath {
			o.delayedControllerDeletion = nil
		}

		// In the first two cases, the shadow gets the whole tree with the next Synced marker.
		switch {
		case !o.conn.isLoaded():
			o.loadZnode(c, now)
		case o.conn.isLost():
			o.conn.outage.missed = append(o.conn.outage.missed, *c)
		default:
			o.applyZnode(c, now)
			forShadow = append(forShadow, shadow.Update{Znode: c.Znode(), Zxid: c.Zxid})
		}
	}

	// The decoded view saves the shadow from decoding the same znodes again.
	if len(forShadow) > 0 && !o.conn.isLost() {
		forShadow[len(forShadow)-1].View = o.cluster.Freeze()
	}
	o.shadowLink.shadow.Feed(forShadow)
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

	// If the znodes still don't show the cluster, the operator is told again at once.
	o.alarm = alarm{}
	if atStartup {
		o.deletions.followExisting(now)
	}

	// Restart the timing of the controller's pending work, which kstate could not watch.
	o.cluster.Interrupt()
	o.controller.reportChange(&o.out, o.cluster, now)

	// From here on, events no longer come from a gap in the connection.
	o.out.gapSince = 0
}

// loadZnode stores a znode from the initial read without reporting it as a change.
func (o *Observer) loadZnode(c *zkwatch.Change, now int64) {
	z := c.Znode()
	ref := model.ParsePath(c.Path)
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	if ref.Kind == model.MigrationZnode {
		o.trackMigrationZnode(&z, time.UnixMilli(now))
	}

	o.cluster.Apply(z)
	o.tree.ApplyWatched(&z, o.conn.isCurrent())
}

// applyZnode records, stores and reports a znode change that occurs after the initial read.
func (o *Observer) applyZnode(c *zkwatch.Change, now int64) {
	z := c.Znode()
	ref := model.ParsePath(c.Path)

	// A KRaft controller writes /migration twice a second. Such a heartbeat stays out of the history,
	// which it would flood, and out of the tree, where each change causes a new diagnosis.
	if ref.Kind == model.MigrationZnode {
		heartbeat := o.trackMigrationZnode(&z, time.UnixMilli(now))
		if heartbeat {
			o.cluster.Apply(z)
			return
		}
	}

	// These steps need the cluster as it was before the change.
	if ref.Kind == model.TopicZnode && z.Missing {
		o.deletions.noteTopicRemoved(ref.Topic, now)
	}
	o.recordChange(c, now)
	o.emitUncleanElection(&z, now)
	o.flaps.NoteZnode(o.cluster, &z, now) // counts broker registrations and exits from the ISR
	if o.conn.isCurrent() {
		o.changeRecorder.NoteZnode(o.cluster, &z, now)
		o.cluster.SetObservedChanges(o.changeRecorder.ObservedChanges)
	}
	topicCreated := ref.Kind == model.TopicZnode && !z.Missing && z.Stat.Czxid != o.cluster.TopicCzxid(ref.Topic)
	oldError, hadError := o.cluster.ZnodeError(c.Path)
	wasInvalid := hadError && !oldError.Refused

	o.cluster.Apply(z)
	o.tree.ApplyWatched(&z, o.conn.isCurrent())
	o.recorder.noteClusterChanged()

	// These steps need the cluster as it is now.
	o.emitZnode(&z, ref, now)
	if ref.Kind == model.ControllerZnode || ref.Kind == model.ControllerEpochZnode {
		o.controller.checkCrashLoop(&o.out, o.cluster, now)
		o.controller.reportChange(&o.out, o.cluster, now)
	}
	o.deletions.noteChange(ref, z.Missing, now)
	if topicCreated {
		o.emitRecreatedTopic(ref.Topic, now)
	}
	o.reportReadability(&z, wasInvalid, now)
}

// recordChange adds a znode change to the history, including the old and new data so that the
// operator can compare them.
func (o *Observer) recordChange(c *zkwatch.Change, now int64) {
	z := c.Znode()
	old := o.tree.Znode(c.Path)

	// Moving the leaders off a broker reorders many replica lists. A note before the first such change
	// lets the log show them as one event. If this kstate is moving the leaders itself, it has written
	// that note already.
	if o.admin.leaderMove == nil && !o.conn.isLost() {
		o.remark(o.reorders.Note(c.Path, old.Data, z.Data, now))
	}

	r := model.Record{At: now, Input: &model.ZnodeSeen{
		Path:    c.Path,
		Version: c.Stat.Version,
		Gone:    c.Deleted,
		Zxid:    c.Zxid,
		Missed:  o.conn.isLost(),
	}}
	r.Keep(old, z)
	o.record(r)
}
