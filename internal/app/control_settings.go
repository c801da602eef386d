package app

import (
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
	"kstate/model"
)

// The brokers are queried at growing intervals while their settings are unknown or kstate is on standby.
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
	ownRules  bool // --authorization was passed

	wake    chan struct{} // signals that the registered brokers have changed
	queryMu sync.Mutex    // held from the start of a query until its result is applied

	current atomic.Pointer[knownSettings] // the settings in use
	survey  atomic.Pointer[brokerSurvey]  // the latest survey; never nil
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
		warnings: s.given.Unenforced(reported, s.ownRules),
	}
	for _, l := range s.listeners {
		known.warnings = append(known.warnings, security.NamingWarnings(l.Name, l.Protocol, s.given.Security, reported.Values)...)
	}

	if assumed := known.Assumed(); assumed != nil {
		known.warnings = append(known.warnings, known.assumptionWarning(assumed))
	}
	return known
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
	if err != nil {
		return config.Reported{}, err
	}
	s.survey.Store(survey)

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
	path := model.BrokerDefaultConfigPath()
	znodes, err := zr.get(path)
	dynamic, _ := model.DecodeConfig(path, znodes[path].Data)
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

// learnSettings queries the brokers and passes any changed settings to the controller.
func (c *Control) learnSettings(ctx context.Context) {
	s := &c.settings
	s.queryMu.Lock()
	defer s.queryMu.Unlock()

	// As in Kafka, a controller that has its settings keeps them during its term.
	old := s.current.Load()
	if old.err == nil && c.term.Load() != nil {
		if _, err := s.survey.Load().reportedSettings(); err != nil {
			s.query(ctx, c.reader()) // only to replace a survey in which no broker has reported its configs
		}
		return
	}

	latest := s.query(ctx, c.reader())
	knowsLess := latest.err != nil && old.err == nil
	if knowsLess || ctx.Err() != nil {
		return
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
			c.Session().Notify(model.Info, model.Printable(line))
		}
	}
	for _, warning := range latest.warnings {
		if !slices.Contains(old.warnings, warning) {
			c.Session().Notify(model.Warn, model.Printable("WARNING: "+warning))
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
