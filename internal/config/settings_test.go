package config

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/model"
)

func TestProperties(t *testing.T) {
	got, err := ReadProperties(strings.NewReader("# comment\n! another\n\n a = b \n" + `c:d\
   e
f g=h
i\=j\ k=l\tm\\
n
o=\u00e4\uD83D\uDE00
p=1
p=2
q=end\`))
	want := map[string]string{"a": "b ", "c": "de", "f": "g=h", "i=j k": "l\tm\\", "n": "", "o": "ä😀", "p": "2", "q": "end"}
	if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%q, %v, want %q", got, err, want)
	}
	for _, bad := range []string{"a=1\nssl.key.password=\\u12x4\n", "a=1\nssl.key.password=\\u12"} {
		if _, err := ReadProperties(strings.NewReader(bad)); err == nil || !strings.Contains(err.Error(), "line 2") || strings.Contains(err.Error(), "12") {
			t.Errorf("%v", err)
		}
	}
}

func TestSettings(t *testing.T) {
	c, err := Read(map[string]string{"delete.topic.enable": " FALSE", "num.partitions": "4", "leader.imbalance.check.interval.seconds": "60",
		"unclean.leader.election.enable": "true", "control.plane.listener.name": "control", "inter.broker.listener.name": "inside",
		"inter.broker.protocol.version": "2.8.1", "zookeeper.session.timeout.ms": "6000", "log.dirs": "/x", "broker.rack": "r"})
	if err != nil {
		t.Fatal(err)
	}
	e := c.Engine
	if e.DeleteTopicEnable || e.NumPartitions != 4 || e.ImbalanceCheckInterval != 60_000 || e.BrokerConfig["unclean.leader.election.enable"] != "true" ||
		e.InterBrokerListener != "CONTROL" || e.IBP != model.IBP_2_8_IV1 || c.SessionTimeout != 6*time.Second || c.Rack != "r" || !e.AutoRebalance {
		t.Errorf("%+v", c)
	}
}

func TestChange(t *testing.T) {
	cfg := engine.DefaultConfig(1000)
	for _, x := range []struct {
		change  model.ChangeSetting
		atStart bool
		err     string
	}{
		{model.ChangeSetting{Name: "delete.topic.enable", Value: "false"}, true, ""},
		{model.ChangeSetting{Name: "leader.imbalance.per.broker.percentage", Value: "3"}, true, ""},
		{model.ChangeSetting{Name: "leader.imbalance.per.broker.percentage", Unset: true}, true, ""},
		{model.ChangeSetting{Name: model.UncleanSetting, Value: "true"}, false, ""},
		{model.ChangeSetting{Name: "min.insync.replicas", Value: "2", Topic: "t"}, false, ""},
		{model.ChangeSetting{Name: "min.insync.replicas", Value: "abc", Topic: "t"}, false, "abc"},
		{model.ChangeSetting{Name: "any", Value: "thing", Topic: "t"}, false, "unknown topic config name"},
		{model.ChangeSetting{Name: "any", Topic: "t", Unset: true}, false, ""},
		{model.ChangeSetting{Name: "num.partitions", Value: "3"}, false, "is not a setting"},
		{model.ChangeSetting{Name: "delete.topic.enable", Value: "perhaps"}, false, "must be true or false"},
	} {
		atStart, err := Change(&cfg, x.change)
		if atStart != x.atStart || (err == nil) != (x.err == "") || err != nil && !strings.Contains(err.Error(), x.err) {
			t.Errorf("%+v: at start %t, %v", x.change, atStart, err)
		}
	}
	if cfg.DeleteTopicEnable || cfg.ImbalancePercentage != 10 || cfg.BrokerConfig[model.UncleanSetting] != "true" {
		t.Errorf("%+v", cfg)
	}
}
