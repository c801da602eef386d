package config

import (
	"strings"
	"testing"
)

// Kafka's default applies only if a broker's whole properties file is known and lacks the setting.
func TestSettingIsUnknownUntilGiven(t *testing.T) {
	var nothing *Broker
	brokerFile := OfFile("a file", map[string]string{"broker.id": "1"})

	tests := []struct {
		name      string
		given     *Broker
		want      int
		wantKnown bool
	}{
		{name: "nothing", given: nothing},
		{name: "flag for another setting", given: nothing.With("a flag", DeleteTopicEnable, "true")},
		{name: "ZooKeeper's properties file", given: OfFile("a file", map[string]string{"clientPort": "2181"})},
		{name: "broker's file without the setting", given: brokerFile, want: 1, wantKnown: true},
		{name: "file and flag", given: brokerFile.With("a flag", MinISR, " 2"), want: 2, wantKnown: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, known := tt.given.MinISR()

			checkEqual(t, "MinISR", got, tt.want)
			checkEqual(t, "known", known, tt.wantKnown)
		})
	}
}

// In a properties file, quotes are a part of the value.
func TestCheckPointsOutQuotesAroundValue(t *testing.T) {
	tests := []struct {
		setting, value string
		wantHint       bool
	}{
		{MinISR, `"2"`, true},
		{MinISR, `'2' `, true},
		{DeleteTopicEnable, `"true"`, true},
		{Protocol, `"3.9"`, true},
		{MinISR, "two", false},
	}
	for _, tt := range tests {
		t.Run(tt.setting+"="+tt.value, func(t *testing.T) {
			err := OfFile("a file", map[string]string{tt.setting: tt.value}).Check()
			if err == nil {
				t.Fatal("Check succeeded, want an error")
			}

			if got := strings.Contains(err.Error(), "Remove the quotes"); got != tt.wantHint {
				t.Errorf("error %q mentions the quotes: got %t, want %t", err, got, tt.wantHint)
			}
		})
	}
}

func TestCheckNamesSourceOfInvalidValue(t *testing.T) {
	err := OfFile("a file", nil).With("a flag", DeleteTopicEnable, "yes").Check()

	checkErrorStartsWith(t, err, "a flag: ")
}

// kstate can analyze a cluster with these settings, but can't act as its controller.
func TestUnsupportedSettingsAreRejectedOnlyForController(t *testing.T) {
	unsupported := map[string]string{
		"authorizer.class.name":               "com.example.Authorizer",
		"zookeeper.metadata.migration.enable": "true",
		"process.roles":                       "broker",
		"num.partitions":                      "${env:PARTITIONS}",
	}
	for setting, value := range unsupported {
		t.Run(setting, func(t *testing.T) {
			broker := OfFile("a file", map[string]string{setting: value})

			if err := broker.Check(); err != nil {
				t.Errorf("Check: got error %v, want none", err)
			}
			_, err := broker.Controller()
			checkErrorStartsWith(t, err, "a file: "+setting)
		})
	}
}
