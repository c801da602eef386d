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

const (
	// The brokers are asked again, at growing intervals, while their settings are unknown or kstate is on standby.
	minQueryInterval = time.Second
	maxQueryInterval = 30 * time.Second
)

// clusterSettings queries the brokers for their configs, so that kstate's controller can use the
// same settings as the cluster's own controller.
type clusterSettings struct {
	given     *config.Controller
	listeners []env.Listener
	ownRules  bool          // the operator has given --authorization
	wake      chan struct{} // a broker has registered
	queryMu   sync.Mutex    // from a question until its answer is applied
	current   atomic.Pointer[knownSettings]
	survey    atomic.Pointer[brokerSurvey] // the newest; never nil
}

// knownSettings holds the result of querying the brokers' configs: the settings for kstate's
// controller and any warnings.
type knownSettings struct {
	config.Adopted
	broker   int32
	err      error // why no broker has reported its settings
	warnings []string
}

// describe surveys the brokers. It returns the settings of the controller, or else of the broker that registered first.
func (s *clusterSettings) describe(ctx context.Context, zr *znodeReader) (config.Reported, error) {
	survey, err := surveyBrokers(ctx, zr, s.given)
	if err != nil {
		return config.Reported{}, err
	}
	s.survey.Store(survey)
	return survey.reportedSettings()
}

func (s *clusterSettings) query(ctx context.Context, zr *znodeReader) *knownSettings {
	reported, err := s.describe(ctx, zr)
	if err == nil {
		err = zr.dropDynamicUnclean(reported.Values)
	}
	k := &knownSettings{Adopted: s.given.Adopt(reported), broker: reported.Broker, err: err, warnings: s.given.Unenforced(reported, s.ownRules)}
	for _, l := range s.listeners {
		k.warnings = append(k.warnings, security.NamingWarnings(l.Name, l.Protocol, s.given.Security, reported.Values)...)
	}
	if assumed := k.Assumed(); assumed != nil {
		why := fmt.Sprintf("broker %d does not report them", k.broker)
		if err != nil {
			why = err.Error()
		}
		k.warnings = append(k.warnings, fmt.Sprintf("some settings are unknown (%s). Until a broker reports them, kstate assumes %s. Pass them with --properties or --override",
			why, strings.Join(assumed, ", ")))
	}
	return k
}

// dropDynamicUnclean keeps a cluster-wide dynamic value from being taken for that of server.properties, where it
// would outlast its removal. The controller follows the dynamic value in ZooKeeper.
func (zr *znodeReader) dropDynamicUnclean(values map[string]string) error {
	path := model.BrokerDefaultConfigPath()
	z, err := zr.get(path)
	dynamic, _ := model.DecodeConfig(path, z[path].Data)
	if err != nil || model.IsOn(dynamic[model.UncleanSetting]) {
		values[model.UncleanSetting] = "false"
	}
	return err
}

// followSettings keeps asking while that can tell something new.
func (c *Control) followSettings(ctx context.Context) {
	for pause := minQueryInterval; ; pause = min(2*pause, maxQueryInterval) {
		select {
		case <-ctx.Done():
			return
		case <-c.settings.wake:
			pause = minQueryInterval / 2
		case <-time.After(pause):
		}
		c.learnSettings(ctx)
	}
}

// learnSettings asks the brokers, and gives the controller what has changed. Like Kafka's, a controller that has
// its settings keeps them during its term.
func (c *Control) learnSettings(ctx context.Context) {
	s := &c.settings
	s.queryMu.Lock()
	defer s.queryMu.Unlock()
	was := s.current.Load()
	keep := was.err == nil && c.term.Load() != nil
	if _, unanswered := s.survey.Load().reportedSettings(); keep && unanswered == nil {
		return
	}
	now := s.query(ctx, &znodeReader{c.admin.Conn})
	if keep || now.err != nil && was.err == nil || ctx.Err() != nil {
		return
	}
	s.current.Store(now)
	if !reflect.DeepEqual(was.Engine.Settings(), now.Engine.Settings()) {
		c.input(&model.SettingsLearned{Broker: now.broker, Settings: now.Engine.Settings()})
	}
	c.conns.SetStaticUnclean(model.IsOn(now.Engine.BrokerConfig[model.UncleanSetting]))
	if now.err != nil && (errors.Is(now.err, errNoBroker) || !errors.Is(was.err, errNoBroker)) { // one reason is enough
		return
	}
	for _, line := range now.Origins() {
		if !slices.Contains(was.Origins(), line) {
			c.Session().Notify(model.Info, model.Printable(line))
		}
	}
	for _, warning := range now.warnings {
		if !slices.Contains(was.warnings, warning) {
			c.Session().Notify(model.Warn, model.Printable("WARNING: "+warning))
		}
	}
}

// onInput passes an input to the controller. That begins to work with the first brokers when it has their protocol,
// so it must have their settings by then.
func (c *Control) onInput(ctx context.Context, in model.Input) {
	c.traffic.record(in)
	if learned, ok := in.(*model.ProtocolLearned); ok {
		c.learnSettings(ctx)
		if configured := c.settings.current.Load().Engine.IBP; configured != model.NoIBP {
			learned.IBP = min(learned.IBP, configured)
		}
	}
	c.input(in)
}
