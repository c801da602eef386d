package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// kinds are all kinds of findings. docs/findings.md is made from this list.
var kinds = []struct {
	kind     string
	severity model.Severity
	when     string // what it means
	many     string // for "5 ...", if there are too many for a line each; empty if there can't be many
}{
	// the controller
	{"no-controller", model.SeverityError, "no broker is the controller", ""},
	{"controller-not-registered", model.SeverityError, "the broker in `/controller` is down", ""},
	{"controller-znode-persistent", model.SeverityError, "`/controller` belongs to nobody and never expires, so no broker can become the controller", ""},
	{"controller-znode-unparsable", model.SeverityError, "`/controller` names no broker", ""},
	{"controller-cannot-start", model.SeverityError, "no controller could take over this cluster, because of that znode. This was tried on a copy", "znodes keep every broker from becoming the controller"},
	{"controller-not-draining", model.SeverityError, "there are requests that a working controller would have handled long ago", ""},
	{"controller-watch-lost", model.SeverityError, "the controller does not notice some changes, because a znode that it watches was deleted and created again", ""},
	{"controller-epoch-unparsable", model.SeverityError, "no broker can become the controller, because `/controller_epoch` can't be read", ""},
	{"controller-epoch-missing", model.SeverityError, "`/controller_epoch` is missing, so the next controller begins again at epoch 1", ""},
	{"kraft-controller", model.SeverityError, "a KRaft controller owns the cluster, or owned it and left `/controller` behind (info while it keeps ZooKeeper up to date)", ""},
	{"migration-state-present", model.SeverityWarning, "`/migration` exists: a migration to KRaft may have begun (info while a KRaft controller keeps ZooKeeper up to date)", ""},
	// brokers
	{"broker-down", model.SeverityWarning, "a broker that has replicas is not registered", ""},
	{"broker-znode-unparsable", model.SeverityError, "a broker's registration can't be read", "registrations cannot be read"},
	{"broker-id-not-integer", model.SeverityError, "a znode below `/brokers/ids` is no broker id", "registrations have no broker id"},
	{"broker-znode-persistent", model.SeverityError, "a registration belongs to no session, so it stays when the broker goes", "registrations belong to no session"},
	{"duplicate-endpoint", model.SeverityError, "two brokers have the same address", "addresses belong to several brokers"},
	{"listener-mismatch", model.SeverityError, "a broker lacks a listener that all others have", "brokers lack a listener"},
	{"broker-without-replicas", model.SeverityInfo, "a broker has no replicas while others that have some are down: perhaps it came back with another id", "brokers have no replicas, while others that have some are down"},
	{"broker-in-no-isr", model.SeverityWarning, "a broker is up, but out of sync with every leader on other brokers", "brokers are in sync with nobody"},
	{"no-follower-in-sync", model.SeverityError, "no broker is in sync with any other, so all of them have the same problem", ""},
	{"broker-idle", model.SeverityInfo, "a broker has no replicas", "brokers have no replicas"},
	{"rack-missing", model.SeverityInfo, "a broker has no rack, and others have one. Kafka then can't choose brokers for new topics", "brokers have no rack, and others have one"},
	{"log-dir-failure-notification", model.SeverityWarning, "a broker reported a failed log directory, and the controller has not read that yet", "failed log directories were reported, and the controller has not read that yet"},
	// topics
	{"topic-znode-unparsable", model.SeverityError, "a topic's partitions can't be read", "topics cannot be read"},
	{"topic-znode-will-be-overwritten", model.SeverityError, "the next controller replaces a topic's broken znode by one without partitions", "topics lose their partitions when the controller changes"},
	{"topic-without-partitions", model.SeverityWarning, "a topic has no partitions", "topics have no partitions"},
	{"partition-number-missing", model.SeverityWarning, "a topic's partitions are not numbered from 0 without a gap. Kafka then adds no partitions, or writes over existing ones", "topics lack a partition between others"},
	{"replica-counts-differ", model.SeverityInfo, "the partitions of a topic have different numbers of replicas", "topics have partitions with different numbers of replicas"},
	{"topic-setting-invalid", model.SeverityError, "a topic's setting is invalid. While no in-sync replica of one of its partitions is up, the controller elects no leader for any partition", "topics have an invalid setting"},
	{settingStopsBrokers, model.SeverityError, "no broker can start while a topic has this setting, not even one without a replica of it. Brokers that run go on", "topics have a setting with which no broker starts"},
	{settingMayStopBrokers, model.SeverityInfo, "the same, if the brokers' release or `server.properties` does not allow the setting: `--properties` tells. It is a warning while a broker is down", "topics have a setting that may keep brokers from starting"},
	{"topic-id-missing", model.SeverityWarning, "a topic has no id, and others have one. The next controller invents one, and brokers then refuse to serve the topic", "topics have lost their id"},
	{"topic-id-duplicate", model.SeverityError, "topics have the same id", "topic ids belong to several topics"},
	{"topic-name-invalid", model.SeverityWarning, "Kafka would refuse to create a topic with this name", "topics have names that Kafka would refuse"},
	{"topic-name-collision", model.SeverityWarning, "topics differ only in `.` and `_`, so their metrics have the same names", "groups of topics have the same metrics"},
	{"orphan-partition-znode", model.SeverityWarning, "there is a znode for a partition that its topic does not have", "znodes are left of partitions that do not exist"},
	// partitions
	{"offline-partition", model.SeverityError, "a partition has no leader that is up", "partitions are offline"},
	{"partition-not-initialized", model.SeverityError, "a partition never had a leader", "partitions never had a leader"},
	{"unclean-election-imminent", model.SeverityError, "the next election loses records: only replicas that are out of sync are up, and unclean election is enabled", "partitions lose records in the next election"},
	{"under-min-isr", model.SeverityError, "fewer replicas are in sync than `min.insync.replicas` asks for, so producers with acks=all are refused", "partitions refuse producers with acks=all"},
	{"under-replicated", model.SeverityWarning, "not all replicas are in sync", "partitions are under-replicated"},
	{"min-isr-above-replicas", model.SeverityWarning, "`min.insync.replicas` is greater than the number of replicas. Before Kafka 3.7, producers with acks=all are refused (info if the brokers are known to be newer)", "partitions have fewer replicas than min.insync.replicas"},
	{"leader-not-preferred", model.SeverityInfo, "the leader is not the first replica in the list", "partitions are not led by their preferred broker"},
	{"leader-recovering", model.SeverityWarning, "an unclean election has lost records", "partitions have lost records in an unclean election"},
	{"leader-not-in-isr", model.SeverityError, "the leader is not among the in-sync replicas", "partitions have a leader that is not in sync"},
	{"isr-empty", model.SeverityError, "no replica is in sync", "partitions have no in-sync replica"},
	{"isr-member-down", model.SeverityWarning, "a replica counts as in sync, although its broker is down", "partitions still count a broker as in sync that is down"},
	{"isr-member-not-assigned", model.SeverityError, "an in-sync replica does not belong to the partition", "in-sync replicas do not belong to their partition"},
	{"state-znode-unparsable", model.SeverityError, "a partition's state can't be read", "partitions have a state that cannot be read"},
	{"state-from-newer-controller-epoch", model.SeverityError, "a later controller epoch wrote a partition's state, so the controller may not change it", "partitions were changed by a later controller epoch, so the controller may not change them"},
	{"replica-on-missing-broker", model.SeverityWarning, "a replica is on a broker that is down", "replicas are on brokers that are down"},
	{"assignment-empty", model.SeverityError, "a partition has no replicas", "partitions have no replicas"},
	{"invalid-replica-id", model.SeverityError, "a replica has a negative broker id", "replicas have a negative broker id"},
	{"duplicate-replica", model.SeverityError, "a partition has two replicas on one broker", "partitions have two replicas on one broker"},
	// deletions
	{"deletion-blocked", model.SeverityWarning, "a topic is to be deleted, and something prevents that", "deletions wait"},
	{"deletion-not-blocked", model.SeverityInfo, "a topic is being deleted", "topics are being deleted"},
	{"deletion-disabled", model.SeverityWarning, "a topic is to be deleted, but `delete.topic.enable` is false: it will be kept", "topics will be kept, although they are to be deleted: delete.topic.enable is false"},
	{"stale-delete-marker", model.SeverityWarning, "a request to delete a topic was left behind: the topic is gone", "requests to delete a topic were left behind"},
	{"delete-marker-not-removable", model.SeverityError, "the controller can't remove a request to delete a topic, because it has children", "requests to delete a topic cannot be removed"},
	// elections and reassignments
	{"preferred-election-pending", model.SeverityWarning, "a preferred election was requested and not done yet. No other is possible meanwhile", ""},
	{"preferred-election-unparsable", model.SeverityWarning, "a request for a preferred election can't be read", ""},
	{"reassignment-in-progress", model.SeverityInfo, "a partition is being moved", "partitions are being moved"},
	{"reassignment-throttled", model.SeverityInfo, "a partition is being moved, and the copying is limited", "partitions are being moved, and the copying is throttled"},
	{"reassignment-target-missing", model.SeverityError, "a partition is being moved to a broker that is down", "partitions cannot be moved to a broker that is down"},
	{"reassignment-complete-in-isr", model.SeverityWarning, "a partition has been moved, and the controller has not noticed", "partitions have been moved, and the controller has not noticed"},
	{"reassignment-znode-present", model.SeverityInfo, "a reassignment was requested and not done yet", ""},
	{"reassignment-unparsable", model.SeverityWarning, "a request for a reassignment can't be read", ""},
	{"reassignment-entry-stale", model.SeverityWarning, "a requested reassignment has no effect", "requested reassignments have no effect"},
	{"reassignment-duplicate-replicas", model.SeverityError, "a requested reassignment lists a broker twice", "requested reassignments list a broker twice"},
	// settings, notifications, access
	{"config-unparsable", model.SeverityWarning, "settings can't be read", "settings cannot be read"},
	{"orphan-topic-config", model.SeverityWarning, "there are settings for a topic that does not exist; the next topic of that name gets them", "settings are left of topics that do not exist"},
	{"orphan-broker-config", model.SeverityInfo, "there are settings for a broker that is down", "settings belong to brokers that are down"},
	{"leftover-throttle", model.SeverityWarning, "a topic's replication is throttled, but it is not being reassigned", "topics are throttled without being reassigned"},
	{"isr-notifications-pending", model.SeverityWarning, "the controller has not read the notifications about in-sync replicas", ""},
	{"config-changes-pending", model.SeverityInfo, "there are many notifications about changed settings", ""},
	{"read-failed", model.SeverityWarning, "ZooKeeper answered with an error when the tree was exported, so kstate does not know what is in that znode", "znodes could not be read"},
	{"no-permission", model.SeverityWarning, "kstate has no permission to read that znode, so it does not know what is there (info for `/config/brokers`, if `--properties` stands in for it)", "znodes cannot be read without permission"},
	{"empty-cluster", model.SeverityWarning, "there are no brokers and no topics", ""},
	{"wrong-chroot", model.SeverityError, "there are no brokers and no topics here, but under other chroots", ""},
	// what the znodes don't show
	{"controller-not-answering", model.SeverityError, "only on the screen: the cluster's controller does not react, or none can start", ""},
	{BrokerNotAnswering, model.SeverityWarning, "only on the screen: a broker has not answered kstate's own controller for 10 s", ""},
	{OfflineLogDir, model.SeverityError, "only on the screen: a broker has told kstate's own controller that a log directory has failed", ""},
	{"controller-rival", model.SeverityError, "only on the screen: in the lab, another process is the controller, and does nothing", ""},
	{"migration-left-behind", model.SeverityError, "only on the screen, like the next three: a danger of a [migration](migration.md). The next one would delete all topics", ""},
	{"copy-skipped", model.SeverityError, "a migration has copied nothing, and is about to delete all topics", ""},
	{"state-epoch-above-controller-epoch", model.SeverityError, "after the way back from a migration, the controller can't change some partitions (warning before that)", ""},
	{"broker-cut-off", model.SeverityError, "a migration was finalized while a broker ran in ZooKeeper mode", ""},
	{"lab-failure", model.SeverityWarning, "only on the screen: you or a scenario have broken something in the lab", ""},
}

