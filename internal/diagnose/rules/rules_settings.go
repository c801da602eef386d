package rules

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/model"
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

var settingRules = []Rule{
	{
		Kind: TopicSettingInvalid, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic has an invalid setting. While any of its partitions has no live in-sync replica, the controller can't elect a " +
			"leader for any partition",
		Many: "topics have an invalid setting",
		Topic: func(r *finder, t *model.Topic) {
			if len(r.topicSettings(t.Name)) == 0 {
				return
			}
			z, _ := r.data(model.TopicConfigPath(t.Name))
			if _, err := engine.UncleanAllowed(nil, z); err != nil {
				r.add(ofZnode(z.Path), "a setting on %s is invalid: %v", t.Name, err)
			}
		},
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.correctInvalidSettings(f.Topic)
		}),
	},
	{
		Kind: SettingStopsBrokers, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic setting prevents all brokers from starting, even those that don't host the topic. Running brokers are not affected",
		Many:  "topics have a setting that keeps brokers from starting",
		Topic: func(r *finder, t *model.Topic) {
			if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Certainly {
				r.add(ofZnode(model.TopicConfigPath(t.Name)), "no broker can start because of a setting on %s: %s", t.Name, fatal.problems[0].Text)
			}
		},
		Cluster: func(r *finder) {
			for _, topic := range r.orphanedSettings() {
				if fatal, path := r.fatalLeftovers(topic), model.TopicConfigPath(topic); fatal.certainty == engine.Certainly {
					r.add(ofZnode(path), "no broker can start until you delete %s, which belongs to no topic: %s", path, fatal.problems[0].Text)
				}
			}
		},
		Since:    sinceItsZnode,
		Remedies: only((*adviser).removeFatalSettings),
	},
	{
		Kind: SettingMayStopBrokers, Severity: model.SeverityInfo, Needs: state.Znodes | state.LiveBrokers,
		Means: "a topic setting will keep brokers from starting if their release or `server.properties` doesn't allow it (pass " +
			"`--properties` to check). This is a warning while a broker is down",
		Many: "topics have a setting that may keep brokers from starting",
		Topic: func(r *finder, t *model.Topic) {
			if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Perhaps {
				path := model.TopicConfigPath(t.Name)
				r.warnIfABrokerIsDown(r.add(ofZnode(path), "a setting on %s may keep brokers from starting: %s; if a broker fails on it, %s", t.Name, fatal.problems[0].Text, r.correctionOf(t.Name, fatal.names())))
			}
		},
		Cluster: func(r *finder) {
			for _, topic := range r.orphanedSettings() {
				if fatal, path := r.fatalLeftovers(topic), model.TopicConfigPath(topic); fatal.certainty == engine.Perhaps {
					r.warnIfABrokerIsDown(r.add(ofZnode(path), "brokers may fail to start until you delete %s, which belongs to no topic: %s", path, fatal.problems[0].Text))
				}
			}
		},
		Since: sinceItsZnode,
	},
	{
		Kind: ConfigUnparsable, Severity: model.SeverityWarning, Needs: state.Znodes, ByPath: true,
		Means: "a configuration can't be read", Many: "configurations cannot be read",
		Cluster: func(r *finder) {
			for _, bad := range r.undecodable(model.ConfigEntityZnode) {
				r.add(ofZnode(bad.Path), "the configuration in %s cannot be read", bad.Path)
			}
		},
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.write("write the configuration to "+f.Path+" again", f.Path, nil)
		}),
	},
	{
		Kind: OrphanTopicConfig, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "there is a configuration for a topic that does not exist; " +
			"the next topic with that name will inherit it", Many: "configurations belong to topics that do not exist",
		Cluster: func(r *finder) {
			for _, topic := range r.orphanedSettings() {
				r.add(ofZnode(model.TopicConfigPath(topic)), "there is a configuration for %s, but no such topic", topic)
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			if slices.Contains(adv.missingTopics(), f.Topic) { // without its configuration, it would get the default retention
				return look("keep the configuration for %s, because the brokers are still serving that topic", f.Topic)
			}
			return adv.remove(f.Path).when("if the topic is not being created right now").noting(adv.logsMayRemain(f.Topic))
		}),
		Task: func(c *knownCluster, f *model.Finding) (state.TaskID, string) {
			if c.view.IsQueued(f.Topic) {
				return awaitsDeletion(c, f)
			}
			return topicTask(state.CreateTopic, f), f.Topic + " is being created"
		},
		MayBeTorn: tornWithItsTopic,
	},
	{
		Kind: OrphanBrokerConfig, Severity: model.SeverityInfo, Needs: state.Znodes | state.LiveBrokers,
		Means: "there is a configuration for a broker that is down", Many: "configurations belong to brokers that are down",
		Cluster: func(r *finder) {
			for _, z := range r.kept().below[model.ConfigBrokersPath] {
				if id, ok := model.ParseID(model.ChildName(z.Path)); ok && !r.view.IsLiveOrShuttingDown(id) {
					r.add(model.Finding{Path: z.Path, Broker: &id}, "there is a configuration for broker %d, which is %s", id, r.absence(id))
				}
			}
		},
	},
	{
		Kind: LeftoverThrottle, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "a topic's replication is throttled, but it is not being reassigned", Many: "topics are throttled without being reassigned",
		Topic: checkLeftoverThrottle,
		Root: func(f *model.Finding) string {
			if f.InProgress {
				return ""
			}
			return throttleRoot(f.Topic)
		},
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			x.Evidence = []model.Evidence{e.znodeEvidence(model.TopicConfigPath(f.Topic))}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			if f.InProgress {
				return wait("when all partitions have moved, remove the throttle with kafka-reassign-partitions --verify")
			}
			keys := slices.DeleteFunc([]string{leaderSide.listKey(), followerSide.listKey()}, func(key string) bool { return adv.topicSettings(f.Topic)[key] == "" })
			return adv.unconfigure(RemoveThrottle, f.Topic, keys...)
		}),
		ManyInProgress: "topics will stay throttled until the others have moved",
	},
	{
		Kind: ConfigChangesPending, Severity: model.SeverityInfo, Needs: state.Znodes,
		Means: "there are many configuration change notifications",
		Cluster: func(r *finder) {
			if n := len(r.znodesOf(model.ConfigChangeZnode)); n >= state.ManyNotifications {
				r.add(model.Finding{Path: model.ConfigChangesPath, Count: n}, "there are %d configuration change notifications", n)
			}
		},
	},
}

