package replay

import (
	"math"

	"kstate/internal/cluster/shadow"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
)

// A stepInferrer emits the controller steps behind a series of writes to ZooKeeper. It gets them from a
// shadow: a simulated controller that follows the writes.
//
// For the dashboard, it also marks the start and end of each run of writes that reorder replicas, as in
// draining a broker. The dashboard folds the records between the two markers into one event.
type stepInferrer struct {
	player     *Player
	trail      shadow.Trail
	reordering shadow.ReorderLog // stays empty unless playback is for the dashboard
}

// newStepInferrer returns an inferrer that starts from the given znodes at the given time.
func newStepInferrer(p *Player, tree znodes.Tree, at int64) *stepInferrer {
	withCallStacks := p.forDashboard
	return &stepInferrer{player: p, trail: shadow.NewTrail(tree, at, withCallStacks)}
}

// emitStepsBefore emits what happened between the previous write and the one at the given time. The
// shadow takes in that write's updates, but the steps behind them come out only in a later call.
func (s *stepInferrer) emitStepsBefore(writeAt int64, updates []shadow.Update) {
	s.emitSteps(s.trail.Advance(writeAt, updates))
	s.markIfReorderingEnded(writeAt)
}

func (s *stepInferrer) emitSteps(records []history.Record) {
	for _, r := range records {
		// The shadow waits briefly before it infers a step. The real controller didn't wait.
		r.At = s.player.now
		s.player.emit(Entry{Record: r})
	}
}

func shadowUpdatesOf(changes []model.Znode, zxid int64) []shadow.Update {
	var updates []shadow.Update
	for _, changed := range changes {
		updates = append(updates, shadow.Update{Znode: changed, Zxid: zxid})
	}
	return updates
}

// markIfReorderingStarts emits a marker if a znode's change starts a reordering of replicas.
func (s *stepInferrer) markIfReorderingStarts(before, after model.Znode, at int64) {
	if !s.player.forDashboard {
		return
	}
	if marker := s.reordering.Note(after.Path, before.Data, after.Data, at); marker != nil {
		s.player.emitMarker(marker, at)
	}
}

// markIfReorderingEnded emits a marker if a marked reordering has ended by the given time.
func (s *stepInferrer) markIfReorderingEnded(by int64) {
	if marker := s.reordering.End(by); marker != nil {
		s.player.emitMarker(marker, s.player.now)
	}
}

// closeDelayMillis is how far close advances the shadow's clock. With a longer delay, the shadow might
// report an expected write as missing when the recording had simply ended.
const closeDelayMillis = 1000

// close emits the steps behind the last writes, and ends any reordering that is in progress.
func (s *stepInferrer) close() {
	s.emitSteps(s.trail.Advance(s.player.now+closeDelayMillis, nil))
	s.markIfReorderingEnded(math.MaxInt64)
	s.trail.Close()
}