var severities = func() map[string]model.Severity {
	m := make(map[string]model.Severity, len(kinds))
	for _, k := range kinds {
		m[k.kind] = k.severity
	}
	return m
}()

// Kinds lists the kinds of findings, sorted.
func Kinds() []string { return slices.Sorted(maps.Keys(severities)) }

// audit collects findings.
type audit struct {
	c    *Checker
	s    *state.Cluster
	v    *model.View
	list []model.Finding
	fix  map[string][]advice // by kind, for those that no other rule of this package explains

	minISR    func(topic string, p *model.Partition) int
	wantedISR func(topic string, leader int32) (n int, known bool)
	common    string         // noFollower if that was found
	below     map[string]int // number of znodes below a path, for those that are kept unchanged; see children
}

// Findings lists what is wrong with a cluster, and what is worth knowing, worst first. It
// uses only the znodes. elsewhere are other chroots that have a cluster, and stops are the
// znodes that would keep a controller from starting.
func Findings(s *state.Cluster, elsewhere []string, stops []state.ZnodeError) []model.Finding {
	return FindingsExcept(map[string]bool{}, s, elsewhere, stops)
}

// FindingsExcept is like Findings, but does not look into the topics that are known to be sound. It
// adds those in which it finds nothing.
func FindingsExcept(sound map[string]bool, s *state.Cluster, elsewhere []string, stops []state.ZnodeError) []model.Finding {
	a := newAudit(OfCluster(s, stops...))
	if a.nothingHere(elsewhere) {
		return a.list
	}
	a.controller()
	if a.blind() {
		a.sort()
		return a.list
	}
	for i := range stops {
		if stops[i].Path == model.ControllerEpochPath {
			continue // controller-epoch-unparsable says so
		}
		a.say("controller-cannot-start", model.Finding{Path: stops[i].Path}, "%s", a.c.stopText(&stops[i]))
	}
	a.brokers()
	a.znodes()
	a.topics(sound)
	a.sort()
	return a.list
}

