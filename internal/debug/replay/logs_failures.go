package replay

import (
	"fmt"
	"regexp"
	"strings"

	"kstate/model"
)

// failure is a warning or an error of Kafka's.
type failure struct {
	level   model.Level
	logged  string // the whole message, with its exception
	meaning string // empty if kstate does not know it
	what    string // both, as they are shown
}

// meaningRule explains the failures that have some words. explain may return nothing.
type meaningRule struct {
	words   string
	explain func(k *kafka, tp model.TopicPartition, logged string) string
}

// meaningRules are tried in their order. Kafka: ZkPartitionStateMachine, ReplicaManager, Partition, AbstractFetcherThread.
var meaningRules = []meaningRule{
	{"from OfflinePartition to OnlinePartition", (*kafka).staysOffline},
	{"from NewPartition to OnlinePartition", means("%s is new, and the controller could not give it a leader")},
	{"from New to Online", means("%s is new, and the controller could not give it a leader")},
	{"under strategy PreferredReplica", means("the preferred election of %s failed: its first replica is down, shutting down or not in sync")},
	{"under strategy ControlledShutdown", means("the leader of %s is shutting down, and no other in-sync replica can take over")},
	{"under strategy Reassign", means("the reassignment of %s found no leader: no target replica is up and in sync")},
	{"does not match the topic I", refuses("its log has another topic ID, as from an earlier topic with this name")},
	{"is in an offline log directory", refuses("a log directory has failed")},
	{"the replica for the partition is offline", refuses("a log directory has failed")},
	{"Skipped the become-leader state change", refuses("it could not apply the controller's request")},
	{"cannot become follower since the new leader", means("the broker cannot follow %s: it knows no live leader")},
	{"NotEnoughReplicas", (*kafka).tooFewInSync},
	{" marked as failed", means("a follower has stopped fetching %s, until the leader epoch changes or it is restarted")},
}

var (
	failedPartition = regexp.MustCompile(`[Pp]artition[ =]` + partitionName)
	tooFewByCount   = regexp.MustCompile(`is \[(\d+)\], below required minimum \[(\d+)`)
	tooFewByList    = regexp.MustCompile(`ISR \w*[(\[]([\d, ]*)[)\]] is insufficient to satisfy the min.isr requirement of (\d+)`)
)

func (k *kafka) readFailure(level model.Level, text, exception string) {
	f := &failure{level: level, logged: text, what: shortened(text)}
	if exception != "" {
		f.logged += ": " + exception
		f.what = strings.TrimRight(f.what, ":") + ": " + shortened(exception)
	}
	if f.meaning = k.meaningOf(f.logged); f.meaning != "" {
		f.what = f.meaning + ". Kafka logged: " + f.what
	}
	k.noteUnreached(text)
	k.entry.failure = f
	k.step(&model.Log{Logger: "kafka", Level: level, Text: f.what})
}

// startFailures are why a broker exits at its start. Kafka: KafkaZkClient.CheckedEphemeral, KafkaServer.startup,
// MetaPropertiesEnsemble.verify.
var startFailures = []struct {
	logged  *regexp.Regexp
	meaning string // with the groups of logged
}{
	{regexp.MustCompile(`ephemeral at /brokers/ids/(\d+), node already exists`), idInUse},
	{regexp.MustCompile(`already registered on the path /brokers/ids/(\d+)`), idInUse},
	{regexp.MustCompile(`Cluster ID ([\w-]+) doesn't match stored clusterId (?:Some\()?([\w-]+)`), otherCluster},
	{regexp.MustCompile(`Invalid cluster.id in: .* Expected ([\w-]+), but read ([\w-]+)`), otherCluster},
	{regexp.MustCompile(`Configured broker.?[iI]d (?P<given>\d+) doesn't match stored broker.?[iI]d (?:Some\()?(?P<stored>\d+)`), otherID},
	{regexp.MustCompile(`Stored node id (?P<stored>\d+) doesn't match previous node id (?P<given>\d+)`), otherID},
}

const (
	idInUse      = "broker $1 cannot register: another process has its id, or the session of its last run has not ended yet"
	otherCluster = "the broker cannot start: its meta.properties is of cluster $2, and ZooKeeper has cluster $1. " +
		"Either zookeeper.connect has the wrong servers or chroot, or ZooKeeper has lost its data"
	otherID = "broker $given cannot start: meta.properties in its log directory has the id $stored"
)

func (k *kafka) meaningOf(logged string) string {
	for _, known := range startFailures {
		if groups := known.logged.FindStringSubmatchIndex(logged); groups != nil {
			return string(known.logged.ExpandString(nil, known.meaning, logged, groups))
		}
	}
	for _, rule := range meaningRules {
		if !strings.Contains(logged, rule.words) {
			continue
		}
		if m := failedPartition.FindStringSubmatch(logged); m != nil {
			return rule.explain(k, partitionOf(m[1]), logged)
		}
	}
	return ""
}

func means(format string) func(*kafka, model.TopicPartition, string) string {
	return func(_ *kafka, tp model.TopicPartition, _ string) string { return fmt.Sprintf(format, tp) }
}

// staysOffline also notes the state: below TRACE, no other line says it.
func (k *kafka) staysOffline(tp model.TopicPartition, _ string) string {
	k.meet(tp)
	k.PutPartitionState(tp, model.OfflinePartition)
	return tp.String() + " is offline, and the controller could not elect a leader"
}

// refuses explains why a broker has not taken the role that the controller gave it.
func refuses(why string) func(*kafka, model.TopicPartition, string) string {
	return func(k *kafka, tp model.TopicPartition, logged string) string {
		broker, named := strings.CutPrefix(k.entry.Who, seenByBroker)
		switch known := k.leadership(tp); {
		case !named:
			return ""
		case strings.Contains(logged, "StopReplica"), strings.Contains(logged, "stop replica"):
			return fmt.Sprintf("broker %s cannot stop or delete its replica of %s: %s", broker, tp, why)
		case strings.Contains(logged, "become-leader"), known != nil && known.Leader == number(broker) && !strings.Contains(logged, "become-follower"):
			return fmt.Sprintf("broker %s was elected and refused to lead, so nobody serves %s: %s", broker, tp, why)
		}
		return fmt.Sprintf("broker %s refused its replica of %s: %s", broker, tp, why)
	}
}

func (*kafka) tooFewInSync(tp model.TopicPartition, logged string) string {
	text := tp.String() + " refuses writes with acks=all: too few replicas are in sync"
	if m := tooFewByCount.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%s, and it needs %s)", text, m[1], m[2])
	}
	if m := tooFewByList.FindStringSubmatch(logged); m != nil {
		return fmt.Sprintf("%s (%d, and it needs %s)", text, len(numbers(m[1])), m[2])
	}
	return text
}
