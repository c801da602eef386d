package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	describeTimeout = 3 * time.Second
	// maxDescribed is how many brokers are asked at once, in case the first does not answer.
	maxDescribed = 3
	// The brokers are asked again, at growing intervals, while their settings are unknown or kstate is on standby.
	minDescribePause = time.Second
	maxDescribePause = 30 * time.Second
)

var errNoBroker = errors.New("no broker is registered yet")

// clusterSettings gives kstate's controller the settings of the cluster's own.
type clusterSettings struct {
	given    *config.Controller
	ownRules bool          // the operator has given --authorization
	wake     chan struct{} // a broker has registered
	asking   sync.Mutex    // from a question until its answer is applied
	current  atomic.Pointer[knownSettings]
}

// knownSettings are what the last answer has led to.
type knownSettings struct {
	config.Adopted
	broker   int32
	err      error // why no broker has reported its settings
	warnings []string
}

// ask asks the controller, or else the broker that registered first.
func (s *clusterSettings) ask(ctx context.Context, zr *znodeReader) *knownSettings {
	reported, err := s.describeAny(ctx, zr)
	if err == nil {
		err = zr.dropDynamicUnclean(reported.Values)
	}
	k := &knownSettings{Adopted: s.given.Adopt(reported), broker: reported.Broker, err: err, warnings: s.given.Unenforced(reported, s.ownRules)}
	refusal, refused := errors.AsType[*client.NodeError](err)
	if refused && refusal.Code == model.ErrClusterAuthorizationFailed && s.given.Authorizer == "" && !s.ownRules {
		k.warnings = append(k.warnings, "the brokers have an authorizer that refuses kstate, so they may refuse its requests as the controller too. "+config.NoAuthorizer)
	}
	if assumed := k.Assumed(); assumed != nil {
		why := fmt.Sprintf("broker %d does not report them", k.broker)
		if err != nil {
			why = err.Error()
		}
		k.warnings = append(k.warnings, fmt.Sprintf("some settings are unknown (%s). Until a broker reports them, kstate assumes %s. Give them with --properties or --override",
			why, strings.Join(assumed, ", ")))
	}
	return k
}

func (s *clusterSettings) describeAny(ctx context.Context, zr *znodeReader) (config.Reported, error) {
	brokers, err := zr.brokersToAsk()
	if err != nil || len(brokers) == 0 {
		return config.Reported{}, cmp.Or(err, errNoBroker)
	}
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	type answer struct {
		config.Reported
		err error
	}
	var answers []chan answer
	for _, b := range brokers[:min(len(brokers), maxDescribed)] {
		from := make(chan answer, 1)
		answers = append(answers, from)
		go func() {
			values, err := s.describe(ctx, b)
			from <- answer{config.Reported{Broker: b.ID, Values: values}, err}
		}()
	}
	for _, from := range answers {
		a := <-from
		if a.err == nil {
			return a.Reported, nil
		}
		if err == nil {
			err = fmt.Errorf("broker %d: %w", a.Broker, a.err)
		}
	}
	return config.Reported{}, err
}

// describe connects as the controller will.
func (s *clusterSettings) describe(ctx context.Context, b model.Broker) (map[string]string, error) {
	e, ok := b.Endpoint(s.given.Engine.InterBrokerListener)
	if !ok {
		return nil, fmt.Errorf("it has no listener %s", s.given.Engine.InterBrokerListener)
	}
	channel, err := security.BrokerChannel(s.given.Security, e.Listener, security.Protocol(e.Protocol))
	if err != nil {
		return nil, err
	}
	node, err := client.NewNode(net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))), channel, describeTimeout)
	if err != nil {
		return nil, err
	}
	defer node.Close()
	values, err := node.Settings(ctx, b.ID)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("no answer within %v", describeTimeout)
	}
	return values, err
}

// brokersToAsk are the registered brokers: the controller, and then the others in the order of their registration.
func (zr *znodeReader) brokersToAsk() (brokers []model.Broker, err error) {
	names, err := zr.children(model.BrokerIDsPath)
	if err != nil {
		return nil, err
	}
	paths := []string{model.ControllerPath}
	for _, name := range names {
		paths = append(paths, model.BrokerIDsPath+"/"+name)
	}
	znodes, err := zr.get(paths...)
	if err != nil {
		return nil, err
	}
	controller, noController := model.DecodeControllerRegistration(model.ControllerPath, znodes[model.ControllerPath].Data)
	delete(znodes, model.ControllerPath)
	for _, z := range slices.SortedFunc(maps.Values(znodes), func(a, b model.Znode) int { return cmp.Compare(a.Stat.Czxid, b.Stat.Czxid) }) {
		registration, err := model.DecodeBroker(z.Path, z.Data)
		b := registration.Broker
		b.ID = model.ParsePath(z.Path).Broker
		switch {
		case err != nil:
		case noController != nil || b.ID != controller.Broker:
			brokers = append(brokers, b)
		case !controller.Outsider:
			brokers = slices.Insert(brokers, 0, b)
		}
	}
	return brokers, nil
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
	for pause := minDescribePause; ; pause = min(2*pause, maxDescribePause) {
		select {
		case <-ctx.Done():
			return
		case <-c.settings.wake:
			pause = minDescribePause / 2
		case <-time.After(pause):
		}
		c.learnSettings(ctx)
	}
}

// learnSettings asks the brokers, and gives the controller what has changed. Like Kafka's, a controller that has
// its settings keeps them during its term.
func (c *Control) learnSettings(ctx context.Context) {
	s := &c.settings
	s.asking.Lock()
	defer s.asking.Unlock()
	was := s.current.Load()
	if was.err == nil && c.term.Load() != nil {
		return
	}
	now := s.ask(ctx, &znodeReader{c.admin.Conn})
	if now.err != nil && was.err == nil || ctx.Err() != nil {
		return
	}
	s.current.Store(now)
	if !reflect.DeepEqual(was.Engine.Settings(), now.Engine.Settings()) {
		c.input(&model.SettingsLearned{Broker: now.broker, Settings: now.Engine.Settings()})
	}
	c.outside.SetStaticUnclean(model.IsOn(now.Engine.BrokerConfig[model.UncleanSetting]))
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
	if learned, ok := in.(*model.ProtocolLearned); ok {
		c.learnSettings(ctx)
		if configured := c.settings.current.Load().Engine.IBP; configured != model.NoIBP {
			learned.IBP = min(learned.IBP, configured)
		}
	}
	c.input(in)
}
