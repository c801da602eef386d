package rules

import (
	"fmt"
	"math"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Progress returns how much of tp the given followers have replicated. It returns nil unless the
// leader and every follower have reported their log sizes.
//
// It estimates the time remaining only for a reassignment or throttled replication. In other cases,
// two closely spaced samples can't show whether a follower is catching up. Slow followers receive
// records in bursts, and retention shrinks the leader's log.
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

// copiedBytes returns how many bytes of the leader's log the follower has replicated. If the
// follower's log is less compacted, it can be larger than the leader's and still be behind. In that
// case the result is estimated from the end offsets.
func copiedBytes(leader, follower state.Log) int64 {
	if follower.Bytes >= leader.Bytes && follower.End != state.Unknown && follower.End < leader.End {
		return int64(float64(leader.Bytes) * float64(follower.End) / float64(leader.End))
	}
	return min(follower.Bytes, leader.Bytes)
}

// sizedLog returns a broker's log for tp and reports whether its size is known. A new replica that
// has no log yet counts as empty.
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

// secondsLeft estimates how long the follower needs to catch up, returning +Inf if it isn't gaining
// on the leader. For a throttled replica it uses the throttle rate instead of the measured growth,
// because a throttled log grows in bursts that are seconds apart.
func (c *knownCluster) secondsLeft(r model.Replica, leader, follower state.Log) float64 {
	missing := leader.Bytes - copiedBytes(leader, follower)
	if missing <= 0 {
		return 0
	}
	rate := float64(follower.Growth)
	if limits := c.rateLimits(r.TopicPartition, c.view.Partition(r.TopicPartition).Leader(), r.Broker); len(limits) > 0 && !limits[0].mayBeIgnored {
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

// A throttleID identifies a broker's leader or follower throttle.
type throttleID struct {
	side   throttleSide
	broker int32
}

// shareOfThrottle returns the average fraction of a throttle's bandwidth that a replica will get
// while fetching the given number of bytes. It assumes that the bandwidth is divided equally among
// the replicas that are still catching up.
func (c *knownCluster) shareOfThrottle(l rateLimit, missing int64) float64 {
	var all int64
	for _, other := range c.throttleBacklogs()[throttleID{l.side, l.broker}] {
		all += min(other, missing)
	}
	return float64(missing) / float64(max(all, missing))
}

// measureThrottleBacklogs returns, for each throttle, the number of bytes that each replica subject to it
// still has to fetch.
func (c *knownCluster) measureThrottleBacklogs() map[throttleID][]int64 {
	out := map[throttleID][]int64{}
	for tp, p := range neededPartitions(c.view) {
		for _, id := range c.catchingUp(tp, p) {
			leader, _ := c.sizedLog(p.Leader(), tp)
			follower, _ := c.sizedLog(id, tp)
			for _, l := range c.rateLimits(tp, p.Leader(), id) {
				key := throttleID{l.side, l.broker}
				out[key] = append(out[key], leader.Bytes-copiedBytes(leader, follower))
			}
		}
	}
	return out
}

// catchingUp returns the replicas of an online partition that are online but out of sync, excluding
// observers.
func (c *knownCluster) catchingUp(tp model.TopicPartition, p *model.Partition) []int32 {
	if !p.IsOnline() {
		return nil
	}
	outOfSync := slices.Clone(model.Without(p.Assignment.Replicas, p.ISR()))
	return slices.DeleteFunc(outOfSync, func(id int32) bool { return p.IsObserver(id) || !c.view.IsReplicaOnline(id, tp, false) })
}

// taskOf returns the result of Rule.Task for f, or zero values if its rule has no Task.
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
