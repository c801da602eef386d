package app

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/kafka/security"
	"kstate/model"
)

func TestWhatASurveyOfBrokersAllows(t *testing.T) {
	open := brokerContact{}
	authorizing := brokerContact{settings: map[string]string{"authorizer.class.name": "AclAuthorizer"}}
	secretive := brokerContact{settingsErr: errNoAnswer}
	silent := brokerContact{err: errNoAnswer, settingsErr: errNoAnswer}
	denying := brokerContact{err: errNoClusterAction, settingsErr: errNoClusterAction}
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
		if (s.checkFitness() == nil) != row.fit || s.noAuthorizer() != row.forwards {
			t.Errorf("%s: unfit: %v; no authorizer: %v", name, s.checkFitness(), s.noAuthorizer())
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
	traffic.record(&model.Responded{Broker: 1, Response: model.ControlResponse{Error: model.ErrClusterAuthorizationFailed}})
	now := time.Now().Add(time.Hour)
	channels := []model.Channel{{Broker: 1}, {Broker: 2, Depth: 1, HeadSince: now.Add(-time.Minute).UnixMilli()}}
	if failing, denied := traffic.failingFor(channels, now); failing != time.Minute || len(denied) != 1 {
		t.Errorf("failing for %v, denied by %v", failing, denied)
	}
	traffic.record(&model.Responded{Broker: 1})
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
		s := &brokerSurvey{contacts: []brokerContact{{err: refusal}}}
		if got := s.gracePeriod(); got != want {
			t.Errorf("%#v: %v, want %v", refusal, got, want)
		}
	}
}

func TestWhenASilentBrokerEndsATerm(t *testing.T) {
	const second = time.Second
	for name, row := range map[string]struct {
		refusal        error // of the survey, which takes two seconds
		termLasts      time.Duration
		asked, resigns bool
	}{
		"the silence is short":            {errNoClusterAction, rejectedLimit - second, false, false},
		"it is only busy":                 {nil, 2 * unreachableLimit, true, false},
		"its registration may yet expire": {errNoAnswer, unreachableLimit - second, true, false},
		"it stays unreachable":            {errNoAnswer, 2 * unreachableLimit, true, true},
		"it rejects kstate":               {errNoClusterAction, 2 * rejectedLimit, true, true},
		"the term ends during the survey": {errNoClusterAction, rejectedLimit + second, true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			term, end := context.WithTimeout(t.Context(), row.termLasts)
			defer end()
			silent := []model.Channel{{Broker: 1, Depth: 1, HeadSince: time.Now().UnixMilli()}}
			asked := false
			survey := func(context.Context) *brokerSurvey {
				asked = true
				time.Sleep(2 * second)
				return &brokerSurvey{contacts: []brokerContact{{err: row.refusal}}}
			}
			why := new(Control).watchFitness(term, func() []model.Channel { return silent }, survey)
			if asked != row.asked || (why != nil) != row.resigns {
				t.Errorf("%s: the broker was asked: %t; the reason to resign: %v", name, asked, why)
			}
			if why == nil && term.Err() == nil {
				t.Errorf("%s: the watch has ended before the term", name)
			}
		})
	}
}
