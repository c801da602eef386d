package rules

import (
	"fmt"
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Progress is how far these followers have copied a partition. It is nil unless its leader and all of them have
// told the size of their logs. Only a reassignment or a throttle gives it an estimate: a slow follower gets its
// records in bursts, and retention shrinks the leader's log, so two sizes a moment apart do not show who gains.
func (c *knownCluster) Progress(tp model.TopicPartition, followers []int32) *model.CopyProgress {
	progress := c.measureProgress(tp, followers)
	if progress == nil {
		return nil
	}
	if p := c.view.Partition(tp); !p.Reassigning && c.rateLimits(tp, p.Leader(), followers...) == nil {
		progress.SecondsLeft, progress.Untimed = nil, true
	}
	return progress
}

func (c *knownCluster) measureProgress(tp model.TopicPartition, followers []int32) *model.CopyProgress {
	p := c.view.Partition(tp)
	if p == nil || !p.IsOnline() || len(followers) == 0 {
		return nil
	}
	leader, known := c.sizedLog(p.Leader(), tp)
	if !known {
		return nil
	}
	out, seconds := &model.CopyProgress{}, 0.0
	for _, id := range followers {
		log, known := c.sizedLog(id, tp)
		if !known {
			return nil
		}
		out.BytesTotal, out.BytesCopied = out.BytesTotal+leader.Bytes, out.BytesCopied+copiedBytes(leader, log)
		if behind := leader.End - log.End; log.End != state.Unknown && behind > 0 && (out.RecordsBehind == nil || behind > *out.RecordsBehind) {
			out.RecordsBehind = &behind
		}
		seconds = max(seconds, c.secondsLeft(model.Replica{TopicPartition: tp, Broker: id}, leader, log))
	}
	if seconds > 0 && !math.IsInf(seconds, 1) {
		out.SecondsLeft = new(int64(math.Ceil(seconds)))
	}
	return out
}

// copiedBytes is how much of the leader's log a follower has. One that is less compacted than its leader can be
// larger and still behind; then the offsets give an estimate.
func copiedBytes(leader, follower state.Log) int64 {
	if follower.Bytes >= leader.Bytes && follower.End != state.Unknown && follower.End < leader.End {
		return int64(float64(leader.Bytes) * float64(follower.End) / float64(leader.End))
	}
	return min(follower.Bytes, leader.Bytes)
}

// sizedLog is a broker's log, if its size is known. A new replica may have none yet.
func (c *knownCluster) sizedLog(id int32, tp model.TopicPartition) (log state.Log, known bool) {
	if c.answer(id) == nil || !c.answers().Knows(id, state.AboutLogs) || c.view.OnOfflineDir(id, tp) {
		return log, false
	}
	log, found := c.answers().Log(id, tp)
	if !found {
		log.End = state.Unknown
	}
	return log, log.Bytes != state.Unknown && !log.Unserved
}

// secondsLeft is infinite if the follower does not come closer. A throttled log grows in steps, with seconds
// between them, so there the throttle says more than two measurements do.
func (c *knownCluster) secondsLeft(r model.Replica, leader, follower state.Log) float64 {
	missing := leader.Bytes - copiedBytes(leader, follower)
	if missing <= 0 {
		return 0
	}
	rate := float64(follower.Growth)
	if limits := c.rateLimits(r.TopicPartition, c.view.Partition(r.TopicPartition).Leader(), r.Broker); len(limits) > 0 && !limits[0].doubtful {
		rate = math.Inf(1)
		for _, l := range limits {
			rate = min(rate, float64(l.rate)*c.shareOfThrottle(l, missing))
		}
	}
	if rate -= float64(max(leader.Growth, 0)); rate <= 0 {
		return math.Inf(1)
	}
	return float64(missing) / rate
}

// throttledSide is one throttle of one broker.
type throttledSide struct {
	side   throttleSide
	broker int32
}

// shareOfThrottle is the part of a throttle that a replica gets until it is done. All replicas behind it are
// copied at the same pace, so each takes as much as this one does, or all that it needs.
func (c *knownCluster) shareOfThrottle(l rateLimit, missing int64) float64 {
	var all int64
	for _, other := range c.backlogs()[throttledSide{l.side, l.broker}] {
		all += min(other, missing)
	}
	return float64(missing) / float64(max(all, missing))
}

// measureBacklogs lists for each throttle how many bytes each replica behind it lacks.
func (c *knownCluster) measureBacklogs() map[throttledSide][]int64 {
	out := map[throttledSide][]int64{}
	for tp, p := range neededPartitions(c.view) {
		for _, id := range c.catchingUp(tp, p) {
			leader, _ := c.sizedLog(p.Leader(), tp)
			follower, _ := c.sizedLog(id, tp)
			for _, l := range c.rateLimits(tp, p.Leader(), id) {
				key := throttledSide{l.side, l.broker}
				out[key] = append(out[key], leader.Bytes-copiedBytes(leader, follower))
			}
		}
	}
	return out
}

// catchingUp lists the replicas that are online and out of sync.
func (c *knownCluster) catchingUp(tp model.TopicPartition, p *model.Partition) []int32 {
	if !p.IsOnline() {
		return nil
	}
	outOfSync := slices.Clone(model.Without(p.Assignment.Replicas, p.ISR())) // Without may return the assignment itself
	return slices.DeleteFunc(outOfSync, func(id int32) bool { return p.IsObserver(id) || !c.view.IsReplicaOnline(id, tp, false) })
}

// taskOf applies Rule.Task.
func (c *knownCluster) taskOf(f *model.Finding) (id state.TaskID, inProgress string) {
	if task := Of(f).Task; task != nil {
		return task(c, f)
	}
	return state.TaskID{}, ""
}

func (c *knownCluster) statusOf(id state.TaskID) state.TaskStatus {
	return c.znodes.Backlog().Status(id)
}

func (c *knownCluster) tasks(status ...state.TaskStatus) []state.Task {
	return c.znodes.Backlog().Tasks(status...)
}

func (c *knownCluster) whyOverdue(task state.Task) string {
	if !task.AwaitsBrokers {
		return "the controller is doing other work, so it is either far behind or has missed this"
	}
	suspects := ""
	seen := c.replication()
	inNoISR := slices.DeleteFunc(c.hosts(task.Topic), func(id int32) bool { return seen.synced[id] || seen.behind[id] == 0 })
	if len(inNoISR) > 0 {
		suspects = fmt.Sprintf(" (%s %s not in sync with any other broker)", brokers(inNoISR), is(len(inNoISR)))
	}
	return "it has started and is waiting either for a broker to delete its replicas" + suspects + " or for the controller"
}
