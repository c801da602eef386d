package paste

import (
	"fmt"
	"regexp"
	"strings"
)

// An otherOutput describes a kind of tool output that users may mistakenly supply as a cluster description.
type otherOutput struct {
	name   string
	advice string
	signs  []string // one of its lines has one of them
}

const defaultAdvice = "Pass the output of kafka-topics --bootstrap-server HOST:PORT --describe, or a file from kstate export --zookeeper HOST:PORT --out FILE"

var (
	planOutput  = &otherOutput{name: "a plan", advice: "kstate reassign reads one with --reassignment-json-file, kstate elect run with --path-to-json-file"}
	znodeOutput = &otherOutput{"the output of zkCli or zookeeper-shell, with one znode at a time", defaultAdvice,
		[]string{"cZxid = ", "WatchedEvent state:", "[zk: ", "Welcome to ZooKeeper!"}}
	logDirsOutput = &otherOutput{"the output of kafka-log-dirs",
		"It has no leaders and no ISR. To find failed log directories, run kstate audit --zookeeper HOST:PORT --ask-brokers",
		[]string{"Querying brokers for log directories", `"logDirs"`}}

	otherOutputs = []*otherOutput{znodeOutput, logDirsOutput,
		{"the output of kafka-consumer-groups", defaultAdvice, []string{"CURRENT-OFFSET", "COORDINATOR (ID)"}},
		{"the output of kafka-configs", defaultAdvice, []string{"onfigs for topic ", "onfigs for broker", " sensitive=false synonyms="}},
		{"the output of kafka-reassign-partitions --verify or --list", "To see why a reassignment waits, run kstate reassign --list --zookeeper HOST:PORT",
			[]string{"Status of partition reassignment", "Current partition reassignments:"}},
		{"the output of kafka-metadata-quorum", "To follow a migration to KRaft, run kstate migrate status --zookeeper HOST:PORT", []string{"CurrentVoters:", "LastCaughtUpTimestamp"}},
		{"the output of kafka-broker-api-versions", defaultAdvice, []string{"[usable: "}},
		{"the output of kafka-acls", defaultAdvice, []string{"Current ACLs for resource"}},
		{"the status of a ZooKeeper server", defaultAdvice, []string{"Zookeeper version: ", "zk_server_state", "Sessions with Ephemerals"}},
		{"a Kafka log", "Read it with kstate replay FILE", []string{"(state.change.logger)", "(kafka.controller.", "(kafka.server.", "(kafka.cluster."}},
	}

	znodeStart   = regexp.MustCompile(`^\s*\{\s*("version":\s*\d+,\s*)?"(controller_epoch|brokerid|listener_security_protocol_map|features|jmx_port|removing_replicas|topic_id|partitions"\s*:\s*\{)`)
	planStart    = regexp.MustCompile(`^\s*\{\s*("version":\s*\d+,\s*)?"partitions"\s*:\s*\[`)
	logDirsStart = regexp.MustCompile(`^\s*\{\s*("version"\s*:\s*\d+,\s*)?"brokers"\s*:\s*\[\s*\{\s*"(broker|logDirs)"`)
)

func (o *otherOutput) refusal() error {
	return fmt.Errorf("this is %s, which kstate cannot load as a cluster. %s", o.name, o.advice)
}

// otherJSON identifies an unsupported JSON document from its first bytes. It returns nil if it
// doesn't recognize the document.
func otherJSON(head []byte) *otherOutput {
	switch {
	case znodeStart.Match(head):
		return znodeOutput
	case planStart.Match(head):
		return planOutput
	case logDirsStart.Match(head):
		return logDirsOutput
	}
	return nil
}

// otherLine returns the kind of unsupported output that line comes from, or nil if it doesn't
// recognize the line.
func otherLine(line string) *otherOutput {
	for _, o := range otherOutputs {
		for _, sign := range o.signs {
			if strings.Contains(line, sign) {
				return o
			}
		}
	}
	return nil
}

// looksForOther reports whether t should keep scanning for unsupported tool output. The scan
// normally ends at the first match, but continues after a reassignment or election plan. A plan
// says nothing about the cluster's health, so any other kind of output takes precedence.
func (t *parser) looksForOther() bool { return t.other == nil || t.other == planOutput }

func (t *parser) recordOther(o *otherOutput) {
	if o != nil && t.looksForOther() {
		t.other, t.otherLineNumber = o, t.lineNumber
	}
}
