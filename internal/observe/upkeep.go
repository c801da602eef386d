package observe

import (
	"context"
	"time"

	"kstate/model"
)

const (
	upkeepPeriod = 250 * time.Millisecond
	// upkeepLimit is how long the offset may stand still: the longest pause between two writes of
	// a working controller was 0.8 s.
	upkeepLimit = 2 * time.Second
)

// upkeep watches whether a KRaft controller that owns the cluster keeps ZooKeeper up to date. Then
// it writes a new offset to /migration twice a second. Without such a controller, nothing is read.
type upkeep struct {
	news    chan int64 // an offset that was read; -1 if there is none
	reading bool
	next    time.Time
	offset  int64     // the highest one
	rose    time.Time // when it last rose, or when watching began; zero if nothing is watched
}

func newUpkeep() upkeep { return upkeep{news: make(chan int64), offset: -1} }

// watchUpkeep reads the offset if that is due, and notes if it has stood still for too long.
func (o *Observer) watchUpkeep(ctx context.Context, now time.Time) {
	u := &o.upkeep
	switch {
	case !o.synced || !o.survey.View().KRaft:
		u.rose, u.offset = time.Time{}, -1
		o.setDualWrite(false)
		return
	case u.rose.IsZero() || o.lost != nil:
		u.rose = now // nothing can be seen, or not yet
	case now.Sub(u.rose) > upkeepLimit:
		o.setDualWrite(false)
	}
	if u.reading || o.lost != nil || now.Before(u.next) {
		return
	}
	u.reading, u.next = true, now.Add(upkeepPeriod)
	conn, news := o.opt.Conn, u.news
	go func() {
		offset := int64(-1)
		if z, err := model.ReadZnodes(conn.Do, "watch the migration", model.MigrationPath); err == nil {
			if m, err := model.DecodeMigration(model.MigrationPath, z[0].Data); err == nil {
				offset = m.KRaftMetadataOffset
			}
		}
		select {
		case news <- offset:
		case <-ctx.Done():
		}
	}()
}

// takeOffset takes an offset that was read.
func (o *Observer) takeOffset(offset int64, now time.Time) {
	u := &o.upkeep
	u.reading = false
	if offset <= u.offset {
		return
	}
	if u.offset >= 0 {
		u.rose = now
		o.setDualWrite(o.survey.View().KRaft)
	}
	u.offset = offset
}

func (o *Observer) setDualWrite(on bool) {
	if o.survey.Config().DualWrite != on {
		o.survey.SetDualWrite(on)
		o.dualWrite.Store(on)
		o.dirty, o.brokers, o.why.stale = true, nil, true
	}
}

// outdated says why the tree may be old. It is empty as long as that is not clear.
func (o *Observer) outdated() string {
	if u := &o.upkeep; u.rose.IsZero() || time.Since(u.rose) <= upkeepLimit {
		return ""
	}
	return o.survey.Outdated()
}