// fatalLeftovers is like fatalSettings but for the leftover config of a topic that doesn't exist.
// Brokers read such configs only in Kafka 3.6 and later. Kafka: LogManager.updateTopicConfig.
func (r *finder) fatalLeftovers(topic string) fatalSettings {
	fatal := r.fatalSettings(topic)
	switch release := r.release(); {
	case release.Lacks(model.IBP_3_6_IV0):
		return fatalSettings{}
	case !release.Has(model.IBP_3_6_IV0):
		fatal.certainty = min(fatal.certainty, engine.Perhaps)
	}
	return fatal
}

// warnIfABrokerIsDown raises f's severity to a warning if any broker with replicas is down, because
// the problem in f may be why it is down.
func (r *finder) warnIfABrokerIsDown(f *model.Finding) {
	if r.firstDown(r.view.Assigned()) != "" {
		f.Severity = model.SeverityWarning
	}
}

func checkLeftoverThrottle(r *finder, t *model.Topic) {
	switch {
	case t.Reassigning > 0 || !r.HasThrottle(t.Name):
	case r.awaitsRestOfPlan(t):
		f := r.add(model.Finding{Topic: t.Name}, "%s will stay throttled until the other topics have moved", t.Name)
		f.InProgress = true
		f.Severity = model.SeverityInfo
	default:
		r.add(model.Finding{Topic: t.Name}, "replication for %s is throttled, although it is not being reassigned", t.Name)
	}
}

// samePlanWithin bounds the time between the throttles of one plan's topics, which are set in one request.
const samePlanWithin = 10 * time.Second

// awaitsRestOfPlan reports whether t's throttle is probably just waiting for other reassignments in
// the same batch to finish. It returns true if t was throttled at the same time as a topic that is
// still being reassigned, and t has no under-replicated partitions.
// Kafka: ReassignPartitionsCommand.verifyAssignment removes throttles only after all reassignments
// have finished.
func (r *finder) awaitsRestOfPlan(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.IsUnderReplicated() {
			return false
		}
	}
	at := r.configuredAt(t.Name)
	running := r.runningThrottles()
	i, _ := slices.BinarySearch(running, at-samePlanWithin.Milliseconds())
	return at > 0 && i < len(running) && running[i] <= at+samePlanWithin.Milliseconds()
}
