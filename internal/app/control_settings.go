package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/config"
	"kstate/internal/debug/env"
	"kstate/internal/kafka/security"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// The brokers are queried at growing intervals, because they can restart with other settings.
const (
	minQueryInterval = time.Second
	maxQueryInterval = 30 * time.Second
)

// clusterSettings queries the brokers for their configs, so that kstate's controller can use the
// same settings as the cluster's own controller. Each query makes a brokerSurvey, which is a test
// connection to every broker.
type clusterSettings struct {
	// What the operator has specified.
	given     *config.Controller
	listeners []env.Listener

	wake    chan struct{} // signals that the registered brokers have changed
	queryMu sync.Mutex    // held from the start of a query until its result is applied

	current atomic.Pointer[knownSettings] // the settings in use
	survey  atomic.Pointer[brokerSurvey]  // the latest survey; never nil

	reportedPolicy atomic.Value // a string: the brokers' create.topic.policy.class.name
}

// knownSettings holds the result of querying the brokers' configs: the settings for kstate's
// controller and any warnings.
type knownSettings struct {
	config.Adopted
	broker   int32 // the broker that reported its configs
	err      error // why no broker has reported them
	warnings []string
}

// query stores a new survey of the brokers, and combines their configs with the operator's settings.
func (s *clusterSettings) query(ctx context.Context, zr *znodeReader) *knownSettings {
	reported, err := s.fetchConfigs(ctx, zr)
	known := &knownSettings{
		Adopted:  s.given.Adopt(reported),
		broker:   reported.Broker,
		err:      err,
		warnings: s.given.AuthorizerWarnings(),
	}
	if class := s.topicPolicy(); class != "" {
		known.warnings = append(known.warnings, fmt.Sprintf(topicPolicyFormat, class))
	}
	for _, l := range s.listeners {
		known.warnings = append(known.warnings, security.NamingWarnings(l.Name, l.Protocol, s.given.Security, reported.Values)...)
	}

	if assumed := known.Assumed(); assumed != nil {
		known.warnings = append(known.warnings, known.assumptionWarning(assumed))
	}
	return known
}

const topicPolicyFormat = "the brokers apply the policy %s to new topics. kstate cannot run it, " +
	"so clients cannot create topics while kstate is the controller"

// topicPolicy returns the class with which the brokers validate new topics, or "" if none is known.
func (s *clusterSettings) topicPolicy() string {
	reported, _ := s.reportedPolicy.Load().(string)
	given, _ := s.given.Given.Lookup(config.CreateTopicPolicy)
	return cmp.Or(reported, strings.TrimSpace(given.Text))
}

// storeSurvey makes survey the latest one. A topic policy stays in force until every broker has
// reported that it has none.
func (s *clusterSettings) storeSurvey(survey *brokerSurvey) {
	isUnknown := func(c brokerContact) bool { return c.settingsErr != nil }
	isComplete := len(survey.contacts) > 0 && !slices.ContainsFunc(survey.contacts, isUnknown)
	if class := survey.reported(config.CreateTopicPolicy); class != "" || isComplete {
		s.reportedPolicy.Store(class)
	}
	s.survey.Store(survey)
}

// assumptionWarning returns the warning that kstate has to assume the values of some settings.
func (k *knownSettings) assumptionWarning(assumed []string) string {
	const format = "some settings are unknown (%s). Until a broker reports them, kstate assumes %s. Pass them with --properties or --override"
	why := fmt.Sprintf("broker %d does not report them", k.broker)
	if k.err != nil {
		why = k.err.Error()
	}
	return fmt.Sprintf(format, why, strings.Join(assumed, ", "))
}

// fetchConfigs makes and stores a new survey. It returns the configs of the controller, or else of
// the earliest registered broker that reports them.
func (s *clusterSettings) fetchConfigs(ctx context.Context, zr *znodeReader) (config.Reported, error) {
	survey, err := surveyBrokers(ctx, zr, s.given)
	err = cmp.Or(err, ctx.Err()) // an interrupted survey says nothing about the brokers
	if err != nil {
		return config.Reported{}, err
	}
	s.storeSurvey(survey)

	reported, err := survey.reportedSettings()
	if err != nil {
		return reported, err
	}
	err = zr.dropDynamicUnclean(reported.Values)
	return reported, err
}

