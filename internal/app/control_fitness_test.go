package app

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// kstate is fit to be the controller unless brokers are registered and none accepts its requests. It
// decides that from a brokerSurvey, which has the result of a test connection to each broker.

func TestSurveyDecidesFitnessAndAuthorizer(t *testing.T) {
	var (
		open           = brokerContact{}
		withAuthorizer = brokerContact{settings: map[string]string{"authorizer.class.name": "AclAuthorizer"}}
		hidingConfigs  = brokerContact{settingsErr: errNoAnswer}
		silent         = brokerContact{err: errNoAnswer, settingsErr: errNoAnswer}
		denying        = brokerContact{err: errNoClusterAction, settingsErr: errNoClusterAction}
	)
	tests := []struct {
		name             string
		contacts         []brokerContact
		wantFit          bool
		wantNoAuthorizer bool // the cluster is known to have none
	}{
		{name: "no broker", wantFit: true},
		{name: "all are open", contacts: []brokerContact{open, open}, wantFit: true, wantNoAuthorizer: true},
		{name: "one is silent", contacts: []brokerContact{silent, open}, wantFit: true, wantNoAuthorizer: true},
		{name: "one has an authorizer", contacts: []brokerContact{open, withAuthorizer}, wantFit: true},
		{name: "one hides its configs", contacts: []brokerContact{open, hidingConfigs}, wantFit: true},
		{name: "one denies kstate", contacts: []brokerContact{open, denying}, wantFit: true},
		{name: "none accepts kstate", contacts: []brokerContact{silent, denying}, wantFit: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			survey := &brokerSurvey{contacts: tt.contacts}

			if err := survey.checkFitness(); (err == nil) != tt.wantFit {
				t.Errorf("checkFitness: got %v, want fit: %t", err, tt.wantFit)
			}
			if got := survey.noAuthorizer(); got != tt.wantNoAuthorizer {
				t.Errorf("noAuthorizer: got %t, want %t", got, tt.wantNoAuthorizer)
			}
		})
	}
}

func TestSurveyWarnsIfBrokersCannotReachKstate(t *testing.T) {
	listening := func(listener, host string) model.Broker {
		return model.Broker{Endpoints: []model.Endpoint{{Listener: listener, Host: host}}}
	}
	tests := []struct {
		name           string
		kstate, broker model.Broker
		want           string // a part of the printed list of warnings
	}{
		{"both on loopback", listening("A", "localhost"), listening("A", "127.0.0.1"), "[]"},
		{"both on the network", listening("A", "laptop"), listening("A", "kafka1"), "[]"},
		{"only kstate on loopback", listening("A", "localhost"), listening("A", "kafka1"), "loopback"},
		{
			"kstate lacks the broker's listener",
			listening("A", "laptop"), listening("CLIENT", "kafka1"),
			"cannot find the controller: CLIENT",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			survey := &brokerSurvey{contacts: []brokerContact{{Broker: tt.broker}}}
			checkContains(t, "warnings", fmt.Sprint(survey.warnings(tt.kstate)), tt.want)
		})
	}
}

func TestTrafficFailsOnlyWhileEveryChannelFails(t *testing.T) {
	// Broker 1 has been denying kstate for an hour, and broker 2 has been silent for a minute.
	traffic := &brokerTraffic{deniedSince: map[int32]time.Time{}}
	denial := model.ControlResponse{Error: model.ErrClusterAuthorizationFailed}
	traffic.record(&model.Responded{Broker: 1, Response: denial})
	now := time.Now().Add(time.Hour)
	channels := []model.Channel{
		{Broker: 1},
		{Broker: 2, Depth: 1, HeadSince: now.Add(-time.Minute).UnixMilli()},
	}

	failingFor, deniedBy := traffic.failingFor(channels, now)
	if failingFor != time.Minute {
		t.Errorf("got failures for %v, want 1m", failingFor)
	}
	if !slices.Equal(deniedBy, []int32{1}) {
		t.Errorf("got denials by brokers %v, want [1]", deniedBy)
	}

	traffic.record(&model.Responded{Broker: 1})
	if failingFor, _ := traffic.failingFor(channels, now); failingFor != 0 {
		t.Errorf("after a successful response: got failures for %v, want 0s", failingFor)
	}
}

func TestGracePeriodIsShorterForRejectionThanForSilence(t *testing.T) {
	tests := []struct {
		err  error
		want time.Duration
	}{
		{errNoAnswer, unreachableLimit},
		{errNoClusterAction, rejectedLimit},
		{new(security.LoginError), rejectedLimit},
	}
	for _, tt := range tests {
		survey := &brokerSurvey{contacts: []brokerContact{{err: tt.err}}}
		if got := survey.gracePeriod(); got != tt.want {
			t.Errorf("grace period for %#v: got %v, want %v", tt.err, got, tt.want)
		}
	}
}

// In each case, the only broker stops responding to the controller at the start of the term. After
// rejectedLimit, watchFitness surveys it to decide whether kstate must resign.
func TestWatchFitnessWithSilentBroker(t *testing.T) {
	const surveyTime = 2 * time.Second
	tests := []struct {
		name       string
		surveyErr  error
		termLength time.Duration
		wantSurvey bool
		wantResign bool
	}{
		{
			name:      "silence is short",
			surveyErr: errNoClusterAction, termLength: rejectedLimit - time.Second,
		},
		{
			name:      "broker is only busy",
			surveyErr: nil, termLength: 2 * unreachableLimit,
			wantSurvey: true,
		},
		{
			name:      "broker's registration may yet expire",
			surveyErr: errNoAnswer, termLength: unreachableLimit - time.Second,
			wantSurvey: true,
		},
		{
			name:      "broker stays unreachable",
			surveyErr: errNoAnswer, termLength: 2 * unreachableLimit,
			wantSurvey: true, wantResign: true,
		},
		{
			name:      "broker rejects kstate",
			surveyErr: errNoClusterAction, termLength: 2 * rejectedLimit,
			wantSurvey: true, wantResign: true,
		},
		{
			name:      "term ends during the survey",
			surveyErr: errNoClusterAction, termLength: rejectedLimit + surveyTime/2,
			wantSurvey: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				term, cancel := context.WithTimeout(t.Context(), tt.termLength)
				defer cancel()
				silent := model.Channel{Broker: 1, Depth: 1, HeadSince: time.Now().UnixMilli()}
				channels := func() []model.Channel { return []model.Channel{silent} }
				surveyed := false
				survey := func(context.Context) *brokerSurvey {
					surveyed = true
					time.Sleep(surveyTime)
					return &brokerSurvey{contacts: []brokerContact{{err: tt.surveyErr}}}
				}

				err := new(Control).watchFitness(term, channels, survey)

				if surveyed != tt.wantSurvey {
					t.Errorf("surveyed the broker: got %t, want %t", surveyed, tt.wantSurvey)
				}
				if (err != nil) != tt.wantResign {
					t.Errorf("got %v, want a reason to resign: %t", err, tt.wantResign)
				}
				if err == nil && term.Err() == nil {
					t.Error("watchFitness returned nil before the end of the term")
				}
			})
		})
	}
}
