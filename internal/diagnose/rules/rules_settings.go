package rules

import (
	"slices"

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
		Means: "a topic's setting is invalid. While no in-sync replica of one of its partitions is up, the controller elects no leader for any partition",
		Many:  "topics have an invalid setting",
		Topic: func(r *finder, t *model.Topic) {
			if len(r.topicSettings(t.Name)) == 0 {
				return
			}
			z, _ := r.data(model.TopicConfigPath(t.Name))
			if _, err := engine.UncleanAllowed(nil, z); err != nil {
				r.add(ofZnode(z.Path), "a setting of %s is invalid: %v", t.Name, err)
			}
		},
		Since: sinceItsZnode,
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			return adv.removeInvalidSettings(f.Topic)
		}),
	},
	{
		Kind: SettingStopsBrokers, Severity: model.SeverityError, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "no broker can start while a topic has this setting, not even one without a replica of it. Running brokers are not affected",
		Many:  "topics have a setting that keeps brokers from starting",
		Topic: func(r *finder, t *model.Topic) {
			if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Certainly {
				r.add(ofZnode(model.TopicConfigPath(t.Name)), "no broker can start, because of a setting of %s: %s", t.Name, fatal.problems[0].Text)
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
		Means: "the same, if the brokers' release or `server.properties` does not allow the setting: `--properties` tells. It is a warning while a broker is down",
		Many:  "topics have a setting that may keep brokers from starting",
		Topic: func(r *finder, t *model.Topic) {
			if fatal := r.fatalSettings(t.Name); fatal.certainty == engine.Perhaps {
				path := model.TopicConfigPath(t.Name)
				r.warnIfABrokerIsDown(r.add(ofZnode(path), "a setting of %s may keep brokers from starting: %s; if a broker fails on it, %s", t.Name, fatal.problems[0].Text, r.correctionOf(t.Name, fatal.names())))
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
			return adv.write("write the configuration into "+f.Path+" again", f.Path, nil)
		}),
	},
	{
		Kind: OrphanTopicConfig, Severity: model.SeverityWarning, Needs: state.Znodes | state.ZooKeeperMode,
		Means: "there is a configuration for a topic that does not exist; the next topic of that name inherits it", Many: "configurations belong to topics that do not exist",
		Cluster: func(r *finder) {
			for _, topic := range r.orphanedSettings() {
				r.add(ofZnode(model.TopicConfigPath(topic)), "there is a configuration for %s, but no such topic", topic)
			}
		},
		Remedies: only(func(adv *adviser, f *model.Finding) Plan {
			if slices.Contains(adv.missingTopics(), f.Topic) { // without its configuration, it would get the default retention
				return look("keep the configuration of %s, because the brokers still serve that topic", f.Topic)
			}
			return adv.remove(f.Path).when("if the topic is not just being created")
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
		ManyInProgress: "topics stay throttled until the others have moved",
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

// findOrphanedSettings lists the topics that have settings, and do not exist.
func (c *knownCluster) findOrphanedSettings() (topics []string) {
	for topic := range c.znodes.SettingsWithoutTopic() {
		if see := c.lookup(model.TopicPath(topic)); !see.Exists && see.Err == "" {
			topics = append(topics, topic)
		}
	}
	return topics
}

// fatalSettings are those stored settings of a topic that most certainly keep brokers from starting.
// Brokers that run go on, so nobody notices before the next restart.
type fatalSettings struct {
	problems  []engine.TopicConfigProblem
	certainty engine.Certainty
}

func (c *knownCluster) fatalSettings(topic string) (out fatalSettings) {
	settings := c.topicSettings(topic)
	if len(settings) == 0 {
		return out
	}
	out.problems = engine.TopicConfigProblems(settings, c.traits())
	for _, p := range out.problems {
		out.certainty = max(out.certainty, p.StopsBrokers)
	}
	out.problems = slices.DeleteFunc(out.problems, func(p engine.TopicConfigProblem) bool { return p.StopsBrokers < out.certainty })
	return out
}

// fatalLeftovers is fatalSettings for a topic that does not exist. Brokers read its settings from
// Kafka 3.6 on. Kafka: LogManager.updateTopicConfig.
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

func (f fatalSettings) names() (names []string) {
	for _, p := range f.problems {
		names = append(names, p.Setting)
	}
	return names
}

func (adv *adviser) removeFatalSettings(f *model.Finding) Plan {
	if !adv.lookup(model.TopicPath(f.Topic)).Exists && !slices.Contains(adv.missingTopics(), f.Topic) {
		return adv.remove(f.Path)
	}
	names := adv.fatalSettings(f.Topic).names()
	plan := adv.correctSettings(f.Topic, names)
	if slices.Contains(names, "remote.storage.enable") { // records in the remote tier would be out of reach
		return plan.when("if " + f.Topic + " has never used tiered storage (otherwise enable tiered storage again)")
	}
	return plan
}

// removeInvalidSettings removes those at which the controller fails.
func (adv *adviser) removeInvalidSettings(topic string) Plan {
	path, settings := model.TopicConfigPath(topic), adv.topicSettings(topic)
	invalid := slices.DeleteFunc(sorted(settings), func(key string) bool {
		_, err := engine.UncleanAllowed(nil, model.Znode{Data: model.EncodeConfig(map[string]string{key: settings[key]})})
		return err == nil
	})
	if len(invalid) == 0 {
		return adv.write("write the configuration into "+path+" again", path, nil)
	}
	return adv.correctSettings(topic, invalid)
}

// warnIfABrokerIsDown makes a warning of a finding that may be the reason for that.
func (r *finder) warnIfABrokerIsDown(f *model.Finding) {
	if r.firstDown(r.view.Assigned()) != "" {
		f.Severity = model.SeverityWarning
	}
}
