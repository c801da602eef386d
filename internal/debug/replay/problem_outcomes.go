package replay

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// What the end of the logs shows of a problem.

// status is how a problem stands at the end of the logs, worst first.
type status uint8

const (
	needsAction status = iota
	mayPass            // it usually ends by itself, and the log ends too early to show that
	over
)

// manyReturns is more than the spells that a rolling restart causes between two brokers.
const manyReturns = 5

// firstRequests is by when a broker that has started has got its replicas from the controller.
const firstRequests = 30 * time.Second

// judge also says what the status rests on, if the kind does not say it all.
func (k *kafka) judge(t *tally) (status, string) {
	kind, l := t.kind, k.lifeOf(t)
	quiet := k.quietAfter(t)
	if kind.every > 0 && t.returns >= manyReturns && quiet < 2*millis(t.lastPause) {
		return needsAction, "it keeps coming back, last after " + roughly(millis(t.lastPause))
	}
	var evidence string
	if kind.outcome != nil {
		var ended bool
		if ended, evidence = kind.outcome(k, t); ended {
			return over, evidence
		}
	}
	if (t.atStart && t.fatal || kind.eachStart) && l.started > t.last && quiet >= firstRequests {
		return over, "the broker started at " + k.clock(l.started) + ", and has run for " + roughly(quiet) + " without it"
	}
	if kind.every > 0 && quiet > max(t.every(), 2*millis(t.longestGap)) {
		return over, "the log goes on for " + roughly(quiet) + " without it"
	}
	interrupted := l.left > t.first || l.started > t.last
	if l.started > t.last && evidence == "" {
		evidence = "the broker was started again at " + k.clock(l.started) + ", and has not logged it since"
	}
	patience, lasted := cmp.Or(kind.patience, usualPatience), millis(t.last-t.began)
	switch {
	case kind.course == lasts || t.fatal:
		return needsAction, evidence
	case kind.every == 0 && kind.outcome == nil:
		return over, ""
	case kind.every == 0 && quiet >= patience && !interrupted:
		return needsAction, evidence + ", " + roughly(quiet) + " later"
	case kind.every > 0 && lasted >= patience:
		return needsAction, cmp.Or(evidence, "it has lasted for "+roughly(lasted)+", longer than it normally does")
	case kind.every > 0 && (max(l.launched, l.started) > t.last || l.phase == stopped && l.left >= t.began):
		return over, "it has ended with that run of the broker"
	case kind.every > 0 && evidence == "" && lasted < kind.every:
		return mayPass, "Kafka repeats it within " + roughly(t.every()) + " while it lasts, so it is over if the broker runs and has logged no more"
	}
	return mayPass, evidence
}

// isOfEarlierRun tells whether the broker has been restarted since a problem was last logged. An unclean shutdown is
// logged only by the run after it.
func (k *kafka) isOfEarlierRun(t *tally) bool {
	return t.kind == uncleanStop || k.lifeOf(t).launched > t.last
}

