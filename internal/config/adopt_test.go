package config

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func controllerWith(t *testing.T, overrides ...string) *Controller {
	t.Helper()
	var b *Broker
	for _, o := range overrides {
		name, text, _ := strings.Cut(o, "=")
		b = b.With(OverrideSource, name, text)
	}
	c, err := b.Controller()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestUnknownSettingsMoveNoLeader(t *testing.T) {
	a := controllerWith(t).Adopt(Reported{Broker: 1, Values: map[string]string{AutoRebalance: "perhaps"}})
	if e := a.Engine; e.AutoRebalance || model.IsOn(e.BrokerConfig[model.UncleanSetting]) || !e.DeleteTopicEnable || e.ReplicationFactor != 1 {
		t.Errorf("%+v", e)
	}
	if len(a.Assumed()) != len(decisiveSettings) || a.Origins() != nil {
		t.Errorf("assumed %q, known %q", a.Assumed(), a.Origins())
	}
}

func TestTheOperatorWinsOverTheBrokers(t *testing.T) {
	reported := map[string]string{AutoRebalance: "true", model.UncleanSetting: "true", DeleteTopicEnable: "false",
		"num.partitions": "6", "default.replication.factor": "2", Protocol: "2.6-IV0"}
	a := controllerWith(t, AutoRebalance+"=false").Adopt(Reported{Broker: 2, Values: reported})
	if e := a.Engine; e.AutoRebalance || e.DeleteTopicEnable || e.NumPartitions != 6 || e.ReplicationFactor != 2 || e.IBP != model.IBP_2_6_IV0 {
		t.Errorf("%+v", e)
	}
	want := []string{"settings from --override: auto.leader.rebalance.enable=false",
		"settings from broker 2: unclean.leader.election.enable=true, delete.topic.enable=false, num.partitions=6, default.replication.factor=2, inter.broker.protocol.version=2.6-IV0"}
	if !slices.Equal(a.Origins(), want) || a.Assumed() != nil {
		t.Errorf("known %q, assumed %q", a.Origins(), a.Assumed())
	}
	if on, known := a.InForce().WithReported(reported).Switch(AutoRebalance); on || !known {
		t.Error("plans go by the brokers' setting, not by the controller's")
	}
}

func TestRulesThatKstateDoesNotEnforce(t *testing.T) {
	const acls = "kafka.security.authorizer.AclAuthorizer"
	for _, c := range []struct {
		reported, want string
		given          []string
	}{
		{authorizerClass, "checks no ACLs", nil},
		{authorizerClass, "without super.users", []string{authorizerClass + "=" + acls}},
		{authorizerClass, "", []string{authorizerClass + "=" + acls, "super.users=User:kafka"}},
		{CreateTopicPolicy, "have a policy", nil},
	} {
		got := strings.Join(controllerWith(t, c.given...).Unenforced(Reported{Values: map[string]string{c.reported: acls}}, false), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
