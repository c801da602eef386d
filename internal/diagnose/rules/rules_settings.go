package rules

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Kinds of findings about settings.
const (
	TopicSettingInvalid   Kind = "topic-setting-invalid"
	SettingStopsBrokers   Kind = "topic-setting-stops-brokers"
	SettingMayStopBrokers Kind = "topic-setting-may-stop-brokers"
	ConfigUnparsable      Kind = "config-unparsable"
	OrphanTopicConfig     Kind = "orphan-topic-config"
	OrphanBrokerConfig    Kind = "orphan-broker-config"
	LeftoverThrottle      Kind = "leftover-throttle"
	ConfigChangesPending  Kind = "config-changes-pending"
)

// settingRules check the znodes below /config. A setting is "fatal" if a broker that reads it at
// startup fails to start. A config is "orphaned" if its topic doesn't exist or its broker is down.
var settingRules = []Rule{
	{
		Kind:     TopicSettingInvalid,
		Severity: finding.SeverityError,
		Needs:    state.Znodes | state.ZooKeeperMode,
		Means: "a topic has an invalid setting. While any of its partitions has no live in-sync replica, " +
			"the controller can't elect a leader for any partition",
		Many:  "topics have an invalid setting",
		Topic: findTopicSettingInvalid,
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, f *finding.Finding) Plan {
			return adv.correctInvalidSettings(f.Topic)
		}),
	},
	{
		Kind:     SettingStopsBrokers,
		Severity: finding.SeverityError,
		Needs:    state.Znodes | state.ZooKeeperMode,
		Means: "a topic setting prevents all brokers from starting, even those that don't host the topic. " +
			"Running brokers are not affected",
		Many:     "topics have a setting that keeps brokers from starting",
		Topic:    findSettingStopsBrokers,
		Cluster:  findOrphanedSettingStopsBrokers,
		Since:    sinceItsZnode,
		Remedies: only((*adviser).removeFatalSettings),
	},
	{
		Kind:     SettingMayStopBrokers,
		Severity: finding.SeverityInfo,
		Needs:    state.Znodes | state.LiveBrokers,
		Means: "a topic setting will keep brokers from starting if their release or `server.properties` " +
			"doesn't allow it (pass `--properties` to check). This is a warning while a broker is down",
		Many:    "topics have a setting that may keep brokers from starting",
		Topic:   findSettingMayStopBrokers,
		Cluster: findOrphanedSettingMayStopBrokers,
		Since:   sinceItsZnode,
	},
	{
		Kind:     ConfigUnparsable,
		Severity: finding.SeverityWarning,
		Needs:    state.Znodes,
		Means:    "a configuration can't be read",
		Many:     "configurations cannot be read",
		ByPath:   true,
		Cluster:  findConfigUnparsable,
		Since:    sinceItsZnode,
		Remedies: only(func(adv *adviser, f *finding.Finding) Plan {
			return adv.write("write the configuration to "+f.Path+" again", f.Path, nil)
		}),
	},
	{
		Kind:     OrphanTopicConfig,
		Severity: finding.SeverityInfo,
		Needs:    state.Znodes | state.ZooKeeperMode,
		Means: "there is a configuration for a topic that does not exist; " +
			"the next topic with that name will inherit it",
		Many:      "configurations belong to topics that do not exist",
		Cluster:   findOrphanTopicConfig,
		Task:      orphanTopicConfigTask,
		MayBeTorn: tornWithItsTopic,
		Remedies: only(func(adv *adviser, f *finding.Finding) Plan {
			// Without its config, a topic that is still in use would get the default retention.
			if slices.Contains(adv.missingTopics(), f.Topic) {
				return look("keep the configuration for %s, because the brokers are still serving that topic", f.Topic)
			}
			return adv.remove(f.Path).
				when("if the topic is not being created right now").
				withCaveat(adv.logsMayRemain(f.Topic))
		}),
	},
	{
		Kind:     OrphanBrokerConfig,
		Severity: finding.SeverityInfo,
		Needs:    state.Znodes | state.LiveBrokers,
		Means:    "there is a configuration for a broker that is down",
		Many:     "configurations belong to unregistered brokers",
		Cluster:  findOrphanBrokerConfig,
	},
	{
		Kind:           LeftoverThrottle,
		Severity:       finding.SeverityWarning,
		Needs:          state.Znodes | state.ZooKeeperMode,
		Means:          "a topic's replication is throttled, but it is not being reassigned",
		Many:           "topics are throttled without being reassigned",
		ManyInProgress: "topics will stay throttled until the others have moved",
		Topic:          findLeftoverThrottle,
		Root:           leftoverThrottleRoot,
		Explain: func(e *explainer, f *finding.Finding, cause *finding.Cause) {
			cause.Evidence = []finding.Evidence{e.znodeEvidence(znode.TopicConfigPath(f.Topic))}
		},
		Remedies: only((*adviser).removeLeftoverThrottle),
	},
	{
		Kind:     ConfigChangesPending,
		Severity: finding.SeverityInfo,
		Needs:    state.Znodes,
		Means:    "there are many configuration change notifications",
		Cluster:  findConfigChangesPending,
	},
}

