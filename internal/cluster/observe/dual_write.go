package observe

import (
	"cmp"
	"reflect"
	"time"

	"kstate/model"
)

// upkeepTimeout is how long the offset may stand still: the longest pause between two writes of
// a working controller was 0.8 s.
const upkeepTimeout = 2 * time.Second

// dualWriteDetector watches whether a KRaft controller that owns the cluster keeps ZooKeeper up to date. Then
// it writes a new offset to /migration twice a second.
type dualWriteDetector struct {
	written *model.MigrationState // nil if there is none, or it can't be read
	rose    time.Time             // when the offset last rose, or when watching began; zero if nothing is watched
}

// watchUpkeep notes if the offset has stood still for too long.
func (o *Observer) watchUpkeep(now time.Time) {
	u := &o.upkeep
	switch {
	case !o.synced || !o.survey.View().KRaft:
		u.rose = time.Time{}
		o.setDualWrite(false)
	case u.rose.IsZero() || o.lost != nil:
		u.rose = now // nothing can be seen, or not yet
	case now.Sub(u.rose) > upkeepTimeout:
		o.setDualWrite(false)
	}
}

// takeOffset takes a change of /migration. It is true if that is only a sign of life, which would drown the log.
func (o *Observer) takeOffset(z *model.Znode, now time.Time) (routine bool) {
	u, was := &o.upkeep, o.upkeep.written
	m, err := model.DecodeMigration(z.Path, z.Data)
	if u.written = &m; err != nil {
		u.written = nil
	}
	if err != nil || was == nil || was.KRaftMetadataOffset < 0 || o.lost != nil {
		return false
	}
	if m.KRaftMetadataOffset > was.KRaftMetadataOffset {
		u.rose = now
		o.setDualWrite(o.survey.View().KRaft)
	}
	return o.survey.View().KRaft && m.KRaftControllerEpoch == was.KRaftControllerEpoch && was.KRaftMetadataOffset > 0 && m.KRaftMetadataOffset >= was.KRaftMetadataOffset
}

// checkMigration reports a change of a migration, once it is clear whether the offset moves.
func (o *Observer) checkMigration(now int64) {
	if o.opt.Migration == nil || o.survey.View().KRaft && !o.survey.Config().DualWrite && time.Since(o.upkeep.rose) <= upkeepTimeout {
		return
	}
	m := o.opt.Migration(o.survey)
	if reflect.DeepEqual(m, o.migration) {
		return
	}
	o.migration, o.dirty = m, true
	o.tell(Event{Type: MigrationEvent, At: now, What: cmp.Or(m, &model.Migration{Text: "no migration is under way"}).Text, Migration: m})
}

func (o *Observer) setDualWrite(on bool) {
	if o.survey.Config().DualWrite != on {
		o.survey.SetDualWrite(on)
		o.dualWrite.Store(on)
		o.dirty, o.brokers = true, nil
	}
}

// outdated says why the tree may be old. It is empty as long as that is not clear.
func (o *Observer) outdated() string {
	if u := &o.upkeep; u.rose.IsZero() || time.Since(u.rose) <= upkeepTimeout {
		return ""
	}
	return o.survey.Outdated()
}
