package app

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/model"
)

const (
	// firstAnswerTimeout is how long a survey waits for any broker to respond, including the login.
	firstAnswerTimeout = 10 * time.Second
	// stragglerTimeout is how long it waits for the other brokers once one has accepted kstate.
	stragglerTimeout = 2 * time.Second
)

var (
	errNoBroker        = errors.New("no broker is registered yet")
	errNoAnswer        = errors.New("no response in time")
	errNoClusterAction = errors.New("kstate's principal lacks the ClusterAction permission on the cluster")
)

// A brokerSurvey holds the results of making a test connection to every registered broker. It shows
// whether the brokers would accept kstate as their controller, and what their configs are.
type brokerSurvey struct {
	contacts []brokerContact // in the order of znodeReader.registeredBrokers
	at       time.Time
}

// A brokerContact is the result of a test connection to one broker, made with the controller's
// listener and credentials.
type brokerContact struct {
	model.Broker
	err error // why the broker would not take the controller's requests; nil if it would

	settings    map[string]string // the broker's configs
	settingsErr error             // why they are unknown
}

// surveyBrokers contacts all registered brokers concurrently.
func surveyBrokers(ctx context.Context, zr *znodeReader, given *config.Controller) (*brokerSurvey, error) {
	brokers, err := zr.registeredBrokers()
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, firstAnswerTimeout)
	defer cancel()
	startStragglerTimer := sync.OnceFunc(func() { time.AfterFunc(stragglerTimeout, cancel) })

	contacts := make([]brokerContact, len(brokers))
	var wg sync.WaitGroup
	for i, b := range brokers {
		wg.Go(func() {
			contacts[i] = contactBroker(ctx, b, given)
			if contacts[i].err == nil {
				startStragglerTimer()
			}
		})
	}
	wg.Wait()
	return &brokerSurvey{contacts: contacts, at: time.Now()}, nil
}

// contactBroker logs in to b, reads its configs and checks that it authorizes the controller.
func contactBroker(ctx context.Context, b model.Broker, given *config.Controller) brokerContact {
	node, err := newBrokerClient(b, given)
	if err == nil {
		defer node.Close()
		_, err = node.APIVersions(ctx)
	}
	if err != nil {
		err = orNoAnswer(ctx, err)
		return brokerContact{Broker: b, err: err, settingsErr: err}
	}

	settings, err := node.Settings(ctx, b.ID)
	contact := brokerContact{Broker: b, settings: settings, settingsErr: orNoAnswer(ctx, err)}
	if contact.mayAuthorize() && node.DeniesClusterAction(ctx) {
		contact.err = errNoClusterAction
	}
	return contact
}

// orNoAnswer returns err, or errNoAnswer if there was an error and ctx has ended.
func orNoAnswer(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return errNoAnswer
	}
	return err
}

// newBrokerClient returns a client that connects to b in the same way as the controller does.
func newBrokerClient(b model.Broker, given *config.Controller) (*client.Node, error) {
	endpoint, ok := b.Endpoint(given.Engine.InterBrokerListener)
	if !ok {
		return nil, fmt.Errorf("it has no listener %s", given.Engine.InterBrokerListener)
	}
	channel, err := security.BrokerChannel(given.Security, endpoint.Listener, security.Protocol(endpoint.Protocol))
	if err != nil {
		return nil, err
	}

	address := net.JoinHostPort(endpoint.Host, strconv.Itoa(int(endpoint.Port)))
	return client.NewNode(address, channel, firstAnswerTimeout)
}

// mayAuthorize reports whether the broker has an authorizer, or might because its configs are unknown.
func (c brokerContact) mayAuthorize() bool {
	return c.settingsErr != nil || strings.TrimSpace(c.settings[config.Authorizer]) != ""
}

// hidesConfigs reports whether kstate has logged in to the broker, but hasn't learned its configs.
func (c brokerContact) hidesConfigs() bool {
	loggedIn := c.err == nil || c.err == errNoClusterAction
	return loggedIn && c.settingsErr != nil
}

// deniesConfigs reports whether the broker hides its configs because kstate may not read them.
func (c brokerContact) deniesConfigs() bool {
	response, ok := errors.AsType[*client.NodeError](c.settingsErr)
	return ok && response.Code == model.ErrClusterAuthorizationFailed
}

// reportedSettings returns a copy of the configs of the first broker that has reported them.
func (s *brokerSurvey) reportedSettings() (config.Reported, error) {
	if len(s.contacts) == 0 {
		return config.Reported{}, errNoBroker
	}

	var all []map[string]string
	for _, c := range s.contacts {
		all = append(all, c.settings)
	}
	for _, c := range s.contacts {
		if c.settingsErr == nil {
			return config.Reported{Broker: c.ID, Values: maps.Clone(c.settings), All: all}, nil
		}
	}
	first := s.contacts[0]
	return config.Reported{}, fmt.Errorf("broker %d: %w", first.ID, first.settingsErr)
}

// noAuthorizer reports whether the cluster is known to have no authorizer. At least one broker must
// have reported that it has none, and so must every other broker that kstate could log in to.
func (s *brokerSurvey) noAuthorizer() bool {
	_, err := s.reportedSettings()
	allHaveReported := err == nil && !slices.ContainsFunc(s.contacts, brokerContact.hidesConfigs)
	return allHaveReported && s.reported(config.Authorizer) == ""
}

// reported returns the first value that is not empty which any broker has reported for a config.
func (s *brokerSurvey) reported(name string) string {
	for _, c := range s.contacts {
		if value := strings.TrimSpace(c.settings[name]); value != "" {
			return value
		}
	}
	return ""
}

func (s *brokerSurvey) brokers() (list []model.Broker) {
	for _, c := range s.contacts {
		list = append(list, c.Broker)
	}
	return list
}