// findTopicSettingInvalid reports a config that makes the controller fail when it looks up whether
// the topic allows unclean elections.
func findTopicSettingInvalid(r *finder, t *model.Topic) {
	if len(r.topicSettings(t.Name)) == 0 {
		return
	}
	node, _ := r.readZnode(znode.TopicConfigPath(t.Name))
	if _, err := engine.UncleanAllowed(nil, node); err != nil {
		r.add(ofZnode(node.Path), "a setting on %s is invalid: %v", t.Name, err)
	}
}

func findSettingStopsBrokers(r *finder, t *model.Topic) {
	if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Certainly {
		path := znode.TopicConfigPath(t.Name)
		r.add(ofZnode(path), "no broker can start because of a setting on %s: %s", t.Name, fatal.problems[0].Text)
	}
}

func findOrphanedSettingStopsBrokers(r *finder) {
	for _, topic := range r.orphanedSettings() {
		if fatal := r.fatalOrphanedSettings(topic); fatal.certainty == engine.Certainly {
			path := znode.TopicConfigPath(topic)
			r.add(ofZnode(path), "no broker can start until you delete %s, which belongs to no topic: %s",
				path, fatal.problems[0].Text)
		}
	}
}

func findSettingMayStopBrokers(r *finder, t *model.Topic) {
	if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Perhaps {
		path := znode.TopicConfigPath(t.Name)
		f := r.add(ofZnode(path), "a setting on %s may keep brokers from starting: %s; if a broker fails on it, %s",
			t.Name, fatal.problems[0].Text, r.correctionOf(t.Name, fatal.names()))
		r.warnIfABrokerIsDown(f)
	}
}

func findOrphanedSettingMayStopBrokers(r *finder) {
	for _, topic := range r.orphanedSettings() {
		if fatal := r.fatalOrphanedSettings(topic); fatal.certainty == engine.Perhaps {
			path := znode.TopicConfigPath(topic)
			f := r.add(ofZnode(path), "brokers may fail to start until you delete %s, which belongs to no topic: %s",
				path, fatal.problems[0].Text)
			r.warnIfABrokerIsDown(f)
		}
	}
}

// fatalOrphanedSettings is like fatalSettings but for the config of a topic that doesn't exist.
// Brokers read such configs only in Kafka 3.6 and later. Kafka: LogManager.updateTopicConfig.
func (r *finder) fatalOrphanedSettings(topic string) fatalSettings {
	fatal := r.fatalSettings(topic)
	releases := r.releases()
	if releases.Lacks(model.IBP_3_6_IV0) {
		return fatalSettings{}
	}

	// If the release isn't known to be older or newer, the failure is only a possibility.
	if !releases.Has(model.IBP_3_6_IV0) {
		fatal.certainty = min(fatal.certainty, engine.Perhaps)
	}
	return fatal
}

// warnIfABrokerIsDown raises f's severity to a warning if any broker with replicas is down, because
// the problem in f may be why it is down.
func (r *finder) warnIfABrokerIsDown(f *finding.Finding) {
	if r.firstDownRoot(r.view.Assigned()) != "" {
		f.Severity = finding.SeverityWarning
	}
}

