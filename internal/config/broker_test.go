package config

import (
	"strings"
	"testing"
)

func TestASettingIsUnknownUntilItIsGiven(t *testing.T) {
	var nothing *Broker
	file := OfFile("a file", map[string]string{"broker.id": "1"})
	for name, c := range map[string]struct {
		b     *Broker
		n     int
		known bool
	}{
		"nothing":             {nothing, 0, false},
		"another setting":     {nothing.With("a flag", DeleteTopicEnable, "true"), 0, false},
		"ZooKeeper's file":    {OfFile("a file", map[string]string{"clientPort": "2181"}), 0, false},
		"a file without it":   {file, 1, true},
		"a file, then a flag": {file.With("a flag", MinISR, " 2"), 2, true},
	} {
		if n, known := c.b.MinISR(); n != c.n || known != c.known {
			t.Errorf("%s: %d, %v; want %d, %v", name, n, known, c.n, c.known)
		}
	}
}

func TestQuotesAroundAValueAreBlamed(t *testing.T) {
	for _, c := range []struct {
		name, value string
		blamed      bool
	}{
		{MinISR, `"2"`, true},
		{MinISR, `'2' `, true},
		{DeleteTopicEnable, `"true"`, true},
		{Protocol, `"3.9"`, true},
		{MinISR, "two", false},
	} {
		err := OfFile("a file", map[string]string{c.name: c.value}).Check()
		if err == nil || strings.Contains(err.Error(), "Remove the quotes") != c.blamed {
			t.Errorf("%s=%s: %v", c.name, c.value, err)
		}
	}
}

func TestOnlyAControllerHasLimits(t *testing.T) {
	for name, value := range map[string]string{"authorizer.class.name": "com.example.Authorizer", "zookeeper.metadata.migration.enable": "true",
		"process.roles": "broker", "num.partitions": "${env:PARTITIONS}"} {
		b := OfFile("a file", map[string]string{name: value})
		if _, err := b.Controller(); b.Check() != nil || err == nil || !strings.HasPrefix(err.Error(), "a file: "+name) {
			t.Errorf("%s: to judge a cluster: %v; for a controller: %v", name, b.Check(), err)
		}
	}
	if err := OfFile("a file", nil).With("a flag", DeleteTopicEnable, "yes").Check(); err == nil || !strings.HasPrefix(err.Error(), "a flag: ") {
		t.Errorf("a bad value: %v", err)
	}
}
