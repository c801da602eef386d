package observe

import (
	"reflect"
	"time"

	"kstate/model"
	"kstate/zkwatch"
)

// dualWriteTimeout is how long the offset in /migration may stand still. The longest pause that was measured between
// two writes of a working controller is 0.8 s.
const dualWriteTimeout = 2 * time.Second

// A migrationWatch tracks a migration to KRaft. Once a KRaft controller owns the cluster, the
// znodes are accurate only during dual-write, when that controller copies its changes to ZooKeeper.
// Dual-write is detected from the metadata offset in /migration, which increases twice a second in
// that phase. The zero value is ready to use.
type migrationWatch struct {
	znode    *model.MigrationState // the content of /migration; nil if it is missing or invalid
	lastRise time.Time             // when the offset last rose, or when timing began; zero without a KRaft controller
	reported *model.Migration      // the phase that the dashboard shows

	vacancy     *zkwatch.Change // the deletion of /controller that holdsBack is keeping, or nil
	vacantSince time.Time
}

// offsetHasStopped reports whether the offset in /migration has been unchanged for long enough to
// conclude that dual-write has ended.
func (w *migrationWatch) offsetHasStopped(now time.Time) bool {
	return !w.lastRise.IsZero() && now.Sub(w.lastRise) > dualWriteTimeout
}

// tick starts or stops the timer that measures how long the offset in /migration has been
// unchanged. The timer restarts while the connection is lost.
func (w *migrationWatch) tick(now time.Time, kraft, connectionLost bool) {
	switch {
	case !kraft:
		w.lastRise = time.Time{}
	case w.lastRise.IsZero() || connectionLost:
		w.lastRise = now
	}
}

// noteZnode records the new content of /migration. It reports whether the metadata offset has
// increased, and whether the change is just a routine write by the same controller. Both results
// are false for a change that happened while kstate was disconnected.
func (w *migrationWatch) noteZnode(z *model.Znode, now time.Time, connectionLost bool) (rose, heartbeat bool) {
	was := w.znode
	m, err := model.DecodeMigration(z.Path, z.Data)
	if err != nil {
		w.znode = nil
		return false, false
	}
	w.znode = &m
	if was == nil || was.KRaftMetadataOffset < 0 || connectionLost { // the offset is negative until the metadata is copied
		return false, false
	}
	rose = m.KRaftMetadataOffset > was.KRaftMetadataOffset
	if rose {
		w.lastRise = now
	}
	sameController := m.KRaftControllerEpoch == was.KRaftControllerEpoch
	return rose, sameController && was.KRaftMetadataOffset > 0 && m.KRaftMetadataOffset >= was.KRaftMetadataOffset
}

// reportChange emits an event if the migration's state has changed. m is nil if there is no migration.
func (w *migrationWatch) reportChange(out *reporter, m *model.Migration, now int64) {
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

// holdsBack reports whether c is a deletion of /controller that must not be applied yet. A new
// KRaft controller replaces that znode in one transaction, but kstate sees the deletion first.
// Applying the deletion alone would make all KRaft-mode brokers appear dead.
// Kafka: KafkaZkClient.tryRegisterKRaftControllerAsActiveController.
func (w *migrationWatch) holdsBack(c *zkwatch.Change, kraft bool) bool {
	if c.Path != model.ControllerPath {
		return false
	}
	if kraft && c.Deleted && w.vacancy == nil {
		w.vacancy = new(*c)
		w.vacantSince = time.Now()
		return true
	}
	w.vacancy = nil
	return false
}

// checkDualWrite detects the end of dual-write. It also applies a deferred deletion of /controller
// if no replacement has arrived in time.
func (o *Observer) checkDualWrite(now time.Time) {
	if w := &o.migration; w.vacancy != nil && now.Sub(w.vacantSince) > dualWriteTimeout {
		o.apply([]zkwatch.Change{*w.vacancy})
	}
	kraft := o.conn.isLoaded() && o.cluster.View().KRaft
	o.migration.tick(now, kraft, o.conn.isLost())
	if !kraft || o.migration.offsetHasStopped(now) {
		o.setDualWrite(false)
	}
}

// applyMigrationZnode applies a change to /migration and detects the start of dual-write. It
// reports whether the change is just a heartbeat, which is not worth recording.
func (o *Observer) applyMigrationZnode(z *model.Znode, now time.Time) bool {
	rose, heartbeat := o.migration.noteZnode(z, now, o.conn.isLost())
	if rose {
		o.setDualWrite(o.cluster.View().KRaft)
	}
	return heartbeat && o.cluster.View().KRaft
}

// checkMigration reports any change in the KRaft migration's state. It does nothing until it is
// clear whether dual-write is active.
func (o *Observer) checkMigration(now int64) {
	undecided := o.cluster.View().KRaft && !o.cluster.Config().DualWrite && !o.migration.offsetHasStopped(time.Now())
	if o.opt.Migration != nil && !undecided {
		o.migration.reportChange(&o.out, o.opt.Migration(o.cluster), now)
	}
}

func (o *Observer) setDualWrite(on bool) {
	if o.cluster.Config().DualWrite != on {
		o.cluster.SetDualWrite(on)
		o.dualWrite.Store(on)
		o.out.markDirty()
		o.brokers = nil
	}
}