func findConfigUnparsable(r *finder) {
	for _, bad := range r.unparsable(znode.ConfigEntityKind) {
		r.add(ofZnode(bad.Path), "the configuration in %s cannot be read", bad.Path)
	}
}

func findOrphanTopicConfig(r *finder) {
	for _, topic := range r.orphanedSettings() {
		r.add(ofZnode(znode.TopicConfigPath(topic)), "there is a configuration for %s, but no such topic", topic)
	}
}

// orphanTopicConfigTask returns the task that may explain a config without a topic. Kafka writes
// the config before it creates a topic, and removes the config after it deletes one.
func orphanTopicConfigTask(c *knownCluster, f *finding.Finding) (state.TaskID, string) {
	if c.view.IsQueued(f.Topic) {
		return awaitsDeletion(c, f)
	}
	return topicTask(state.CreateTopic, f), f.Topic + " is being created"
}

func findOrphanBrokerConfig(r *finder) {
	for _, node := range r.indexedZnodes().byParent[znode.ConfigBrokersPath] {
		id, isBrokerID := znode.ParseID(znode.ChildName(node.Path))
		if isBrokerID && !r.view.IsLiveOrShuttingDown(id) {
			subject := finding.Finding{Path: node.Path, Broker: &id}
			r.add(subject, "there is a configuration for broker %d, which is %s", id, r.describeAbsence(id))
		}
	}
}

func findLeftoverThrottle(r *finder, t *model.Topic) {
	if t.Reassigning > 0 || !r.HasThrottle(t.Name) {
		return
	}

	subject := finding.Finding{Topic: t.Name}
	if r.awaitsRestOfBatch(t) {
		f := r.add(subject, "%s will stay throttled until the other topics have moved", t.Name)
		f.InProgress = true
		f.Severity = finding.SeverityInfo
		return
	}
	r.add(subject, "replication for %s is throttled, although it is not being reassigned", t.Name)
}

// sameBatchWindow bounds the time between the throttles of the topics in one batch of
// reassignments. They are set in a single request.
const sameBatchWindow = 10 * time.Second

// awaitsRestOfBatch reports whether t's throttle is probably just waiting for other reassignments in
// the same batch to finish. It returns true if t was throttled at the same time as a topic that is
// still being reassigned, and t has no under-replicated partitions.
// Kafka: ReassignPartitionsCommand.verifyAssignment removes throttles only after all reassignments
// have finished.
func (r *finder) awaitsRestOfBatch(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.IsUnderReplicated() {
			return false
		}
	}
	throttledAt := r.configuredAt(t.Name)
	if throttledAt <= 0 {
		return false
	}

	// Search the sorted times at which the running reassignments were throttled for one in the window.
	earliest := throttledAt - sameBatchWindow.Milliseconds()
	latest := throttledAt + sameBatchWindow.Milliseconds()
	times := r.runningThrottles()
	i, _ := slices.BinarySearch(times, earliest)
	return i < len(times) && times[i] <= latest
}

// leftoverThrottleRoot returns the Finding.Because value for findings caused by the throttle. It
// returns "" for a throttle that is just waiting for the rest of its batch.
func leftoverThrottleRoot(f *finding.Finding) string {
	if f.InProgress {
		return ""
	}
	return throttleRoot(f.Topic)
}

// throttledReplicaKeysOf returns the config keys for throttled leader and follower replicas that
// are set on the topic.
func (c *knownCluster) throttledReplicaKeysOf(topic string) []string {
	keys := []string{throttle.Leader.ListKey(), throttle.Follower.ListKey()}
	return slices.DeleteFunc(keys, func(key string) bool { return c.topicSettings(topic)[key] == "" })
}

func findConfigChangesPending(r *finder) {
	if n := len(r.znodesOf(znode.ConfigChangeKind)); n >= state.ManyNotifications {
		subject := finding.Finding{Path: znode.ConfigChangesPath, Count: n}
		r.add(subject, "there are %d configuration change notifications", n)
	}
}
