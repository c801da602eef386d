package config

import (
	"testing"
	"time"

	"kstate/engine"
	"kstate/model"
	"kstate/model/command"
)

func TestReadParsesControllerSettings(t *testing.T) {
	controller, err := Read(map[string]string{
		"delete.topic.enable":                     " FALSE",
		"num.partitions":                          "4",
		"leader.imbalance.check.interval.seconds": "60",
		"unclean.leader.election.enable":          "true",
		"control.plane.listener.name":             "control", // takes precedence over the next
		"inter.broker.listener.name":              "inside",
		"inter.broker.protocol.version":           "2.8.1",
		"zookeeper.session.timeout.ms":            "6000",
		"log.dirs":                                "/x", // doesn't concern a controller
		"broker.rack":                             "r",
	})
	if err != nil {
		t.Fatal(err)
	}

	cfg := controller.Engine
	checkEqual(t, "DeleteTopicEnable", cfg.DeleteTopicEnable, false)
	checkEqual(t, "NumPartitions", cfg.NumPartitions, 4)
	checkEqual(t, "ImbalanceCheckInterval", cfg.ImbalanceCheckInterval, 60_000)
	checkEqual(t, "unclean elections", cfg.BrokerConfig["unclean.leader.election.enable"], "true")
	checkEqual(t, "InterBrokerListener", cfg.InterBrokerListener, "CONTROL")
	checkEqual(t, "IBP", cfg.IBP, model.IBP_2_8_IV1)
	checkEqual(t, "AutoRebalance, by default", cfg.AutoRebalance, true)
	checkEqual(t, "SessionTimeout", controller.SessionTimeout, 6*time.Second)
	checkEqual(t, "Rack", controller.Rack, "r")
}

func TestChange(t *testing.T) {
	const imbalance = "leader.imbalance.per.broker.percentage"

	// The steps apply to one config, in order.
	steps := []struct {
		change      command.ChangeSetting
		wantAtStart bool // Kafka reads the setting only when the controller starts
		wantErr     string
	}{
		// The controller's settings.
		{change: command.ChangeSetting{Name: "delete.topic.enable", Value: "false"}, wantAtStart: true},
		{change: command.ChangeSetting{Name: imbalance, Value: "3"}, wantAtStart: true},
		{change: command.ChangeSetting{Name: imbalance, Unset: true}, wantAtStart: true},
		{change: command.ChangeSetting{Name: model.UncleanSetting, Value: "true"}},

		// Topic configs are only validated.
		{change: command.ChangeSetting{Topic: "t", Name: "min.insync.replicas", Value: "2"}},
		{change: command.ChangeSetting{Topic: "t", Name: "min.insync.replicas", Value: "abc"}, wantErr: "abc"},
		{change: command.ChangeSetting{Topic: "t", Name: "any", Value: "thing"}, wantErr: "unknown topic config name"},
		{change: command.ChangeSetting{Topic: "t", Name: "any", Unset: true}},

		// Rejected changes must leave the config alone.
		{change: command.ChangeSetting{Name: "num.partitions", Value: "3"}, wantErr: "is not a setting"},
		{
			change:  command.ChangeSetting{Name: "delete.topic.enable", Value: "perhaps"},
			wantErr: "must be true or false",
		},
	}

	const controllerID = 1000
	cfg := engine.DefaultConfig(controllerID)
	for _, step := range steps {
		atStart, err := Change(&cfg, step.change)

		if step.wantErr != "" {
			checkErrorContains(t, err, step.wantErr)
		} else if err != nil {
			t.Errorf("Change(%+v): got error %v, want none", step.change, err)
		}
		if atStart != step.wantAtStart {
			t.Errorf("Change(%+v): got atStart %t, want %t", step.change, atStart, step.wantAtStart)
		}
	}

	checkEqual(t, "DeleteTopicEnable", cfg.DeleteTopicEnable, false)
	checkEqual(t, "ImbalancePercentage, back at its default", cfg.ImbalancePercentage, 10)
	checkEqual(t, "unclean elections", cfg.BrokerConfig[model.UncleanSetting], "true")
}
