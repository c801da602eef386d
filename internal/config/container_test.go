package config

import (
	"maps"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
)

func brokerIn(t *testing.T, text string) (Process, error) {
	t.Helper()
	file, err := ParseProperties(userfile.Stream("", strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	all, err := file.Processes()
	if err != nil {
		return Process{}, err
	}
	return OneBroker(all)
}

const compose = `x-common: &common
  KAFKA_MIN_INSYNC_REPLICAS: 2
services:
  a:
    environment: {<<: *common, KAFKA_BROKER_ID: 1}
  b:
    environment:
      <<: *common
      KAFKA_BROKER_ID: 2
`

func TestTheVariablesOfAContainer(t *testing.T) {
	for _, text := range []string{
		"PATH=/bin\nKAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS='2' # two\n#KAFKA_NUM_PARTITIONS=3",
		"export KAFKA_CFG_BROKER_ID=\"1\"\nexport KAFKA_CFG_MIN_INSYNC_REPLICAS=2",
		"docker run -e KAFKA_BROKER_ID=1 \\\n --env \"KAFKA_MIN_INSYNC_REPLICAS=2\" kafka",
		"KAFKA_BROKER_ID: '1'\n      KAFKA_MIN_INSYNC_REPLICAS: 2",
		"environment:\n- KAFKA_BROKER_ID=1\n- 'KAFKA_MIN_INSYNC_REPLICAS=2'",
		"port: 1\n---\nenv:\n- name: KAFKA_BROKER_ID\n  value: '1'\n- {value: '2', name: KAFKA_MIN_INSYNC_REPLICAS}",
		`[{"Config":{"Env":["KAFKA_BROKER_ID=1","KAFKA_MIN_INSYNC_REPLICAS=2"]}}]`,
		compose,
	} {
		if p, err := brokerIn(t, text); err != nil || !maps.Equal(p.Values, map[string]string{"broker.id": "1", MinISR: "2"}) {
			t.Errorf("%s\n%v, %v", text, p, err)
		}
	}
	if p, _ := brokerIn(t, "broker.id=1\nKAFKA_MIN_INSYNC_REPLICAS=2"); p.Values[MinISR] != "" {
		t.Error("a variable counts in a server.properties, where Kafka ignores it")
	}
}

func TestUnclearVariablesAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		compose + "      KAFKA_MIN_INSYNC_REPLICAS: 1":     "a and b differ in min.insync.replicas",
		compose + "    env_file: more.env":                 "env_file",
		compose + "    command: start --override a=b":      "--override",
		compose + "    args: [--override, a=b]":            "--override",
		"docker run --env-file f -e KAFKA_BROKER_ID=1 i":   "--env-file",
		"KAFKA_BROKER_ID=1\nKAFKA_BROKER_ID=2":             "several containers",
		"{{ if .x }}\n- name: KAFKA_BROKER_ID\n  value: 1": "line 2",
	} {
		if _, err := brokerIn(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n%v, want %q", text, err, want)
		}
	}
}
