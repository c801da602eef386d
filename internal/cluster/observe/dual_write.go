package observe

// This file tracks a migration to KRaft. Once a KRaft controller owns the cluster, the znodes are
// accurate only during dual-write, when that controller copies its changes to ZooKeeper. In that
// phase it raises the metadata offset in /migration twice a second. So dual-write counts as on when
// the offset rises, and as off when the offset has stood still for dualWriteTimeout.

import (
	"reflect"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// dualWriteTimeout is how long the offset in /migration may stand still. The longest pause that was
// measured between two writes of a working controller is 0.8 s.
const dualWriteTimeout = 2 * time.Second

// A migrationWatch holds what an Observer knows of a migration. The zero value is ready to use.
type migrationWatch struct {
	znode    *znode.MigrationState // the content of /migration; nil if it is missing or invalid
	reported *finding.Migration    // the phase that the dashboard shows

	// stillSince is when the offset last rose, or when timing began. It is zero unless there is a
	// KRaft controller.
	stillSince time.Time
}

// offsetHasStopped reports whether the offset in /migration has been unchanged for long enough to
// conclude that dual-write has ended.
func (w *migrationWatch) offsetHasStopped(now time.Time) bool {
	return !w.stillSince.IsZero() && now.Sub(w.stillSince) > dualWriteTimeout
}

// trackMigrationZnode handles a change to /migration and detects the start of dual-write. It reports
// whether the change is just a heartbeat, a routine write that is not worth recording.
func (o *Observer) trackMigrationZnode(z *model.Znode, now time.Time) (heartbeat bool) {
	previous := o.migration.znode
	current, err := znode.DecodeMigration(z.Path, z.Data)
	if err != nil {
		o.migration.znode = nil
		return false
	}
	o.migration.znode = &current

	// The offset is negative until the metadata has been copied to KRaft. A write that happened while
	// kstate was disconnected doesn't show that dual-write is still on.
	if previous == nil || previous.KRaftMetadataOffset < 0 || o.conn.isLost() {
		return false
	}

	kraft := o.cluster.View().KRaft
	if current.KRaftMetadataOffset > previous.KRaftMetadataOffset {
		o.migration.stillSince = now
		o.setDualWrite(kraft)
	}
	return kraft && isHeartbeat(previous, &current)
}

// isHeartbeat reports whether current only continues previous: the same controller wrote both, and
// the offset has not gone back.
func isHeartbeat(previous, current *znode.MigrationState) bool {
	return current.KRaftControllerEpoch == previous.KRaftControllerEpoch &&
		previous.KRaftMetadataOffset > 0 &&
		current.KRaftMetadataOffset >= previous.KRaftMetadataOffset
}

// checkDualWrite detects the end of dual-write. It first applies a delayed deletion of /controller
// if that is overdue.
func (o *Observer) checkDualWrite(now time.Time) {
	o.applyOverdueControllerDeletion(now)

	kraft := o.conn.isLoaded() && o.cluster.View().KRaft
	if !kraft {
		o.migration.stillSince = time.Time{}
		o.setDualWrite(false)
		return
	}

	// Start timing the offset. Time during which kstate can't see it doesn't count.
	if o.migration.stillSince.IsZero() || o.conn.isLost() {
		o.migration.stillSince = now
	}
	if o.migration.offsetHasStopped(now) {
		o.setDualWrite(false)
	}
}

func (o *Observer) setDualWrite(on bool) {
	if o.cluster.Config().DualWrite == on {
		return
	}
	o.cluster.SetDualWrite(on)
	o.dualWrite.Store(on)
	o.out.markDirty()
	o.brokers = nil // the brokers' states depend on dual-write
}

// checkMigration reports any change in the KRaft migration's state. It does nothing until it is
// clear whether dual-write is active.
func (o *Observer) checkMigration(now int64) {
	undecided := o.cluster.View().KRaft &&
		!o.cluster.Config().DualWrite &&
		!o.migration.offsetHasStopped(time.Now())
	if o.opt.Migration != nil && !undecided {
		o.migration.reportChange(&o.out, o.opt.Migration(o.cluster), now)
	}
}

// reportChange emits an event if the migration's state has changed. m is nil if there is no migration.
func (w *migrationWatch) reportChange(out *reporter, m *finding.Migration, now int64) {
	if reflect.DeepEqual(m, w.reported) {
		return
	}
	w.reported = m
	out.markDirty()

	text := "no migration is under way"
	if m != nil {
		text = m.Text
	}
	out.emit(Event{Type: MigrationEvent, At: now, What: text, Migration: m})
}
