package app

import (
	"context"
	"testing"

	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/lab/broker"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// reporting returns a broker that has reported one config.
func reporting(name, value string) brokerContact {
	return brokerContact{settings: map[string]string{name: value}}
}

// listeningOn returns c with a listener for each protocol, named after it.
func (c brokerContact) listeningOn(protocols ...string) brokerContact {
	for _, protocol := range protocols {
		c.Endpoints = append(c.Endpoints, model.Endpoint{Listener: protocol, Protocol: protocol})
	}
	return c
}

func TestGapsInProtection(t *testing.T) {
	var (
		open           = brokerContact{}
		withAuthorizer = reporting(config.Authorizer, "AclAuthorizer")
		busy           = brokerContact{settingsErr: errNoAnswer}
		silent         = brokerContact{err: errNoAnswer, settingsErr: errNoAnswer}
		denying        = brokerContact{settingsErr: &client.NodeError{Code: model.ErrClusterAuthorizationFailed}}
		withSASL       = open.listeningOn("SASL_SSL")

		hasACLs     = protection{checksACLs: true}
		toldNone    = protection{toldNoAuthorizer: true}
		hasOpenDoor = protection{openListeners: []string{"DEBUG"}}
	)
	const (
		sayThereIsNone = "--override authorizer.class.name="
		noLogin        = "kstate's listener DEBUG does not"
	)
	type brokers = []brokerContact
	tests := []struct {
		name       string
		kstate     protection
		brokers    brokers
		want       string // a part of the refusal, or "" for none
		onlyInPlan bool   // the gap is not certain, so it ends no term
	}{
		{name: "no authorizer", brokers: brokers{open, silent}},
		{name: "one has an authorizer", brokers: brokers{open, withAuthorizer}, want: "--authorization"},
		{name: "both have one", kstate: hasACLs, brokers: brokers{withAuthorizer, denying}},
		{name: "one denies its configs", brokers: brokers{open, denying}, want: sayThereIsNone},
		{name: "one is too busy to tell", brokers: brokers{open, busy}, want: sayThereIsNone, onlyInPlan: true},
		{name: "the operator says there is none", kstate: toldNone, brokers: brokers{busy, denying}},
		{name: "the operator is wrong", kstate: toldNone, brokers: brokers{withAuthorizer}, want: "have an authorizer"},

		{name: "all listeners have SASL", kstate: hasOpenDoor, brokers: brokers{withSASL, withSASL}, want: noLogin},
		{name: "so has kstate's", brokers: brokers{withSASL}},
		{name: "one is open", kstate: hasOpenDoor, brokers: brokers{withSASL, withSASL.listeningOn("PLAINTEXT")}},
		{
			name: "certificates are optional", kstate: hasOpenDoor,
			brokers: brokers{reporting("ssl.client.auth", "requested").listeningOn("SSL")},
		},
		{
			name: "certificates are required", kstate: hasOpenDoor,
			brokers: brokers{reporting("listener.name.ssl.ssl.client.auth", "required").listeningOn("SSL"), silent.listeningOn("SSL")},
			want:    noLogin,
		},

		{
			name: "delete.topic.enable is denied", kstate: protection{checksACLs: true, assumesDeletion: true},
			brokers: brokers{denying}, want: "--override delete.topic.enable=",
		},
		{
			name: "delete.topic.enable is not reported in time", kstate: protection{checksACLs: true, assumesDeletion: true},
			brokers: brokers{busy}, want: "--override delete.topic.enable=", onlyInPlan: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			survey := &brokerSurvey{contacts: tt.brokers}

			checkError(t, tt.kstate.check(survey, brokerContact.hidesConfigs), tt.want)

			wantInTerm := tt.want
			if tt.onlyInPlan {
				wantInTerm = ""
			}
			checkError(t, tt.kstate.check(survey, brokerContact.deniesConfigs), wantInTerm)
		})
	}
}

func TestStoredACLsRefuseTakeoverWithoutBrokers(t *testing.T) {
	t.Parallel()
	const topicACLs = znode.ACLPath + "/Topic"
	cluster := newBareCluster(t)
	cluster.write(server.Create(znode.ACLPath, nil, server.Persistent), server.Create(topicACLs, nil, server.Persistent))

	// The paths alone are no ACLs. But one that is added keeps kstate out of the next election.
	err := cluster.runControl(func(_ context.Context, control *Control) {
		roleScene{cluster, control}.waitUntilIdle()
		cluster.write(
			server.Create(topicACLs+"/orders", []byte(`{"version":1,"acls":[]}`), server.Persistent),
			server.Delete(znode.ControllerPath, server.AnyVersion),
		)
		cluster.waitForNotice(control, "stays out of the election")
	})
	must(t, err)

	checkError(t, cluster.startAndQuit(), "there are ACLs in "+topicACLs)
	cluster.checkTermsBegun(1)

	cluster.options.Settings, err = cluster.options.Settings.Given.With(config.OverrideSource, config.Authorizer, "").Controller()
	must(t, err)
	must(t, cluster.runControl(func(_ context.Context, control *Control) { cluster.waitForTerm(control) }))
}

func TestKstateResignsIfFirstBrokerHasAuthorizer(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	brokers := broker.New(broker.Config{ZooKeeper: []string{cluster.options.ZooKeeper.Servers}})
	t.Cleanup(brokers.Close)
	brokers.SetProperties(map[string]string{config.Authorizer: "AclAuthorizer"})
	_, err := brokers.Add(1, broker.Settings{})
	must(t, err)

	err = cluster.runControl(func(ctx context.Context, control *Control) {
		cluster.waitForTerm(control)
		must(t, brokers.Start(t.Context()))
		cluster.takeOverAfterResignation(ctx)
		brokers.Close() // otherwise kstate would wait for the broker to hear of its successor
	})

	checkError(t, err, "resigned as the controller: the brokers have an authorizer")
}

func TestTopicPolicyStaysUntilEveryBrokerReportsNone(t *testing.T) {
	settings := &clusterSettings{given: &config.Controller{}}
	silent := brokerContact{err: errNoAnswer, settingsErr: errNoAnswer}
	surveys := []struct {
		contacts []brokerContact
		want     string
	}{
		{[]brokerContact{{}}, ""},
		{[]brokerContact{{}, reporting(config.CreateTopicPolicy, "Policy")}, "Policy"},
		{[]brokerContact{{}, silent}, "Policy"},
		{nil, "Policy"},
		{[]brokerContact{{}, {}}, ""},
	}
	for i, survey := range surveys {
		settings.storeSurvey(&brokerSurvey{contacts: survey.contacts})

		if got := settings.topicPolicy(); got != survey.want {
			t.Errorf("after survey %d: got the policy %q, want %q", i, got, survey.want)
		}
	}
}
