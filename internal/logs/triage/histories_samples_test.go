package triage_test

import (
	"regexp"
	"strings"
	"time"
)

// This file loads the real logs in testdata from which histories_generator_test.go builds random histories.

// incidentHeadlines maps the name of each incident's log to a phrase that its summary must have.
var incidentHeadlines = map[string]string{
	"full-disk":           "ran out of disk space",
	"pause":               "session of broker 3 expired",
	"missing-acl":         "ClusterAction ACL",
	"changed-password":    "refused the login",
	"expired-certificate": "expired certificate",
	"changed-topic-id":    "another topic id",
}

// A record is a log line together with its stack trace.
type record struct {
	at   time.Time
	text string // everything after the timestamp
}

// sampleLogs holds the real logs from which histories are built.
type sampleLogs struct {
	healthy   [][]record
	incidents map[string][]record
}

func loadSampleLogs() *sampleLogs {
	samples := &sampleLogs{incidents: map[string][]record{}}
	healthyNames := []string{"recovery", "rolling-restart-0.11.0.3-3", "rolling-restart-2.4.1-3", "rolling-restart-3.9.2-3"}
	for _, name := range healthyNames {
		samples.healthy = append(samples.healthy, loadAsBroker3(name))
	}
	for name := range incidentHeadlines {
		samples.incidents[name] = loadAsBroker3(name)
	}
	return samples
}

// ownIDPrefixes are patterns for the text that precedes a broker's own ID in its log.
var ownIDPrefixes = []string{
	`\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator) (?:id=)?`,
	`\[KafkaApi-`,
	`on broker `,
	`(?:replicaId|controllerId|Manager brokerId|SocketServer brokerId|nodeId| broker)=`,
	`Registered broker `,
}

var ownID = regexp.MustCompile(`(?P<prefix>` + strings.Join(ownIDPrefixes, "|") + `)\d+`)

// loadAsBroker3 returns the records of a real log, as if broker 3 had written it.
func loadAsBroker3(name string) []record {
	log := ownID.ReplaceAllString(realLogs(name)[0], "${prefix}3")

	var records []record
	for line := range strings.Lines(log) {
		stamp := line[:min(len(line), len(stampLayout))]
		if at, err := time.Parse(stampLayout, stamp); err == nil {
			records = append(records, record{at: at, text: line[len(stamp):]})
		} else if len(records) > 0 {
			records[len(records)-1].text += line // a stack trace continues the last record
		}
	}
	return records
}