// blind: the usual rules would be misleading. Brokers that a KRaft controller has taken over are no
// longer registered here, and a list that may not be read looks empty.
func (a *audit) blind() bool {
	if len(a.s.UnreadableRoots()) == 0 && !a.v.KRaft {
		return false
	}
	a.znodes()
	a.list = slices.DeleteFunc(a.list, func(f model.Finding) bool {
		return slices.Contains([]string{"orphan-broker-config", "orphan-topic-config", "controller-not-registered"}, f.Kind)
	})
	if len(a.s.UnreadableRoots()) == 0 && a.c.dualWrite() {
		a.servedByKRaft()
	}
	return true
}

func newAudit(c *Checker) *audit {
	return &audit{c: c, s: c.znodes, v: c.view, fix: map[string][]advice{}, minISR: c.znodes.MinISR(), wantedISR: c.znodes.WantedISR()}
}

// say adds a finding. Its subject is in f.
func (a *audit) say(kind string, f model.Finding, format string, args ...any) {
	f.Kind, f.Severity, f.Text = kind, severities[kind], fmt.Sprintf(format, args...)
	a.list = append(a.list, f)
}

var worst = map[model.Severity]int{model.SeverityError: 0, model.SeverityWarning: 1, model.SeverityInfo: 2}

// sort puts the worst first.
func (a *audit) sort() {
	slices.SortStableFunc(a.list, func(x, y model.Finding) int { return cmp.Compare(worst[x.Severity], worst[y.Severity]) })
}

// nothingHere finds a chroot without a cluster. Then there is nothing else to say.
func (a *audit) nothingHere(elsewhere []string) bool {
	if len(a.v.Brokers()) > 0 || len(a.s.UnreadableRoots()) > 0 || a.v.KRaft {
		return false
	}
	for range a.s.Topics() {
		return false
	}
	if len(elsewhere) > 0 {
		a.say("wrong-chroot", model.Finding{Candidates: elsewhere}, "there are no brokers and no topics here. Is the chroot wrong? There are clusters under %s", model.FirstOf(elsewhere, numbersShown, ", "))
		return true
	}
	a.say("empty-cluster", model.Finding{}, "there are no brokers and no topics")
	return false
}

// because is the subject of the finding that a broker is down.
func because(broker int32) string { return fmt.Sprintf("broker:%d", broker) }
