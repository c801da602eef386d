package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model"
)

// Kinds of findings in which the brokers prove ZooKeeper wrong.
const (
	ZooKeeperRolledBack Kind = "zookeeper-rolled-back"
	TopicOnlyOnBrokers  Kind = "topic-only-on-brokers"
	ZombieBroker        Kind = "zombie-broker"
)

const rollbackRoot = "zookeeper"

var probeRules = []Rule{
	{
		Kind: ZooKeeperRolledBack, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "with `--ask-brokers`: the brokers have higher leader epochs than the znodes, which can happen after a restore from " +
			"a backup. They would ignore a new controller, so fix this before anything else",
		Cluster: func(r *finder) {
			if list := partitionsOfReports(r.rolledBack()); list != nil {
				f := r.add(model.Finding{Reported: &model.Reported{Partitions: partitionNames(list)}}, "ZooKeeper's data is older than what the brokers know")
				detailed(f, ", as if restored from a backup: they have higher leader epochs for %s, and a new controller would stop writes to them", NamePartitions(list))
			}
		},
		Root: func(*model.Finding) string { return rollbackRoot },
		Explain: func(e *explainer, _ *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, nil
			for _, told := range term.First(e.rolledBack(), FewLines) {
				x.Evidence = append(x.Evidence, says(e.anyAnswering(), "%s", describeReported(&told)), e.stateEvidence(told.TopicPartition()))
			}
		},
		Remedies: only((*adviser).rollForward), BeyondCopies: true,
	},
	{
		Kind: TopicOnlyOnBrokers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.TopicNames,
		Means: "with `--ask-brokers`: the brokers are serving a topic that is missing from ZooKeeper, so no controller " +
			"will elect leaders for it", Many: "topics are being " +
			"served but are missing from ZooKeeper",
		Cluster: func(r *finder) {
			for _, topic := range r.missingTopics() {
				f := r.add(model.Finding{Topic: topic, Because: r.ifRolledBack()}, "the brokers are serving %s, which is missing "+
					"from ZooKeeper", topic)
				detailed(f, ": its znodes were deleted, or ZooKeeper was restored from an older backup")
			}
		},
		Remedies: only(func(adv *adviser, _ *model.Finding) Plan {
			return adv.finishRollForward().noting("a broker that restarts before the znodes exist will stop serving the topic; if nobody " +
				"needs the topic, delete it afterwards")
		}),
		BeyondCopies: true,
	},
	{
		Kind: ZombieBroker, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers,
		Means: "with `--ask-brokers`: an unregistered broker is responding and may still accept writes. kstate needs its address, from " +
			"`--bootstrap-server` or an earlier response",
		Cluster: func(r *finder) {
			for _, z := range r.answers().Symptoms.Zombies {
				if !r.isZombie(z.Broker) {
					continue
				}
				leads := listPartitions(z.Leads)
				f := r.add(model.Finding{Broker: &z.Broker, Reported: &model.Reported{Address: z.Address, Partitions: partitionNames(leads)}},
					"broker %d is running but not registered in ZooKeeper", z.Broker)
				if leads != nil {
					detailed(f, ": it is still acting as the leader for %s, and any acks=1 writes it accepts may be lost", NamePartitions(leads))
				}
			}
		},
		Root: brokerAsRoot,
		Explain: func(_ *explainer, f *model.Finding, x *model.Cause) {
			x.Holds, x.Evidence = true, append(x.Evidence, says(*f.Broker, "responding at %s", f.Address))
		},
		Remedies: []Proposer{startItself}, BeyondCopies: true, // see stopZombies
		Goal: func(after *knownCluster, f *model.Finding) bool { return after.view.IsLive(*f.Broker) },
	},
}

func partitionsOfReports(reports []state.ReportedPartition) (list []model.TopicPartition) {
	for i := range reports {
		list = append(list, reports[i].TopicPartition())
	}
	return list
}

// ifRolledBack returns the Finding.Because value for findings caused by a ZooKeeper rollback, or ""
// if there was no rollback.
func (r *finder) ifRolledBack() string {
	if len(r.rolledBack()) == 0 {
		return ""
	}
	return rollbackRoot
}

// mayBeServed reports whether a log may be in use even though ZooKeeper doesn't assign it to its broker.
func (r *finder) mayBeServed(tp model.TopicPartition, log state.Log) bool {
	orphan := r.facts.Snapshot != nil && r.view.Partition(tp) == nil && r.facts.Snapshot.Znodes.Find(model.TopicPartitionPath(tp)) != nil
	return orphan || slices.Contains(r.answers().Symptoms.MissingTopics, tp.Topic) || len(r.rolledBack()) > 0 && !log.Unserved
}
