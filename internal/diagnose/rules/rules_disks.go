package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about the brokers' disks.
const (
	LogDirOffline  Kind = OfflineLogDir
	StrayReplica   Kind = "stray-replica"
	DiskNearlyFull Kind = "disk-nearly-full"
)

// With less of a disk free, in percent, there is a warning, and an error.
const (
	nearlyFull = 5
	full       = 1
)

var diskRules = []Rule{
	{
		Kind: LogDirOffline, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "a broker is up, but one of its log directories has failed. Detected by querying the brokers, from a ZooKeeper notification (unread, or seen by the dashboard), or by kstate's own controller",
		Cluster: func(r *finder) {
			for _, id := range r.view.Live() {
				checkLogDirs(r, id)
			}
		},
		Frame: func(r *finder, f *model.Frame) {
			if !f.Controller.Self {
				return
			}
			for _, id := range f.View.LiveOrShuttingDown() {
				if n := f.View.OnOfflineDirs(id); n > 0 {
					detailed(r.add(ofBroker(id), "a log directory on broker %d has failed", id), "; it holds %s", model.Plural(n, "replica"))
				}
			}
		},
		Root:   func(f *model.Finding) string { return logDirRoot(*f.Broker) },
		Behind: causeWords(string(LogDirFailureNotified)),
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Holds = true
			if f.Reported != nil {
				x.Evidence = append(x.Evidence, e.logDirEvidence(*f.Broker))
			}
		},
		Remedies: only(repairItsLogDir),
		FrameRemedies: func(adv *adviser, frame *model.Frame, f *model.Finding) []Plan {
			repair := adv.repairLogDir(*f.Broker)
			if frame.Mode == model.LabMode {
				repair = repair.withoutLogs()
			}
			return []Plan{repair}
		},
	},
	{
		Kind: DiskNearlyFull, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers,
		Means: "with `--ask-brokers`: a log directory's disk has less than 5% free (an error below 1%). Brokers report this in Kafka 3.3 " +
			"and later", Many: "disks are nearly full",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			for _, dir := range b.Dirs {
				if dir.Failed || dir.Total <= 0 || percentFree(dir) >= nearlyFull {
					continue
				}
				f := r.add(model.Finding{Broker: &id, Reported: &model.Reported{Dir: dir.Path, Bytes: &dir.Usable}}, "a disk on broker %d is nearly full", id)
				if detailed(f, ": %s has %s of %s free", dir.Path, model.ByteSize(dir.Usable), model.ByteSize(dir.Total)); percentFree(dir) < full {
					f.Severity = model.SeverityError
				}
			}
		}),
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{says(*f.Broker, "the largest topics in %s: %s", f.Dir, e.largestTopics(*f.Broker, f.Dir))}
		},
		Advice: "enlarge the disk, reduce retention for its largest topics, or reassign partitions to other brokers. If the directory " +
			"fills up, it will fail and its replicas will go offline",
	},
	{
		Kind: StrayReplica, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.TopicNames | state.Assignments,
		Means: "with `--ask-brokers`: a broker has a log for a partition that is not assigned to it. The log takes up space and will " +
			"break any later topic with that name", Many: "logs don't belong to any replica",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			for _, tp := range listPartitions(b.Strays) {
				if log, found := b.FindLog(tp); found && r.znodes.IsStray(id, tp) && !r.mayBeServed(tp, log) {
					f := ofReplica(tp, id)
					f.Reported = &model.Reported{Dir: dirOf(b, log), Bytes: &log.Bytes}
					detailed(r.add(f, "broker %d has a stray log for %s", id, tp), ", which is not assigned to it: %s", r.describeLog(id, log))
				}
			}
		}),
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			id, tp := *f.Broker, partitionOf(f)
			log, _ := e.answers().Log(id, tp)
			x.Evidence = append(x.Evidence, says(id, "it has a log for %s: %s", tp, e.describeLog(id, log)))
		},
		Remedies: []Proposer{each((*adviser).settleStray)},
	},
}

// checkLogDirs adds a finding for each failed log directory on a live broker.
func checkLogDirs(r *finder, id int32) {
	b := r.answer(id)
	var failed, offline []string
	if b != nil {
		for _, dir := range b.Dirs {
			if dir.Failed {
				failed = append(failed, dir.Path)
			}
		}
		for _, tp := range listPartitions(b.Offline) {
			offline = append(offline, tp.String())
		}
	}
	report := func(dir, name string) {
		f := r.add(model.Finding{Broker: &id, Reported: &model.Reported{Dir: dir, Partitions: offline}}, "%s on broker %d has failed", name, id)
		if n := len(offline); n > 0 {
			detailed(f, "; %s on the broker %s offline: %s", model.Plural(n, "replica"), is(n), model.FirstOf(offline, FewLines, ", "))
		}
	}
	for _, dir := range failed {
		report(dir, "log directory "+dir)
	}
	switch {
	case failed != nil:
	case offline != nil && r.znodes.ShuttingDown(id) == state.No:
		report("", "a log directory")
	case r.hasUnlocatedDirFailure(id),
		!r.answers().Knows(id, state.AboutLogs) && slices.ContainsFunc(r.dirFailures(), func(n dirFailure) bool { return n.broker == id }):
		detailed(r.add(ofBroker(id), "a log directory on broker %d has failed", id), "; ZooKeeper does not show which replicas are affected")
	}
}

// logDirRoot returns the Finding.Because value for findings caused by a failed log directory on broker.
func logDirRoot(broker int32) string { return fmt.Sprintf("log-dir:%d", broker) }

func percentFree(dir state.LogDir) float64 { return 100 * float64(dir.Usable) / float64(dir.Total) }

func listPartitions(byTopic map[string][]int32) (list []model.TopicPartition) {
	for _, topic := range sorted(byTopic) {
		for _, n := range byTopic[topic] {
			list = append(list, model.TP(topic, n))
		}
	}
	return list
}

// addLogsOnDisk extends f, a finding about a topic deletion, with the logs that remain on live brokers.
func (r *finder) addLogsOnDisk(f *model.Finding) {
	list := r.logsOnDisk(f.Topic)
	if list == nil || r.askedBeforeDeletion(f.Topic) {
		return
	}
	var ids []int32
	var bytes int64
	for _, log := range list {
		ids, bytes = append(ids, log.Broker), bytes+log.Bytes
	}
	f.Reported = &model.Reported{OnDisk: list}
	detailed(f, "; %s (%s) %s still on %s", model.Plural(len(list), "log"), model.ByteSize(bytes), is(len(list)), brokers(slices.Compact(ids)))
}
