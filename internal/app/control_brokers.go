package app

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	// firstAnswerTimeout is how long the first broker may take to answer, with its login.
	firstAnswerTimeout = 10 * time.Second
	// stragglerTimeout is how much longer the others may take.
	stragglerTimeout = 2 * time.Second
)

var (
	errNoBroker        = errors.New("no broker is registered yet")
	errNoAnswer        = errors.New("no response in time")
	errNoClusterAction = errors.New("kstate's principal lacks the ClusterAction permission on the cluster")
)

// A brokerContact is the result of a test connection to one broker, made with the controller's
// listener and credentials.
type brokerContact struct {
	model.Broker
	err         error // why it would not take the controller's requests
	settings    map[string]string
	settingsErr error
}

// A brokerSurvey holds the results of contacting every registered broker, in the order returned by
// registeredBrokers.
type brokerSurvey struct {
	contacts []brokerContact
	at       time.Time
}

func surveyBrokers(ctx context.Context, zr *znodeReader, given *config.Controller) (*brokerSurvey, error) {
	brokers, err := zr.registeredBrokers()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, firstAnswerTimeout)
	defer cancel()
	hurry := sync.OnceFunc(func() { time.AfterFunc(stragglerTimeout, cancel) })
	contacts := make([]brokerContact, len(brokers))
	var asking sync.WaitGroup
	for i, b := range brokers {
		asking.Go(func() {
			contacts[i] = contactBroker(ctx, b, given)
			if contacts[i].err == nil {
				hurry()
			}
		})
	}
	asking.Wait()
	return &brokerSurvey{contacts, time.Now()}, nil
}

func contactBroker(ctx context.Context, b model.Broker, given *config.Controller) brokerContact {
	explain := func(err error) error {
		if err != nil && ctx.Err() != nil {
			return errNoAnswer
		}
		return err
	}
	node, err := newBrokerClient(b, given)
	if err == nil {
		defer node.Close()
		_, err = node.APIVersions(ctx)
	}
	if err != nil {
		return brokerContact{Broker: b, err: explain(err), settingsErr: explain(err)}
	}
	settings, err := node.Settings(ctx, b.ID)
	c := brokerContact{Broker: b, settings: settings, settingsErr: explain(err)}
	if c.mayAuthorize() && node.DeniesClusterAction(ctx) {
		c.err = errNoClusterAction
	}
	return c
}

// newBrokerClient connects as the controller will.
func newBrokerClient(b model.Broker, given *config.Controller) (*client.Node, error) {
	e, ok := b.Endpoint(given.Engine.InterBrokerListener)
	if !ok {
		return nil, fmt.Errorf("it has no listener %s", given.Engine.InterBrokerListener)
	}
	channel, err := security.BrokerChannel(given.Security, e.Listener, security.Protocol(e.Protocol))
	if err != nil {
		return nil, err
	}
	return client.NewNode(net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))), channel, firstAnswerTimeout)
}

func (c brokerContact) mayAuthorize() bool {
	return c.settingsErr != nil || config.Reported{Values: c.settings}.Authorizer() != ""
}

// reportedSettings are the settings of the first broker that has told them.
func (s *brokerSurvey) reportedSettings() (config.Reported, error) {
	if len(s.contacts) == 0 {
		return config.Reported{}, errNoBroker
	}
	for _, c := range s.contacts {
		if c.settingsErr == nil {
			return config.Reported{Broker: c.ID, Values: maps.Clone(c.settings)}, nil
		}
	}
	first := s.contacts[0]
	return config.Reported{}, fmt.Errorf("broker %d: %w", first.ID, first.settingsErr)
}

// noAuthorizer tells that some broker has reported none, and that every other one that answers has done so too.
func (s *brokerSurvey) noAuthorizer() bool {
	none := false
	for _, c := range s.contacts {
		switch {
		case !c.mayAuthorize():
			none = true
		case c.err == nil || c.err == errNoClusterAction:
			return false
		}
	}
	return none
}

func (s *brokerSurvey) brokers() (list []model.Broker) {
	for _, c := range s.contacts {
		list = append(list, c.Broker)
	}
	return list
}

// registeredBrokers are the registered brokers: the controller, and then the others in the order of their registration.
func (zr *znodeReader) registeredBrokers() (brokers []model.Broker, err error) {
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