// clock leaves out the day if the logs have only one.
func (k *kafka) clock(at int64) string {
	day := func(ms int64) string { return time.UnixMilli(ms).Format(time.DateOnly) }
	if day(k.extent.From) == day(k.extent.To) {
		return time.UnixMilli(at).Format(time.TimeOnly)
	}
	return time.UnixMilli(at).Format(time.DateTime)
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func roughly(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%.0f h", d.Hours())
}

func (k *kafka) lifeOf(t *tally) *life { return cmp.Or(k.lives[t.writer], &life{ends: t.last}) }

// quietAfter is for how long the broker has gone on without a problem. While it is down, its silence proves nothing.
func (k *kafka) quietAfter(t *tally) time.Duration {
	l := k.lifeOf(t)
	end := k.endOf(l)
	if l.phase != running && l.left >= t.began {
		end = l.left
	}
	return millis(max(t.quietBefore, end-max(t.last, l.started)))
}

// endOf is where a broker's log ends, or the span that is asked for.
func (k *kafka) endOf(l *life) int64 { return min(l.ends, cmp.Or(k.p.to, l.ends)) }

func startedSince(k *kafka, t *tally) (bool, string) {
	if l := k.lifeOf(t); l.started > t.last {
		return true, "the broker started at " + k.clock(l.started)
	}
	return false, ""
}

// recoveredSince never calls an unclean shutdown over, because its cause is still there.
func recoveredSince(k *kafka, t *tally) (bool, string) {
	if started, text := startedSince(k, t); started {
		return false, "the recovery is done, and " + text
	}
	return false, ""
}

func reconnectedSince(k *kafka, t *tally) (bool, string) {
	if k.lifeOf(t).connected >= t.last {
		return true, "the broker is connected again"
	}
	return false, "the log does not show a new connection"
}

// registeredSince never calls an expired session over, because its cause is still there.
func registeredSince(k *kafka, t *tally) (bool, string) {
	if at := k.lifeOf(t).registered; at >= t.last {
		return false, "the broker registered again at " + k.clock(at)
	}
	return false, "the log does not show that the broker registered again; kstate why broker tells"
}

// reachedSince does not trust a connection after which the request has failed before: the controller logs one before
// each retry. Nor does it trust one after a request got no answer, as the next may get none either.
// Kafka: RequestSendThread.brokerReady.
func reachedSince(k *kafka, t *tally) (bool, string) {
	if at := k.reachedAt[link{t.writer.Broker, t.peer}]; at >= t.last && !t.relapsed && !t.endsUnanswered {
		return true, "the controller connected at " + k.clock(at)
	}
	return false, ""
}

// remaining are the partitions of a problem for which it has not ended.
func (t *tally) remaining(ended func(model.TopicPartition) bool) []model.TopicPartition {
	var left []model.TopicPartition
	for tp := range t.partitions {
		if !ended(tp) {
			left = append(left, tp)
		}
	}
	slices.SortFunc(left, model.TopicPartition.Compare)
	return left
}

func (k *kafka) isGone(tp model.TopicPartition) bool {
	return k.deleted[tp.Topic] && !k.KnowsTopic(tp.Topic)
}

func ledSince(k *kafka, t *tally) (bool, string) {
	left := t.remaining(func(tp model.TopicPartition) bool {
		l := k.leadership(tp)
		return k.isGone(tp) || l != nil && l.Leader >= 0 && l.LeaderEpoch > t.partitions[tp]
	})
	if len(left) == 0 && len(t.partitions) > 0 {
		return true, "a leader was elected later, or the topic is gone"
	}
	var hosts []int32
	for _, tp := range left {
		hosts = append(hosts, model.Without(k.Assignment(tp).Replicas, hosts)...)
	}
	slices.Sort(hosts)
	text := "the log shows no new leader"
	if len(left) < len(t.partitions) {
		text += " for " + model.FirstOf(left, namesShown, ", ")
	}
	if len(hosts) > 0 {
		text += ", and replicas on " + brokersText(hosts, "")
	}
	return false, text
}

// flaps is how often a follower leaves the same ISR before its return is no reassurance.
const flaps = 3

func inSyncSince(k *kafka, t *tally) (bool, string) {
	left := t.remaining(func(tp model.TopicPartition) bool {
		l := k.leadership(tp)
		return k.isGone(tp) || l != nil && slices.Contains(l.ISR, t.peer)
	})
	var lag string
	if t.behind > 0 {
		lag = "it was up to " + model.Plural(int(t.behind), "offset") + " behind when it dropped out, and "
	}
	if len(left) == 0 {
		return true, lag + "it is in sync again"
	}
	return false, lag + "the log does not show it back in sync"
}

// isFlapping tells whether a problem has come back for the same partitions again and again, up to the last hour of the log.
func (k *kafka) isFlapping(t *tally) bool {
	return t.kind.recurs != "" && t.lines >= flaps*max(1, len(t.partitions)) && k.quietAfter(t) < time.Hour
}

func toldSince(k *kafka, t *tally) (bool, string) {
	left := t.remaining(func(tp model.TopicPartition) bool { return !k.stoppedFetchers[fetcherKey{t.writer, tp}] })
	if l := k.lifeOf(t); len(left) == 0 || l.started > t.last || l.phase == stopped {
		return true, "the controller has sent a new state, or the broker has stopped since"
	}
	return false, "the log shows no new state for " + model.FirstOf(left, namesShown, ", ")
}

func deletedSince(k *kafka, t *tally) (bool, string) {
	if t.topic != "" && !k.IsQueued(t.topic) {
		return true, "the deletion was completed"
	}
	return false, "the log does not show its end"
}
