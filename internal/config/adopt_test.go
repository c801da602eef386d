package config

import (
	"strings"
	"testing"

	"kstate/engine"
	"kstate/model"
)

// When kstate takes over as the controller, it adopts the settings that a broker reports, except
// those that the operator has overridden.

// mustController returns a controller's settings, given only overrides of the form name=value.
func mustController(t *testing.T, overrides ...string) *Controller {
	t.Helper()
	var given *Broker
	for _, override := range overrides {
		name, value, _ := strings.Cut(override, "=")
		given = given.With(OverrideSource, name, value)
	}

	controller, err := given.Controller()
	if err != nil {
		t.Fatal(err)
	}
	return controller
}

// Without a usable value, kstate must assume settings under which it moves no leader by itself.
func TestAdoptAssumesCautiousValuesForUnknownSettings(t *testing.T) {
	adopted := mustController(t).Adopt(Reported{Broker: 1, Values: map[string]string{AutoRebalance: "perhaps"}})

	cfg := adopted.Engine
	checkEqual(t, "AutoRebalance", cfg.AutoRebalance, false)
	checkEqual(t, "unclean elections", model.IsOn(cfg.BrokerConfig[model.UncleanSetting]), false)
	checkEqual(t, "DeleteTopicEnable", cfg.DeleteTopicEnable, true)
	checkEqual(t, "ReplicationFactor", cfg.ReplicationFactor, 1)

	checkEqual(t, "number of assumed settings", len(adopted.Assumed()), len(decisiveSettings))
	checkEqual(t, "Origins", adopted.Origins(), nil)
}

func TestAdoptPrefersOverridesToReportedValues(t *testing.T) {
	reported := map[string]string{
		AutoRebalance:                "true",
		model.UncleanSetting:         "true",
		DeleteTopicEnable:            "false",
		"num.partitions":             "6",
		"default.replication.factor": "2",
		Protocol:                     "2.6-IV0",
	}

	adopted := mustController(t, AutoRebalance+"=false").Adopt(Reported{Broker: 2, Values: reported})

	cfg := adopted.Engine
	checkEqual(t, "AutoRebalance", cfg.AutoRebalance, false)
	checkEqual(t, "DeleteTopicEnable", cfg.DeleteTopicEnable, false)
	checkEqual(t, "NumPartitions", cfg.NumPartitions, 6)
	checkEqual(t, "ReplicationFactor", cfg.ReplicationFactor, 2)
	checkEqual(t, "IBP", cfg.IBP, model.IBP_2_6_IV0)

	checkEqual(t, "Assumed", adopted.Assumed(), nil)
	checkEqual(t, "Origins", adopted.Origins(), []string{
		"settings from --override: auto.leader.rebalance.enable=false",
		"settings from broker 2: unclean.leader.election.enable=true, delete.topic.enable=false, num.partitions=6, default.replication.factor=2, inter.broker.protocol.version=2.6-IV0",
	})

	// Plans must also go by the controller's value, even if the brokers report theirs again.
	enabled, known := adopted.InForce().WithReported(reported).Switch(AutoRebalance)
	checkEqual(t, "AutoRebalance in force is known", known, true)
	checkEqual(t, "AutoRebalance in force", enabled, false)
}

func TestAdoptTakesDecompressionLimitOnlyFromBrokers(t *testing.T) {
	const limit = model.DecompressionLimitSetting
	type report = map[string]string
	knowing := report{MinISR: "1", limit: "1000"}
	unknowing := report{MinISR: "1"}

	tests := []struct {
		name          string
		reports       []report
		wantCertainty engine.Certainty
		wantAdopted   bool
	}{
		{"all know it", []report{knowing, knowing}, engine.Certainly, true},
		{"one is silent", []report{knowing, nil}, engine.Perhaps, true},
		{"all are silent", []report{nil}, engine.Perhaps, false},
		{"rolling upgrade", []report{knowing, nil, unknowing}, engine.CertainlyNot, false},
		{"none knows it", []report{unknowing}, engine.CertainlyNot, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			controller := mustController(t, limit+"=5")
			before := controller.Adopt(Reported{})

			adopted := controller.Adopt(Reported{Broker: 1, Values: tt.reports[0], All: tt.reports})

			_, isAdopted := adopted.Engine.BrokerConfig[limit]
			checkEqual(t, "AllKnow", AllKnow(limit, tt.reports), tt.wantCertainty)
			checkEqual(t, "the engine has the limit", isAdopted, tt.wantAdopted)
			checkEqual(t, "an upgrade outdates the settings", adopted.Outdates(before), tt.wantAdopted)
			checkEqual(t, "a downgrade outdates the settings", before.Outdates(adopted), tt.wantAdopted)
		})
	}

	checkEqual(t, "WorthKeeping", WorthKeeping(knowing), knowing)
}

func TestAuthorizerWithoutSuperUsersGetsWarning(t *testing.T) {
	const authorizer = Authorizer + "=kafka.security.authorizer.AclAuthorizer"

	checkEqual(t, "warnings without an authorizer", len(mustController(t).AuthorizerWarnings()), 0)
	checkEqual(t, "warnings without super users", len(mustController(t, authorizer).AuthorizerWarnings()), 1)
	checkEqual(t, "warnings with both", len(mustController(t, authorizer, "super.users=User:kafka").AuthorizerWarnings()), 0)
}
