package app

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/kafka/security"
	"kstate/model"
)

func TestWhatASurveyOfBrokersAllows(t *testing.T) {
	open := brokerContact{}
	authorizing := brokerContact{settings: map[string]string{"authorizer.class.name": "AclAuthorizer"}}
	secretive := brokerContact{settingsErr: errNoAnswer}
	silent := brokerContact{refusal: errNoAnswer, settingsErr: errNoAnswer}
	denying := brokerContact{refusal: errNoClusterAction, settingsErr: errNoClusterAction}
	for name, row := range map[string]struct {
		contacts      []brokerContact
		fit, forwards bool
	}{
		"no broker":              {nil, true, false},
		"all are open":           {[]brokerContact{open, open}, true, true},
		"one is silent":          {[]brokerContact{silent, open}, true, true},
		"one has an authorizer":  {[]brokerContact{open, authorizing}, true, false},
		"one hides its settings": {[]brokerContact{open, secretive}, true, false},
		"one denies kstate":      {[]brokerContact{open, denying}, true, false},
		"none accepts kstate":    {[]brokerContact{silent, denying}, false, false},
	} {
		s := &brokerSurvey{contacts: row.contacts}
		if (s.unfit() == nil) != row.fit || s.noAuthorizer() != row.forwards {
			t.Errorf("%s: unfit: %v; no authorizer: %v", name, s.unfit(), s.noAuthorizer())
		}
	}
}

func TestListenersThatCannotBeReachedAreWarnings(t *testing.T) {
	on := func(listener, host string) model.Broker {
		return model.Broker{Endpoints: []model.Endpoint{{Listener: listener, Host: host}}}
	}
	for _, row := range []struct {
		self, broker model.Broker
		want         string
	}{
		{on("A", "localhost"), on("A", "127.0.0.1"), "[]"},
		{on("A", "laptop"), on("A", "kafka1"), "[]"},
		{on("A", "localhost"), on("A", "kafka1"), "loopback"},
		{on("A", "laptop"), on("CLIENT", "kafka1"), "cannot find the controller: CLIENT"},
	} {
		s := &brokerSurvey{contacts: []brokerContact{{Broker: row.broker}}}
		if got := fmt.Sprint(s.warnings(row.self)); !strings.Contains(got, row.want) {
			t.Errorf("%+v: %s", row, got)
		}
	}
}

func TestATermFailsOnlyWhileEveryChannelDoes(t *testing.T) {
	traffic := &brokerTraffic{deniedSince: map[int32]time.Time{}}
	traffic.note(&model.Responded{Broker: 1, Response: model.ControlResponse{Error: model.ErrClusterAuthorizationFailed}})
	now := time.Now().Add(time.Hour)
	channels := []model.Channel{{Broker: 1}, {Broker: 2, Depth: 1, HeadSince: now.Add(-time.Minute).UnixMilli()}}
	if failing, denied := traffic.failingFor(channels, now); failing != time.Minute || len(denied) != 1 {
		t.Errorf("failing for %v, denied by %v", failing, denied)
	}
	traffic.note(&model.Responded{Broker: 1})
	if failing, _ := traffic.failingFor(channels, now); failing != 0 {
		t.Errorf("failing for %v after an answer", failing)
	}
}

func TestARejectionEndsATermSoonerThanSilence(t *testing.T) {
	for refusal, want := range map[error]time.Duration{
		errNoAnswer:              unreachableLimit,
		errNoClusterAction:       rejectedLimit,
		new(security.LoginError): rejectedLimit,
	} {
		s := &brokerSurvey{contacts: []brokerContact{{refusal: refusal}}}
		if got := s.patience(); got != want {
			t.Errorf("%#v: %v, want %v", refusal, got, want)
		}
	}
}