// dropDynamicUnclean turns off unclean leader election in a broker's reported values, if it may be
// on because of the cluster-wide dynamic config. Otherwise it would be mistaken for a value from
// server.properties, and stay on after the dynamic config is removed. The controller follows the
// dynamic config separately, in ZooKeeper.
func (zr *znodeReader) dropDynamicUnclean(values map[string]string) error {
	path := znode.BrokerDefaultConfigPath()
	znodes, err := zr.get(path)
	dynamic, _ := znode.DecodeConfig(path, znodes[path].Data)
	if err != nil || model.IsOn(dynamic[model.UncleanSetting]) {
		values[model.UncleanSetting] = "false"
	}
	return err
}

// followSettings calls learnSettings at growing intervals until ctx is done. When the brokers
// change, it does so at once and starts again from the shortest interval.
func (c *Control) followSettings(ctx context.Context) {
	interval := minQueryInterval
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.settings.wake:
			interval = minQueryInterval
		case <-time.After(interval):
			interval = min(2*interval, maxQueryInterval)
		}
		c.learnSettings(ctx)
	}
}

// freshSurvey returns the latest survey, after querying the brokers again if it is too old. It keeps
// the old one if ZooKeeper doesn't respond.
func (c *Control) freshSurvey(ctx context.Context) *brokerSurvey {
	if time.Since(c.settings.survey.Load().at) > surveyLifetime {
		c.learnSettings(ctx)
	}
	return c.settings.survey.Load()
}

// learnSettings queries the brokers and passes any changed settings to the controller. It makes kstate
// resign if the brokers turn out to protect the cluster better than it does.
func (c *Control) learnSettings(ctx context.Context) {
	c.settings.queryMu.Lock()
	defer c.settings.queryMu.Unlock()

	latest := c.settings.query(ctx, c.reader())
	if ctx.Err() != nil {
		return
	}
	c.adoptSettings(latest)

	gap := c.protection().check(c.settings.survey.Load(), brokerContact.deniesConfigs)
	if gap != nil && c.term.Load() != nil {
		c.end(fmt.Errorf("resigned as the controller: %w", gap))
	}
}

// adoptSettings makes latest the settings in use, unless the present ones are better.
func (c *Control) adoptSettings(latest *knownSettings) {
	s := &c.settings
	old := s.current.Load()
	if old.err == nil {
		// As in Kafka, a controller that has its settings keeps them during its term.
		keepsForTerm := c.term.Load() != nil && !latest.Outdates(old.Adopted)
		if knowsLess := latest.err != nil; knowsLess || keepsForTerm {
			return
		}
	}

	s.current.Store(latest)
	if !reflect.DeepEqual(old.Engine.Settings(), latest.Engine.Settings()) {
		c.input(&model.SettingsLearned{Broker: latest.broker, Settings: latest.Engine.Settings()})
	}
	c.conns.SetStaticUnclean(model.IsOn(latest.Engine.BrokerConfig[model.UncleanSetting]))

	// Of a series of failed queries, report only the first one that found a broker.
	foundFirstBroker := errors.Is(old.err, errNoBroker) && !errors.Is(latest.err, errNoBroker)
	if latest.err == nil || foundFirstBroker {
		c.notifyOfSettings(old, latest)
	}
}

// notifyOfSettings shows the origins and warnings that latest has and old doesn't.
func (c *Control) notifyOfSettings(old, latest *knownSettings) {
	for _, line := range latest.Origins() {
		if !slices.Contains(old.Origins(), line) {
			c.Session().Notify(model.Info, text.Printable(line))
		}
	}
	for _, warning := range latest.warnings {
		if !slices.Contains(old.warnings, warning) {
			c.Session().Notify(model.Warn, text.Printable("WARNING: "+warning))
		}
	}
}

// onInput passes an input from the connections to the controller.
func (c *Control) onInput(ctx context.Context, in model.Input) {
	c.traffic.record(in)

	// The controller starts to work with the first brokers as soon as it knows their protocol
	// version, so it must have their settings by then.
	if learned, ok := in.(*model.ProtocolLearned); ok {
		c.learnSettings(ctx)
		if configured := c.settings.current.Load().Engine.IBP; configured != model.NoIBP {
			learned.IBP = min(learned.IBP, configured)
		}
	}
	c.input(in)
}
